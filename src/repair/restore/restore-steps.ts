import { randomUUID } from 'node:crypto';
import { initialCluster } from '../../backup/restore/planned-member.ts';
import { restoredIds } from '../../backup/restore/running-members.ts';
import { hashBytes } from '../../backup/snapshot/snapshot-file.ts';
import type { VerifiedBackup } from '../../backup/take/verify-backup.ts';
import type { Answer } from '../../etcd/locate-member.ts';
import { restoreArguments, restoreTool } from '../../etcd/restore-tool.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import { createFolders, enterFolder, hasSeparateLog, moveData, ownerOf } from '../data-folder.ts';
import { toolWithinMs } from '../hosts/host.ts';
import { refuse } from '../shell.ts';
import { type Command, command, type Step } from '../step.ts';
import { compareStep } from './compare-step.ts';
import {
  type Access,
  awaitMembers,
  awaitRunning,
  controlPlaneSteps,
  inFolder,
  saveStep,
  startsWithinMs,
  stopSteps,
} from './shared-steps.ts';
import { once, type Plan, stateFolder, suffixes, tokenOf } from './state.ts';
import { anyHasMark, hasMark, membersIn, type Site, type Survey } from './survey.ts';

export interface Restore {
  readonly plan: Plan;
  readonly backup: VerifiedBackup;
  readonly survey: Survey;
  /** Of the programs that restore. */
  readonly version: string;
  readonly access: Access;
}

/**
 * The steps that are left of a restore. The data is restored beside the old data while that still serves, so the outage
 * is only: stop, rename, start.
 */
export function restoreSteps(restore: Restore): Step[] {
  const { plan, survey, access } = restore;
  const members = membersIn(survey, plan);
  const unstaged = members.filter((site) => !hasMark(site, plan, 'staged'));
  // Also a host that was left out, and is back with its old data.
  const old = survey.sites.filter((site) => !hasMark(site, plan, 'placed'));
  const stage = {
    id: 'stage',
    title: `Restore beside the old data of ${nameList(unstaged)}`,
    commands: unstaged.map((site) => staging(site, restore)),
  };
  const save = saveStep(survey.sites, access, (answers) => refuseOvertaken(restore, answers));
  const compare = compareStep(members, restore);
  const controlPlane = controlPlaneSteps(survey.sites, members);
  return [
    ...(unstaged.length > 0 ? [stage] : []),
    ...(anyHasMark(survey, plan, 'aside') ? [] : [save]),
    ...stopSteps(old),
    {
      id: 'place',
      title: 'Move the old data aside, and the restored data into its place',
      commands: members.map((site) => [placing(site, plan)]),
      isOutage: true,
    },
    startStep(members, restore),
    // API servers start only on data that is known to be right.
    { ...compare, isOutage: controlPlane.length > 0 },
    ...controlPlane,
    {
      id: 'finish',
      title: 'Mark the restore as finished',
      commands: members.map((site) => [inFolder(site, once(plan, 'finished', [removeAttempts]))]),
      client: { perform: async () => undefined, script: access.file ? ['exit ${compared-0}'] : [] },
    },
  ];
}

const removeAttempts = 'rm -rf restore-*/attempt-*';

/** Each attempt has a folder of its own, because the tool of a killed drill may still write. */
function staging(site: Site, { plan, backup: { summary }, version }: Restore): Command[] {
  const { member, files } = site.host;
  const state = stateFolder(plan);
  const attempt = `${state}/attempt-${randomUUID().slice(0, 8)}`;
  const copy = `${member.dataFolder}/${attempt}/backup.db`;
  const hashed = summary.isRaw ? summary.sizeBytes : summary.sizeBytes - hashBytes;
  const begin = command(files, [
    ...(member.owner ? createFolders(member) : []),
    ...enterFolder(member),
    `[ ! -e ${state}/finished ] && [ ! -e ${state}/undoing ] ||`,
    `  ${refuse('This restore has ended. For another one, print a new script.')}`,
    removeAttempts,
    // What an abandoned restore has prepared is only a copy of its backup.
    'for copy in member.restored-*; do',
    `  id=\${copy#member.restored-}; [ "$id" != ${plan.id} ] || continue`,
    `  rm -rf "restore-$id/staged" "$copy"${hasSeparateLog(member) ? ' "${logs}restored-$id"' : ''}`,
    'done',
    `mkdir -p -m 700 ${state} ${attempt}`,
    `printf %s ${quoted(JSON.stringify(plan))} >${attempt}/plan.json`,
    `sync ${attempt}/plan.json`,
    `mv ${attempt}/plan.json ${state}/`,
  ]);
  const upload = command(files, [`cat >${quoted(copy)}`], {
    input: summary,
    withinMs: toolWithinMs,
  });
  const restore = site.host.tool([
    restoreTool(version, {}).program,
    ...restoreArguments({
      snapshot: copy,
      name: site.name,
      peerUrls: plan.members.find(({ name }) => name === site.name)?.peerUrls ?? [],
      cluster: initialCluster(plan.members),
      token: tokenOf(plan),
      dataDir: `${member.dataFolder}/${attempt}/data`,
      walDir: undefined,
      bump: plan.bump || undefined,
      isRaw: summary.isRaw,
    }),
  ]);
  const { staged } = suffixes(plan);
  const log = `"\${logs}${staged}"`;
  const keep = inFolder(site, [
    ...once(plan, 'staged', [
      `head -c ${hashed} ${attempt}/backup.db | sha256sum | grep -q ^${summary.sha256} ||`,
      `  ${refuse(`${summary.path} was replaced while drill used it. Copy it to a name that no job writes to.`)}`,
      `chown -R ${ownerOf(member)} ${attempt}/data/member`,
      ...(hasSeparateLog(member)
        ? [`mkdir -p -m 700 ${log}`, `mv ${attempt}/data/member/wal/* ${log}`, `sync -f ${log}`]
        : []),
      `rm -rf member.${staged}`,
      `mv ${attempt}/data/member member.${staged}`,
      `rm -r ${attempt}`,
      'sync -f .',
    ]),
    removeAttempts,
  ]);
  // The tool logs a page even if all is well.
  const quietly = `said=$({\n${restore.script}\n} 2>&1) || { echo "$said" >&2; exit 1; }`;
  return [begin, upload, { ...restore, script: quietly }, keep];
}

/** The revision was chosen with the plan, and the old cluster has gone on writing since. */
function refuseOvertaken({ plan }: Restore, answers: readonly Answer[]): void {
  const reached = Math.max(0, ...answers.map(({ status }) => status.revision));
  if (plan.bump > 0 && reached >= plan.revision)
    throw new DrillError(
      `The cluster is at revision ${reached}, but the restored one would start at ${plan.revision}, so clients that watch would miss changes. Undo this restore with \`--undo\`, and restore again without \`--bump-revision\`.`,
    );
}

function placing(site: Site, plan: Plan): Command {
  const { member } = site.host;
  const { staged, old } = suffixes(plan);
  return inFolder(site, [
    `[ ! -e ${stateFolder(plan)}/undoing ] || ${refuse('This restore was undone.')}`,
    ...once(plan, 'aside', moveData(member, { to: old })),
    ...once(plan, 'placed', moveData(member, { from: staged })),
  ]);
}

function startStep(members: readonly Site[], { plan, backup, access }: Restore): Step {
  const ids = restoredIds(plan.members, tokenOf(plan)).map(({ id }) => id);
  const withinMs = startsWithinMs(backup.summary.databaseBytes);
  const perform = async (signal: AbortSignal) => {
    const answers = await awaitMembers(members, access, { withinMs, signal });
    const other = answers.find(({ status }) => !ids.includes(status.memberId));
    if (other === undefined) return undefined;
    throw new DrillError(
      `${other.target.member} did not start with the restored data: ${other.target.address} answers as member ${other.status.memberId}. Check its endpoint in the cluster file, and whether a script changes its \`--data-dir\` or \`--wal-dir\`.`,
      exitCode.violated,
    );
  };
  return {
    id: 'start',
    title: `Start ${nameList(members)}, from revision ${plan.revision}`,
    effect: `${nameList(members)} started from the backup`,
    commands: members.map(({ host }) => [host.start]),
    // Otherwise the comparison waits.
    client: { perform, script: access.file ? [] : awaitRunning(members) },
    isOutage: true,
  };
}

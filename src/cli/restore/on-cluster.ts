import { statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { backupPath, standardInput } from '../../backup/packed/snapshot-source.ts';
import { backupsIfAny } from '../../backup/take/backup-folder.ts';
import { openBackup } from '../../backup/take/open-backup.ts';
import { type VerifiedBackup, verifyBackup } from '../../backup/take/verify-backup.ts';
import { formatDuration } from '../../lib/duration.ts';
import { DrillError } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { fromHere } from '../../lib/from-here.ts';
import { newLock } from '../../repair/lock.ts';
import { checkHosts } from '../../repair/restore/check-hosts.ts';
import { type Choice, chooseBackup } from '../../repair/restore/choose-backup.ts';
import { planRestore } from '../../repair/restore/plan.ts';
import {
  clusterIdsOf,
  isBegun,
  isForgotten,
  nameOf,
  unfinishedIn,
} from '../../repair/restore/progress.ts';
import { type Restore, restoreSteps } from '../../repair/restore/restore-steps.ts';
import { type Plan, suffixes } from '../../repair/restore/state.ts';
import { requireReach, type Survey } from '../../repair/restore/survey.ts';
import { ageText } from '../backup/backup-lines.ts';
import { commandLine } from '../command-line.ts';
import { performRepair, type Prepared, preparing } from '../repair.ts';
import { print, say, screen, warnings } from '../screen.ts';
import { accessOf, openCluster } from './open-cluster.ts';
import { readBump } from './read-bump.ts';
import { type RestoreFlags, restoreFlags } from './restore-flags.ts';
import { restoreScript, scriptWithoutHosts } from './scripts.ts';
import { asideText, shortPlan, warningsAbout } from './short-plan.ts';
import { goOnCommand, undoCommand, waysOut } from './ways-out.ts';

/** `restore` without `--member`: restores the whole cluster, or prints the plan or the script. */
export async function restoreOnCluster(flags: RestoreFlags): Promise<number | void> {
  const wishes = {
    bump: readBump(flags),
    newAddresses: flags['new-addresses'],
    oldClusterStopped: flags['old-cluster-stopped'],
    abandon: flags.abandon,
    waysOut: (plan: Plan, canGoOn: boolean) => waysOut(flags, plan, canGoOn),
  };
  await using opened = new AsyncDisposableStack();
  // Only the backup tells whether drill must know the hosts: with k3s it need not.
  const found = await openCluster(flags, opened).catch((error: unknown) => {
    if (error instanceof DrillError) return error;
    throw error;
  });
  const known = found instanceof DrillError ? undefined : found;
  const unfinished = known && !flags.abandon ? unfinishedIn(known) : undefined;
  const choice = await choose(flags, known, unfinished);
  const { done, prepare } = preparing(flags.yes ? screen : warnings);
  const verifying = { id: 'verify', title: `Verify ${basename(choice.path)}` };
  const backup = await prepare(verifying, () => choice.verify(opened), backupText);
  const script = await scriptWithoutHosts(backup, found, flags);
  if (script) return print(script);
  if (found instanceof DrillError) throw found;
  const versions = await prepare(
    { id: 'check', title: 'Check the hosts' },
    async () => {
      requireReach(found, flags['old-cluster-stopped']);
      return checkHosts(found.sites, backup.summary, unfinished);
    },
    () => 'space, tools, folders',
  );
  const restore = {
    plan: planRestore(backup, found, versions, wishes),
    backup,
    survey: found,
    version: versions[0] ?? '',
    lock: newLock('restore', flags['break-lock'], opened),
    access: accessOf(flags, dirname(choice.path)),
  };
  if (flags.script) return print(restoreScript(restore, warningsAbout(restore)));
  if (flags.yes) return await perform(restore, done, flags);
  const next = commandLine('restore', restoreFlags, {
    ...flags,
    file: fromHere(choice.path),
    yes: true,
  });
  const how = choice.path === standardInput ? 'pipe the backup into' : 'run';
  say(...shortPlan(restore), `This is only the plan. To restore, ${how}:`);
  return print(`  ${next}`);
}

/** For a folder, an unfinished restore goes on with its own file, even if there is a newer one by now. */
async function choose(
  flags: RestoreFlags,
  survey: Survey | undefined,
  unfinished: Plan | undefined,
): Promise<Choice> {
  const given = backupPath(flags.file);
  const fileOf = (path: string): Choice => ({
    path,
    verify: async (opened) =>
      verifyBackup(opened.use(await openBackup(path)), { skipHashCheck: flags['skip-hash-check'] }),
  });
  if (!statSync(given, { throwIfNoEntry: false })?.isDirectory()) return fileOf(given);
  if (unfinished === undefined) return chooseBackup(given, survey ? clusterIdsOf(survey) : []);
  const { backup } = unfinished;
  const own = (await backupsIfAny(given)).find(({ manifest }) => manifest.sha256 === backup.sha256);
  if (own && !isForgotten(unfinished)) return fileOf(own.path);
  throw new DrillError(
    [
      `Cannot begin another restore, because ${nameOf(unfinished)} is unfinished.`,
      ...waysOut(flags, unfinished, true),
    ].join('\n'),
  );
}

const backupText = ({ summary, manifest }: VerifiedBackup): string =>
  `${amount(summary.keys, 'key')}, ${manifest ? ageText(Date.now() - Date.parse(manifest.takenAt)) : 'of unknown age'}`;

async function perform(
  restore: Restore,
  prepared: readonly Prepared[],
  flags: RestoreFlags,
): Promise<number> {
  const { plan, backup, survey, version } = restore;
  const notices = warningsAbout(restore);
  if (isBegun(survey, plan)) say(`    The restore that began at ${plan.startedAt} goes on.`);
  say(...notices.map((notice) => `    WARNING: ${notice}`));
  const { exitCode, isComplete, tookMs, outageMs } = await performRepair(
    {
      name: 'restore',
      summary: `Restores ${backup.summary.path} on the cluster of ${flags.on}.`,
      command: commandLine('restore', restoreFlags, flags),
      etcdVersion: version,
      parameters: { backup: backup.summary.path, id: plan.id, revision: plan.revision },
      notices,
      prepared,
      steps: restoreSteps(restore),
      ifUnfinished: [
        'The restore is unfinished. To go on:',
        `  ${goOnCommand(flags, plan)}`,
        'To bring back the old data:',
        `  ${undoCommand(flags, plan)}`,
      ].join('\n'),
    },
    flags.output ?? 'reports',
  );
  if (isComplete)
    say(
      `Restored in ${formatDuration(tookMs)}, with an outage of ${formatDuration(outageMs)}. ${asideText(
        'old',
        survey.sites.filter(({ name }) => plan.old.withData.includes(name)),
        suffixes(plan).old,
      )}`.trim(),
    );
  return exitCode;
}

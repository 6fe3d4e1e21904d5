import { statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { momentsIn } from '../../backup/continuous/files/change-file.ts';
import { backupPath, standardInput } from '../../backup/packed/snapshot-source.ts';
import { peekSnapshot } from '../../backup/snapshot/open-snapshot.ts';
import { backupsIfAny } from '../../backup/take/backup-folder.ts';
import { isRescued } from '../../backup/take/manifest.ts';
import { openBackup } from '../../backup/take/open-backup.ts';
import { type VerifiedBackup, verifyBackup } from '../../backup/take/verify-backup.ts';
import { formatDuration } from '../../lib/duration.ts';
import { DrillError } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { fromHere } from '../../lib/from-here.ts';
import { newLock } from '../../repair/lock.ts';
import { checkHosts } from '../../repair/restore/check-hosts.ts';
import { type Choice, chooseBackup, namedBackup } from '../../repair/restore/choose-backup.ts';
import { planRestore } from '../../repair/restore/plan.ts';
import {
  clusterIdsOf,
  isBegun,
  isForgotten,
  nameOf,
  unfinishedIn,
} from '../../repair/restore/progress.ts';
import { restoreSteps } from '../../repair/restore/restore-steps.ts';
import type { Restore } from '../../repair/restore/shared-steps.ts';
import type { Plan } from '../../repair/restore/state.ts';
import { isDown, requireReach, type Survey } from '../../repair/restore/survey.ts';
import { recencyText } from '../backup/backup-lines.ts';
import { commandLine } from '../command-line.ts';
import { performRepair, type Prepared, preparing } from '../repair.ts';
import { print, say, screen, warnings } from '../screen.ts';
import { withMomentSaved } from './choose-moment.ts';
import { oldDataLines } from './old-data-lines.ts';
import { accessOf, openCluster } from './open-cluster.ts';
import { readBump } from './read-bump.ts';
import { type RestoreFlags, restoreFlags } from './restore-flags.ts';
import { restoreScript, scriptWithoutHosts } from './scripts.ts';
import {
  contentWarnings,
  memberWarnings,
  newerData,
  shortPlan,
  warningsAbout,
} from './short-plan.ts';
import { requireStageable, stageOnly } from './stage-only.ts';
import { hereText, toolHere } from './tool-here.ts';
import { goOnCommand, undoCommand, waysOut } from './ways-out.ts';

/** `restore` without `--member`: restores the whole cluster, or prints the plan or the script. */
export async function restoreOnCluster(given: RestoreFlags): Promise<number | void> {
  readBump(given); // refuses a wrong value at once
  await using opened = new AsyncDisposableStack();
  // Only the backup tells whether drill must know the hosts: with k3s it need not.
  const found = await openCluster(given, opened).catch((error: unknown) => {
    if (error instanceof DrillError && !given['stage-only']) return error;
    throw error;
  });
  const known = found instanceof DrillError ? undefined : found;
  if (known && given['stage-only']) requireStageable(known, given);
  const unfinished = known && !given.abandon ? unfinishedIn(known) : undefined;
  const goesOn = unfinished !== undefined && given.until === undefined;
  const flags = goesOn ? given : await withMomentSaved(given, known && clusterIdsOf(known));
  const choice = await choose(flags, known, unfinished);
  const { done, prepare } = preparing(flags.yes ? screen : warnings);
  const file = opened.use(await choice.read(() => openBackup(choice.path)));
  const verifying = choice.read(() =>
    verifyBackup(file, { skipHashCheck: flags['skip-hash-check'] }),
  );
  // The copy of a packed backup must outlive its readers.
  const settled = Promise.allSettled([verifying]);
  opened.defer(async () => void (await settled));
  if (known && flags.yes && !flags['stage-only']) {
    const summary = await choice.read(async () => peekSnapshot(file)).catch(blame(verifying));
    if (summary) {
      const begun = { backup: { summary, manifest: file.manifest }, verifying, isVerified: false };
      const restore = await planOn(known, begun, { flags, opened, prepare }).catch(
        blame(verifying),
      );
      return await perform(restore, done, flags);
    }
  }
  const step = { id: 'verify', title: `Verify ${basename(choice.path)}` };
  const backup = await prepare(step, () => verifying, backupText);
  const script = await scriptWithoutHosts(backup, found, flags);
  if (script) return print(script);
  if (found instanceof DrillError) throw found;
  const restore = await planOn(
    found,
    { backup, verifying, isVerified: true },
    { flags, opened, prepare },
  );
  if (flags['stage-only']) return await stageOnly(restore, done, flags);
  if (flags.yes) return await perform(restore, done, flags);
  const verified = { ...restore, backup };
  if (flags.script) return print(restoreScript(verified, warningsAbout(verified)));
  const next = commandLine('restore', restoreFlags, {
    ...flags,
    file: fromHere(choice.path),
    yes: true,
  });
  const how = choice.path === standardInput ? 'pipe the backup into' : 'run';
  say(...shortPlan(verified), `This is only the plan. To restore, ${how}:`);
  return print(`  ${next}`);
}

/** Damage to the backup explains any other error. */
const blame =
  (verifying: Promise<VerifiedBackup>) =>
  async (error: unknown): Promise<never> => {
    await verifying;
    throw error;
  };

interface Planning {
  readonly flags: RestoreFlags;
  readonly opened: AsyncDisposableStack;
  readonly prepare: ReturnType<typeof preparing>['prepare'];
}

async function planOn(
  survey: Survey,
  {
    backup,
    verifying,
    isVerified,
  }: Pick<Restore, 'backup' | 'isVerified'> & { readonly verifying: Promise<VerifiedBackup> },
  { flags, opened, prepare }: Planning,
): Promise<Restore> {
  const unfinished = flags.abandon ? undefined : unfinishedIn(survey);
  const restorers = await prepare(
    { id: 'check', title: 'Check the hosts' },
    async () => {
      requireReach(survey, flags['old-cluster-stopped']);
      return checkHosts(survey.sites, backup.summary, unfinished, toolHere(flags));
    },
    (found) => `space, tools, folders${hereText(found)}`,
  );
  const versions = [...restorers.values()].map(({ version }) => version);
  const plan = planRestore(backup, survey, versions, {
    bump: readBump(flags),
    newAddresses: flags['new-addresses'],
    oldClusterStopped: flags['old-cluster-stopped'],
    abandon: flags.abandon,
    waysOut: (begun, canGoOn) => waysOut(flags, begun, canGoOn),
  });
  const verification = verifying.then(async (verified) => {
    // Only the keys tell that the backup is of a Kubernetes which has its own way to restore.
    await scriptWithoutHosts(verified, survey, flags);
    const notices = contentWarnings({ plan, survey, backup: verified });
    return { backup: verified, detail: backupText(verified), warnings: notices };
  });
  void Promise.allSettled([verification]); // thrown by its step
  return {
    plan,
    backup,
    verification,
    isVerified,
    survey,
    version: versions[0] ?? '',
    restorers,
    lock: newLock('restore', flags['break-lock'], opened),
    access: accessOf(flags, dirname(backup.summary.path)),
  };
}

/** For a folder, an unfinished restore goes on with its own file, even if there is a newer one by now. */
async function choose(
  flags: RestoreFlags,
  survey: Survey | undefined,
  unfinished: Plan | undefined,
): Promise<Choice> {
  const given = backupPath(flags.file);
  if (!statSync(given, { throwIfNoEntry: false })?.isDirectory()) return namedBackup(given);
  if (unfinished === undefined) return chooseBackup(given, survey ? clusterIdsOf(survey) : []);
  const { backup } = unfinished;
  const saved = [...(await backupsIfAny(given)), ...(await backupsIfAny(momentsIn(given)))];
  const own = saved.find(({ manifest }) => manifest.sha256 === backup.sha256);
  if (own && !isForgotten(unfinished)) return namedBackup(own.path);
  throw new DrillError(
    [
      `Cannot begin another restore, because ${nameOf(unfinished)} is unfinished.`,
      ...waysOut(flags, unfinished, true),
    ].join('\n'),
  );
}

const backupText = ({ summary, manifest }: VerifiedBackup): string =>
  `${amount(summary.keys, 'key')}, ${manifest ? recencyText(manifest) : 'of unknown age'}`;

async function perform(
  restore: Restore,
  prepared: readonly Prepared[],
  flags: RestoreFlags,
): Promise<number> {
  const { plan, backup, survey, version } = restore;
  const { manifest } = backup;
  const notices = [
    ...memberWarnings(restore),
    ...(restore.isVerified ? ((await restore.verification).warnings ?? []) : []),
  ];
  if (isBegun(survey, plan)) say(`    The restore that began at ${plan.startedAt} goes on.`);
  say(...[...newerData(restore), ...notices].map((notice) => `    WARNING: ${notice}`));
  const { exitCode, isComplete, tookMs, outageMs } = await performRepair(
    {
      name: 'restore',
      summary: `Restores ${backup.summary.path} on the cluster of ${flags.on}.`,
      command: commandLine('restore', restoreFlags, flags),
      etcdVersion: version,
      parameters: { backup: backup.summary.path, id: plan.id, revision: plan.revision },
      notices,
      facts: {
        backup: {
          path: backup.summary.path,
          takenAt: manifest?.takenAt,
          ...(manifest && isRescued(manifest) && { rescuedUpTo: manifest.revision }),
        },
        wasDown: isDown(survey),
        undo: undoCommand(flags, plan, false),
      },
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
      `Restored in ${formatDuration(tookMs)}, with an outage of ${formatDuration(outageMs)}.`,
      ...oldDataLines(restore),
      'To undo the restore, which first shows what that drops:',
      `  ${undoCommand(flags, plan, false)}`,
    );
  return exitCode;
}

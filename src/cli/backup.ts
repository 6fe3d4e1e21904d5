import { resolve } from 'node:path';
import { backupsIfAny } from '../backup/take/backup-folder.ts';
import { removeLeftovers } from '../backup/take/part-files.ts';
import { withPatientLogin } from '../backup/take/patient-login.ts';
import { readRetention } from '../backup/take/read-retention.ts';
import { rotate } from '../backup/take/rotate.ts';
import type { Backup } from '../backup/take/take-backup.ts';
import { takeFromAny } from '../backup/take/take-from-any.ts';
import { type EtcdTarget, openClient } from '../etcd/client.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { accessFlags } from './access.ts';
import { reportAndRotate } from './backup/report-and-rotate.ts';
import {
  type JobResult,
  reportBadFlags,
  unattended,
  unattendedFlags,
} from './backup/unattended.ts';
import { missingV2Keys } from './backup/v2-keys.ts';
import { command, json } from './command.ts';
import { interruptSignal } from './interrupt.ts';
import { type ClusterFlags, clusterNote, on, podFlags } from './on/flags.ts';
import { readNamed, readTargets } from './on/read-named.ts';
import { privateFolder } from '../lib/private-folder.ts';
import { writableFolder } from './writable-folder.ts';
import { print, say, warnings } from './screen.ts';
import { flag } from './flag.ts';
import type { FlagValues } from './flags.ts';

const backupFlags = {
  endpoints: flag.text(
    'HOST:PORT,...',
    'Ask these members in turn until one serves a good snapshot',
  ),
  on,
  to: flag.text('DIR', 'Write the backup and its manifest to DIR', { required: true }),
  follow: flag.switch('Keep running, and save every change within a second'),
  incremental: flag.switch('Save the changes since the last run, and exit'),
  'from-survivor': flag.switch('Back up a member whose cluster has lost its quorum'),
  keep: flag.text('AGE', 'Then remove backups older than AGE, for example 36h, 7d or 4w'),
  'keep-last': flag.text('N', 'Then remove all but the newest N backups'),
  'without-v2': flag.switch('Accept that the backup lacks the v2 data'),
  json,
  ...unattendedFlags,
  ...podFlags,
  ...accessFlags,
} as const;
type Flags = FlagValues<typeof backupFlags>;

export default command({
  flags: backupFlags,
  examples: {
    'backup --endpoints 10.0.0.1:2379,10.0.0.2:2379 --to /backups --keep 7d':
      'Back up a cluster, and keep the backups of a week',
    'backup --follow --on prod.yaml --to /backups --keep 7d':
      'Back up continuously, so that any moment of the last week can be restored',
  },
  notes: [
    clusterNote,
    'By default, drill takes one full backup. If the cluster is lost, so are all later writes. `--follow` and `--incremental` save those writes, too, and take full backups when needed.',
    'With both `--keep` and `--keep-last`, a backup is removed only if neither keeps it. drill never removes the new backup, backups of other clusters (even with the same id), or files without a manifest. A cluster that drill restored from a backup in DIR counts as the same cluster.',
  ],
  exitCodes: {
    0: 'The backup was taken and verified, or `--follow` was stopped',
    1: 'A snapshot was rejected, members differ, the revision went back, or the backup has a flaw; no older backup was removed',
    2: 'A survivor was backed up, but members that did not answer may have newer data; or the cluster has data of the v2 API',
    3: 'The backup could not be taken, old ones could not be removed, or the metrics file or the webhook is unusable',
  },
  onBadFlags: (words, error) => reportBadFlags('backup', words, error),
  run: (flags) =>
    unattended('backup', flags, () =>
      flags.follow || flags.incremental ? saveChanges(flags) : backUp(flags),
    ),
});

async function backUp(flags: Flags): Promise<JobResult> {
  const retention = readRetention(flags.keep, flags['keep-last']);
  const targets = (await readTargets(flags, process.env)).map(withPatientLogin);
  const folder = writableFolder(resolve(flags.to), '--to', privateFolder);
  const signal = interruptSignal({
    doing: 'removing the incomplete backup',
    left: 'a backup in an hour or later removes the incomplete one',
  });
  const clients = targets.map((target) => openClient(target));
  try {
    await removeLeftovers(folder, Date.now());
    // Read first: another job may save a later revision meanwhile.
    const earlier = await backupsIfAny(folder);
    const now = () => new Date();
    const warn = (message: string): void => void warnings.write(`drill: ${message}\n`);
    const backup = await takeFromAny(clients, { folder, now, signal }, warn, {
      isSurvivor: flags['from-survivor'],
      savesRejected: true,
    });
    const missing = await missingIn(backup, [...targets, ...backup.answering], flags);
    if (missing) warn(missing.message);
    const rotateNow = async (removed: string[]): Promise<string[]> => {
      signal.throwIfAborted();
      return rotate(folder, backup, retention, Date.now(), warn, removed);
    };
    await reportAndRotate({ ...backup, earlier }, flags.json, rotateNow, flags.json ? print : say);
    if (missing?.isCertain) return { exitCode: exitCode.inconclusive, cause: missing.message };
    return { exitCode: exitCode.held, snapshot: backup.manifest };
  } finally {
    for (const client of clients) await client[Symbol.asyncDispose]();
  }
}

function refuseConflicts(flags: Flags): void {
  const [mode, other] = (['follow', 'incremental', 'from-survivor', 'json'] as const).filter(
    (name) => flags[name],
  );
  if (other !== undefined && (flags.follow || flags.incremental))
    throw new DrillError(`\`--${mode}\` and \`--${other}\` cannot be combined. Remove one.`);
}

async function saveChanges(flags: Flags): Promise<JobResult> {
  refuseConflicts(flags);
  const retention = readRetention(flags.keep, flags['keep-last']);
  let targets: readonly EtcdTarget[] = [];
  let naming: ClusterFlags = flags;
  const { followChanges } = await import('./backup/follow-changes.ts');
  const request = {
    folder: writableFolder(resolve(flags.to), '--to', privateFolder),
    isOnce: flags.incremental,
    retention,
    readTargets: async () => {
      ({ targets, flags: naming } = await readNamed(naming, process.env));
      return targets;
    },
    missingIn: (backup: Backup) => missingIn(backup, targets, flags),
  };
  return followChanges(request, flags);
}

function missingIn(backup: Backup, targets: readonly EtcdTarget[], flags: Flags) {
  // k3s serves only gRPC on its client port, and Kubernetes has no use for the v2 API.
  const mayHaveV2 = /^3\.[0-5]\./.test(backup.manifest.etcdVersion) && !backup.isOfKubernetes;
  return missingV2Keys(flags['without-v2'] ? [] : targets, mayHaveV2);
}

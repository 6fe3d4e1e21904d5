import { isDeepStrictEqual } from 'node:util';
import { DrillError, ifForUser } from '../../../lib/errors.ts';
import { sleep } from '../../../lib/wait.ts';
import type { Backup } from '../../take/take-backup.ts';
import type { Position } from '../files/header.ts';
import { endOfBackup } from './chain-end.ts';
import type { ChainWriter } from './chain-writer.ts';
import type { Following } from './follow-any.ts';
import { isFullBackupDue } from './full-backup-due.ts';

export interface Renewal extends Following {
  readonly folder: string;
  readonly takeFull: (signal: AbortSignal) => Promise<Backup>;
  /** Reports a new full backup, and removes old ones. */
  readonly onBackup: (backup: Backup) => Promise<void>;
}

const lookEveryMs = 1000;
const afterFailureMs = 600_000;
const pollMs = 50;

/** Takes each full backup that is due, while the changes go on being saved. With `isOnce`, it returns once the chain is current. */
export async function renewBase(renewal: Renewal): Promise<void> {
  const { chain, seen, isOnce, tell, signal } = renewal;
  await untilCurrent(chain, signal);
  while (!signal.aborted) {
    const { base, changedBytes } = chain;
    try {
      if (isFullBackupDue({ base, changedBytes, storageVersion: seen.storageVersion }, Date.now()))
        await addBase(renewal);
    } catch (error) {
      if (signal.aborted) return;
      if (isOnce) throw error;
      tell({ event: 'backup-failed', why: ifForUser(error).message });
      await sleep(afterFailureMs, signal);
    }
    if (isOnce) return untilLeasesKnown(chain, signal);
    await sleep(lookEveryMs, signal);
  }
}

async function addBase({ chain, takeFull, onBackup, signal }: Renewal): Promise<void> {
  const backup = await takeFull(signal);
  const { clusterId, revision } = backup.manifest;
  // If the chain holds before and after the backup, the backup is of its history.
  await untilCurrent(chain, signal);
  const belongs =
    clusterId === chain.base.clusterId &&
    revision >= chain.base.revision &&
    revision <= chain.saved.revision &&
    isDeepStrictEqual(endOfBackup(backup, 'first').auth, chain.auth);
  if (belongs && !signal.aborted) await chain.flush(backup.manifest);
  await onBackup(backup);
  if (!belongs)
    throw new DrillError(`${backup.path} does not fit the saved changes, so no replay uses it.`);
}

/** Waits until the disk has every write that was acknowledged before this call. */
async function untilCurrent(chain: ChainWriter, signal: AbortSignal): Promise<void> {
  let sinceMs = Date.now();
  const { currentMs: before } = chain.saved;
  const isCurrent = ({ currentMs }: Position) => currentMs !== before && currentMs >= sinceMs;
  while (!isCurrent(chain.saved) && !signal.aborted) {
    await sleep(pollMs, signal);
    // The clock may be set back meanwhile.
    sinceMs = Math.min(sinceMs, Date.now());
  }
}

/** Gives up once etcd has stopped answering. */
async function untilLeasesKnown(chain: ChainWriter, signal: AbortSignal): Promise<void> {
  const asked = new Set(chain.unknownLeases);
  const left = (): number =>
    asked
      .values()
      .filter((id) => chain.unknownLeases.has(id))
      .toArray().length;
  for (let before = Infinity; left() > 0 && left() < before && !signal.aborted;) {
    before = left();
    await sleep(lookEveryMs, signal);
  }
}

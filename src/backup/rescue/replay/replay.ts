import { rm, statfs } from 'node:fs/promises';
import { DrillError } from '../../../lib/errors.ts';
import { bytes, cutText } from '../../../lib/format.ts';
import { databaseIn, removalIndexOf, trimDatabase, writeDataFolder } from './data-folder.ts';
import type { Etcd } from './find-etcd.ts';
import { isReplayed } from './guest.ts';
import { type Log, logOfMembers, type Replay } from './log.ts';
import { type Run, runEtcd, signalled } from './run-etcd.ts';

/** Where and with what entries are applied. */
export interface Workplace extends Pick<Run, 'upkeep'> {
  readonly etcd: Etcd;
  /** Each replay empties it. */
  readonly folder: string;
  readonly signal?: AbortSignal | undefined;
}

/** The result is wrong, so the database or the log that it was made from is unusable. */
export class ReplayFailed extends DrillError {}

/** etcd did not get to the end of the entries. The cause may be damage that only it notices, or this machine. */
export class EtcdExited extends DrillError {}

/** `applyLog` for the entries of members. */
export const replay = (what: Replay, place: Workplace): Promise<string> =>
  applyLog(logOfMembers(what), place);

/** Lets etcd apply entries to a copy of a database, and returns the path of that copy. */
export async function applyLog(what: Log, { etcd, ...run }: Workplace): Promise<string> {
  const { folder } = run;
  await rm(folder, { recursive: true, force: true });
  await writeDataFolder(folder, what);
  const learners = what.base.members.filter(({ isLearner }) => isLearner).length;
  const { status, output } = await runEtcd(etcd, { ...run, learners });
  if (status > signalled)
    throw new DrillError(
      `The etcd of the replay was killed by signal ${status - signalled}, so nothing was saved. The original files are unchanged. Check whether this machine ran out of memory, and run the command again.`,
    );
  const path = databaseIn(folder);
  // A lower status says nothing: a member that stops before it has served may end with 0 or 1.
  if (!hasAllEntries(path, what)) {
    await requireRoom(folder);
    throw new EtcdExited(`etcd ${etcd.version} exited with ${status}: ${lastWords(output)}`);
  }
  await trimDatabase(path);
  return path;
}

function hasAllEntries(path: string, what: Log): boolean {
  try {
    return isReplayed({ path, index: removalIndexOf(what) });
  } catch (error) {
    // An etcd that ends early may leave a database that is missing or half written.
    if (error instanceof DrillError) return false;
    throw error;
  }
}

/** etcd allocates two log files of 64 MB. */
const leastFreeBytes = 128_000_000;

async function requireRoom(folder: string): Promise<void> {
  const { bavail, bsize } = await statfs(folder);
  if (bavail * bsize >= leastFreeBytes) return;
  throw new DrillError(
    `The disk of ${folder} filled up during the replay: ${bytes(bavail * bsize)} are free. Nothing was saved, and the original files are unchanged. Make room there, or use a folder on another disk.`,
  );
}

function lastWords(output: string): string {
  const lines = output.trim().split('\n');
  const fatal = lines.find((line) => /^panic:|^fatal error:|"level":"(?:fatal|panic)"/.test(line));
  return cutText(fatal ?? lines.at(-1) ?? '', 400);
}

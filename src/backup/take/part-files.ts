import { statSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { processExists } from '../../lib/process-exists.ts';
import { manifestPath } from './manifest.ts';

/** Path of an unfinished backup. It names the process, so that leftovers of a killed one are known. */
export const partPath = (folder: string, file: string): string =>
  join(folder, `.${file}.${hostname()}.${process.pid}.part`);

const partName = /^\.(etcd-\w+-r\d+\.db)\.(.+)\.(\d+)\.part(?:\.json)?$/;
/** An unfinished file that did not change for this long is a leftover. */
const abandonedAfterMs = 3_600_000;

/** Removes files that killed backups left in a folder, and returns their names. */
export async function removeLeftovers(folder: string, nowMs: number): Promise<string[]> {
  const removed: string[] = [];
  for (const name of await readdir(folder)) {
    const [, file, host, pid] = partName.exec(name) ?? [];
    if (file === undefined) continue;
    const isOurs = host === hostname() && Number(pid) !== process.pid;
    if ((isOurs && processExists(Number(pid))) || isFresh(join(folder, name), nowMs)) continue;
    // The manifest is renamed before the backup.
    await rm(manifestPath(join(folder, file)), { force: true });
    // A rescue works in a folder of such a name.
    await rm(join(folder, name), { force: true, recursive: true });
    removed.push(name);
  }
  return removed;
}

/** Containers can have the same host name and process id, so the age decides. */
function isFresh(path: string, nowMs: number): boolean {
  const file = statSync(path, { throwIfNoEntry: false });
  // Without a file, the backup was just renamed.
  return file === undefined || nowMs - file.mtimeMs < abandonedAfterMs;
}

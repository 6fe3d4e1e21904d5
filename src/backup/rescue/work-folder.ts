import { existsSync, readFileSync, readlinkSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { processExists } from '../../lib/process-exists.ts';
import { partPath } from '../take/part-files.ts';
import { nameOf } from '../take/take-backup.ts';

/** Creates a private folder for copies, and removes it after `use`. */
export async function withWorkFolder<T>(to: string, use: (work: string) => Promise<T>): Promise<T> {
  await using opened = new AsyncDisposableStack();
  return await use(await openWorkFolder(to, opened));
}

/** The same folder, which lasts as long as `opened`. */
export async function openWorkFolder(to: string, opened: AsyncDisposableStack): Promise<string> {
  const work = partPath(to, nameOf(new Date().toISOString(), (made += 1)));
  opened.defer(() => rm(work, { recursive: true, force: true }));
  await mkdir(work, { mode: 0o700 });
  await writeFile(ownerFileIn(work), `${process.pid}\n${processScope()}`);
  return work;
}

/** Tells the folders of one process and millisecond apart. */
let made = 0;

/** Removes the folders of rescues that were killed. Returns those that may still be in use. */
export async function removeAbandoned(to: string): Promise<string[]> {
  const kept: string[] = [];
  for (const entry of await readdir(to, { withFileTypes: true })) {
    if (!entry.isDirectory() || !entry.name.endsWith('.part')) continue;
    const work = join(to, entry.name);
    // Its etcd may be writing its last files.
    if (await isAbandoned(work)) await rm(work, { recursive: true, force: true, maxRetries: 3 });
    else kept.push(work);
  }
  return kept;
}

async function isAbandoned(work: string): Promise<boolean> {
  // That of another user cannot be seen.
  if (!existsSync(ownerFileIn(work))) return false;
  const [pid, scope] = (await readFile(ownerFileIn(work), 'utf8')).split('\n');
  return scope === processScope() && !processExists(Number(pid));
}

const ownerFileIn = (work: string): string => join(work, 'owner');

/** Where the ids of processes mean the same as here. Containers and cloned machines can have the same host name. */
function processScope(): string {
  const [boot, namespace] = ['/proc/sys/kernel/random/boot_id', '/proc/self/ns/pid'];
  if (!existsSync(boot)) return hostname();
  return `${readFileSync(boot, 'utf8').trim()} ${readlinkSync(namespace)}`;
}

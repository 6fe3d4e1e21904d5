import { rm, truncate } from 'node:fs/promises';
import type { Log } from '../evidence.ts';
import { logFilesIn, readFiles } from './log-files.ts';

/**
 * Repairs the copy of a log that etcd was writing. Where etcd overtakes the copy, that has zeros before later records.
 * Damage of the disk stays in its place. So if a second copy is intact there, it has all that was written before the
 * first, and ends where etcd overtook it.
 */
export async function settleLog(folder: string, copyAgain: () => Promise<unknown>): Promise<void> {
  const first = await damageAtEnd(folder);
  if (first === undefined) return;
  await rm(folder, { recursive: true });
  await copyAgain();
  const second = await damageAtEnd(folder);
  if (second === undefined || !isAfter(second, first)) return;
  for (const path of await logFilesIn(folder)) if (path > second.file) await rm(path);
  await truncate(second.file, second.offset);
  // A log ends with zeros.
  await truncate(second.file, second.offset + zeroBytes);
}

type Place = NonNullable<Log['damage']>;

const zeroBytes = 512;

/** etcd may have begun a new file during the copy. */
async function damageAtEnd(folder: string): Promise<Place | undefined> {
  for await (const { path, records } of readFiles((await logFilesIn(folder)).slice(-2)))
    for (const { type, offset } of records) if (type === 'damage') return { file: path, offset };
  return undefined;
}

const isAfter = (one: Place, other: Place): boolean =>
  one.file === other.file ? one.offset > other.offset : one.file > other.file;

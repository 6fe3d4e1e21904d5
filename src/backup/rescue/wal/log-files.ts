import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { DrillError } from '../../../lib/errors.ts';
import { bytes } from '../../../lib/format.ts';
import { type Checksum, type LogRecord, recordsIn } from './records.ts';

/** The files of the log in a folder, oldest first. */
export const logFilesIn = async (folder: string): Promise<string[]> =>
  (await readdir(folder))
    .filter((name) => /^[\da-f]{16}-[\da-f]{16}\.wal$/.test(name))
    .toSorted()
    .map((name) => join(folder, name));

/** etcd begins a new file after 64 MB. */
const largestFileBytes = 2 ** 30;

/** Reads one file after the other into the same memory, so records are valid only until the next file. */
export async function* readFiles(
  paths: readonly string[],
): AsyncGenerator<{ path: string; records: Iterable<LogRecord> }, void> {
  const checksum: Checksum = {};
  let memory = Buffer.alloc(0);
  for (const path of paths) {
    await using file = await open(path);
    const { size } = await file.stat();
    if (size > largestFileBytes)
      throw new DrillError(
        `${path} has ${bytes(size)}, but drill reads log files of up to ${bytes(largestFileBytes)}. etcd writes 64 MB to each: check the copy.`,
      );
    // With room to spare, because the files differ by their last records.
    if (size > memory.length) memory = Buffer.allocUnsafeSlow(Math.ceil(size * 1.1));
    const { bytesRead } = await file.read(memory, 0, size, 0);
    const content = memory.subarray(0, bytesRead);
    yield { path, records: recordsIn(content, checksum, path === paths.at(-1)) };
  }
}

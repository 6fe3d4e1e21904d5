import { createReadStream, existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { extract } from 'tar-stream';
import { saveFiles } from '../../docker/folder-tar.ts';
import type { Archives } from './member-archive.ts';

/** Where a member has its files, as its etcd sees them, and how to get them. */
export interface MemberFiles {
  readonly dataFolder: string;
  readonly logFolder: string;
  readonly archiveOf: Archives;
}

/** Copies the database and the `*.snap` files into `snap` in the folder `to`. */
export const copyDatabase = (files: MemberFiles, to: string): Promise<void> =>
  copyFolder(files, snapFolderOf(files), join(to, 'snap'));

/** Copies the log into `wal` in the folder `to`. Do that last, so that the log is not behind the database. */
export const copyLog = (files: MemberFiles, to: string): Promise<void> =>
  copyFolder(files, files.logFolder, join(to, 'wal'));

const snapFolderOf = ({ dataFolder }: MemberFiles): string => posix.join(dataFolder, 'member/snap');

async function copyFolder({ archiveOf }: MemberFiles, from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true, mode: 0o700 });
  await saveFiles(await archiveOf(from), (path) => {
    const [, file] = /^(?:\.\/)?(db|[\da-f-]+\.(?:snap|wal))$/.exec(path) ?? [];
    return file && join(to, file);
  });
}

/** Every transaction changes one of the first two pages, which have at most 64 KiB each. */
const headBytes = 128 << 10;

/** Whether the member's database has not changed since `copyDatabase` began with it. */
export async function isStillCopy(files: MemberFiles, to: string): Promise<boolean> {
  const path = join(to, 'snap/db');
  const copied = existsSync(path)
    ? await buffer(createReadStream(path, { end: headBytes - 1 }))
    : Buffer.of();
  return copied.equals(await headOfDatabase(files));
}

/** Empty if the member has no database. */
async function headOfDatabase(files: MemberFiles): Promise<Buffer> {
  const archive = await files.archiveOf(snapFolderOf(files));
  const entries = extract();
  archive.once('error', (error) => entries.destroy(error)).pipe(entries);
  try {
    for await (const entry of entries) {
      if (posix.normalize(entry.header.name) !== 'db') {
        entry.resume();
        continue;
      }
      let head = Buffer.of();
      for await (const chunk of entry) {
        head = Buffer.concat([head, chunk as Buffer]);
        if (head.length >= headBytes) break;
      }
      return head.subarray(0, headBytes);
    }
    return Buffer.of();
  } finally {
    archive.destroy();
  }
}

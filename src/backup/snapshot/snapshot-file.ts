import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  openSync,
  readSync,
  type Stats,
} from 'node:fs';
import { join } from 'node:path';
import { DrillError, explained } from '../../lib/errors.ts';
import { contentPath, type SnapshotSource, sourceOf } from '../packed/snapshot-source.ts';
import { openDatabase, type Database } from './bolt/database.ts';
import { beginsLikeMeta, metaBytes, pageSizes, parseMeta, type Meta } from './bolt/meta.ts';
import { damaged } from './damaged.ts';
import { headBytes, notSnapshot } from './not-snapshot.ts';

/** An open snapshot, not verified yet. */
export interface SnapshotFile extends Disposable {
  readonly database: Database;
  /** Includes the checksum at the end. */
  readonly sizeBytes: number;
  /** A copy of `member/snap/db`, which has no checksum. */
  readonly isRaw: boolean;
  readonly handle: number;
}

/** Size of the SHA-256 that etcd appends to the database. */
export const hashBytes = 32;

/** Opens a bbolt database, usually with a checksum at the end; `verifyHash` verifies it. Throws a `DrillError`. */
export function openSnapshotFile(source: SnapshotSource | string): SnapshotFile {
  const { path } = sourceOf(source);
  const handle = openRegular(sourceOf(source));
  try {
    const { size: sizeBytes } = fstatSync(handle);
    const meta = readMeta(path, handle, sizeBytes);
    const isRaw = isRawSize(sizeBytes, meta.pageCount * meta.pageSize);
    if (!isRaw) refuseOtherSize(path, handle, sizeBytes, meta.pageCount * meta.pageSize);
    const database = openDatabase(path, handle, meta);
    return { database, sizeBytes, isRaw, handle, [Symbol.dispose]: () => closeSync(handle) };
  } catch (error) {
    closeSync(handle);
    throw error;
  }
}

function openRegular(source: SnapshotSource): number {
  const { path } = source;
  // Non-blocking, because opening a named pipe would wait for a writer.
  const handle = explained(
    () => openSync(contentPath(source), constants.O_RDONLY | constants.O_NONBLOCK),
    (reason) => `Could not open the snapshot ${path}: ${reason}. Name a file that you may read.`,
  );
  const kind = kindOf(fstatSync(handle));
  if (kind === 'file') return handle;
  closeSync(handle);
  if (['member/snap/db', 'snap/db', 'db'].some((name) => existsSync(join(path, name))))
    throw new DrillError(
      `${path} is a data directory of etcd, not a snapshot. Make a backup from the data directories of all members with \`drill rescue\`.`,
    );
  throw new DrillError(
    `${path} is ${kind}, not a snapshot: name the file that \`etcdctl snapshot save\` or \`drill backup\` wrote.`,
  );
}

function kindOf(stats: Stats): string {
  if (stats.isFile()) return 'file';
  return stats.isDirectory() ? 'a directory' : 'a device, a pipe or a socket';
}

/** Chooses the newest intact meta page, like bbolt. */
function readMeta(path: string, handle: number, sizeBytes: number): Meta {
  if (sizeBytes === 0) throw new DrillError(`The snapshot ${path} is empty. ${copyAgain}`);
  const at = (position: number, length = metaBytes): Buffer => {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(handle, bytes, 0, length, position));
  };
  const begin = at(0);
  if (beginsLikeMeta(begin) && begin.length < metaBytes)
    throw new DrillError(`${cutOff(path)}: only ${sizeBytes} bytes are there. ${copyAgain}`);
  const first = parseMeta(begin);
  const places = first === undefined ? pageSizes : [first.pageSize];
  const second = places
    .map((pageSize) => ({ pageSize, meta: parseMeta(at(pageSize)) }))
    .find(({ pageSize, meta }) => meta?.pageSize === pageSize)?.meta;
  const found = [first, second].filter((meta) => meta !== undefined);
  const newest = found.toSorted((a, b) => Number(b.transaction - a.transaction))[0];
  if (newest !== undefined) return newest;
  if (beginsLikeMeta(begin)) throw damaged(path, 'neither of its two meta pages is intact');
  throw notSnapshot(path, at(0, headBytes));
}

/** etcd enlarges its database ahead, and a snapshot ends with a checksum. */
const isRawSize = (sizeBytes: number, databaseBytes: number): boolean =>
  sizeBytes === databaseBytes || (sizeBytes > databaseBytes && sizeBytes % sectorBytes === 0);

function refuseOtherSize(
  path: string,
  handle: number,
  sizeBytes: number,
  databaseBytes: number,
): void {
  const wholeBytes = databaseBytes + hashBytes;
  if (sizeBytes < wholeBytes)
    throw new DrillError(
      `${cutOff(path)}: it has ${sizeBytes} bytes of ${wholeBytes}. ${copyAgain}`,
    );
  if (sizeBytes > wholeBytes && hasLineEnds(handle))
    throw new DrillError(
      `The snapshot ${path} is damaged: its line feeds were replaced, as by a terminal. Copy it again without one: \`kubectl exec\` and \`docker exec\` without \`-t\`.`,
    );
  if (sizeBytes !== wholeBytes)
    throw damaged(path, `${sizeBytes - wholeBytes} extra bytes at its end`);
}

/** Whether every `\n` has become `\r\n`, as in files that passed through a terminal. */
function hasLineEnds(handle: number): boolean {
  const begin = Buffer.alloc(1 << 20);
  const text = begin.toString('latin1', 0, readSync(handle, begin, 0, begin.length, 0));
  return text.includes('\r\n') && !/(?<!\r)\n/.test(text);
}

const sectorBytes = 512;
const cutOff = (path: string): string => `The snapshot ${path} is truncated`;
const copyAgain = 'Copy it again, or use another backup.';

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { DrillError } from '../../lib/errors.ts';
import {
  blockHeadBytes,
  blockType,
  fileHeadBytes,
  historyVersion,
  isIntact,
  parseBlockHead,
  readableVersions,
  unpackColumns,
  versionOf,
  type BlockHead,
} from './block.ts';
import { ColumnReader } from './columns.ts';
import type { RecordedEpochStart } from './epoch.ts';
import type { History } from './history.ts';
import { historySchema, type BlockSchema, type HistorySchema } from './schema.ts';

/**
 * Opens a recorded history and verifies the checksum of every block, so that reading does not fail later. Holds one
 * block (a few MiB) at a time. If the file is incomplete or damaged, `cut` says so, and only the part before the
 * damage is read.
 */
export function readHistory(path: string): History {
  const { version, blocks, cut } = withFile(path, (file) => {
    const known = readVersion(path, readAt(file, 0, fileHeadBytes));
    return { version: known, ...findBlocks(file) };
  });
  const schema = historySchema(version);
  const operations = () => records(path, blocks, blockType.operations, schema.operation);
  const countOf = (type: number, of: 'records' | 'columnBytes' = 'records'): number =>
    blocks.reduce((sum, { head }) => sum + (head.type === type ? head[of] : 0), 0);
  const operationCount = countOf(blockType.operations);
  const isSmall =
    operationCount <= mostInMemory.operations &&
    countOf(blockType.operations, 'columnBytes') <= mostInMemory.bytes;
  const starts = epochStarts(path, blocks, schema);
  const began = starts.find(({ kind }) => kind === 'shared');
  return {
    operationCount,
    watchRecordCount: countOf(blockType.watch),
    ...(began && { began }),
    epochStarts: starts.filter((start) => start !== began),
    ...(cut === undefined ? {} : { cut }),
    operations: isSmall ? onceRead(operations) : operations,
    watchRecords: () => records(path, blocks, blockType.watch, schema.watch),
  };
}

/** Every check reads all operations, which takes longer than checking them: small histories stay in memory. */
const mostInMemory = { operations: 100_000, bytes: 128 << 20 };

function onceRead<T>(read: () => Iterable<T>): () => Iterable<T> {
  let all: readonly T[] | undefined;
  return () => (all ??= [...read()]);
}

/** The start of each epoch, with its state from the blocks before it. */
function epochStarts(
  path: string,
  blocks: readonly BlockPlace[],
  schema: HistorySchema,
): RecordedEpochStart[] {
  const starts: RecordedEpochStart[] = [];
  let state: BlockPlace[] = [];
  for (const block of blocks) {
    if (block.head.type === blockType.state) state.push(block);
    if (block.head.type !== blockType.epoch) continue;
    const places = state;
    state = [];
    for (const { keys: _, ...start } of records(path, [block], blockType.epoch, schema.epoch))
      starts.push({ ...start, state: () => records(path, places, blockType.state, schema.state) });
  }
  return starts;
}

interface BlockPlace {
  readonly head: BlockHead;
  /** Position of the compressed columns in the file. */
  readonly offset: number;
}

function findBlocks(file: number): { blocks: BlockPlace[]; cut?: string } {
  const { size } = fstatSync(file);
  const blocks: BlockPlace[] = [];
  let offset = fileHeadBytes;
  while (true) {
    const headBytes = readAt(file, offset, blockHeadBytes);
    if (headBytes.byteLength === 0) return { blocks, cut: unended(offset) };
    if (headBytes.byteLength < blockHeadBytes) return { blocks, cut: broken(offset, size) };
    const head = parseBlockHead(headBytes);
    const place = offset + blockHeadBytes;
    const stored = place + head.storedBytes <= size ? readAt(file, place, head.storedBytes) : none;
    if (stored.byteLength < head.storedBytes || !isIntact(headBytes, stored))
      return { blocks, cut: broken(offset, size) };
    if (head.type === blockType.end) return { blocks };
    blocks.push({ head, offset: place });
    offset = place + head.storedBytes;
  }
}

const none = Buffer.alloc(0);

const unended = (offset: number): string =>
  `The history ends after ${offset} bytes without its end mark: the run died while recording.`;

const broken = (offset: number, size: number): string =>
  `The history is cut off or damaged after ${offset} bytes; the last ${size - offset} bytes were ignored.`;

function* records<T>(
  path: string,
  blocks: readonly BlockPlace[],
  type: number,
  schema: BlockSchema<T>,
): Generator<T, void> {
  const file = openSync(path, 'r');
  try {
    for (const { head, offset } of blocks) {
      if (head.type !== type) continue;
      const columns = unpackColumns(head, readAt(file, offset, head.storedBytes));
      const reader = new ColumnReader(schema.columnCount, columns);
      for (let left = head.records; left > 0; left--) yield schema.codec(reader);
    }
  } finally {
    closeSync(file);
  }
}

function readVersion(path: string, head: Buffer): number {
  const version = versionOf(head);
  if (version !== undefined && readableVersions.includes(version)) return version;
  if (version === undefined)
    throw new DrillError(
      `${path} is not a drill history. Pass the folder of a run or its history.bin.`,
    );
  throw new DrillError(
    `${path} is a history of version ${version}; this drill reads versions up to ${historyVersion}. Use the drill that recorded it.`,
  );
}

function withFile<T>(path: string, use: (file: number) => T): T {
  const file = openSync(path, 'r');
  try {
    return use(file);
  } finally {
    closeSync(file);
  }
}

/** Up to `length` bytes; fewer at the end of the file. */
function readAt(file: number, offset: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  let read = 0;
  while (read < length) {
    const count = readSync(file, bytes, read, length - read, offset + read);
    if (count === 0) break;
    read += count;
  }
  return bytes.subarray(0, read);
}

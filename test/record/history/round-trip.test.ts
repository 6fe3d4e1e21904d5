import { mkdtemp, open, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Operation, WatchRecord } from '../../../src/record/history/operation.ts';
import { readHistory } from '../../../src/record/history/read.ts';
import { openHistoryWriter } from '../../../src/record/history/writer.ts';
import { operation, watchRecord } from './arbitrary.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'drill-history-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function record(
  name: string,
  operations: readonly Operation[],
  watches: readonly WatchRecord[] = [],
): Promise<string> {
  const path = join(folder, name);
  const writer = openHistoryWriter(path);
  for (const item of operations) writer.operation(item);
  for (const item of watches) writer.watch(item);
  await writer.close();
  return path;
}

function puts(count: number): Operation[] {
  return Array.from({ length: count }, (_, index) => ({
    client: index % 10,
    member: 'm1',
    invokedMs: index,
    returnedMs: index + 0.5,
    request: { kind: 'put', key: `k${index % 7}`, value: `v${index}` },
    outcome: { status: 'ok', result: { kind: 'put', revision: index + 2 } },
  }));
}

test('reads every field of every record', async () => {
  const histories = fc.tuple(fc.array(operation), fc.array(watchRecord));
  await fc.assert(
    fc.asyncProperty(histories, async ([operations, watches]) => {
      const read = readHistory(await record('property.bin', operations, watches));
      expect([...read.operations()]).toEqual(operations);
      expect([...read.watchRecords()]).toEqual(watches);
      expect(read.operationCount).toBe(operations.length);
      expect(read.watchRecordCount).toBe(watches.length);
      expect(read.cut).toBeUndefined();
    }),
    { numRuns: 200, seed: 1 },
  );
});

test('keeps order and count over many blocks, and can be read twice', async () => {
  const operations = puts(20_000);
  const read = readHistory(await record('blocks.bin', operations));
  expect(read.operationCount).toBe(20_000);
  expect([...read.operations()]).toEqual(operations);
  expect([...read.operations()].length).toBe(20_000);
});

test.each([
  [2, true],
  [140, false],
])('keeps %i values of 1 MiB in memory: %s', async (count, isKept) => {
  const path = join(folder, 'kept.bin');
  const writer = openHistoryWriter(path);
  for (const each of puts(count)) {
    const value = `${each.invokedMs}`.padEnd(1 << 20, '.');
    writer.operation({ ...each, request: { kind: 'put', key: 'k', value } });
    await writer.drained?.();
  }
  await writer.close();
  const read = readHistory(path);
  const [[first], [again]] = [read.operations(), read.operations()];
  expect(first?.invokedMs).toBe(0);
  expect(first === again).toBe(isKept);
});

test('reads a lone surrogate as it was sent', async () => {
  const [first] = puts(1);
  if (first === undefined) throw new Error('no operation');
  const request = { kind: 'put', key: 'k', value: 'a\ud800b' } as const;
  const read = readHistory(await record('surrogate.bin', [{ ...first, request }]));
  expect([...read.operations()][0]?.request).toEqual({ kind: 'put', key: 'k', value: 'a\ufffdb' });
});

test('reads the initial state of an epoch from several blocks', async () => {
  const path = join(folder, 'epochs.bin');
  const writer = openHistoryWriter(path);
  const state = Array.from({ length: 9000 }, (_, index) => ({
    key: `k${String(index).padStart(5, '0')}`,
    value: `v${index}`,
    createRevision: index + 2,
    modRevision: index + 2,
    version: 1,
  }));
  const restored = {
    kind: 'restore',
    startedMs: 12.5,
    restoredRevision: 9001,
    takenMs: 7.5,
  } as const;
  const forced = {
    kind: 'force-new-cluster',
    startedMs: 20,
    restoredRevision: 9100,
    compactRevision: 9050,
    unknownBecause: 'nobody answered',
  } as const;
  writer.beginEpoch({ ...restored, bumpedTo: 1_000_009_001 }, state);
  for (const item of puts(3)) writer.operation(item);
  writer.beginEpoch(forced, []);
  await writer.close();

  const { epochStarts = [], operationCount, cut } = readHistory(path);
  expect([operationCount, cut]).toEqual([3, undefined]);
  expect(epochStarts).toMatchObject([{ ...restored, bumpedTo: 1_000_009_001 }, forced]);
  expect([...(epochStarts[0]?.state() ?? [])]).toEqual(state);
  expect([...(epochStarts[1]?.state() ?? [])]).toEqual([]);
});

test('reads a history of version 1, which had no epochs', async () => {
  const file = await readFile(join(import.meta.dirname, 'version-2/history.bin'));
  file.writeUInt32LE(1, 8);
  const path = join(folder, 'version-1.bin');
  await writeFile(path, file);
  expect([...readHistory(path).operations()]).toHaveLength(15);
});

test.each([2, 3, 4])('reads a file that version %i wrote', async (version) => {
  const saved = join(import.meta.dirname, `version-${version}`);
  const text = await readFile(join(saved, 'history.json'), 'utf8');
  const { operations, watchRecords, epochStarts = [] } = JSON.parse(text);
  const read = readHistory(join(saved, 'history.bin'));
  expect([...read.operations()]).toEqual(operations);
  expect([...read.watchRecords()]).toEqual(watchRecords);
  expect(read.epochStarts).toMatchObject(epochStarts);
});

describe('a run that died while recording', () => {
  test('without an end mark, returns everything and reports it', async () => {
    const path = await record('unended.bin', puts(5000));
    const { size } = await stat(path);
    await truncate(path, size - endBytes);
    const read = readHistory(path);
    expect([...read.operations()].length).toBe(5000);
    expect(read.cut).toBe(
      `The history ends after ${size - endBytes} bytes without its end mark: the run died while recording.`,
    );
  });

  test.each([0, 1, 19, 20, 500])(
    'truncated %i bytes into its second block, returns the first',
    async (kept) => {
      const path = await record('cut.bin', puts(5000));
      const file = await readFile(path);
      const second = 12 + 20 + file.readUInt32LE(12 + 8);
      await truncate(path, second + kept);
      const read = readHistory(path);
      expect([...read.operations()]).toEqual(puts(4096));
      expect(read.cut).toContain(
        kept === 0 ? 'without its end mark' : `the last ${kept} bytes were ignored`,
      );
    },
  );

  test('detects a flipped bit by its checksum', async () => {
    const path = await record('flipped.bin', puts(5000));
    const file = await readFile(path);
    const second = 12 + 20 + file.readUInt32LE(12 + 8);
    file[second + 30] = (file[second + 30] ?? 0) ^ 1;
    await writeFile(path, file);
    const read = readHistory(path);
    expect(read.operationCount).toBe(4096);
    expect(read.cut).toBe(
      `The history is cut off or damaged after ${second} bytes; the last ${file.byteLength - second} bytes were ignored.`,
    );
  });
});

describe('a file that is not a history', () => {
  test('rejects another file', async () => {
    const path = join(folder, 'other.bin');
    await writeFile(path, 'something else entirely');
    expect(() => readHistory(path)).toThrow(
      `${path} is not a drill history. Pass the folder of a run or its history.bin.`,
    );
  });

  test('rejects an empty file', async () => {
    const path = join(folder, 'empty.bin');
    await writeFile(path, '');
    expect(() => readHistory(path)).toThrow(`${path} is not a drill history.`);
  });

  test('rejects a newer version', async () => {
    const path = await record('newer.bin', []);
    const file = await open(path, 'r+');
    await file.write(Buffer.from([9, 0, 0, 0]), 0, 4, 8);
    await file.close();
    expect(() => readHistory(path)).toThrow(
      `${path} is a history of version 9; this drill reads versions up to 5. Use the drill that recorded it.`,
    );
  });
});

describe('write errors', () => {
  test('are reported immediately and thrown on close', async () => {
    const told: string[] = [];
    const writer = openHistoryWriter('/dev/full', { onError: (error) => told.push(error.message) });
    for (const item of puts(10)) writer.operation(item);
    const message =
      'The history could not be written to /dev/full: ENOSPC: no space left on device, write. ' +
      'Free space there or choose another folder with `--output`.';
    await expect(writer.close()).rejects.toThrow(message);
    expect(told).toEqual([message]);
  });

  test('include a disk that falls behind, but not single large records', async () => {
    const large = (count: number, mebibytes: number): Operation[] =>
      puts(count).map((each, index) => ({
        ...each,
        request: { kind: 'put', key: 'k', value: `${index}`.padEnd(mebibytes << 20, 'x') },
      }));
    await expect(record('behind.bin', large(70, 1))).rejects.toThrow(
      /compression and disk are \d+ bytes behind the load\. Use smaller values/,
    );
    expect(readHistory(await record('large.bin', large(2, 40))).operationCount).toBe(2);
  });

  test('of a folder that cannot be created are thrown on close, not to the caller', async () => {
    const writer = openHistoryWriter('/dev/null/run/history.bin');
    writer.operation(puts(1)[0] as Operation);
    await expect(writer.close()).rejects.toThrow(
      'The history could not be written to /dev/null/run/history.bin',
    );
  });
});

/** The end mark: a block header and zstd-compressed empty content. */
const endBytes = 29;

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { lastOf, type Log } from '../../../src/backup/rescue/evidence.ts';
import { forEachEntry } from '../../../src/backup/rescue/replay/entries.ts';
import { crc32c } from '../../../src/backup/rescue/wal/crc32c.ts';
import { settleLog } from '../../../src/backup/rescue/wal/live-log.ts';
import { logFilesIn } from '../../../src/backup/rescue/wal/log-files.ts';
import { readLog } from '../../../src/backup/rescue/wal/read-log.ts';
import { recordsIn } from '../../../src/backup/rescue/wal/records.ts';
import { type Logged, logWriter, put } from '../../fixtures/rescue/log-writer.ts';

const folder = mkdtempSync(join(tmpdir(), 'drill-log-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Batches of entries. A new leader may replace some that are not committed. */
const logs = fc
  .array(
    fc.record({
      sizes: fc.array(fc.oneof(fc.nat(40), fc.nat(1500)), { minLength: 1, maxLength: 4 }),
      replaces: fc.option(fc.nat(3), { freq: 2 }),
      cuts: fc.integer({ min: 0, max: 5 }).map((draw) => draw === 5),
    }),
    { minLength: 1, maxLength: 10 },
  )
  .map((batches) => {
    const writer = logWriter(2 ** 40);
    const entries: Logged[] = [];
    let [term, commit] = [2, 0];
    for (const { sizes, replaces, cuts } of batches) {
      if (cuts) writer.cut();
      if (replaces !== null)
        [term, entries.length] = [term + 1, Math.max(commit, entries.length - replaces)];
      const added = sizes.map((size, at) => {
        const index = entries.length + at + 1;
        return { index, term, data: put(`key/${index}`, `${term}`.repeat(size)) };
      });
      commit = Math.max(commit, entries.length - 2);
      entries.push(...added);
      writer.entries(added);
      writer.state(term, commit);
    }
    return { writer, entries, commit };
  });

const seeded = { seed: 114, numRuns: 80 };
const whole = ({ damage, stretches, commit }: Log): boolean =>
  damage === undefined && stretches.some((stretch) => lastOf(stretch).index >= commit);
const writtenBytes = (file: Buffer): number => file.findLastIndex((byte) => byte !== 0) + 1;

async function entriesOf({ stretches }: Log): Promise<string[]> {
  const read: string[] = [];
  const chain = stretches.map((stretch) => ({
    stretch,
    from: stretch.first,
    to: lastOf(stretch).index,
  }));
  await forEachEntry(chain, (entry) => read.push(textOf(entry)));
  return read;
}

const textOf = ({ index, term, data }: Logged): string =>
  `${index} ${term} ${Buffer.from(data).toString('hex')}`;

test('the checksum is CRC-32C, in one piece or in two', () => {
  const digits = Buffer.from('123456789');
  expect(crc32c(digits)).toBe(0xe3069283);
  expect(crc32c(digits.subarray(4), crc32c(digits.subarray(0, 4)))).toBe(0xe3069283);
});

test('a log is read as it was written, without the entries that later ones replaced', () =>
  fc.assert(
    fc.asyncProperty(logs, async ({ writer, entries, commit }) => {
      const log = await readLog(writer.save(folder));
      expect(log).toMatchObject({ memberId: '10000000000', clusterId: '63', commit });
      expect(whole(log)).toBe(true);
      expect(await entriesOf(log)).toEqual(entries.map(textOf));
    }),
    seeded,
  ));

test('a flipped bit is noticed, or changes no entry', () =>
  fc.assert(
    fc.asyncProperty(
      logs,
      fc.nat(),
      fc.nat(),
      fc.nat(7),
      fc.boolean(),
      async ({ writer, entries }, which, place, bit, inHead) => {
        const contents = writer.contents();
        const file = contents[which % contents.length] as Buffer;
        const heads = [...recordsIn(file, {}, true)].map(({ offset }) => offset);
        const at = inHead
          ? (heads[place % heads.length] ?? 0) + (which % 12)
          : place % writtenBytes(file);
        file.writeUInt8(file.readUInt8(at) ^ (1 << bit), at);
        const log = await readLog(writer.save(folder, contents));
        if (whole(log)) expect(await entriesOf(log)).toEqual(entries.map(textOf));
      },
    ),
    { ...seeded, numRuns: 400 },
  ));

test('a write that ends at any sector is torn, not damaged', () =>
  fc.assert(
    fc.asyncProperty(logs, fc.nat(), async ({ writer }, place) => {
      const contents = writer.contents();
      const last = contents.at(-1) as Buffer;
      last.fill(0, 512 * (1 + (place % Math.ceil(writtenBytes(last) / 512))));
      expect((await readLog(writer.save(folder, contents))).damage).toBeUndefined();
    }),
    seeded,
  ));

test('a zeroed sector before other records, and a file that was cut at a sector, are damage', () =>
  fc.assert(
    fc.asyncProperty(logs, fc.nat(), fc.boolean(), async ({ writer }, place, isCut) => {
      const contents = writer.contents();
      const last = contents.pop() as Buffer;
      // The last record is a hard state, within two sectors.
      const sectors = Math.floor(writtenBytes(last) / 512) - 1;
      fc.pre(sectors > 0);
      const at = 512 * (place % sectors);
      contents.push(isCut ? last.subarray(0, at) : last.fill(0, at, at + 512));
      expect((await readLog(writer.save(folder, contents))).damage).toBeDefined();
    }),
    seeded,
  ));

test('any bytes yield only views of themselves, whatever length they claim', () =>
  fc.assert(
    fc.property(
      fc.array(fc.oneof(fc.nat(64), fc.nat(2 ** 31), fc.constant(0)), { minLength: 1 }),
      (words) => {
        const file = Buffer.from(Uint32Array.from(words).buffer);
        const records = [...recordsIn(file, {}, false)];
        expect(records.some(({ type }) => type === 'damage')).toBe(true);
        for (const record of records)
          if ('data' in record) expect(record.data.length).toBeLessThan(file.length);
      },
    ),
    seeded,
  ));

const ofTerm = (term: number, from: number, to: number): Logged[] =>
  Array.from({ length: to - from + 1 }, (_, at) => ({
    index: from + at,
    term,
    data: put('key', `value ${from + at}.`),
  }));
const spans = ({ stretches }: Log) => stretches.map((each) => [each.first, lastOf(each).index]);

test('the entries after a damaged one are read, too', async () => {
  const writer = logWriter(1);
  writer.entries(ofTerm(2, 1, 9));
  const [file = Buffer.alloc(0)] = writer.contents();
  file.write('x', file.indexOf('value 4.'));
  expect(spans(await readLog(writer.save(folder, [file])))).toEqual([
    [1, 3],
    [5, 9],
  ]);
});

test('a missing file is damage, but not the oldest, which etcd removes', async () => {
  const writer = logWriter(1);
  for (const first of [1, 4, 7]) {
    if (first > 1) writer.cut();
    writer.entries(ofTerm(2, first, first + 2));
  }
  const files = writer.save(folder);
  expect((await readLog(files.toSpliced(1, 1))).damage).toEqual({ file: files[2], offset: 0 });
  expect(whole(await readLog(files.slice(1)))).toBe(true);
});

test.each([
  [
    'replaces the log',
    21,
    [
      [1, 5],
      [21, 22],
    ],
  ],
  ['is void if the member went on without it', 6, [[1, 7]]],
])('a snapshot from the leader %s', async (_, next, expected) => {
  const writer = logWriter(1);
  writer.entries(ofTerm(2, 1, 5));
  writer.snapshot(20, 2);
  writer.entries(ofTerm(2, next, next + 1));
  const log = await readLog(writer.save(folder));
  expect([log.damage, spans(log)]).toEqual([undefined, expected]);
});

test.each([
  ['is whole if the second is', [4], 9, false],
  ['ends where etcd overtook the second', [4, 7], 6, false],
  ['stays damaged if both are at the same place', [4, 4], 9, true],
  ['stays damaged if the second is at an earlier place', [4, 2], 9, true],
])('a copy of a growing log with a hole %s', async (_, holes, last, isDamaged) => {
  const to = mkdtempSync(join(folder, 'live'));
  const writer = logWriter(1);
  writer.entries(ofTerm(2, 1, 9));
  const copy = (hole: number | undefined): Promise<unknown> => {
    const [file = Buffer.alloc(0)] = writer.contents();
    const at = file.indexOf(`value ${hole}.`);
    return Promise.resolve(writer.save(to, [hole ? file.fill(0, at, at + 8) : file]));
  };
  await copy(holes[0]);
  await settleLog(to, () => copy(holes[1]));
  const log = await readLog(await logFilesIn(to));
  expect([spans(log).at(-1)?.[1], log.damage !== undefined]).toEqual([last, isDamaged]);
});

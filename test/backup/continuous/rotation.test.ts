import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { findMoment } from '../../../src/backup/continuous/moment/find-moment.ts';
import { verifyChanges } from '../../../src/backup/continuous/moment/verify-changes.ts';
import { removable } from '../../../src/backup/continuous/files/retention.ts';
import { type Retention, rotate } from '../../../src/backup/take/rotate.ts';
import { requireRoom } from '../../../src/backup/continuous/follow/room.ts';
import { rotateByBase } from '../../../src/cli/backup/newest-base.ts';
import { changesFolder, noon } from '../../fixtures/changes/folder.ts';

const daySeconds = 86_400;
const dayMs = 1000 * daySeconds;

/** A full backup at noon of the days 0 to 4, each followed by two files. */
async function fiveDays() {
  const place = await changesFolder();
  const writer = await place.begin();
  let newest = undefined;
  for (const day of [1, 2, 3, 4]) {
    await place.save(writer, (day - 0.5) * daySeconds);
    vi.setSystemTime(noon + day * dayMs);
    newest = place.backUp();
    await writer.flush(newest.manifest);
  }
  await place.save(writer, 4 * daySeconds + 10, ['a']);
  if (newest === undefined) throw new Error('no backup');
  const taken = newest;
  const keep = (retention: Retention, backup = taken) =>
    rotate(place.folder, backup, retention, Date.now(), expect.unreachable);
  const days = async () =>
    (await place.catalog()).backups.map(
      ({ manifest }) => (Date.parse(manifest.takenAt) - noon) / dayMs,
    );
  return { ...place, keep, days };
}

test('`--keep` spares the older full backup that its first moment begins with', async () => {
  const { keep, days, catalog } = await fiveDays();
  const removed = await keep({ withinMs: 1.5 * dayMs });
  expect([await days(), removed.length]).toEqual([[2, 3, 4], 2 + 4]);
  const read = await catalog();
  expect(findMoment(read, { timeMs: Date.now() - 1.5 * dayMs }).chain.bases).toHaveLength(3);
  expect(await verifyChanges(read)).toMatchObject({
    spans: [{ from: { seenMs: noon + 2 * dayMs } }],
    problems: [],
  });
});

test('`--keep-last` keeps the changes since the oldest of its backups', async () => {
  const { keep, days, catalog } = await fiveDays();
  await keep({ last: 2 });
  expect(await days()).toEqual([3, 4]);
  expect((await verifyChanges(await catalog())).problems).toEqual([]);
});

test('a nightly job in the same folder spares the backup that the changes follow', async () => {
  const { keep, days, backUp, resume, save } = await fiveDays();
  const writer = await resume();
  if (writer) await save(writer, 9 * daySeconds, ['b']);
  await keep({ withinMs: dayMs }, backUp());
  expect(await days()).toEqual([4, 9]);
});

test('the file with the changes that arrived during a kept backup stays', async () => {
  const { begin, save, backUp, catalog } = await changesFolder();
  const writer = await begin('first', { revision: 100 });
  await save(writer, 3600, ['a']);
  await save(writer, 3700, ['b'], ['c']);
  await writer.flush(backUp({ revision: 102 }).manifest);
  const { chains, backups } = await catalog();
  const dated = chains.map((chain) => ({ ...chain, endMs: noon + dayMs }));
  const old = removable(dated, backups, noon + dayMs);
  expect(old.backups.map(({ manifest }) => manifest.revision)).toEqual([100]);
  expect(old.files.map(({ last }) => last)).toEqual([101]);
});

test('expired backups go when room is lacking, and only then', async () => {
  const { folder, days } = await fiveDays();
  const room = { folder, makeRoom: () => rotateByBase(folder, { last: 2 }, expect.unreachable) };
  await requireRoom(room, { sizeBytes: 0 });
  expect(await days()).toHaveLength(5);
  await expect(requireRoom(room, { sizeBytes: 2 ** 60 })).rejects.toThrow('Make room there');
  expect(await days()).toEqual([3, 4]);
});

test('no room is made if the newest full backup is damaged', async () => {
  const { folder, days, catalog } = await fiveDays();
  const path = (await catalog()).chains[0]?.bases.at(-1)?.path ?? '';
  writeFileSync(path, readFileSync(path).fill(1, 9000, 9100));
  await expect(rotateByBase(folder, { last: 1 }, expect.unreachable)).rejects.toThrow(path);
  expect(await days()).toHaveLength(5);
});

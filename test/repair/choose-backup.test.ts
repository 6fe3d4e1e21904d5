import { mkdirSync, truncateSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Manifest } from '../../src/backup/take/manifest.ts';
import { requireIntact } from '../../src/backup/take/verify-backup.ts';
import { chooseBackup } from '../../src/repair/restore/choose-backup.ts';
import { manifest } from '../fixtures/rehearsal.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

const nowMs = Date.parse('2026-02-01T00:00:00Z');
const nameOf = (day: number): string => `etcd-202601${day}T000000000Z-r5.db`;

/** A file that only its manifest makes a backup. */
function backup(folder: string, day: number, changes: Partial<Manifest> = {}): string {
  const file = nameOf(day);
  const own = {
    file,
    takenAt: `2026-01-${day}T00:00:00.000Z`,
    sizeBytes: 4,
    keys: 100,
    clusterId: 'a',
    sha256: '0'.repeat(64),
  };
  written(folder, JSON.stringify({ ...manifest, ...own, ...changes }), `${file}.json`);
  return written(folder, 'data', file);
}

test('a folder means its newest backup, without subfolders', async () => {
  using folder = temporaryFolder();
  await expect(chooseBackup(folder.path, [], { nowMs })).rejects.toThrow('contains no backup');
  backup(folder.path, 10, { clusterId: 'before a restore' });
  const newest = backup(folder.path, 11, { keys: 50 });
  mkdirSync(join(folder.path, 'before-restore'));
  backup(join(folder.path, 'before-restore'), 12);
  expect((await chooseBackup(folder.path, ['b', 'a'], { nowMs })).path).toBe(newest);
});

test.each<[string, Partial<Manifest>, string[]]>([
  ['is of the cluster b, not of a', { clusterId: 'b' }, ['a']],
  ['is of the cluster b, not of a', { clusterId: 'b' }, []],
  ['has only 49 keys', { keys: 49 }, ['a']],
  ['may lack data', { survivor: true }, ['a']],
  ['was taken in the future', { takenAt: '2026-03-01T00:00:00.000Z' }, ['a']],
  ['has no valid manifest', { keys: 0.5 }, ['a']],
])('names both backups if the newest one %s', async (doubt, changes, clusterIds) => {
  using folder = temporaryFolder();
  backup(folder.path, 10);
  backup(folder.path, 11, changes);
  await expect(chooseBackup(folder.path, clusterIds, { nowMs })).rejects.toThrow(
    new RegExp(`${nameOf(11)}, ${doubt}.* ${nameOf(10)}, with 100 keys`),
  );
});

test('offers no earlier backup that is of another cluster, too', async () => {
  using folder = temporaryFolder();
  for (const day of [10, 11]) backup(folder.path, day);
  await expect(chooseBackup(folder.path, ['b'], { nowMs })).rejects.toThrow(
    `${nameOf(11)}, is of the cluster a, not of b. Name the file`,
  );
});

test('names both backups if the newest one is damaged or truncated', async () => {
  using folder = temporaryFolder();
  backup(folder.path, 10);
  const newest = backup(folder.path, 11);
  const both = (doubt: string) => new RegExp(`${nameOf(11)}, ${doubt}.* ${nameOf(10)}`);
  const choice = await chooseBackup(folder.path, [], { nowMs });
  await expect(choice.read(() => requireIntact(choice.path))).rejects.toThrow(
    both('cannot be restored'),
  );
  truncateSync(newest, 2);
  await expect(chooseBackup(folder.path, [], { nowMs })).rejects.toThrow(
    both('is missing or has another size'),
  );
});

test('names the last backup from before the cluster began anew under its id', async () => {
  using folder = temporaryFolder();
  backup(folder.path, 10, { revision: 7 });
  for (const day of [11, 12]) backup(folder.path, day, { revision: 1, keys: 0 });
  await expect(chooseBackup(folder.path, ['a'], { nowMs })).rejects.toThrow(
    new RegExp(`${nameOf(12)}, is at revision 1, but the cluster had reached 7 .* ${nameOf(10)}`),
  );
});

test('refuses if the keys fell by more than half within a week, unless it may warn', async () => {
  using folder = temporaryFolder();
  backup(folder.path, 10, { keys: 5000 });
  backup(folder.path, 11, { keys: 3 });
  const newest = backup(folder.path, 17, { keys: 3 });
  const both = new RegExp(`${nameOf(17)}, has only 3 keys.* ${nameOf(10)}, with 5,000 keys`);
  await expect(chooseBackup(folder.path, ['a'], { nowMs })).rejects.toThrow(both);
  const warnings: string[] = [];
  const warn = (message: string) => void warnings.push(message);
  expect((await chooseBackup(folder.path, [], { nowMs, warn })).path).toBe(newest);
  expect(warnings).toEqual([expect.stringMatching(both)]);
  const later = backup(folder.path, 18, { keys: 3 });
  expect((await chooseBackup(folder.path, ['a'], { nowMs })).path).toBe(later);
});

test('a prepared file is passed over, unlike another snapshot', async () => {
  using folder = temporaryFolder();
  const newest = backup(folder.path, 10);
  utimesSync(newest, 0, 0);
  written(folder.path, goldenSnapshot('prepared'), 'restore.db');
  expect((await chooseBackup(folder.path, [], { nowMs })).path).toBe(newest);
  written(folder.path, goldenSnapshot(), 'restore.db');
  await expect(chooseBackup(folder.path, [], { nowMs })).rejects.toThrow('no valid manifest');
});

test('a point in time is passed over', async () => {
  using folder = temporaryFolder();
  const newest = backup(folder.path, 10);
  backup(folder.path, 11, { rescued: { logs: [], lastEntry: 9, doubts: [], isPointInTime: true } });
  expect((await chooseBackup(folder.path, [], { nowMs })).path).toBe(newest);
});

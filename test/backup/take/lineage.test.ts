import { readFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { packers } from '../../../src/backup/packed/packers.ts';
import type { Manifest, Taken } from '../../../src/backup/take/manifest.ts';
import { rotate } from '../../../src/backup/take/rotate.ts';
import { chooseBackup } from '../../../src/repair/restore/choose-backup.ts';
import { manifest as usual } from '../../fixtures/rehearsal.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';
import { verifiedAt } from '../../fixtures/verified-at.ts';

const nowMs = Date.parse('2026-02-01T00:00:00Z');
const raised = 3_200_000_000_000;

type Saved = readonly [origin: string, clusterId: string, changes?: Partial<Manifest>];

/** Backups of consecutive days. */
async function save(folder: string, backups: readonly Saved[], suffix = ''): Promise<Taken[]> {
  const saved = backups.map(async ([origin, clusterId, changes], index) => {
    const bytes = gunzipSync(readFileSync(`test/golden-snapshots/origins/${origin}.db.gz`));
    const file = `etcd-2026011${index}T000000000Z-r5.db`;
    const path = written(folder, suffix ? gzipSync(bytes) : bytes, file + suffix);
    const { sizeBytes, revision } = (await verifiedAt(path)).summary;
    const manifest = {
      ...usual,
      file,
      takenAt: `2026-01-1${index}T00:00:00.000Z`,
      sizeBytes,
      revision,
      clusterId,
      member: { id: `of-${clusterId}`, name: 'default' },
      ...changes,
    };
    written(folder, JSON.stringify(manifest), `${file}.json`);
    return { path, manifest };
  });
  return Promise.all(saved);
}

const rescued = { logs: ['m1'], lastEntry: 9, doubts: [] };
const moved = { members: [{ name: 'default', peerUrls: ['http://127.0.0.9:2380'] }] };

test.for<[string, Saved[], string?]>([
  [
    'a backup',
    [
      ['first', 'a'],
      ['later', 'b', { revision: raised, members: [...usual.members, ...moved.members] }],
    ],
  ],
  [
    'a packed backup',
    [
      ['first', 'a'],
      ['later', 'b', { revision: raised }],
    ],
    '.gz',
  ],
  [
    'a rescued file',
    [
      ['first', 'a', { rescued }],
      ['later', 'b', { revision: raised }],
    ],
  ],
  [
    'a backup, without a higher revision',
    [
      ['first', 'a'],
      ['later', 'b'],
    ],
  ],
  [
    'a backup of a restored one',
    [
      ['first', 'a'],
      ['later', 'b', { revision: raised }],
      ['later', 'c', { revision: 2 * raised }],
    ],
  ],
])('a cluster that was restored from %s continues the folder', async ([, backups, suffix]) => {
  using folder = temporaryFolder();
  const older = await save(folder.path, backups, suffix);
  const taken = older.pop() ?? expect.fail();
  for (const clusterIds of [[], ['a']])
    expect((await chooseBackup(folder.path, clusterIds, { nowMs })).path).toBe(taken.path);
  const removed = await rotate(folder.path, taken, { last: 1 }, nowMs, expect.fail);
  expect(removed).toEqual(older.map(({ path }) => path).toReversed());
});

test.for<[string, Saved[]]>([
  [
    'was restored from other data',
    [
      ['other-data', 'a'],
      ['later', 'b', { revision: raised }],
    ],
  ],
  [
    'has the same writes by chance',
    [
      ['first', 'a'],
      ['later', 'b', moved],
    ],
  ],
  [
    'is a clone of one that still runs',
    [
      ['first', 'a'],
      ['later', 'b', { revision: raised }],
      ['later', 'a'],
      ['later', 'b', { revision: raised }],
    ],
  ],
])('a cluster that %s is another one', async ([, backups]) => {
  using folder = temporaryFolder();
  const older = await save(folder.path, backups);
  const taken = older.pop() ?? expect.fail();
  await expect(chooseBackup(folder.path, [], { nowMs })).rejects.toThrow(
    'of the cluster b, not of a',
  );
  const removed = await rotate(folder.path, taken, { last: 1 }, nowMs, expect.fail);
  const own = older.filter(({ manifest }) => manifest.clusterId === 'b');
  expect(removed).toEqual(own.map(({ path }) => path));
});

test('a clone at other addresses removes no backup of the cluster that it was restored from', async () => {
  using folder = temporaryFolder();
  const [, earlier, taken = expect.fail()] = await save(folder.path, [
    ['first', 'a'],
    ['later', 'b', { revision: raised, ...moved }],
    ['later', 'b', { revision: raised, ...moved }],
  ]);
  expect((await chooseBackup(folder.path, ['a'], { nowMs })).path).toBe(taken.path);
  expect(await rotate(folder.path, taken, { last: 1 }, nowMs, expect.fail)).toEqual([
    earlier?.path,
  ]);
});

test.for<[string, string, number[]]>([
  ['none if the cluster has the id of the newest', 'b', []],
  ['each once if the cluster has an older id', 'a', [3, 2, 1, 0]],
])('the choice of a backup unpacks %s', async ([, clusterId, unpacked]) => {
  using folder = temporaryFolder();
  const saved = await save(
    folder.path,
    [
      ['first', 'a'],
      ['other-data', 'a'],
      ['other-data', 'a'],
      ['later', 'b', { revision: raised }],
    ],
    '.gz',
  );
  using gunzip = vi.spyOn(packers[0] ?? expect.fail(), 'unpack');
  expect((await chooseBackup(folder.path, [clusterId], { nowMs })).path).toBe(saved[3]?.path);
  expect(gunzip.mock.calls.flat()).toEqual(unpacked.map((index) => saved[index]?.path));
});

test('far more keys from before a restore are a doubt, but not those of another cluster', async () => {
  const choose = async (origin: string) => {
    using folder = temporaryFolder();
    const restored = ['later', 'b', { revision: raised, keys: 3 }] as const;
    await save(folder.path, [[origin, 'a', { keys: 5000 }], restored, restored]);
    return await chooseBackup(folder.path, ['b'], { nowMs });
  };
  await expect(choose('first')).rejects.toThrow('has only 3 keys');
  await expect(choose('other-data')).resolves.toBeDefined();
});

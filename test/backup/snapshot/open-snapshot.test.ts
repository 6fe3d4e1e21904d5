import { describe, expect, test } from 'vitest';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { liveKeys } from '../../../src/backup/snapshot/revisions.ts';
import { openSnapshotFile } from '../../../src/backup/snapshot/snapshot-file.ts';
import {
  changed,
  goldenAnswers,
  goldenSnapshot,
  snapshotVersions,
  temporaryFolder,
  written,
} from '../../fixtures/snapshots.ts';

describe.each(snapshotVersions)('a snapshot of etcd %s', (version) => {
  const { status, file, range } = goldenAnswers(version);

  test('has the same summary as its etcd and etcdutl report', async () => {
    using folder = temporaryFolder();
    const summary = await openSnapshot(written(folder.path, goldenSnapshot(version)));
    expect(summary).toMatchObject({
      revision: status[0]?.Status.header.revision,
      keys: range.count,
      databaseBytes: file.totalSize,
      sizeBytes: file.totalSize + 32,
      version: file.version ?? '',
      clusterVersion: `${version.slice(0, 3)}.0`,
    });
    expect(summary.revision).toBe(file.revision);
    const sizes = range.kvs.map(({ key, value }) => [bytesOf(key).length, bytesOf(value).length]);
    expect(summary.keyBytes).toBe(sizes.reduce((sum, [key = 0]) => sum + key, 0));
    expect(summary.valueBytes).toBe(sizes.reduce((sum, [, value = 0]) => sum + value, 0));
  });

  test('has every key as its etcd served it', () => {
    using folder = temporaryFolder();
    using opened = openSnapshotFile(written(folder.path, goldenSnapshot(version)));
    const live = [...liveKeys(opened)].map((kv) => ({
      key: kv.key.toString('base64'),
      value: kv.value.toString('base64'),
      create_revision: kv.createRevision,
      mod_revision: kv.modRevision,
      version: kv.version,
    }));
    const served = range.kvs.map(
      ({ key, value, create_revision, mod_revision, version: times }) => ({
        key,
        value,
        create_revision,
        mod_revision,
        version: times,
      }),
    );
    expect(live.toSorted(byKey)).toEqual(served.toSorted(byKey));
  });

  // etcd panics when it reads it.
  test.for([0x08, 0x0f])('refuses a user whose record begins with %d', async (tag) => {
    const start = '\x0a\x04root\x12';
    using folder = temporaryFolder();
    const damaged = changed((database) => {
      for (let at = 0; (at = database.indexOf(start, at, 'latin1')) >= 0;) database[at] = tag;
    }, goldenSnapshot(version));
    await expect(openSnapshot(written(folder.path, damaged))).rejects.toThrow(
      'one of its users is unreadable',
    );
  });

  test.for([
    ['root\x0a\x04root', 0],
    ['\x1a\x04root', 2],
  ] as const)('refuses authentication with a damaged root: %j', async ([part, offset]) => {
    using folder = temporaryFolder();
    const damaged = changed((database) => {
      for (let at = 0; (at = database.indexOf(part, at)) >= 0;) database.write('s', at + offset);
    }, goldenSnapshot(version));
    await expect(openSnapshot(written(folder.path, damaged))).rejects.toThrow('no user `root`');
  });

  test('reports compaction, leases, users, alarms, members and prefixes', async () => {
    using folder = temporaryFolder();
    expect(await openSnapshot(written(folder.path, goldenSnapshot(version)))).toMatchObject({
      compactRevision: 4,
      revisions: 217,
      tombstones: 13,
      leases: 1,
      leasedKeys: 1,
      authEnabled: true,
      users: 1,
      alarms: [{ memberId: '8e9e05c52164694d', alarm: 'NOSPACE' }],
      members: [
        {
          id: '8e9e05c52164694d',
          name: 'default',
          peerUrls: ['http://localhost:2380'],
          clientUrls: ['http://127.0.0.1:2379'],
          isLearner: false,
        },
      ],
      prefixes: {
        rows: [
          { prefix: '/registry/leases/', keys: 100, bytes: 2784 },
          { prefix: '/registry/pods/', keys: 88, bytes: 2360 },
          { prefix: '/', keys: 1, bytes: 10_010 },
        ],
        others: { keys: 2 },
      },
    });
  });
});

test('reads the exact lease of a key', () => {
  using folder = temporaryFolder();
  using opened = openSnapshotFile(written(folder.path, goldenSnapshot()));
  const leased = [...liveKeys(opened)].find(({ key }) => key.toString() === 'leased');
  expect(leased?.lease.toString(16)).toMatch(/^694d[0-9a-f]{12}$/);
});

test('reads a snapshot with one intact meta page, as etcd does', async () => {
  using folder = temporaryFolder();
  for (const offset of [20, 4096 + 20]) {
    const path = written(
      folder.path,
      changed((database) => database.fill(0, offset, offset + 8)),
    );
    expect(await openSnapshot(path)).toMatchObject({ revision: 10, keys: 191 });
  }
});

test('counts keys at the requested prefix depth', async () => {
  using folder = temporaryFolder();
  const path = written(folder.path, goldenSnapshot());
  const { prefixes } = await openSnapshot(path, { prefixDepth: 2 });
  expect(prefixes.rows.map(({ prefix, keys }) => [prefix, keys])).toEqual([
    ['/registry/', 188],
    ['/', 1],
  ]);
});

const bytesOf = (base64: string): Buffer => Buffer.from(base64, 'base64');

const byKey = (a: { key: string }, b: { key: string }): number => (a.key < b.key ? -1 : 1);

import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { hasOtherHistory } from '../../src/backup/take/other-history.ts';
import type { Taken } from '../../src/backup/take/manifest.ts';
import { requireNewest } from '../../src/gameday/choose-backup.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

/** Members that exit at their first read, as they do for a lost key. `ended` lists them. */
async function fragileMembers() {
  const ended: string[] = [];
  const targets = ['m1', 'm2'].map(async (member) => {
    const server = createServer().on('stream', (stream) => {
      ended.push(member);
      stream.session?.destroy();
    });
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return { member, address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  });
  return { ended, targets: await Promise.all(targets) };
}

function keep(folder: string, day: number, more = {}): Taken {
  const [file, takenAt] = [`etcd-${day}-r9.db`, `2026-01-0${day}T00:00:00Z`];
  const path = written(folder, goldenSnapshot(), file);
  const manifest = {
    format: 1 as const,
    drillVersion: '1.0.0',
    file,
    takenAt,
    verifiedAt: takenAt,
    sizeBytes: goldenSnapshot().length,
    sha256: '0'.repeat(64),
    revision: 9,
    acknowledgedRevision: 9,
    keys: 1,
    clusterId: 'c1',
    member: { id: 'a', name: 'm1' },
    members: [],
    etcdVersion: '3.7.3',
    storageVersion: '3.7.0',
    ...more,
  };
  writeFileSync(`${path}.json`, JSON.stringify(manifest));
  return { path, manifest };
}

test('no older backup is compared with a cluster that has lost keys', async () => {
  using folder = temporaryFolder();
  const { ended, targets } = await fragileMembers();
  keep(folder.path, 1);
  keep(folder.path, 2, { lostKeys: 2 });
  mkdirSync(`${folder.path}/twin`);
  keep(`${folder.path}/twin`, 3, { revision: 99 });
  const cluster = { clusterId: 'c1', revision: 9, askedMs: Date.now(), targets };
  await expect(requireNewest(folder.path, cluster, false)).rejects.toThrow('lacks 2 keys');
  expect(ended).toEqual([]);
});

test('a read that may have ended a member is not sent to the next one', async () => {
  using folder = temporaryFolder();
  const { ended, targets } = await fragileMembers();
  await expect(hasOtherHistory(keep(folder.path, 1), targets)).rejects.toThrow(
    'm1 closed the connection',
  );
  expect(ended).toEqual(['m1']);
});

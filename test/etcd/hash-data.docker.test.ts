import { expect, test } from 'vitest';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import { hashData } from '../../src/etcd/hash-data.ts';
import { type SingleEtcd, startSingleEtcd } from '../fixtures/docker/single-etcd.ts';

const withinMs = 10_000;

async function etcdctl(etcd: SingleEtcd, ...commands: string[]): Promise<void> {
  for (const command of commands)
    expect(await etcd.exec(['etcdctl', ...command.split(' ')])).toMatchObject({ exitCode: 0 });
}

test('refuses a hash that etcd only repeats, until the next write', async () => {
  await using etcd = await startSingleEtcd();
  await using client = openClient({ member: 'm1', address: etcd.address });
  const admin = openAdmin(client);
  await etcdctl(etcd, 'compact --physical 0', 'put a 1', 'put a 2');
  expect(await hashData(admin, 3, withinMs)).toMatchObject({ compactRevision: 0 });
  await etcdctl(etcd, 'compact --physical 3');
  await expect(hashData(admin, 3, withinMs)).rejects.toThrow('etcd repeats old hashes');
  await etcdctl(etcd, 'put a 3');
  expect(await hashData(admin, 4, withinMs)).toMatchObject({ compactRevision: 3 });
}, 60_000);

test('hashes the revision of a compaction on 3.4 while it is the newest', async () => {
  await using etcd = await startSingleEtcd({ request: 'deb:bookworm' });
  await using client = openClient({ member: 'm1', address: etcd.address });
  const admin = openAdmin(client);
  await etcdctl(etcd, 'put a 1', 'compact --physical 2');
  expect(await hashData(admin, 2, withinMs)).toMatchObject({ compactRevision: 2 });
  await etcdctl(etcd, 'put a 2');
  await expect(hashData(admin, 2, withinMs)).rejects.toThrow('has been compacted');
}, 60_000);

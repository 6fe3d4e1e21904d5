/** @module-tag long */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { cloneDisks } from '../../../src/cluster/disk-store.ts';
import { requireDisk } from '../../../src/cluster/member-disk.ts';
import type { Revive } from '../../../src/cluster/revive.ts';
import { smallestDiskBytes } from '../../../src/cluster/spec.ts';
import type { EtcdClient } from '../../../src/etcd/client.ts';
import { type KeyspaceRead, readOnceLed } from '../../../src/run/read-keyspace.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';

let started: TestMembers;
beforeAll(async () => {
  const disks = { data: smallestDiskBytes, cloneable: true };
  started = await startMembers({ members: 3, disks }, { name: 'revive' });
});
afterAll(() => started?.[Symbol.asyncDispose]());

const revival = async (): Promise<Revive> => {
  const revive = await started.cluster.revival?.();
  if (!revive) throw new Error('the cluster cannot be revived');
  return revive;
};

/** Writes until the cluster acknowledges it. */
async function put(value: string): Promise<void> {
  const { client } = started.cluster.member('m1');
  await expect
    .poll(() => client.perform({ kind: 'put', key: 'k', value }, { deadlineMs: 5000 }), {
      timeout: 30_000,
    })
    .toMatchObject({ status: 'ok' });
}

const readWhole = (client: EtcdClient): Promise<KeyspaceRead> =>
  readOnceLed(client, undefined, 20_000);

test('a clone holds what was acknowledged before, and its cluster does not disturb the running one', async () => {
  const { cluster } = started;
  const { session } = requireDisk(cluster.member('m1'));
  await put('before');
  await session.must(cloneDisks('one'));
  await put('after');
  const revived = await (
    await revival()
  )('one', async (members) => {
    const [, m2, m3] = members;
    if (!m2 || !m3) throw new Error('only one member');
    // On a busy machine, its short timeouts cause elections.
    const change = { kind: 'put', key: 'k', value: 'revived' } as const;
    await expect
      .poll(() => m2.client.perform(change, { deadlineMs: 5000 }), { timeout: 30_000 })
      .toMatchObject({ status: 'ok' });
    return readWhole(m3.client);
  });
  expect(revived).toMatchObject({ kind: 'started', result: { kvs: [{ value: 'revived' }] } });
  expect(await readWhole(cluster.member('m2').client)).toMatchObject({
    kvs: [{ value: 'after' }],
  });
  // Its changes went to the clone.
  const again = await (
    await revival()
  )('one', ([m1]) => (m1 ? readWhole(m1.client) : Promise.reject(new Error('no member'))));
  expect(again).toMatchObject({ kind: 'started', result: { kvs: [{ value: 'revived' }] } });
});

test('says why a cluster does not start', async () => {
  const revived = await (await revival())('missing', () => Promise.resolve());
  expect(revived).toMatchObject({
    kind: 'failed',
    hasExited: true,
    reason: expect.stringMatching(/^m\d exited: .*missing/),
  });
});

test('starts the members that would come back, with their present flags', async () => {
  const { cluster } = started;
  const { session } = requireDisk(cluster.member('m1'));
  const before = await revival();
  expect(await revival()).toBe(before);
  await cluster.member('m3').stop();
  const without = await revival();
  expect(without).not.toBe(before);
  await session.must(cloneDisks('two'));
  const names = await without('two', (members) => Promise.resolve(members.map(({ name }) => name)));
  expect(names).toEqual({ kind: 'started', result: ['m1', 'm2'] });
  await cluster.member('m2').stop();
  expect(await cluster.revival?.()).toBeUndefined();
  await cluster.member('m2').start();
  await cluster.member('m3').restart({ flags: ['--log-level=warn'] });
  expect(await revival()).not.toBe(before);
});

test('a learner has started if it refuses the login', { tags: ['long'] }, async () => {
  const disks = { data: smallestDiskBytes, cloneable: true };
  await using secured = await startMembers(
    { members: 1, disks, auth: true },
    { name: 'revive-auth' },
  );
  const { cluster } = secured;
  await cluster.add({ learner: true });
  const revive = await cluster.revival?.();
  await requireDisk(cluster.member('m1')).session.must(cloneDisks('one'));
  const names = await revive?.('one', (members) =>
    Promise.resolve(members.map(({ name }) => name)),
  );
  expect(names).toEqual({ kind: 'started', result: ['m1'] });
});

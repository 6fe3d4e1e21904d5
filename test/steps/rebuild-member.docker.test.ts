/** @module-tag long */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { rebuildMember } from '../../src/steps/rebuild-member.ts';
import type { Cluster } from '../../src/cluster/cluster.ts';
import { type TestMembers, startMembers } from '../fixtures/docker/members.ts';

let started: TestMembers;
let cluster: Cluster;
const steps: string[] = [];
const step = <T>(title: string, body: () => Promise<T>): Promise<T> => {
  steps.push(title);
  return body();
};
const observed: string[] = [];
const observe = (name: string): void => void observed.push(name);
beforeAll(async () => {
  started = await startMembers({}, { name: 'rebuild' });
  cluster = started.cluster;
});
afterAll(() => started?.[Symbol.asyncDispose]());

test('gives a member without data the data of the cluster, and keeps its address', async () => {
  const leader = await cluster.leader();
  const [member] = cluster.except(leader);
  if (!member) throw new Error('there is no follower');
  const put = { kind: 'put', key: 'k', value: 'kept' } as const;
  await expect
    .poll(() => leader.client.perform(put, { deadlineMs: 5000 }), { timeout: 30_000 })
    .toMatchObject({ status: 'ok' });
  const place = { address: member.address, port: member.clientAddress };
  const { memberId } = await member.admin.status();
  await member.kill();
  await member.files((files) => files.must('rm -rf /data/etcd/member/wal'));

  await rebuildMember({ cluster, step, observe }, member);
  expect(steps).toEqual([
    `Remove ${member.name} and wipe its data`,
    `Add ${member.name} again without data`,
    `Let ${member.name} catch up`,
  ]);
  expect(observed).toEqual(['promotion']);
  const changes = started.events.flatMap((event) => (event.type === 'membership' ? [event] : []));
  expect(changes.map(({ standing }) => standing)).toEqual(['out', 'learner', 'voter']);
  expect({ address: member.address, port: member.clientAddress }).toEqual(place);
  const own = { kind: 'range', key: 'k', serializable: true } as const;
  expect(await member.client.perform(own, { deadlineMs: 5000 })).toMatchObject({
    status: 'ok',
    result: { kvs: [{ value: 'kept' }] },
  });
  const listed = await leader.admin.memberList();
  expect(listed).toHaveLength(3);
  expect(listed.find(({ name }) => name === member.name)).toMatchObject({ isLearner: false });
  expect((await member.admin.status()).memberId).not.toBe(memberId);
  // It is a normal member again, so a restart changes nothing.
  await member.restart();
  await cluster.converges({ within: '30s' });
});

test('rejects a rebuild if no other member is running', async () => {
  const [first, ...others] = cluster.members;
  if (!first) throw new Error('there is no member');
  await Promise.all(others.map((member) => member.kill()));
  await expect(rebuildMember({ cluster, step, observe }, first)).rejects.toThrow(
    'Cannot rebuild m1: no other member is running.',
  );
});

test('removes one of two members before it stops it', { tags: ['long'] }, async () => {
  await using two = await startMembers({ members: 2 }, { name: 'rebuild-two' });
  const [member] = two.cluster.except(await two.cluster.leader());
  if (!member) throw new Error('there is no follower');
  await rebuildMember({ cluster: two.cluster, step, observe }, member);
  expect(two.cluster.voters().map(({ state }) => state)).toEqual(['running', 'running']);
});

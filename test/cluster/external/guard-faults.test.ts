import { expect, test } from 'vitest';
import { guarded, guardStop } from '../../../src/cluster/external/guard-faults.ts';
import { quorumGuard } from '../../../src/cluster/external/quorum-guard.ts';

test.each([
  [1, { status: 'fulfilled' }],
  [Infinity, { reason: { message: expect.stringContaining('m1 is unhealthy (no answer).') } }],
])('a fault after %d late answers of a member: %j', async (late, end) => {
  let asked = 0;
  const health = async () => ({ healthy: ++asked > late, reason: 'no answer' });
  const cluster = { members: [{ name: 'm1', health }], inject: async () => ({ id: 'f1' }) };
  const fault = { name: 'delay', title: 'Delay', external: [], targets: [] };
  const { inject } = guarded(cluster as never, [], quorumGuard(['m1'], false));
  expect(await Promise.allSettled([inject(fault as never)])).toMatchObject([end]);
});

test('advises no repair while a fault of the same run is active', async () => {
  let healthy = true;
  const members = [{ name: 'm1', health: async () => ({ healthy, reason: 'no answer' }) }];
  const cluster = { members, inject: async () => ({ id: 'f1', heal: async () => undefined }) };
  const fault = { name: 'kill', title: 'Kill m1', external: [], targets: [] } as never;
  const { inject } = guarded(cluster as never, [], quorumGuard(['m1'], false));
  const first = await inject(fault);
  healthy = false;
  await expect(inject(fault)).rejects.toThrow('while “Kill m1” is active.');
  await first.heal();
  await expect(inject(fault)).rejects.toThrow('Repair it');
});

test('waits for the election after an earlier fault, but not before the first', async () => {
  let late = 2;
  const members = [{ name: 'm1', health: async () => ({ healthy: --late < 0 }) }];
  const cluster = { members, inject: async () => ({ id: 'f1', heal: async () => undefined }) };
  const fault = { name: 'kill', title: 'Kill m1', external: [], targets: [] } as never;
  const { inject } = guarded(cluster as never, [], quorumGuard(['m1'], false), 60_000);
  await expect(inject(fault)).rejects.toThrow('Repair it');
  await (await inject(fault)).heal();
  late = 4;
  expect(await inject(fault)).toMatchObject({ id: 'f1' });
});

test('a scenario cannot stop a member that no fault may stop', async () => {
  const quorum = quorumGuard(['m1', 'm2', 'm3'], false);
  const guardOf = (name: string, lacks = {}) => guardStop({ name, lacks } as never, quorum);
  await expect(guardOf('m1', { stop: 'why' }).hold()).rejects.toThrow('Cannot stop m1: why.');
  await guardOf('m2').hold();
  await expect(guardOf('m3').hold()).rejects.toThrow('takes the quorum away');
});

test.each([
  [true, { status: 'fulfilled' }],
  [false, { reason: { message: expect.stringContaining('has got the voter b2') } }],
])('a fault after somebody has added a member, as a learner: %s', async (isLearner, end) => {
  const info = { id: 'a1', name: 'm1', isLearner: false };
  const admin = { memberList: async () => [info, { id: 'b2', name: '', isLearner }] };
  const members = [{ name: 'm1', admin, health: async () => ({ healthy: true }) }];
  const cluster = { members, inject: async () => ({ id: 'f1' }) };
  const surveyed = [{ name: 'm1', info, listed: [info] }] as never;
  const fault = { name: 'delay', title: 'Delay', external: [], targets: [] } as never;
  const { inject } = guarded(cluster as never, surveyed, quorumGuard(['m1'], false));
  expect(await Promise.allSettled([inject(fault)])).toMatchObject([end]);
});

import { expect, test } from 'vitest';
import { guarded } from '../../../src/cluster/attached/guard-faults.ts';
import { quorumGuard } from '../../../src/cluster/attached/quorum-guard.ts';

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

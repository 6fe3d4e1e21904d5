import { afterEach, expect, test, vi } from 'vitest';
import type { Cluster } from '../../src/cluster/cluster.ts';
import { resolveTargets } from '../../src/cluster/targets.ts';
import { seededRandom } from '../../src/lib/random.ts';
import { fullHealth } from '../../src/steps/full-service.ts';

afterEach(() => vi.useRealTimers());

/** m1 leads; m4 has been expelled, so its etcd has exited. */
const members = ['m1', 'm2', 'm3', 'm4'].map((name) => ({
  name,
  state: name === 'm4' ? 'exited' : 'running',
  health: async () => ({ healthy: name !== 'm4' }),
  admin: { memberList: async () => [] },
}));
const cluster = {
  members,
  voters: () => members.slice(0, 3),
  present: () => members.slice(0, 3),
  leader: async () => members[0],
  except: (...others: unknown[]) => members.filter((each) => !others.includes(each)),
  converges: async () => undefined,
} as unknown as Cluster;

test('full health does not need a member that was expelled', async () => {
  vi.useFakeTimers();
  const ended = Promise.allSettled([fullHealth({ cluster })]);
  await vi.advanceTimersByTimeAsync(31_000);
  expect(await ended).toMatchObject([{ status: 'fulfilled' }]);
});

test('a majority does not count a member that was expelled', async () => {
  expect(await resolveTargets(cluster, 'majority', seededRandom(1))).toHaveLength(2);
});

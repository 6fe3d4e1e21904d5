import { expect, test } from 'vitest';
import type { Fault } from '../../src/cluster/fault.ts';
import { seededRandom } from '../../src/lib/random.ts';
import partition from '../../src/scenarios/partition.ts';

/** What the drill cuts in a cluster whose leader is m1, and whose `l` members are learners. */
async function titleOf(target: string, seed: number): Promise<string> {
  const members = ['l1', 'l2', 'm1', 'm2', 'm3'].map((name) => ({ name }));
  const stage = {
    cluster: {
      members,
      voters: () => members.slice(2),
      leader: async () => members[2],
      except: (...others: unknown[]) => members.filter((each) => !others.includes(each)),
      inject: ({ title }: Fault) => Promise.reject(new Error(title)),
    },
    probe: () => undefined,
    step: (_: unknown, body: () => unknown) => body(),
    random: seededRandom(seed),
    parameters: { mode: 'sides', direction: 'both', scope: 'peer', heal: 'fast', target },
  };
  return partition.timeline(stage as never).then(String, ({ message }: Error) => message);
}

test.each([
  ['follower', /^Cut off m[23] from/],
  ['minority', /^Cut off m1 from/],
  ['majority', /^Cut off m1 and m[23] from/],
])('learners do not count for `target=%s`', async (target, title) => {
  for (const seed of [1, 2, 3, 4]) expect(await titleOf(target, seed)).toMatch(title);
});

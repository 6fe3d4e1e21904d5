import { expect, test } from 'vitest';
import type { Fault } from '../../src/cluster/fault.ts';
import { seededRandom } from '../../src/lib/random.ts';
import partition from '../../src/scenarios/partition.ts';

const defaults = {
  mode: 'sides',
  target: 'leader',
  joins: 'follower',
  direction: 'both',
  scope: 'peer',
  heal: 'fast',
};

/** What the drill cuts, or why it refuses, in a cluster whose leader is m1 and whose `l` members are learners. */
async function outcomeOf(
  set: Partial<typeof defaults>,
  names: readonly string[],
  seed = 1,
): Promise<string> {
  const members = names.map((name) => ({ name }));
  const voters = members.filter(({ name }) => !name.startsWith('l'));
  const stage = {
    cluster: {
      members,
      voters: () => voters,
      leader: async () => voters[0],
      except: (...others: unknown[]) => members.filter((each) => !others.includes(each)),
      inject: ({ title }: Fault) => Promise.reject(new Error(title)),
    },
    probe: () => undefined,
    step: (_: unknown, body: () => unknown) => body(),
    random: seededRandom(seed),
    parameters: { ...defaults, ...set },
  };
  return partition.timeline(stage as never).then(String, ({ message }: Error) => message);
}

test.each([
  ['follower', /^Cut off m[23] from/],
  ['minority', /^Cut off m1 from/],
  ['majority', /^Cut off m1 and m[23] from/],
])('learners do not count for `target=%s`', async (target, title) => {
  const names = ['l1', 'l2', 'm1', 'm2', 'm3'];
  for (const seed of [1, 2, 3, 4]) expect(await outcomeOf({ target }, names, seed)).toMatch(title);
});

const oneSided = 'A partition needs members on both sides, but got';

test.each([
  [{ target: 'majority' }, 2, `${oneSided} m1 and m2 on the first and no members on the second`],
  [{ target: 'minority' }, 2, `${oneSided} no members on the first`],
  [{ mode: 'bridge' }, 2, `${oneSided} m1 on the first and no members on the second`],
  [{ mode: 'bridge' }, 1, '`mode=bridge` needs at least 3 members'],
  [{ mode: 'ring' }, 3, 'A ring needs at least 4 members, but got 3 (m1, m2 and m3)'],
  [
    { mode: 'ring', scope: 'client' },
    3,
    '`--set mode=ring` cannot be combined with `--set scope=client`. Use `mode=sides` to cut off clients.',
  ],
  [
    { mode: 'bridge', direction: 'inbound' },
    3,
    '`--set mode=bridge` cannot be combined with `--set direction=inbound`. Use `mode=sides` or `mode=pair` for a cut in one direction.',
  ],
  [
    { mode: 'pair', target: 'majority' },
    3,
    '`--set mode=pair` cannot be combined with `--set target=majority`. Use `target=leader` or `target=follower`.',
  ],
])('rejects %j with %d members, before any injection', async (set, count, message) => {
  expect(await outcomeOf(set, ['m1', 'm2', 'm3'].slice(0, count))).toContain(message);
});

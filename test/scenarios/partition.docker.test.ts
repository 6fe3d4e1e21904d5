import { expect, test } from 'vitest';
import partition from '../../src/scenarios/partition.ts';
import type { Cluster } from '../../src/cluster/cluster.ts';
import type { Member } from '../../src/cluster/member.ts';
import { seededRandom } from '../../src/lib/random.ts';
import type { Stage } from '../../src/run/stage.ts';
import { startPods } from '../fixtures/docker/pods.ts';

const values = {
  mode: 'sides',
  target: 'leader',
  joins: 'follower',
  direction: 'both',
  scope: 'peer',
  heal: 'fast',
};

test('rejects a partition that is impossible or has no effect, before any injection', async () => {
  await using pods = await startPods({ members: 3 }, { name: 'sides' });
  const run = (set: Partial<typeof values>, members = 3): Promise<void> => {
    const some = pods.cluster.members.slice(0, members);
    const cluster: Cluster = {
      ...pods.cluster,
      members: some,
      voters: () => some,
      leader: () => Promise.resolve(some[0] as Member),
      except: (...not) => some.filter((member) => !not.includes(member)),
    };
    return partition.timeline({
      cluster,
      random: seededRandom(1),
      probe: () => ({ [Symbol.asyncDispose]: () => Promise.resolve() }),
      step: (_: unknown, body: () => Promise<void>) => body(),
      load: { run: () => Promise.resolve() },
      parameters: { ...values, ...set },
    } as unknown as Stage & { parameters: Record<string, never> });
  };
  const oneSided = 'A partition needs members on both sides, but got';
  await expect(run({ target: 'majority' }, 2)).rejects.toThrow(
    `${oneSided} m1 and m2 on the first and no members on the second`,
  );
  await expect(run({ target: 'minority' }, 2)).rejects.toThrow(
    `${oneSided} no members on the first`,
  );
  await expect(run({ mode: 'bridge' }, 2)).rejects.toThrow(
    `${oneSided} m1 on the first and no members on the second`,
  );
  await expect(run({ mode: 'bridge' }, 1)).rejects.toThrow(
    '`mode=bridge` needs at least 3 members',
  );
  await expect(run({ mode: 'ring' })).rejects.toThrow(
    'A ring needs at least 4 members, but got 3 (m1, m2 and m3)',
  );
  await expect(run({ mode: 'ring', scope: 'client' })).rejects.toThrow(
    '`--set mode=ring` cannot be combined with `--set scope=client`. Use `mode=sides` to cut off clients.',
  );
  await expect(run({ mode: 'bridge', direction: 'inbound' })).rejects.toThrow(
    '`--set mode=bridge` cannot be combined with `--set direction=inbound`. Use `mode=sides` or `mode=pair` for a cut in one direction.',
  );
  await expect(run({ mode: 'pair', target: 'majority' })).rejects.toThrow(
    '`--set mode=pair` cannot be combined with `--set target=majority`. Use `target=leader` or `target=follower`.',
  );
  expect(pods.events.filter(({ type }) => type.startsWith('fault.'))).toEqual([]);
}, 120_000);

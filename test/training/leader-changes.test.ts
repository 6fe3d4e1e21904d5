import { expect, test } from 'vitest';
import { leaderChanges } from '../../src/training/exercises/leader-changes.ts';

type Scene = Parameters<typeof leaderChanges.break>[0];

test.for([
  ['/wal/etcd', 1000, 1000, true],
  ['/wal', 1000, 1000, true],
  ['/data', 1000, 1000, false],
  ['/wal', 10_000, 1000, true],
  ['/wal', 10_000, 10_000, false],
] as const)(
  'with a log in %s, and timeouts of %d and %d ms, the cause remains: %s',
  async ([folder, ownMs, otherMs, remains]) => {
    const flagsIn = (line: string) =>
      line.includes('/m1')
        ? `--wal-dir=${folder}\n--election-timeout=${ownMs}`
        : `--wal-dir=/data\n--election-timeout=${otherMs}`;
    // A shell without links: `realpath` prints its argument.
    const must = async (line: string) =>
      line.startsWith('realpath') ? /\/members[^']*/.exec(line)?.[0] : flagsIn(line);
    const scene = {
      cluster: { members: [{ name: 'm1' }, { name: 'm2' }] },
      shell: { must },
      meanwhile: () => undefined,
    };
    const { causeRemains } = await leaderChanges.break(scene as unknown as Scene);
    expect(await causeRemains?.()).toBe(remains);
  },
);

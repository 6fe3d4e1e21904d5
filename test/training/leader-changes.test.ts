import { expect, test } from 'vitest';
import { leaderChanges } from '../../src/training/exercises/leader-changes.ts';

type Scene = Parameters<typeof leaderChanges.break>[0];

test.for([
  ['/wal/etcd', true],
  ['/wal', true],
  ['/data', false],
] as const)('with the log in %s, the cause remains: %s', async ([folder, remains]) => {
  // A shell without links: `realpath` prints its argument.
  const must = async (line: string) =>
    line.startsWith('realpath') ? /\/members[^']*/.exec(line)?.[0] : `--wal-dir=${folder}`;
  const scene = {
    cluster: { members: [{ name: 'm1' }] },
    shell: { must },
    meanwhile: () => undefined,
  };
  const { causeRemains } = await leaderChanges.break(scene as unknown as Scene);
  expect(await causeRemains?.()).toBe(remains);
});

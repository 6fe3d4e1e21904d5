import { expect, test } from 'vitest';
import { leaderChanges } from '../../src/training/exercises/leader-changes.ts';

type Scene = Parameters<typeof leaderChanges.break>[0];

const [slow, fast, patient] = ['--wal-dir=/wal', '--wal-dir=/data', '--election-timeout=10000'];

test.for([
  [[`${slow}/etcd`, fast, fast], true],
  [[slow, fast, fast], true],
  [[fast, fast, fast], false],
  [[`${fast} --data-dir=/wal/etcd`, fast, fast], true],
  [[`${slow} ${patient}`, fast, fast], true],
  [[`${slow} ${patient}`, `${slow} ${patient}`, slow], true],
  [[`${fast} ${patient}`, `${fast} ${patient}`, slow], false],
  [[slow, '--election-timeout=3000', patient], false],
  [[slow, '--election-timeout=3000 --heartbeat-interval=600', patient], true],
] as const)('with the flags %j, the cause remains: %s', async ([flags, remains]) => {
  const must = async (line: string) => {
    // A shell without links: `realpath` prints its argument.
    if (line.startsWith('realpath')) return /\/members[^']*/.exec(line)?.[0];
    if (line.endsWith('/version')) return '3.7.3';
    return flags[Number(/\/m(\d)/.exec(line)?.[1])]?.replaceAll(' ', '\n');
  };
  const scene = {
    cluster: { members: flags.map((_, index) => ({ name: `m${index}` })) },
    shell: { must },
    meanwhile: () => undefined,
  };
  const { causeRemains } = await leaderChanges.break(scene as unknown as Scene);
  expect(await causeRemains?.()).toBe(remains);
});

import { expect, test } from 'vitest';
import { leaderChanges } from '../../src/training/exercises/leader-changes.ts';

type Scene = Parameters<typeof leaderChanges.break>[0];

const [slow, fast, patient] = ['--wal-dir=/wal', '--wal-dir=/data', '--election-timeout=10000'];

test.for([
  ['3.7.3', [`${slow}/etcd`, fast, fast], true],
  ['3.7.3', [slow, fast, fast], true],
  ['3.7.3', [fast, fast, fast], false],
  ['3.7.3', [`${slow} ${patient}`, fast, fast], true],
  ['3.7.3', [`${slow} ${patient}`, `${slow} ${patient}`, slow], false],
  ['3.7.3', [`${slow} ${patient}`, `${slow} ${patient}`, `${slow} --pre-vote=false`], true],
  ['3.4.23', [`${slow} ${patient}`, `${slow} ${patient}`, slow], true],
] as const)('on %s with the flags %j, the cause remains: %s', async ([version, flags, remains]) => {
  const must = async (line: string) => {
    // A shell without links: `realpath` prints its argument.
    if (line.startsWith('realpath')) return /\/members[^']*/.exec(line)?.[0];
    if (line.endsWith('/version')) return version;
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

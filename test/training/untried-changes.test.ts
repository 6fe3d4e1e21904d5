import { expect, test } from 'vitest';
import { untriedChanges } from '../../src/training/untried-changes.ts';

const now = {
  version: '3.6.16',
  flags: ['--name=m3', '--data-dir=/data/etcd', '--quota-backend-bytes=20', '--initial-cluster=a'],
};
const changes = (flags: readonly string[]): string[] => untriedChanges(now, { ...now, flags });

test.each<[string, string[]]>([
  ['another order and spelling', ['-name', 'm3', ...now.flags.slice(1).toReversed()]],
  ['another way to join', now.flags.with(3, '--initial-cluster=b')],
  ['a later value for an earlier one', ['--quota-backend-bytes=8', ...now.flags]],
  ['a flag that is off', [...now.flags, '--force-new-cluster=false']],
])('nothing changes with %s', (_, flags) => {
  expect(changes(flags)).toEqual([]);
});

test('a member whose flags force a new cluster leaves the others', () => {
  const forced = { ...now, flags: [...now.flags, '--force-new-cluster'] };
  expect(untriedChanges(forced, forced)).toEqual([
    'leaves the cluster, because its flags have `--force-new-cluster`',
  ]);
  expect(untriedChanges(forced, now)).toEqual([]);
});

test('names the flags that were changed, removed or added', () => {
  expect(changes(['--name=m4', ...now.flags.slice(2), '--pre-vote'])).toEqual([
    'gets other flags than it runs with (`--name`, `--data-dir` and `--pre-vote`)',
  ]);
});

test('another version', () => {
  expect(untriedChanges(now, { ...now, version: '3.7.5' })).toEqual([
    'changes from etcd 3.6.16 to 3.7.5',
  ]);
});

test('a configuration file replaces the flags', () => {
  const start = { ...now, flags: [...now.flags, '--config-file=/data/etcd.yml'] };
  expect(untriedChanges(start, start)).toEqual([
    'starts from a configuration file, which `check` does not read: use flags',
  ]);
});

import { expect, test } from 'vitest';
import { changesAtNextStart, type NextStart } from '../../src/training/next-start.ts';

const now = {
  version: '3.6.16',
  flags: ['--name=m3', '--data-dir=/data/etcd', '--quota-backend-bytes=20', '--initial-cluster=a'],
};
const changes = (flags: readonly string[], other: Partial<NextStart> = {}): string[] =>
  changesAtNextStart({ now, next: { ...now, flags }, keepsData: true, fileProblems: [], ...other });

test.each<[string, string[]]>([
  ['the same flags', now.flags],
  ['another order and spelling', ['-name', 'm3', ...now.flags.slice(1).toReversed()]],
  ['another way to join', now.flags.with(3, '--initial-cluster=b')],
  ['another state', [...now.flags, '--initial-cluster-state=existing']],
  ['two addresses', [...now.flags, '--initial-advertise-peer-urls=http://a:1,https://[::1]:2380']],
  ['a later value for an earlier one', ['--quota-backend-bytes=8', ...now.flags]],
  ['no way to join', now.flags.slice(0, 3)],
  ['a flag that is off', [...now.flags, '--force-new-cluster=false']],
  ['another spelling of off', [...now.flags, '--force-new-cluster=0']],
])('nothing changes with %s', (_, flags) => {
  expect(changes(flags)).toEqual([]);
});

test.for(['no', 'off', ''])('etcd does not start with `--force-new-cluster=%s`', (value) => {
  expect(changes([...now.flags, `--force-new-cluster=${value}`])).toEqual([
    'gets other flags than it runs with (`--force-new-cluster`)',
  ]);
});

test('a member whose flags force a new cluster leaves the others', () => {
  const forced = [...now.flags, '--force-new-cluster'];
  const expected = ['leaves the cluster, because its flags have `--force-new-cluster`'];
  expect(changes(forced)).toEqual(expected);
  expect(changes(forced, { now: { ...now, flags: forced } })).toEqual(expected);
  expect(changes(now.flags, { now: { ...now, flags: forced } })).toEqual([]);
});

test.each<[string, string[], string]>([
  ['changed', now.flags.with(2, '--quota-backend-bytes=8'), '`--quota-backend-bytes`'],
  [
    'invalid, though replaced',
    ['--quota-backend-bytes=8G', ...now.flags],
    '`--quota-backend-bytes`',
  ],
  ['missing', now.flags.toSpliced(2, 1), '`--quota-backend-bytes`'],
  ['added', [...now.flags, '--auto-compaction-retentoin=1'], '`--auto-compaction-retentoin`'],
  ['gone in 3.7', [...now.flags, '--initial-corrupt-check'], '`--initial-corrupt-check`'],
  ['misspelled', [...now.flags, '--initial-cluster-stat=new'], '`--initial-cluster-stat`'],
  ['quoted', now.flags.with(3, '--initial-cluster="b"'), '`--initial-cluster`'],
  ['invalid', [...now.flags, '--initial-cluster-state=old'], '`--initial-cluster-state`'],
  ['octal', [...now.flags, '--snapshot-count=09000'], '`--snapshot-count`'],
  [
    'no URL',
    [...now.flags, '--initial-advertise-peer-urls=m3:2380'],
    '`--initial-advertise-peer-urls`',
  ],
  [
    'a URL with two colons',
    [...now.flags, '--initial-advertise-peer-urls=http://10.0.0.3::2380'],
    '`--initial-advertise-peer-urls`',
  ],
  ['without its value', [...now.flags, '--initial-cluster-token'], '`--initial-cluster-token`'],
  ['written as one word', now.flags.with(0, '--name m3'), '`--name` and `--name m3`'],
])('a flag that is %s has not been tried', (_, flags, named) => {
  expect(changes(flags)).toEqual([`gets other flags than it runs with (${named})`]);
});

test('another version, and other data', () => {
  const next = { ...now, version: '3.7.3' };
  expect(changes(now.flags, { next, keepsData: false })).toEqual([
    'changes from etcd 3.6.16 to 3.7.3',
    'does not find the data that it runs with',
  ]);
});

test('a switch does not take its value from the next line', () => {
  expect(changes([...now.flags, '--force-new-cluster', 'false'])).not.toEqual([]);
});

test('a configuration file replaces the flags', () => {
  const flags = [...now.flags, '--config-file=/data/etcd.yml'];
  expect(changes(flags, { now: { ...now, flags } })).toEqual([
    'starts from a configuration file, which `check` does not read: use flags',
  ]);
});

test('a valid value does not mend an invalid one before it', () => {
  const [wrong, right] = ['--initial-cluster-state="new"', '--initial-cluster-state=new'];
  expect(changes([...now.flags, right, right])).toEqual([]);
  expect(changes([...now.flags, wrong, right])).toEqual([
    'gets other flags than it runs with (`--initial-cluster-state`)',
  ]);
});

test('a replaced number is valid before 1, which could also be a switch', () => {
  const flags = [...now.flags, '--max-snapshots=1'];
  expect(changes(['--max-snapshots=5', ...flags], { now: { ...now, flags } })).toEqual([]);
});

test('an invalid URL counts, even if a valid one follows', () => {
  const running = { ...now, flags: [...now.flags, '--advertise-client-urls=http://m1:2379'] };
  const next = { ...running, flags: ['--advertise-client-urls=m1:2379', ...running.flags] };
  expect(changesAtNextStart({ now: running, next, keepsData: true, fileProblems: [] })).toEqual([
    expect.stringContaining('`--advertise-client-urls`'),
  ]);
});

import { expect, test } from 'vitest';
import { exitIn } from '../../../src/cluster/external/describe/read-end.ts';
import { explainOutage } from '../../../src/diagnosis/down/explain-down.ts';
import type { Exit, SilentMember } from '../../../src/diagnosis/state/silent-member.ts';
import { down, findingOf, kubernetes } from '../../fixtures/cluster-state.ts';

const silent = (name: string, exit: Exit | undefined, hasData = true): SilentMember => ({
  name,
  address: `${name}:2379`,
  error: 'refused',
  machine: {
    value: {
      runsAs: `container ${name}`,
      dataFolder: '/data',
      hasData,
      exit,
      start: 'start',
      showLog: 'log',
    },
  },
});
const stopped = (name: string) => silent(name, { code: 0 });
const empty = (name: string) => silent(name, { code: 0 }, false);
const damaged = (name: string) => silent(name, { code: 1, line: 'walpb: crc mismatch' });
const unread: SilentMember = {
  name: 'h',
  address: 'h:2379',
  error: 'timeout',
  machine: { unseen: 'No route.' },
};
const explain = (hasQuorum: boolean, ...members: SilentMember[]) =>
  explainOutage({ clusterFile: 'c.yaml', size: 3, silent: members, alone: [], hasQuorum });
const replace = 'drill replace m3 --on c.yaml';

test.for([
  ['failed to recover v3 backend from snapshot', 'damaged-database', replace],
  [
    'panic: assertion failed: Page expected to be: 41, but self identifies as 0',
    'damaged-database',
    replace,
  ],
  ['failed to read WAL, cannot be repaired: walpb: crc mismatch', 'damaged-log', replace],
  ['discovery failed: member 8e9e has already been bootstrapped', 'lost-data', replace],
  ['tocommit(217) is out of range [lastIndex(0)]', 'lost-data', replace],
  ['the member has been permanently removed from the cluster', 'removed', replace],
  ['found data inconsistency with peers', 'different-data', replace],
  ['failed to open WAL: no space left on device', 'full-disk', 'start'],
  ['failed to open database: permission denied', 'no-permission', 'start'],
  ['failed to open WAL: input/output error', 'failed-disk', 'start'],
  ['listen tcp :2380: bind: address already in use', 'wrong-address', 'start'],
  ['flag provided but not defined: -enable-v2', 'wrong-settings', 'start'],
  ['invalid downgrade; server version is lower', 'wrong-version', 'start'],
  ['something new', 'crashed', 'log,start'],
])('`%s` means %s', ([line, code, commands]) => {
  const [problem] = explain(true, silent('m3', { code: 1, line }));
  expect([problem?.code, problem?.commands?.join()]).toEqual([code, commands]);
});

test.for([
  [silent('m3', { code: 137, isOutOfMemory: true }), 'out-of-memory'],
  [stopped('m3'), 'stopped'],
  [empty('m3'), 'lost-data'],
  [silent('m3', { code: 1, line: 'permission denied' }, false), 'lost-data'],
  [silent('m3', undefined), 'waiting'],
  [unread, 'unread'],
] as const)('explains a member by its state: %j', ([member, code]) => {
  expect(explain(true, member).map((each) => each.code)).toEqual([code]);
});

test.for([
  [
    '{"level":"fatal","caller":"membership/downgrade.go:69","msg":"invalid downgrade; server version is lower than determined cluster version","current-server-version":"3.5.16","determined-cluster-version":"3.7"}',
    '3.7',
  ],
  [
    '2027-01-09 22:25:45.784257 C | etcdserver/membership: cluster cannot be downgraded (current version: 3.4.23 is lower than determined cluster version: 3.5).',
    '3.5',
  ],
  ['panic: version "3.7.0" is not supported', '3.7'],
] as const)('names the version of the data if all releases are too old: %#', ([line, version]) => {
  const exit = exitIn({ code: 1, lines: [line] });
  const [first] = explain(false, ...['m1', 'm2', 'm3'].map((name) => silent(name, exit)));
  expect(first?.remedy).toBe(
    `Its release is too old for its data, which is that of etcd ${version}. Install etcd ${version}, and start it`,
  );
});

test('shows the exit code and the fatal line', () => {
  expect(explain(true, damaged('m3'))).toMatchObject([
    {
      why: 'm3 is down (container m3). Exit code 1: walpb: crc mismatch',
      remedy: 'Its write-ahead log is damaged. Replace it',
    },
  ]);
});

test.for([
  ['one that can start', [stopped('m2'), empty('m3')], 'no-quorum', 'rescue'],
  ['a host that may come back', [unread, empty('m3')], 'no-quorum', 'rescue'],
  ['a survivor', [damaged('m2'), empty('m3')], 'majority-lost', 'rescue'],
  ['only damaged data', [damaged('m1'), empty('m2'), empty('m3')], 'majority-lost', 'rescue'],
  ['no data', [empty('m1'), empty('m2'), empty('m3')], 'majority-lost', 'restore'],
] as const)('a cluster without a quorum and with %s', ([, members, code, first]) => {
  const problems = explain(false, ...members);
  expect(problems.at(-1)?.code).toBe(code);
  expect(problems.at(-1)?.commands?.[0]).toContain(`drill ${first} `);
  expect(problems.flatMap(({ commands }) => commands)).not.toContain(replace);
});

test('recommends no restore if members only refuse the certificate of drill', () => {
  const refusing = (name: string) => ({ ...silent(name, undefined), remedy: 'Add `--cert`.' });
  const problems = explain(false, refusing('m1'), refusing('m2'), empty('m3'));
  expect(problems.map(({ code }) => code)).toEqual([
    'waiting',
    'waiting',
    'lost-data',
    'no-leader',
  ]);
  expect(problems[0]?.remedy).toBe('Add `--cert`');
  expect(problems.flatMap(({ commands = [] }) => commands)).toEqual([]);
});

test('a member that runs as a cluster of its own counts as lost', () => {
  const outage = { clusterFile: 'c.yaml', size: 3, alone: [{ name: 'm3' }] };
  expect(explainOutage({ ...outage, silent: [], hasQuorum: true })).toMatchObject([
    { code: 'separate-cluster', commands: [replace] },
  ]);
  const problems = explainOutage({ ...outage, silent: [empty('m2')], hasQuorum: false });
  expect(problems.at(-1)?.code).toBe('majority-lost');
});

const withDamagedMember = { m3: down, clusterFile: 'c.yaml', silentMembers: [damaged('m3')] };

test.for([{}, kubernetes])('`diagnose` recommends `replace` with a cluster file: %j', (keys) => {
  const finding = findingOf('unhealthy-member', { ...withDamagedMember, ...keys });
  expect(finding).toMatchObject({ code: 'damaged-log', commands: [replace] });
});

test('`diagnose` does not recommend `replace` where the members are added by k3s', () => {
  const finding = findingOf('unhealthy-member', {
    ...withDamagedMember,
    m1: { machine: { joins: 'yes' } },
  });
  expect(finding?.commands?.[0]).toContain('etcdctl member remove');
});

test('`diagnose` recommends `replace` for a member that was removed', () => {
  const changes = { clusterFile: 'c.yaml', strangers: ['m4:2379'], silentMembers: [stopped('m4')] };
  expect(findingOf('stranger', changes)?.commands).toEqual(['drill replace m4 --on c.yaml']);
});

test('exit code 137 has a meaning and a next step', () => {
  const remedyOf = (code: number) => explain(true, silent('m3', { code }))[0]?.remedy;
  expect(remedyOf(137)).toMatch(
    /^That code means SIGKILL: .* `journalctl -k` .* start the member$/,
  );
  expect(remedyOf(0)).not.toContain('SIGKILL');
});

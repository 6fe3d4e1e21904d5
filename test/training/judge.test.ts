import { describe, expect, test } from 'vitest';
import {
  type Examination,
  type ExaminedMember,
  judge,
  judgeTrials,
  type CheckLine,
  unsteady,
  withStall,
  writesAccepted,
} from '../../src/training/judge.ts';
import type { Trial } from '../../src/etcd/trial.ts';
import { unsafeFlags } from '../../src/training/unsafe-flags.ts';

const listeners = [
  '--listen-peer-urls=http://0.0.0.0:2380',
  '--listen-client-urls=http://0.0.0.0:2379',
];
const settings = { version: '3.6.16', flags: ['--data-dir=/data/etcd', ...listeners] };
const list = ['m1', 'm2', 'm3'].map((name) => ({
  id: `id of ${name}`,
  name,
  isLearner: false,
  peerUrls: [`http://${name}:2380`],
  clientUrls: [`http://${name}:2379`],
}));
const working = (name: string): ExaminedMember => ({
  name,
  id: `id of ${name}`,
  hosts: [name, '10.0.0.3'],
  acceptsWrites: true,
  list,
  alarms: [],
  data: { clusterId: 'c', revision: 1200, hash: 7 },
  nextStart: { now: settings, next: settings, fileProblems: [] },
});
const members = ['m1', 'm2', 'm3'].map(working);
const writes = { checked: 1100, lost: [], partial: [], leased: [], allowed: 0, unread: [] };
const repaired: Examination = { leader: 'm1', members, writes, cause: 'gone' };

/** What is wrong. */
const problems = (changed: Partial<Examination>): string[] =>
  judge({ ...repaired, ...changed })
    .filter(({ ok }) => !ok)
    .map(({ text }) => text);
/** What is wrong if the last member differs. */
const problemsWith = (changed: Partial<ExaminedMember>): string[] =>
  problems({ members: members.with(2, { ...working('m3'), ...changed }) });

test('a repaired cluster has no problem, and every check says what it saw', () => {
  expect(judge(repaired).map(({ ok, text }) => `${ok ? '✓' : '✗'} ${text}`)).toEqual([
    '✓ m1 leads',
    '✓ Every member accepts writes',
    '✓ The member list is complete: 3 voters',
    '✓ No alarm',
    '✓ All members have the same data, at revision 1,200',
    '✓ Every acknowledged write is there: 1,100 checked',
    '✓ The cause is gone or worked around for now',
  ]);
});

test.each([
  ['http://m3:2380', true],
  ['http://10.0.0.3:2380', true],
  ['http://localhost:2380,http://m3:2380', true],
  ['http://m3:2379', false],
  ['https://m3:2380', false],
  ['http://localhost:2380', false],
])('other members reach m3 at %s: %s', (url, isReached) => {
  const now = { ...settings, flags: listeners };
  const found = problemsWith({
    list: list.with(2, {
      id: 'id of m3',
      name: 'm3',
      isLearner: false,
      peerUrls: url.split(','),
      clientUrls: ['http://m3:2379'],
    }),
    nextStart: { now, next: now, fileProblems: [] },
  });
  expect(found).toEqual(
    isReached ? [] : [`It will break again: no other member can connect to m3 at ${url}`],
  );
});

test('without `--listen-peer-urls`, a member listens only on localhost', () => {
  const now = { ...settings, flags: listeners.slice(1) };
  expect(problemsWith({ nextStart: { now, next: now, fileProblems: [] } })).toEqual([
    'It will break again: no other member can connect to m3 at http://m3:2380',
  ]);
});

const openToAll = 'Anybody can read and write: m3 asks clients for no certificate';

test.for([
  [['--peer-auto-tls'], ['Anybody can pose as a member: m3 runs with `--peer-auto-tls`']],
  [['--peer-auto-tls=false'], []],
  [
    ['--peer-auto-tls', '--peer-cert-file=/tls/member.pem', '--peer-trusted-ca-file=/tls/ca.pem'],
    [],
  ],
  [
    ['--peer-cert-file=/tls/member.pem'],
    ['It will break again: m3 trusts no other member without `--peer-trusted-ca-file`'],
  ],
  [['--cert-file=/tls/member.pem', '--trusted-ca-file=/tls/ca.pem'], []],
  [['--cert-file=/tls/member.pem', '--client-cert-auth'], []],
  [['--cert-file=/tls/member.pem', '--client-cert-auth=false'], [openToAll]],
  [['--cert-file=/tls/member.pem'], [openToAll]],
  [['--auto-tls'], [openToAll]],
] as const)('certificates with %j', ([flags, expected]) => {
  const now = { ...settings, flags: [...listeners, ...flags] };
  expect(problemsWith({ nextStart: { now, next: now, fileProblems: [] } })).toEqual(expected);
});

test('a member with a new name must be reachable, too', () => {
  const now = { ...settings, flags: ['--name=new', ...listeners] };
  const peerUrls = ['http://m3:2390'];
  const found = problemsWith({
    list: list.with(2, { ...list[2]!, name: 'new', peerUrls }),
    nextStart: { now, next: now, fileProblems: [] },
  });
  expect(found).toEqual([
    'It will break again: no other member can connect to m3 at http://m3:2390',
  ]);
});

test.each([
  ['--listen-peer-urls=http://10.0.0.3:2380', 'm3', []],
  ['--listen-peer-urls=http://[::]:2380', 'm3', []],
  ['--listen-peer-urls=http://127.0.0.1:2380,http://10.0.0.3:2380', 'm3', []],
  [
    '--listen-peer-urls=http://127.0.0.1:2380',
    'm3',
    ['It will break again: no other member can connect to m3 at http://m3:2380'],
  ],
  ['--listen-client-urls=http://0.0.0.0:2379', '10.0.0.3', []],
  [
    '--listen-client-urls=http://0.0.0.0:2379',
    'm1',
    ['Clients cannot reach m3 at the address that it advertises: http://m1:2379'],
  ],
])('m3 with %s, which advertises %s to clients', (flag, host, expected) => {
  const now = { ...settings, flags: [...listeners, flag] };
  const urls = { peerUrls: ['http://m3:2380'], clientUrls: [`http://${host}:2379`] };
  const found = problemsWith({
    list: list.with(2, { ...list[2]!, ...urls }),
    nextStart: { now, next: now, fileProblems: [] },
  });
  expect(found).toEqual(expected);
});

describe('finds', () => {
  test.each<[string, Partial<Examination>, string[]]>([
    ['no leader', { leader: null }, ['No member reports a leader', 'The data cannot be read']],
    [
      'lost writes',
      { writes: { ...writes, lost: ['orders/000007', 'orders/000008'] } },
      ['2 of 1,100 acknowledged writes are lost or changed, such as orders/000007'],
    ],
    [
      'a member whose writes were not read',
      { writes: { ...writes, unread: ['m3'] } },
      ['The data of m3 cannot be read'],
    ],
    [
      'writes that only some members have',
      { writes: { ...writes, partial: ['orders/000007'] } },
      [expect.stringContaining('are missing or changed on some members, such as orders/000007')],
    ],
    [
      'writes that an unread member may have',
      { writes: { ...writes, lost: ['orders/000007'], unread: ['m3'] } },
      [expect.stringContaining('are missing or changed on the members that can be read')],
    ],
    [
      'writes that end with a lease',
      { writes: { ...writes, leased: ['orders/000007'] } },
      [expect.stringContaining('are attached to a lease, and end with it, such as orders/000007')],
    ],
    ['writes that nobody could read', { writes: undefined }, ['The data cannot be read']],
    [
      'a cause that remains',
      { cause: 'remains' },
      ['It will break again: the cause is still there'],
    ],
    [
      'a cause that cannot be examined',
      { cause: 'unknown' },
      ['It may break again: whether the cause is gone cannot be told yet'],
    ],
  ])('%s', (_, changed, expected) => {
    expect(problems(changed)).toEqual(expected);
  });

  test.each<[string, Partial<ExaminedMember>, string]>([
    ['refused writes', { acceptsWrites: false }, 'No writes through m3'],
    [
      'a member that was added, but never started',
      { list: [...list.slice(0, 2), { ...list[2]!, name: '' }] },
      'The member list has 2 started voters among 3, instead of 3',
    ],
    [
      'a learner',
      {
        list: list.with(2, {
          id: 'id of m3',
          name: 'm3',
          isLearner: true,
          peerUrls: ['http://m3:2380'],
          clientUrls: ['http://m3:2379'],
        }),
      },
      'The member list has 2 started voters among 3, instead of 3',
    ],
    [
      'a member that is a cluster of its own',
      { list: list.slice(2) },
      'The member list has 1 started voter among 1, instead of 3',
    ],
    [
      'a member that was left in the list',
      { list: [...list, { id: '4', name: 'm4', isLearner: false, peerUrls: [], clientUrls: [] }] },
      'The member list has 4 started voters among 4, instead of 3',
    ],
    ['a member without a list', { list: undefined }, 'No member list from m3'],
    ['an alarm', { alarms: ['NOSPACE'] }, 'Alarm: NOSPACE'],
    [
      'another hash',
      { data: { clusterId: 'c', revision: 1200, hash: 8 } },
      'The members do not have the same data',
    ],
    [
      'another cluster',
      { data: { clusterId: 'd', revision: 1200, hash: 7 } },
      'The members do not have the same data',
    ],
    ['data that was not read', { data: undefined }, 'The data of m3 cannot be compared'],
    [
      'files that cannot be read',
      { nextStart: undefined },
      'It may break again at the next restart: the next start of m3 could not be checked',
    ],
  ])('%s', (_, changed, expected) => {
    expect(problemsWith(changed)).toEqual([expected]);
  });

  test('that nobody answers', () => {
    const silent = members.map((member) => ({
      ...member,
      acceptsWrites: false,
      list: undefined,
      alarms: undefined,
    }));
    expect(problems({ members: silent })).toEqual([
      'No writes through m1, m2 and m3',
      'No member answers',
      'No member tells whether there is an alarm',
    ]);
  });
});

test('one member knows the alarms of all', () => {
  expect(problemsWith({ alarms: undefined })).toEqual([]);
});

test('tells which writes nobody could save', () => {
  expect(judge({ ...repaired, writes: { ...writes, allowed: 40 } })).toContainEqual({
    ok: true,
    text: 'Every write is there that you had to save: 1,100 checked, 40 from before the alert are excused',
  });
});

test('a cluster is steady while its leader and term stay', () => {
  const before = { leader: 'm1', term: 4 };
  expect(unsteady(before, { ...before })).toBeUndefined();
  expect(unsteady(before, { leader: 'm1', term: 5 })?.ok).toBe(false);
  expect(unsteady(before, { leader: null, term: 4 })?.text).toBe(
    'The leader changed: m1, then none',
  );
});

test.each([
  [
    '--unsafe-no-fsync',
    ['A power cut can destroy the data of m3: it runs with `--unsafe-no-fsync`'],
  ],
  ['--unsafe-no-fsync=false', []],
  ['--quota-backend-bytes=262144', ['It will break again: the orders soon fill the quota of m3']],
  ['--quota-backend-bytes=20971520', []],
  ['--quota-backend-bytes=-1', []],
])('judges a member that runs with %s', (flag, expected) => {
  const running = { ...settings, flags: [...listeners, flag] };
  const nextStart = { now: running, next: running, fileProblems: [] };
  expect(problemsWith({ nextStart })).toEqual(expected);
});

test('an upgrade that is half done is no repair', () => {
  const upgraded = { ...settings, version: '3.7.3' };
  expect(
    problemsWith({
      nextStart: { now: upgraded, next: upgraded, fileProblems: [] },
    }),
  ).toEqual(['The members run different versions of etcd: 3.6.16 and 3.7.3']);
});

test('a member that works without one of its files will break again', () => {
  const nextStart = { now: settings, next: settings, fileProblems: ['needs x'] };
  expect(problemsWith({ nextStart })).toEqual(['It will break again: m3 needs x']);
});

test.for([
  ['https://0.0.0.0:2380', 'https://0.0.0.0:2379', []],
  ['https://0.0.0.0:2380', 'https://0.0.0.0:2379,http://127.0.0.1:2381', []],
  [
    'http://0.0.0.0:2380',
    'https://0.0.0.0:2379',
    ['Anybody can pose as a member: m3 listens without TLS at http://0.0.0.0:2380'],
  ],
  [
    'https://0.0.0.0:2380',
    'https://0.0.0.0:2379, http://m3:2381',
    ['Anybody can read and write: m3 listens without TLS at http://m3:2381'],
  ],
] as const)('a cluster that had TLS listens at %s and %s', ([peers, clients, expected]) => {
  const flags = [`--listen-peer-urls=${peers}`, `--listen-client-urls=${clients}`];
  expect(unsafeFlags('m3', flags, true)).toEqual(expected);
  expect(unsafeFlags('m3', flags, false)).toEqual([]);
});

test('only a cluster that had TLS needs it', () => {
  expect(problems({ hadTls: false })).toEqual([]);
  expect(problems({ hadTls: true })).toHaveLength(6);
});

test('a port for HTTP needs TLS, too, unless it serves no keys', () => {
  const flags = ['--listen-client-http-urls=http://0.0.0.0:2381'];
  expect(unsafeFlags('m3', flags, true)).toHaveLength(1);
  expect(unsafeFlags('m3', [...flags, '--enable-grpc-gateway=false'], true)).toEqual([]);
});

test('a member that is listed with the name and address of another one is found by its id', () => {
  const twice = list.with(2, { ...list[2]!, name: 'm1', clientUrls: ['http://m1:2379'] });
  expect(problems({ members: members.map((each) => ({ ...each, list: twice })) })).toEqual([
    'Clients cannot reach m3 at the address that it advertises: http://m1:2379',
  ]);
  expect(problemsWith({ id: undefined })).toEqual([
    'The entry of m3 in the member list is unknown',
  ]);
});

test('the cause is not called gone while a member runs with the flags from before the repair', () => {
  const next = { ...settings, flags: [...settings.flags, '--election-timeout=10000'] };
  const nextStart = { now: settings, next, fileProblems: [] };
  const lines = judge({ ...repaired, members: members.with(2, { ...working('m3'), nextStart }) });
  expect(lines.filter(({ text }) => text.includes('cause'))).toEqual([]);
  expect(lines.at(-1)).toMatchObject({ ok: false, text: expect.stringContaining('m3') });
});

test('nor while the flags of a member that takes no writes are unknown', () => {
  const stalled = members.map((each) => ({ ...each, acceptsWrites: false, nextStart: undefined }));
  expect(judge({ ...repaired, members: stalled }).map(({ text }) => text)).not.toContain(
    'The cause is gone or worked around for now',
  );
});

test.for<[string, Partial<ExaminedMember>, Partial<Examination>, boolean]>([
  ['a write that timed out', { acceptsWrites: false }, {}, true],
  ['a next start that could not be read', { nextStart: undefined }, {}, true],
  ['a cause that could not be read', {}, { cause: 'unknown' }, true],
  ['a cause that remains', {}, { cause: 'remains' }, false],
  ['a member that does not run', { acceptsWrites: false, isDown: true }, {}, false],
])('whether a stall may explain %s', ([, member, changed, isExplained]) => {
  const last = { ...working('m3'), ...member };
  const lines = judge({ ...repaired, members: members.with(2, last), ...changed });
  const wrong = withStall(lines, 5000).filter(({ ok }) => !ok);
  expect(wrong.map(({ isDoubtful = false }) => isDoubtful)).toEqual([isExplained]);
});

test('one member that does not run is enough, beside one that timed out', () => {
  const refusing = [true, false].map((isDown) => ({ name: 'm', acceptsWrites: false, isDown }));
  expect(writesAccepted(refusing)).not.toHaveProperty('isTiming');
});

const had = { memberId: 'a1', revision: 1200 };
const mayBreak = 'It may break again at the next restart: m3';
const lacksData = { ok: false, text: `${mayBreak} does not find the data that it runs with` };

test.for<[Trial, CheckLine]>([
  [
    { state: 'started', ...had, revision: 1201 },
    { ok: true, text: 'Every member starts from a copy of its files' },
  ],
  [{ state: 'started', ...had, revision: 1199 }, lacksData],
  [{ state: 'started', ...had, memberId: 'b2' }, lacksData],
  [
    { state: 'refused', reason: 'no key' },
    { ok: false, text: `${mayBreak} does not start: no key` },
  ],
  [
    { state: 'unknown', reason: 'late' },
    { ok: false, isDoubtful: true, text: `${mayBreak} could not be tried: late` },
  ],
])('judges the trial %j', ([trial, line]) => {
  expect(judgeTrials([{ name: 'm3', had, trial }])).toEqual([line]);
});

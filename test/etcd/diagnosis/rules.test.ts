import { expect, test } from 'vitest';
import { linksIn } from '../../../src/etcd/diagnosis/compare-members.ts';
import { distributionOf } from '../../../src/etcd/diagnosis/distribution.ts';
import {
  diagnose,
  findingText,
  type RuleName,
  rules,
} from '../../../src/etcd/diagnosis/diagnose.ts';
import { withFirstWatch } from '../../../src/etcd/diagnosis/both-watches.ts';
import { firstRoom } from '../../../src/etcd/diagnosis/next-compaction.ts';
import { refusedPeers } from '../../../src/etcd/diagnosis/peer-certificates.ts';
import { bridges } from '../../../src/etcd/diagnosis/peer-links.ts';
import { whyUnhashable } from '../../../src/etcd/diagnosis/rules/different-data.ts';
import { emptied } from '../../../src/etcd/hash-in-turn.ts';
import { retentionOf } from '../../../src/etcd/diagnosis/retention.ts';
import { leaderChanges } from '../../../src/etcd/diagnosis/rules/leader-changes.ts';
import { backup as backupRule } from '../../../src/etcd/diagnosis/rules/backup.ts';
import { freeSpace } from '../../../src/etcd/diagnosis/free-space.ts';
import { growth } from '../../../src/etcd/diagnosis/rules/growth.ts';
import { uncheckedFacts } from '../../../src/etcd/upgrade/unchecked.ts';
import type { Activity, ClusterState, MemberState } from '../../../src/etcd/diagnosis/state.ts';

const quick = { count: 1000, p50Ms: 5, p99Ms: 40 };
const idle: Activity = {
  seconds: 40,
  cores: 0.1,
  throttled: 0,
  syncs: quick,
  answers: quick,
  roundTripsMs: { 'm1-id': 2, 'm2-id': 2, 'm3-id': 2 },
  defragmentations: 0,
  leaderChanges: 0,
  sentBytes: 1e6,
  slowRequests: 3,
  reads: 1000,
  writes: 1000,
  grownBytes: 0,
  slowestWatches: 0,
};
const startedAt = '2026-01-10T00:00:00.000Z';
const takenAt = '2026-01-10T00:30:00.000Z';

const names = ['m1', 'm2', 'm3'];
const member = (name: string): MemberState => ({
  name,
  id: `${name}-id`,
  endpoint: `10.0.0.${name.slice(1)}:2379`,
  version: '3.7.4',
  isLeader: name === 'm1',
  isLearner: false,
  wasLearner: 'unknown',
  snapshotIndex: 'unknown',
  dbSizeBytes: 1000,
  inUseBytes: 900,
  quotaBytes: 10_000,
  clockAheadMs: 400,
  compactedAtMs: Date.parse(startedAt) + 1,
  startedAtMs: Date.parse(startedAt),
  hasRestarted: false,
  revision: 20_000,
  differsFrom: [],
  reaches: names.map((each) => `${each}-id`).filter((id) => id !== `${name}-id`),
  settings: { 'initial-cluster': 'm1=https://m1:2380,m2=https://m2:2380' },
  activity: idle,
});
const listed = names.map((name) => ({
  id: `${name}-id`,
  name,
  peerUrls: [`https://${name}:2380`],
  clientUrls: [`https://${name}:2379`],
  isLearner: false,
}));

const healthy: ClusterState = {
  takenAt,
  clusterId: 'a6d4',
  clusterVersion: '3.7.0',
  oldEntriesUpTo: 'unknown',
  members: names.map(member),
  listed,
  strangers: [],
  alarms: [],
  revision: 20_000,
  compactTo: 20_000,
  hasAuth: true,
  certificates: [{ whose: 'the certificate of m1', endsAt: '2027-01-10T00:00:00.000Z' }],
  backupAt: startedAt,
  backupFinds: { takenAt: startedAt },
};

const m2 = (changed: Partial<MemberState>): Partial<ClusterState> => ({
  members: healthy.members.map((each) => (each.name === 'm2' ? { ...each, ...changed } : each)),
});
const all = (changed: Partial<MemberState>): Pick<ClusterState, 'members'> => ({
  members: healthy.members.map((each) => ({ ...each, ...changed })),
});
const doing = (changed: Partial<Activity>): Partial<MemberState> => ({
  activity: { ...idle, ...changed },
});
const onlyOn = (name: string, activity: Partial<Activity>): Partial<ClusterState> => ({
  members: healthy.members.map((each) =>
    each.name === name ? { ...each, ...doing(activity) } : each,
  ),
});
const growing = { quotaBytes: 2 ** 31, ...doing({ grownBytes: 2 ** 20 }) };
/** Round trips to and from each member. */
const links = (ms: Readonly<Record<string, number>>): Partial<ClusterState> => ({
  members: healthy.members.map((each) => {
    const trips = names.map((to) => [`${to}-id`, Math.max(ms[to] ?? 0, ms[each.name] ?? 0)]);
    return { ...each, ...doing({ roundTripsMs: Object.fromEntries(trips) }) };
  }),
});
const slow = { count: 100, p50Ms: 120, p99Ms: 500 };
/** m2 and m3 only reach m1. */
const cutFollowers: Partial<ClusterState> = {
  members: healthy.members.map((each) =>
    each.name === 'm1' ? each : { ...each, reaches: ['m1-id'] },
  ),
};

test.for(['starved-cpu', 'slow-disk', 'slow-network'] as const)(
  '%s says why it has no member to look at',
  (name) => {
    const heavy = all(doing({ sentBytes: 5e9, cores: 0.9, slowRequests: 50 }));
    expect(rules[name]({ ...healthy, ...heavy })).toEqual({
      unseen: expect.stringContaining('slow for another reason'),
    });
    expect(rules[name]({ ...healthy, ...all({ activity: undefined }) })).toEqual({
      unseen: expect.stringContaining('no `--quick`'),
    });
  },
);

test('tools that add members themselves get no `member add`', () => {
  const down = { ...healthy, ...m2({ id: undefined, unhealthy: 'down' }) };
  const rename = <T extends { readonly name: string }>(each: T): T =>
    each.name === 'm2' ? { ...each, name: 'host-2-1a2b3c4d' } : each;
  const k3s = {
    ...down,
    hasAuth: false,
    members: down.members.map(rename),
    listed: listed.map(rename),
  };
  const kubeadm = { ...down, prefixes: [{ prefix: '/registry/pods/', keys: 1, bytes: 1 }] };
  const openShift = { ...down, prefixes: [{ prefix: '/kubernetes.io/pods/', keys: 1, bytes: 1 }] };
  const commands = ['etcdctl member remove m2-id --endpoints 10.0.0.1:2379'];
  for (const [state, tool] of [
    [openShift, 'the documentation of OpenShift'],
    [k3s, 'move `server/db` there away, and start k3s or RKE2'],
    [kubeadm, 'with the tool that set it up, such as `kubeadm` or `talosctl`'],
  ] as const)
    expect(diagnose(state, ['unhealthy-member']).findings).toMatchObject([
      { remedy: expect.stringContaining(tool) as string, commands },
    ]);
});

const rancher: Partial<ClusterState> = {
  listed: listed.map((each) => ({ ...each, name: `${each.name}-1a2b3c4d` })),
  prefixes: ['/registry/pods/', '/bootstrap/'].map((prefix) => ({ prefix, keys: 1, bytes: 1 })),
};
const openShift = { prefixes: [{ prefix: '/kubernetes.io/pods/', keys: 1, bytes: 1 }] };
const joining = { id: 'new', name: '', peerUrls: ['https://m4:2380'], clientUrls: [] };
const fullOfValues: Partial<ClusterState> = {
  ...all({ dbSizeBytes: 9900, inUseBytes: 9800 }),
  prefixes: [
    { prefix: '/registry/reports/', keys: 9, bytes: 9500 },
    { prefix: '/registry/pods/', keys: 1, bytes: 1 },
    { prefix: '/bootstrap/', keys: 1, bytes: 1 },
  ],
};

test.each<[rule: keyof typeof rules, state: Partial<ClusterState>, text: RegExp]>([
  // github.com/k3s-io/k3s/issues/2306
  [
    'never-started',
    { ...rancher, listed: [...rancher.listed!, { ...joining, isLearner: true }] },
    /too many learner members.*"If it is not just joining, remove it, and join its host again: move `server\/db`[^"]*","commands":\["etcdctl member remove new/,
  ],
  [
    'never-started',
    { ...rancher, listed: [...listed, { ...joining, isLearner: true }] },
    /If a tool such as `kubeadm` .* Otherwise start it .*--initial-cluster m1=/,
  ],
  [
    'known-flaws',
    { ...rancher, ...m2({ version: '3.7.0' }) },
    /Upgrade k3s or RKE2, which contains/,
  ],
  [
    'known-flaws',
    { ...openShift, ...m2({ version: '3.7.0' }) },
    /Upgrade OpenShift, which contains/,
  ],
  // github.com/k3s-io/k3s/issues/13623
  [
    'own-cluster',
    { ...rancher, ...m2({ joins: 'no' }) },
    /set `server` to the address of another server/,
  ],
  // github.com/lablabs/ansible-role-rke2/issues/371
  ['space', { ...rancher, ...fullOfValues }, /or set a larger `etcd-arg: quota-backend-bytes=/],
  // github.com/openshift/cluster-etcd-operator/issues/355
  [
    'stranger',
    { ...openShift, strangers: ['10.0.0.4:2379'] },
    /also remove the address from all clients.*"Replacing/,
  ],
  [
    'unhealthy-member',
    {
      ...openShift,
      ...m2({ name: 'etcd-bootstrap', id: undefined, listedId: 'm2-id', unhealthy: 'down' }),
    },
    /only for the installation: remove it.*member remove m2-id/,
  ],
])('%s knows what runs etcd: %#', (rule, state, text) => {
  const { findings } = diagnose({ ...healthy, ...state }, [rule]);
  expect(JSON.stringify(findings).replaceAll('\\"', '"')).toMatch(text);
});

test.each([
  ['unknown', { unseen: expect.stringContaining('config.yaml') as string }],
  ['yes', { passed: expect.stringContaining('no member would start') as string }],
] as const)('the flags that k3s or RKE2 wrote do not count if joining is %s', (joins, result) => {
  const settings = { 'initial-cluster': 'm1=https://m1:2380' };
  expect(rules['own-cluster']({ ...healthy, ...all({ settings, joins }) })).toEqual(result);
});

test('a saved state of k3s does not tell whether a server joins another one', () => {
  const state = { ...healthy, ...rancher, ...all({ settings: {} }) };
  expect(rules['own-cluster'](state)).toEqual({ unseen: expect.stringContaining('config.yaml') });
});

test('names that end in a date are not those of k3s', () => {
  const dated = listed.map((each) => ({ ...each, name: `${each.name}-20260110` }));
  const down = m2({ id: undefined, listedId: 'm2-id', unhealthy: 'down' });
  const state = { ...healthy, ...down, listed: dated };
  const commands = (prefix: string) =>
    diagnose({ ...state, prefixes: [{ prefix, keys: 1, bytes: 1 }] }, ['unhealthy-member'])
      .findings[0]?.commands;
  expect(commands('/service/')).toHaveLength(2);
  expect(commands('/registry/pods/')).toHaveLength(1);
});

// github.com/etcd-io/etcd/issues/13587
test('etcdctl of etcd 3.3 is told to use the API v3', () => {
  const members = healthy.members.map((each) => ({
    ...each,
    version: '3.3.11',
    ...(each.isLeader && doing({ syncs: slow })),
  }));
  expect(diagnose({ ...healthy, members }, ['slow-disk']).findings[0]?.commands).toEqual([
    'ETCDCTL_API=3 etcdctl move-leader m2-id --endpoints 10.0.0.1:2379',
  ]);
});

test('a member that restarted since the last compaction does not lack compactions', () => {
  const full = all({ dbSizeBytes: 9900, compactedAtMs: 0, compactedRevision: 19_000 });
  const alarms = [{ memberId: 'x', alarm: 'NOSPACE' }] as const;
  expect(diagnose({ ...healthy, ...full, alarms }, ['active-alarm']).findings).toMatchObject([
    {
      remedy: expect.stringMatching(
        /^Unless something compacts .*--auto-compaction-mode.* First free space in this order$/,
      ),
    },
  ]);
});

test('API servers compact, but not while etcd is full', () => {
  const since = { compactedAtMs: Date.parse(startedAt) - 7_200_000 };
  const state = { ...healthy, ...all(since), prefixes: rancher.prefixes };
  expect(diagnose(state, ['compaction']).findings).toMatchObject([
    { remedy: expect.stringMatching(/^Find out why the API servers do not compact/) as string },
  ]);
  const alarms = [{ memberId: 'x', alarm: 'NOSPACE' }] as const;
  expect(diagnose({ ...state, alarms }, ['compaction']).findings).toEqual([]);
  expect(diagnose({ ...state, alarms, prefixes: [] }, ['compaction']).findings).toHaveLength(1);
});

test('never removes a healthy member because it shares its name with a lost one', () => {
  const [m1, second, m3] = listed;
  const twins = [{ ...second!, id: 'healthy' }, m1!, { ...m3!, name: 'm2', id: 'lost' }];
  const lost = { ...member('10.0.0.3:2379'), id: undefined, unhealthy: 'down', listedId: 'lost' };
  const members = [member('m1'), { ...member('10.0.0.2:2379'), id: 'healthy' }, lost];
  const findingFor = (changed: typeof members) =>
    diagnose({ ...healthy, listed: twins, members: changed }, ['unhealthy-member']).findings[0];
  const commandsFor = (changed: typeof members) => findingFor(changed)?.commands;
  // With the list that `etcdctl member add` prints, etcd does not start.
  expect(findingFor(members)?.remedy).toContain(
    '--initial-cluster healthy=https://m2:2380,m1=https://m1:2380,NAME=https://m3:2380`',
  );
  expect(commandsFor(members)).toEqual([
    'etcdctl member remove lost --endpoints 10.0.0.1:2379',
    'etcdctl member add m2 --peer-urls=https://m3:2380 --endpoints 10.0.0.1:2379',
  ]);
  // States of older versions do not tell which of the two it is.
  const { listedId: _, ...unknown } = { ...lost, name: 'm2' };
  expect(commandsFor([member('m1'), unknown as (typeof members)[number]])).toEqual([]);
});

test.each<[ahead: number[], wrong: string[]]>([
  [[60_000, 60_400], []],
  [[0, 60_000], ['m2']],
  [[60_000], ['m1']],
  [
    [20_000, 90_000, 0],
    ['m1', 'm2'],
  ],
  [[60_000, 60_000, 90_000], ['m3']],
  [
    [20_000, 60_000, 90_000],
    ['m1', 'm2', 'm3'],
  ],
  [[2000, 4000, 4500], []],
  [[2000, 4000, 5500], []],
])('with clocks that are %j ms ahead of this machine, %j is wrong', (ahead, wrong) => {
  const members = ahead.map((clockAheadMs, index) => ({ ...member(names[index]!), clockAheadMs }));
  const { findings } = diagnose({ ...healthy, members }, ['clocks']);
  expect(findings.map((each) => each.member)).toEqual(wrong);
});

test('says how far clocks are apart that are all near the middle one', () => {
  const members = [-2000, 0, 2000].map((clockAheadMs, index) => ({
    ...member(names[index]!),
    clockAheadMs,
  }));
  expect(JSON.stringify(diagnose({ ...healthy, members }, ['clocks']))).toContain(
    'the clocks of 3 members agree within 4 s',
  );
});

test('blames no side if a single member and this machine disagree', () => {
  const members = [{ ...member('m1'), clockAheadMs: -60_000 }];
  expect(diagnose({ ...healthy, members }, ['clocks']).findings).toMatchObject([
    {
      why: 'the clock of m1 is 60 s behind that of this machine',
      remedy: expect.stringContaining('which side is right') as string,
    },
  ]);
});

test('blames no side if this machine agrees with a minority, because it may be one of its hosts', () => {
  const members = [0, -60_000, -60_000].map((clockAheadMs, index) => ({
    ...member(names[index]!),
    clockAheadMs,
  }));
  expect(diagnose({ ...healthy, members }, ['clocks']).findings).toMatchObject([
    {
      why: 'the clock of m1, like that of this machine, is 60 s ahead of most members',
      remedy: expect.stringContaining('which side is right') as string,
    },
  ]);
});

test.each([
  ['two members froze', [0, 20_000, 20_000], ['failure m2', 'failure m3']],
  ['the way from here may have failed', [4750, 5000, 5250], ['warning m2', 'warning m3']],
  ['a few packets were lost', [0, 3000, 0], []],
  ['an older release saved the state', [], []],
])('members that stop answering for a while: %s', (_, silent, found) => {
  const members = names.map((name, index) => ({ ...member(name), silentMs: silent[index] }));
  const { findings, passed } = diagnose({ ...healthy, members }, [
    'unhealthy-member',
    'starved-cpu',
  ]);
  expect(findings.map((each) => `${each.severity} ${each.member}`)).toEqual(found);
  expect(passed).toHaveLength(found.length > 0 ? 0 : 2);
});

test.each([
  [0, 'warning', 'm2 restarted while drill watched'],
  [1, 'warning', 'm2 restarted while drill watched'],
  [2, 'failure', 'm2 restarted 2 times while drill watched'],
])('a member that was seen to start %i times is a %s', (starts, severity, why) => {
  const state = { ...healthy, ...m2({ hasRestarted: true, starts }) };
  expect(diagnose(state, ['restarts']).findings).toMatchObject([{ severity, why }]);
});

test('a member that restarts is not also said to have stopped answering', () => {
  const state = { ...healthy, ...m2({ hasRestarted: true, silentMs: 8000 }) };
  expect(diagnose(state, ['unhealthy-member']).findings).toEqual([]);
});

test.each([
  ['work with one, too', ['m2-id'], false],
  ['have one, too, and are refused', [], true],
])('a peer certificate for servers only, if healthy members %s', (_, reaches, isBlamed) => {
  const members = names.map((name) =>
    name === 'm3'
      ? { ...member(name), id: undefined, unhealthy: 'no answer', isReached: true }
      : { ...member(name), reaches },
  );
  const certificates = names.map((name) => ({
    whose: `the peer certificate of ${name}`,
    isForServersOnly: true,
  }));
  const { findings } = diagnose({ ...healthy, members, certificates }, ['unhealthy-member']);
  expect(findings.map(({ why }) => why.includes('for servers only'))).toEqual([isBlamed]);
});

test('names a peer certificate that keeps a member out, and does not advise removing it', () => {
  const whose = 'the peer certificate of m2';
  const found = (certificate: { onlyFor?: string; endsAt?: string; isForServersOnly?: true }) =>
    diagnose(
      {
        ...healthy,
        ...m2({ id: undefined, unhealthy: 'no answer' }),
        certificates: [{ whose, ...certificate }],
      },
      ['unhealthy-member'],
    ).findings[0];
  expect(found({ onlyFor: 'DNS:m1' })?.why).toContain('only for DNS:m1: other members refuse it');
  expect(found({ onlyFor: 'DNS:m1' })).not.toHaveProperty('commands');
  expect(found({ isForServersOnly: true })?.why).toContain('is for servers only: other members');
  const expired = found({ endsAt: '2020-01-01T00:00:00.000Z' });
  expect(expired?.why).toContain('its peer certificate has expired: other members refuse it');
  expect(expired).not.toHaveProperty('commands');
  expect(found({ endsAt: '2999-01-01T00:00:00.000Z' })?.commands).toHaveLength(2);
  expect(found({})?.commands).toHaveLength(2);
});

// github.com/etcd-io/etcd/issues/15949
test.each([
  ["is not in the cert's list", 'https://m2:2379', 'failure', '(`--cert-file`) for m2'],
  ["is not in the cert's list", 'https://tunnel:2379', 'warning', 'use one of those'],
  ['unsuitable certificate purpose', 'https://m2:2379', 'failure', '`serverAuth`'],
  ['CA signature digest algorithm too weak', 'https://m2:2379', 'failure', 'SHA-256'],
  ['permitted subtree violation', 'https://m2:2379', 'warning', 'name constraints'],
  ['EE certificate key too weak', 'https://m2:2379', 'warning', '2048 bits'],
  ['certificate signature failure', 'https://m2:2379', 'warning', '`--cacert`'],
  // Go accepts `anyExtendedKeyUsage`, which OpenSSL refuses.
  ['unsuitable certificate purpose', 'https://m2:2379', 'warning', '`serverAuth`'],
  ['certificate has expired', 'https://m2:2379', 'warning', 'Renew its certificate'],
  ['unable to verify the first certificate', 'https://m2:2379', 'warning', '`--cacert`'],
])('blames the server certificate for "%s" at %s', (unhealthy, endpoint, severity, remedy) => {
  const members = healthy.members.map((each) =>
    each.name === 'm2'
      ? { ...each, id: undefined, endpoint, unhealthy }
      : { ...each, peers: ['m2-id'] },
  );
  const announced = (healthy.listed ?? []).map((each) => ({
    ...each,
    clientUrls: [`https://${each.name}:2379`],
  }));
  const isForClientsOnly = unhealthy.includes('purpose') && severity === 'failure';
  const certificates = [{ whose: 'the certificate of m2', isForClientsOnly }];
  const { findings } = diagnose({ ...healthy, members, listed: announced, certificates }, [
    'unhealthy-member',
  ]);
  expect(findings).toMatchObject([{ severity, remedy: expect.stringContaining(remedy) as string }]);
});

test('a server certificate fails if its signer is no authority', () => {
  const members = healthy.members.map((each) =>
    each.name === 'm2'
      ? { ...each, id: undefined, unhealthy: 'unsuitable certificate purpose' }
      : { ...each, peers: ['m2-id'] },
  );
  const certificates = [{ whose: 'the certificate of m2', chainFlaw: 'has a bad signer' }];
  const { findings } = diagnose({ ...healthy, members, certificates }, ['unhealthy-member']);
  expect(findings).toMatchObject([
    { severity: 'failure', remedy: expect.stringContaining('It has a bad signer') as string },
  ]);
});

test('so it does if only Go refuses it', () => {
  const findingsWith = (more: object) => {
    const certificates = [{ whose: 'the certificate of m2', endsAt: '2099-01-01', ...more }];
    return diagnose({ ...healthy, certificates }, ['certificates']).findings;
  };
  expect(findingsWith({})).toEqual([]);
  expect(findingsWith({ beginsAt: takenAt })).toEqual([]);
  for (const flaw of [
    { chainFlaw: 'has a bad signer' },
    { isForClientsOnly: true },
    { beginsAt: '2098-01-01' },
  ])
    expect(findingsWith(flaw)).toMatchObject([{ severity: 'failure' }]);
  expect(findingsWith({ hasSha1: true })).toMatchObject([{ severity: 'warning' }]);
});

test('a member that only others can reach is not called broken', () => {
  const members = healthy.members.map((each) =>
    each.name === 'm2'
      ? { ...each, id: undefined, unhealthy: 'getaddrinfo ENOTFOUND m2' }
      : { ...each, peers: ['m2-id'] },
  );
  const { findings } = diagnose({ ...healthy, members }, ['unhealthy-member']);
  expect(findings).toMatchObject([
    {
      severity: 'warning',
      why: 'm2 runs, but drill cannot reach it from here (getaddrinfo ENOTFOUND m2)',
    },
  ]);
  expect(findings[0]).not.toHaveProperty('commands');

  const lost = members.map((each) =>
    each.name === 'm2' ? { ...each, isLost: true as const } : each,
  );
  expect(diagnose({ ...healthy, members: lost }, ['unhealthy-member']).findings).toMatchObject([
    {
      severity: 'failure',
      why: expect.stringMatching(/^m2 runs, but stopped answering/) as string,
    },
  ]);

  const hung = members.map((each) => (each.name === 'm2' ? { ...each, isReached: true } : each));
  expect(diagnose({ ...healthy, members: hung }, ['unhealthy-member']).findings).toMatchObject([
    { severity: 'failure', member: 'm2', remedy: expect.stringContaining('log of m2') as string },
  ]);
});

test.each([
  [
    'no connection within 10000 ms',
    'failure',
    /it hangs, .*Otherwise read its log, and restart it/,
  ],
  ['connect ECONNREFUSED 10.0.0.2:2379', 'warning', /m2 runs, but drill cannot reach it/],
  ['getaddrinfo ENOTFOUND etcd-1.etcd-headless', 'warning', /m2 runs, but drill cannot reach it/],
])('a member that is connected to others is not called down: %s', (unhealthy, severity, text) => {
  const members = healthy.members.map((each) =>
    each.name === 'm2' ? { ...each, id: undefined, unhealthy } : { ...each, connected: ['m2-id'] },
  );
  const [finding] = diagnose({ ...healthy, members }, ['unhealthy-member']).findings;
  expect(finding).toMatchObject({ severity });
  expect(JSON.stringify(finding)).toMatch(text);
});

test.each([
  ['http://0.0.0.0:2379', '127.0.0.1:2379', false, 1],
  ['http://localhost:2379', '10.0.0.1:2379', false, 1],
  ['http://localhost:2379', '127.0.0.1:2379', false, 0],
  // github.com/apache/apisix-dashboard/issues/2972
  ['http://localhost:2379', '127.0.0.1:2379', true, 1],
])('a single member announces %s, and answers at %s', (url, endpoint, hasOwnNetwork, problems) => {
  const [first] = listed.map((each) => ({ ...each, clientUrls: [url] }));
  const state = {
    ...healthy,
    members: [{ ...member('m1'), endpoint, hasOwnNetwork }],
    listed: [first!],
  };
  const { findings } = diagnose(state, ['announced-address']);
  expect(findings).toHaveLength(problems);
});

test.each([
  ['/registry/apiregistration.k8s.io/', true],
  ['/registry/events/', true],
  ['/registry/services/', false],
  ['/registry/go.micro.srv/', false],
])('keys below %s are those of Kubernetes: %s', (prefix, isKubernetes) => {
  const state = { ...healthy, prefixes: [{ prefix, keys: 1, bytes: 1 }] };
  const [passed] = diagnose(state, ['announced-address']).passed;
  expect(passed?.why.includes('API servers')).toBe(isKubernetes);
});

// github.com/etcd-io/etcd/issues/8458
test('authentication keeps API servers from compacting unless they log in as root', () => {
  const kubernetes = { ...healthy, prefixes: [{ prefix: '/registry/pods/', keys: 1, bytes: 1 }] };
  const open = { ...kubernetes, hasAuth: false, needsCertificate: false };
  expect(diagnose(open, ['authentication']).findings).toMatchObject([
    { remedy: expect.stringMatching(/`--trusted-ca-file`$/) as string },
  ]);
  const full = {
    ...all({ compactedAtMs: 0, dbSizeBytes: 9900 }),
    alarms: [{ memberId: 'm1-id', alarm: 'NOSPACE' }],
  };
  const state = { ...kubernetes, ...full } as ClusterState;
  expect(diagnose(state, ['active-alarm']).findings).toMatchObject([
    { remedy: expect.stringContaining('their user lacks the role `root`') as string },
  ]);
});

// github.com/openebs/mayastor/issues/1659
test('a member that a new cluster was started without may have the data', () => {
  const down = m2({ id: undefined, unhealthy: 'down' });
  const unseen = listed.map((each) => (each.name === 'm2' ? { ...each, clientUrls: [] } : each));
  const [finding] = diagnose({ ...healthy, ...down, listed: unseen }, [
    'unhealthy-member',
  ]).findings;
  expect(finding?.remedy).toMatch(/it has the data from before: do not delete that$/);
  expect(finding?.commands).toBeUndefined();
});

// github.com/etcd-io/etcd/issues/3710
test('a member that accepts connections, but says nothing, may have another token', () => {
  const hung = m2({ id: undefined, isReached: true, unhealthy: 'no connection within 10000 ms' });
  const unseen = listed.map((each) => (each.name === 'm2' ? { ...each, clientUrls: [] } : each));
  for (const known of [listed, unseen])
    expect(
      diagnose({ ...healthy, ...hung, listed: known }, ['unhealthy-member']).findings,
    ).toMatchObject([
      {
        remedy: expect.stringMatching(
          /another `--initial-cluster-token`.*keep a copy of its data, remove it from the cluster, add it again/,
        ) as string,
      },
    ]);
});

// github.com/k0sproject/k0s/issues/4415
test('each member may serve only the API server on its own machine', () => {
  const local = listed.map((each) => ({ ...each, clientUrls: ['https://127.0.0.1:2379'] }));
  const prefixes = [{ prefix: '/registry/pods/', keys: 1, bytes: 1 }];
  const state = { ...healthy, listed: local, prefixes };
  expect(diagnose(state, ['announced-address']).findings).toEqual([]);
});

test('a member that never started is named by its address', () => {
  const added = {
    ...listed[2]!,
    id: 'new',
    name: '',
    clientUrls: [],
    peerUrls: ['https://m1:2380'],
  };
  const state = { ...healthy, listed: [...listed.slice(0, 2), added] };
  expect(diagnose(state, ['shared-host']).findings).toMatchObject([
    {
      why: 'm1 and https://m1:2380 have peer addresses on m1, so they probably share a host and fail with it',
    },
  ]);
});

test.each([
  [
    ['127.0.0.1', '127.0.0.2', '[::1]'],
    undefined,
    'have peer addresses on localhost, so they probably',
  ],
  [['a', 'b', 'c'], 'node1', 'm1, m2 and m3 run on the same host, node1,'],
])('members at %j with the host %s share it', (addresses, host, why) => {
  const own = listed.map((each, i) => ({ ...each, peerUrls: [`https://${addresses[i]}:2380`] }));
  const state = { ...healthy, ...all({ host }), listed: own };
  expect(diagnose(state, ['shared-host']).findings[0]?.why).toContain(why);
});

test('an estimate of the newest values is called one, and does not withhold the compaction', () => {
  const full = {
    ...healthy,
    ...all({ dbSizeBytes: 9900, inUseBytes: 9800 }),
    prefixes: [{ prefix: 'app/', keys: 9, bytes: 9500 }],
  };
  const advice = {
    remedy: expect.stringMatching(/^A sample of keys suggests .* If so, delete keys/) as string,
    commands: expect.arrayContaining([expect.stringContaining('etcdctl compact')]) as string[],
  };
  expect(diagnose(full, ['space']).findings).toMatchObject([advice]);
  const alarms = [{ memberId: 'x', alarm: 'NOSPACE' }] as const;
  expect(diagnose({ ...full, alarms }, ['active-alarm']).findings).toMatchObject([advice]);
});

test.each([
  [9500, true],
  [40, false],
  [25_000, false],
])('a prefix with %i bytes is most of a full database: %s', (bytes, isMost) => {
  const prefixes = [{ prefix: '/app/config/', keys: 9, bytes }];
  const full = { ...healthy, ...all({ dbSizeBytes: 9900, inUseBytes: 9800 }), prefixes };
  const [space] = diagnose(full, ['space']).findings;
  expect(space?.why.includes('below /app/config/')).toBe(isMost);
});

// github.com/etcd-io/etcd/issues/12219
test('a compaction is not repeated if only some members were defragmented after it', () => {
  const full = all({ dbSizeBytes: 9900, inUseBytes: 900, compactedRevision: healthy.revision });
  const members = full.members.map((each) =>
    each.name === 'm2' ? { ...each, dbSizeBytes: 900 } : each,
  );
  const alarms = [{ memberId: 'm1-id', alarm: 'NOSPACE' }] as const;
  const [found] = diagnose({ ...healthy, members, alarms }, ['active-alarm']).findings;
  expect(found?.commands).toEqual([
    ...names.map(() => expect.stringMatching(/^etcdctl defrag /)),
    expect.stringMatching(/^etcdctl alarm disarm /),
  ]);
});

// github.com/etcd-io/etcd/issues/22376
test.each<[ClusterState['compactTo'], version: string, commands: string[]]>([
  ['none', '3.7.4', ['del KEY -w fields', 'compact REVISION --physical --command-timeout 10m']],
  [undefined, '3.7.4', ['del KEY -w fields', 'compact REVISION --physical --command-timeout 10m']],
  [19_999, '3.7.4', ['compact 19999 --physical --command-timeout 10m']],
  [undefined, '3.5.15', ['compact 20000 --physical --command-timeout 10m']],
  ['none', '3.5.15', ['compact 20000 --physical --command-timeout 10m']],
])('no advice loses rewritten keys: %s, etcd %s', (compactTo, version, commands) => {
  const full = all({ dbSizeBytes: 9900, inUseBytes: 9800, version });
  const alarms = [{ memberId: 'm1-id', alarm: 'NOSPACE' }] as const;
  const [found] = diagnose({ ...healthy, ...full, alarms, compactTo }, ['active-alarm']).findings;
  expect(found?.commands?.slice(0, -4)).toEqual(
    commands.map((each) => `etcdctl ${each} --endpoints 10.0.0.1:2379`),
  );
  expect(found?.remedy.includes('replace KEY with')).toBe(commands.length > 1);
});

test('a full database is told once, whichever members raise the alarm', () => {
  const alarms = names.map((memberId) => ({ memberId, alarm: 'NOSPACE' }) as const);
  const { findings } = diagnose({ ...healthy, ...all({ dbSizeBytes: 9900 }), alarms });
  expect(findings.map(({ rule }) => rule)).toEqual(['active-alarm']);
});

test('a healthy cluster has no findings, and every rule looks at it', () => {
  const { findings, passed, unseen } = diagnose({ ...healthy, ...all({ hash: 7 }) });
  expect({ findings, unseen }).toEqual({ findings: [], unseen: [] });
  expect(passed.map(({ rule }) => rule)).toEqual(Object.keys(rules));
});

const single = { members: [{ ...member('m1'), settings: {} }] };
const broken: readonly [string, Partial<ClusterState>, RegExp][] = [
  [
    'leaked-watches',
    m2(doing({ newWatches: 2000, slowestWatches: 49, memoryGrownBytes: 2 ** 23 })),
    /m2 gains watches steadily: 2,000 more in 40 s, while its memory grew by 8 MiB/,
  ],
  [
    'active-alarm',
    {
      ...all({ dbSizeBytes: 9900, inUseBytes: 9000 }),
      alarms: [{ memberId: 'x', alarm: 'NOSPACE' }],
    },
    /compact 20000.*defrag.*10\.0\.0\.2:2379.*10\.0\.0\.3:2379.*10\.0\.0\.1:2379.*disarm/,
  ],
  [
    'active-alarm',
    {
      ...all({ dbSizeBytes: 9900, compactedAtMs: 0 }),
      alarms: [{ memberId: 'x', alarm: 'NOSPACE' }],
    },
    /Nothing was compacted\. Start .*-retention 1h` .*, or it fills up again\. First free space in this order/,
  ],
  [
    'active-alarm',
    { alarms: [{ memberId: 'x', alarm: 'NOSPACE' }] },
    /NOSPACE is still active, .* have room.*"commands":\["etcdctl alarm disarm --endpoints 10\.0\.0\.1:2379"\]/,
  ],
  [
    'active-alarm',
    {
      alarms: [{ memberId: '0', alarm: 'CORRUPT' }],
      members: healthy.members.map((each) => ({ ...each, hash: each.isLeader ? 7 : 8 })),
    },
    /data of m1 differs from that of most.*remove m1-id --endpoints 10\.0\.0\.2.*add m1 .*disarm --endpoints 10\.0\.0\.2/,
  ],
  [
    'active-alarm',
    { alarms: [{ memberId: 'm2-id', alarm: 'CORRUPT' }] },
    /could not compare the data.*hashkv --command-timeout 10m --endpoints 10\.0\.0\.1:2379,10\.0\.0\.2:2379,10\.0\.0\.3:2379/,
  ],
  [
    'active-alarm',
    {
      alarms: [{ memberId: 'm3-id', alarm: 'CORRUPT' }],
      members: healthy.members.map((each) =>
        each.name === 'm3' ? { ...each, version: '3.7.5', hash: 8 } : { ...each, hash: 7 },
      ),
    },
    /could not compare the data.*each release has its own/,
  ],
  [
    'different-data',
    {
      members: healthy.members.map((each) =>
        each.name === 'm1'
          ? { ...each, revision: 36, differsFrom: ['m2-id', 'm3-id'] }
          : { ...each, differsFrom: ['m1-id'] },
      ),
    },
    /after the same log, m1 is at revision 36, m2 .*Most members agree.*save m1\.db --endpoints 10\.0\.0\.1.*remove m1-id --endpoints 10\.0\.0\.2/,
  ],
  [
    // github.com/kubernetes/kubernetes/issues/89595
    'different-data',
    {
      members: healthy.members.map((each) => ({
        ...each,
        differsFrom: names.map((name) => `${name}-id`).filter((id) => id !== each.id),
      })),
    },
    /restored from a different backup.*save m1\.db .*save m2\.db .*save m3\.db --endpoints 10\.0\.0\.3/,
  ],
  [
    'unhealthy-member',
    m2({ unhealthy: 'no leader' }),
    /m2 is not healthy \(no leader\).*check its disk and the connections/,
  ],
  [
    // github.com/etcd-io/etcd/issues/13134
    'unhealthy-member',
    m2({ unhealthy: 'Alarm on m2 failed: auth: invalid auth token (gRPC code 2)' }),
    /Restart m2: a member that joined a cluster with authentication may refuse every login/,
  ],
  [
    'unhealthy-member',
    m2({ unhealthy: 'connect ECONNREFUSED', id: undefined }),
    /Start m2.*only if its data is lost.*member remove m2-id --endpoints 10\.0\.0\.1:2379.*member add m2 --peer-urls=https:\/\/m2:2380/i,
  ],
  ['leader-changes', all(doing({ leaderChanges: 6 })), /changed 6 times in 40 s.*logs of the mem/],
  [
    'never-started',
    { listed: [...listed.slice(1), { ...listed[0], name: '', clientUrls: [] } as never] },
    /has never started.*existing --initial-cluster m2=https:\/\/m2:2380,m3=https:\/\/m3:2380,NAME=https:\/\/m1:2380`.*read its log, and check that its peer certificate is for m1.*member remove m1-id/,
  ],
  [
    'never-started',
    {
      listed: [
        ...listed.slice(1),
        { ...listed[0]!, name: '', clientUrls: [], peerUrls: ['https://m1:2379'] },
      ],
    },
    /the port for clients: correct the address.*,NAME=https:\/\/m1:2380`.*member update m1-id --peer-urls=https:\/\/m1:2380/,
  ],
  // github.com/etcd-io/etcd/issues/21694
  [
    'learner',
    m2({ isLearner: true, isForgotten: true }),
    /m2 may not vote.*promoted while it was down.*times out.*stop m2, remove it .*move-leader m2-id/,
  ],
  [
    'announced-address',
    { listed: listed.map((each) => ({ ...each, clientUrls: ['https://127.0.0.1:2379'] })) },
    /m1, m2 and m3 announce https:\/\/127\.0\.0\.1:2379 .*--advertise-client-urls/,
  ],
  [
    'peer-address',
    {
      ...all({ reaches: ['m1-id', 'm3-id'] }),
      listed: listed.map((each) =>
        each.name === 'm2'
          ? {
              ...each,
              peerUrls: ['https://10.0.0.2:2380'],
              clientUrls: ['https://10.0.0.9:2379'],
            }
          : each,
      ),
    },
    /no other member can connect to m2 at https:\/\/10\.0\.0\.2:2380.*member update m2-id --peer-urls=https:\/\/10\.0\.0\.9:2380 --endpoints 10\.0\.0\.1:2379/,
  ],
  [
    'peer-address',
    all({ reaches: ['m1-id', 'm3-id'] }),
    /no other member can connect to m2 at https:\/\/m2:2380.*no firewall blocks the port/,
  ],
  // github.com/etcd-io/etcd/issues/9785
  [
    'peer-address',
    {
      ...m2({ reaches: [] }),
      certificates: [{ whose: 'the peer certificate of m2', isForServersOnly: true }],
    },
    /other members refuse the connections of m2, because its peer certificate is for servers only/,
  ],
  ['peer-address', cutFollowers, /m2 and m3 cannot connect to each other: if m1 fails, nobody can/],
  // github.com/etcd-io/etcd/issues/13526
  ['restarts', m2({ hasRestarted: true }), /m2 restarted while drill watched.*Type=notify/],
  [
    'stranger',
    { strangers: ['10.0.0.4:2379'] },
    /nothing answers at 10\.0\.0\.4:2379, .*no member announces this address.*member add/i,
  ],
  ['space', m2({ dbSizeBytes: 8500 }), /m2 uses 85% of its quota of 9\.8 KiB/],
  [
    'growth',
    { ...all({ ...growing, compactedAtMs: 0 }), revision: 9000 },
    /m1 may reach its quota in about 23 hours.*-retention 1h/,
  ],
  [
    'growth',
    all({ quotaBytes: 2 ** 31, ...doing({ grownBytes: 80 * 2 ** 20 }), compactedAtMs: 0 }),
    /m1 may reach its quota in about 17 minutes.*-mode periodic --auto-compaction-retention 6m/,
  ],
  [
    'compaction',
    all({ compactedAtMs: 0, startedAtMs: Date.parse(startedAt) - 7_200_000 }),
    /nothing was compacted for 2 hours/,
  ],
  [
    'compaction',
    {
      members: healthy.members.map((each, index) => ({
        ...each,
        compactedAtMs: 0,
        startedAtMs: Date.parse(startedAt) - index * 7_200_000,
      })),
    },
    /nothing was compacted for 4 hours/,
  ],
  [
    'rewritten-keys',
    { compactTo: 19_999 },
    /compacting to its revision would lose them.*Write the same keys again/,
  ],
  ['rewritten-keys', { compactTo: 'none' }, /the newest transaction deleted and rewrote/],
  [
    'certificates',
    { certificates: [{ whose: 'the certificate of m3', endsAt: '2026-01-12T12:00:00.000Z' }] },
    /m3 expires in 2 days \(2026-01-12\)/,
  ],
  [
    'certificates',
    { certificates: [{ whose: 'the certificate of m3', endsAt: '2026-01-11T18:00:00.000Z' }] },
    /m3 expires in 1 day \(/,
  ],
  ['known-flaws', m2({ version: '3.7.0' }), /etcd 3\.7\.0, which .*upgrade check --to 3\.7\.4/],
  // github.com/patroni/patroni/issues/2625
  [
    'voters',
    { listed: [...listed, { ...listed[0], id: 'm4-id', peerUrls: ['https://m4:2380'] } as never] },
    /4 voters tolerate 1 failure, like 3.*3 or 5 voters/,
  ],
  [
    'voters',
    { ...single, listed: [{ ...listed[0]!, peerUrls: ['https://localhost:2380'] }] },
    /one voter.*No other machine can reach this one at https:\/\/localhost:2380.*member update m1-id/,
  ],
  [
    'voters',
    { ...single, listed: listed.slice(0, 1) },
    /one voter.*check from its machine that it reaches https:\/\/m1:2380, or it stops the cluster/,
  ],
  [
    'voters',
    { listed: listed.slice(0, 2).map((each, index) => ({ ...each, isLearner: index === 1 })) },
    /one voter, .*"Use 3 voters"/,
  ],
  [
    'data-files',
    m2({ lost: 'the disk of its write-ahead log is full' }),
    /m2 would not come back from a restart: the disk .* is full.*do not restart m2/,
  ],
  ['data-files', m2({ lacksSpareLog: true }), /m2 will exit .*Restart m2 now/],
  [
    'stored-data',
    { backupFinds: { takenAt, staleMembers: 1 } },
    /has 1 member that the cluster did not list.*Restore again/,
  ],
  ['no-fsync', m2({ commandLine: ['--unsafe-no-fsync=true'] }), /m2 is set to .*a power cut/],
  ['learner', m2({ isLearner: true }), /m2 is a learner.*refuses to hash.*member promote m2-id/],
  [
    'own-cluster',
    m2({ settings: { 'initial-cluster': 'm2=https://m2:2380' } }),
    /m2 would start a separate cluster/,
  ],
  [
    'own-cluster',
    m2({ settings: { 'initial-cluster': 'm2=https://m2:2380,m2=https://10.0.0.2:2380' } }),
    /m2 would start a separate cluster/,
  ],
  [
    'own-cluster',
    m2({ settings: { 'initial-cluster': 'm2=https://m2:2380,' } }),
    /m2 would start a separate cluster/,
  ],
  [
    'voters',
    { listed: listed.slice(0, 1), members: [{ ...member('m1'), endpoint: 'https://m1:2379' }] },
    /m1 is alone .* also names m2: .*diagnose --endpoints https:\/\/m2:2379/,
  ],
  [
    'shared-host',
    { listed: listed.map((each) => ({ ...each, peerUrls: ['https://m1:2380'] })) },
    /m1, m2 and m3 have peer addresses on m1, so they probably share a host/,
  ],
  [
    'timeouts',
    m2({ settings: { 'initial-cluster': 'a,b', 'election-timeout': '5000' } }),
    /m2 to .*election-timeout 5000/,
  ],
  [
    'timeouts',
    all(doing({ roundTripsMs: { 'm1-id': 250, 'm2-id': 250, 'm3-id': 250 } })),
    /too short for round trips of 250 ms.*--heartbeat-interval 250 --election-timeout 2500/,
  ],
  ['clocks', m2({ clockAheadMs: 60_000 }), /clock of m2 is 60 s ahead/],
  [
    'tls',
    { listed: listed.map((each) => ({ ...each, peerUrls: [`http://${each.name}:2380`] })) },
    /talk to other members without TLS/,
  ],
  ['authentication', { hasAuth: false, needsCertificate: false }, /may read and delete everything/],
  ['backup', { v2Keys: 'some' }, /the v2 API has keys, which no backup contains/],
  ['backup', { backupAt: null }, /drill backup --to backups --endpoints 10\.0\.0\.1:2379/],
  ['defragmentation', m2(doing({ defragmentations: 1, answers: slow })), /m2 defragmented/],
  [
    'heavy-requests',
    m2(doing({ cores: 0.4, sentBytes: 1e9, slowRequests: 40, answers: slow, syncs: slow })),
    /read too much at once from m2: about 23.8 MiB per second, and etcd counted 40 requests/,
  ],
  [
    'heavy-requests',
    m2(doing({ cores: 0.4, sentBytes: 1e9, streamedBytes: 1e6, slowRequests: 40 })),
    /from m2, by large reads or by watches of large values/,
  ],
  ['starved-cpu', m2(doing({ throttled: 0.8, answers: slow, syncs: slow })), /m2 lacks CPU time/],
  [
    'slow-disk',
    m2(doing({ syncs: slow })),
    /disk of m2 is slow: half of its syncs take about 120 ms \(others: 5 ms\)/,
  ],
  ['slow-disk', all(doing({ syncs: slow })), /disks of most members are slow: half .* 120 ms/],
  // github.com/openshift/origin/issues/28640
  [
    'slow-disk',
    all(doing({ syncs: { count: 100, p50Ms: 12, p99Ms: 4000 } })),
    /disks of most members stall: one in 100 syncs takes 2,048 ms/,
  ],
  [
    'slow-disk',
    onlyOn('m2', { syncs: { count: 13, p50Ms: 3000, p99Ms: 4000 } }),
    /disk of m2 is slow: half of its syncs take about 3,000 ms/,
  ],
  [
    'slow-disk',
    all(doing({ syncs: { count: 12, p50Ms: 3200, p99Ms: 4000 } })),
    /disks of most members are slow: half .* 3,200 ms/,
  ],
  [
    'unhealthy-member',
    onlyOn('m2', { syncs: { count: 21, p50Ms: 18, p99Ms: 120 } }),
    /m2 is not healthy \(it wrote to its disk 21 times in 40 s, other members 1000 times\).*check its disk/,
  ],
  ['slow-network', links({ m1: 2, m2: 100, m3: 2 }), /network of m2 is slow/],
];

test.each([
  ['one that needs 2.5 s', [120, 2500, 120], ['m2']],
  ['not those that are far away', [5, 200, 200], []],
])('of members without CPU time finds %s', (_, answersMs, found) => {
  const members = healthy.members.map((each, index) => {
    const p50Ms = answersMs[index]!;
    return { ...each, ...doing({ answers: { count: 100, p50Ms, p99Ms: p50Ms } }) };
  });
  const { findings, passed } = diagnose({ ...healthy, members }, ['starved-cpu']);
  expect(findings.map((each) => each.member)).toEqual(found);
  expect(passed).toEqual([]);
});

test('a member with `--unsafe-no-fsync` is not reported as stalled', () => {
  const syncs = { count: 0, p50Ms: 0, p99Ms: 0 };
  const found = (commandLine: string[]) => {
    const members = healthy.members.map((each) =>
      each.name === 'm2' ? { ...each, ...doing({ syncs }), commandLine } : each,
    );
    return diagnose({ ...healthy, members }, ['unhealthy-member']).findings;
  };
  expect(found(['--unsafe-no-fsync=true'])).toEqual([]);
  expect(found(['--unsafe-no-fsync=false'])).toHaveLength(1);
});

test.each([
  [1000, 0],
  [30, 1],
])('a member without syncs that applied %i of 1000 entries has %i findings', (applied, count) => {
  const syncs = { count: 0, p50Ms: 0, p99Ms: 0 };
  const members = healthy.members.map((each) => ({
    ...each,
    ...doing(each.name === 'm2' ? { syncs, applied } : { applied: 1000 }),
  }));
  expect(diagnose({ ...healthy, members }, ['unhealthy-member']).findings).toHaveLength(count);
});

const stalls = { count: 4000, p50Ms: 3, p99Ms: 4000 };
test.each([
  [
    'm1',
    'failure',
    /m1 stalls: one in 100 syncs takes 2,048 ms .* the leader, .*move-leader m2-id/,
  ],
  ['m2', 'warning', /m2 stalls: one in 100 syncs takes 2,048 ms/],
])('the disk of %s stalls now and then, a %s', (name, severity, text) => {
  const { findings } = diagnose({ ...healthy, ...onlyOn(name, { syncs: stalls }) });
  expect(findings).toMatchObject([{ rule: 'slow-disk', severity, member: name }]);
  expect(JSON.stringify(findings)).toMatch(text);
});

test.each<[string, Partial<MemberState>]>([
  ['lacks entries', { unhealthy: 'it lacks the last 50,000 log entries' }],
  ['writes nothing', doing({ syncs: { count: 0, p50Ms: 0, p99Ms: 0 } })],
  ['hangs', doing({ syncs: { count: 3, p50Ms: 2, p99Ms: 3 } })],
  ['is a learner', { isLearner: true }],
  ['is far away', doing({ roundTripsMs: { 'm1-id': 60, 'm3-id': 60 } })],
])('the leadership does not move to a member that %s', (_, changed) => {
  const [m1, second, m3] = healthy.members;
  const members = [{ ...m1!, ...doing({ syncs: slow }) }, { ...second!, ...changed }, m3!];
  const { findings } = diagnose({ ...healthy, members }, ['slow-disk']);
  expect(findings[0]?.commands).toEqual(['etcdctl move-leader m3-id --endpoints 10.0.0.1:2379']);
});

test('the disk of a member that writes nothing is neither slow nor fast', () => {
  const cutOff = onlyOn('m2', { syncs: { count: 0, p50Ms: 8192, p99Ms: 8192 } });
  const { findings, unseen } = diagnose({ ...healthy, ...cutOff }, ['slow-disk']);
  expect(findings).toEqual([]);
  expect(unseen).toMatchObject([
    { rule: 'slow-disk', what: expect.stringMatching(/^m2: too few syncs/) },
  ]);

  const none = { syncs: { count: 0, p50Ms: 0, p99Ms: 0 } };
  const members = healthy.members.map((each) => ({
    ...each,
    ...doing(each.isLeader ? { syncs: { count: 100, p50Ms: 25, p99Ms: 60 } } : none),
  }));
  expect(diagnose({ ...healthy, members }, ['slow-disk']).findings).toEqual([]);
});

test('a leader whose disk takes seconds is slow, though nobody writes much', () => {
  const members = healthy.members.map((each) => ({
    ...each,
    ...doing({ syncs: { count: 12, p50Ms: each.isLeader ? 3200 : 3, p99Ms: 4000 } }),
  }));
  const { findings } = diagnose({ ...healthy, members });
  expect(findings).toMatchObject([{ rule: 'slow-disk', severity: 'failure', member: 'm1' }]);
});

test('members that do the work of one that hangs do not lack CPU time', () => {
  const hanging = doing({
    syncs: { count: 4, p50Ms: 64, p99Ms: 250 },
    answers: { count: 100, p50Ms: 20, p99Ms: 90 },
  });
  const working = doing({ answers: { count: 100, p50Ms: 75, p99Ms: 200 } });
  const members = healthy.members.map((each) => ({
    ...each,
    ...(each.name === 'm3' ? hanging : working),
  }));
  const { findings } = diagnose({ ...healthy, members });
  expect(findings).toMatchObject([{ rule: 'unhealthy-member', member: 'm3' }]);
});

test('a follower that writes a burst in fewer syncs than the others does not hang', () => {
  const burst = (count: number, p50Ms: number) => doing({ syncs: { count, p50Ms, p99Ms: 30 } });
  const state = { ...healthy, ...all(burst(8000, 0.5)) };
  const withM3 = (changed: Partial<MemberState>) =>
    state.members.map((each) => (each.name === 'm3' ? { ...each, ...changed } : each));
  const findingsWith = (changed: Partial<MemberState>) =>
    diagnose({ ...state, members: withM3(changed) }).findings;
  expect(findingsWith(burst(500, 8))).toEqual([]);
  expect(findingsWith(burst(500, 0.5))).toMatchObject([{ rule: 'unhealthy-member', member: 'm3' }]);
});

test('nothing is said about the connections of a member that is cut off', () => {
  const { passed } = diagnose({ ...healthy, ...m2({ unhealthy: 'no leader' }) }, ['peer-address']);
  expect(passed[0]?.why).toBe('healthy members can connect to each other');
});

test('one slow sync among a few is no stall', () => {
  const members = all(doing({ syncs: { count: 99, p50Ms: 12, p99Ms: 4000 } }));
  expect(diagnose({ ...healthy, ...members }, ['slow-disk']).findings).toEqual([]);
});

test.each(broken)('%s is found, and no other cause: %#', (rule, change, text) => {
  const { findings } = diagnose({ ...healthy, ...change });
  expect(findings.map((each) => each.rule)).toEqual([rule]);
  expect(JSON.stringify(findings)).toMatch(text);
});

/** m1 and m2 in one region, m3 and m4 in another. */
const regions: Partial<ClusterState> = {
  members: [...names, 'm4'].map((name, _, all4) => {
    const trips = all4.map((to) => [`${to}-id`, name < 'm3' === to < 'm3' ? 2 : 120]);
    return { ...member(name), ...doing({ roundTripsMs: Object.fromEntries(trips) }) };
  }),
};
const between = (one: string, other: string, ms: number): Partial<ClusterState> => ({
  members: healthy.members.map((each) => {
    const ends = [one, other];
    const to = ends.includes(each.name) ? ends.find((end) => end !== each.name) : undefined;
    return { ...each, ...doing({ roundTripsMs: { ...idle.roundTripsMs, [`${to}-id`]: ms } }) };
  }),
});
const withLearner = ({ members = [] }: Partial<ClusterState>, name: string) => ({
  members: members.map((each) => ({ ...each, isLearner: each.name === name })),
});
test.each<[string, Partial<ClusterState>, string[]]>([
  ['one of the leader', between('m1', 'm2', 900), ['failure']],
  ['one of a learner', withLearner(between('m1', 'm2', 900), 'm2'), ['warning']],
  ['one of two followers', between('m2', 'm3', 100), ['warning']],
  ['one that makes followers call elections', between('m2', 'm3', 900), ['failure']],
  ['none that was slow for a moment', between('m1', 'm2', 60), []],
  ['none between two regions', regions, []],
])('of slow links finds %s', (_, change, severities) => {
  const { findings } = diagnose({ ...healthy, ...change }, ['slow-network']);
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
  if (severities.length > 0) expect(findings[0]?.why).toMatch(/^the network between m\d and m\d /);
});

test('distant members are not slow because a third one was not measured yet', () => {
  const trips = { m1: { 'm2-id': 50 }, m2: { 'm1-id': 50 }, m3: {} };
  const members = healthy.members.map((each) => ({
    ...each,
    ...doing({ roundTripsMs: trips[each.name as keyof typeof trips] }),
  }));
  const { findings, unseen } = diagnose({ ...healthy, members }, ['slow-network']);
  expect(findings).toEqual([]);
  expect(unseen).toMatchObject([{ what: expect.stringMatching(/^the round trips of m3,/) }]);
});

test.for([
  ['m3', 'm3', 3, []],
  ['m1', 'm2 m3', 3, []],
  ['m3', 'm3', 190, ['slow-network']],
  // etcd's probes include the handshakes of TCP and TLS.
  ['m3', 'm3', 46, ['slow-network']],
] as const)(
  'etcd still reports long round trips of %s, and reads through %s take %i ms',
  ([slowOne, readers, quorumReadMs, failing]) => {
    const members = links({ m1: 2, m2: 2, m3: 2, [slowOne]: 184 }).members!.map((each) =>
      readers.includes(each.name)
        ? { ...each, activity: { ...each.activity!, quorumReadMs } }
        : each,
    );
    const { findings, unseen } = diagnose({ ...healthy, members }, ['slow-network']);
    expect(findings.map(({ rule }) => rule)).toEqual(failing);
    expect(unseen.some(({ what }) => what.includes('no longer'))).toBe(failing.length === 0);
  },
);

const reading = (change: Partial<ClusterState>, ms: Readonly<Record<string, number>>) => ({
  ...healthy,
  members: change.members!.map((each) => ({
    ...each,
    activity: { ...each.activity!, quorumReadMs: ms[each.name]! },
  })),
});

test.for([
  ['a follower', { m2: 33 }, { m1: 2, m2: 75, m3: 3 }, 1],
  ['the leader', { m1: 26 }, { m1: 56, m2: 113, m3: 114 }, 1],
  ['nobody, if the distance explains it', { m1: 30, m2: 30 }, { m1: 45, m2: 90, m3: 90 }, 0],
  ['nobody, if the leader is as slow', {}, { m1: 90, m2: 95, m3: 95 }, 0],
] as const)("etcd's round trips lag behind a new delay of %s", ([, told, reads, count]) => {
  const state = reading(links({ m1: 2, m2: 2, m3: 2, ...told }), reads);
  const { findings, unseen } = diagnose(state, ['slow-network']);
  expect(findings).toEqual([]);
  expect(unseen).toHaveLength(count);
});

test.for([{ syncs: slow }, { answers: slow }])('%j explains slow reads of a follower', (own) => {
  const { members } = links({ m1: 2, m2: 2, m3: 2 });
  const loaded = members!.map((each) => ({ ...each, activity: { ...each.activity!, ...own } }));
  const state = reading({ members: loaded }, { m1: 2, m2: 450, m3: 3 });
  expect(diagnose(state, ['slow-network']).unseen).toEqual([]);
});

test('a repaired link to the leader does not hide a slow member', () => {
  const state = reading(links({ m1: 16, m2: 16, m3: 47 }), { m1: 3, m2: 3, m3: 75 });
  expect(diagnose(state, ['slow-network']).findings).toMatchObject([{ member: 'm3' }]);
});

test('a busy member that measures long round trips alone has no slow network', () => {
  const busy = m2(doing({ roundTripsMs: { 'm1-id': 90, 'm3-id': 90 } }));
  expect(diagnose({ ...healthy, ...busy }).findings).toEqual([]);
});

test.each([
  ['a follower in another region breaks nothing', 'm2', 60, 'warning'],
  ['a follower that is too far away for its timeouts does', 'm2', 200, 'failure'],
  ['so does a leader, because every write waits for it', 'm1', 60, 'failure'],
])('%s', (_, far, ms, severity) => {
  const { findings } = diagnose({ ...healthy, ...links({ m1: 2, m2: 2, m3: 2, [far]: ms }) });
  expect(findings.map((each) => [each.rule, each.severity])).toEqual([['slow-network', severity]]);
});

test('a member that forgot the compactions when it restarted does not fill its quota', () => {
  const restarted = m2({ ...growing, compactedAtMs: 0 });
  expect(diagnose({ ...healthy, ...restarted }).findings).toEqual([]);
  const { findings, unseen } = diagnose({
    ...healthy,
    ...all({ ...growing, compactedAtMs: 0, hash: 7 }),
  });
  expect(findings).toEqual([]);
  expect(unseen.map(({ rule }) => rule)).toEqual(['growth', 'compaction']);
});

const longAgo = Date.parse(startedAt) - 20 * 86_400_000;
const filling = { quotaBytes: 2 ** 31, ...doing({ grownBytes: 80 * 2 ** 20 }) };

test('a compaction of weeks ago makes no room for what is written now', () => {
  const { findings } = diagnose({ ...healthy, ...all({ ...filling, compactedAtMs: longAgo }) });
  expect(findings.map(({ rule, severity }) => [rule, severity])).toEqual([
    ['growth', 'failure'],
    ['compaction', 'warning'],
  ]);
});

test.each([
  ['once', all(doing({ leaderChanges: 1 }))],
  ['for one member with a bad link', m2(doing({ leaderChanges: 6 }))],
])('a leader may change %s', (_, change) => {
  expect(diagnose({ ...healthy, ...change }).findings).toEqual([]);
});

test('the cause of elections is told instead of them', () => {
  const members = all(doing({ leaderChanges: 6, syncs: slow }));
  expect(diagnose({ ...healthy, ...members }).findings.map(({ rule }) => rule)).toEqual([
    'slow-disk',
  ]);
});

test('a member in another region does not explain elections', () => {
  const members = links({ m1: 2, m2: 2, m3: 80 }).members?.map((each) => ({
    ...each,
    activity: { ...idle, ...each.activity, leaderChanges: 6 },
  }));
  const { findings } = diagnose({ ...healthy, ...(members && { members }) });
  expect(findings.map(({ rule, severity }) => [rule, severity])).toEqual([
    ['leader-changes', 'failure'],
    ['slow-network', 'warning'],
  ]);
});

test('replaces no member if one agrees with both that differ', () => {
  const differsFrom: Readonly<Record<string, string[]>> = { m1: ['m3-id'], m3: ['m1-id'] };
  const members = healthy.members.map((each) => ({
    ...each,
    differsFrom: differsFrom[each.name] ?? [],
  }));
  const { findings } = diagnose({ ...healthy, members }, ['different-data']);
  expect(findings).toMatchObject([
    { severity: 'failure', remedy: expect.stringMatching(/not clear which .* run this again/) },
  ]);
  expect(findings[0]?.commands).toBeUndefined();
});

test('stops no member with other data if the rest has no quorum', () => {
  const five = ['m1', 'm2', 'm3', 'm4', 'm5'];
  const findingWith = (silent: readonly string[]) =>
    diagnose(
      {
        ...healthy,
        listed: five.map((name) => ({ ...listed[0]!, id: `${name}-id`, name })),
        members: five.map((name) => ({
          ...member(name),
          ...(silent.includes(name) ? { id: undefined } : { hash: name === 'm1' ? 8 : 7 }),
        })),
        alarms: [{ memberId: '0', alarm: 'CORRUPT' }],
      },
      ['active-alarm'],
    ).findings[0];
  expect(findingWith(['m5'])?.remedy).toContain('Save the data of m1');
  expect(findingWith(['m4', 'm5'])?.remedy).toContain('Compare their revisions and hashes');
});

test('a cluster that compacts by itself does not while nobody writes', () => {
  const idleFor = (compactedRevision: number) =>
    diagnose({ ...healthy, ...all({ compactedAtMs: longAgo, compactedRevision }) }).findings;
  expect(idleFor(healthy.revision - 9)).toEqual([]);
  expect(idleFor(9).map(({ rule }) => rule)).toEqual(['compaction']);
});

const fullSoon: ClusterState = {
  ...healthy,
  ...all({ ...filling, inUseBytes: 1.4 * 2 ** 30 }),
};
const compactedEvery = (retention: string, minutesAgo: number): Partial<ClusterState> => ({
  members: fullSoon.members.map((each) => ({
    ...each,
    compactedAtMs: Date.parse(takenAt) - 60_000 * minutesAgo,
    settings: { ...each.settings, 'auto-compaction-retention': retention },
  })),
});
const fewKeys = [{ prefix: '/app/', keys: 9, bytes: 900 }];
/** 3.4 tells only the revision. */
const bySomeRevision: Partial<ClusterState> = {
  members: fullSoon.members.map((each) => ({
    ...each,
    compactedAtMs: undefined,
    compactedRevision: healthy.revision - 9,
  })),
};
test.each<[string, Partial<ClusterState>, 'found' | 'unseen' | 'passed']>([
  ['every 8 minutes, and not due for 7', compactedEvery('8m', 1), 'found'],
  ['every 8 minutes, and due in 2', { ...compactedEvery('8m', 6), prefixes: fewKeys }, 'passed'],
  ['as drill advises', { ...compactedEvery('6m', 5), prefixes: fewKeys }, 'passed'],
  ['with keys that drill may not read', compactedEvery('6m', 5), 'unseen'],
  ['nobody knows how often, last an hour ago', compactedEvery('', 55), 'found'],
  ['nobody knows how often, last a while ago', compactedEvery('', 6), 'unseen'],
  ['by API servers', { ...compactedEvery('', 4), prefixes: rancher.prefixes }, 'passed'],
  ['some time ago, by 3.4', bySomeRevision, 'unseen'],
  ['some time ago, by API servers', { ...bySomeRevision, prefixes: rancher.prefixes }, 'passed'],
  [
    'by API servers that stopped',
    { ...compactedEvery('', 40), prefixes: rancher.prefixes },
    'found',
  ],
])('a database is full in 5 minutes, and compacted %s: %#', (_, change, expected) => {
  const { findings, unseen } = diagnose({ ...fullSoon, ...change }, ['growth']);
  expect(findings.length > 0 ? 'found' : unseen.length > 0 ? 'unseen' : 'passed').toBe(expected);
  if (expected === 'found')
    expect(findings[0]?.why).toMatch(/in about 5 minutes: .*, unless it is compacted before$/);
});

test('the largest prefix is not blamed for the growth', () => {
  const prefixes = [{ prefix: '/app/config/', keys: 9, bytes: 2 ** 30 }];
  const state = { ...fullSoon, ...compactedEvery('15m', 5), prefixes };
  expect(diagnose(state, ['growth']).findings[0]?.why).not.toContain('/app/config/');
});

test.each([
  [80, 1, 'warning'],
  [80, 0.2, 'warning'],
  [2, 1, 'warning'],
  [80, 0, 'passed'],
  // The few new keys may be the large ones.
  [2, 0.01, 'unseen'],
  [0.26, 0.01, 'unseen'],
  // Full in more than a day.
  [0.26, 1, 'warning'],
  [0.26, 0.2, 'unseen'],
])('%i MiB of writes, %d of them to new keys, with compactions: %s', (size, newKeys, expected) => {
  const members = compactedEvery('1m', 0.5).members!.map((each) => ({
    ...each,
    ...doing({ grownBytes: size * 2 ** 20, newKeys }),
  }));
  const { findings, unseen } = diagnose({ ...fullSoon, members }, ['growth']);
  expect(findings[0]?.severity ?? (unseen.length > 0 ? 'unseen' : 'passed')).toBe(expected);
});

test.each([
  [0, '3 hours'],
  [4, '4 minutes'],
])('free pages are room unless the file grows, here by %i MiB: %s', (size, left) => {
  const activity = doing({ seconds: 30, grownBytes: 4 * 2 ** 20, fileGrownBytes: size * 2 ** 20 });
  const sizes = { quotaBytes: 2 ** 31, dbSizeBytes: 2 ** 31 - 2 ** 25, inUseBytes: 2 ** 29 };
  const state = { ...fullSoon, ...all({ ...filling, ...activity, ...sizes }) };
  const { findings, unseen } = diagnose(state, ['growth']);
  expect(JSON.stringify([findings, unseen])).toContain(left);
});

test('one compaction by hand does not promise another one', () => {
  const slowly = doing({ grownBytes: 4 * 2 ** 20 });
  const members = compactedEvery('', 1).members!.map((each) => ({ ...each, ...slowly }));
  expect(diagnose({ ...fullSoon, members }, ['growth']).unseen).toHaveLength(1);
});

test('a compaction that is due makes no room if it keeps all that is written now', () => {
  const { findings } = diagnose({ ...fullSoon, ...compactedEvery('1h', 58) }, ['growth']);
  expect(findings).toMatchObject([
    {
      severity: 'failure',
      why: expect.stringMatching(
        /in about 5 minutes: .*, and compactions keep everything for up to 2 hours$/,
      ) as string,
      remedy: expect.stringContaining('--auto-compaction-retention 6m') as string,
    },
  ]);
});

test.for([
  ['its retention and the time to the next compaction', compactedEvery('15m', 13), 80, 'failure'],
  [
    'two turns of API servers',
    { ...compactedEvery('', 4), prefixes: rancher.prefixes },
    160,
    'warning',
  ],
] as const)('a database must hold %s', ([, change, mebibytes, severity]) => {
  const members = change.members!.map((each) => ({
    ...each,
    ...doing({ grownBytes: mebibytes * 2 ** 20 }),
  }));
  expect(diagnose({ ...fullSoon, ...change, members }, ['growth']).findings).toMatchObject([
    { severity, why: expect.stringContaining('keep everything for up to') as string },
  ]);
});

test.for([
  [1, 1, 9],
  [60, 0, 9],
  [60, 0, 20_000],
] as const)(
  'full in 80 minutes, with a retention of 2 hours, %i minutes after a restart: %i findings',
  ([minutes, count, kept]) => {
    const restarted = all({
      quotaBytes: 2 ** 31,
      inUseBytes: 2 ** 31 - 120 * 2 ** 20,
      compactedAtMs: 0,
      compactedRevision: 1_000_000 - kept,
      startedAtMs: Date.parse(takenAt) - 60_000 * minutes,
      settings: { 'auto-compaction-retention': '2h' },
      ...doing({ grownBytes: 2 ** 20 }),
    });
    expect(
      diagnose({ ...healthy, ...restarted, revision: 1_000_000 }, ['growth']).findings,
    ).toHaveLength(count);
  },
);

test.for([
  [2 ** 20, 0],
  [2 ** 30, 1],
] as const)('no compaction frees the %i bytes of current values: %i findings', ([size, count]) => {
  const prefixes = [{ prefix: '/app/', keys: 9, bytes: size }];
  const state = { ...fullSoon, ...compactedEvery('6m', 5), prefixes };
  expect(diagnose(state, ['growth']).findings).toHaveLength(count);
});

test('an estimate of the current values gives a warning at most', () => {
  const prefixes = [{ prefix: '/app/', keys: 500, bytes: 2 ** 30 }];
  const state = { ...fullSoon, ...compactedEvery('6m', 5), prefixes };
  expect(diagnose(state, ['growth']).findings).toMatchObject([
    { severity: 'warning', why: expect.stringContaining('as a sample of keys suggests') },
  ]);
});

test('a small estimate of the current values does not show that a compaction frees enough', () => {
  const prefixes = [{ prefix: '/app/', keys: 500, bytes: 5000 }];
  const state = { ...fullSoon, ...compactedEvery('6m', 5), prefixes };
  expect(diagnose(state, ['growth']).unseen).toMatchObject([
    { what: expect.stringContaining('the size of the newest values') },
  ]);
});

test('advises a retention below a minute if no more fits', () => {
  const members = compactedEvery('6m', 5).members!.map((each) => ({
    ...each,
    ...doing({ grownBytes: 2 ** 30 }),
  }));
  const state = { ...fullSoon, members };
  expect(diagnose(state, ['growth']).findings[0]?.remedy).toMatch(/-retention \d\ds`/);
});

test('a first compaction that comes in time keeps too much', () => {
  const young = all({
    quotaBytes: 2 ** 31,
    compactedAtMs: 0,
    startedAtMs: Date.parse(takenAt) - 14 * 60_000,
    settings: { 'auto-compaction-retention': '10m' },
    ...doing({ grownBytes: 80 * 2 ** 20 }),
  });
  const { findings } = diagnose({ ...healthy, ...young, revision: 900 }, ['growth']);
  expect(findings[0]?.why).toMatch(/compactions keep everything for up to 20 minutes$/);
});

test('a busy minute does not fill a database that keeps a whole day', () => {
  const busy = all({
    quotaBytes: 2 ** 31,
    inUseBytes: 0.9 * 2 ** 30,
    compactedAtMs: Date.parse(takenAt) - 600_000,
    settings: { 'auto-compaction-retention': '24h' },
    ...doing({ grownBytes: 1.2 * 2 ** 20 }),
  });
  const { findings, unseen } = diagnose({ ...healthy, ...busy }, ['growth']);
  expect(findings).toEqual([]);
  expect(unseen).toMatchObject([{ what: expect.stringMatching(/grows this fast for 10 hours/) }]);
});

test.each([
  ['a learner that receives a snapshot fills no database', 'm3', []],
  ['what all members write does', 'all', ['in about 1 minute:']],
])('%s', (_, who, found) => {
  const members = fullSoon.members.map((each) => {
    const grownBytes = who === 'all' || each.name === who ? 2 ** 29 : 2 ** 19;
    return { ...each, ...doing({ grownBytes }), isLearner: each.name === who };
  });
  const { findings } = diagnose({ ...fullSoon, members }, ['growth']);
  expect(findings.map(({ why }) => /in about.*?:/.exec(why)?.[0])).toEqual(found);
});

test('a learner that receives a snapshot does not shorten the advised retention', () => {
  const members = healthy.members.map((each) => ({
    ...each,
    compactedAtMs: 0,
    startedAtMs: Date.parse(startedAt) - 4 * 3_600_000,
    quotaBytes: 2 ** 31,
    ...doing({ grownBytes: each.name === 'm3' ? 2 ** 30 : 1000 }),
    isLearner: each.name === 'm3',
  }));
  const { findings } = diagnose({ ...healthy, members }, ['compaction']);
  expect(findings[0]?.remedy).toContain('-retention 1h` (inside their `--config-file`');
});

test('does not say that 3.4 never compacts, because it does not tell when', () => {
  const old = { ...filling, compactedAtMs: undefined, compactedRevision: 9 };
  expect(diagnose({ ...healthy, ...all(old) }, ['growth']).findings[0]?.why).toMatch(
    /in about 17 minutes: .*, unless it is compacted before$/,
  );
});

test.each([
  ['a healthy member', {}, ['failure']],
  ['a member that another rule reports', m2({ unhealthy: 'no leader' }), []],
  ['the only member', { members: [member('m2')] }, []],
])('a peer certificate for another address on %s', (_, change, severities) => {
  const whose = 'the peer certificate of m2';
  const certificates = [{ whose, endsAt: '2027-01-10T00:00:00.000Z', onlyFor: 'DNS:m9' }];
  const { findings } = diagnose({ ...healthy, ...change, certificates }, ['certificates']);
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
});

test.each([
  ['etcd cannot load', { isUnusable: true, endsAt: undefined }, {}, 1],
  ['is for servers only', { isForServersOnly: true }, {}, 1],
  ['is for clients only', { isForClientsOnly: true }, {}, 1],
  ['another authority signed', { isSigned: false, isInRotation: false }, {}, 1],
  ['is right', { isSigned: true }, {}, 0],
  [
    'its member started with',
    { isForServersOnly: true, isSigned: false },
    { startedAtMs: 3000 },
    0,
  ],
  [
    'is not used as a client',
    { isForServersOnly: true },
    { commandLine: ['--peer-client-cert-file'] },
    0,
  ],
])('a renewed peer certificate that %s', (_, renewal, started, failures) => {
  const valid = { beginsAt: new Date(2000).toISOString(), endsAt: '2099-01-01T00:00:00.000Z' };
  const certificates = [
    { whose: 'the peer certificate of m1', ...valid, isSigned: true },
    { whose: 'the peer certificate of m2', ...valid, ...renewal },
  ];
  const state = { ...healthy, ...m2({ startedAtMs: 0, ...started }), certificates };
  expect(diagnose(state, ['certificates']).findings).toMatchObject(
    Array.from({ length: failures }, () => ({ severity: 'failure' })),
  );
});

test('a learner with a slow disk breaks nothing', () => {
  const changed = m2({ isLearner: true, ...doing({ syncs: slow }) });
  const { findings } = diagnose({ ...healthy, ...changed });
  expect(findings.map(({ rule, severity }) => [rule, severity])).toEqual([
    ['learner', 'warning'],
    ['slow-disk', 'warning'],
  ]);
});

test('a learner may write nothing while it receives its first snapshot', () => {
  const receiving = doing({ syncs: { count: 2, p50Ms: 5, p99Ms: 9 } });
  const rulesFor = (isLearner: boolean) =>
    diagnose({ ...healthy, ...m2({ isLearner, ...receiving }) }).findings.map(({ rule }) => rule);
  expect(rulesFor(true)).toEqual(['learner']);
  expect(rulesFor(false)).toEqual(['unhealthy-member']);
});

test('no command goes to a learner, which would refuse it', () => {
  const learner = { ...member('m0'), isLearner: true };
  const members = [learner, ...all({ dbSizeBytes: 9500, reaches: undefined }).members];
  const { findings } = diagnose({ ...healthy, members }, ['learner', 'space']);
  const commands = findings.flatMap((each) => each.commands ?? []);
  expect(commands).toContain('etcdctl member promote m0-id --endpoints 10.0.0.1:2379');
  expect(commands.join('\n')).not.toContain('10.0.0.0');
});

test('no command goes to a member without a leader, unless all lack it', () => {
  const members = healthy.members.map((each) =>
    each.name === 'm1' ? { ...each, unhealthy: 'no leader' } : each,
  );
  const backupFrom = (changed: Partial<ClusterState>) =>
    diagnose({ ...healthy, ...changed, backupAt: null }, ['backup']).findings[0]?.commands;
  expect(backupFrom({ members })).toEqual([expect.stringContaining('10.0.0.2:2379')]);
  expect(backupFrom(all({ unhealthy: 'no leader' }))).toEqual([
    expect.stringContaining('10.0.0.1:2379'),
  ]);
});

// github.com/etcd-io/etcd/issues/21694
test.each([
  ['3.6.11', ['remove m2-id', 'add NAME --peer-urls=https://10.0.0.2:2380 --learner']],
  ['3.6.12', ['update m2-id --peer-urls=https://10.0.0.2:2380']],
])('etcd %s keeps a learner whose address is corrected', (version, commands) => {
  const added = { id: 'm2-id', name: '', clientUrls: [], isLearner: true };
  const state = {
    ...healthy,
    ...all({ version }),
    listed: listed.map((each) =>
      each.name === 'm2' ? { ...added, peerUrls: ['https://10.0.0.2:2379'] } : each,
    ),
  };
  const { findings } = diagnose(state, ['never-started']);
  expect(findings[0]?.commands).toEqual(
    commands.map((each) => `etcdctl member ${each} --endpoints 10.0.0.1:2379`),
  );

  const moved = { ...listed[1]!, isLearner: true, peerUrls: ['https://10.0.0.1:2380'] };
  const clientUrls = ['https://10.0.0.2:2379'];
  const running = { ...state, ...all({ version, reaches: ['m1-id', 'm3-id'] }) };
  const [found] = diagnose(
    { ...running, listed: [listed[0]!, { ...moved, clientUrls }, listed[2]!] },
    ['peer-address'],
  ).findings;
  expect(found?.commands?.join('\n').replaceAll('m2 --peer', 'NAME --peer')).toBe(
    findings[0]?.commands?.join('\n'),
  );
});

test('learners in another region need no longer timeouts', () => {
  const isFar = (name: string): boolean => name > 'm2';
  const all4 = [...names, 'm4'];
  const state = (hasLearners: boolean): ClusterState => ({
    ...healthy,
    members: all4.map((name) => {
      const trips = all4.map((to) => [`${to}-id`, isFar(to) === isFar(name) ? 2 : 120]);
      const activity = { ...idle, roundTripsMs: Object.fromEntries(trips) };
      return { ...member(name), isLearner: hasLearners && isFar(name), activity };
    }),
  });
  expect(diagnose(state(false), ['timeouts']).findings[0]?.why).toContain('too short');
  expect(diagnose(state(true), ['timeouts']).findings).toEqual([]);
});

test('an alarm that is only left over is told from a full database, even if a member is down', () => {
  const down: MemberState = {
    name: 'm3',
    version: '',
    isLearner: false,
    wasLearner: 'unknown',
    snapshotIndex: 'unknown',
    dbSizeBytes: 0,
    unhealthy: 'refused',
  };
  const members = [...healthy.members.slice(0, 2), down];
  const whyOf = (memberId: string) =>
    diagnose({ ...healthy, members, alarms: [{ memberId, alarm: 'NOSPACE' }] }, ['active-alarm'])
      .findings[0]?.why;
  expect(whyOf('m1-id')).toContain('have room');
  expect(whyOf('m3-id')).toContain('the database is full');
});

test('a voter that has never started counts for the majority', () => {
  const added = { id: 'm4-id', name: '', peerUrls: [], clientUrls: [], isLearner: false };
  const { passed } = diagnose({ ...healthy, listed: [...listed, added] }, ['unhealthy-member']);
  expect(passed[0]?.why).toBe('no member may fail: 3 of 4 voters have started, all healthy');
});

test('the leader may not fail if its followers cannot reach each other', () => {
  const { passed } = diagnose({ ...healthy, ...cutFollowers }, ['unhealthy-member']);
  expect(passed[0]?.why).toBe('m1 must not fail: 3 voters, all healthy');
});

test('every rule has a case that it finds', () => {
  expect(new Set(broken.map(([rule]) => rule))).toEqual(new Set(Object.keys(rules)));
});

test.each([
  ['active-alarm', all({ unhealthy: 'no leader' })],
  ['restarts', m2({ hasRestarted: undefined })],
  ['compaction', all({ compactedAtMs: 0 })],
  ['peer-address', all({ reaches: undefined })],
  // etcd notices a dead connection late, so the other end is not sure.
  ['peer-address', m2({ reaches: ['m1-id'] })],
  ['starved-cpu', all(doing({ answers: slow }))],
  ['clocks', m2({ clockAheadMs: undefined })],
  ['known-flaws', m2({ version: '3.7.99' })],
  ['rewritten-keys', { compactTo: undefined }],
  ['certificates', { certificates: [{ whose: 'the peer certificate of m1' }] }],
  ['authentication', { hasAuth: false }],
] as const)('%s does not pass without evidence', (rule, change) => {
  const state = { ...healthy, ...change };
  const members = state.members.map((each) => ({ ...each, hash: 7 }));
  const { unseen } = diagnose({ ...state, members });
  expect(unseen.map((each) => each.rule)).toEqual([rule]);
});

test('without a measured round trip, nobody knows the network', () => {
  const { unseen } = diagnose({ ...healthy, ...all({ ...doing({ roundTripsMs: {} }), hash: 7 }) });
  expect(unseen.map(({ rule }) => rule)).toEqual(['timeouts', 'slow-network']);
});

test('a database whose quota nobody told may be full', () => {
  const untold = m2({ quotaBytes: undefined, settings: undefined, dbSizeBytes: 9900 });
  const { unseen } = diagnose({ ...healthy, ...untold }, ['space']);
  expect(unseen).toEqual([{ rule: 'space', what: 'the quota of m2' }]);
});

test('a member that runs has no log entries that it cannot read', () => {
  const { findings, passed } = diagnose({ ...healthy, ...all({ version: '3.7.3' }) }, [
    'known-flaws',
  ]);
  expect(findings).toEqual([]);
  expect(passed).toHaveLength(1);
});

test('no member may fail while the data of one is wrong', () => {
  const alarms = [{ memberId: 'm3-id', alarm: 'CORRUPT' }] as const;
  const { findings, passed } = diagnose({ ...healthy, alarms }, ['unhealthy-member']);
  expect({ findings, passed }).toEqual({ findings: [], passed: [] });
  const down = m2({ unhealthy: 'no leader' });
  expect(diagnose({ ...healthy, ...down, alarms }, ['unhealthy-member']).findings).toHaveLength(1);
});

test('an unknown release hides no flaw of the others', () => {
  const members = healthy.members.map((each, index) => ({
    ...each,
    version: index === 0 ? '3.7.99' : '3.7.0',
  }));
  const { findings } = diagnose({ ...healthy, members }, ['known-flaws']);
  expect(findings[0]?.why).toContain('members run etcd 3.7.0, which');
});

test('what was not looked at never passes', () => {
  const { passed } = diagnose({
    clusterVersion: '3.7.0',
    oldEntriesUpTo: 'unknown',
    members: [
      {
        ...member('m1'),
        activity: undefined,
        hasRestarted: undefined,
        settings: undefined,
        quotaBytes: undefined,
        clockAheadMs: undefined,
        compactedAtMs: undefined,
        differsFrom: undefined,
      },
    ],
    alarms: [],
    revision: 1,
  });
  expect(passed.map(({ rule }) => rule)).toEqual([
    'active-alarm',
    'unhealthy-member',
    'known-flaws',
    'learner',
    'own-cluster',
  ]);
});

// github.com/etcd-io/etcd-operator/issues/474
test('the alarm CORRUPT outlasts the member that differed', () => {
  const left = { ...healthy, alarms: [{ memberId: 'gone', alarm: 'CORRUPT' }] } as const;
  const findingOf = (changed: Partial<ClusterState>) =>
    diagnose({ ...left, ...changed }, ['active-alarm']).findings[0];
  const { members } = all({ hash: 7 });
  expect(findingOf({ members })).toMatchObject({
    why: expect.stringContaining('refuses writes, although all members have the same data'),
    commands: ['etcdctl alarm disarm --endpoints 10.0.0.1:2379'],
  });
  for (const own of [{ isLearner: true }, { id: undefined, unhealthy: 'down' }]) {
    const unhashed = members.with(2, { ...members[2]!, ...own, hash: undefined });
    expect(findingOf({ members: unhashed })?.why).toContain(
      'm3 could not be compared, and no other member differs',
    );
  }
  const alone = { members: members.slice(0, 1), listed: listed.slice(0, 1) };
  expect(findingOf(alone)?.why).toContain('no other member is left');
  for (const unsure of [{ members: members.slice(1) }, all({ hash: 7, differsFrom: ['m1-id'] })])
    expect(findingOf(unsure)?.remedy).toContain('Compare their revisions');
});

// github.com/etcd-io/etcd/issues/16798
test('a member cannot be added while another voter is down', () => {
  const five = [...names, 'm4', 'm5'];
  const stateWith = (changed: (name: string) => Partial<MemberState>): ClusterState => ({
    ...healthy,
    members: five.map((name) => ({ ...member(name), ...changed(name) })),
    listed: five.map((name) => ({ ...listed[0]!, id: `${name}-id`, name })),
  });
  const remediesWithout = (down: readonly string[]) =>
    diagnose(
      stateWith((name) => (down.includes(name) ? { id: undefined, unhealthy: 'down' } : {})),
      ['unhealthy-member'],
    ).findings.map(({ remedy }) => /First start or remove (\w+)/.exec(remedy)?.[1]);
  expect(remediesWithout(['m4', 'm5'])).toEqual(['m5', 'm4']);
  expect(remediesWithout(['m4'])).toEqual([undefined]);
  const corrupt = stateWith((name) => ({ hash: names.includes(name) ? 7 : 8 }));
  const alarms = [{ memberId: '0', alarm: 'CORRUPT' }] as const;
  expect(diagnose({ ...corrupt, alarms }, ['active-alarm']).findings[0]?.remedy).toMatch(
    /Then stop one after another/,
  );
});

// github.com/etcd-io/etcd/issues/12427
test('members work with expired certificates that etcd made itself', () => {
  const certificates = [
    { whose: 'the peer certificate of m2', endsAt: startedAt, isAutomatic: true },
  ];
  expect(diagnose({ ...healthy, certificates }).findings).toMatchObject([
    { severity: 'warning', remedy: expect.stringContaining('remove `fixtures`') },
  ]);
  const [sick] = diagnose({ ...healthy, ...m2({ unhealthy: 'no leader' }), certificates }).findings;
  expect(sick?.why).toBe('m2 is not healthy (no leader)');
});

// github.com/kubernetes/kubeadm/issues/2814
test('what renews the certificates of Kubernetes does not renew their authority', () => {
  const prefixes = [{ prefix: '/registry/pods/', keys: 1, bytes: 1 }];
  const remedyOf = (whose: string) =>
    diagnose({ ...healthy, prefixes, certificates: [{ whose, endsAt: takenAt }] }, ['certificates'])
      .findings[0]?.remedy;
  expect(remedyOf('the certificate of m1')).toContain('`kubeadm certs renew all`');
  expect(remedyOf('the certificate of the authority')).toMatch(/same key.*Neither `kubeadm/);
});

// github.com/etcd-io/website/issues/604
test('flags alone do not change members to TLS', () => {
  const plain = listed.map((each) => ({ ...each, peerUrls: [`http://${each.name}:2380`] }));
  const members = healthy.members.map((each) => ({
    ...each,
    reaches: each.reaches?.filter((id) => id !== 'm3-id'),
  }));
  const { findings } = diagnose({ ...healthy, listed: plain, members }, ['peer-address', 'tls']);
  expect(findings.map(({ remedy }) => remedy)).toEqual([
    expect.stringContaining('m3 listens there, without TLS'),
    expect.stringContaining('one member at a time, run `etcdctl member update`'),
  ]);
});

// github.com/kubernetes-retired/etcdadm/issues/383
test('a member that joined with a smaller quota needs that of the others', () => {
  const state = { ...healthy, ...m2({ quotaBytes: 1000 }) };
  const remedy = expect.stringContaining('restart m2 with `--quota-backend-bytes=10000`') as string;
  expect(diagnose(state).findings).toMatchObject([{ rule: 'space', remedy }]);
  const alarms = [{ memberId: 'm2-id', alarm: 'NOSPACE' }] as const;
  expect(diagnose({ ...state, alarms }).findings).toMatchObject([
    { remedy, commands: [expect.stringContaining('alarm disarm')] },
  ]);
  const members = state.members.map((each) => ({ ...each, dbSizeBytes: 9000 }));
  expect(diagnose({ ...state, members }).findings[0]?.remedy).toContain('Free space');
});

// github.com/etcd-io/etcd/issues/14324
test('a member whose peer certificate is from another authority is refused', () => {
  const whyWith = (areOthersSigned: boolean) => {
    const certificates = names.map((name) => ({
      whose: `the peer certificate of ${name}`,
      isSigned: name !== 'm2' && areOthersSigned,
    }));
    return diagnose({ ...healthy, ...m2({ unhealthy: 'no leader' }), certificates }).findings[0]
      ?.why;
  };
  expect(whyWith(true)).toContain('not from the authority of the healthy members');
  expect(whyWith(false)).toBe('m2 is not healthy (no leader)');
});

test('whoever has named the folder of the backups gets a command for that folder', () => {
  const [finding] = diagnose({ ...healthy, backupAt: null, backupFolder: '/srv/etcd' }).findings;
  expect(finding?.remedy).not.toContain('`--backup`');
  expect(finding?.commands).toEqual(['drill backup --to /srv/etcd --endpoints 10.0.0.1:2379']);
});

// github.com/etcd-io/etcd/issues/3000
test('a member that went on alone is not sent to its own address for the others', () => {
  const settings = { 'initial-cluster': 'm1=https://m1:2380,m2=https://m1:2480' };
  const alone = {
    ...healthy,
    members: [{ ...member('m1'), settings }],
    listed: listed.slice(0, 1),
  };
  expect(diagnose(alone, ['voters']).findings).toMatchObject([
    { remedy: expect.stringContaining('meant to go on alone') as string, commands: [] },
  ]);
});

// github.com/kubermatic/kubermatic/issues/14443
test('a member that drill reaches by another address needs a certificate for the announced one', () => {
  expect(diagnose({ ...healthy, ...m2({ refusedAt: 'https://m2:2379' }) }).findings).toMatchObject([
    { member: 'm2', remedy: expect.stringContaining('(`--cert-file`) for m2') as string },
  ]);
});

test('names `--peer-cert-allowed-cn` for a member with a valid certificate that is cut off', () => {
  const remedyWith = (own: string, unhealthy = 'no leader') => {
    const certificates = names.map((name) => ({
      whose: `the peer certificate of ${name}`,
      commonName: name === 'm2' ? own : 'peer',
    }));
    return diagnose({ ...healthy, ...m2({ unhealthy }), certificates }).findings[0]?.remedy;
  };
  expect(remedyWith('other')).toMatch(
    /`other`.*`--peer-cert-allowed-cn`, issue it one with `peer`/,
  );
  expect(remedyWith('peer')).toMatch(/`--peer-cert-allowed-cn`.* the same value as the others/);
  expect(remedyWith('other', 'it lacks the last 20,000 log entries')).not.toContain('allowed-cn');
});

test('two members with unreachable peer addresses cannot connect to each other', () => {
  const members = healthy.members.map((each) => ({
    ...each,
    reaches: each.name === 'm1' ? [] : ['m1-id'],
  }));
  expect(diagnose({ ...healthy, members }, ['peer-address']).findings).toMatchObject([
    { severity: 'failure', why: expect.stringMatching(/^m2 and m3 .*if m1 fails/) as string },
    { severity: 'warning', member: 'm2' },
    { severity: 'warning', member: 'm3' },
  ]);
});

test.each([
  ['8h', {}, true],
  ['8', {}, true],
  ['8', { 'auto-compaction-mode': 'periodic' }, true],
  ['8h0m0s', {}, true],
  ['1.5h', {}, true],
  ['300s', {}, false],
  ['0', {}, false],
  ['1000', { 'auto-compaction-mode': 'revision' }, false],
  ['1000', undefined, false],
])('the retention %s with %j fills the database: %s', (retention, mode, fills) => {
  const busy = all({
    flags: mode ? [] : ['--auto-compaction-mode'],
    quotaBytes: 2 ** 31,
    inUseBytes: 2 ** 30,
    compactedAtMs: Date.parse(takenAt) - 60_000,
    settings: { 'auto-compaction-retention': retention, ...mode },
    ...doing({ grownBytes: 20 * 2 ** 20 }),
  });
  const { findings } = diagnose({ ...healthy, ...busy }, ['growth']);
  expect(findings.map(({ severity }) => severity)).toEqual(fills ? ['failure'] : []);
});

test.for([
  [0, 'runs with'],
  [60_000, 'at its next start'],
] as const)(
  'a file that forces a new cluster, written %i ms after the start: %s',
  ([fileChangedAtMs, why]) => {
    const settings = { 'force-new-cluster': 'true' };
    const members = healthy.members.map((each) => ({
      ...each,
      settings,
      fileChangedAtMs,
      startedAtMs: 0,
    }));
    expect(diagnose({ ...healthy, members }, ['own-cluster']).findings[0]?.why).toContain(why);
  },
);

test('does not pass the files of a member that may not come back', () => {
  const members = healthy.members.map((each) => ({ ...each, doubt: 'a mount is gone' }));
  expect(diagnose(healthy, ['data-files']).unseen).toEqual([]);
  expect(diagnose({ ...healthy, members }, ['data-files']).unseen).toMatchObject([
    { what: expect.stringContaining('m1 would come back from a restart: a mount is gone') },
  ]);
});

test('the command line of a member tells that it is forced, without its machine', () => {
  const members = healthy.members.map((each) => ({
    ...each,
    settings: undefined,
    isForced: each.name === 'm2',
  }));
  expect(diagnose({ ...healthy, members }, ['own-cluster']).findings).toMatchObject([
    { severity: 'failure', member: 'm2' },
  ]);
});

test.each([
  ['24h', 3, []],
  ['24h', 26, ['warning']],
  ['1h', 3, ['warning']],
])('with the retention %s, no compaction for %i hours is %j', (retention, hours, severities) => {
  const young = all({
    compactedAtMs: 0,
    startedAtMs: Date.parse(takenAt) - hours * 3_600_000,
    settings: { 'auto-compaction-retention': retention },
  });
  const { findings } = diagnose({ ...healthy, ...young }, ['compaction']);
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
});

test.each([
  ['1m', 1, 0],
  ['1h', 30, 0],
  // The first compaction removes only what is older than the start.
  ['5h', 30, 1],
  ['1m', 30, 1],
])(
  'a database is full in 5 hours, keeps %s, and has not compacted in %i minutes: %i findings',
  (retention, minutes, count) => {
    const young = all({
      quotaBytes: 2 ** 31,
      compactedAtMs: 0,
      startedAtMs: Date.parse(takenAt) - 60_000 * minutes,
      commandLine: [`--auto-compaction-retention=${retention}`],
      ...doing({ grownBytes: 4.5 * 2 ** 20 }),
    });
    const { findings, unseen } = diagnose({ ...healthy, ...young, revision: 900 }, ['growth']);
    expect([findings.length, unseen.length]).toEqual([count, 0]);
  },
);

test('a database that is full before its first compaction is a failure', () => {
  const young = all({
    quotaBytes: 2 ** 31,
    compactedAtMs: 0,
    startedAtMs: Date.parse(takenAt) - 3 * 3_600_000,
    settings: { 'auto-compaction-retention': '24h' },
    ...doing({ grownBytes: 4 * 2 ** 20 }),
  });
  expect(diagnose({ ...healthy, ...young }, ['growth']).findings).toMatchObject([
    {
      severity: 'failure',
      why: expect.stringMatching(/first compaction .* comes later$/) as string,
    },
  ]);
});

test.each([
  [['--auto-compaction-retention=72'], 0],
  [['--auto-compaction-mode=periodic', '--auto-compaction-retention=8h'], 0],
  [['--auto-compaction-retention=1'], 1],
  [['--auto-compaction-mode=revision', '--auto-compaction-retention=1000'], 1],
  [['--name'], 1],
])(
  'members that report %j and have not compacted in 2 hours: %i findings',
  (commandLine, count) => {
    const startedAtMs = Date.parse(takenAt) - 7_200_000;
    const early = all({ settings: undefined, commandLine, compactedAtMs: 0, startedAtMs });
    expect(diagnose({ ...healthy, ...early }, ['compaction']).findings).toHaveLength(count);
  },
);

test.each([
  [['--auto-compaction-retention=24h'], 0],
  [['--name'], 1],
])('members that report %j and last compacted 12 hours ago: %i findings', (commandLine, count) => {
  const compactedAtMs = Date.parse(takenAt) - 12 * 3_600_000;
  const quiet = all({ settings: undefined, commandLine, compactedAtMs, compactedRevision: 5 });
  expect(diagnose({ ...healthy, ...quiet }, ['compaction']).findings).toHaveLength(count);
});

const byRevision = (kept: string, changed: Partial<MemberState>) =>
  all({
    commandLine: ['--auto-compaction-mode=revision', `--auto-compaction-retention=${kept}`],
    compactedAtMs: 0,
    ...changed,
  });

test.each([
  ['1000', 2000, 0],
  ['10000', 0, 1],
  ['100000', 2000, 0],
  // More revisions than fit.
  ['10000000', 2000, 1],
  // etcd reads a time as a huge number.
  ['1h', 2000, 1],
  ['0', 2000, 1],
])(
  'a new database is full in 5 hours, keeps %s revisions, and has %i writes: %i findings',
  (kept, writes, count) => {
    const young = byRevision(kept, {
      quotaBytes: 2 ** 31,
      ...doing({ grownBytes: 4.5 * 2 ** 20, writes }),
    });
    const { findings } = diagnose({ ...healthy, ...young, revision: 900 }, ['growth']);
    expect(findings).toHaveLength(count);
  },
);

test.each([0, 5000])('the revisions that etcd must keep after %i need no compaction', (upTo) => {
  const startedAtMs = Date.parse(takenAt) - 7_200_000;
  const quiet = byRevision('15000', { startedAtMs, compactedRevision: upTo });
  expect(diagnose({ ...healthy, ...quiet }, ['compaction']).findings).toEqual([]);
});

test.each([
  ['watch events', 1e9, 'slow-disk'],
  ['reads and some watch events', 1e8, 'heavy-requests'],
])('a member that syncs slowly and sends many %s', (_, streamedBytes, rule) => {
  const busy = m2(
    doing({
      sentBytes: 1e9,
      streamedBytes,
      reads: 400,
      slowRequests: 40,
      cores: 0.18,
      syncs: slow,
    }),
  );
  const { findings, passed } = diagnose({ ...healthy, ...busy });
  expect(findings).toMatchObject([{ rule, member: 'm2' }]);
  // The share of the events is only an estimate.
  expect(passed.map((each) => each.rule)).not.toContain('heavy-requests');
});

const dataDisk = { severity: 'failure', why: expect.stringMatching(/^the data disk of m\d is/) };

test.each([
  ['one slow data disk', [300, 5, 5], 5, [{ ...dataDisk, member: 'm1', commands: [] }]],
  ['two slow data disks', [5, 400, 300], 5, [dataDisk, dataDisk]],
  ['only slow data disks', [300, 300, 300], 5, [{ severity: 'warning' }]],
  ['a data disk that is a little slower', [60, 5, 5], 5, []],
  ['a busy host', [400, 200, 250], 60, []],
])('a cluster with %s', (_, commitsMs, syncMs, found) => {
  const members = healthy.members.map((each, index) => ({
    ...each,
    ...doing({
      syncs: { ...quick, p50Ms: syncMs },
      commits: { count: 80, p50Ms: commitsMs[index] ?? 0, p99Ms: 500 },
    }),
  }));
  expect(diagnose({ ...healthy, members }).findings).toMatchObject(found);
});

test.each([
  ['once, if it also holds the log', { syncs: slow, commits: slow }, [/^the disk of m2 is slow/]],
  ['not for a few slow commits', { commits: { ...slow, count: 3 } }, []],
])('a data disk is named %s', (_, activity, whys) => {
  const members = healthy.members.map((each) => ({
    ...each,
    ...doing(each.name === 'm2' ? activity : { commits: quick }),
  }));
  expect(diagnose({ ...healthy, members }).findings.map(({ why }) => why)).toEqual(
    whys.map((why) => expect.stringMatching(why)),
  );
});

test.each([
  [{ isSigned: false }, true, 1],
  [{}, false, 1],
  [{ isSigned: true }, true, 0],
  [{ isAutomatic: true }, false, 0],
  // Saved by a release that did not tell who signed it.
  [{}, true, 0],
])('a peer certificate with %j, `--cacert` %s: %i unseen authorities', (peer, hasCa, count) => {
  const endsAt = '2027-01-10T00:00:00.000Z';
  const certificates = [
    { whose: 'the peer certificate of m1', endsAt, ...peer },
    ...(hasCa ? [{ whose: 'the certificate of the authority', endsAt }] : []),
  ];
  const { passed, unseen } = diagnose({ ...healthy, certificates }, ['certificates']);
  expect([passed.length, unseen.length]).toEqual([1 - count, count]);
});

test.each([
  [59, [1, 1, 1], 'warning'],
  [59, [1, 58, 1], 'failure'],
  // etcd adds the size of a request to that of the file, whatever is free in it.
  [63.5, [1, 1, 1], 'failure'],
])('files of %d of 64 MiB, with %j MiB in use, are a %s', (size, inUse, severity) => {
  const members = healthy.members.map((each, index) => ({
    ...each,
    quotaBytes: 64 * 2 ** 20,
    dbSizeBytes: size * 2 ** 20,
    inUseBytes: (inUse[index] ?? 0) * 2 ** 20,
  }));
  expect(diagnose({ ...healthy, members }, ['space']).findings).toMatchObject([{ severity }]);
});

test.each([
  ['one member', [0.35, 0.02, 0], {}, ['starved-cpu']],
  [
    'one member, whose disk is slow, too',
    [0.35, 0, 0],
    { syncs: slow },
    ['starved-cpu', 'slow-disk'],
  ],
  ['one member, for a moment', [0.1, 0, 0], {}, []],
  ['a busy host', [0.4, 0.15, 0.2], {}, []],
])('short stalls of %s', (_, shares, ofFirst, found) => {
  const members = healthy.members.map((each, index) => ({
    ...each,
    ...doing({ stalled: shares[index], ...(index === 0 && ofFirst) }),
  }));
  expect(diagnose({ ...healthy, members }).findings).toMatchObject(
    found.map((rule) => ({ rule, member: 'm1' })),
  );
});

test.each([
  [
    ['https://m2:2379', 'http://m2:2378'],
    [{ why: expect.stringContaining('port of m2 may read') }],
  ],
  // It may only announce the wrong scheme.
  [['http://m2:2379'], []],
])('a member that requires certificates, and announces %j', (clientUrls, found) => {
  const state = {
    ...healthy,
    hasAuth: false,
    needsCertificate: true,
    listed: listed.map((each) => (each.name === 'm2' ? { ...each, clientUrls } : each)),
  };
  expect(diagnose(state, ['authentication']).findings).toMatchObject(found);
});

const away = (fromMs: number, toMs: number): Partial<MemberState> => ({
  hasRestarted: false,
  silentMs: toMs - fromMs,
  unreachedMs: toMs - fromMs,
  absentMs: [[fromMs, toMs]],
});

const downFor = (fromMs: number, toMs: number): Partial<MemberState> => ({
  hasRestarted: true,
  activity: undefined,
  downMs: [[fromMs, toMs]],
});
const changing = (...changes: readonly Partial<MemberState>[]): ClusterState => ({
  ...healthy,
  members: healthy.members.map((each, index) => ({ ...each, ...changes[index] })),
});

test.each<[string, Partial<MemberState>[], RegExp[]]>([
  [
    'a majority restarts together',
    [{ leaderlessMs: 8000 }, downFor(0, 10_000), downFor(300, 9000)],
    [/^m2 and m3 restarted at the same time, which leaves the cluster without a quorum$/],
  ],
  [
    'one restarts quickly while another is down',
    [
      { hasRestarted: false },
      downFor(0, 25_000),
      { ...downFor(8000, 8250), refusedMs: [[8000, 8250]] },
    ],
    [/^m2 and m3 restarted at the same time/],
  ],
  [
    'a tunnel refuses for a moment while one is down',
    [
      { hasRestarted: false, refusedMs: [[8010, 8260]] },
      downFor(0, 25_000),
      { ...downFor(8000, 8250), refusedMs: [[8000, 8250]] },
    ],
    [],
  ],
  ['members restart in turn', [downFor(0, 3200), downFor(3000, 6000), downFor(6000, 9000)], []],
  [
    'the network hangs before quick restarts',
    [{ ...downFor(200, 7000), hasRestarted: false }, downFor(0, 7000), downFor(90, 7000)],
    [],
  ],
  [
    'a majority restarts together after that',
    [{ ...downFor(0, 7000), hasRestarted: false }, downFor(9000, 12_000), downFor(9000, 12_000)],
    [/^m2 and m3 restarted at the same time/],
  ],
  [
    'all restart in turn after that',
    [9000, 12_000, 15_000].map((ms) => ({ ...downFor(0, 7000), refusedMs: [[ms, ms + 1000]] })),
    [],
  ],
  [
    'all restart while the network hangs',
    [0, 1, 2].map(() => ({ ...downFor(0, 28_000), hungMs: 28_000, refusedMs: [] })),
    [],
  ],
  [
    'the last restart outlasts the hang',
    [[], [], [[0, 22_000] as [number, number]]].map((refusedMs) => ({
      ...downFor(0, 22_000),
      hungMs: 20_000,
      refusedMs,
    })),
    [],
  ],
  [
    'two refuse connections while the third hangs',
    [
      { ...downFor(4000, 8000), hasRestarted: false },
      ...[1, 2].map(() => ({
        ...downFor(5000, 7500),
        refusedMs: [[5000, 7500] as [number, number]],
      })),
    ],
    [/^m2 and m3 restarted at the same time/],
  ],
  [
    'a tunnel refuses connections before quick restarts',
    [false, true, true].map((hasRestarted) => ({
      ...downFor(0, 4000),
      refusedMs: [[0, 4000]],
      hasRestarted,
    })),
    [],
  ],
  [
    'they have no leader after that',
    [0, 1, 2].map(() => ({
      ...downFor(0, 9000),
      hungMs: 9000,
      refusedMs: [],
      leaderlessMs: 10_000,
    })),
    [/had no leader for 10 s/],
  ],
  [
    'a member refuses connections',
    [{ absentMs: [] }, { ...away(0, 5000), silentMs: 250 }],
    [/^m2 did not answer for 5 s while drill watched$/],
  ],
  ['a tunnel refuses for all', [0, 1, 2].map(() => ({ ...away(0, 9000), silentMs: 250 })), []],
  [
    'members hang in turn',
    [away(0, 7000), away(10_000, 17_000), away(20_000, 27_000)],
    [/^m1 did not answer/, /^m2 did not answer/, /^m3 did not answer/],
  ],
  [
    'one tunnel hangs while the others refuse',
    [away(0, 8000), { ...away(0, 8000), silentMs: 250 }, { ...away(90, 8000), silentMs: 250 }],
    [],
  ],
  [
    'a member restarts, and later the network of this machine hangs',
    [
      {
        ...away(20_000, 27_000),
        hasRestarted: true,
        hungMs: 7000,
        absentMs: [
          [0, 9000],
          [20_000, 27_000],
        ],
      },
      away(20_000, 27_000),
      away(20_000, 27_000),
    ],
    [],
  ],
  [
    'a member hangs, and later the network of this machine, for longer',
    [
      {
        ...away(20_000, 29_000),
        absentMs: [
          [0, 8000],
          [20_000, 29_000],
        ],
      },
      away(20_000, 29_000),
      away(20_000, 29_000),
    ],
    [/^m1 did not answer for 8 s while drill watched$/],
  ],
  ['a member refuses briefly', [{}, { unreachedMs: 4999, hasRestarted: false }], []],
  ['a member refuses while it restarts', [{}, { ...downFor(0, 9000), unreachedMs: 9000 }], []],
  ['a member may have started late', [{}, { unreachedMs: 9000, hasRestarted: undefined }], []],
  ['a learner restarts', [{}, {}, { ...downFor(0, 9000), isLearner: true }], []],
  ['all restart', [downFor(0, 1300), downFor(90, 1300), downFor(95, 1300)], [/m1, m2 and m3/]],
  [
    'a member hangs and restarts',
    [{ silentMs: 250 }, { ...downFor(0, 16_000), silentMs: 15_000, hungMs: 15_000 }],
    [/^m2 did not answer for 15 s/],
  ],
  [
    'members lose each other for a while',
    [{ leaderlessMs: 12_000 }, { leaderlessMs: 13_000 }, { leaderlessMs: 13_000 }],
    [/^m1, m2 and m3 had no leader for 12 s/],
  ],
  ['an election takes two rounds', [{ leaderlessMs: 2000 }, { leaderlessMs: 2000 }], []],
])('the failures if %s', (_, changes, whys) => {
  const { findings } = diagnose(changing(...changes));
  expect(findings.filter(({ severity }) => severity === 'failure')).toMatchObject(
    whys.map((why) => ({ why: expect.stringMatching(why) as string })),
  );
});

test('a member that keeps restarting leaves none that may fail', () => {
  const state = changing({ hasRestarted: true, starts: 3 });
  expect(diagnose(state, ['unhealthy-member']).passed).toEqual([]);
});

test('each member that restarts may hand the leadership over', () => {
  const state = changing(downFor(0, 1000), downFor(5000, 6000), doing({ leaderChanges: 2 }));
  expect(diagnose(state, ['leader-changes']).findings).toEqual([]);
});

test.each<[string, Partial<MemberState>[]]>([
  ['without a watch', names.map(() => ({ activity: undefined }))],
  ['if no member tells them', names.map(() => ({ reaches: undefined }))],
  ['during an upgrade', [{ version: '3.5.35' }]],
])('the links between followers are not vouched for %s', (_, changes) => {
  const { passed } = diagnose(changing(...changes), ['unhealthy-member', 'peer-address']);
  expect(passed[0]?.why).toMatch(/^one member may fail, if the others reach each other/);
  expect(passed[1]?.why).not.toBe('members can connect to each other');
});

test.each([
  [8192, [{ severity: 'failure', why: 'the disk of m2 hung: a sync took more than 8 s' }]],
  [2048, []],
])('a disk with one sync of more than %i ms', (longestSyncMs, findings) => {
  expect(diagnose(changing({}, doing({ longestSyncMs }))).findings).toMatchObject(findings);
});

test.each([
  [4096, 4100, []],
  [4096, 300, [{ why: 'the disk of m2 hung: a sync took more than 4 s' }]],
  [16_384, 4100, [{ why: 'the disk of m2 hung: a sync took more than 16 s' }]],
])(
  'a sync of %i ms on a member that answered nothing for %i ms',
  (longestSyncMs, silentMs, findings) => {
    const state = changing({}, { ...doing({ longestSyncMs }), silentMs });
    expect(diagnose(state).findings).toMatchObject(findings);
  },
);

test.each([
  [4096, [{ severity: 'failure', why: 'the data disk of m2 hung: a commit took more than 4 s' }]],
  [2048, []],
])('a separate data disk with one commit of more than %i ms', (longestCommitMs, findings) => {
  expect(diagnose(changing({}, doing({ longestCommitMs }))).findings).toMatchObject(findings);
});

test.each<[RuleName, Partial<ClusterState>]>([
  ['space', changing({ dbSizeBytes: 8500 }, { quotaBytes: undefined, settings: undefined })],
  ['restarts', changing({ hasRestarted: true }, { hasRestarted: undefined })],
  ['known-flaws', changing({ version: '3.7.0' }, { version: '3.7.99' })],
  [
    'certificates',
    { certificates: [{ whose: 'one', endsAt: '2026-01-20T00:00:00.000Z' }, { whose: 'another' }] },
  ],
])('a warning of %s does not hide what it could not read', (rule, change) => {
  expect(diagnose({ ...healthy, ...change }, [rule])).toMatchObject({
    findings: [{ severity: 'warning' }],
    unseen: [{ rule }],
  });
});

test.each([
  [40, 'slow-disk'],
  [3000, 'defragmentation'],
])('a member that defragments for %i ms and syncs slowly: %s', (defragmentedMs, rule) => {
  const state = changing({}, doing({ defragmentations: 1, defragmentedMs, syncs: slow }));
  expect(diagnose(state).findings).toMatchObject([{ rule }]);
});

test('two followers that each miss somebody miss each other', () => {
  const missing = (third: string) =>
    diagnose(changing({}, { doubts: ['m3-id', third] }, { doubts: ['m2-id', third] })).findings;
  expect(missing('m1-id')).toMatchObject([
    { why: 'm2 and m3 cannot connect to each other: if m1 fails, nobody can write' },
  ]);
  // Unless both may miss one that does not answer.
  expect(missing('m4-id')).toEqual([]);
  // A learner answers.
  const { members } = changing({}, { doubts: ['m3-id', 'm4-id'] }, { doubts: ['m2-id', 'm4-id'] });
  const learner = { ...member('m4'), isLearner: true };
  expect(bridges({ members: [...members, learner] })).toEqual(['m1']);
  // Unless it hung, and so sent as few heartbeats as it got.
  expect(bridges({ members: [...members, { ...learner, silentMs: 23_000 }] })).toEqual([]);
});

test.each<[string, Partial<MemberState>, minutes: number, ClusterState['prefixes'], string[]]>([
  ['Kubernetes', {}, 3, [{ prefix: '/registry/pods/', keys: 1, bytes: 1 }], []],
  ['Kubernetes', {}, 30, [{ prefix: '/registry/pods/', keys: 1, bytes: 1 }], ['warning']],
  ['variables', { commandLine: [] }, 3, [], ['warning']],
  ['variables', { commandLine: [] }, 90, [], ['warning']],
  ['a file', { commandLine: ['--config-file'] }, 3, [], ['warning']],
  ['flags, and perhaps variables', { commandLine: ['--name'] }, 3, [], ['warning']],
  ['flags, and perhaps variables', { commandLine: ['--name'] }, 90, [], ['warning']],
  [
    'a number without its mode',
    { commandLine: ['--auto-compaction-retention=1000'] },
    3,
    [],
    ['warning'],
  ],
  ['settings without a retention', { settings: {} }, 3, [], ['failure']],
  [
    'compactions by a client',
    { ...filling, settings: {}, compactedAtMs: Date.parse(startedAt), inUseBytes: 1.8 * 2 ** 30 },
    3,
    [],
    ['warning'],
  ],
  ['compaction off', { commandLine: ['--auto-compaction-retention=0'] }, 3, [], ['failure']],
])('a database is full in 5 hours, with %s %j after %i minutes', (...given) => {
  const [, changed, minutes, prefixes, severities] = given;
  const young = all({
    quotaBytes: 2 ** 31,
    compactedAtMs: 0,
    startedAtMs: Date.parse(takenAt) - 60_000 * minutes,
    settings: undefined,
    ...doing({ grownBytes: 4.5 * 2 ** 20 }),
    ...changed,
  });
  const { findings } = diagnose({ ...healthy, ...young, prefixes, revision: 900 }, ['growth']);
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
});

test('a new database that is full in minutes is a risk, because a variable may turn on compaction', () => {
  const young = all({
    quotaBytes: 100 * 2 ** 20,
    compactedAtMs: 0,
    startedAtMs: Date.parse(takenAt) - 60_000,
    settings: undefined,
    commandLine: [],
    ...doing({ grownBytes: 4.5 * 2 ** 20 }),
  });
  expect(diagnose({ ...healthy, ...young, revision: 900 }, ['growth']).findings).toMatchObject([
    { severity: 'warning', why: expect.stringContaining('unless a variable') as string },
  ]);
});

test.each([
  [240, 64, 'warning'],
  [32, 8, 'unseen'],
  [240, 2048, 'unseen'],
  [60, 2048, 'passed'],
  [8, 64, 'passed'],
  [-8, 64, 'passed'],
])('%i KiB of growth without compaction, and %i MiB of quota: %s', (kib, quota, expected) => {
  const slowly = all({
    quotaBytes: quota * 2 ** 20,
    compactedAtMs: 0,
    ...doing({ grownBytes: kib * 1024 }),
  });
  const judgement = rules.growth({ ...healthy, ...slowly, revision: 900 });
  expect(
    'problems' in judgement ? judgement.problems[0]?.severity : Object.keys(judgement)[0],
  ).toBe(expected);
});

test.each([
  ['m1', []],
  ['m3', ['failure']],
])('only the leader compacts, and only %s has a retention: %j', (name, severities) => {
  const members = healthy.members.map((each) => ({
    ...each,
    quotaBytes: 2 ** 28,
    compactedAtMs: 0,
    startedAtMs: Date.parse(takenAt) - 60_000,
    commandLine: each.name === name ? ['--auto-compaction-retention=10m'] : [],
    ...doing({ grownBytes: 3 * 2 ** 20 }),
  }));
  const { findings } = diagnose({ ...healthy, members, revision: 900 }, ['growth']);
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
});

test('the growth does not pass for a member that was not watched', () => {
  const state = { ...healthy, ...all(doing({ grownBytes: 0 })) };
  expect(growth(state)).toHaveProperty('passed');
  const members = state.members.map(({ activity, ...each }) =>
    each.name === 'm3' || !activity ? each : { ...each, activity },
  );
  expect(growth({ ...state, members })).toEqual({
    unseen: expect.stringMatching(/^m3: /) as string,
  });
});

test('a compaction during the watch hides the growth', () => {
  const state = { ...healthy, ...all(doing({ grownBytes: -(2 ** 24) })) };
  expect(diagnose(state, ['growth']).unseen).toHaveLength(1);
});

test('a distant follower is only a risk if its command line allows for the distance', () => {
  const members = links({ m1: 2, m2: 2, m3: 150 }).members!.map((each) => ({
    ...each,
    settings: undefined,
    commandLine: ['--election-timeout=2500'],
  }));
  expect(diagnose({ ...healthy, members }).findings).toMatchObject([{ severity: 'warning' }]);
});

test('members that all stall do not pass', () => {
  const { unseen } = diagnose({ ...healthy, ...all(doing({ stalled: 0.4 })) }, ['starved-cpu']);
  expect(unseen[0]?.what).toContain('40% of the time');
});

test('a warning keeps the case of the member that it begins with', () => {
  const finding = { severity: 'warning', why: 'm2 restarted', remedy: 'Read its log' } as const;
  expect(findingText(finding, [])).toBe('m2 restarted. Read its log.');
});

test.each<[string, Partial<MemberState>, string]>([
  [
    'a flag',
    { commandLine: ['--listen-client-urls=https://m2:2379,http://[::1]:2378'] },
    'problems',
  ],
  [
    'a variable',
    { settings: { 'listen-client-urls': 'http://m2:2378,https://m2:2379' } },
    'problems',
  ],
  ['capitals', { settings: { 'listen-client-urls': 'HTTP://m2:2378' } }, 'problems'],
  ['a port for HTTP', { settings: { 'listen-client-http-urls': 'http://m2:2382' } }, 'problems'],
  [
    'a port for HTTP that serves no keys',
    { settings: { 'listen-client-http-urls': 'http://m2:2382', 'enable-grpc-gateway': 'false' } },
    'passed',
  ],
  ['nothing', { settings: { 'listen-client-urls': 'https://m2:2379' } }, 'passed'],
])('a plain port that is not announced, opened by %s', (_, changed, expected) => {
  const state = { ...healthy, ...m2(changed), hasAuth: false, needsCertificate: true };
  expect(rules.authentication(state)).toHaveProperty(expected);
});

test.for([
  ['3.5.35', 'http', [], 'problems'],
  ['3.5.35', 'https', [], 'passed'],
  ['3.6.16', 'http', [], 'passed'],
  ['3.5.35', 'http', ['--listen-peer-urls=https://m2:2380'], 'passed'],
  ['3.5.35', 'https', ['--listen-peer-urls=http://m2:2380'], 'problems'],
  ['3.5.35', 'http', ['--peer-auto-tls'], 'problems'],
] as const)(
  'clients need a certificate, and etcd %s has a peer port with %s, and the flags %j: %s',
  ([version, scheme, commandLine, is]) => {
    const peerUrls = [`${scheme}://m2:2380`];
    const announced = listed.map((each) => (each.name === 'm2' ? { ...each, peerUrls } : each));
    const id = announced.find(({ name }) => name === 'm2')!.id;
    const state = {
      ...healthy,
      ...m2({ id, version, commandLine }),
      listed: announced,
      hasAuth: false,
      needsCertificate: true,
    };
    expect(rules.authentication(state)).toHaveProperty(is);
  },
);

test('authentication does not protect the v2 API', () => {
  const state = { ...healthy, hasAuth: true, needsCertificate: false, withOpenV2: ['m2'] };
  expect(diagnose(state, ['authentication']).findings).toMatchObject([
    { why: expect.stringContaining('the v2 API of m2 answers without a login') as string },
  ]);
  expect(diagnose({ ...state, needsCertificate: true }, ['authentication']).findings).toEqual([]);
  const commandLine = ['etcd', '--listen-client-urls=https://10.0.0.2:2379,http://10.0.0.2:4001'];
  const members = state.members.map((each) => ({ ...each, ...unread, commandLine }));
  expect(
    diagnose({ ...state, members, needsCertificate: true }, ['authentication']).findings,
  ).toMatchObject([{ why: expect.stringContaining('the v2 API of m2') as string }]);
});

test.for([
  ['3.5.35', undefined, 'unseen'],
  ['3.5.35', { 'enable-v2': 'true' }, 'unseen'],
  ['3.5.35', {}, 'passed'],
  ['3.6.16', undefined, 'passed'],
] as const)(
  'with only gRPC on %s and the settings %j, the login is %s',
  ([version, settings, is]) => {
    const members = healthy.members.map((each) => ({
      ...each,
      version,
      settings,
      commandLine: undefined,
    }));
    expect(rules.authentication({ ...healthy, members, hasAuth: true })).toHaveProperty(is);
  },
);

const unread = { settings: undefined, commandLine: [] };
const renewal = (changed: object): Partial<ClusterState> => {
  const valid = { beginsAt: takenAt, endsAt: '2099-01-01', isSigned: true };
  return {
    certificates: [
      { whose: 'the peer certificate of m1', ...valid, beginsAt: startedAt },
      { whose: 'the peer certificate of m2', ...valid, ...changed },
    ],
  };
};
const expiredRoot = { whose: 'the certificate of a root authority', endsAt: startedAt };
test.each<[string, RuleName, Partial<ClusterState>, string]>([
  [
    'the authorities that members trust',
    'certificates',
    renewal({ isSigned: false }),
    'may refuse',
  ],
  [
    '`--peer-client-cert-file`',
    'certificates',
    { ...renewal({ isForServersOnly: true }), ...all(unread) },
    'may refuse',
  ],
  [
    'the root that members trust',
    'certificates',
    { certificates: [{ ...expiredRoot, isCopy: true }] },
    'unless members trust',
  ],
  [
    'the election timeout',
    'slow-network',
    { members: links({ m1: 2, m2: 2, m3: 150 }).members!.map((each) => ({ ...each, ...unread })) },
    'm3 is slow',
  ],
  ['a periodic compaction', 'rewritten-keys', { compactTo: 'none', ...all(unread) }, 'would lose'],
  [
    'the retention',
    'compaction',
    all({ ...unread, compactedAtMs: 0, startedAtMs: longAgo }),
    'unless a variable',
  ],
  [
    'the retention after an idle time',
    'compaction',
    { ...all({ ...unread, compactedAtMs: longAgo, compactedRevision: 2 }), revision: 20_000 },
    'unless a variable or a file sets a retention',
  ],
])('what depends on %s is only a risk if that was not read', (_, rule, change, why) => {
  expect(diagnose({ ...healthy, ...change }, [rule]).findings).toMatchObject([
    { severity: 'warning', why: expect.stringContaining(why) as string },
  ]);
});

test.each([
  [
    'an older transaction',
    { rewrittenAt: 19_990, ...all({ settings: { 'auto-compaction-retention': '1h' } }) },
  ],
  [
    'a retention whose mode was not read',
    { compactTo: 'none', ...all({ ...unread, commandLine: ['--auto-compaction-retention=1000'] }) },
  ],
] as const)('rewritten keys are a risk with %s', (_, change) => {
  expect(diagnose({ ...healthy, ...change }, ['rewritten-keys']).findings).toMatchObject([
    { severity: 'warning', remedy: expect.stringContaining('same keys again') as string },
  ]);
});

test('rewritten keys are a failure if etcd compacts periodically', () => {
  const compacting = all({ settings: { 'auto-compaction-retention': '1h' } });
  const { findings } = diagnose({ ...healthy, ...compacting, compactTo: 'none' }, [
    'rewritten-keys',
  ]);
  expect(findings).toMatchObject([{ severity: 'failure' }]);
});

test.each<[Partial<MemberState>, string]>([
  [{ flags: ['--discovery-endpoints'] }, 'passed'],
  [{ settings: { 'discovery-srv': 'example.com' } }, 'passed'],
  [{ settings: { discovery: '', 'discovery-srv': '' } }, 'problems'],
])('whether members with %j find each other without `--initial-cluster`', (started, expected) => {
  const members = healthy.members.map((each) => ({ ...each, settings: {}, ...started }));
  expect(rules['own-cluster']({ ...healthy, members })).toHaveProperty(expected);
});

test('a date in the name of a member does not make it one of k3s', () => {
  const named = (name: string) => distributionOf({ members: [{ ...healthy.members[0]!, name }] });
  expect(named('etcd-20260301')).toBeUndefined();
  expect(named('etcd-2026a301')?.bundle).toBe('k3s or RKE2');
});

test('a name like those of k3s is not enough if logins or keys speak against it', () => {
  const state = { ...healthy, ...rancher };
  expect(distributionOf(state)?.bundle).toBe('k3s or RKE2');
  expect(distributionOf({ ...state, prefixes: undefined })).toBeUndefined();
  const prefixes = [{ prefix: '/registry/pods/', keys: 1, bytes: 1 }];
  expect(distributionOf({ ...state, prefixes })?.join).toContain('kubeadm');
});

test.each([
  ['3.5.36', '3.4.0', 1],
  ['3.6.17', '3.5.0', 0],
  // The last member of 3.6 may be down for its downgrade, and 3.5 does not tell the target.
  ['', '3.4.0', 0],
])('with m2 on %j, a downgrade to %s is %i failures', (version, downgradesTo, count) => {
  const members = healthy.members.map((each) => ({
    ...each,
    version: each.name === 'm2' ? version : '3.5.36',
  }));
  const { findings } = diagnose({ ...healthy, members, downgradesTo }, ['known-flaws']);
  expect(findings.filter(({ severity }) => severity === 'failure')).toHaveLength(count);
});

test.each([
  ['a wildcard', (n: number) => (n === 2 ? '0.0.0.0' : `10.0.0.${n}`)],
  ['a separate network', (n: number) => `192.168.0.${n}`],
])('%s for clients does not mean that the address of a member has changed', (_, hostOf) => {
  const addressed = listed.map((each, index) => ({
    ...each,
    peerUrls: [`https://10.0.0.${index + 1}:2380`],
    clientUrls: [`https://${hostOf(index + 1)}:2379`],
  }));
  const state = { ...healthy, ...all({ reaches: ['m1-id', 'm3-id'] }), listed: addressed };
  const [finding] = diagnose(state, ['peer-address']).findings;
  expect(finding?.remedy).toContain('no firewall blocks the port');
});

test('a downgrade of which etcd does not tell is not passed', () => {
  const state = { ...healthy, isDowngradeUnknown: true, lacksRoot: true };
  const { passed, unseen } = diagnose(state, ['known-flaws']);
  expect(passed).toEqual([]);
  expect(unseen[0]?.what).toMatch(/downgrade to 3\.4 is still enabled.*role root/);
});

test.each([
  [{ isLearner: true }, 'also stop m2, run `etcdutl defrag --data-dir DIR` there'],
  [{ isLearner: true, version: '3.4.23' }, 'run `etcdctl defrag --data-dir DIR` there'],
  [{ id: undefined, unhealthy: 'no answer' }, 'run `drill diagnose` again once m2 can answer'],
])('the advice for a full database covers a member that `defrag` leaves out: %j', (own, text) => {
  const members = healthy.members.map((each) => ({
    ...each,
    dbSizeBytes: 2 ** 31,
    quotaBytes: 2 ** 31,
    ...(each.name === 'm2' && own),
  }));
  const alarms = [{ memberId: 'm1-id', alarm: 'NOSPACE' as const }];
  const [finding] = diagnose({ ...healthy, members, alarms }, ['active-alarm']).findings;
  expect(finding?.remedy).toContain(text);
});

test('a unit that changed after the start does not tell how a member starts next', () => {
  const settings = { 'initial-cluster-state': 'existing' };
  const withUnitOf = (unitChangedAtMs: number) => {
    const own = { settings, startedAtMs: 60_000, unitChangedAtMs };
    const members = healthy.members.map((each) => ({ ...each, ...own }));
    return diagnose({ ...healthy, members }, ['own-cluster']);
  };
  expect(withUnitOf(61_000)).toMatchObject({ passed: [{ rule: 'own-cluster' }], unseen: [] });
  expect(withUnitOf(90_000)).toMatchObject({ passed: [], unseen: [{ rule: 'own-cluster' }] });
});

test.for([
  ['3.5.35', {}, true, 0],
  ['3.5.35', { 'auto-compaction-mode': 'periodic' }, true, 3600],
  ['3.5.35', {}, false, 3600],
  ['3.5.35', { 'auto-compaction-mode': '' }, false, 0],
  ['3.6.16', {}, true, 3600],
] as const)('a retention of 1 on %s with %j, in a file: %s', ([version, mode, isFile, seconds]) => {
  const settings = { 'auto-compaction-retention': '1', ...mode };
  const own = { version, settings, ...(isFile && { keyTypes: {} }) };
  const state = { ...healthy, members: healthy.members.map((each) => ({ ...each, ...own })) };
  expect(retentionOf(state)).toBe(seconds);
  const told = diagnose(state, ['compaction']).findings.map(({ why }) => why);
  expect(told.join().includes('m1, m2 and m3')).toBe(seconds === 0);
});

test.for([
  ['10', 60_000, false],
  ['10000000', 60_000, true],
  ['10000000', undefined, true],
] as const)('after a compaction by hand, keeping %s revisions', ([retention, agoMs, fills]) => {
  const busy = all({
    quotaBytes: 2 ** 31,
    inUseBytes: 2 ** 30,
    compactedAtMs: agoMs ? Date.parse(takenAt) - agoMs : 0,
    compactedRevision: 9_999_990,
    settings: { 'auto-compaction-retention': retention, 'auto-compaction-mode': 'revision' },
    ...doing({ grownBytes: 2 ** 18, writes: 100 }),
  });
  const { findings } = diagnose({ ...healthy, ...busy, revision: 10_000_001 }, ['growth']);
  expect(findings).toHaveLength(fills ? 1 : 0);
});

test.for([
  [100, 1],
  [1_000_000, 0],
] as const)('of many transactions, %i make a revision', ([revisions, findings]) => {
  const busy = all({
    quotaBytes: 2 ** 31,
    inUseBytes: 2 ** 30,
    compactedAtMs: 0,
    settings: { 'auto-compaction-retention': '10000000', 'auto-compaction-mode': 'revision' },
    ...doing({ grownBytes: 2 ** 18, writes: 1_000_000, revisions }),
  });
  expect(diagnose({ ...healthy, ...busy }, ['growth']).findings).toHaveLength(findings);
});

test.for([
  [2, false],
  [2000, true],
] as const)('with %i revisions meanwhile, those that etcd keeps fit: %s', ([revisions, fits]) => {
  const busy = all({
    quotaBytes: 2 ** 31,
    inUseBytes: 2 ** 20,
    compactedAtMs: Date.parse(takenAt) - 60_000,
    compactedRevision: 1000,
    settings: { 'auto-compaction-retention': '30000', 'auto-compaction-mode': 'revision' },
    ...doing({ grownBytes: 2 ** 18, revisions }),
  });
  const { passed } = diagnose({ ...healthy, ...busy, revision: 31_500 }, ['growth']);
  expect(passed).toHaveLength(fits ? 1 : 0);
});

test('no rule takes a value from a file that etcd has not read yet', () => {
  const { quotaBytes: _, ...untold } = member('m1');
  const withFileOf = (fileChangedAtMs: number) => {
    const own = { settings: { 'quota-backend-bytes': '8000000000' }, startedAtMs: 60_000 };
    return diagnose({ ...healthy, members: [{ ...untold, ...own, fileChangedAtMs }] }, ['space']);
  };
  expect(withFileOf(59_000)).toMatchObject({ passed: [{ rule: 'space' }], unseen: [] });
  expect(withFileOf(90_000)).toMatchObject({ passed: [], unseen: [{ rule: 'space' }] });
});

test('a configuration file that changed after the start does not tell how a member runs', () => {
  const withFileOf = (fileChangedAtMs: number) =>
    diagnose(
      {
        ...healthy,
        members: [{ ...member('m1'), settings: {}, startedAtMs: 60_000, fileChangedAtMs }],
      },
      ['timeouts', 'voters'],
    );
  expect(withFileOf(61_000).passed).toContainEqual(expect.objectContaining({ rule: 'timeouts' }));
  expect(withFileOf(90_000).passed).not.toContainEqual(
    expect.objectContaining({ rule: 'timeouts' }),
  );
  expect(withFileOf(90_000).unseen).toEqual([
    {
      rule: 'timeouts',
      what: 'the settings with which m1 started, because the configuration file seems to have changed since',
    },
  ]);
});

test.each([
  [
    24,
    9,
    'warning',
    /within a day \(2026-01-10\), unless a tool renews it: it is valid for only 24 h/,
  ],
  [24, 5, 'failure', /within a day \(2026-01-10\)$/],
  [90 * 24, 20, 'failure', /within a day \(2026-01-10\)$/],
])('a certificate for %d hours, of which %d are left, is a %s', (hours, left, severity, why) => {
  const hourMs = 3_600_000;
  const endsAt = new Date(Date.parse(takenAt) + left * hourMs).toISOString();
  const certificates = [{ whose: 'the certificate of m1', endsAt, lifetimeMs: hours * hourMs }];
  expect(diagnose({ ...healthy, certificates }, ['certificates']).findings).toMatchObject([
    { severity, why: expect.stringMatching(why) },
  ]);
});

test('advises no restart for an intermediate authority that a tool renews', () => {
  const endsAt = new Date(Date.parse(takenAt) + 80_000_000).toISOString();
  const whose = 'the certificate of an intermediate authority';
  const certificates = [{ whose, endsAt, lifetimeMs: 86_400_000 }];
  expect(diagnose({ ...healthy, certificates }, ['certificates']).findings).toMatchObject([
    { severity: 'warning', remedy: 'Renew it' },
  ]);
});

test.for([
  ['few that wait for a far leader', { sentBytes: 1e7, reads: 35, slowRequests: 35, cores: 0.02 }],
  ['many that wait for a disk', { sentBytes: 8e7, reads: 101, slowRequests: 149, cores: 0.04 }],
  [
    'very many that wait for a far leader',
    { sentBytes: 1e9, slowRequests: 1000, cores: 0.4, roundTripsMs: { 'm1-id': 120 } },
  ],
] as const)('reads are not too large if they are %s', ([, activity]) => {
  const state = { ...healthy, ...m2(doing({ ...activity, writes: 0 })) };
  expect(diagnose(state, ['heavy-requests']).findings).toEqual([]);
});

test('reads that use a processor are too large, however many requests they delay', () => {
  const busy = m2(doing({ sentBytes: 1e9, slowRequests: 5000, cores: 0.4 }));
  expect(diagnose({ ...healthy, ...busy }, ['heavy-requests']).findings).toHaveLength(1);
});

test('a database that shrinks need not have been compacted', () => {
  const state = { ...healthy, ...all(doing({ grownBytes: -(2 ** 20) })) };
  expect(diagnose(state, ['growth']).unseen[0]?.what).not.toContain('was compacted');
});

test.for([
  [0.4, 2048, ['failure'], 0],
  [0.4, 16, [], 1],
  [0.03, 2048, [], 0],
] as const)(
  'a frozen disk: reads wait for %d of the time, and a commit of the leader takes %i ms',
  ([readsStalled, longestCommitMs, severities, unchecked]) => {
    const members = healthy.members.map((each) => ({
      ...each,
      ...doing({ readsStalled, longestCommitMs: each.isLeader ? longestCommitMs : 16 }),
    }));
    const { findings, unseen } = diagnose({ ...healthy, members }, ['slow-disk']);
    expect(findings.map(({ severity }) => severity)).toEqual(severities);
    expect(unseen).toHaveLength(unchecked);
  },
);

test.for([
  [600, ['failure']],
  [300, []],
] as const)('most members are %i ms apart', ([ms, severities]) => {
  const { findings } = diagnose({ ...healthy, ...links({ m1: ms, m2: ms }) }, ['slow-network']);
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
});

test('handshakes make a long distance look longer than it is', () => {
  const members = links({ m1: 600, m2: 600 }).members!.map((each) => ({
    ...each,
    activity: { ...each.activity!, quorumReadMs: each.isLeader ? 200 : 400 },
  }));
  expect(diagnose({ ...healthy, members }, ['slow-network']).findings).toEqual([]);
});

test('large reads are not checked on a busy member with a distant peer', () => {
  const far = { sentBytes: 1e9, slowRequests: 5000, cores: 1, roundTripsMs: { 'm1-id': 120 } };
  expect(diagnose({ ...healthy, ...m2(doing(far)) }, ['heavy-requests']).unseen).toHaveLength(1);
});

test.for([
  [['--auto-compaction-retention=1h'], 0],
  [[], 1],
] as const)('after a restart and an idle time, a batch of writes with %j', ([flags, count]) => {
  const restarted = all({
    settings: undefined,
    commandLine: [...flags],
    compactedRevision: 4,
    compactedAtMs: 0,
    startedAtMs: longAgo,
  });
  const { findings } = diagnose({ ...healthy, ...restarted, revision: 20_000 }, ['compaction']);
  expect(findings).toHaveLength(count);
});

test('a learner with other data is replaced, not promoted', () => {
  const members = healthy.members.map((each) =>
    each.name === 'm2'
      ? { ...each, isLearner: true, differsFrom: ['m1-id', 'm3-id'] }
      : { ...each, differsFrom: ['m2-id'] },
  );
  const { findings } = diagnose({ ...healthy, members }, ['learner', 'different-data']);
  expect(findings).toMatchObject([{ rule: 'different-data', member: 'm2' }]);
});

test.each([
  ['m1', 1],
  ['m2', 0],
])('if %s has just restarted, a compaction that is due leaves %i findings', (name, count) => {
  const restart = { startedAtMs: Date.parse(takenAt) - 10_000, compactedAtMs: 0 };
  const members = compactedEvery('8m', 6).members!.map((each) =>
    each.name === name ? { ...each, ...restart } : each,
  );
  const state = { ...fullSoon, members, prefixes: fewKeys };
  expect(diagnose(state, ['growth']).findings).toHaveLength(count);
});

test.each([
  [1, 'warning'],
  [40, 'failure'],
])('a compaction %i minutes ago that kept far less than the retention: %s', (ago, severity) => {
  const members = compactedEvery('1h', ago).members!.map((each) => ({
    ...each,
    startedAtMs: 1,
    compactedRevision: healthy.revision - 9,
  }));
  expect(diagnose({ ...fullSoon, members }, ['growth']).findings).toMatchObject([{ severity }]);
});

test.each([
  [20_000, 1],
  [20, 0],
])(
  '1.5 MB of growth with %i new leases, and regular compactions: %i findings',
  (newLeases, count) => {
    const members = compactedEvery('1m', 0.5).members!.map((each) => ({
      ...each,
      ...doing({ grownBytes: 1_500_000, newLeases }),
    }));
    const { findings } = diagnose({ ...fullSoon, members }, ['growth']);
    expect(findings.map(({ why }) => why.includes('leases per second'))).toEqual(
      Array(count).fill(true),
    );
  },
);

test.each([
  [['/registry/pods/', 'comp'], 0],
  [['/registry/pods/'], 1],
])(
  'Kubernetes with the keys %j, and a retention of etcd that is too long: %i findings',
  (keys, count) => {
    const prefixes = keys.map((prefix) => ({ prefix, keys: 1, bytes: 1 }));
    const state = { ...fullSoon, ...compactedEvery('20m', 4), prefixes };
    expect(diagnose(state, ['growth']).findings).toHaveLength(count);
  },
);

test.each([
  [280, 'failure'],
  [600, 'warning'],
])('API servers that have not compacted yet, %i s before the quota: %s', (seconds, severity) => {
  const { members, ...rest } = { ...fullSoon, ...compactedEvery('20m', 4) };
  const state = {
    ...rest,
    prefixes: [{ prefix: '/registry/pods/', keys: 1, bytes: 1 }],
    members: members.map((each) => {
      const perSecond = each.activity!.grownBytes / each.activity!.seconds;
      const used = each.inUseBytes ?? each.dbSizeBytes;
      return { ...each, quotaBytes: used + seconds * perSecond };
    }),
  };
  expect(diagnose(state, ['growth']).findings).toMatchObject([{ severity }]);
});

test.each([
  ['8h', 4, 0, true],
  ['8h', 40, 0, false],
  ['8h', 4, 1e9, false],
  ['', 40, 0, false],
])(
  'API servers that once compacted, a retention of %j, %i minutes after a compaction, %i more revisions: passes is %s',
  (retention, minutesAgo, more, passes) => {
    const members = compactedEvery(retention, minutesAgo).members!.map((each) => ({
      ...each,
      inUseBytes: 2 ** 20,
      compactedRevision: healthy.revision - 9,
      activity: { ...each.activity!, revisions: 100 },
    }));
    const prefixes = ['/registry/pods/', 'comp'].map((prefix) => ({ prefix, keys: 1, bytes: 1 }));
    const state = { ...fullSoon, members, prefixes, revision: healthy.revision + more };
    expect('passed' in growth(state)).toBe(passes);
  },
);

test.for([
  [{ slowRequests: 169, cores: 0.87 }, 1],
  [{ slowRequests: 169, cores: 0.02 }, 0],
  [{ slowRequests: 4, cores: 0.87 }, 0],
] as const)('reads with small answers may be large: %j', ([activity, unchecked]) => {
  const sorted = m2(doing({ sentBytes: 67_000, reads: 174, writes: 0, ...activity }));
  const { findings, unseen } = diagnose({ ...healthy, ...sorted }, ['heavy-requests']);
  expect([findings.length, unseen.length]).toEqual([0, unchecked]);
});

test.for([
  [1415, 'do not sync'],
  [0, 'write too little'],
] as const)('%d writes without a sync leave the disks unchecked: %s', ([applied, why]) => {
  const unsynced = all(doing({ applied, syncs: { count: 0, p50Ms: 0, p99Ms: 0 } }));
  expect(diagnose({ ...healthy, ...unsynced }, ['slow-disk']).unseen[0]?.what).toContain(why);
});

test('a learner that has not started does not vote', () => {
  const waiting = [...listed, { ...listed[0]!, id: 'm4-id', name: '', isLearner: true }];
  const { passed } = diagnose({ ...healthy, listed: waiting }, ['learner']);
  expect(passed).toMatchObject([{ why: 'all started members vote' }]);
});

test.for([
  [0.022, 0.016, 0, 1],
  [0.085, 0.079, 0, 1],
  [0.06, 0.016, 1, 0],
] as const)(
  'a few slow reads of a large key, with %d cores (others: %d)',
  ([cores, others, failures, unchecked]) => {
    const polled = doing({ sentBytes: 3e7, reads: 69, writes: 0, slowRequests: 8, cores });
    const members = healthy.members.map((each) => ({
      ...each,
      ...(each.name === 'm2' ? polled : doing({ cores: others })),
    }));
    const { findings, unseen } = diagnose({ ...healthy, members }, ['heavy-requests']);
    expect([findings.length, unseen.length]).toEqual([failures, unchecked]);
  },
);

test.for([
  [['m1'], 0],
  [names, 0],
  [[], 1],
] as const)('followers miss heartbeats, and %j send them less often', ([slower, cuts]) => {
  const members = cutFollowers.members!.map((each) => ({
    ...each,
    ...(slower.some((name) => name === each.name) && { commandLine: ['--raft-read-timeout=14s'] }),
  }));
  const { findings, passed } = diagnose({ ...healthy, members }, ['peer-address']);
  expect([findings.length, passed.length]).toEqual([cuts, 0]);
});

test('a member that was down for a while has no wrong address', () => {
  const members = healthy.members.map((each) =>
    each.name === 'm2'
      ? { ...each, hasRestarted: true }
      : { ...each, reaches: each.reaches?.filter((id) => id !== 'm2-id') },
  );
  const { findings, unseen } = diagnose({ ...healthy, members }, ['peer-address']);
  expect([findings.length, unseen.length]).toEqual([0, 1]);
});

test.for([
  [['--auto-compaction-retention=1h'], 0, 1],
  [['--auto-compaction-retention=1h'], 0.02, 0],
  [[], 0, 0],
] as const)(
  'a compacted database has room for some days, with %j and a share of %d new keys',
  ([flags, newKeys, passes]) => {
    const compacted = all({
      ...doing({ grownBytes: 2 ** 19, newKeys }),
      commandLine: [...flags],
      quotaBytes: 2 ** 31,
      settings: undefined,
      compactedAtMs: Date.parse(takenAt) - 60_000,
    });
    const { passed, unseen } = diagnose({ ...healthy, ...compacted }, ['growth']);
    expect([passed.length, unseen.length]).toEqual([passes, 1 - passes]);
  },
);

test.for([
  [169, 'reads of many keys'],
  [0, 'Raise its CPU limit'],
] as const)('a busy member answers late, and %d requests are slow', ([slowRequests, remedy]) => {
  const late = m2(doing({ slowRequests, cores: 0.87, answers: slow }));
  expect(diagnose({ ...healthy, ...late }, ['starved-cpu']).findings[0]?.remedy).toContain(remedy);
});

test.for([
  ['2s', { sentBytes: 2e9, slowRequests: 0, cores: 0.4 }, 'unseen'],
  ['2s', { sentBytes: 2e9, slowRequests: 9, cores: 0.4 }, 'found'],
  ['2s', { slowRequests: 0 }, 'passed'],
  ['100ms', { sentBytes: 2e9, slowRequests: 0, cores: 0.4 }, 'passed'],
  ['5ms', { sentBytes: 2e9, slowRequests: 749, cores: 0.4 }, 'unseen'],
  ['5000000', { sentBytes: 2e9, slowRequests: 749, cores: 0.4 }, 'unseen'],
  ['100000us', { sentBytes: 2e9, slowRequests: 749, cores: 0.4 }, 'found'],
  ['100000000', { sentBytes: 2e9, slowRequests: 0, cores: 0.4 }, 'passed'],
] as const)('requests count as slow from %s on, and a member has %j', ([limit, activity, is]) => {
  const own = m2({ ...doing(activity), commandLine: [`--warning-apply-duration=${limit}`] });
  const { findings, unseen } = diagnose({ ...healthy, ...own }, ['heavy-requests']);
  expect(findings.length > 0 ? 'found' : unseen.length > 0 ? 'unseen' : 'passed').toBe(is);
});

test.for([
  [{ settings: undefined }, 1],
  [{ settings: {} }, 0],
] as const)('a variable may hide that large reads are slow, with %j', ([known, count]) => {
  const own = m2({ ...doing({ sentBytes: 2e9, slowRequests: 0, cores: 0.1 }), ...known });
  expect(diagnose({ ...healthy, ...own }, ['heavy-requests']).unseen).toHaveLength(count);
});

test.each([
  [5500, { unseen: expect.stringContaining('or its machine stood still') }],
  [1000, { problems: [{ why: expect.stringContaining('hung') }] }],
])('a sync of 4 s while drill itself stood still for %i ms', (blindMs, judgement) => {
  const state = changing({}, { ...doing({ longestSyncMs: 4096 }), blindMs });
  expect(rules['slow-disk'](state)).toMatchObject(judgement);
});

test.each([{ hidesFiles: true }, { settings: undefined }])(
  'the files of a member with %j do not pass',
  (changed) => {
    expect(rules['data-files']({ ...healthy, ...m2(changed) })).toEqual({
      unseen: expect.stringContaining('the files of m2, '),
    });
  },
);

const stalling = doing({ syncs: { count: 400, p50Ms: 5, p99Ms: 1500 } });
const throttledLearner = { ...doing({ throttled: 0.3 }), isLearner: true };

test.each<[Partial<MemberState>[], RegExp]>([
  [[doing({ longestSyncMs: 8192 }), stalling], /^the disk of m1 hung/],
  [[{}, doing({ ...stalling.activity, longestSyncMs: 8192 })], /^the disk of m2 hung/],
  [[{}, stalling, stalling, { isLearner: true }], /^the disks of most members stall/],
  [
    [doing({ answers: { count: 100, p50Ms: 200, p99Ms: 400 } }), {}, {}, throttledLearner],
    /^m1 probably lacks/,
  ],
  [[doing({ stalled: 0.5 }), {}, {}, throttledLearner], /^m1 stalls/],
])('a warning or a learner hides no failure: %#', (changes, why) => {
  const members = [...names, 'm4']
    .slice(0, Math.max(3, changes.length))
    .map((name, nth) => ({ ...member(name), ...changes[nth] }));
  const { findings } = diagnose({ ...healthy, members }, ['slow-disk', 'starved-cpu']);
  expect(findings.filter(({ severity }) => severity === 'failure')).toMatchObject([
    { why: expect.stringMatching(why) as string },
  ]);
});

test('a member alone at its site does not hide that the links between all sites are slow', () => {
  const sites = Object.entries({ m1: 'a', m2: 'a', m3: 'b', m4: 'b', m5: 'c' });
  const members = sites.map(([name, site]) => {
    const trips = sites.map(([to, other]) => [`${to}-id`, site === other ? 2 : 600] as const);
    return {
      ...member(name),
      ...doing({ roundTripsMs: Object.fromEntries(trips), quorumReadMs: 620 }),
    };
  });
  expect(diagnose({ ...healthy, members }, ['slow-network']).findings[0]).toMatchObject({
    severity: 'failure',
    why: expect.stringMatching(/^the network between the members is slow/) as string,
  });
});

test.each([2, 60])(
  'two members behind a slow link are a risk, with %i ms between the others',
  (nearMs) => {
    const four = ['m1', 'm2', 'm3', 'm4'];
    const members = four.map((name, nth) => {
      const trips = four.map(
        (to, other) =>
          [`${to}-id`, nth < 2 !== other < 2 ? 600 : nth + other === 1 ? nearMs : 2] as const,
      );
      const activity = { roundTripsMs: Object.fromEntries(trips), quorumReadMs: nth < 2 ? 3 : 620 };
      return { ...member(name), ...doing(activity), isLearner: name === 'm4' };
    });
    expect(diagnose({ ...healthy, members }, ['slow-network']).findings).toMatchObject([
      {
        severity: 'warning',
        why: expect.stringMatching(/^the network to m3 and m4 is slow/) as string,
      },
    ]);
  },
);

test.each(['m3', 'm1'])('%s without CPU time has no slow network', (name) => {
  const { members = [] } = links({ [name]: 600 });
  const starved = members.map((each) => ({
    ...each,
    ...doing({
      ...each.activity,
      throttled: each.name === name ? 0.95 : 0,
      quorumReadMs: [each.name, 'm1'].includes(name) ? 900 : 3,
    }),
  }));
  expect(diagnose({ ...healthy, members: starved }, ['slow-network']).findings).toEqual([]);
});

test.each([
  [5, 4],
  [25, 0],
])('beside a disk that syncs in %d ms, %d of those that need 60 ms are slow', (ms, found) => {
  const five = [...names, 'm4', 'm5'];
  const members = five.map((name) => ({
    ...member(name),
    ...doing({ syncs: { count: 1000, p50Ms: name === 'm5' ? ms : 60, p99Ms: 90 } }),
  }));
  expect(diagnose({ ...healthy, members }, ['slow-disk']).findings).toHaveLength(found);
});

test.each([
  ['http://localhost:2380', []],
  ['http://10.0.0.1:2380', ['tls']],
])('a single member with the peer address %s', (url, found) => {
  const alone = listed.slice(0, 1).map((each) => ({ ...each, peerUrls: [url] }));
  const { findings } = diagnose({ ...healthy, listed: alone }, ['tls']);
  expect(findings.map(({ rule }) => rule)).toEqual(found);
});

test('a peer certificate may have been renewed since a start of which the time is unknown', () => {
  const certificates = [
    {
      whose: 'the peer certificate of m2',
      beginsAt: startedAt,
      endsAt: '2099-01-01T00:00:00.000Z',
    },
  ];
  const unseenIn = (state: ClusterState) =>
    diagnose({ ...state, certificates }, ['certificates']).unseen[0]?.what ?? '';
  expect(unseenIn(changing({}, { startedAtMs: undefined }))).toContain('were renewed since');
  expect(unseenIn(healthy)).not.toContain('were renewed since');
});

test('a far member that loses a leader who stays is cut off', () => {
  const { members = [] } = links({ m1: 2, m2: 60, m3: 2 });
  const flapping = members.map((each) =>
    each.name === 'm2' ? { ...each, leaderlessMs: 2800 } : each,
  );
  const { findings } = diagnose({ ...healthy, members: flapping }, ['slow-network']);
  expect(findings).toMatchObject([{ severity: 'failure', member: 'm2' }]);
});

test('an outage of the first watch counts after a second one', () => {
  const m3 = { ...member('m3'), silentMs: 100 };
  expect(withFirstWatch(m3, { silentMs: 10_000 })).toMatchObject({ silentMs: 10_000 });
  // A member that starts may take its time.
  const restarted = withFirstWatch(m3, { silentMs: 10_000, hasRestarted: true, starts: 3 });
  expect(restarted).toMatchObject({ silentMs: 100, hasRestarted: true, starts: 3 });
  const hung = withFirstWatch(m3, doing({ longestSyncMs: 8192, writes: 1 }));
  expect(hung.activity).toEqual({ ...idle, longestSyncMs: 8192 });
  expect(withFirstWatch(m3, { unreachedMs: 9000, hasRestarted: false }).unreachedMs).toBe(9000);
  expect(withFirstWatch(m3, { unreachedMs: 9000 }).unreachedMs).toBeUndefined();
  expect(withFirstWatch(m3)).toMatchObject(m3);
});

test('a data disk that hangs until just after the watch has timed no commit', () => {
  const waiting = doing({ readsStalled: 0.96 });
  const found = (more: Partial<MemberState>) =>
    diagnose(changing({}, {}, { ...waiting, ...more }), ['slow-disk']).findings;
  expect(found({ heldStatus: true })).toMatchObject([{ severity: 'failure', member: 'm3' }]);
  expect(found({})).toEqual([]);
});

test('etcd 3.4, which reports no time of a compaction, awaits its first one like later releases', () => {
  const commandLine = ['--auto-compaction-mode=periodic', '--auto-compaction-retention=30m'];
  const young = { settings: undefined, commandLine, compactedAtMs: undefined };
  const roomIn = (compactedRevision: number) =>
    firstRoom({ ...healthy, ...all({ ...young, compactedRevision }) });
  expect([roomIn(-1), roomIn(5)]).toEqual([expect.closeTo(1800, -1), Infinity]);
});

test('a busy etcd 3.4 with a retention that has compacted is not about to fill up', () => {
  const settings = { 'auto-compaction-mode': 'periodic', 'auto-compaction-retention': '5m' };
  const old = { settings, compactedAtMs: undefined, compactedRevision: 5, quotaBytes: 200_000_000 };
  const state = { ...healthy, ...all({ ...old, ...doing({ grownBytes: 4_000_000 }) }) };
  expect(diagnose(state, ['compaction', 'growth']).findings).toEqual([]);
  // Leases look the same on 3.3.
  const members = state.members.map((each) => ({ ...each, version: '3.3.25' }));
  expect(growth({ ...state, members })).toEqual({
    unseen: expect.stringContaining('leases') as string,
  });
});

const firstOf = (rule: keyof typeof rules, change: Partial<ClusterState>) =>
  diagnose({ ...healthy, ...change }, [rule]).findings[0];

test.each([
  [1, /^Find the client that adds them, .*\. Only a compaction frees deleted keys\. Start all/],
  [0, /^Start all members/],
])('without compaction, %i of each write adds a key', (newKeys, remedy) => {
  const adding = all({ ...filling, compactedAtMs: 0, ...doing({ grownBytes: 2 ** 25, newKeys }) });
  expect(firstOf('growth', { ...adding, revision: 900 })?.remedy).toMatch(remedy);
});

test.each([
  [2065, 'in about 6 days: it gains 52 leases per second'],
  [500, undefined],
])('%i new leases are the smaller part of the growth', (newLeases, why) => {
  const members = compactedEvery('1h', 30).members!.map((each) => ({
    ...each,
    inUseBytes: 2 ** 20,
    ...doing({ grownBytes: 550_000, newLeases }),
  }));
  expect(firstOf('growth', { members })?.why).toEqual(why && expect.stringContaining(why));
});

test.each([
  [10, 'unless a job compacts it again'],
  [30, 'and nothing is compacted'],
])('the last compaction was %i hours ago, and etcd has no retention', (hours, clause) => {
  const compactedAtMs = Date.parse(takenAt) - hours * 3_600_000;
  const change = all({ ...growing, startedAtMs: longAgo, compactedAtMs });
  expect(firstOf('growth', change)?.why).toContain(clause);
  expect(firstOf('compaction', change)?.why.includes('unless a job')).toBe(hours === 10);
});

test('API servers that compact are not blamed for a burst of writes', () => {
  const change = { ...compactedEvery('', 0.1), prefixes: rancher.prefixes };
  const members = change.members!.map((each) => ({ ...each, inUseBytes: 1.9 * 2 ** 30 }));
  expect(firstOf('growth', { ...change, members })?.remedy).toMatch(/^Find the client that writes/);
});

test.each([
  [1_000_000, 'warning'],
  [40_000, 'failure'],
])('compaction was just turned on, with %i revisions', (revision, severity) => {
  const members = compactedEvery('1h', 0).members!.map((each) => ({
    ...each,
    compactedAtMs: 0,
    inUseBytes: 1.5 * 2 ** 30,
    ...doing({ grownBytes: 193 * 1024 * 40, revisions: 1000 }),
  }));
  expect(firstOf('growth', { members, revision })?.severity).toBe(severity);
});

test.each([
  [5000, 'warning', /quorum if it had 2 voters then$/],
  [500, 'failure', /quorum$/],
])('one of 3 voters leaves before %i ms, and another restarts at 1 s', (untilMs, severity, why) => {
  const members = [member('m1'), { ...member('m2'), ...downFor(1000, 3000) }];
  const change = { members, listed: listed.slice(0, 2), firstWatch: { voters: 3, untilMs } };
  expect(firstOf('unhealthy-member', change)).toMatchObject({
    severity,
    why: expect.stringMatching(why) as string,
  });
});

test('no forecast rests on a compaction whose time 3.4 does not tell', () => {
  const members = bySomeRevision.members!.map((each) => ({ ...each, compactedRevision: 5000 }));
  expect(growth({ ...fullSoon, members, prefixes: rancher.prefixes })).toEqual({
    unseen: 'when etcd last compacted',
  });
});

const changed3 = (...changes: readonly Partial<Activity>[]): Partial<ClusterState> => ({
  members: healthy.members.map((each, index) => ({ ...each, ...doing(changes[index] ?? {}) })),
});

test('a stall that makes a few of many small reads slow is not blamed on them', () => {
  const polled = { sentBytes: 2.2e8, reads: 3800, slowRequests: 7, cores: 0.15 };
  const { findings } = diagnose({
    ...healthy,
    ...changed3({}, { ...polled, longestSyncMs: 4096 }),
  });
  expect(findings.map(({ why }) => why)).toEqual([
    'the disk of m2 hung: a sync took more than 4 s',
  ]);
});

test.each([
  [{ longestCommitMs: 8192 }, 0],
  [{ longestSyncMs: 8192 }, 1],
])('the leader has %j: %i commands move the leadership', (hang, count) => {
  expect(firstOf('slow-disk', changed3(hang))?.commands).toHaveLength(count);
});

test('the leadership does not move to a member whose disk hung, which is named, too', () => {
  const hung = { longestCommitMs: 8192, syncs: { ...quick, p50Ms: 1 } };
  const { findings } = diagnose({ ...healthy, ...changed3({ syncs: slow }, hung) }, ['slow-disk']);
  expect(findings).toMatchObject([
    { member: 'm1', commands: [expect.stringContaining('m3-id')] },
    { member: 'm2' },
  ]);
});

test('timeouts are not to be fitted to a member that lacks CPU time', () => {
  const far = { roundTripsMs: { 'm1-id': 130, 'm2-id': 130, 'm3-id': 130 } };
  const near = { roundTripsMs: { ...idle.roundTripsMs, 'm2-id': 130 } };
  const state = { ...healthy, ...changed3(near, { ...far, throttled: 0.9, answers: slow }, near) };
  expect(diagnose(state).findings.map(({ rule }) => rule)).toEqual(['starved-cpu']);
});

test('large reads among many small ones are named if they fill the processor', () => {
  const storm = { sentBytes: 2e9, reads: 12_000, slowRequests: 300, cores: 1.2, stalled: 0.3 };
  const { findings } = diagnose({ ...healthy, ...changed3({}, storm) });
  expect(findings.map(({ rule }) => rule)).toEqual(['heavy-requests']);
});

test('no job is expected in the minutes before a database is full', () => {
  expect(firstOf('growth', compactedEvery('', 120))?.severity).toBe('failure');
});

test('timeouts are not to be fitted to a member that starts', () => {
  const members = links({ m2: 180 }).members!.map((each) =>
    each.name === 'm2' ? { ...each, activity: undefined, hasRestarted: true } : each,
  );
  const { findings } = diagnose({ ...healthy, members }, ['timeouts', 'slow-network']);
  expect(findings).toEqual([]);
});

test('the space that a mass deletion takes is no growth', () => {
  const deleting = all({
    ...filling,
    compactedAtMs: 0,
    ...doing({ grownBytes: 2 ** 25, lostKeys: 300_000 }),
  });
  expect(growth({ ...healthy, ...deleting, revision: 900 })).toHaveProperty('unseen');
});

test.each([
  [1000, 0],
  [500, 1],
])('a follower syncs 5 times, and executes %i of 1000 entries: %i findings', (applied, count) => {
  const change = changed3(
    { applied: 1000 },
    { applied, syncs: { ...quick, count: 5 } },
    { applied: 1000 },
  );
  expect(diagnose({ ...healthy, ...change }, ['unhealthy-member']).findings).toHaveLength(count);
});

test('a member with other data is not to be stopped while another one is cut off', () => {
  const members = [
    { ...member('m1'), isLeader: false, unhealthy: 'no leader', differsFrom: ['m3-id'] },
    { ...member('m2'), isLeader: true, differsFrom: ['m3-id'] },
    { ...member('m3'), differsFrom: ['m1-id', 'm2-id'] },
  ];
  const { remedy, commands = [] } = firstOf('different-data', { members }) ?? {};
  expect(remedy).toContain('But first repair m1: without m3, the cluster has no quorum now');
  expect(commands.join()).not.toContain('10.0.0.1');
});

test('the members do not differ while the replacement of a corrupt one has yet to start', () => {
  const members = healthy.members.slice(0, 2).map((each) => ({ ...each, hash: 7 }));
  const alarms = [{ alarm: 'CORRUPT', memberId: 'm3-id' }] as ClusterState['alarms'];
  const waiting = [...listed.slice(0, 2), { ...joining, isLearner: false }];
  expect(firstOf('active-alarm', { members, alarms, listed: waiting })?.why).toContain(
    'all members have the same data',
  );
});

test('with cut links, two of five members may fail only if the others reach each other', () => {
  const five = [...names, 'm4', 'm5'];
  const isCut = (...ends: string[]) => ['m3,m5', 'm4,m5'].includes(ends.toSorted().join());
  const members = five.map((name) => ({
    ...member(name),
    reaches: five
      .filter((other) => other !== name && !isCut(name, other))
      .map((other) => `${other}-id`),
  }));
  expect(rules['unhealthy-member']({ ...healthy, members, listed: undefined })).toEqual({
    passed: '2 members may fail, if the others reach each other: 5 voters, all healthy',
  });
});

test('a member that is down still shares the host of its address', () => {
  const own = listed.map((each, i) => ({
    ...each,
    peerUrls: [`https://10.0.0.${i < 2 ? 1 : 3}:2380`],
  }));
  const members = healthy.members.map((each) =>
    each.name === 'm2' ? each : { ...each, host: `host-${each.name}` },
  );
  expect(firstOf('shared-host', { members, listed: own })?.why).toMatch(/^m1 and m2 /);
});

test('a few deletions do not explain much growth', () => {
  const writing = all({
    ...filling,
    compactedAtMs: 0,
    ...doing({ grownBytes: 2 ** 25, lostKeys: 25 }),
  });
  expect(growth({ ...healthy, ...writing, revision: 900 })).toHaveProperty('problems');
});

test('a busy member is not blamed for small reads that waited', () => {
  const busy = { sentBytes: 2e8, reads: 200_000, slowRequests: 2500, cores: 0.7 };
  expect(firstOf('heavy-requests', changed3({}, busy))).toBeUndefined();
});

test('the restart of one member does not hide the slow network of another', () => {
  const members = links({ m1: 2, m2: 200 }).members!.map((each) =>
    each.name === 'm3' ? { ...each, activity: undefined, hasRestarted: true } : each,
  );
  expect(firstOf('slow-network', { members })).toMatchObject({ member: 'm2', severity: 'failure' });
});

test('no member is to be replaced if the quorum was lost during the watch', () => {
  const members = healthy.members.map((each) =>
    each.name === 'm1'
      ? { ...each, isLeader: false, unhealthy: 'no leader' }
      : { ...each, id: undefined, listedId: each.id, unhealthy: 'refused' },
  );
  const { findings } = diagnose({ ...healthy, members }, ['unhealthy-member']);
  expect(findings[1]).toMatchObject({
    remedy: expect.stringContaining('without a quorum'),
    commands: [],
  });
});

const noSpace = [{ alarm: 'NOSPACE', memberId: 'm1-id' }] as ClusterState['alarms'];

test.each([
  [9800, /^It is compacted already. If a defragmentation leaves it full, .* or leases .* delete/],
  [900, /First free space/],
])('a full database is compacted to the end, and uses %i of 10,000 bytes', (inUseBytes, remedy) => {
  const full = all({ dbSizeBytes: 9900, inUseBytes, compactedRevision: healthy.revision });
  const found = firstOf('active-alarm', { ...full, alarms: noSpace });
  expect(found?.remedy).toMatch(remedy);
  expect(found?.commands?.[0]).toContain('defrag');
});

test('with a login, each member gets its own command to defragment', () => {
  const full = { ...all({ dbSizeBytes: 9900 }), alarms: noSpace, login: ['--user', 'root'] };
  const { commands = [] } = firstOf('active-alarm', full) ?? {};
  expect(commands.filter((each) => each.includes(' defrag '))).toHaveLength(3);
});

test('does not offer to promote an unreachable learner', () => {
  const members = healthy.members.map((each) =>
    each.name === 'm2'
      ? { ...each, isLearner: true }
      : { ...each, reaches: each.reaches!.filter((id) => id !== 'm2-id') },
  );
  expect(firstOf('learner', { members })).toBeUndefined();
  expect(firstOf('peer-address', { members })?.member).toBe('m2');
});

test('keys that were deleted from a full database are to be compacted', () => {
  const full = all({
    dbSizeBytes: 9900,
    inUseBytes: 9800,
    compactedRevision: healthy.revision - 1,
  });
  expect(firstOf('active-alarm', { ...full, alarms: noSpace })?.commands?.[0]).toContain('compact');
});

test.each([
  [90, 0],
  [285, 1],
])('a learner has %i of 289 entries: %i commands promote it', (index, count) => {
  const members = healthy.members.map((each) => ({
    ...each,
    ...doing({ applied: 264 }),
    ...(each.name === 'm2' ? { isLearner: true, raftIndex: index } : { raftIndex: 289 }),
  }));
  expect(firstOf('learner', { members })?.commands ?? []).toHaveLength(count);
  expect('passed' in rules['slow-disk']({ ...healthy, members })).toBe(count === 1);
});

test.each([
  [false, 'problems'],
  [true, 'unseen'],
])('two followers miss heartbeats, and the third member restarted: %s', (hasRestarted, result) => {
  const members = cutFollowers.members!.map((each) =>
    each.name === 'm1' ? { ...each, hasRestarted } : each,
  );
  expect(Object.keys(rules['peer-address']({ ...healthy, members }))).toEqual([result]);
});

test('without a quorum, a member with other data is not to be stopped yet', () => {
  const members = healthy.members.map((each) => ({
    ...each,
    isLeader: false,
    unhealthy: 'no leader',
    differsFrom: each.name === 'm3' ? ['m1-id', 'm2-id'] : ['m3-id'],
  }));
  expect(firstOf('different-data', { members })?.remedy).toContain(
    'stop it, but only once the cluster has a quorum',
  );
});

test.each([
  [
    'that filled within its retention',
    {
      compactedAtMs: 0,
      settings: { 'auto-compaction-mode': 'periodic', 'auto-compaction-retention': '5m' },
    },
    /shorten `--auto-compaction-retention`/,
  ],
  [
    'whose quota is unknown',
    { quotaBytes: undefined, settings: undefined },
    /well below it, only end the alarm/,
  ],
  [
    'that far exceeds a lowered quota',
    { dbSizeBytes: 40_000, inUseBytes: 15_000 },
    /First free space/,
  ],
])('a full database %s', (_, changed, remedy) => {
  const full = all({ dbSizeBytes: 9900, inUseBytes: 9800, ...changed });
  const found = firstOf('active-alarm', { ...full, alarms: noSpace });
  expect(found?.remedy).toMatch(remedy);
  expect(found?.commands?.[0]).toContain(' compact ');
});

test('users and leases that etcd hid are named beside values that cannot be compared', () => {
  const members = healthy.members.map((each, at) => ({
    ...each,
    hash: undefined,
    version: at === 0 ? '3.6.16' : each.version,
    hidesUsersOrLeases: true,
  }));
  const state = { ...healthy, members };
  expect(
    uncheckedFacts(state, '3.7.4').find(({ name }) => name === 'different-data'),
  ).toMatchObject({
    what: expect.stringMatching(/users and leases of m1.*same values/),
    isUsual: false,
  });
});

test('without metrics, a watch shows that a full database is compacted already', () => {
  const full = all({ dbSizeBytes: 9900, inUseBytes: 9800 });
  const found = firstOf('active-alarm', {
    ...full,
    alarms: noSpace,
    compactedUpTo: healthy.revision,
  });
  expect(found?.remedy).toMatch(/^It is compacted already/);
});

const refusingM3 = {
  ...member('m3'),
  id: undefined,
  version: '',
  unhealthy: 'ECONNREFUSED',
  compactedAtMs: undefined,
  clockAheadMs: undefined,
  reaches: undefined,
};

test('without metrics, a member that does not answer may still run', () => {
  const others = ['m1', 'm2'].map((name) => ({
    ...member(name),
    reaches: undefined,
    compactedAtMs: undefined,
    peers: [],
  }));
  const state = { ...healthy, members: [...others, refusingM3] };
  expect(diagnose(state, ['known-flaws']).unseen).toMatchObject([{ what: 'the release of m3' }]);
  expect(firstOf('unhealthy-member', state)).toMatchObject({
    why: expect.stringContaining('or drill cannot reach it from here'),
    remedy: expect.stringMatching(/^If it runs, name it in `--endpoints`/),
  });
});

test.each(['space', 'clocks', 'known-flaws', 'peer-address'] as const)(
  '%s does not pass for a member that runs out of reach',
  (rule) => {
    const others = ['m1', 'm2'].map((name) => ({ ...member(name), peers: ['m3-id'] }));
    const { unseen } = diagnose({ ...healthy, members: [...others, refusingM3] }, [rule]);
    expect(unseen).toMatchObject([{ rule, what: expect.stringContaining('m3') }]);
  },
);

test('a member without metrics may be one that connects', () => {
  const reaches = { m1: ['m3-id'], m2: ['m3-id'], m3: undefined };
  const members = Object.entries(reaches).map(([name, ids]) => ({ ...member(name), reaches: ids }));
  const { findings } = diagnose({ ...healthy, members }, ['peer-address']);
  expect(findings.map(({ why }) => why)).toEqual([expect.stringContaining('m1 and m2')]);
});

const retaining = (retention: string) => ({
  'auto-compaction-mode': 'periodic',
  'auto-compaction-retention': retention,
});

test.each<[string, Partial<Activity>, string]>([
  ['the same keys', {}, 'passed'],
  ['many new keys', { newKeys: 0.1, gainedKeys: 40 }, 'problems'],
  ['one more job in a queue', { newKeys: 0.003, gainedKeys: 1 }, 'unseen'],
  ['growth across a compaction', { hasCompacted: true }, 'unseen'],
])('20 minutes of room, frequent compactions and %s', (_, changed, result) => {
  const members = all({
    quotaBytes: 2 ** 25,
    compactedAtMs: Date.parse(takenAt) - 5000,
    settings: retaining('25s'),
    ...doing({ grownBytes: 2 ** 20, ...changed }),
  });
  expect(growth({ ...healthy, ...members })).toHaveProperty(result);
});

test.each([
  [0, 'unseen'],
  [0.2, 'unseen'],
  [0.8, 'problems'],
])('growth at %d times its mean rate in a part of the watch: %s', (share, result) => {
  const grownBytes = 2 ** 22;
  const activity = doing({
    grownBytes,
    slowestGrowth: (share * grownBytes) / idle.seconds,
    newLeases: 50_000,
  });
  const members = all({ ...growing, compactedAtMs: 0, settings: retaining('24h'), ...activity });
  expect(growth({ ...healthy, ...members })).toHaveProperty(result);
});

test.for([
  [1, 1],
  [25, 0],
] as const)(
  'answers 35 ms late over a way of %i ms give %i findings about CPU',
  ([wayMs, length]) => {
    const answers = { ...slow, p50Ms: 35 };
    const state = { ...healthy, ...m2(doing({ answers, wayMs })) };
    const { findings, unseen } = diagnose(state, ['starved-cpu']);
    expect([findings.length, unseen.length]).toEqual([length, 1 - length]);
  },
);

test.for([
  [0, ['m2 had no leader for 11 s while drill watched, and accepted no writes meanwhile']],
  [1000, []],
] as const)(
  'short times without a leader add up unless the others had none for %i ms',
  ([leaderlessMs, whys]) => {
    const members = healthy.members.map((each) => ({
      ...each,
      ...(each.name === 'm2' ? { leaderlessMs: 3000, allLeaderlessMs: 11_000 } : { leaderlessMs }),
    }));
    const { findings } = diagnose({ ...healthy, members }, ['unhealthy-member']);
    expect(findings.map(({ why }) => why)).toEqual(whys);
  },
);

test.for([
  [0.45, 0],
  [0.03, 1],
] as const)(
  'if reads wait for %d of the time, the network passes %i times',
  ([readsStalled, passes]) => {
    const { passed } = diagnose({ ...healthy, ...all(doing({ readsStalled })) }, ['slow-network']);
    expect(passed).toHaveLength(passes);
  },
);

test.for([
  [0.3, 0.02, ['m2']],
  [0.1, 0.02, []],
  [0.3, 0.2, []],
] as const)(
  'with %d of its answers late, and %d of the others, %j lack CPU time',
  ([late, usual, named]) => {
    const state = { ...healthy, ...changed3({ late: usual }, { late }, { late: usual }) };
    expect(diagnose(state, ['starved-cpu']).findings.map((each) => each.member)).toEqual(named);
  },
);

test.for([
  [104, 'starved-cpu'],
  [25, 'slow-disk'],
] as const)(
  'a member that seems far, answers after %i ms and syncs slowly has a %s',
  ([p50Ms, rule]) => {
    const late = doing({ wayMs: 38, answers: { ...slow, p50Ms }, syncs: slow });
    expect(diagnose({ ...healthy, ...m2(late) }).findings.map((each) => each.rule)).toEqual([rule]);
  },
);

test('a far member whose disk is like the others does not lack CPU time', () => {
  const syncs = { ...slow, p50Ms: 24 };
  const far = { syncs, wayMs: 60, answers: syncs };
  const state = { ...healthy, ...changed3({ syncs }, far, { syncs }) };
  expect(diagnose(state, ['starved-cpu']).findings).toEqual([]);
});

test.for([
  [{ slowSyncing: 0.5 }, ['failure']],
  [{ slowSyncing: 0.1 }, []],
  [{ slowSyncing: 0.5, stalled: 0.5 }, []],
] as const)('a leader whose disk is mostly fast, with %j, has %j', ([atTimes, severities]) => {
  const { findings } = diagnose({ ...healthy, ...changed3(atTimes) }, ['slow-disk']);
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
});

test.for([
  [0.15, 1],
  [0.05, 0],
] as const)(
  'late answers beside stalls for %d of the time give %i findings',
  ([stalled, count]) => {
    const state = { ...healthy, ...changed3({}, { late: 0.17, stalled }) };
    expect(diagnose(state, ['starved-cpu']).findings).toHaveLength(count);
  },
);

test('syncs that are slow at times do not hide slow commits', () => {
  const commits = { ...slow, p50Ms: 300 };
  const others = { commits: quick };
  const state = { ...healthy, ...changed3(others, { slowSyncing: 0.7, commits }, others) };
  expect(diagnose(state, ['slow-disk']).findings[0]?.severity).toBe('failure');
});

test('late answers of all members leave their CPU time unchecked', () => {
  const { findings, unseen } = diagnose({ ...healthy, ...all(doing({ late: 0.3 })) }, [
    'starved-cpu',
  ]);
  expect([findings.length, unseen.length]).toEqual([0, 1]);
});

test.for([
  [all(doing({ slowSyncing: 0.4 })), ['disks of most members were slow for about 40%']],
  [all(doing({ slowSyncing: 0.1 })), []],
  [m2(doing({ commits: quick, slowCommitting: 0.4 })), ['data disk of m2 was slow for about 40%']],
  [
    m2(doing({ commits: quick, slowCommitting: 0.4, slowSyncing: 0.4 })),
    ['the disk of m2 was slow'],
  ],
] as const)('disks that are slow for a part of the watch, case %#', ([changed, said]) => {
  const members =
    changed.members?.map((each) => ({
      ...each,
      activity: { ...idle, commits: quick, ...each.activity },
    })) ?? [];
  const { findings } = diagnose({ ...healthy, members }, ['slow-disk']);
  expect(findings.map(({ why }) => why)).toEqual(
    said.map((text) => expect.stringContaining(text) as string),
  );
});

test('a jittery way to all members makes none of them stall', () => {
  const usual = { late: 0.6, stalled: 0.06 };
  const state = { ...healthy, ...changed3(usual, usual, { late: 0.52, stalled: 0.13 }) };
  expect(diagnose(state, ['starved-cpu']).findings).toEqual([]);
});

test('slow syncs of members that all answer late are not blamed on their disks', () => {
  const state = { ...healthy, ...all(doing({ late: 0.6, slowSyncing: 0.32 })) };
  const { findings, unseen } = diagnose(state, ['slow-disk']);
  expect([findings.length, unseen.length]).toEqual([0, 1]);
});

test.for([
  [0.4, 1],
  [0.1, 0],
])(
  'data disks that are all slow for %d of the watch: %d unchecked',
  ([slowCommitting = 0, count]) => {
    const { unseen } = diagnose({ ...healthy, ...all(doing({ slowCommitting })) }, ['slow-disk']);
    expect(unseen.length).toBe(count);
  },
);

test.for([
  [384, 1],
  [3, 0],
])('a few commits of %d ms: %d unchecked', ([p50Ms = 0, count]) => {
  const few = m2(doing({ commits: { count: 9, p50Ms, p99Ms: 500 } }));
  expect(diagnose({ ...healthy, ...few }, ['slow-disk']).unseen.length).toBe(count);
});

test('the files of a member whose unit has changed do not pass', () => {
  expect(rules['data-files']({ ...healthy, ...m2({ nextStart: 'other' }) })).toEqual({
    unseen: expect.stringContaining('with which m2 would start again'),
  });
});

test('names the member whose data was not compared', () => {
  expect(rules['different-data']({ ...healthy, ...m2({ differsFrom: undefined }) })).toEqual({
    unseen: 'the data of m2',
  });
});

test.for(['own-cluster', 'timeouts', 'data-files'] as const)(
  '%s names a member whose settings are unread',
  (id) => {
    const members = healthy.members.map((each, index) => ({
      ...each,
      settings: index === 1 ? undefined : {},
    }));
    expect(rules[id]({ ...healthy, members })).toEqual({
      unseen: expect.stringMatching(/^the \w+ of m2, which drill could not read$/),
    });
  },
);

test.for<[Partial<ClusterState>, RegExp]>([
  [
    { lacksRoot: true },
    /could not compare the data of the members\. Run this again as a user with/,
  ],
  [
    { members: names.map((name, hash) => ({ ...member(name), hash })) },
    /have different data\. Compare/,
  ],
  [m2({ differsFrom: ['m1'] }), /have different data\. Compare/],
])('with the alarm CORRUPT, says that members differ only if it saw that: %#', ([change, said]) => {
  const state: ClusterState = {
    ...healthy,
    alarms: [{ memberId: '0', alarm: 'CORRUPT' }],
    ...change,
  };
  const [finding] = diagnose(state, ['active-alarm']).findings;
  expect(`${finding?.why}. ${finding?.remedy}`).toMatch(said);
});

test.for([
  ['3.5.16', /so is a learner whose address was changed$/],
  ['3.5.36', /^all members vote$/],
] as const)('what a list without learners shows in %s', ([version, said]) => {
  expect(diagnose({ ...healthy, ...all({ version }) }, ['learner']).passed[0]?.why).toMatch(said);
});

test('names the role that it needs to compare users and leases', () => {
  const state = { ...healthy, ...all({ hidesUsersOrLeases: true }), lacksRoot: true };
  expect(diagnose(state, ['different-data']).unseen[0]?.what).toContain(
    'm3, which need the role root',
  );
});

/** Members in groups with equal data. The first member leads. */
function inGroups(...groups: readonly (readonly string[])[]): ClusterState {
  const members = groups.flatMap((group) =>
    group.map((name) => ({
      ...member(name),
      hash: 7,
      differsFrom: groups.flat().flatMap((other) => (group.includes(other) ? [] : `${other}-id`)),
    })),
  );
  const infos = members.map(({ name }) => ({
    ...listed[0]!,
    name,
    id: `${name}-id`,
    peerUrls: [`https://${name}:2380`],
  }));
  return { ...healthy, members, listed: infos };
}

test.for([
  ['different-data', []],
  ['active-alarm', [{ memberId: '0', alarm: 'CORRUPT' }]],
] as const)(
  '%s moves the leadership before it replaces members that would copy it',
  ([rule, alarms]) => {
    const commandsOf = (...groups: string[][]) =>
      diagnose({ ...inGroups(...groups), alarms }, [rule]).findings[0]?.commands?.join('\n');
    expect(commandsOf(['m2', 'm1'], ['m3', 'm4', 'm5'])).toMatch(
      /move-leader m3-id --endpoints 10\.0\.0\.1:2379\n.*remove m2-id[^]*remove m1-id/,
    );
    expect(commandsOf(['m1', 'm2', 'm3'], ['m4', 'm5'])).not.toContain('move-leader');
    expect(commandsOf(['m1'], ['m2', 'm3'])).toMatch(
      /^(?![^]*move-leader).*snapshot save m1\.db[^]*remove m1-id/,
    );
  },
);

test.for([
  [[['m1'], ['m2']], false],
  [[['m1', 'm3', 'm4'], ['m2']], true],
] as const)('with the data of %j, a member that is down may be replaced: %s', ([groups, mayBe]) => {
  const state = inGroups(...groups);
  const down = { ...member('m9'), id: undefined, unhealthy: 'down', differsFrom: undefined };
  const info = { ...listed[0]!, name: 'm9', id: 'm9-id', peerUrls: ['https://m9:2380'] };
  const [finding] = diagnose(
    { ...state, members: [...state.members, down], listed: [...(state.listed ?? []), info] },
    ['unhealthy-member'],
  ).findings;
  expect(finding?.remedy.includes('not before the others agree')).toBe(!mayBe);
  expect(finding?.commands).toHaveLength(mayBe ? 2 : 0);
});

test('members with one hash but different revisions are no majority', () => {
  const state = inGroups(['m1'], ['m2'], ['m3']);
  const members = state.members.map((each) => ({ ...each, hash: each.name === 'm3' ? 8 : 7 }));
  const alarms = [{ memberId: '0', alarm: 'CORRUPT' }] as const;
  const [finding] = diagnose({ ...state, members, alarms }, ['active-alarm']).findings;
  expect(finding?.why).toMatch(/the members have different data$/);
});

test('no command ends the alarm CORRUPT before the data is repaired', () => {
  const alarms = (['NOSPACE', 'CORRUPT'] as const).map((alarm) => ({ memberId: '0', alarm }));
  const { findings } = diagnose({ ...inGroups(['m1'], ['m2'], ['m3']), alarms }, ['active-alarm']);
  expect(findings.map(({ why }) => /CORRUPT|NOSPACE/.exec(why)?.[0])).toEqual([
    'CORRUPT',
    'NOSPACE',
  ]);
  expect(findings.flatMap(({ commands = [] }) => commands).join()).not.toContain('disarm');
});

test('a learner is promoted at the leader', () => {
  const members = names.map((name) => ({
    ...member(name),
    isLeader: name === 'm2',
    isLearner: name === 'm3',
  }));
  expect(diagnose({ ...healthy, members }, ['learner']).findings[0]?.commands).toEqual([
    'etcdctl member promote m3-id --endpoints 10.0.0.2:2379',
  ]);
});

test('a removed member keeps its data, and returns without costing the quorum', () => {
  const [finding] = diagnose({ ...healthy, strangers: ['10.0.0.4:2379'] }, ['stranger']).findings;
  expect(finding?.remedy).toMatch(/first copy its data directory.* empty data/);
  expect(finding?.commands).toEqual([expect.stringContaining('--peer-urls=URL --learner')]);
});

test('half of the voters are no majority', () => {
  const [finding] = diagnose(inGroups(['m1', 'm2'], ['m3', 'm4']), ['different-data']).findings;
  expect(finding?.remedy).toContain('choose one file');
});

test('a removed member of etcd 3.3 does not return as a learner', () => {
  const state = { ...healthy, ...all({ version: '3.3.25' }), strangers: ['10.0.0.4:2379'] };
  const [finding] = diagnose(state, ['stranger']).findings;
  expect(finding?.commands).toEqual([expect.stringContaining('--peer-urls=URL --endpoints')]);
});

test.for([
  [4999, {}, 3],
  [5000, {}, 2],
  [5000, { quorumReadMs: 250 }, 3],
] as const)(
  'a long round trip to a member that hung for %i ms, with %j, leaves %i links',
  ([silentMs, reads, left]) => {
    const one = doing({ roundTripsMs: { 'm2-id': 250, 'm3-id': 1 }, quorumReadMs: 45 });
    const hung = {
      ...doing({ roundTripsMs: { 'm1-id': 250, 'm3-id': 1 }, ...reads }),
      silentMs,
    };
    const state = changing(one, hung, doing({ roundTripsMs: {} }));
    expect(linksIn(state)).toHaveLength(left);
    expect(JSON.stringify(diagnose(state, ['timeouts']))).not.toContain('fit round trips');
  },
);

test('outages of the first watch keep their times', () => {
  const later = { ...member('m1'), ...away(50_000, 57_000) };
  expect(withFirstWatch(later, away(0, 7000)).absentMs).toEqual([
    [0, 7000],
    [50_000, 57_000],
  ]);
});

test.for([
  [4999, false],
  [5000, true],
] as const)('after a hang of %i ms, the timeouts are not checked: %s', ([silentMs, isSkipped]) => {
  const near = doing({ roundTripsMs: { 'm1-id': 1, 'm2-id': 1, 'm3-id': 1 } });
  const result = diagnose(changing(near, { ...near, silentMs }, near), ['timeouts']);
  expect(JSON.stringify(result.unseen).includes('answered late or restarted')).toBe(isSkipped);
});

test.for([
  [{ blindMs: 0 }, 'restarts interrupted'],
  [{ compactedAtMs: undefined }, 'needs metrics'],
] as const)('a rolling restart of members with %j: %s', ([metrics, reason]) => {
  const state = changing(
    ...[0, 9000, 18_000].map((ms) => ({ ...downFor(ms, ms + 1000), ...metrics })),
  );
  expect(JSON.stringify(diagnose(state, ['slow-network']).unseen)).toContain(reason);
});

test('a hang of the leader does not hide a follower whose reads show that it is far', () => {
  const leader = { ...doing({ roundTripsMs: { 'm2-id': 250 }, quorumReadMs: 2 }), silentMs: 6000 };
  const far = doing({ roundTripsMs: { 'm1-id': 250 }, quorumReadMs: 250 });
  expect(linksIn(changing(leader, far))).toContainEqual({ ends: ['m1', 'm2'], ms: 250 });
});

test.for([
  [0.04, 226, []],
  [0.3, 4300, []],
  [0.4, 226, ['heavy-requests']],
] as const)(
  'a few slow reads among large ones, at %d cores for %i: %j',
  ([cores, reads, found]) => {
    const polled = {
      sentBytes: 3.1e5 * reads,
      reads,
      writes: 0,
      slowRequests: Math.ceil(reads / 50),
      cores: idle.cores + cores,
    };
    const { findings } = diagnose({ ...healthy, ...changed3({}, polled) }, ['heavy-requests']);
    expect(findings.map(({ rule }) => rule)).toEqual(found);
  },
);

test.for([
  ['25s', 'passed'],
  ['1h', 'unseen'],
] as const)('no growth across a compaction, with a retention of %s: %s', ([retention, result]) => {
  const members = all({
    quotaBytes: 2 ** 31,
    compactedAtMs: Date.parse(takenAt) - 5000,
    settings: retaining(retention),
    ...doing({ grownBytes: 0, hasCompacted: true }),
  });
  expect(growth({ ...healthy, ...members })).toHaveProperty(result);
});

test('an import that has ended is no reason to discard the history', () => {
  const activity = doing({ grownBytes: 2 ** 27, slowestGrowth: 2000 });
  const members = all({ ...growing, compactedAtMs: 0, settings: retaining('1h'), ...activity });
  expect(diagnose({ ...healthy, ...members }, ['growth']).findings).toMatchObject([
    { severity: 'warning', remedy: expect.stringMatching(/^That is the mean.* single import/) },
  ]);
});

test('does not say that the leader stayed in a watch that it dropped', () => {
  const state = { ...healthy, ...all(doing({ leaderChanges: 0 })) };
  const firstWatch = { voters: 3, untilMs: 1 };
  expect([leaderChanges(state), leaderChanges({ ...state, firstWatch })]).toEqual([
    { passed: 'the leader stayed' },
    {
      passed:
        'the leader stayed in the second watch; the first is not counted, because the member list changed',
    },
  ]);
});

test('two changes of the member list are not blamed on missing metrics', () => {
  const members = all({ activity: undefined, compactedAtMs: 0 });
  const state = { ...healthy, ...members, firstWatch: { voters: 3, untilMs: 1 } };
  expect(growth(state)).toEqual({ unseen: expect.stringContaining('the member list changed') });
});

test('gives each member that is not checked its own reason', () => {
  const sending = doing({ sentBytes: 1e9, slowRequests: 0 });
  const state = changing({ ...sending, settings: undefined }, downFor(0, 900), {
    activity: undefined,
  });
  expect(rules['heavy-requests'](state)).toEqual({
    unseen: expect.stringMatching(/^m1: sends much [^;]*; m2: restarted; m3: no metrics /),
  });
});

test('does not call the growth across compactions that between them', () => {
  const members = all({
    quotaBytes: 2 ** 31,
    compactedAtMs: Date.parse(takenAt) - 5000,
    settings: retaining('20s'),
    ...doing({ grownBytes: 0, hasCompacted: true }),
  });
  expect(growth({ ...healthy, ...members })).toEqual({
    passed: 'it grows by 0 B per second across compactions',
  });
});

test('restarts of the first watch excuse no elections of the second', () => {
  const elected = doing({ leaderChanges: 2 });
  const restarted = { ...elected, hasRestarted: true };
  const state = changing(elected, restarted, restarted);
  expect(leaderChanges(state)).toHaveProperty('passed');
  expect(leaderChanges({ ...state, firstWatch: { voters: 3, untilMs: 1 } })).toMatchObject({
    problems: [{ severity: 'failure' }],
  });
});

test('a learner is not promoted while voters have different data', () => {
  const state = changing({ differsFrom: ['m2'] }, { differsFrom: ['m1'] }, { isLearner: true });
  const [finding] = diagnose(state, ['learner']).findings;
  expect([finding?.remedy, finding?.commands]).toEqual([
    expect.stringMatching(/^Do not promote it\. Remove it/),
    undefined,
  ]);
});

test('a voter that is down may settle which data is right', () => {
  const state = inGroups(['m1'], ['m2']);
  const down = { ...member('m9'), id: undefined, unhealthy: 'down', differsFrom: undefined };
  const remedyOf = (members: ClusterState['members']) =>
    diagnose({ ...state, members }, ['different-data']).findings[0]?.remedy;
  expect(remedyOf([...state.members, down])).toContain('once m9 can answer');
  expect(remedyOf(state.members)).toContain('. Save the data of each');
});

test.for([
  [-1, true],
  [7, false],
  [undefined, false],
] as const)(
  'a full etcd 3.4, compacted to %s, was never compacted: %s',
  ([compactedRevision, isNever]) => {
    const full = {
      compactedAtMs: undefined,
      compactedRevision,
      quotaBytes: 1000,
      dbSizeBytes: 1000,
    };
    const alarms = [{ memberId: 'm1-id', alarm: 'NOSPACE' }] as const;
    const [finding] = diagnose({ ...healthy, ...all(full), alarms }, ['active-alarm']).findings;
    expect(finding?.remedy.startsWith('Nothing was compacted')).toBe(isNever);
  },
);

test.for([true, undefined] as const)(
  'if the user lacks root (%s), a deletion may be needless',
  (lacksRoot) => {
    const state = { ...healthy, ...all({ version: '3.7.3' }), compactTo: undefined, lacksRoot };
    expect(freeSpace(state).how.includes('again as root')).toBe(lacksRoot === true);
  },
);

test('a time without a leader names its member only if it is one', () => {
  const lost = { leaderlessMs: 9000 };
  const namedIn = (state: ClusterState) =>
    diagnose(state, ['unhealthy-member']).findings.map((finding) => finding.member);
  expect(namedIn(changing({}, lost))).toEqual(['m2']);
  expect(namedIn(changing({}, lost, lost))).toEqual([undefined]);
});

test('a learner is not promoted during the alarm CORRUPT', () => {
  const alarms = [{ memberId: '0', alarm: 'CORRUPT' }] as const;
  const state = { ...changing({}, {}, { isLearner: true }), alarms };
  expect(diagnose(state, ['learner']).findings[0]?.remedy).toMatch(/^Do not promote it\./);
});

test('the advised backup is not of the member whose data differs', () => {
  const members = healthy.members.map((each) => ({
    ...each,
    differsFrom: each.name === 'm1' ? ['m2-id', 'm3-id'] : ['m1-id'],
  }));
  const state = { ...healthy, members, clusterFile: 'c.yaml', backupAt: null };
  expect(diagnose(state, ['backup']).findings[0]?.commands).toEqual([
    'drill backup --to backups --endpoints 10.0.0.2:2379',
  ]);
});

test('NOSPACE names the only full member, whose free pages need no compaction', () => {
  const alarms = [{ memberId: 'm2-id', alarm: 'NOSPACE' }] as const;
  const state = { ...healthy, ...m2({ dbSizeBytes: 10_000 }), alarms };
  const [found] = diagnose(state, ['active-alarm']).findings;
  expect(found?.why).toContain('the database of m2 is full');
  expect(found?.commands?.[0]).toMatch(/^etcdctl defrag /);
});

test.for([
  [['m1', 'm3'], true],
  [['m1'], true],
  [['m3'], false],
] as const)('expired peer certificates of %j may explain a silent member: %s', ([old, does]) => {
  const certificates = old.map((name) => ({
    whose: `the peer certificate of ${name}`,
    endsAt: startedAt,
  }));
  const hangs = m2({ id: undefined, isReached: true, unhealthy: 'no answer' });
  const [found] = diagnose({ ...healthy, ...hangs, certificates }, ['unhealthy-member']).findings;
  expect(/Whatever the cause, .* expired peer/.test(found?.why ?? '')).toBe(does);
  expect(found?.remedy).toContain(does ? 'diagnose again' : 'If it hangs');
});

test('a unit that was edited to force a new cluster fails', () => {
  expect(diagnose({ ...healthy, ...m2({ isForcedNext: true }) }).findings).toMatchObject([
    { rule: 'own-cluster', severity: 'failure', member: 'm2' },
  ]);
});

test('does not wait for a fourth voter if the other three all differ', () => {
  const members = [
    ...healthy.members.map((each) => ({
      ...each,
      differsFrom: names.map((name) => `${name}-id`).filter((id) => id !== each.id),
    })),
    { ...member('m4'), id: undefined, differsFrom: undefined },
  ];
  const [found] = diagnose({ ...healthy, listed: undefined, members }, ['different-data']).findings;
  expect(found?.remedy).toContain('Save the data of each');
});

test('a backup that the user may not read is not checked', () => {
  expect(backupRule({ ...healthy, isBackupUnread: true })).toEqual({
    unseen: expect.stringContaining('this user may not read it'),
  });
});

test('without its settings, only syncs show that a member does not run with `--unsafe-no-fsync`', () => {
  const judge = (changed: Partial<MemberState>) =>
    rules['no-fsync']({ ...healthy, ...m2(changed) });
  const unsynced = doing({ syncs: { ...quick, count: 2 } });
  expect(judge({ settings: undefined })).toHaveProperty('passed');
  expect(judge({ settings: { 'unsafe-no-fsync': 'false' }, ...unsynced })).toHaveProperty('passed');
  expect(judge({ settings: undefined, ...unsynced })).toHaveProperty('unseen');
  expect(judge({ settings: undefined, activity: undefined })).toHaveProperty('unseen');
  expect(judge({ settings: { 'unsafe-no-fsync': '1' } })).toHaveProperty('problems');
});

test('lost keys are a failure until all members have restarted', () => {
  const lost = { ...healthy, backupFinds: { takenAt, lostKeys: 2 } };
  const restarted = { startedAtMs: Date.parse(takenAt) + 1 };
  expect(firstOf('stored-data', { ...lost, ...m2(restarted) })).toMatchObject({
    severity: 'failure',
    why: expect.stringMatching(/lacks 2 keys .* ends the member/),
  });
  expect(firstOf('stored-data', { ...lost, ...all(restarted) })?.severity).toBe('warning');
});

test.for([
  { backupFinds: undefined },
  { backupAt: null },
  { backupAt: '2026-01-08T00:00:00.000Z' },
])('stored data is not checked without a recent backup: %j', (changed) =>
  expect(rules['stored-data']({ ...healthy, ...changed })).toHaveProperty('unseen'),
);

test('a backup has the keys of the v2 API if they are stored in v3', () => {
  const emulating = all({ commandLine: ['--experimental-enable-v2v3'] });
  expect(rules.backup({ ...healthy, ...emulating, v2Keys: 'some' })).toHaveProperty('passed');
  const empty = all({ commandLine: ['--experimental-enable-v2v3='] });
  expect(rules.backup({ ...healthy, ...empty, v2Keys: 'some' })).toHaveProperty('problems');
  const one = m2({ commandLine: ['--experimental-enable-v2v3'] });
  expect(rules.backup({ ...healthy, ...one, v2Keys: 'some' })).toHaveProperty('problems');
});

test.for([
  [{ endsAt: startedAt }, 'has expired'],
  [{ isUnusable: true }, 'cannot be loaded'],
  [{ isForClientsOnly: true }, 'is for clients only'],
  [{ isForServersOnly: true, beginsAt: takenAt }, undefined],
  [{ endsAt: startedAt, isAutomatic: true }, undefined],
  [{ endsAt: new Date(Date.parse(takenAt) + 60_000).toISOString() }, undefined],
] as const)('a peer certificate with %j is refused: %s', ([flaw, why]) => {
  const certificates = [{ whose: 'the peer certificate of m2', ...flaw }];
  expect(refusedPeers({ ...healthy, ...m2({ settings: undefined }), certificates })).toMatchObject(
    why ? [{ why: expect.stringContaining(why) }] : [],
  );
});

test.for([
  [{ isOfPeers: true }, 1],
  [{ isOfPeers: true, isCopy: true }, 0],
  [{}, 0],
] as const)('peers refuse an expired authority with %j: %i', ([authority, length]) => {
  const certificates = [
    { whose: 'the peer certificate of m2' },
    { whose: 'the certificate of an intermediate authority', endsAt: startedAt, ...authority },
  ];
  expect(refusedPeers({ ...healthy, certificates })).toHaveLength(length);
});

test.for([
  [[], ['m2'], 1],
  [['--peer-skip-client-san-verification'], ['m2'], 0],
  [['--peer-skip-client-san-verification'], ['m2', 'm3'], 2],
])('with %j, peers refuse %j for a wrong address: %i', (row) => {
  const [flags, misnamed, length] = row as [string[], string[], number];
  const certificates = names.map((name) => ({
    whose: `the peer certificate of ${name}`,
    ...(misnamed.includes(name) && { onlyFor: 'other.invalid' }),
  }));
  expect(refusedPeers({ ...healthy, ...all({ flags }), certificates })).toHaveLength(length);
});

test('warns of keys whose lease the newest backup lacks', () => {
  const state = { ...healthy, backupFinds: { takenAt, orphanedKeys: 1 } };
  expect(rules['stored-data'](state)).toMatchObject({
    problems: [{ why: expect.stringContaining('lacks the lease of 1 key') }],
  });
});

const beforeStart = new Date(Date.parse(startedAt) - 1000).toISOString();
const ofPeers = { endsAt: beforeStart, isOfPeers: true };

const signed = { isSigned: true };

test.for<[string, object, Partial<ClusterState>, object, 'failure' | 'warning']>([
  ['before all members started', ofPeers, {}, {}, 'warning'],
  ['on the way to `--cacert`', ofPeers, {}, signed, 'failure'],
  [
    'in `--cacert`',
    { ...ofPeers, whose: 'the certificate of the authority' },
    {},
    signed,
    'warning',
  ],
  ['while one member ran', ofPeers, m2({ startedAtMs: 0 }), {}, 'failure'],
  ['before a member became unhealthy', ofPeers, m2({ unhealthy: 'no leader' }), {}, 'failure'],
  ['before it came with a renewal', ofPeers, {}, { beginsAt: takenAt }, 'failure'],
  ['and only clients need it', { endsAt: beforeStart }, {}, {}, 'failure'],
])('an authority ended %s', ([, authority, changed, peer, severity]) => {
  const certificates = [
    ...healthy.members.map(({ name }) => ({
      whose: `the peer certificate of ${name}`,
      endsAt: '2099-01-01',
      ...peer,
    })),
    { whose: 'the certificate of an intermediate authority', ...authority },
  ];
  const state = { ...healthy, ...changed, certificates };
  const { findings, unseen } = diagnose(state, ['certificates']);
  expect(findings).toMatchObject([{ severity }]);
  expect(JSON.stringify(unseen).includes('one in a chain has expired')).toBe(
    severity === 'warning',
  );
  expect(refusedPeers(state)).toHaveLength('isOfPeers' in authority ? 1 : 0);
});

test.each(['1m30s', '90000ms', '90000000us', '90000000µs', '90000000000ns'])(
  'reads the retention %s',
  (text) => {
    const flagged = all({
      settings: undefined,
      commandLine: [`--auto-compaction-retention=${text}`],
    });
    expect(retentionOf({ ...healthy, ...flagged })).toBeCloseTo(90);
  },
);

test('values are not compared while etcd compacts an empty keyspace', () => {
  const hashedWith = (more: object) =>
    whyUnhashable({ ...healthy, ...all({ differsFrom: [], ...more }) });
  expect(hashedWith(emptied)).toContain('without any key');
  expect(hashedWith({ notHashed: 'permission denied' })).toBeUndefined();
});

test.for([
  [['m1'], true],
  [['m2', 'm3'], false],
  [[], false],
] as const)(
  'without the settings of %j, a cut of m2 and m3 may be a timeout: %s',
  ([hidden, isNamed]) => {
    const members = cutFollowers.members!.map((each) => ({
      ...each,
      settings: hidden.some((name) => name === each.name) ? undefined : {},
    }));
    const [found] = diagnose({ ...healthy, members }, ['peer-address']).findings;
    expect(found?.remedy.includes('--raft-read-timeout')).toBe(isNamed);
  },
);

test.each([
  [1, 'warning'],
  [29.5, 'failure'],
])(
  '%d days after a start, a compaction of rewritten keys after 30 days is a %s',
  (days, severity) => {
    const settings = { 'auto-compaction-retention': '720h' };
    const members = healthy.members.map((each) => ({
      ...each,
      settings,
      startedAtMs: Date.parse(takenAt) - (each.name === 'm2' ? 0 : days * 86_400_000),
    }));
    const started = { members };
    const { findings } = diagnose({ ...healthy, ...started, compactTo: 'none' }, [
      'rewritten-keys',
    ]);
    expect(findings).toMatchObject([{ severity }]);
  },
);

test('followers do not count as connected if all members send heartbeats rarely', () => {
  const rare = all({ commandLine: ['--raft-read-timeout=20s'] });
  expect(diagnose({ ...healthy, ...rare }, ['peer-address'])).toMatchObject({
    passed: [],
    unseen: [{ what: expect.stringContaining('the connection between') }],
  });
});

test.each(['3s', '5000ms'])('a read timeout of %s is the usual one', (timeout) => {
  const usual = m2({ commandLine: [`--raft-read-timeout=${timeout}`] });
  expect(diagnose({ ...healthy, ...usual }, ['peer-address']).passed).toHaveLength(1);
});

test('a cut to the leader is not blamed on a timeout', () => {
  const members = cutFollowers.members!.map((each) => ({
    ...each,
    settings: undefined,
    isLeader: each.name === 'm2',
  }));
  const { findings } = diagnose({ ...healthy, members }, ['peer-address']);
  expect(findings).toMatchObject([{ remedy: expect.stringMatching(/m2 and m3\.?$/) }]);
});

test.for([
  ['3.5.16', false, { problems: [{ why: expect.stringMatching(/of m2 may .* without a login/) }] }],
  ['3.6.8', true, { passed: 'clients need a certificate' }],
  ['3.6.9', false, { passed: 'clients of the v3 API have to log in' }],
] as const)(
  'logins on %s, where certificates are needed: %s',
  ([version, needsCertificate, is]) => {
    const state = { ...healthy, ...m2({ version }), hasAuth: true, needsCertificate };
    expect(rules.authentication(state)).toMatchObject(is);
  },
);

test.each([
  ['a change of users or roles (auth revision 7)', true],
  ['the lease 000000000000000a', false],
])(
  'after the replacement of a member that lacks %s, passwords need a check: %s',
  (lacks, isSaid) => {
    const members = healthy.members.map((each) =>
      each.name === 'm2'
        ? { ...each, lacks, differsFrom: ['m1-id', 'm3-id'] }
        : { ...each, differsFrom: ['m2-id'] },
    );
    const [found] = diagnose({ ...healthy, members }, ['different-data']).findings;
    expect(found?.remedy).toContain('Most members agree');
    expect(found?.remedy.includes('check users and passwords')).toBe(isSaid);
  },
);

test('data in no volume is a failure', () => {
  const { findings } = diagnose({ ...healthy, ...m2({ hasNoVolume: true }) }, ['data-files']);
  expect(findings).toMatchObject([{ severity: 'failure', member: 'm2' }]);
});

test('a cluster that is behind its backup has lost data', () => {
  const { findings } = diagnose({ ...healthy, revision: 1, backupAhead: 201 }, ['backup']);
  expect(findings).toMatchObject([
    { severity: 'failure', why: expect.stringContaining('at revision 1, its backup at 201') },
  ]);
});

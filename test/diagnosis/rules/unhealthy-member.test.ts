import { expect, test } from 'vitest';
import {
  cluster,
  down,
  findingOf,
  inDays,
  kubernetes,
  listed,
  member,
  peerCertificates,
  probes,
  verdict,
  type Case,
  type ClusterChanges,
} from '../../fixtures/cluster-state.ts';
import { diagnose } from '../../../src/diagnosis/diagnose.ts';

const heard = { m1: { traffic: { hears: ['m2-id'] } } };
const failing = (unseen: string) => ({ ...down, status: { unseen } });
const hung = { probes: probes([5, 11, 'hung']) };
const restart = (from: number, to: number) => ({
  restarted: true,
  probes: probes([from, to, 'refused']),
});
const leaderless = { probes: probes([5, 8, 'leaderless'], [20, 23, 'leaderless']) };

test.for<Case>([
  ['healthy members', {}, 'passed'],
  ['one down', { m2: down }, 'failure down m2'],
  [
    'one silent, without metrics of the others',
    { m2: down, all: { traffic: { unseen: 'none' } } },
    'failure down-or-unreachable m2',
  ],
  ['one that only its peers reach', { ...heard, m2: down }, 'warning unreachable m2'],
  [
    'one that drill lost meanwhile',
    { ...heard, m2: { ...down, probes: probes([20, 40, 'refused']) } },
    'failure stopped-answering m2',
  ],
  [
    'one that is only connected',
    { m1: { traffic: { connected: ['m2-id'] } }, m2: failing('no connection within 9 s') },
    'failure hangs-or-unreachable m2',
  ],
  ['one that accepts connections', { m2: { ...down, isReached: true } }, 'failure mute m2'],
  ['one in another cluster', { m2: { ...down, otherCluster: 'b' } }, 'failure separate-cluster m2'],
  ['one that refuses logins', { m2: failing('invalid auth token') }, 'failure refuses-logins m2'],
  [
    'one that drill cannot verify',
    { ...heard, m2: failing('self-signed certificate') },
    'warning unverified m2',
  ],
  ['one without a leader', { m2: { status: { hasLeader: false } } }, 'failure stuck m2'],
  ['one that lags', { m2: { status: { raftIndex: 5 } } }, 'failure stuck m2'],
  [
    'one that writes nothing',
    { m2: { activity: { applied: 0, syncs: { count: 0, p50Ms: 0, p99Ms: 0 } } } },
    'failure stuck m2',
  ],
  [
    'one with a copied peer certificate',
    { m2: down, certificates: peerCertificates({ onlyFor: 'DNS:m1' }) },
    'failure peer-certificate m2',
  ],
  [
    'one with an expired peer certificate',
    { m2: down, certificates: peerCertificates({ endsAt: inDays(-1) }) },
    'failure peer-certificate m2',
  ],
  [
    'one cut off from a leader whose certificate expired',
    {
      m1: { status: { isLeader: false, hasLeader: false } },
      m2: { status: { isLeader: true } },
      certificates: peerCertificates({ endsAt: inDays(-1) }),
    },
    'failure expired-elsewhere m1',
  ],
  ['one that hung for 3 s', { m2: { probes: probes([5, 8, 'hung']) } }, 'passed'],
  ['one that hung for 6 s', { m2: hung }, 'failure was-silent m2'],
  [
    'one that hung before it restarted',
    { m2: { restarted: true, probes: probes([5, 11, 'hung'], [20, 21, 'refused']) } },
    'failure was-silent m2',
  ],
  [
    'all silent at once',
    { all: hung },
    'warning was-silent m1',
    'warning was-silent m2',
    'warning was-silent m3',
  ],
  [
    'one behind a firewall for a while',
    { m2: { probes: probes([5, 11, 'refused']) } },
    'failure was-silent m2',
  ],
  ['a slow restart', { m2: restart(5, 20) }, 'passed'],
  ['a rolling restart', { m2: restart(5, 10), m3: restart(15, 20) }, 'passed'],
  [
    'two restarts at once',
    { m2: restart(5, 10), m3: restart(7, 12) },
    'failure restarted-together',
  ],
  [
    'the same while the leader kept its term',
    { m2: restart(5, 10), m3: restart(7, 12), watch: { terms: 0 } },
    'passed',
  ],
  ['short times without a leader on one', { m2: leaderless }, 'failure had-no-leader m2'],
  ['elections', { all: leaderless }, 'passed'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('unhealthy-member', changes)).toEqual(expected);
});

test('replaces a member only if its data is lost', () => {
  expect(findingOf('unhealthy-member', { m2: down })).toMatchObject({
    why: 'm2 is not healthy (connect ECONNREFUSED)',
    remedy: expect.stringMatching(/^Start m2, .* Only if its data is lost/),
    commands: [
      'etcdctl member remove m2-id --endpoints m1:2379',
      'etcdctl member add m2 --peer-urls=https://m2:2380 --endpoints m1:2379',
    ],
  });
});

test('leaves it to the tools of Kubernetes to add a member', () => {
  expect(findingOf('unhealthy-member', { m2: down, ...kubernetes })).toMatchObject({
    commands: ['etcdctl member remove m2-id --endpoints m1:2379'],
  });
});

test('removes the lost one of two members with the same name', () => {
  expect(
    findingOf('unhealthy-member', {
      m3: down,
      listed: [listed('m1'), listed('m2'), listed('m3', { name: 'm2' })],
    }),
  ).toMatchObject({
    commands: [expect.stringContaining('remove m3-id'), expect.stringContaining('https://m3:2380')],
  });
});

test('replaces no member while the data of the leader is in doubt', () => {
  expect(
    findingOf('unhealthy-member', {
      m1: { data: { differsFrom: ['m2-id'] } },
      m2: { data: { differsFrom: ['m1-id'] } },
      m3: down,
    }),
  ).toMatchObject({ commands: [] });
});

test.for<[ClusterChanges, string]>([
  [{}, 'one member may fail: 3 voters, all healthy'],
  [
    { watch: { unseen: 'no watch' } },
    'one member may fail, if the others reach each other: 3 voters, all healthy',
  ],
  [
    { m2: { links: { reaches: ['m1-id'] } }, m3: { links: { reaches: ['m1-id'] } } },
    'm1 must not fail: 3 voters, all healthy',
  ],
  [{ members: [member('m1')] }, 'no member may fail: one voter, healthy'],
])('says how many members may fail: %$', ([changes, why]) => {
  expect(diagnose(cluster(changes), ['unhealthy-member']).passed).toMatchObject([{ why }]);
});

import { expect, test } from 'vitest';
import { createAuthority } from '../../src/cluster/started/authority.ts';
import { diagnose } from '../../src/diagnosis/diagnose.ts';
import { readCluster } from '../../src/diagnosis/read-cluster.ts';
import {
  AlarmResponseSchema,
  AlarmType,
  AuthenticateResponseSchema,
  MemberListResponseSchema,
  StatusResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

const membersAt = (addresses: readonly string[]) =>
  addresses.map((address, index) => ({
    ID: BigInt(index + 1),
    name: `m${index + 1}`,
    peerURLs: [`http://10.0.0.${index + 1}:2380`],
    clientURLs: [`http://${address}`],
  }));

test.each([
  ['the first of all', 1, ['m1', 'm2', 'm3'], 2, false],
  ['one that shares its name with the others', 3, ['default', 'default', 'default'], 1, false],
  ['a learner', 3, ['m1', 'm2', 'm3'], 1, true],
])('finds a member that is down: %s', async (_, dead, names, next, isLearner) => {
  const addresses = new Map([[dead, '127.0.0.1:1']]);
  const list = () =>
    names.map((name, index) => ({
      ID: BigInt(index + 1),
      name,
      isLearner: isLearner && index + 1 === dead,
      peerURLs: [`http://10.0.0.${index + 1}:2380`],
      clientURLs: [`http://${addresses.get(index + 1)}`],
    }));
  await using servers = new AsyncDisposableStack();
  for (const id of [1, 2, 3].filter((each) => each !== dead)) {
    const header = { memberId: BigInt(id), clusterId: 7n };
    const status = { header, version: '3.7.4', leader: 2n };
    const server = await startFakeEtcd((method) => {
      if (method === 'Status') return answer(StatusResponseSchema, status);
      if (method === 'MemberList') return answer(MemberListResponseSchema, { members: list() });
      if (method === 'Alarm') return answer(AlarmResponseSchema, {});
      return { code: 9, details: 'etcdserver: authentication is not enabled' };
    });
    addresses.set(id, servers.use(server).address);
  }
  const address = addresses.get(2) ?? '';
  const { state, voter, answering } = await readCluster([{ member: address, address }]);
  expect(voter?.address).toBe(addresses.get(next));
  expect(answering.map((each) => each.address)).toEqual([...addresses.values()].slice(1));
  expect(diagnose(state, ['unhealthy-member']).findings).toMatchObject([
    {
      severity: 'failure',
      commands: [
        expect.stringMatching(`^etcdctl member remove ${dead} `) as string,
        expect.stringContaining(isLearner ? ' --learner ' : ' member add ') as string,
      ],
    },
  ]);
  expect(state.members.filter((each) => each.isLearner)).toHaveLength(isLearner ? 1 : 0);
  // Once promoted, it would count for the quorum.
  expect(diagnose(state, ['learner']).findings).toEqual([]);
});

// github.com/coreos/etcd-operator/issues/995
test('a load balancer is not enough if the announced addresses do not work from here', async () => {
  const members = [1, 2, 3].map((id) => ({
    ID: BigInt(id),
    name: `etcd-${id}`,
    clientURLs: [`http://127.0.0.1:${id}`],
  }));
  let asked = 0;
  await using balancer = await startFakeEtcd((method) => {
    if (method === 'MemberList') return answer(MemberListResponseSchema, { members });
    const header = { memberId: BigInt((asked++ % 3) + 1), clusterId: 7n };
    return answer(StatusResponseSchema, { header, version: '3.7.4', leader: 2n });
  });
  const { address } = balancer;
  await expect(readCluster([{ member: address, address }])).rejects.toThrow(
    /^The cluster answers, but this machine reaches no member by .* 127\.0\.0\.1:1 .*attach k8s:/,
  );
});

test.each([
  // github.com/k0sproject/k0s/issues/4415
  ['serve only their own machine', true, /where to find m2 .* use an SSH tunnel\.$/],
  // github.com/openebs/mayastor/issues/1659
  ['never joined', false, /was started without m2 .* if it is down, .* do not delete that\.$/],
])('says how to reach members that %s', async (_, isAnnounced, text) => {
  let address = '';
  await using server = await startFakeEtcd((method) => {
    const members = [1, 2].map((id) => ({
      ID: BigInt(id),
      name: `m${id}`,
      clientURLs: id === 1 || isAnnounced ? [`http://${address}`] : [],
    }));
    if (method === 'MemberList') return answer(MemberListResponseSchema, { members });
    const header = { memberId: 1n, clusterId: 7n };
    return answer(StatusResponseSchema, { header, version: '3.5.35', leader: 1n });
  });
  ({ address } = server);
  await expect(readCluster([{ member: address, address }])).rejects.toThrow(text);
});

// github.com/kubernetes-sigs/kubespray/issues/13261
test('finds a member that started a new cluster, and backs it up before it is emptied', async () => {
  await using servers = new AsyncDisposableStack();
  const addresses: string[] = [];
  for (const [index, clusterId] of [7n, 7n, 11n].entries()) {
    const header = { memberId: BigInt(index + 1), clusterId };
    const status = { header, version: '3.7.4', leader: clusterId === 7n ? 1n : header.memberId };
    const server = await startFakeEtcd((method) => {
      if (method === 'Status') return answer(StatusResponseSchema, status);
      if (method === 'MemberList')
        return answer(MemberListResponseSchema, { members: membersAt(addresses) });
      if (method === 'Alarm') return answer(AlarmResponseSchema, {});
      return { code: 9, details: 'etcdserver: authentication is not enabled' };
    });
    addresses.push(servers.use(server).address);
  }
  const [address = '', , alone] = addresses;
  const { state } = await readCluster([{ member: address, address }]);
  expect(diagnose(state, ['unhealthy-member']).findings).toMatchObject([
    {
      severity: 'failure',
      member: 'm3',
      why: expect.stringContaining('m3 runs in a separate cluster, b') as string,
      commands: [
        `drill backup --to backups --endpoints http://${alone}`,
        `etcdctl member remove 3 --endpoints http://${address}`,
        `etcdctl member add m3 --peer-urls=http://10.0.0.3:2380 --endpoints http://${address}`,
      ],
    },
  ]);
});

test.each([
  ['a password', 'permission denied', { user: 'patroni', password: () => 'secret' }, true],
  ['a password', 'request timed out', { user: 'patroni', password: () => 'secret' }, undefined],
  ['a certificate', 'user name not found', undefined, true],
  ['a certificate, before 3.6', 'user not found', undefined, true],
  ['no login', 'user name is empty', undefined, true],
])('knows who lacks the role root: %s, %s', async (_, details, credentials, lacksRoot) => {
  const header = { memberId: 1n, clusterId: 7n };
  const member = { ID: 1n, name: 'm1', peerURLs: [], clientURLs: ['http://10.0.0.1:2379'] };
  await using server = await startFakeEtcd((method, request) => {
    if (method === 'Status')
      return answer(StatusResponseSchema, { header, version: '3.7.4', leader: 1n });
    if (method === 'MemberList') return answer(MemberListResponseSchema, { members: [member] });
    if (method === 'Alarm') return answer(AlarmResponseSchema, {});
    if (method === 'HashKV') return { code: 7, details: `etcdserver: ${details}` };
    return request.length > 0
      ? answer(AuthenticateResponseSchema, { token: 'token' })
      : { code: 3, details: 'etcdserver: authentication failed, invalid user ID or password' };
  });
  const { address } = server;
  const { state } = await readCluster([
    { member: address, address, ...(credentials && { credentials }) },
  ]);
  expect(state).toMatchObject({ hasAuth: true });
  expect(state.lacksRoot).toBe(lacksRoot);
});

test('a member that fails while it is watched is not healthy', async () => {
  await using servers = new AsyncDisposableStack();
  const addresses: string[] = [];
  let hasFailed = false;
  for (const id of [1n, 2n, 3n]) {
    const header = { memberId: id, clusterId: 7n };
    const server = await startFakeEtcd((method) => {
      if (id === 3n && hasFailed) return { code: 14, details: 'connection refused' };
      if (method === 'Status')
        return answer(StatusResponseSchema, { header, version: '3.7.4', leader: 1n });
      if (method === 'MemberList')
        return answer(MemberListResponseSchema, { members: membersAt(addresses) });
      // It comes last in the first look.
      if (method === 'Alarm') hasFailed ||= id === 3n;
      if (method === 'Alarm') return answer(AlarmResponseSchema, {});
      return { code: 9, details: 'etcdserver: authentication is not enabled' };
    });
    addresses.push(servers.use(server).address);
  }
  const [address = ''] = addresses;
  const { state } = await readCluster([{ member: address, address }], { watchMs: 1 });
  expect(diagnose(state, ['unhealthy-member']).findings).toMatchObject([
    { severity: 'failure', member: 'm3' },
  ]);
});

test.each([
  // A port that is not announced may still be open.
  [[], { findings: [], unseen: [{ what: expect.stringContaining('`--on`') as string }] }],
  [
    [3n],
    { findings: [{ why: expect.stringContaining('a client port of m3 may read') as string }] },
  ],
  [
    [1n, 2n, 3n],
    { findings: [{ why: expect.stringContaining('a client port may read') as string }] },
  ],
])('asks every member whether clients need a certificate: %s do not', async (open, found) => {
  const authority = await createAuthority('etcd');
  const own = await authority.issue({ commonName: 'member', hosts: ['127.0.0.1'] });
  const tls = { ca: authority.ca, ...own };
  await using servers = new AsyncDisposableStack();
  const addresses: string[] = [];
  for (const id of [1n, 2n, 3n]) {
    const header = { memberId: id, clusterId: 7n };
    const server = await startFakeEtcd(
      (method) => {
        const members = membersAt(addresses).map((each, index) => ({
          ...each,
          clientURLs: [`https://${addresses[index]}`],
        }));
        if (method === 'Status')
          return answer(StatusResponseSchema, { header, version: '3.7.4', leader: 1n });
        if (method === 'MemberList') return answer(MemberListResponseSchema, { members });
        if (method === 'Alarm') return answer(AlarmResponseSchema, {});
        return { code: 9, details: 'etcdserver: authentication is not enabled' };
      },
      undefined,
      { ...tls, requestCert: open.every((each) => each !== id) },
    );
    addresses.push(servers.use(server).address);
  }
  const [address = ''] = addresses;
  const { state } = await readCluster([{ member: address, address, tls }]);
  expect(diagnose(state, ['authentication'])).toMatchObject(found);
});

/** Three members, of which those in `odd` have the alarm NOSPACE, and have authentication off. */
async function stateWith(odd: readonly number[]) {
  await using servers = new AsyncDisposableStack();
  const addresses: string[] = [];
  for (const id of [1, 2, 3]) {
    const status = {
      header: { memberId: BigInt(id), clusterId: 7n },
      version: '3.7.4',
      leader: 2n,
    };
    const alarms = odd.includes(id) ? [{ memberID: 9n, alarm: AlarmType.NOSPACE }] : [];
    const server = await startFakeEtcd((method) => {
      if (method === 'Status') return answer(StatusResponseSchema, status);
      if (method === 'MemberList')
        return answer(MemberListResponseSchema, { members: membersAt(addresses) });
      if (method === 'Alarm') return answer(AlarmResponseSchema, { alarms });
      return {
        code: 9,
        details: `authentication ${odd.includes(id) ? 'is not enabled' : 'failed'}`,
      };
    });
    addresses.push(servers.use(server).address);
  }
  return (await readCluster(addresses.map((address) => ({ member: address, address })))).state;
}

test.each([1, 3])('finds that only m%i has authentication off', async (id) => {
  const state = await stateWith([id]);
  expect(diagnose(state, ['different-data']).findings).toMatchObject([
    { severity: 'failure', why: expect.stringContaining(`is off on m${id},`) as string },
  ]);
  expect(diagnose(state, ['authentication']).passed).toEqual([]);
});

test.each([1, 3])('finds an alarm that only m%i has, and ends it there', async (id) => {
  const state = await stateWith([id]);
  expect(diagnose(state, ['active-alarm']).findings).toMatchObject([
    {
      severity: 'failure',
      why: expect.stringContaining(`NOSPACE is active only on m${id}`) as string,
      commands: [`etcdctl alarm disarm --endpoints ${state.members[id - 1]?.endpoint}`],
    },
  ]);
});

test('members that agree have each alarm once, and the same authentication', async () => {
  const state = await stateWith([1, 2, 3]);
  expect(state.alarms).toEqual([{ memberId: '9', alarm: 'NOSPACE' }]);
  expect([state.hasAuth, state.withoutAuth]).toEqual([false, undefined]);
});

test.for([
  ['m1', 2380, /stale members .*: 2\. Restore again .* Do not use `etcdctl member remove`/],
  ['m2', 2381, /was started without m2.* removing it may crash etcd 3\.6/],
] as const)('the list has an unstarted %s at the peer port %i', async ([name, port, said]) => {
  const own = {
    ID: 1n,
    name: 'm1',
    peerURLs: ['http://10.0.0.1:2380'],
    clientURLs: ['http://127.0.0.1:1'],
  };
  const members = [own, { ID: 2n, name, peerURLs: [`http://10.0.0.1:${port}`] }];
  const status = { header: { memberId: 1n, clusterId: 7n }, version: '3.6.16', leader: 1n };
  await using server = await startFakeEtcd((method) =>
    method === 'MemberList'
      ? answer(MemberListResponseSchema, { members })
      : answer(StatusResponseSchema, status),
  );
  const { address } = server;
  await expect(readCluster([{ member: address, address }])).rejects.toThrow(said);
});

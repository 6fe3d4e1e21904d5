import { expect, test } from 'vitest';
import type { EtcdTarget } from '../../src/etcd/client.ts';
import { findMembers, memberAt } from '../../src/etcd/find-members.ts';
import {
  AuthenticateResponseSchema,
  MemberListResponseSchema,
  StatusResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

interface Listed {
  readonly id: number;
  readonly name?: string;
  /** Where it says that it is; default: its own address. */
  readonly urls?: readonly string[];
  readonly isLearner?: boolean;
  readonly hasNeverStarted?: boolean;
  readonly clusterId?: bigint;
  /** Default: 0. */
  readonly revision?: bigint;
  readonly isCutOff?: boolean;
}

/** Members that answer as etcd does, and an address in front of all of them. */
async function startCluster(
  listed: readonly Listed[],
  { leader = 1, announcesBalancer = false } = {},
) {
  const servers = new AsyncDisposableStack();
  const addresses = new Map<number, string>();
  const list = () =>
    listed.map(({ id, name = `m${id}`, urls, isLearner = false, hasNeverStarted }) => ({
      ID: BigInt(id),
      name: hasNeverStarted ? '' : name,
      isLearner,
      peerURLs: [`http://10.0.0.${id}:2380`],
      clientURLs: hasNeverStarted
        ? []
        : [
            ...(announcesBalancer ? [`http://${balancer.address}`] : []),
            ...(urls ?? [`http://${addresses.get(id)}`]),
          ],
    }));
  const asked: string[] = [];
  const answerAs = (id: number) => (method: string) => {
    asked.push(`${method} ${id}`);
    const member = listed.find((each) => each.id === id);
    const { isLearner = false, clusterId = 7n, revision = 0n, isCutOff } = member ?? {};
    const header = { memberId: BigInt(id), clusterId, revision };
    if (method === 'Status')
      return answer(StatusResponseSchema, {
        header,
        version: '3.6.0',
        leader: isCutOff ? 0n : BigInt(leader),
        isLearner,
      });
    return isLearner
      ? { code: 14, details: 'etcdserver: rpc not supported for learner' }
      : answer(MemberListResponseSchema, { header, members: list() });
  };
  for (const { id, hasNeverStarted } of listed) {
    if (hasNeverStarted) continue;
    const server = servers.use(await startFakeEtcd(answerAs(id)));
    addresses.set(id, server.address);
  }
  let turn = 0;
  const balancer: AsyncDisposable & { readonly address: string } = servers.use(
    await startFakeEtcd((method) => answerAs((turn++ % addresses.size) + 1)(method)),
  );
  return {
    asked,
    answer: answerAs(listed[0]?.id ?? 0),
    balancer: targetOf(balancer.address),
    at: (id: number) => targetOf(addresses.get(id) ?? ''),
    [Symbol.asyncDispose]: () => servers.disposeAsync(),
  };
}

const targetOf = (address: string): EtcdTarget => ({ member: address, address });

test('names a gRPC proxy, which lists itself as the only member', async () => {
  await using cluster = await startCluster([{ id: 0, name: 'host' }]);
  await expect(findMembers([cluster.at(0)])).rejects.toThrow(
    /is an `etcd grpc-proxy`, which does not tell the members\. Name them in `--endpoints` instead\.$/,
  );
});

test('finds the other members by their addresses, learners too', async () => {
  await using cluster = await startCluster([{ id: 1 }, { id: 2 }, { id: 3, isLearner: true }]);
  const { members, missing } = await findMembers([cluster.at(2)]);
  expect(members.map(({ name, target }) => [name, target.address])).toEqual([
    ['m1', cluster.at(1).address],
    ['m2', cluster.at(2).address],
    ['m3', cluster.at(3).address],
  ]);
  expect(missing).toEqual([]);
});

test('asks a voter for the list, whoever was named first', async () => {
  await using cluster = await startCluster([{ id: 1 }, { id: 2, isLearner: true }]);
  expect((await findMembers([cluster.at(2), cluster.at(1)])).members).toHaveLength(2);
  await expect(findMembers([cluster.at(2)])).rejects.toThrow('Name a voting member.');
});

test('shows the address of members whose names are equal', async () => {
  await using cluster = await startCluster([
    { id: 1, name: 'default' },
    { id: 2, name: 'default' },
    { id: 3 },
  ]);
  const { members } = await findMembers([cluster.at(1)]);
  expect(members.map(({ name }) => name)).toEqual([
    cluster.at(1).address,
    cluster.at(2).address,
    'm3',
  ]);
});

test('takes no stranger at an address of the list for the member, and sends it no password', async () => {
  await using other = await startCluster([{ id: 1 }]);
  const urls = [`http://${other.at(1).address}`];
  await using cluster = await startCluster([{ id: 1 }, { id: 2, urls }]);
  const credentials = { user: 'root', password: () => 'secret' };
  const { members, missing } = await findMembers([{ ...cluster.at(1), credentials }]);
  expect(members.map(({ name }) => name)).toEqual(['m1']);
  expect(missing.map(({ info }) => info.name)).toEqual(['m2']);
  expect(cluster.asked).toContain('Authenticate 1');
  expect(new Set(other.asked)).toEqual(new Set(['Status 1']));
});

// github.com/kubernetes-sigs/kubespray/issues/13261
test('misses a member that lost its data and started a cluster of its own, with the same id', async () => {
  await using cluster = await startCluster([{ id: 1 }, { id: 2 }, { id: 3, clusterId: 11n }]);
  const { members, missing } = await findMembers([cluster.at(1)]);
  expect(members.map(({ name }) => name)).toEqual(['m1', 'm2']);
  expect(missing).toMatchObject([
    { info: { name: 'm3' }, silence: { error: { message: 'it runs in another cluster, b' } } },
  ]);
  await expect(findMembers([cluster.at(1), cluster.at(3)])).rejects.toThrow(
    'remove them from its member list if they are there',
  );
});

test('misses it also if it had been added again, and so has another id there', async () => {
  await using alone = await startCluster([{ id: 1, clusterId: 11n }]);
  const urls = [`http://${alone.at(1).address}`];
  await using cluster = await startCluster([{ id: 1 }, { id: 2, urls }]);
  const { missing } = await findMembers([cluster.at(1)]);
  expect(missing).toMatchObject([
    { silence: { error: { message: 'it runs in another cluster, b' } } },
  ]);
});

// github.com/k0sproject/k0s/issues/4415
test('members of two clusters join with the tool that set them up', async () => {
  await using cluster = await startCluster([{ id: 1 }, { id: 2, clusterId: 9n }]);
  await expect(findMembers([cluster.at(1), cluster.at(2)])).rejects.toThrow(
    /different clusters .* with the tool that set them up.* Without one, take one at a time: run `etcdctl member add --learner`/,
  );
});

test('reports the address that was named for a member that is down', async () => {
  await using cluster = await startCluster([{ id: 1 }, { id: 2, urls: ['http://127.0.0.1:2'] }]);
  const { missing } = await findMembers([cluster.at(1), targetOf('127.0.0.1:1')]);
  expect(missing.map(({ silence }) => silence?.target.address)).toEqual(['127.0.0.1:1']);
});

test('sees a load balancer, and goes to the members behind it', async () => {
  await using cluster = await startCluster([{ id: 1 }, { id: 2 }]);
  const { members, behind } = await findMembers([cluster.balancer]);
  expect(behind.get(cluster.balancer.address)?.toSorted()).toEqual(['1', '2']);
  expect(members.map(({ target }) => target.address)).toEqual([
    cluster.at(1).address,
    cluster.at(2).address,
  ]);
});

// github.com/gardener/etcd-druid/issues/595
test('finds the other clusters behind a service whose members never joined each other', async () => {
  await using one = await startCluster([{ id: 1, clusterId: 9n }]);
  await using other = await startCluster([{ id: 2, clusterId: 11n }]);
  let turn = 0;
  await using service = await startFakeEtcd((method) => (turn++ % 2 ? one : other).answer(method));
  await expect(findMembers([targetOf(service.address)])).rejects.toThrow(
    / leads to different clusters \(\w+ and \w+\)\. Name the members of one\./,
  );
});

// github.com/bitnami/charts/issues/14731
test('goes to a member itself, although each also announces the service in front of all', async () => {
  await using cluster = await startCluster([{ id: 1 }, { id: 2 }], { announcesBalancer: true });
  const { members } = await findMembers([cluster.at(2)]);
  expect(members.map(({ target }) => target.address)).toEqual([
    cluster.at(1).address,
    cluster.at(2).address,
  ]);
});

test('takes no member for found that only the service in front of all leads to', async () => {
  const down = { id: 1, urls: [] };
  await using cluster = await startCluster([down, { id: 2 }], { announcesBalancer: true });
  const { members, missing } = await findMembers([cluster.at(2)]);
  expect(members.map(({ name }) => name)).toEqual(['m2']);
  expect(missing.map(({ info }) => info.name)).toEqual(['m1']);
});

test('explains a quorum that was lost to a member with a wrong address', async () => {
  await using cluster = await startCluster([{ id: 1 }, { id: 2, hasNeverStarted: true }], {
    leader: 0,
  });
  await expect(findMembers([cluster.at(1)], 0)).rejects.toThrow(
    /a member was added that has never started: http:\/\/10\.0\.0\.2:2380.* cannot reach http:\/\/10\.0\.0\.1:2380.* `--force-new-cluster`\.$/,
  );
});

// github.com/etcd-io/etcd/issues/3000
test('after two members were added in vain, names all members, and what a forced cluster costs', async () => {
  const added = [3, 4].map((id) => ({ id, hasNeverStarted: true }));
  await using cluster = await startCluster([{ id: 1 }, { id: 2 }, ...added], { leader: 0 });
  await expect(findMembers([cluster.at(1)], 0)).rejects.toThrow(
    /m2=http:\/\/10\.0\.0\.2:2380,NAME=http:\/\/10\.0\.0\.3:2380,4=http.* removes all other members/,
  );
});

test('without a leader, names only the members that do not answer, and the way out', async () => {
  const lost = { id: 3, urls: ['http://127.0.0.1:1'] };
  await using cluster = await startCluster(
    [{ id: 1 }, { id: 2 }, lost, { id: 4, hasNeverStarted: true }],
    { leader: 0 },
  );
  await expect(findMembers([cluster.at(1)], 0)).rejects.toThrow(
    `The cluster has no leader: 3 of its 4 voting members must run and reach each other. Start m3 (http://127.0.0.1:1) if down. One that runs may wait for a quorum: check logs and peer certificates. 4 (http://10.0.0.4:2380) has never started: start it with empty data and WAL directories and \`--initial-cluster-state existing --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380,NAME=http://10.0.0.4:2380\`, where NAME is its \`--name\`. If they are lost for good, take a backup with \`drill backup --from-survivor --endpoints ${cluster.at(1).address} --to backups\`, and restore it.`,
  );
});

// github.com/patroni/patroni/issues/3403
test('without a quorum, the way out works with certificates, and with a password', async () => {
  const lost = [2, 3].map((id) => ({ id, urls: ['http://127.0.0.1:1'] }));
  await using cluster = await startCluster([{ id: 1 }, ...lost], { leader: 0 });
  const flags = ['--endpoints', 'https://a:2379', '--cacert', 'my ca.pem'];
  const target = { ...cluster.at(1), flags };
  await expect(findMembers([target], 0)).rejects.toThrow(
    "`drill backup --from-survivor --endpoints https://a:2379 --cacert 'my ca.pem' --to backups`",
  );
  // etcd gives out tokens only with a leader.
  const credentials = { user: 'root', password: () => 'secret' };
  await expect(findMembers([{ ...target, credentials }], 0)).rejects.toThrow(
    'If they are lost for good, rebuild a backup from the data folders of the members with `drill rescue`',
  );
});

test('backs up the member that has the newest data, whoever was named', async () => {
  const lost = [3, 4, 5].map((id) => ({ id, urls: ['http://127.0.0.1:1'] }));
  const survivors = [
    { id: 1, revision: 9n },
    { id: 2, revision: 62n },
  ];
  await using cluster = await startCluster([...survivors, ...lost], { leader: 0 });
  await expect(findMembers([cluster.at(1)], 0)).rejects.toThrow(
    `--from-survivor --endpoints ${cluster.at(2).address} `,
  );
});

test('finds the leader of the others, if only the named member is cut off', async () => {
  await using cluster = await startCluster([{ id: 1 }, { id: 2 }, { id: 3, isCutOff: true }]);
  const { members } = await findMembers([cluster.at(3)], 0);
  expect(members.map(({ name, status }) => [name, status.leader])).toEqual([
    ['m1', '1'],
    ['m2', '1'],
    ['m3', undefined],
  ]);
});

test('without a leader, although all members answer, points to their peer ports', async () => {
  await using cluster = await startCluster([{ id: 1 }, { id: 2 }, { id: 3 }], { leader: 0 });
  await expect(findMembers([cluster.at(1)], 0)).rejects.toThrow(
    'The cluster has no leader: 2 of its 3 voting members must run and reach each other. All of them answer clients, so check their disks, and the connections between their peer ports.',
  );
});

test('logs in for the status if a member demands it', async () => {
  const status = { header: { memberId: 1n, clusterId: 7n }, version: '3.7.3', leader: 1n };
  let isLoggedIn = false;
  await using etcd = await startFakeEtcd((method) => {
    isLoggedIn ||= method === 'Authenticate';
    if (method === 'Authenticate') return answer(AuthenticateResponseSchema, { token: 'x' });
    return isLoggedIn
      ? answer(StatusResponseSchema, status)
      : { code: 3, details: 'etcdserver: user name is empty' };
  });
  const credentials = { user: 'root', password: () => 'secret' };
  const target = { ...targetOf(etcd.address), credentials };
  expect(await memberAt(target)).toBe('1');
  isLoggedIn = false;
  await expect(memberAt(targetOf(etcd.address))).rejects.toThrow('Log in as root');
});

test('tells copies of a member from one member with two addresses', async () => {
  await using one = await startCluster([{ id: 1 }]);
  await using copy = await startCluster([{ id: 1 }]);
  expect((await findMembers([one.at(1), one.balancer])).members).toHaveLength(1);
  await expect(findMembers([one.at(1), copy.at(1)])).rejects.toThrow(
    'are separate clusters with one id, as after restores without `--initial-cluster`',
  );
});

test('tells copies that announce the same address by their revisions', async () => {
  const urls = ['http://0.0.0.0:2379'];
  await using one = await startCluster([{ id: 1, urls, revision: 2n }]);
  await using copy = await startCluster([{ id: 1, urls, revision: 3n }]);
  await expect(findMembers([one.at(1), copy.at(1)])).rejects.toThrow('separate clusters');
});

import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { expect, test } from 'vitest';
import { diagnose } from '../../src/diagnosis/diagnose.ts';
import { readCluster } from '../../src/diagnosis/read-cluster.ts';
import { findMembers } from '../../src/etcd/find-members.ts';
import { type FakeMember, startFakeMembers } from '../fixtures/fake-members.ts';

const closed = (port: number) => ({ member: `127.0.0.1:${port}`, address: `127.0.0.1:${port}` });
const downAt = (port: number) => ({ urls: [`http://127.0.0.1:${port}`] });

async function failuresOf(...given: Parameters<typeof readCluster>) {
  const { findings } = diagnose((await readCluster(...given)).state);
  return findings.filter(({ severity }) => severity === 'failure');
}

test('a learner that remembers a leader does not hide a lost quorum', async () => {
  await using cluster = await startFakeMembers([{ leader: 0 }, downAt(1), { isLearner: true }]);
  await expect(findMembers(cluster.at(1, 3), 0)).rejects.toThrow('The cluster has no leader');
});

test('a named address that is down belongs to the member that announces it', async () => {
  await using cluster = await startFakeMembers([{}, {}, {}, downAt(1), downAt(2)]);
  const { missing, strangers } = await findMembers([...cluster.at(1), ...[3, 2, 1].map(closed)]);
  expect(missing.map(({ silence }) => silence?.target)).toEqual([1, 2].map(closed));
  expect(strangers.map(({ target }) => target)).toEqual([closed(3)]);
});

test.each([
  ['only another one is named', [1], /^m3 runs in a separate cluster.*--force-new-cluster/],
  ['it is named first', [3, 1], /answers as the member 1, which is not in the member list/],
])('finds a member that was forced into a separate cluster, if %s', async (_, named, why) => {
  await using cluster = await startFakeMembers([{}, {}, { leader: 3, lists: [3] }]);
  expect(await failuresOf(cluster.at(...named))).toMatchObject([
    { why: expect.stringMatching(why) as string },
  ]);
});

test('a member that was forced into a separate cluster is missing, also if a new one leads there', async () => {
  await using cluster = await startFakeMembers([
    { lists: [1, 2, 3] },
    { lists: [1, 2, 3] },
    { leader: 4, lists: [3, 4] },
    { leader: 4, lists: [3, 4] },
  ]);
  expect((await findMembers(cluster.at(1))).missing).toMatchObject([{ info: { name: 'm3' } }]);
  for (const named of [cluster.at(1, 3), cluster.at(3, 1)])
    await expect(findMembers(named)).rejects.toThrow('belong to different clusters');
});

test('a member that has just been removed is no split', async () => {
  await using cluster = await startFakeMembers([{ lists: [1, 2] }, { lists: [1, 2] }, {}]);
  expect((await findMembers(cluster.at(1, 3))).members).toHaveLength(2);
});

test('two leaders around an election are no split', async () => {
  await using cluster = await startFakeMembers([{}, {}, { leader: 3 }]);
  expect(await failuresOf(cluster.at(1))).toEqual([]);
});

test('a member that started a new cluster is a failure, also if it is named', async () => {
  await using cluster = await startFakeMembers([{}, {}, { clusterId: 11, leader: 3, lists: [3] }]);
  expect(await failuresOf(cluster.at(3, 1, 2))).toMatchObject([{ member: 'm3' }]);
});

test('clusters that do not miss each other cannot be read together', async () => {
  await using cluster = await startFakeMembers([
    { lists: [1] },
    { clusterId: 11, leader: 2, lists: [2] },
  ]);
  await expect(readCluster(cluster.at(1, 2))).rejects.toThrow('belong to different clusters');
});

test('a member that cannot log anybody in runs, and is not to be started', async () => {
  await using cluster = await startFakeMembers([
    {},
    {},
    { leader: 0, fails: { Authenticate: 'request timed out' } },
  ]);
  const credentials = { user: 'root', password: () => 'secret' };
  const failures = await failuresOf(cluster.at(1).map((target) => ({ ...target, credentials })));
  expect(failures).toMatchObject([
    { member: 'm3', remedy: expect.stringMatching(/^Read the log of m3/) as string },
  ]);
});

test('a member that is removed while it is watched is not missed', async () => {
  const members: FakeMember[] = [{}, {}, {}];
  let alarms = 0;
  await using cluster = await startFakeMembers(members, (method) => {
    if (method !== 'Alarm' || ++alarms !== 3) return;
    members.splice(0, 3, { lists: [1, 2] }, { lists: [1, 2] }, { fails: { Status: 'stopped' } });
  });
  expect(await failuresOf(cluster.at(1), { watchMs: 1 })).toEqual([]);
});

test('a member does not answer if it refuses new connections, although open ones go on', async () => {
  const members: FakeMember[] = [{}, {}, {}];
  let alarms = 0;
  const firewall = createServer((socket) => {
    const port = Number(cluster.at(3)[0]?.address.split(':')[1]);
    pipeline(socket, connect(port, '127.0.0.1'), socket, () => socket.destroy());
  });
  await using cluster = await startFakeMembers(members, (method) => {
    if (method === 'Alarm' && ++alarms === 3) firewall.close();
  });
  await once(firewall.listen(0, '127.0.0.1'), 'listening');
  members[2] = { urls: [`http://127.0.0.1:${(firewall.address() as AddressInfo).port}`] };
  const { state } = await readCluster(cluster.at(1), { watchMs: 1 });
  expect(state.members.map(({ status }) => 'value' in status)).toEqual([true, true, false]);
});

test('a balancer that moves to another member does not hide the one that failed', async () => {
  const members: FakeMember[] = [{}, {}, {}];
  let alarms = 0;
  await using cluster = await startFakeMembers(members, (method) => {
    if (method === 'Alarm' && ++alarms === 3) members[1] = { id: 3 };
  });
  await expect(readCluster(cluster.at(2), { watchMs: 1 })).rejects.toThrow(
    'led to m2 first, and now leads to m3',
  );
});

test('a member that was silent only at first is no stranger', async () => {
  const late: { fails: Record<string, string> } = { fails: { Status: 'request timed out' } };
  await using cluster = await startFakeMembers([{}, {}, late], (method) => {
    if (method === 'MemberList') late.fails = {};
  });
  const { members, strangers } = await findMembers(cluster.at(1, 2, 3));
  expect([members.length, strangers]).toEqual([3, []]);
});

test('nor is an overloaded member that answers only now and then', async () => {
  let asked = 0;
  const slow = {
    get fails() {
      return ++asked === 2 ? {} : { Status: 'request timed out' };
    },
  };
  await using cluster = await startFakeMembers([{}, {}, slow]);
  const { members, strangers } = await findMembers(cluster.at(1, 2, 3));
  expect([members.length, strangers]).toEqual([3, []]);
});

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import { EtcdError } from '../../src/etcd/error.ts';
import {
  AlarmResponseSchema,
  AlarmType,
  StatusResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import { silent as silentIn, whyUnhealthy } from '../../src/diagnosis/members.ts';
import { lookAt, type StateTarget } from '../../src/diagnosis/read-state.ts';
import { answer, type FakeAnswer, startFakeEtcd } from '../fixtures/fake-etcd.ts';
import { startFakeMembers } from '../fixtures/fake-members.ts';

const answers: Readonly<Record<string, FakeAnswer>> = {
  Status: answer(StatusResponseSchema, {
    header: { memberId: 0xabn, revision: 9n },
    version: '3.5.35',
  }),
  Alarm: answer(AlarmResponseSchema, {}),
};

/** With why each member is not healthy. */
async function readState(targets: readonly StateTarget[]) {
  const { state } = await lookAt(targets);
  const members = state.members.map((each) => ({ ...each, unhealthy: whyUnhealthy(state, each) }));
  return { ...state, members };
}

/** The facts about a cluster whose members report these cluster versions over HTTP. */
async function factsOf(...clusterVersions: string[]) {
  return await factsFrom(answers, clusterVersions);
}

async function factsFrom(told: typeof answers, clusterVersions: readonly string[]) {
  await using etcd = await startFakeEtcd((method) => told[method] ?? never(method));
  await using client = openClient({ member: 'm1', address: etcd.address });
  await using servers = new AsyncDisposableStack();
  const addresses = await Promise.all(
    clusterVersions.map(async (version) => {
      const server = createServer((_, response) =>
        response.end(JSON.stringify({ etcdserver: '3.5.35', etcdcluster: version })),
      );
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      servers.defer(() => void server.close());
      return `127.0.0.1:${(server.address() as AddressInfo).port}`;
    }),
  );
  const admin = openAdmin(client);
  const targets = addresses.map((address) => ({ name: address, address, admin }));
  return await readState(targets);
}

function never(method: string): never {
  throw new Error(`${method} is not asked`);
}

test('uses the cluster version of any member that has one', async () => {
  const { clusterVersion, members } = await factsOf('not_decided', '3.5.0');
  expect(clusterVersion).toBe('3.5.0');
  expect(members.map(({ id }) => id)).toEqual(['ab', 'ab']);
});

test('a member without a leader still tells its status, and one that hangs is reached', async () => {
  const Status = answer(StatusResponseSchema, {
    header: { memberId: 0xabn, revision: 9n },
    version: '3.5.35',
    leader: 0xabn,
  });
  const timeout = { code: 14, details: 'etcdserver: request timed out' };
  const cutOff = await factsFrom({ ...answers, Alarm: timeout }, ['3.5.0']);
  expect(cutOff.members).toMatchObject([{ id: 'ab', unhealthy: 'no leader' }]);
  const turns = [timeout, answers.Alarm!];
  const hung = {
    Status,
    get Alarm() {
      return turns.shift() ?? never('Alarm');
    },
  };
  const { members } = await factsFrom(hung, ['3.5.0', '3.5.0']);
  expect(silentIn({ members })).toMatchObject([{ isReached: true }]);
});

// github.com/siderolabs/talos/issues/7903
test('a member that has not caught up accepts connections, but does not answer', async () => {
  await using etcd = await startFakeEtcd((method) => answers[method] ?? never(method));
  const { address } = etcd;
  await using client = openClient({ member: 'm1', address });
  const admin = openAdmin(client);
  const status = async (): Promise<never> => {
    throw new EtcdError('Status', 'm2', {
      kind: 'never-sent',
      message: 'nothing yet',
      unsent: 'silent',
    });
  };
  const silent = { name: 'm2', admin: { ...admin, status } };
  const { members } = await readState([
    { name: 'm1', address, admin },
    { ...silent, address },
    { ...silent, address: '127.0.0.1:1' },
  ]);
  expect(members.map(({ isReached }) => isReached)).toEqual([undefined, true, false]);
});

test('rejects a cluster without a version yet', async () => {
  await expect(factsOf('not_decided')).rejects.toThrow(
    'The cluster has no version yet (`not_decided`): it has no leader, or has just started. Wait until `/version` of a member shows one, then run again.',
  );
});

test('reports an alarm once, and no member as unhealthy because of it', async () => {
  const { members, alarms, revision } = await factsFrom(
    {
      Status: answer(StatusResponseSchema, {
        header: { memberId: 0xabn, revision: 9n },
        version: '3.5.35',
        leader: 0xabn,
        errors: ['memberID:205 alarm:NOSPACE ', 'alarm:CORRUPT '],
      }),
      // Raised by a member that is gone: a restore keeps the alarm.
      Alarm: answer(AlarmResponseSchema, {
        alarms: [{ memberID: 0xcdn, alarm: AlarmType.NOSPACE }],
      }),
    },
    ['3.5.0', '3.5.0'],
  );
  expect(members.map(({ unhealthy }) => unhealthy)).toEqual([undefined, undefined]);
  expect(alarms).toEqual([{ memberId: 'cd', alarm: 'NOSPACE' }]);
  expect(revision).toBe(9);
});

test.each([
  [false, 'it lacks the last 20,000 log entries'],
  [true, undefined],
])('a member that lags is not healthy, unless it is a learner (%s)', async (isLearner, reason) => {
  const indexes = [50_000n, 30_000n];
  const { members } = await factsFrom(
    {
      ...answers,
      get Status() {
        return answer(StatusResponseSchema, {
          header: { memberId: 0xabn, revision: 9n },
          version: '3.5.35',
          leader: 0xabn,
          raftIndex: indexes.shift() ?? 0n,
          isLearner,
        });
      },
    },
    ['3.5.0', '3.5.0'],
  );
  expect(new Set(members.map(({ unhealthy }) => unhealthy))).toEqual(new Set([reason, undefined]));
});

test('without `/version`, the storage version tells that a downgrade has begun', async () => {
  const status = {
    header: { memberId: 0xabn },
    version: '3.6.16',
    storageVersion: '3.5.0',
    downgradeInfo: { enabled: true, targetVersion: '3.5.0' },
  };
  await using etcd = await startFakeEtcd(() => answer(StatusResponseSchema, status));
  await using client = openClient({ member: 'm1', address: etcd.address });
  const target = { name: 'm1', address: etcd.address, admin: openAdmin(client) };
  expect((await readState([target])).clusterVersion).toBe('3.5.0');
});

test('without `/version`, the storage version tells that a silent member is older', async () => {
  const status = { header: { memberId: 0xabn }, version: '3.6.16', storageVersion: '3.5.0' };
  await using up = await startFakeEtcd(() => answer(StatusResponseSchema, status));
  await using down = await startFakeEtcd(() => ({ code: 14, details: 'stopped' }));
  await using one = openClient({ member: 'm1', address: up.address });
  await using other = openClient({ member: 'm2', address: down.address });
  const targets = [one, other].map((client) => ({
    name: client.target.member,
    address: client.target.address,
    admin: openAdmin(client),
  }));
  expect((await readState(targets)).clusterVersion).toBe('3.5.0');
  expect((await readState(targets.slice(0, 1))).clusterVersion).toBe('3.6.0');
});

test('an election that drops a request does not make a member unhealthy', async () => {
  let raftTerm = 2n;
  await using etcd = await startFakeEtcd((method) => {
    if (method === 'Status')
      return answer(StatusResponseSchema, { header: {}, version: '3.5.35', leader: 1n, raftTerm });
    return raftTerm++ === 2n
      ? { code: 14, details: 'etcdserver: request timed out' }
      : answer(AlarmResponseSchema, {});
  });
  const { address } = etcd;
  await using client = openClient({ member: 'm1', address });
  const targets = [{ name: 'm1', address, admin: openAdmin(client) }];
  expect((await readState(targets)).members[0]?.unhealthy).toBeUndefined();
});

test('a member that asks for a login is not called unhealthy, although others answer', async () => {
  await using cluster = await startFakeMembers([
    {},
    {},
    { fails: { Status: 'user name is empty' } },
  ]);
  await using clients = new AsyncDisposableStack();
  const targets = cluster.at(1, 2, 3).map(({ address }) => ({
    name: address,
    address,
    admin: openAdmin(clients.use(openClient({ member: address, address }))),
  }));
  await expect(readState(targets)).rejects.toThrow('log in as root');
});

import { expect, test } from 'vitest';
import { survivors } from '../../../src/backup/take/survivors.ts';
import type { Credentials } from '../../../src/etcd/authorization.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { MemberListResponseSchema, StatusResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { answer, type FakeAnswer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

interface Survivor {
  readonly revision: bigint;
  readonly raftAppliedIndex?: bigint;
  readonly leader?: bigint;
  readonly isLearner?: boolean;
  readonly clusterId?: bigint;
  readonly isNamed?: boolean;
}

/** Names the first member, and returns the members in the order in which they are asked for a snapshot. */
async function order(members: readonly Survivor[], list?: FakeAnswer, user?: Credentials) {
  await using servers = new AsyncDisposableStack();
  const addresses: string[] = [];
  for (const [index, member] of members.entries()) {
    const {
      revision,
      leader = 0n,
      isLearner = false,
      clusterId = 7n,
      raftAppliedIndex = 1n,
    } = member;
    const header = { clusterId, memberId: BigInt(index + 1), revision };
    const listed = () =>
      addresses.map((address, at) => ({
        ID: BigInt(at + 1),
        name: `m${at + 1}`,
        isLearner: members[at]?.isLearner ?? false,
        clientURLs: [`http://${address}`],
      }));
    const server = await startFakeEtcd((method) =>
      method === 'Status'
        ? answer(StatusResponseSchema, {
            header,
            version: '3.5.36',
            leader,
            isLearner,
            raftAppliedIndex,
          })
        : (list ?? answer(MemberListResponseSchema, { header, members: listed() })),
    );
    addresses.push(servers.use(server).address);
  }
  await using named = openClient({
    member: 'named',
    address: addresses[0] ?? '',
    ...(user && { credentials: user }),
  });
  await using opened = new AsyncDisposableStack();
  const reasons: string[] = [];
  const more = addresses
    .filter((_, index) => members[index]?.isNamed)
    .map((address) => servers.use(openClient({ member: 'also named', address })));
  const found = await survivors([named, ...more], opened, (reason) => void reasons.push(reason));
  return { found: found.map(({ client }) => client.target.member), reasons };
}

// github.com/patroni/patroni/issues/2197
test('prefers a survivor with newer data, although only the other one was named', async () => {
  expect((await order([{ revision: 9n }, { revision: 62n }])).found).toEqual(['m2', 'named']);
  expect((await order([{ revision: 62n }, { revision: 9n }])).found).toEqual(['named', 'm2']);
});

test('users, roles and leases are newer data, too, although they have no revision', async () => {
  const members = [19n, 27n].map((raftAppliedIndex) => ({ revision: 9n, raftAppliedIndex }));
  expect((await order(members)).found).toEqual(['m2', 'named']);
});

test('sends to the member that has a leader, if the named one is only cut off', async () => {
  await expect(order([{ revision: 9n }, { revision: 62n, leader: 2n }])).rejects.toThrow(
    / has a leader, so nothing needs to be missing: take the backup there, without `--from-survivor`\.$/,
  );
});

test('takes what was named, and says so, if it does not list the others', async () => {
  const denied = { code: 7, details: 'etcdserver: permission denied' };
  const { found, reasons } = await order([{ revision: 9n }, { revision: 62n }], denied);
  expect(found).toEqual(['named']);
  expect(reasons).toEqual([expect.stringContaining('whether another member has newer data')]);
});

test('says that a password is wrong', async () => {
  await using server = await startFakeEtcd((method) => ({
    code: 3,
    details: `etcdserver: ${method === 'Authenticate' ? 'authentication failed, invalid user ID or password' : 'user name is empty'}`,
  }));
  const credentials = { user: 'root', password: () => 'wrong' };
  await using named = openClient({ member: 'named', address: server.address, credentials });
  await using opened = new AsyncDisposableStack();
  await expect(survivors([named], opened, () => {})).rejects.toThrow(/Check the user and its pass/);
});

test('blames a password only without a leader', async () => {
  const root = { user: 'root', password: () => 'secret' };
  await expect(order([{ revision: 9n, leader: 1n }], undefined, root)).rejects.toThrow(
    / has a leader, so nothing needs to be missing/,
  );
  await expect(order([{ revision: 9n }], undefined, root)).rejects.toThrow(
    /^Without a quorum etcd accepts no password/,
  );
});

test('does not believe a learner that names a leader', async () => {
  const learner = { revision: 9n, leader: 3n, isLearner: true, isNamed: true };
  expect((await order([{ revision: 9n }, learner])).found).toEqual(['named', 'also named']);
});

test.for([0n, 2n])(
  'takes no member of another cluster for a survivor (leader %s)',
  async (leader) => {
    const other = { revision: 1n, leader, clusterId: 8n, isNamed: true };
    await expect(order([{ revision: 9n }, other])).rejects.toThrow(
      /^The endpoints belong to 2 clusters: 7 \(\S+ at revision 9\) and 8 \(\S+ at revision 1\)/,
    );
  },
);

test('prefers a learner with newer data, even if it is not among the endpoints', async () => {
  const { found } = await order([{ revision: 6n }, { revision: 26n, isLearner: true }]);
  expect(found.indexOf('named')).toBe(1);
});

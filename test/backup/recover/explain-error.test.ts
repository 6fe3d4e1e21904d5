import { expect, test } from 'vitest';
import { explainError, requireSpace } from '../../../src/backup/recover/explain-error.ts';
import { EtcdError } from '../../../src/etcd/error.ts';
import { MemberListResponseSchema, StatusResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { drillHere } from '../../fixtures/drill.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { startFakeMembers } from '../../fixtures/fake-members.ts';

const message = 'etcdserver: mvcc: database space exceeded';
const target = { member: 'm1', address: 'm1:2379' };
const full = new EtcdError('Txn', 'm1', { kind: 'status', code: 8, message });

test('frees space in a full database without the revision that has the deleted keys', () => {
  expect(explainError(full, 292, { login: ['--endpoints', 'm1:2379'] }, target).message).toBe(
    `Txn on m1 failed: ${message} (gRPC code 8). The database is full. In this order: \`etcdctl compact 292 --physical --command-timeout 10m --endpoints m1:2379\`, \`etcdctl defrag --command-timeout 10m --cluster --endpoints m1:2379\`, \`etcdctl alarm disarm --endpoints m1:2379\`. A learner refuses \`defrag\`: stop it, run \`etcdutl defrag --data-dir DIR\` there, and start it again. Compact to no later revision, because that removes the deleted keys for good: if this frees too little, raise \`--quota-backend-bytes\` on all members. Then run the command again.`,
  );
  expect(explainError(full, undefined, {}, target).message).toContain('Compact and defragment it');
  const beside = { login: ['--endpoints', 'm1:2379'], overridden: ['ETCDCTL_ENDPOINTS'] };
  expect(explainError(full, 292, beside, target).message).toContain(
    '`env -u ETCDCTL_ENDPOINTS etcdctl alarm disarm --endpoints m1:2379`',
  );
});

test.for([292, undefined])('a full database with a learner, from revision %s', async (revision) => {
  await using cluster = await startFakeMembers([{}, {}, { isLearner: true }]);
  const [first, second, learner] = cluster.at(1, 2, 3);
  const refusal = requireSpace(first!, full, revision, {});
  await expect(refusal).rejects.toThrow('a learner refuses `defrag`');
  await expect(refusal).rejects.toThrow(`--endpoints ${endpointOf(second!)},${endpointOf(first!)}`);
  await expect(refusal).rejects.not.toThrow(learner!.address);
  if (revision) await expect(refusal).rejects.toThrow('`etcdctl compact 292 ');
});

test('warns if it does not know that the compaction keeps every key', async () => {
  await using cluster = await startFakeMembers([{ version: '3.7.3' }]);
  await expect(requireSpace(cluster.at(1)[0]!, full, 292, {})).rejects.toThrow(
    'Take a backup first',
  );
});

test('lists no commands for a user who may not run them', async () => {
  const fails = { Authenticate: 'authentication failed', HashKV: 'permission denied' };
  await using cluster = await startFakeMembers([{ fails }]);
  await expect(requireSpace(cluster.at(1)[0]!, full, 292, {})).rejects.toThrow(
    /only a user with the role root[^`]*$/,
  );
});

const endpointOf = ({ address }: typeof target): string => `http://${address}`;

test('sends nobody who is logged in to look for another user', () => {
  const refused = { kind: 'status', code: 16, message: 'etcdserver: invalid auth token' } as const;
  expect(explainError(new EtcdError('Range', 'm1', refused), 292, {}, target).message).toMatch(
    /Name another member with `--endpoints`, and restart this one: /,
  );
});

test('does not blame the user if a learner refuses the login', () => {
  const refused = new EtcdError('Status', 'm2', {
    kind: 'never-sent',
    message: 'could not authenticate as root: etcdserver: rpc not supported for learner',
  });
  expect(explainError(refused, 292, {}, target).message).toContain('name a voting member');
});

test.each([
  ['connection closed before the HTTP/2 handshake', 'This port may need TLS'],
  ['etcdserver: authentication failed, invalid user ID or password', 'Check the user and its'],
])('explains "%s" as other commands do', (said, remedy) => {
  const error = new EtcdError('Status', 'm1', { kind: 'never-sent', message: said });
  expect(explainError(error, 292, {}, target).message).toContain(remedy);
});

const timedOut = { code: 14, details: 'etcdserver: request timed out' };

/** A member whose reads time out. `urls`: where the members of its cluster serve clients. */
const startMember = (memberId: bigint, leader: bigint, urls: readonly string[]) =>
  startFakeEtcd((method) => {
    const header = { memberId, clusterId: 7n, revision: 9n };
    const members = urls.map((url, at) => ({
      ID: BigInt(at + 1),
      name: `m${at + 1}`,
      clientURLs: [url],
    }));
    if (method === 'MemberList') return answer(MemberListResponseSchema, { header, members });
    return method === 'Status'
      ? answer(StatusResponseSchema, { header, version: '3.7.3', leader })
      : timedOut;
  });

test('without a leader, names the member that is down, or one that has a leader', async () => {
  const urls: string[] = [];
  await using alone = await startMember(1n, 0n, urls);
  await using other = await startMember(2n, 2n, urls);
  await using down = await startFakeEtcd(() => timedOut);
  const recover = () => drillHere(['recover', '--prefix', '/a/', '--endpoints', alone.address]);
  urls.push(`http://${alone.address}`, `http://${down.address}`);
  expect((await recover()).stderr).toMatch(
    /has no leader: 2 of its 2 .* Start m2.*backup --from-survivor.* Then run the command again\. Deleted keys survive only a restore with `--bump-revision 0`/,
  );
  urls[1] = `http://${other.address}`;
  expect((await recover()).stderr).toContain(`again with \`--endpoints ${urls[1]}\``);
});

test('suspects the quorum if a login times out', () => {
  const error = new EtcdError('Status', 'm1', { kind: 'never-sent', message: timedOut.details });
  expect(explainError(error, 292, {}, target).message).toContain('lost its quorum');
});

test('asks the next member if the first one is down', async () => {
  const header = { revision: 1n };
  await using up = await startFakeEtcd((method) =>
    method === 'Status'
      ? answer(StatusResponseSchema, { header, version: '3.7.3', leader: 1n })
      : answer(MemberListResponseSchema, { header }),
  );
  const endpoints = `127.0.0.1:1,${up.address}`;
  const { stdout } = await drillHere(['recover', '--prefix', '/', '--endpoints', endpoints]);
  expect(stdout).toContain('The cluster is at revision 1');
});

test.for([
  [2n, /Warning: the endpoints belong to 2 clusters: .* Only \S+ is asked/],
  [1n, /Warning: .* are separate clusters with one id.* Only \S+ is asked/],
] as const)('warns that it asks only one of several clusters (%s)', async ([other, warning]) => {
  const start = (name: string, id: bigint) => {
    const header = { clusterId: id, memberId: id, revision: 1n };
    return startFakeEtcd((method) =>
      method === 'Status'
        ? answer(StatusResponseSchema, { header, version: '3.7.3', leader: 1n })
        : method === 'MemberList'
          ? answer(MemberListResponseSchema, { members: [{ ID: id, name }] })
          : answer(MemberListResponseSchema, { header }),
    );
  };
  await using first = await start('m1', 1n);
  await using second = await start('m2', other);
  const endpoints = `${first.address},${second.address}`;
  const { stderr } = await drillHere(['recover', '--prefix', '/', '--endpoints', endpoints]);
  expect(stderr).toMatch(warning);
});

test.for([
  [292, 'take the keys from a backup'],
  [undefined, 'run the command again'],
] as const)('a compaction interrupts a recovery from revision %s', ([revision, advice]) => {
  const failure = {
    kind: 'status',
    code: 11,
    message: 'required revision has been compacted',
  } as const;
  const error = new EtcdError('Range', 'm1', failure);
  expect(explainError(error, revision, {}, target).message).toContain(advice);
});

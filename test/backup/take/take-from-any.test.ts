import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { expect, test } from 'vitest';
import { adviceFor } from '../../../src/backup/take/acknowledged.ts';
import { isWhole } from '../../../src/backup/take/manifest.ts';
import { takeFromAny, votersFirst } from '../../../src/backup/take/take-from-any.ts';
import { openClient } from '../../../src/etcd/client.ts';
import {
  MemberListResponseSchema,
  RangeResponseSchema,
  SnapshotResponseSchema,
  StatusResponseSchema,
} from '../../../src/etcd/proto/etcd_pb.js';
import { createAuthority } from '../../../src/cluster/started/authority.ts';
import { answer, type FakeAnswer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { goldenSnapshot, temporaryFolder } from '../../fixtures/snapshots.ts';
import { withoutLeases } from '../../fixtures/without-leases.ts';

const header = { clusterId: 0xaan, memberId: 1n, revision: 10n };
const denied: FakeAnswer = { code: 7, details: 'etcdserver: permission denied' };
const answers: Readonly<Record<string, FakeAnswer>> = {
  Range: answer(RangeResponseSchema, { header, count: 191n }),
  Status: answer(StatusResponseSchema, { header, version: '3.7.4', leader: 1n }),
};

test('a user who may read every key, but take no snapshot, learns which role is missing', async () => {
  using folder = temporaryFolder();
  await using etcd = await startFakeEtcd((method) => answers[method] ?? denied);
  await using client = openClient({ member: 'm1', address: etcd.address });
  const request = { folder: folder.path, now: () => new Date() };
  await expect(takeFromAny([client], request, () => undefined)).rejects.toThrow(
    /permission denied[^]* as a user with the role root, [^]* etcd allows no other user to take snapshots\.$/,
  );
});

// github.com/gardener/etcd-druid/issues/595
test('saves no cluster at random if an address leads to several', async () => {
  using folder = temporaryFolder();
  let turn = 0n;
  await using service = await startFakeEtcd((method) => {
    const member = { clusterId: 7n + (turn++ % 2n), memberId: 1n, revision: 10n };
    if (method === 'Status')
      return answer(StatusResponseSchema, { header: member, version: '3.7.4', leader: 1n });
    return method === 'MemberList'
      ? answer(MemberListResponseSchema, { header: member })
      : (answers[method] ?? denied);
  });
  await using client = openClient({ member: 'm1', address: service.address });
  const request = { folder: folder.path, now: () => new Date() };
  await expect(takeFromAny([client], request, () => undefined)).rejects.toThrow(
    / leads to different clusters /,
  );
});

test('saves no cluster at random if several have the same ids', async () => {
  using folder = temporaryFolder();
  await using open = new AsyncDisposableStack();
  const clients = [];
  for (const name of ['m1', 'm2']) {
    const MemberList = answer(MemberListResponseSchema, { members: [{ ID: 1n, name }] });
    const all: typeof answers = { ...answers, MemberList };
    const { address } = open.use(await startFakeEtcd((method) => all[method] ?? denied));
    clients.push(open.use(openClient({ member: name, address })));
  }
  const request = { folder: folder.path, now: () => new Date() };
  await expect(takeFromAny(clients, request, () => undefined)).rejects.toThrow(
    /^m1 and m2 are separate clusters with one id/,
  );
});

test('does not send a survivor for a password, which it would refuse', async () => {
  using folder = temporaryFolder();
  const status = answer(StatusResponseSchema, { header, version: '3.7.4' });
  const empty: FakeAnswer = { code: 3, details: 'etcdserver: user name is empty' };
  await using etcd = await startFakeEtcd((method) => (method === 'Status' ? status : empty));
  await using client = openClient({ member: 'm1', address: etcd.address });
  const request = { folder: folder.path, now: () => new Date() };
  await expect(
    takeFromAny([client], request, () => undefined, { isSurvivor: true }),
  ).rejects.toThrow(/user name is empty[^]* Without a quorum etcd accepts no password\./);
});

// github.com/etcd-io/etcd/issues/6597
test('leads past a load balancer that ends the connection', async () => {
  using folder = temporaryFolder();
  const open: Socket[] = [];
  await using etcd = await startFakeEtcd((method) => {
    if (method === 'Snapshot') for (const socket of open) socket.destroy();
    return answers[method] ?? denied;
  });
  await using balancer = createServer((socket) => {
    const member = connect(Number(etcd.address.split(':')[1]), '127.0.0.1');
    for (const end of [socket, member]) end.on('error', () => undefined);
    open.push(socket);
    socket.pipe(member).pipe(socket);
  });
  await once(balancer.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(balancer.address() as AddressInfo).port}`;
  await using client = openClient({ member: 'm1', address });
  const request = { folder: folder.path, now: () => new Date() };
  await expect(takeFromAny([client], request, () => undefined)).rejects.toThrow(
    /no older one was removed\. The connection ended early: name the address of a member itself/,
  );
});

test('says what is wrong with the TLS of a connection', async () => {
  const { ca } = await createAuthority('drill test');
  const adviceOn = (error?: string | Error) =>
    adviceFor([{ target: { member: 'm1', address: '10.0.0.1:2379', tls: { ca } }, error }]);
  const subject = { subject: {}, subjectaltname: 'IP Address:10.0.0.2' } as PeerCertificate;
  const wrongAddress = checkServerIdentity('10.0.0.1', subject) as Error & { reason: string };
  const other =
    'Its certificate is for other addresses: use one of those, or issue a new certificate.';
  expect(adviceOn(wrongAddress.reason)).toBe(other);
  expect(adviceOn(wrongAddress)).toBe(other);
  expect(adviceOn('unable to verify the first certificate')).toContain('`--cacert`');
  expect(adviceOn('etcdserver: authentication failed, invalid user ID or password')).toBe(
    'Check the user and its password.',
  );
  expect(adviceOn('connect ECONNREFUSED 10.0.0.1:2379')).toContain('`--listen-client-urls`');
});

// github.com/etcd-io/etcd/issues/15335
test('returns members that were not named, because only they may show keys of the v2 API', async () => {
  using folder = temporaryFolder();
  const status = { header: { ...header, memberId: 2n }, version: '3.5.35', leader: 1n };
  await using other = await startFakeEtcd(() => answer(StatusResponseSchema, status));
  const members = [
    { ID: 1n, name: 'm1' },
    { ID: 2n, name: 'm2', clientURLs: [`http://${other.address}`] },
  ];
  const all: typeof answers = {
    ...answers,
    MemberList: answer(MemberListResponseSchema, { members }),
    Snapshot: answer(SnapshotResponseSchema, { header, blob: goldenSnapshot('3.5.35') }),
  };
  await using etcd = await startFakeEtcd((method) => all[method] ?? denied);
  await using client = openClient({ member: 'm1', address: etcd.address });
  const request = { folder: folder.path, now: () => new Date() };
  const { answering } = await takeFromAny([client], request, () => undefined);
  expect(answering.map(({ address }) => address)).toEqual([etcd.address, other.address]);
});

test('asks a learner last, because its data cannot be compared', () => {
  const members = ['m1', 'm2', 'm3'].map((member) => ({
    target: { member, address: `${member}:2379` },
    info: { isLearner: member === 'm1' },
  }));
  const order = votersFirst(members, members).map(({ target }) => target.member);
  expect(order).toEqual(['m2', 'm3', 'm1']);
});

test('does not take the majority for lagging if one member is at a higher revision', async () => {
  using folder = temporaryFolder();
  await using open = new AsyncDisposableStack();
  const members = [1n, 2n, 3n].map((ID) => ({ ID, name: `m${ID}` }));
  const clients = [];
  for (const { ID, name } of members) {
    const own = { ...header, memberId: ID, revision: ID === 3n ? 35n : 10n };
    const all: typeof answers = {
      Range: answer(RangeResponseSchema, { header: own, count: 191n }),
      Status: answer(StatusResponseSchema, { header: own, version: '3.5.35', leader: 1n }),
      MemberList: answer(MemberListResponseSchema, { members }),
      Snapshot: answer(SnapshotResponseSchema, { blob: goldenSnapshot('3.5.35') }),
    };
    const { address } = open.use(await startFakeEtcd((method) => all[method] ?? denied));
    clients.push(open.use(openClient({ member: name, address })));
  }
  const request = { folder: folder.path, now: () => new Date() };
  expect(await takeFromAny(clients, request, () => undefined)).toMatchObject({
    manifest: { member: { id: '1' }, differingMembers: ['m3'] },
    comparison: { different: ['m3'] },
  });
});

const whole = goldenSnapshot('3.5.35');
const leaseless = withoutLeases(whole);

test.for([
  ['a damaged one, and none', [Buffer.alloc(4096 + 32), undefined, whole], '3', ['m1']],
  ['one without leases', [leaseless, whole, whole], '2', ['m1']],
  ['only ones without leases', [leaseless, leaseless, undefined], '2', ['m1', 'm2']],
] as const)('keeps one snapshot if members serve %s', async ([, blobs, id, rejected]) => {
  using folder = temporaryFolder();
  await using open = new AsyncDisposableStack();
  const members = [1n, 2n, 3n].map((ID) => ({ ID, name: `m${ID}` }));
  const clients = [];
  for (const [index, { ID, name }] of members.entries()) {
    const [own, blob] = [{ ...header, memberId: ID }, blobs[index]];
    const all: typeof answers = {
      ...answers,
      Status: answer(StatusResponseSchema, { header: own, version: '3.5.35', leader: 1n }),
      MemberList: answer(MemberListResponseSchema, { members }),
      ...(blob && { Snapshot: answer(SnapshotResponseSchema, { blob }) }),
    };
    const { address } = open.use(await startFakeEtcd((method) => all[method] ?? denied));
    clients.push(open.use(openClient({ member: name, address })));
  }
  const request = { folder: folder.path, now: () => new Date() };
  const backup = await takeFromAny(clients, request, () => undefined);
  expect(backup).toMatchObject({ rejected, manifest: { member: { id }, rejectedMembers: ['m1'] } });
  expect(readdirSync(folder.path)).toHaveLength(2);
  expect(isWhole(backup.manifest)).toBe(blobs.at(-1) === whole);
});

test('rejects a snapshot that is ahead of its member', async () => {
  using folder = temporaryFolder();
  const early = { ...header, revision: 2n };
  const all: typeof answers = {
    Range: answer(RangeResponseSchema, { header: early }),
    Status: answer(StatusResponseSchema, { header: early, version: '3.5.35', leader: 1n }),
    Snapshot: answer(SnapshotResponseSchema, { blob: goldenSnapshot('3.5.35') }),
  };
  await using etcd = await startFakeEtcd((method) => all[method] ?? denied);
  await using client = openClient({ member: 'm1', address: etcd.address });
  const request = { folder: folder.path, now: () => new Date() };
  await expect(takeFromAny([client], request, () => undefined)).rejects.toThrow('is only at 2');
  expect(readdirSync(folder.path)).toEqual([]);

  const save = () => takeFromAny([client], request, () => undefined, { savesRejected: true });
  await expect(save()).rejects.toMatchObject({
    code: 1,
    message: expect.stringMatching(
      /is only at 2[^]*saved unverified:\n {2}m1: \S+rejected\/m1-first\.db\n/,
    ),
  });
  await expect(save()).rejects.toThrow('m1-latest.db');
  await expect(save()).rejects.toThrow('m1-latest.db');
  const rejected = `${folder.path}/rejected`;
  expect(readdirSync(rejected)).toEqual(['.gitignore', 'm1-first.db', 'm1-latest.db']);
  expect(readFileSync(`${rejected}/m1-latest.db`).equals(goldenSnapshot('3.5.35'))).toBe(true);
});

test.for([
  [[], /^Name a voting member .*`--from-survivor`/],
  [['etcdserver: no leader'], /^Start members .*`--from-survivor`/],
  [['connect ECONNREFUSED'], /^Name a voting member .*`--from-survivor`/],
] as const)('a learner refuses the read, and the voters say %j', ([others, advice]) => {
  const errors = ['etcdserver: rpc not supported for learner', ...others];
  const target = { member: 'm1', address: '10.0.0.1:2379' };
  expect(adviceFor(errors.map((error) => ({ target, error })))).toMatch(advice);
});

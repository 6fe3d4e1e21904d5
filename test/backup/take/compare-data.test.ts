import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { compareData } from '../../../src/backup/take/compare-data.ts';
import { comparisonLines } from '../../../src/cli/backup/backup-lines.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { InAnotherCluster } from '../../../src/etcd/by-cluster.ts';
import { type FoundCluster, findMembers } from '../../../src/etcd/find-members.ts';
import {
  AuthUserGetResponseSchema,
  AuthUserListResponseSchema,
  HashKVRequestSchema,
  HashKVResponseSchema,
  LeaseLeasesResponseSchema,
  MemberListResponseSchema,
  RangeRequestSchema,
  RangeResponseSchema,
  StatusResponseSchema,
} from '../../../src/etcd/proto/etcd_pb.js';
import { exitCode } from '../../../src/lib/errors.ts';
import { answer, type FakeAnswer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

const denied: FakeAnswer = { code: 7, details: 'etcdserver: permission denied' };

/** Compares m1 with the others; each has a hash, or refuses to tell it. */
async function compared(
  hashes: readonly (number | undefined)[],
  versions: readonly string[] = [],
  missing: FoundCluster['missing'] = [],
  {
    revisions = [],
    counts = [],
    dbSize = 0n,
    users = [],
    auth = [],
    compacted,
    oldHashes = [],
    backup = { authEnabled: false, users: 0, roles: 0 },
  }: {
    revisions?: readonly bigint[];
    counts?: readonly bigint[];
    dbSize?: bigint;
    users?: readonly (string[] | null)[];
    auth?: readonly boolean[];
    /** The revision of a compaction, for which all members repeat the same old hash. */
    compacted?: bigint;
    /** 0 if the member has forgotten it. */
    oldHashes?: readonly number[];
    backup?: { authEnabled: boolean; users: number; roles: number; keys?: number };
  } = {},
) {
  await using stack = new AsyncDisposableStack();
  const members = hashes.map((_, index) => ({
    ID: BigInt(index + 1),
    name: `m${index + 1}`,
    clientURLs: ['http://elsewhere:1/not-reachable'],
  }));
  const clients = [];
  for (const [index, hash] of hashes.entries()) {
    const header = {
      clusterId: 0xaan,
      memberId: BigInt(index + 1),
      revision: revisions[index] ?? 10n,
    };
    const answers: Readonly<Record<string, FakeAnswer>> = {
      Status: answer(StatusResponseSchema, {
        header,
        version: versions[index] ?? '3.5.35',
        leader: 1n,
        dbSize,
      }),
      Range: answer(RangeResponseSchema, { header, count: counts[index] ?? 0n }),
      ...(users[index] !== null && {
        UserList: answer(AuthUserListResponseSchema, { users: users[index] ?? [] }),
      }),
      Authenticate: {
        code: 3,
        details: `etcdserver: authentication ${auth[index] ? 'failed' : 'is not enabled'}`,
      },
      UserGet: answer(AuthUserGetResponseSchema, {}),
      LeaseLeases: answer(LeaseLeasesResponseSchema, {}),
      MemberList: answer(MemberListResponseSchema, { header, members }),
      ...(hash !== undefined && { HashKV: answer(HashKVResponseSchema, { header, hash }) }),
    };
    const answerTo = (method: string, request: Uint8Array): FakeAnswer => {
      if (method === 'HashKV' && fromBinary(HashKVRequestSchema, request).revision === compacted)
        return oldHashes[index] === 0
          ? { code: 11, details: 'etcdserver: mvcc: required revision has been compacted' }
          : answer(HashKVResponseSchema, { header, hash: oldHashes[index] ?? 1 });
      const at = method === 'Range' ? fromBinary(RangeRequestSchema, request).revision : 0n;
      return at > 0n && at < (compacted ?? 0n)
        ? { code: 11, details: 'etcdserver: mvcc: required revision has been compacted' }
        : (answers[method] ?? denied);
    };
    const etcd = stack.use(await startFakeEtcd(answerTo));
    clients.push(stack.use(openClient({ member: `endpoint ${index + 1}`, address: etcd.address })));
  }
  const [source] = clients;
  if (source === undefined) throw new Error('no member');
  const found = await findMembers(clients.map(({ target }) => target));
  const path = written(stack.use(temporaryFolder()).path, goldenSnapshot());
  return await compareData(
    source,
    { path, revision: 10, keys: 0, ...backup },
    { ...found, missing },
  );
}

test('names the members that have the data of a backup, and those that were not compared', async () => {
  expect(await compared([7])).toEqual({ same: [], different: [], notCompared: [] });
  expect(await compared([7, 7, 8])).toEqual({ same: ['m2'], different: ['m3'], notCompared: [] });
  expect(await compared([7, 7, undefined, 8], ['', '', '', '3.6.17'])).toEqual({
    same: ['m2'],
    different: [],
    notCompared: [
      expect.stringMatching(/^m3 \(.*permission denied/) as string,
      'm4 (it runs etcd 3.6.17)',
    ],
  });
  const { notCompared } = await compared([undefined, 7]);
  expect(notCompared).toEqual([expect.stringMatching(/^m2 \(.*permission denied/)]);
});

test('tells a member that runs in another cluster from one that is down', async () => {
  const target = { member: 'x', address: 'x:1' };
  const errors = [new InAnotherCluster('bb'), new Error('connect ECONNREFUSED')];
  const missing = errors.map((error, index) => ({
    info: { id: String(index), name: '', peerUrls: [], clientUrls: [], isLearner: false },
    silence: { target, error },
  }));
  const { notCompared } = await compared([7], [], missing);
  expect(notCompared).toEqual(['0 (it runs in another cluster, bb)', '1 (no answer)']);
});

test('rejects the data of a member that has no majority', async () => {
  await expect(compared([8, 7, 7])).rejects.toMatchObject({
    code: exitCode.violated,
    message:
      'The data of m1 differs from that of m2 and m3 at revision 10. Take the backup from another member, and replace m1.',
  });
  await expect(compared([8, 7])).rejects.toThrow(/^The data of m1 differs .* Nothing tells which/);
});

test('blames no member if all differ', async () => {
  await expect(compared([7, 8, 9])).rejects.toThrow(/ Nothing tells which is right/);
});

test.for([0n, 1n << 30n])('finds members at another revision, with %s bytes', async (dbSize) => {
  const at = (...revisions: bigint[]) => compared([7, 7, 7], [], [], { revisions, dbSize });
  expect((await at(10n, 10n, 10n)).different).toEqual([]);
  expect((await at(10n, 10n, 35n)).different).toEqual(['m3']);
  expect((await at(10n, 4n, 10n)).different).toEqual(['m2']);
  await expect(at(10n, 4n, 4n)).rejects.toThrow(/^The data of m1 differs .* replace m1\.$/);
});

test.for([0n, 1n << 30n])('finds members with other users, with %s bytes', async (dbSize) => {
  const having = (...users: string[][]) => compared([7, 7, 7], [], [], { users, dbSize });
  expect((await having(['app'], ['app'], ['app'])).different).toEqual([]);
  expect((await having(['app'], ['app'], [])).different).toEqual(['m3']);
  expect((await having(['app'], [], [])).different).toEqual(['m2', 'm3']);
  await expect(having([], ['app'], ['app'])).rejects.toThrow(/differs .* replace m1\.$/);
});

test('says whose users it could not read', async () => {
  const { notCompared } = await compared([7, 7, 7], [], [], { users: [[], [], null] });
  expect(notCompared).toEqual(['the users and leases of m3']);
});

test('rejects a backup without the authentication that most members have', async () => {
  const users = [['root'], ['root'], ['root']];
  const having = (...auth: boolean[]) => compared([7, 7, 7], [], [], { users, auth });
  expect(await having()).toEqual({ same: ['m2', 'm3'], different: [], notCompared: [] });
  await expect(having(false, true, true)).rejects.toThrow(
    /differs .*: it lacks authentication\. .* replace m1\.$/,
  );
});

test('rejects a backup without the authentication that its own member has', async () => {
  const backup = { authEnabled: false, users: 1, roles: 1 };
  await expect(compared([7], [], [], { auth: [true], backup })).rejects.toMatchObject({
    message: expect.stringContaining('has authentication on, but its snapshot has it off'),
  });
});

test.each([
  [true, 'passwords, unused roles and whether the other members have authentication on'],
  [false, 'passwords and unused roles'],
])('says what it does not compare if there are users (authentication: %s)', async (on, what) => {
  const backup = { authEnabled: on, users: 1, roles: 1 };
  expect(comparisonLines(await compared([7, 7, 8], [], [], { backup }))).toEqual([
    '  the same keys as m2',
    `  data not compared: ${what}`,
  ]);
  expect(comparisonLines(await compared([7], [], [], { backup }))).toEqual([]);
});

test.each([
  ['the source', [7, 7, 7], [2n, 0n, 0n], 2],
  ['a member that was not restarted', [7, 7, 7], [0n, 0n, 1n], 1],
  ['only a member with other data', [7, 7, 8], [0n, 0n, 1n], undefined],
])('keys that %s counts beyond those of the backup', async (_, hashes, counts, lostKeys) => {
  expect((await compared(hashes, [], [], { counts })).lostKeys).toBe(lostKeys);
});

test('counts the keys behind a proxy, whose members are unknown', async () => {
  await using proxy = await startFakeEtcd(() =>
    answer(RangeResponseSchema, { header: {}, count: 3n }),
  );
  await using source = openClient({ member: 'proxy', address: proxy.address });
  const backup = { path: 'unread', revision: 10, keys: 2, authEnabled: false, users: 0, roles: 0 };
  expect(await compareData(source, backup, 'it is a proxy')).toMatchObject({
    notCompared: ['it is a proxy'],
    lostKeys: 1,
  });
});

test('says that roles are not compared if there are more than 100 users', async () => {
  const backup = { authEnabled: false, users: 101, roles: 1 };
  expect((await compared([7, 7], [], [], { backup })).neverCompared).toBe('passwords and roles');
});

test('does not trust the hash of a compaction after the next write', async () => {
  const later = { compacted: 10n, revisions: [11n, 11n, 11n] };
  await expect(compared([8, 7, 7], [], [], later)).rejects.toThrow('The data of m1 differs');
  const replaced = { ...later, oldHashes: [8, 7, 7] };
  await expect(compared([7, 7, 7], [], [], replaced)).rejects.toThrow('The data of m1 differs');
  const restarted = { ...later, oldHashes: [1, 1, 0] };
  expect(await compared([7, 7, 7], [], [], restarted)).toMatchObject({
    same: ['m2', 'm3'],
    notCompared: expect.arrayContaining(['m3 (the values that the next write replaced)']),
  });
  expect((await compared([7, 7, 7], [], [], later)).notCompared.join()).not.toContain('replaced');
});

test('rejects a backup with more keys than its member counts', async () => {
  const backup = { authEnabled: false, users: 0, roles: 0, keys: 2 };
  await expect(compared([7], [], [], { backup, counts: [1n] })).rejects.toThrow('counts only 1');
});

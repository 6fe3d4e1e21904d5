import { setTimeout } from 'node:timers/promises';
import { fromBinary } from '@bufbuild/protobuf';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { notComparable } from '../../../src/backup/restore/not-comparable.ts';
import { exitCode } from '../../../src/lib/errors.ts';
import { openClient, type EtcdClient } from '../../../src/etcd/client.ts';
import {
  HashKVRequestSchema,
  HashKVResponseSchema,
  AlarmResponseSchema,
  AlarmType,
  AuthUserGetResponseSchema,
  AuthUserListResponseSchema,
  LeaseLeasesResponseSchema,
  MemberListResponseSchema,
  RangeRequestSchema,
  RangeResponseSchema,
  SnapshotResponseSchema,
  StatusResponseSchema,
} from '../../../src/etcd/proto/etcd_pb.js';
import { verifiedLines } from '../../../src/cli/restore/verify.ts';
import { sameHash } from '../../../src/backup/restore/same-hash.ts';
import { restoredIds } from '../../../src/backup/restore/running-members.ts';
import { compareRestored, verifyRestore } from '../../../src/backup/restore/verify-restore.ts';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { liveKeys } from '../../../src/backup/snapshot/revisions.ts';
import { openSnapshotFile } from '../../../src/backup/snapshot/snapshot-file.ts';
import { drillHere } from '../../fixtures/drill.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { changed, goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

const folder = temporaryFolder();
const snapshot = written(folder.path, goldenSnapshot('3.5.35'));
const open = new AsyncDisposableStack();
open.use(folder);
afterAll(() => open.disposeAsync());

/** A member that serves the snapshot's data, unless overridden. */
async function member(
  name: string,
  {
    clusterId = 0xaan,
    memberId = 1n,
    leads = true,
    reads = true,
    compactions = [4n],
    hash = 7,
    earlierHash = hash,
    hashesInMs = 0,
    remembers = false,
    latest = 50n,
    raftIndex = 100n,
    ids = [1n, 2n],
    learners = [],
    clientURLs = [],
    peerURLs = [],
    extra = false,
    now = served(),
    version = '3.5.35',
    writes,
    hasAuth = false,
    users = [],
    alarms = [],
    leases = [[]],
  }: {
    readonly clusterId?: bigint;
    readonly memberId?: bigint;
    readonly leads?: boolean;
    /** It answers a named revision with the hash from before it compacted that revision. */
    readonly remembers?: boolean;
    readonly reads?: boolean;
    /** One value per answer; the last one repeats. */
    readonly compactions?: readonly bigint[];
    readonly hash?: number;
    readonly earlierHash?: number;
    readonly hashesInMs?: number;
    readonly latest?: bigint;
    readonly raftIndex?: bigint;
    /** Of all members. */
    readonly ids?: readonly bigint[];
    readonly learners?: readonly bigint[];
    readonly clientURLs?: string[];
    readonly peerURLs?: string[];
    /** It serves a key that is not in the backup. */
    readonly extra?: boolean;
    /** Its keys at the newest revision. */
    readonly now?: ReturnType<typeof served>;
    readonly version?: string;
    readonly hasAuth?: boolean;
    readonly users?: string[];
    readonly alarms?: readonly AlarmType[];
    /** One list per answer; the last one repeats. */
    readonly leases?: readonly (readonly bigint[])[];
    /** Those of the whole cluster: another client writes before every read, and a member follows with its own reads. */
    readonly writes?: { newest: bigint };
  } = {},
): Promise<EtcdClient> {
  const header = { clusterId, memberId, revision: latest };
  const left = [...compactions];
  let applied = latest;
  const lists = [...leases];
  const etcd = await startFakeEtcd((method, body) => {
    if (['Alarm', 'UserList', 'Authenticate'].includes(method)) raftIndex += 1n;
    if (method === 'Status')
      return answer(StatusResponseSchema, {
        header,
        version,
        raftIndex,
        leader: leads ? 1n : 0n,
        isLearner: learners.includes(memberId),
      });
    if (method === 'Alarm')
      return answer(AlarmResponseSchema, { alarms: alarms.map((alarm) => ({ alarm })) });
    if (method === 'Snapshot')
      return answer(SnapshotResponseSchema, { blob: goldenSnapshot('3.5.35') });
    if (method === 'UserList') return answer(AuthUserListResponseSchema, { users });
    if (method === 'UserGet') return answer(AuthUserGetResponseSchema, {});
    if (method === 'Authenticate')
      return {
        code: 9,
        details: `etcdserver: authentication ${hasAuth ? 'failed' : 'is not enabled'}`,
      };
    if (method === 'LeaseLeases') {
      const list = (lists.length > 1 ? lists.shift() : lists[0]) ?? [];
      return answer(LeaseLeasesResponseSchema, { leases: list.map((ID) => ({ ID })) });
    }
    if (method === 'MemberList')
      return answer(MemberListResponseSchema, {
        members: ids.map((ID) => ({
          ID,
          name: `m${ID}`,
          clientURLs,
          peerURLs,
          isLearner: learners.includes(ID),
        })),
      });
    if (method === 'HashKV') {
      const { revision: at } = fromBinary(HashKVRequestSchema, body);
      if (version === '3.4.23' && at === compactions[0])
        return { code: 11, details: 'etcdserver: mvcc: required revision has been compacted' };
      if (at > applied)
        return { code: 11, details: 'etcdserver: mvcc: required revision is a future revision' };
      if (remembers && at > 0n)
        return answer(HashKVResponseSchema, { header, hash: 99, compactRevision: -1n });
      const compactRevision = (left.length > 1 ? left.shift() : left[0]) ?? 0n;
      return setTimeout(
        hashesInMs,
        answer(HashKVResponseSchema, {
          header,
          hash: at > 0n && at < latest ? earlierHash : hash,
          compactRevision,
        }),
      );
    }
    if (!reads) return { code: 14, details: 'etcdserver: no leader' };
    if (fromBinary(RangeRequestSchema, body).revision > latest)
      return { code: 11, details: 'etcdserver: mvcc: required revision is a future revision' };
    const { revision } = fromBinary(RangeRequestSchema, body);
    if (writes && revision === 0n) header.revision = applied = writes.newest += 1n;
    if (revision > 0n && revision < (compactions.at(-1) ?? 0n))
      return { code: 11, details: 'etcdserver: mvcc: required revision has been compacted' };
    const added = extra ? [{ key: Buffer.from('zzz') }] : [];
    const kvs = revision === 0n ? now : [...served(), ...added];
    return answer(RangeResponseSchema, { header, kvs, count: BigInt(kvs.length) });
  });
  const client = openClient({ member: name, address: etcd.address });
  open.use(etcd);
  return open.use(client);
}

function served() {
  using file = openSnapshotFile(snapshot);
  return Array.from(liveKeys(file), ({ key, value, lease, ...kv }) => ({
    key: Uint8Array.from(key),
    value: Uint8Array.from(value),
    lease,
    createRevision: BigInt(kv.createRevision),
    modRevision: BigInt(kv.modRevision),
    version: BigInt(kv.version),
  }));
}

/** Runs the command for a single member with the users of the backup. */
async function verified(state: Parameters<typeof member>[1]) {
  const { target } = await member('m1', {
    ids: [1n],
    latest: 10n,
    hasAuth: true,
    users: ['root'],
    ...state,
  });
  return await drillHere(['restore', 'verify', snapshot, '--endpoints', target.address]);
}

test('is inconclusive while an alarm is active', async () => {
  expect(await verified({})).toMatchObject({ exitCode: 0 });
  expect(await verified({ alarms: [AlarmType.NOSPACE] })).toMatchObject({
    exitCode: 2,
    stdout: expect.stringMatching(
      /^inconclusive: .*\n {2}the alarm NOSPACE is active, so the cluster refuses writes: `.*drill diagnose` says how to clear it\n/,
    ),
  });
});

test('is inconclusive for one member of several, unless that is intended', async () => {
  const proof = await verifyRestore(snapshot, [await member('m1', { ids: [1n], latest: 10n })]);
  const alone = { ...proof, missingAccess: [], users: 0, formerMembers: 3 };
  expect(verifiedLines(alone, 'a.db')).toEqual([
    expect.stringMatching(/^inconclusive: /),
    '  it has one member, and the backup lists 3: if other hosts were restored, too, they run separate clusters. If one member is intended, run again with `--new-addresses`',
  ]);
  expect(verifiedLines(alone, 'a.db', { isShrunk: true })).toEqual([
    expect.stringMatching(/^verified: /),
  ]);
});

test('detects members that differed after the restore, and agree only since a write', async () => {
  const clients = [
    await member('m1'),
    await member('m2', { memberId: 2n, earlierHash: 8 }),
  ] as const;
  await expect(verifyRestore(snapshot, clients)).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringContaining('(hashes 8 and 7)'),
  });
});

test('detects members that were restored from different backups of one cluster', async () => {
  const clients = [await member('m1', { latest: 20n }), await member('m2', { memberId: 2n })];
  await expect(verifyRestore(snapshot, clients as [EtcdClient, EtcdClient])).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringContaining('m1 lacks revision 50, which another member has'),
  });
});

test.each([
  ['the lease 00000000000000ff', { leases: [[255n]] }],
  ['the alarm NOSPACE', { alarms: [AlarmType.NOSPACE] }],
  ['the user "app"', { users: ['app'] }],
  ['authentication on', { hasAuth: true }],
])('detects that only one member has %s', async (what, state) => {
  const clients = [await member('m1'), await member('m2', { memberId: 2n, ...state })] as const;
  await expect(verifyRestore(snapshot, clients)).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringContaining(`m2 has ${what}, but m1 does not`),
  });
});

test.each([
  [{ hasAuth: true, users: ['root'] }, 'verified'],
  [{ hasAuth: true, users: ['root', 'added'] }, 'inconclusive'],
  [{ hasAuth: false, users: ['root'] }, 'inconclusive'],
  [{ hasAuth: true, users: ['other'] }, 'inconclusive'],
])('compares users and authentication with the backup: %j is %s', async (state, word) => {
  const proof = await verifyRestore(snapshot, [await member('m1', { ids: [1n], ...state })]);
  expect(verifiedLines(proof, 'backup.db')[0]).toMatch(new RegExp(`^${word}: the cluster serves`));
});

test('names the users that only the cluster has, as after a restore of another backup', async () => {
  const state = { ids: [1n], hasAuth: true, users: ['root', 'removed'] };
  const proof = await verifyRestore(snapshot, [await member('m1', state)]);
  expect(verifiedLines(proof, 'backup.db')).toContainEqual(
    expect.stringMatching(/^ {2}the cluster has the user "removed", but the backup does not/),
  );
});

test('does not blame the backup for a `--bump-revision` that is too high', () =>
  expect(
    member('m1', { ids: [1n] }).then((m1) => verifyRestore(snapshot, [m1], { bump: 5000 })),
  ).rejects.toThrow('or without this `--bump-revision`'));

test('names an alarm once, although every member has raised it', async () => {
  const proof = await verifyRestore(snapshot, [await member('m1', { ids: [1n] })]);
  const alarms = ['1', '2'].map((memberId) => ({ memberId, alarm: 'NOSPACE' as const }));
  const lines = verifiedLines({ ...proof, alarms }, 'backup.db');
  expect(lines.filter((line) => line.includes('NOSPACE'))).toHaveLength(1);
});

test('accepts leases that are granted and revoked meanwhile', async () => {
  const clients = [
    await member('m1', {
      leases: [
        [1n, 2n],
        [1n, 2n, 3n],
        [2n, 3n, 4n],
      ],
    }),
    await member('m2', { memberId: 2n, leases: [[1n], [2n], [2n, 3n]] }),
  ] as const;
  expect(await verifyRestore(snapshot, clients)).toMatchObject({ revision: 10 });
});

test('accepts the endpoints of one new cluster', async () => {
  const clients = [await member('m1'), await member('m2', { memberId: 2n })] as const;
  expect(await verifyRestore(snapshot, [...clients])).toMatchObject({ revision: 10, hash: 7 });
});

test('accepts a cluster that is written to meanwhile', async () => {
  const writes = { newest: 50n };
  const clients = [
    await member('m1', { writes }),
    await member('m2', { memberId: 2n, writes }),
  ] as const;
  expect(await verifyRestore(snapshot, [...clients])).toMatchObject({ revision: 10, hash: 7 });
});

test('detects a cluster that was restored from a later backup', async () => {
  await expect(
    verifyRestore(snapshot, [await member('m1', { raftIndex: 39n })]),
  ).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringMatching(/^m1 was restored from a later backup/),
  });
  await verifyRestore(snapshot, [await member('m1', { raftIndex: 40n })]);
});

test('fails a later backup at the second try, too', async () => {
  const clients = [
    await member('m1', { raftIndex: 39n }),
    await member('m2', { memberId: 2n }),
  ] as const;
  for (let tries = 0; tries < 2; tries += 1)
    await expect(verifyRestore(snapshot, clients)).rejects.toThrow('from a later backup');
});

test.for([10n, 50n])('verifies a fully compacted backup on etcd 3.4, at %s', async (latest) => {
  const old = await member('m1', { version: '3.4.23', compactions: [10n], latest });
  const hash = latest === 10n ? 7 : undefined;
  expect(await verifyRestore(snapshot, [old])).toMatchObject({ revision: 10, hash });
});

test('cannot compare the members of different releases', async () => {
  const newer = await member('m2', { memberId: 2n, version: '3.6.1', hash: 8 });
  await expect(verifyRestore(snapshot, [await member('m1'), newer])).rejects.toMatchObject({
    code: exitCode.inconclusive,
    message:
      'The members run different releases of etcd (3.5.35 and 3.6.1), which hash the same data differently. Verify again once all run the same one.',
  });
});

test('rejects an endpoint of another cluster', async () => {
  const clients = [await member('m1'), await member('m2', { clusterId: 0xbbn })] as const;
  await expect(verifyRestore(snapshot, [...clients])).rejects.toMatchObject({
    code: exitCode.violated,
    message:
      'The endpoints belong to 2 clusters: aa (m1) and bb (m2). They were restored with different tokens or members. Stop them all, and restore them with the commands of one plan.',
  });
});

test.each([
  [{ leads: false }, 'it knows no leader'],
  [{ reads: false }, 'etcdserver: no leader'],
])('is inconclusive for an isolated endpoint (%o)', async (state, reason) => {
  const clients = [await member('m1'), await member('m2', state)] as const;
  await expect(verifyRestore(snapshot, [...clients])).rejects.toMatchObject({
    code: exitCode.inconclusive,
    message: `Cannot compare m2 with the backup: ${reason}. Check that it is running and connected to a leader, and try again.`,
  });
});

test('names every endpoint that cannot be compared', async () => {
  const isolated = [await member('m2', { leads: false }), await member('m3', { reads: false })];
  await expect(verifyRestore(snapshot, [await member('m1'), ...isolated])).rejects.toMatchObject({
    code: exitCode.inconclusive,
    message: expect.stringMatching(/^Cannot compare m2 .*\n +Cannot compare m3 /),
  });
});

test('rejects the old cluster', async () => {
  const old = await member('m1', { memberId: 0x8e9e05c52164694dn });
  await expect(verifyRestore(snapshot, [old])).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringContaining('it belongs to the old cluster, or was started or restored'),
  });
  const restored = await member('m2', { clusterId: 0xbbn });
  await expect(verifyRestore(snapshot, [restored, old])).rejects.toThrow(/^m1 .* the old cluster/);
});

test('is inconclusive for a restore with the old token, which it tells by the short log', async () => {
  const [old] = (await openSnapshot(snapshot)).members;
  const memberId = BigInt(`0x${old?.id}`);
  expect(await verified({ memberId, ids: [memberId], raftIndex: 3n })).toMatchObject({
    exitCode: 2,
    stdout: expect.stringMatching(
      /^inconclusive: .*191 keys.*\n {2}it has the token of the old cluster, or etcd has ignored the restored log, so a member with old data could join\. Restore again with a new token/,
    ),
  });
});

test('rejects a database with members that the cluster does not list, since 3.6', async () => {
  const [stored] = (await openSnapshot(snapshot)).members;
  const verify = async (version: string, ids: bigint[]) =>
    verifyRestore(snapshot, [await member('m1', { version, ids, latest: 10n })]);
  await expect(verify('3.6.16', [1n])).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringContaining('its database has 1 member that the cluster does not list'),
  });
  expect(await verify('3.6.16', [1n, BigInt(`0x${stored?.id}`)])).toMatchObject({ keys: 191 });
  expect(await verify('3.5.35', [1n])).toMatchObject({ keys: 191 });
});

test('takes no snapshot of a member that has its id from the restored log', async () => {
  const backup = { summary: await openSnapshot(snapshot) };
  const peerUrls = ['http://127.0.0.1:2380'];
  const memberId = BigInt(`0x${restoredIds([{ peerUrls }], 'of-the-plan')[0]?.id}`);
  const state = { version: '3.7.3', memberId, ids: [memberId], peerURLs: peerUrls, latest: 10n };
  const stale = await member('m1', state);
  await expect(compareRestored(backup, [stale], { bump: 0, token: 'another' })).rejects.toThrow(
    'does not list',
  );
  expect(await compareRestored(backup, [stale], { bump: 0, token: 'of-the-plan' })).toMatchObject({
    keys: 191,
  });
});

test('is inconclusive if it cannot store a snapshot', async () => {
  const restored = await member('m1', { version: '3.7.3', ids: [1n], latest: 10n });
  vi.stubEnv('TMPDIR', `${folder.path}/missing`);
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(verifyRestore(snapshot, [restored])).rejects.toMatchObject({
    code: exitCode.inconclusive,
    message: expect.stringContaining('Set TMPDIR'),
  });
});

test('looks into the database of every voter', async () => {
  const [stored] = (await openSnapshot(snapshot)).members;
  const alike = { version: '3.7.3', latest: 10n };
  const first = await member('m1', { ...alike, ids: [1n, 2n, BigInt(`0x${stored?.id}`)] });
  const second = await member('m2', { ...alike, memberId: 2n });
  await expect(verifyRestore(snapshot, [first, second])).rejects.toThrow(/^m2 has the keys/);
});

test('names a listed member that has the address of another', async () => {
  const doubled = await member('m1', { peerURLs: ['http://m1:2380'] });
  await expect(verifyRestore(snapshot, [doubled])).rejects.toThrow(
    'as running ones: 2. Restore again',
  );
});

test('tells an empty cluster with the old flags from the old cluster', async () => {
  const empty = await member('m1', { memberId: 0x8e9e05c52164694dn, latest: 1n });
  await expect(verifyRestore(snapshot, [empty])).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringContaining('it is at revision 1, and the backup at 10. It was started'),
  });
});

test('detects members that were restored separately with the old token', async () => {
  const memberId = 0x8e9e05c52164694dn;
  const first = await member('m1', { memberId });
  const second = await member('m2', { memberId, clusterId: 0xbbn });
  await expect(verifyRestore(snapshot, [first, second])).rejects.toThrow('belong to 2 clusters');
});

test('detects members that were each restored alone, with the same ids', async () => {
  const first = await member('m1', { clientURLs: ['http://127.0.0.1:1'] });
  const second = await member('m2', { clientURLs: ['http://127.0.0.2:1'] });
  await expect(verifyRestore(snapshot, [first, second])).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringMatching(/^m1 and m2 are separate clusters with one id/),
  });
  await verifyRestore(snapshot, [first, first]);
});

test('detects a member that was forced into a separate cluster', async () => {
  const clients = [
    await member('m1', { ids: [1n] }),
    await member('m2', { memberId: 2n }),
  ] as const;
  await expect(verifyRestore(snapshot, [...clients])).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringMatching(/^m1 and m2 are separate clusters with one id/),
  });
});

test('lists five endpoints by their clusters', async () => {
  const ids = [0xaan, 0xbbn, 0xaan, 0xbbn, 0xaan];
  const [first, ...others] = await Promise.all(
    ids.map((clusterId, index) => member(`m${index + 1}`, { clusterId })),
  );
  if (!first) throw new Error('no member');
  await expect(verifyRestore(snapshot, [first, ...others])).rejects.toThrow(
    'The endpoints belong to 2 clusters: aa (m1, m3, m5) and bb (m2, m4). They were restored',
  );
});

test('names the members that were not asked, also if one was asked twice', async () => {
  const ids = [1n, 2n, 3n];
  const clients = [
    await member('a', { ids, latest: 10n }),
    await member('b', { ids, latest: 10n }),
  ] as const;
  const proof = await verifyRestore(snapshot, [...clients]);
  expect(verifiedLines(proof, 'backup.db')).toEqual([
    `inconclusive: 1 of 3 members serves the keys of backup.db: ${proof.keys} keys at revision 10; hash 7 at it`,
    '  not asked: m2 and m3; verify again with every member',
    expect.stringMatching(/^ {2}never started: m2 and m3\. If there is no such member/),
    '  the backup has authentication on and the user "root", but the cluster does not: unless that was changed since, it was restored from another backup',
    '  not compared: passwords and roles',
  ]);
  const found = await verifyRestore(snapshot, [await member('c', { ids: [1n], now: [] })]);
  const whole = { ...found, missingAccess: [], goneKeys: 0 };
  expect(verifiedLines(found, 'backup.db')).toContainEqual(
    expect.stringContaining(`it now lacks ${found.keys - 1} of the backup's`),
  );
  expect(verifiedLines({ ...whole, users: 0 }, 'backup.db')).toEqual([
    `verified: the cluster serves backup.db completely: ${proof.keys} keys at revision 10; hash 7 at its endpoint`,
    expect.stringMatching(/^  it has 40 later revisions: unless clients wrote/),
  ]);
  expect(verifiedLines({ ...whole, users: 0, goneKeys: 1 }, 'backup.db')).toEqual([
    expect.stringMatching(/^verified: the cluster serves the keys of backup.db: /),
    expect.stringContaining('40 later revisions'),
    expect.stringContaining("WARNING: it now lacks 1 of the backup's"),
  ]);
  expect(
    verifiedLines({ ...whole, keys: 0, leasedKeys: 0, users: 0, newest: 10 }, 'backup.db'),
  ).toEqual([
    'inconclusive: backup.db has no keys, so there was nothing to compare. Is it the right file?',
  ]);
});

test.each([
  ['all keys', 0, 'verified', served()],
  ['a lease on every key', 0, 'verified', served().map((kv) => ({ ...kv, lease: 1n }))],
  ['three keys', 2, 'inconclusive', served().slice(0, 3)],
  ['other keys', 2, 'inconclusive', served().map((kv) => ({ ...kv, key: kv.key.toReversed() }))],
])('a cluster that now has %s ends with exit code %d', async (_, code, word, now) => {
  const client = await member('m1', { ids: [1n], hasAuth: true, users: ['root'], now });
  const ended = await drillHere([
    'restore',
    'verify',
    snapshot,
    '--endpoints',
    client.target.address,
  ]);
  expect([ended.exitCode, ended.stdout.split(':')[0]]).toEqual([code, word]);
});

test('does not miss keys with a lease, which expire', async () => {
  const client = await member('m1', { now: served().filter(({ lease }) => lease === 0n) });
  expect(await verifyRestore(snapshot, [client])).toMatchObject({ leasedKeys: 1, goneKeys: 0 });
});

test('names a learner, which answers no comparison, but does not need it', async () => {
  const proof = await verifyRestore(snapshot, [await member('m1', { learners: [2n] })]);
  const lines = verifiedLines({ ...proof, missingAccess: [] }, 'backup.db');
  expect(lines[0]).toMatch(/^verified: /);
  expect(lines).toContain('  not compared: the learner m2');
});

test('compares only the voters if a learner is among the endpoints', async () => {
  const voter = await member('m1', { learners: [2n] });
  const learner = await member('m2', { learners: [2n], memberId: 2n, reads: false });
  const proof = await verifyRestore(snapshot, [learner, voter]);
  expect(proof).toMatchObject({ members: 1, notAsked: [], learners: [{ name: 'm2' }] });
  await expect(verifyRestore(snapshot, [learner])).rejects.toThrow('It is a learner');
});

test('prints no hash of a later revision if etcd does not hash that of the backup', async () => {
  const old = await member('m1', { ids: [1n], version: '3.4.23', compactions: [10n] });
  const [line] = verifiedLines(await verifyRestore(snapshot, [old]), 'backup.db');
  expect(line).toMatch(/ keys at revision 10, at its endpoint$/);
});

test('finds a raised revision by itself, also if keys were written since', async () => {
  for (const latest of [1010n, 1020n]) {
    const raised = await member('m1', { latest, compactions: [1010n] });
    expect(await verifyRestore(snapshot, [raised])).toMatchObject({ revision: 1010 });
  }
});

test('tells another backup from a later compaction by the revision that a plan chooses', async () => {
  const verify = async (oldest: bigint) =>
    verifyRestore(snapshot, [
      await member('m1', { latest: oldest, compactions: [oldest], extra: true }),
    ]);
  await expect(verify(3_000_000_100_000n)).rejects.toMatchObject({
    code: exitCode.violated,
    message: expect.stringContaining('0 keys lost, 0 changed, 1 not in the backup'),
  });
  await expect(verify(3_000_000_100_001n)).rejects.toMatchObject({
    code: exitCode.inconclusive,
    message:
      'm1 has compacted revision 10, and its oldest revision, 3000000100001, differs from the backup. It was restored from another backup, or has compacted later writes: verify a restore right after the start.',
  });
});

test('waits for the hash of a large database', async () => {
  expect(await sameHash([await member('m1', { hashesInMs: 5500 })], 10)).toBe(7);
}, 20_000);

test('compares a restarted member with those that remember the hash of their compaction', async () => {
  expect(await sameHash([await member('m1', { remembers: true }), await member('m2')], 50)).toBe(7);
});

test('does not trust the hash that all members remember', async () => {
  const [sound, damaged] = [{ remembers: true }, { remembers: true, hash: 8 }];
  await expect(
    sameHash([await member('m1', sound), await member('m2', damaged)], 50),
  ).rejects.toThrow('hashes 8 and 7');
});

test('compares hashes only at the same compaction revision', async () => {
  const late = await member('m2', { compactions: [9n, 4n] });
  expect(await verifyRestore(snapshot, [await member('m1'), late])).toMatchObject({ hash: 7 });
  const other = await member('m3', { compactions: [9n], hash: 8 });
  await expect(verifyRestore(snapshot, [await member('m1'), other])).rejects.toMatchObject({
    code: exitCode.inconclusive,
    message:
      "The endpoints' hashes cannot be compared: the members have compacted different revisions, m1 at 4, m3 at 9. Verify again after the compaction.",
  });
  const differs = await member('m4', { hash: 8 });
  await expect(verifyRestore(snapshot, [await member('m1'), differs])).rejects.toMatchObject({
    code: exitCode.violated,
    message:
      'm4 and m1 differ at revision 50 (hashes 8 and 7): one is damaged, or they were not restored from the same backup with the same `--bump-revision`. Stop them all and restore them by one plan.',
  });
}, 20_000);

test('counts a bump from the newest revision, even if a compaction is above it', async () => {
  const compacted = changed((database) => {
    for (const name of ['scheduledCompactRev', 'finishedCompactRev'])
      for (let at = 0; (at = database.indexOf(name, at)) >= 0; at += name.length)
        database.writeBigUInt64BE(20n, at + name.length);
  }, goldenSnapshot('3.5.35'));
  const path = written(folder.path, compacted, 'compacted.db');
  expect(
    await verifyRestore(path, [await member('m1', { latest: 1010n })], { bump: 1000 }),
  ).toMatchObject({
    revision: 1010,
  });
  expect(await verifyRestore(path, [await member('m1')], { bump: 5 })).toMatchObject({
    revision: 20,
  });
});

test('says what a secured member needs', async () => {
  const client = await member('m1');
  expect(notComparable(client, 'self-signed certificate in certificate chain').message).toContain(
    '`--cacert`',
  );
  expect(notComparable(client, 'etcdserver: user name is empty').message).toContain('`--user`');
});

test('takes a grpc-proxy for no cluster of one member', async () => {
  await expect(verifyRestore(snapshot, [await member('p', { ids: [0n] })])).rejects.toMatchObject({
    code: exitCode.inconclusive,
    message: expect.stringContaining('p is an `etcd grpc-proxy`'),
  });
});

test('detects a later backup that has compacted the revision of this one', async () => {
  const later = await member('m1', { latest: 110n, compactions: [105n], raftIndex: 4n });
  await expect(verifyRestore(snapshot, [later])).rejects.toMatchObject({ code: exitCode.violated });
});

test('a cluster that now has other values does not serve the backup completely', async () => {
  const now = served().map((kv) => ({ ...kv, value: Buffer.from('bad') }));
  const proof = await verifyRestore(snapshot, [await member('m1', { ids: [1n], now })]);
  const lines = verifiedLines({ ...proof, missingAccess: [] }, 'backup.db');
  expect(lines[0]).toContain('verified: the cluster serves the keys of backup.db');
  expect(lines[2]).toContain(`WARNING: it now has other values for ${proof.keys - 1} of`);
});

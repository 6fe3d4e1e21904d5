import { createHash } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openAdmin, type EtcdAdmin } from '../../src/etcd/admin.ts';
import { openClient, type EtcdClient } from '../../src/etcd/client.ts';
import { EtcdError } from '../../src/etcd/error.ts';
import { snapshot } from '../../src/etcd/snapshot.ts';
import { startSingleEtcd, type SingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { withStorageVersion } from '../fixtures/docker/storage-version.ts';

let etcd: SingleEtcd;
let client: EtcdClient;
let admin: EtcdAdmin;
beforeAll(async () => {
  etcd = await startSingleEtcd({ flags: ['--name=only', '--quota-backend-bytes=16777216'] });
  client = openClient({ member: 'only', address: etcd.address });
  admin = openAdmin(client);
}, 60_000);
afterAll(async () => {
  await client[Symbol.asyncDispose]();
  await etcd[Symbol.asyncDispose]();
});

const put = (key: string, value: string) =>
  client.perform({ kind: 'put', key, value }, { deadlineMs: 5000 });

const compact = (revision: number) =>
  client.perform({ kind: 'compact', revision }, { deadlineMs: 5000 });

async function readSnapshot(): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of snapshot(client, { idleMs: 10_000 })) chunks.push(chunk);
  return Buffer.concat(chunks);
}

test('status returns the member, its leader and its version', async () => {
  const status = await withStorageVersion(client);
  expect(status).toMatchObject({
    version: '3.7.5',
    storageVersion: '3.7.0',
    isLearner: false,
    errors: [],
  });
  expect(status.memberId).toMatch(/^[0-9a-f]+$/);
  expect(status.leader).toBe(status.memberId);
  expect(status.raftTerm).toBeGreaterThan(1);
  expect(status.dbSizeBytes).toBeGreaterThanOrEqual(status.dbSizeInUseBytes ?? Infinity);
});

test('lists, adds and removes members', async () => {
  const added = await admin.memberAdd({ peerUrls: ['http://127.0.0.1:9999'], learner: true });
  expect(added).toMatchObject({ name: '', peerUrls: ['http://127.0.0.1:9999'], isLearner: true });
  const members = await admin.memberList();
  expect(members.map(({ name, isLearner, peerUrls }) => [name, isLearner, peerUrls])).toEqual(
    expect.arrayContaining([
      ['only', false, ['http://localhost:2380']],
      ['', true, ['http://127.0.0.1:9999']],
    ]),
  );
  await expect(admin.memberPromote(added.id)).rejects.toThrow(
    'MemberPromote on only failed: etcdserver: can only promote a learner member which is in sync with leader (gRPC code 9)',
  );
  await admin.memberRemove(added.id);
  expect(await admin.memberList({ linearizable: false })).toHaveLength(1);
});

test('an error has its code and details', async () => {
  const error = await admin.moveLeader('1').catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(EtcdError);
  expect(error).toMatchObject({
    code: 9,
    details: 'etcdserver: bad leader transferee',
    kind: 'status',
  });
});

test('the hash depends on the revision and the data', async () => {
  const before = await admin.hashKv();
  expect(await admin.hashKv(before.revision)).toMatchObject({ hash: before.hash });
  await put('hash', '1');
  const after = await admin.hashKv();
  expect(after.revision).toBe(before.revision + 1);
  expect(after.hash).not.toBe(before.hash);
  expect(await admin.hashKv(before.revision)).toMatchObject({ hash: before.hash });
  await compact(after.revision);
  expect(await admin.hashKv()).toMatchObject({ compactRevision: after.revision });
});

test('streams a whole snapshot with its checksum', async () => {
  for (let index = 0; index < 4; index++) await put(`snapshot/${index}`, 'x'.repeat(500_000));
  const file = await readSnapshot();
  expect(file.byteLength % 512).toBe(32);
  const sum = createHash('sha256').update(file.subarray(0, -32)).digest('hex');
  expect(file.subarray(-32).toString('hex')).toBe(sum);
});

test('reports a snapshot that sends no data', async () => {
  await etcd.pause();
  try {
    await expect(snapshot(client, { idleMs: 50 }).next()).rejects.toThrow(
      'Snapshot on only failed: nothing of the snapshot arrived for 50 ms',
    );
  } finally {
    await etcd.resume();
  }
});

test('streams a whole snapshot to a slow consumer', async () => {
  for (let index = 0; index < 6; index++) await put(`slow/${index}`, 'x'.repeat(1_000_000));
  const sum = createHash('sha256');
  let last = Buffer.alloc(0);
  for await (const chunk of snapshot(client, { idleMs: 10_000 })) {
    // Long enough for everything that HTTP/2 flow control allows to arrive, including the end of
    // the stream.
    await pause(1);
    const seen = Buffer.concat([last, chunk]);
    sum.update(seen.subarray(0, -32));
    last = seen.subarray(-32);
  }
  expect(last.toString('hex')).toBe(sum.digest('hex'));
});

test('exceeding the quota raises an alarm and leaves the write unknown; compact, defragment and disarm clear it', async () => {
  const value = 'x'.repeat(1_000_000);
  let outcome = await put('quota', value);
  for (let written = 1; outcome.status === 'ok' && written < 40; written++) {
    outcome = await put('quota', value);
  }
  expect(outcome).toEqual({
    status: 'unknown',
    error: { code: 8, message: 'etcdserver: mvcc: database space exceeded' },
  });
  const [alarm] = await admin.alarms();
  const { memberId, revision } = await admin.status();
  expect(alarm).toEqual({ memberId, alarm: 'NOSPACE' });
  await compact(revision);
  await admin.defragment();
  if (alarm !== undefined) await admin.disarm(alarm);
  expect(await admin.alarms()).toEqual([]);
  expect(await put('quota', 'small')).toMatchObject({ status: 'ok' });
});

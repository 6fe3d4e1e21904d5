import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type EtcdClient, openClient } from '../../../src/etcd/client.ts';
import { snapshot } from '../../../src/etcd/snapshot.ts';
import type { Request } from '../../../src/record/history/operation.ts';
import { askLive } from '../../../src/rehearse/rehearsal-drill.ts';
import { compareKeyspace } from '../../../src/backup/compare/compare-keyspace.ts';
import { countKeys } from '../../../src/etcd/read-keys.ts';
import { openSnapshot, type SnapshotSummary } from '../../../src/backup/snapshot/open-snapshot.ts';
import { startSingleEtcd, type SingleEtcd } from '../../fixtures/docker/single-etcd.ts';
import { changed, goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';
import { fromBinary } from '@bufbuild/protobuf';
import { KV, RangeRequestSchema, RangeResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { rpc } from '../../../src/etcd/rpc.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

const keys = 2500;

describe('compares a snapshot with its etcd', { timeout: 60_000 }, () => {
  const folder = temporaryFolder();
  let etcd: SingleEtcd;
  let client: EtcdClient;
  let file: SnapshotSummary;

  beforeAll(async () => {
    etcd = await startSingleEtcd();
    client = openClient({ member: 'etcd', address: etcd.address });
    for (let from = 0; from < keys; from += 100) {
      const success = Array.from({ length: 100 }, (_, index) => ({
        kind: 'put' as const,
        key: `/registry/pods/p${String(from + index).padStart(5, '0')}`,
        value: `value of ${from + index}`,
      }));
      await perform({ kind: 'txn', compare: [], success, failure: [] });
    }
    await perform({ kind: 'put', key: '/registry/pods/p00007', value: 'twice' });
    await perform({ kind: 'delete', key: '/registry/pods/p00008' });
    const path = join(folder.path, 'whole.db');
    await pipeline(Readable.from(snapshot(client, { idleMs: 10_000 })), createWriteStream(path));
    file = await openSnapshot(path);
  }, 60_000);

  afterAll(async () => {
    await client[Symbol.asyncDispose]();
    await etcd[Symbol.asyncDispose]();
    folder[Symbol.dispose]();
  });

  test('and finds no difference, even after later writes', async () => {
    await perform({ kind: 'put', key: '/registry/pods/later', value: 'later' });
    expect(await compareKeyspace(file, client)).toEqual({
      served: keys - 1,
      matched: keys - 1,
      lost: 0,
      changed: 0,
      extra: 0,
      differences: [],
      prefixes: file.prefixes,
    });
  });

  test('and finds changed values, keys and revisions', async () => {
    const other = changed((database) => {
      replace(database, 'value of 1234', 'value of 9999');
      replace(database, '/registry/pods/p02000', '/registry/pods/q02000');
    }, readFileSync(file.path));
    const summary = await openSnapshot(written(folder.path, other, 'other.db'));
    const { differences, ...found } = await compareKeyspace(summary, client);
    expect(found).toMatchObject({
      served: keys - 1,
      matched: keys - 3,
      lost: 1,
      changed: 1,
      extra: 1,
    });
    expect(
      differences.map(({ kind, key, inFile, served }) => [
        kind,
        key.toString(),
        inFile?.value.toString(),
        served?.value.toString(),
      ]),
    ).toEqual([
      ['lost', '/registry/pods/q02000', 'value of 2000', undefined],
      ['changed', '/registry/pods/p01234', 'value of 9999', 'value of 1234'],
      ['extra', '/registry/pods/p02000', undefined, 'value of 2000'],
    ]);
  });

  test('and counts fewer keys after a delete', async () => {
    const { keys: before } = await countKeys(client);
    await perform({ kind: 'delete', key: '/registry/pods/p00100' });
    expect((await countKeys(client)).keys).toBe(before - 1);
    expect((await countKeys(client, file.revision)).keys).toBe(file.keys);
  });

  test('and reads a live cluster at the revision of the snapshot', async () => {
    const target = { member: 'etcd', address: etcd.address };
    expect(await askLive([target], file)).toMatchObject({
      kind: 'found',
      value: { endpoint: etcd.address, keys: file.keys },
    });
    // A member that has lost an old key answers like the real one, except for the count.
    await using lacking = await startFakeEtcd(async (_, request) => {
      const asked = fromBinary(RangeRequestSchema, request);
      const real = await rpc(client, KV.method.range, asked, 5000);
      return answer(RangeResponseSchema, {
        ...real,
        count: real.count - 1n,
      });
    });
    expect(await askLive([target, { member: 'm2', address: lacking.address }], file)).toMatchObject(
      {
        reason: expect.stringContaining('different numbers of keys') as string,
      },
    );
    await using empty = await startFakeEtcd(() => answer(RangeResponseSchema, {}));
    expect(await askLive([target, { member: 'm3', address: empty.address }], file)).toMatchObject({
      reason: expect.stringContaining('had other keys') as string,
    });
    // That another member has compacted would skip the check.
    await using compacted = await startFakeEtcd(() => ({
      code: 11,
      details: 'etcdserver: mvcc: required revision has been compacted',
    }));
    const both = [compacted, empty].map(({ address }) => ({ member: address, address }));
    expect(await askLive(both, file)).toMatchObject({
      reason: expect.stringMatching(/^\S+ had other keys[^;]+$/) as string,
    });
    // The newest key, one before it, a key that only the file has deleted, and one that only it had.
    const edits = [
      ['twice', 'other'],
      ['value of 2499', 'value of 9999'],
      ['pods/p00008', 'pods/p00009'],
      ['pods/p00008', 'pods/q00008'],
    ] as const;
    const ofClones = edits.map(([from, to]) =>
      changed((data) => replace(data, from, to), readFileSync(file.path)),
    );
    for (const other of [goldenSnapshot(), ...ofClones])
      expect(
        await askLive([target], { ...file, path: written(folder.path, other, 'other.db') }),
      ).toEqual({
        kind: 'unknown',
        reason: expect.stringContaining('had other keys') as string,
      });
    expect(await askLive([target], { ...file, revision: file.revision + 1000 })).toEqual({
      kind: 'unknown',
      reason: `The live cluster has not reached revision ${file.revision + 1000}: it is another cluster, or was restored since (Range on etcd failed: etcdserver: mvcc: required revision is a future revision (gRPC code 11))`,
    });
  });

  test('and is inconclusive once the revision is compacted', async () => {
    await client.perform({ kind: 'compact', revision: file.revision + 1 }, { deadlineMs: 5000 });
    await expect(compareKeyspace(file, client)).rejects.toThrow('has been compacted');
    const target = { member: 'etcd', address: etcd.address };
    expect(await askLive([target], file)).toMatchObject({
      kind: 'unknown',
      reason: expect.stringContaining(
        `The live cluster has compacted revision ${file.revision}`,
      ) as string,
    });
  });

  async function perform(request: Request): Promise<void> {
    const outcome = await client.perform(request, { deadlineMs: 10_000 });
    if (outcome.status !== 'ok') throw new Error(outcome.error.message);
  }
});

/** Replaces every occurrence, because old pages of the file hold copies. */
function replace(database: Buffer, from: string, to: string): void {
  for (let at = database.indexOf(from); at >= 0; at = database.indexOf(from, at + 1))
    database.write(to, at);
}

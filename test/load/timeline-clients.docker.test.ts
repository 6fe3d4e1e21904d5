import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { writeVersions } from '../../src/steps/write-versions.ts';
import { openClient, type EtcdClient } from '../../src/etcd/client.ts';
import { keepLeases } from '../../src/load/keep-leases.ts';
import { recordedClient } from '../../src/load/recorded-client.ts';
import { openWatchStream } from '../../src/load/watch-stream.ts';
import { memorySink } from '../fixtures/memory-sink.ts';
import { startSingleEtcd, type SingleEtcd } from '../fixtures/docker/single-etcd.ts';

let etcd: SingleEtcd;
let wire: EtcdClient;
beforeAll(async () => {
  etcd = await startSingleEtcd();
  wire = openClient({ member: 'm1', address: etcd.address });
});
afterAll(async () => {
  await wire[Symbol.asyncDispose]();
  await etcd[Symbol.asyncDispose]();
});

const nowMs = () => performance.now();
const recorded = (client = wire) => {
  const sink = memorySink();
  return { sink, client: recordedClient(client, { nowMs, sink }) };
};

describe('a recorded client', () => {
  test('records each request with its own client id, and returns the result', async () => {
    const { sink, client } = recorded();
    const put = await client.must({ kind: 'put', key: 'r/a', value: '1' });
    const read = await client.must({ kind: 'range', key: 'r/a' });
    expect(read.kvs).toMatchObject([{ value: '1', modRevision: put.revision }]);
    expect(sink.operations.map(({ request, member }) => [request.kind, member])).toEqual([
      ['put', 'm1'],
      ['range', 'm1'],
    ]);
    const [first, second] = sink.operations.map(({ client: process }) => process);
    expect(first).toBeGreaterThanOrEqual(3_000_000);
    expect(second).not.toBe(first);
  });

  test('ends the run as inconclusive if a required request fails, and still records it', async () => {
    const { sink, client } = recorded();
    await expect(client.must({ kind: 'range', key: 'r/a', revision: 1e9 })).rejects.toMatchObject({
      message:
        'm1 answered a range of "r/a" with "etcdserver: mvcc: required revision is a future revision", so the drill cannot continue. ' +
        'If a scenario expects this answer, use `perform` instead of `must`.',
      code: 2,
    });
    await expect(client.must({ kind: 'lease-revoke', lease: '7' })).rejects.toThrow(
      'm1 answered a lease-revoke with "etcdserver: requested lease not found", so the drill cannot continue.',
    );
    expect(sink.operations.map(({ outcome }) => outcome.status)).toEqual(['failed', 'failed']);
  });

  test('a compaction returns once the old revisions are gone', async () => {
    const { client } = recorded();
    const { revision } = await client.must({ kind: 'put', key: 'r/a', value: '2' });
    await client.must({ kind: 'compact', revision });
    expect(
      await client.perform({ kind: 'range', key: 'r/a', revision: revision - 1 }),
    ).toMatchObject({
      status: 'failed',
      error: { code: 11, message: 'etcdserver: mvcc: required revision has been compacted' },
    });
  });

  test('writes many unique values', async () => {
    const { sink, client } = recorded();
    const flood = { prefix: 'many/', keys: 500, valueBytes: 32, atATime: 64 };
    await writeVersions(client, { ...flood, totalBytes: 1200 * flood.valueBytes });
    const values = sink.operations.flatMap(({ request }) =>
      request.kind === 'put' ? [request.value] : [],
    );
    expect(new Set(values).size).toBe(1200);
    const { count } = await client.must({ kind: 'range', key: 'many/', end: 'many/~', limit: 1 });
    expect(count).toBe(500);
  });
});

const open = (request: Parameters<typeof openWatchStream>[1], client = wire) => {
  const sink = memorySink();
  return { sink, stream: openWatchStream(client, request, { nowMs, sink, label: 'test' }) };
};

describe('a watch stream', () => {
  test('records its events, and accepts more watches', async () => {
    const { sink, stream } = open({ key: 's/', end: 's/~' });
    const { sink: other, stream: second } = open({ key: 's/', end: 's/~' });
    expect(second.name).not.toBe(stream.name);
    second[Symbol.dispose]();
    await stream.created({ withinMs: 5000 });
    expect(stream.seenRevision()).toBe(0);
    stream.add({ key: 't' });
    const { revision } = await recorded().client.must({ kind: 'put', key: 's/1', value: 'v' });
    await stream.reaches(revision, { withinMs: 5000 });
    expect(stream.seenRevision()).toBe(revision);
    expect(stream.headerRevision()).toBeGreaterThanOrEqual(revision);
    // The second watch may be created after the events of the first.
    const kinds = () => sink.watches.map(({ kind }) => kind).toSorted();
    await expect.poll(kinds, { timeout: 30_000 }).toEqual(['created', 'created', 'events']);
    stream[Symbol.dispose]();
    expect(sink.watches.every((record) => record.stream === stream.name)).toBe(true);
    expect(other.operations).toEqual([]);
  });

  test('ends the run as inconclusive if an event does not arrive in time', async () => {
    const { stream } = open({ key: 'nothing' });
    await expect(stream.reaches(9, { withinMs: 100 })).rejects.toMatchObject({
      message: `Timed out after 100 ms waiting for an event of revision 9 on the watch ${stream.name} on m1`,
      code: 2,
    });
    stream[Symbol.dispose]();
  });

  test('stops waiting if the watch is cancelled', async () => {
    const { client } = recorded();
    const { revision } = await client.must({ kind: 'put', key: 's/2', value: 'v' });
    await client.must({ kind: 'compact', revision });
    const { stream } = open({ key: 's/', startRevision: revision - 1 });
    const message = `The stream ended while waiting for an event of revision 9 on the watch ${stream.name} on m1: `;
    await expect(stream.reaches(9, { withinMs: 5000 })).rejects.toThrow(message);
  });

  test('stops waiting if the watch cannot be created', async () => {
    await using nobody = openClient({ member: 'nobody', address: '127.0.0.1:1' });
    const { stream } = open({ key: 's/' }, nobody);
    await expect(stream.created({ withinMs: 5000 })).rejects.toThrow(
      /^The stream ended while waiting for the watch test-\d+ on nobody: /,
    );
  });
});

/** Long enough that they survive if this machine stalls. */
const ttlSeconds = 5;

describe('leases that are kept alive', () => {
  test('outlive their TTL with their keys, and expire afterwards', async () => {
    const { client } = recorded();
    const range = { kind: 'range', key: 'kept/', end: 'kept/~' } as const;
    const options = { count: 5, ttlSeconds, prefix: 'kept/', nowMs };
    const kept = await keepLeases([client], options);
    await pause(1000 * ttlSeconds);
    const outlivedMs = nowMs();
    await expect.poll(() => kept.renewedSince(outlivedMs), { timeout: 30_000 }).toBe(5);
    expect(kept.gone()).toBe(0);
    expect((await client.must(range)).count).toBe(5);
    await kept[Symbol.asyncDispose]();
    const endedMs = nowMs();
    expect(kept.renewedSince(endedMs)).toBe(0);
    const left = async () => (await client.must(range)).count;
    await expect.poll(left, { timeout: 30_000 }).toBe(0);
  });

  test('are counted and no longer renewed if etcd revoked them', async () => {
    const { sink, client } = recorded();
    await using kept = await keepLeases([client], {
      count: 3,
      ttlSeconds,
      prefix: 'gone/',
      nowMs,
    });
    const [grant] = sink.operations.flatMap(({ outcome }) =>
      outcome.status === 'ok' && outcome.result.kind === 'lease-grant' ? [outcome.result] : [],
    );
    await client.must({ kind: 'lease-revoke', lease: grant?.lease ?? '' });
    const sinceMs = nowMs();
    const found = () => [kept.gone(), kept.renewedSince(sinceMs)];
    await expect.poll(found, { timeout: 30_000 }).toEqual([1, 2]);
  });

  test('need at least one member and successful grants', async () => {
    const options = { count: 1, ttlSeconds, prefix: 'x/', nowMs };
    await expect(keepLeases([], options)).rejects.toThrow('keepLeases needs at least one member');
    const { client } = recorded();
    await expect(keepLeases([client], { ...options, ttlSeconds: 10 ** 10 })).rejects.toThrow(
      'm1 answered a lease-grant with "etcdserver: too large lease TTL", so the drill cannot continue.',
    );
  });
});

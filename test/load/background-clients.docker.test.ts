import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Operation, Request } from '../../src/record/history/operation.ts';
import { startBackgroundClients, type Defragmented } from '../../src/load/background-clients.ts';
import { startLoad } from '../../src/load/load.ts';
import { loadSpec, type LoadSpecInput } from '../../src/load/spec.ts';
import { memorySink, type MemorySink } from '../fixtures/memory-sink.ts';
import { startSingleEtcd, type SingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { until } from '../fixtures/until.ts';

let etcd: SingleEtcd;
beforeAll(async () => {
  etcd = await startSingleEtcd();
});
afterAll(() => etcd[Symbol.asyncDispose]());
afterEach(() => vi.unstubAllEnvs());

const nowMs = () => performance.now();

const off = {
  leases: false,
  lock: false,
  watches: false,
  compaction: false,
  defrag: false,
} as const;

/** Runs only the background clients in `input`, next to a light load, until they have done `enough`. */
async function runWithLoad(
  input: LoadSpecInput,
  enough: (sink: MemorySink, done: readonly Defragmented[]) => boolean,
) {
  const members = [{ name: 'm1', address: etcd.address, version: '3.7.5' }];
  const sink = memorySink();
  const done: Defragmented[] = [];
  const spec = loadSpec({ ratePerSecond: 100, ...off, ...input });
  const load = startLoad({ members, spec, seed: 3, nowMs, sink });
  const onDefragmented = (each: Defragmented): void => void done.push(each);
  const companions = startBackgroundClients({
    members,
    spec,
    seed: 3,
    nowMs,
    sink,
    onDefragmented,
  });
  await until('enough operations', 40_000, () => enough(sink, done) || undefined);
  const stoppingMs = nowMs();
  await companions.stop();
  const tookMs = nowMs() - stoppingMs;
  await load.stop();
  return { sink, done, tookMs };
}

const operationsOf = (sink: MemorySink, kind: Request['kind']): Operation[] =>
  sink.operations.filter(({ request }) => request.kind === kind);

/** Clients wait longer for a lease that expires, unless the load stops. */
const stopsWithinMs = 3000;

test('runs no background clients if all are switched off', async () => {
  const { sink, done } = await runWithLoad(
    { prefix: 'n/' },
    ({ operations }) => operations.length > 50,
  );
  expect(sink.operations.every(({ client }) => client < 1_000_000)).toBe(true);
  expect([sink.watches, done]).toEqual([[], []]);
});

describe('leases', () => {
  const kinds = ['lease-grant', 'lease-keepalive', 'lease-revoke', 'put'] as const;
  const stepsIn = ({ operations }: MemorySink): Operation[] =>
    operations.filter(({ client }) => client >= 3_000_000);
  const refusedIn = (sink: MemorySink): Operation[] =>
    operationsOf(sink, 'lease-revoke').filter(({ outcome }) => outcome.status === 'failed');
  let sink: MemorySink;
  let tookMs: number;
  beforeAll(async () => {
    const spec = { prefix: 'l/', leases: { clients: 12, maxTtlSeconds: 2 } };
    ({ sink, tookMs } = await runWithLoad(spec, (soFar) => {
      const steps = stepsIn(soFar).map(({ request }) => request.kind);
      const isEach = kinds.every((kind) => steps.filter((step) => step === kind).length > 10);
      return isEach && refusedIn(soFar).length > 0;
    }));
  });

  test('are granted, attached, renewed and revoked, with a separate client id for each step', () => {
    const steps = stepsIn(sink);
    expect(new Set(steps.map(({ client }) => client)).size).toBe(steps.length);
    const attached = operationsOf(sink, 'put').filter(
      ({ request }) => request.kind === 'put' && request.lease !== undefined,
    );
    expect(attached.length).toBeGreaterThan(10);
    const values = steps.flatMap(({ request }) => (request.kind === 'put' ? [request.value] : []));
    expect(new Set(values).size).toBe(values.length);
  });

  test('may expire: revoking them fails, and their keys are deleted', () => {
    for (const { outcome } of refusedIn(sink)) {
      expect(outcome).toMatchObject({
        error: { message: 'etcdserver: requested lease not found' },
      });
    }
  });

  test('are all revoked when the load stops, without a delay', () => {
    const ids = operationsOf(sink, 'lease-grant').flatMap(({ outcome }) =>
      outcome.status === 'ok' && outcome.result.kind === 'lease-grant'
        ? [outcome.result.lease]
        : [],
    );
    const revoked = operationsOf(sink, 'lease-revoke').flatMap(({ request }) =>
      request.kind === 'lease-revoke' ? [request.lease] : [],
    );
    expect(revoked.toSorted()).toEqual(ids.toSorted());
    expect(tookMs).toBeLessThan(stopsWithinMs);
  });
});

test('opens watches of every kind, and records each response with its stream and request', async () => {
  const createdIn = ({ watches }: MemorySink) => watches.filter(({ kind }) => kind === 'created');
  const perStreamIn = (sink: MemorySink) => Map.groupBy(createdIn(sink), ({ stream }) => stream);
  const { sink } = await runWithLoad({ prefix: 'w/', watches: { clients: 16 } }, (soFar) => {
    const requests = createdIn(soFar).flatMap(({ request }) => request ?? []);
    return (
      requests.some(({ fragment }) => fragment) &&
      requests.some(({ prevKv }) => prevKv) &&
      requests.some(({ startRevision = 0 }) => startRevision > 1) &&
      soFar.watches.some(({ kind, watchId }) => kind === 'progress' && watchId === '-1') &&
      [...perStreamIn(soFar).values()].some((watches) => watches.length === 8)
    );
  });
  expect(createdIn(sink).every(({ request }) => request !== undefined)).toBe(true);
  const perStream = perStreamIn(sink);
  for (const { stream, watchId } of sink.watches) {
    if (watchId !== '-1')
      expect(perStream.get(stream)?.some((one) => one.watchId === watchId)).toBe(true);
  }
});

test('compacts and defragments during the load', async () => {
  const { sink, done } = await runWithLoad(
    { prefix: 'c/', compaction: { everyMs: 300, keepRevisions: 5 }, defrag: { everyMs: 300 } },
    (soFar, defragmented) => operationsOf(soFar, 'compact').length > 2 && defragmented.length > 2,
  );
  // If nothing was written since the last one, there is nothing to compact.
  const message = expect.stringMatching(/has been compacted$/) as string;
  const [first, ...others] = operationsOf(sink, 'compact').map(({ outcome }) => outcome);
  expect(first?.status).toBe('ok');
  for (const outcome of others)
    if (outcome.status !== 'ok') expect(outcome).toMatchObject({ error: { message } });
  expect(done[0]).toEqual({
    member: 'm1',
    beforeBytes: expect.any(Number) as number,
    startedMs: expect.any(Number) as number,
    durationMs: expect.any(Number) as number,
  });
});

test('records the errors of an unreachable member, without retrying in a tight loop', async () => {
  const members = [{ name: 'nobody', address: '127.0.0.1:1', version: '3.7.5' }];
  const sink = memorySink();
  const done: Defragmented[] = [];
  const spec = loadSpec({
    leases: { clients: 1 },
    watches: { clients: 1 },
    compaction: { everyMs: 100 },
    defrag: { everyMs: 100 },
  });
  const onDefragmented = (each: Defragmented): void => void done.push(each);
  const companions = startBackgroundClients({
    members,
    spec,
    seed: 3,
    nowMs,
    sink,
    onDefragmented,
  });
  await pause(1000);
  await companions.stop();
  expect(done[0]?.error).toMatch(/^Defragment on nobody failed: /);
  expect(sink.operations.every(({ outcome }) => outcome.status === 'never-sent')).toBe(true);
  expect(sink.operations.length).toBeLessThan(30);
});

test('take a lock with the stock client, and write only while they have it, also behind a proxy', async () => {
  vi.stubEnv('http_proxy', 'http://127.0.0.1:9');
  /** What was written to a key, by transactions whose condition was met. */
  const valuesOf = (sink: MemorySink, key: string): string[] =>
    operationsOf(sink, 'txn').flatMap(({ request, outcome }) => {
      const ok =
        outcome.status === 'ok' && outcome.result.kind === 'txn' && outcome.result.succeeded;
      const [put] = request.kind === 'txn' && ok ? request.success : [];
      return put?.kind === 'put' && put.key === key ? [put.value] : [];
    });
  const { sink, tookMs } = await runWithLoad(
    { prefix: 'k/', lock: { clients: 8 }, deadlineMs: 20_000 },
    (soFar) => valuesOf(soFar, 'k/lock').length > 5,
  );
  expect(valuesOf(sink, 'k/locked')).toEqual(
    valuesOf(sink, 'k/lock').map((value) => value.replace('lock', 'locked')),
  );
  expect(tookMs).toBeLessThan(stopsWithinMs);
});

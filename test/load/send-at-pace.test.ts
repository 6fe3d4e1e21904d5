import { setImmediate as answerSoon, setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { sendAtPace } from '../../src/load/send-at-pace.ts';
import { requestSource } from '../../src/load/requests.ts';
import { loadSpec } from '../../src/load/spec.ts';
import type { RecordedClient } from '../../src/load/recorded-client.ts';
import type { Outcome, Request } from '../../src/record/history/operation.ts';

const ok: Outcome = { status: 'ok', result: { kind: 'put', revision: 1 } };
const put: Request = { kind: 'put', key: 'k', value: 'v' };

const ofTxn = (succeeded: boolean): Outcome => ({
  status: 'ok',
  result: { kind: 'txn', succeeded, revision: 1, results: [] },
});

/** Answers at once, but nothing until `stalledMs` after the first request. */
function clientOf(outcome: Outcome, stalledMs = 0): RecordedClient {
  let stalled: Promise<void> | undefined;
  return {
    member: 'm1',
    perform: () => (stalled ??= pause(stalledMs)).then(() => outcome),
    must: () => Promise.reject(new Error('not used')),
  };
}
const send = (client: RecordedClient, next: () => Request = () => put) =>
  sendAtPace({
    clients: [client],
    newSource: () => ({ next, learn: () => undefined }),
    perSecond: 200,
    forMs: 500,
    nowMs: () => performance.now(),
  });

test('sends as many requests as are due, and counts what they write', async () => {
  const two: Request = { kind: 'txn', compare: [], success: [put, put], failure: [] };
  const next = (): Request => {
    const endMs = performance.now() + 1;
    while (performance.now() < endMs); // an idle machine may count no processor time
    return two;
  };
  const pace = await send(clientOf(ofTxn(true)), next);
  expect(pace).toMatchObject({ sent: 100, answered: 100, putBytes: 400 });
  expect(pace.busy).toBeGreaterThan(0);
});

test('goes on during a stall, so that its length shows', async () => {
  const pace = await send(clientOf(ok, 400));
  expect(pace.sent).toBe(100);
  expect(pace.p99Ms).toBeGreaterThan(350);
});

test('does not take its own work for the latency of the cluster', async () => {
  let nowMs = 0;
  // Each request costs drill all the time until the next one is due.
  const client: RecordedClient = {
    ...clientOf(ok),
    perform: async () => {
      nowMs += 1;
      return answerSoon(ok);
    },
  };
  const clients = [client];
  const next = () => put;
  const pace = await sendAtPace({
    clients,
    newSource: () => ({ next, learn: () => undefined }),
    perSecond: 1000,
    forMs: 2000,
    nowMs: () => nowMs,
  });
  expect(pace.answered).toBe(2000);
  expect(pace.p99Ms).toBeLessThan(1000);
});

test('has no latency if requests get no answer', async () => {
  const error = { code: 14, message: 'etcdserver: request timed out' };
  const pace = await send(clientOf({ status: 'unknown', error }));
  expect(pace).toMatchObject({ answered: 0, putBytes: 0, p99Ms: Infinity });
});

test('a transaction whose condition is false has written nothing', async () => {
  const txn: Request = { kind: 'txn', compare: [], success: [put], failure: [] };
  expect(await send(clientOf(ofTxn(false)), () => txn)).toMatchObject({
    answered: 100,
    putBytes: 0,
  });
});

test('a compare-and-swap expects what its read returned, however many are under way', async () => {
  const spec = loadSpec({ mix: { cas: 1 }, keys: 50 });
  const targets = new Set<string>();
  const perform = async (request: Request): Promise<Outcome> => {
    await pause(20);
    if (request.kind === 'txn') for (const { target } of request.compare) targets.add(target);
    if (request.kind !== 'range') return ofTxn(true);
    const kv = { key: request.key, value: 'v', createRevision: 1, modRevision: 1, version: 1 };
    return {
      status: 'ok',
      result: { kind: 'range', revision: 1, kvs: [kv], count: 1 },
    };
  };
  let number = 0;
  await sendAtPace({
    clients: [{ ...clientOf(ok), perform }],
    newSource: () => requestSource(spec, 1, number++),
    perSecond: 200,
    forMs: 500,
    nowMs: () => performance.now(),
  });
  expect(targets).toEqual(new Set(['value', 'mod']));
});

const refusing = (code: number, message: string) =>
  clientOf({ status: 'failed', error: { code, message } });

test('a correct refusal is an answer', async () => {
  const pace = await send(refusing(11, 'required revision has been compacted'));
  expect(pace.answered).toBe(100);
  expect(pace.p99Ms).toBeLessThan(Infinity);
});

test('measures nothing with requests that the cluster does not allow', async () => {
  await expect(send(refusing(3, 'too many operations in txn request'))).rejects.toThrow(
    'The cluster does not allow this load: too many operations',
  );
});

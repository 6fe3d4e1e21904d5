import { describe, expect, test } from 'vitest';
import type { Outcome, Request, TxnOp } from '../../src/record/history/operation.ts';
import { requestSource } from '../../src/load/requests.ts';
import { loadSpec, type LoadSpec } from '../../src/load/spec.ts';

const failed: Outcome = { status: 'failed', error: { code: 14, message: 'no' } };

function sequence(spec: LoadSpec, seed: number, client: number, outcome = failed): Request[] {
  const source = requestSource(spec, seed, client);
  return Array.from({ length: 500 }, () => {
    const request = source.next();
    source.learn(request, outcome);
    return request;
  });
}

function writtenValues(requests: readonly Request[]): string[] {
  const ops = requests.flatMap((request): readonly (Request | TxnOp)[] =>
    request.kind === 'txn' ? [...request.success, ...request.failure] : [request],
  );
  return ops.flatMap((op) => (op.kind === 'put' ? [op.value] : []));
}

const bare = (requests: Request[]) => [requests.map(({ kind }) => kind), writtenValues(requests)];

const every = loadSpec({
  mix: {
    put: 1,
    get: 1,
    cas: 1,
    delete: 1,
    range: 1,
    txn: 1,
    'serializable-get': 1,
    'past-get': 1,
    'range-txn': 1,
  },
});

describe('seeds', () => {
  test('the same seed and client generate the same requests', () => {
    expect(sequence(every, 7, 3)).toEqual(sequence(every, 7, 3));
  });

  test('another seed or client generates different requests', () => {
    expect(sequence(every, 8, 3)).not.toEqual(sequence(every, 7, 3));
    expect(sequence(every, 7, 4)).not.toEqual(sequence(every, 7, 3));
  });

  test('the order of the mix does not matter', () => {
    const one = loadSpec({ mix: { put: 3, get: 1 } });
    const other = loadSpec({ mix: { get: 1, put: 3 } });
    expect(sequence(one, 1, 0)).toEqual(sequence(other, 1, 0));
  });

  test('outcomes do not change the kinds, keys and values', () => {
    const kv = { createRevision: 3, modRevision: 9, version: 4, value: 'seen' };
    const kvs = every.keys > 0 ? [{ key: 'drill/load/k03', ...kv }] : [];
    const ok: Outcome = { status: 'ok', result: { kind: 'range', revision: 70, kvs, count: 1 } };
    expect(bare(sequence(every, 7, 3, ok))).toEqual(bare(sequence(every, 7, 3)));
  });
});

test('every value is unique and has the configured size', () => {
  const values = [0, 1, 2, 11].flatMap((client) => writtenValues(sequence(every, 7, client)));
  expect(values.length).toBeGreaterThan(500);
  expect(new Set(values).size).toBe(values.length);
  expect(new Set(values.map((value) => value.length))).toEqual(new Set([32]));
});

test('requests roughly follow the weights of the mix', () => {
  const kinds = sequence(loadSpec({ mix: { put: 80, delete: 20, txn: 0 } }), 3, 0);
  const puts = kinds.filter(({ kind }) => kind === 'put').length;
  expect(kinds.some(({ kind }) => kind === 'txn')).toBe(false);
  expect(puts).toBeGreaterThan(360);
  expect(puts).toBeLessThan(440);
});

test('no transaction writes a key twice, however few keys there are', () => {
  for (const keys of [1, 2, 24]) {
    for (const request of sequence(loadSpec({ mix: { txn: 1 }, keys }), 5, 0)) {
      if (request.kind !== 'txn') throw new Error(request.kind);
      for (const branch of [request.success, request.failure]) {
        const written = branch.flatMap((op) => (op.kind === 'put' ? [op.key] : []));
        expect(new Set(written).size).toBe(written.length);
      }
    }
  }
});

const answer = (kvs: { value: string; modRevision: number }[]): Outcome => ({
  status: 'ok',
  result: {
    kind: 'range',
    revision: 90,
    count: kvs.length,
    kvs: kvs.map((kv) => ({ key: 'drill/load/k0', createRevision: 1, version: 1, ...kv })),
  },
});

describe('a compare-and-swap', () => {
  const spec = loadSpec({ mix: { cas: 1 }, keys: 1, valueBytes: 1 });
  const swapAfter = (outcome: Outcome, seed: number): Request => {
    const source = requestSource(spec, seed, 0);
    const read = source.next();
    expect(read).toEqual({ kind: 'range', key: 'drill/load/k0' });
    source.learn(read, outcome);
    return source.next();
  };

  test('compares the value or revision that it read', () => {
    const swaps = Array.from({ length: 20 }, (_, seed) =>
      swapAfter(answer([{ value: 'seen', modRevision: 41 }]), seed),
    );
    const compares = swaps.flatMap((swap) => (swap.kind === 'txn' ? swap.compare : []));
    const key = 'drill/load/k0';
    expect(compares).toContainEqual({ key, target: 'value', is: '=', value: 'seen' });
    expect(compares).toContainEqual({ key, target: 'mod', is: '=', value: 41 });
  });

  test.each([
    ['absent', answer([])],
    ['unread', failed],
  ])('creates a key that is %s', (_case, outcome) => {
    expect(swapAfter(outcome, 1)).toEqual({
      kind: 'txn',
      compare: [{ key: 'drill/load/k0', target: 'create', is: '=', value: 0 }],
      success: [{ kind: 'put', key: 'drill/load/k0', value: 'c0.0' }],
      failure: [{ kind: 'range', key: 'drill/load/k0' }],
    });
  });
});

test('a range transaction compares every key of the load, and writes one', () => {
  const ranged = loadSpec({ mix: { 'range-txn': 1 }, prefix: 'r/' });
  for (const request of sequence(ranged, 7, 0)) {
    expect(request).toMatchObject({
      kind: 'txn',
      compare: [{ key: 'r/', end: 'r/~', target: 'version', is: '<' }],
      success: [{ kind: 'put' }],
    });
  }
});

test('`putsPerTxn` writes several keys at once, each once', () => {
  const requests = sequence(loadSpec({ mix: { put: 1 }, keys: 8, putsPerTxn: 5 }), 1, 0);
  for (const request of requests) {
    const keys =
      request.kind === 'txn' ? request.success.flatMap((op) => ('key' in op ? op.key : [])) : [];
    expect(new Set(keys).size).toBe(5);
  }
  expect(new Set(writtenValues(requests)).size).toBe(5 * requests.length);
});

test('reads no revision from before the first answer, or from before a failure', () => {
  const source = requestSource(loadSpec({ mix: { 'past-get': 1 } }), 1, 0);
  const at = (revision: number): Outcome => ({
    status: 'ok',
    result: { kind: 'range', revision, kvs: [], count: 0 },
  });
  const askedAfter = (outcome: Outcome) => {
    source.learn({ kind: 'range', key: 'a' }, outcome);
    const requests = Array.from({ length: 100 }, () => source.next());
    return new Set(requests.map((request) => ('revision' in request ? request.revision : 'now')));
  };
  expect(source.next()).not.toHaveProperty('revision');
  expect(askedAfter(at(500))).toEqual(new Set([500]));
  expect(askedAfter(at(502))).toEqual(new Set([500, 501, 502]));
  expect(askedAfter(failed)).toEqual(new Set(['now']));
  expect(askedAfter(at(300))).toEqual(new Set([300]));
});

test('with the prefix `drill/`, ranges leave out the lock of a shared cluster', () => {
  const [request] = sequence(loadSpec({ prefix: 'drill/', mix: { range: 1 } }), 1, 1);
  expect(request).toMatchObject({ key: 'drill/A', end: 'drill/~' });
});

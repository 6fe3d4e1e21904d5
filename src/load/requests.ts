import {
  type Compare,
  type Outcome,
  type RangeRequest,
  type Request,
  type TxnOp,
  isSerializableRead,
} from '../record/history/operation.ts';
import { seededRandom } from '../lib/random.ts';
import { keysOf, operationKinds, type LoadSpec, type OperationKind } from './spec.ts';

export interface RequestSource {
  next(): Request;
  /** Takes the outcome of the last request: later ones build on what was read. */
  learn(request: Request, outcome: Outcome): void;
}

/**
 * The requests of client number `client`. The seed decides their kinds, keys and values; what a
 * compare-and-swap expects, and which past revisions are read, depends on earlier reads. Every value is
 * written only once per run.
 */
export function requestSource(
  spec: LoadSpec,
  seed: number,
  client: number,
  keys = keyNames(spec),
): RequestSource {
  // Spread out, so that client 1 of seed 1 differs from client 0 of seed 2.
  const random = seededRandom(seed + Math.imul(client + 1, 0x9e3779b1));
  const draw = weightedDraw(spec.mix, (below) => random.integer(below));
  let written = 0;
  let swap: { key: string; byValue: boolean } | undefined;
  let read: { key: string; value: string; modRevision: number } | undefined;
  /** The revisions that it has seen. The history lacks the state at older ones. */
  let known: { first: number; last: number } | undefined;

  const anyKey = (): string => keys[random.integer(keys.length)] ?? '';
  const put = (at: string) => {
    const label = `c${client}.${written++}`;
    return { kind: 'put', key: at, value: label.padEnd(spec.valueBytes, '.') } as const;
  };
  const expectation = ({ key, byValue }: { key: string; byValue: boolean }): Compare => {
    const seen = read?.key === key ? read : undefined;
    if (seen === undefined) return { key, target: 'create', is: '=', value: 0 };
    if (byValue) return { key, target: 'value', is: '=', value: seen.value };
    return { key, target: 'mod', is: '=', value: seen.modRevision };
  };

  /** Real clients use these options now and then. */
  const sometimes = <T extends object>(options: T): T | object =>
    random.integer(4) === 0 ? options : {};

  const ofKind = (kind: OperationKind): Request => {
    const one = anyKey();
    switch (kind) {
      case 'put':
        if (spec.putsPerTxn > 1) return batch(keys.indexOf(one));
        return { ...put(one), ...sometimes({ prevKv: true }) };
      case 'get':
        return { kind: 'range', key: one };
      case 'serializable-get':
        return { kind: 'range', key: one, serializable: true };
      case 'past-get': {
        const back = random.integer(20);
        const past = known && { revision: Math.max(known.first, known.last - back) };
        return { kind: 'range', key: one, ...past };
      }
      case 'delete':
        return { kind: 'delete', key: one, ...sometimes({ prevKv: true }) };
      case 'range':
        return { kind: 'range', ...keysOf(spec), ...form() };
      case 'cas':
        swap = { key: one, byValue: random.integer(2) === 0 };
        return { kind: 'range', key: one };
      case 'txn':
        return transaction(one, otherKey(one));
      case 'range-txn': {
        const every = keysOf(spec);
        // Always true: the point is that etcd compares every key.
        const compare = [{ ...every, target: 'version', is: '<', value: 1_000_000_000 }] as const;
        return {
          kind: 'txn',
          compare,
          success: [put(one)],
          failure: [{ kind: 'range', key: one }],
        };
      }
    }
  };
  const batch = (first: number): Request => {
    const amount = Math.min(spec.putsPerTxn, keys.length);
    const chosen = Array.from({ length: amount }, (_, nth) => keys[(first + nth) % keys.length]);
    return { kind: 'txn', compare: [], success: chosen.map((key = '') => put(key)), failure: [] };
  };
  /** Half of the ranges ask for all key-values, as they are. */
  const form = (): Partial<RangeRequest> => {
    const limit = 1 + random.integer(spec.keys);
    switch (random.integer(8)) {
      case 0:
        return { countOnly: true };
      case 1:
        return { keysOnly: true };
      case 2:
        return { limit };
      case 3: {
        const by = sortFields[random.integer(sortFields.length)] ?? 'key';
        const order = random.integer(2) === 0 ? 'ascend' : 'descend';
        return { sort: { by, order }, ...sometimes({ limit }) };
      }
      default:
        return {};
    }
  };
  const otherKey = (one: string): string => {
    const index = keys.indexOf(one) + 1 + random.integer(Math.max(1, keys.length - 1));
    return keys[index % keys.length] ?? one;
  };
  const transaction = (one: string, two: string): Request => {
    const look = { kind: 'range', key: two } as const;
    const exists = (key: string): Compare => ({ key, target: 'version', is: '>', value: 0 });
    // etcd rejects a transaction that writes a key twice.
    const others: TxnOp[] = one === two ? [] : [put(two)];
    const nested: TxnOp = { kind: 'txn', compare: [exists(two)], success: others, failure: [look] };
    return {
      kind: 'txn',
      compare: [exists(one)],
      success: [look, put(one), ...(random.integer(4) === 0 ? [nested] : others)],
      failure: [put(one), look],
    };
  };

  return {
    next() {
      if (swap === undefined) return ofKind(draw());
      const { key } = swap;
      const compare = [expectation(swap)];
      swap = undefined;
      return { kind: 'txn', compare, success: [put(key)], failure: [{ kind: 'range', key }] };
    },
    learn(request, outcome) {
      if (outcome.status !== 'ok') {
        known = undefined; // a restore may follow
        return;
      }
      const { revision } = outcome.result;
      if (!isSerializableRead(request)) known = { first: known?.first ?? revision, last: revision };
      if (request.kind === 'range' && outcome.result.kind === 'range')
        read = outcome.result.kvs.find((kv) => kv.key === request.key);
    },
  };
}

const sortFields = ['key', 'version', 'create', 'mod', 'value'] as const;

export const keyName = (spec: LoadSpec, index: number): string =>
  `${spec.prefix}k${String(index).padStart(String(spec.keys - 1).length, '0')}`;

/** The keys that a load writes. */
export const keyNames = (spec: LoadSpec): readonly string[] =>
  Array.from({ length: spec.keys }, (_, index) => keyName(spec, index));

function weightedDraw(
  mix: LoadSpec['mix'],
  integer: (below: number) => number,
): () => OperationKind {
  // In a fixed order, so that the order of fields in a mix does not matter.
  const weights = operationKinds.map((kind) => [kind, mix[kind] ?? 0] as const);
  const total = weights.reduce((sum, [, weight]) => sum + weight, 0);
  return () => {
    let left = (integer(resolution) / resolution) * total;
    for (const [kind, weight] of weights) {
      left -= weight;
      if (left < 0) return kind;
    }
    throw new Error('a draw beyond the sum of the weights');
  };
}

const resolution = 2 ** 30;

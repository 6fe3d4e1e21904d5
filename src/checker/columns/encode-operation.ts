import {
  type Compare,
  type KeyValue,
  type Operation,
  type RangeRequest,
  type Request,
  type Result,
  type SingleRequest,
  type TxnOp,
  type TxnOpResult,
  type TxnRequest,
  type TxnResult,
  wrote,
} from '../../record/history/operation.ts';
import {
  compareTarget,
  kept,
  kvWords,
  nodeWords,
  opKind,
  rangeForm,
  relation,
  sortField,
  txnHeadWords,
} from './columns.ts';
import { askedRevision, placeKey, placeRange, type Encoder } from './encoder.ts';
import { reserve } from './int-buffer.ts';
import { intern } from './interner.ts';
import { clamped } from './relative-revisions.ts';

/** Appends an operation's request and result to the arena; returns its offset. */
export function encodeOperation(to: Encoder, { request, outcome }: Operation): number {
  const result = outcome.status === 'ok' ? outcome.result : undefined;
  switch (request.kind) {
    case 'put':
    case 'range':
    case 'delete':
      return encodeSingle(to, request, result);
    case 'txn':
      return encodeTxn(to, request, result?.kind === 'txn' ? result : undefined);
    case 'compact': {
      const at = reserve(to.words, 1);
      to.words.data[at] = askedRevision(to, request.revision);
      return at;
    }
    default:
      return encodeLease(to, request, result);
  }
}

export function kindOf(request: Request): number {
  switch (request.kind) {
    case 'lease-grant':
      return opKind.grant;
    case 'lease-revoke':
      return opKind.revoke;
    case 'lease-keepalive':
      return opKind.keepalive;
    case 'lease-timetolive':
      return opKind.timeToLive;
    default:
      return opKind[request.kind];
  }
}

/** Whether a result has the shape of its request. */
export function fits(request: Request, result: Result): boolean {
  if (request.kind !== result.kind) return false;
  if ('prev' in result) return 'prevKv' in request && request.prevKv;
  if (request.kind !== 'txn' || result.kind !== 'txn') return true;
  const branch = result.succeeded ? request.success : request.failure;
  if (branch.length !== result.results.length) return false;
  return result.results.every((each, index) => fits(branch[index]!, each));
}

/** The results in a transaction have its revision. Those before the first write may have the one before. */
export function isNumbered(result: Result): boolean {
  if (result.kind !== 'txn') return true;
  const inner = singlesIn(result);
  const first = inner.findIndex(wrote);
  return inner.every(
    ({ revision }, at) =>
      revision === result.revision || (at < first && revision === result.revision - 1),
  );
}

const singlesIn = (result: TxnOpResult): readonly TxnOpResult[] =>
  result.kind === 'txn' ? result.results.flatMap(singlesIn) : [result];

export function encodeKeyValue(to: Encoder, at: number, kv: KeyValue): void {
  placeKey(to, at, kv.key);
  const value = intern(to.values, kv.value);
  const lease = leaseId(to, kv.lease);
  to.words.data[at + 1] = value;
  to.words.data[at + 2] = to.relative(kv.createRevision);
  to.words.data[at + 3] = to.relative(kv.modRevision);
  to.words.data[at + 4] = kv.version;
  to.words.data[at + 5] = lease;
}

/** etcd writes a lease that is not there as 0. It answers in decimal, even if a scenario wrote `0x1f`. */
export function leaseId(to: Encoder, lease: string | undefined): number {
  if (lease === undefined) return 0;
  const decimal = lease.startsWith('0') ? String(BigInt(lease)) : lease;
  return decimal === '0' ? 0 : intern(to.leases, decimal);
}

function encodeSingle(to: Encoder, request: SingleRequest, result: Result | undefined): number {
  const at = reserve(to.words, nodeWords);
  const own = result?.kind === request.kind ? result : undefined;
  encodeNode(to, at, request, own);
  return at;
}

function encodeNode(to: Encoder, at: number, request: TxnOp, result: TxnOpResult | undefined) {
  to.words.data[at] = opKind[request.kind];
  if (request.kind === 'txn') {
    const nested = encodeTxn(to, request, result?.kind === 'txn' ? result : undefined);
    to.words.data[at + 3] = nested;
    return;
  }
  placeRange(to, at + 1, request.key, request.kind === 'put' ? undefined : request.end);
  if (request.kind === 'put') {
    to.words.data[at + 3] = request.ignoreValue === true ? kept : intern(to.values, request.value);
    to.words.data[at + 4] = request.ignoreLease === true ? kept : leaseId(to, request.lease);
    const prev = result?.kind === 'put' && result.prev !== undefined ? [result.prev] : [];
    encodePrevious(to, at, request, result && prev);
  } else if (request.kind === 'delete') {
    to.words.data[at + 3] = result?.kind === 'delete' ? result.deleted : -1;
    encodePrevious(to, at, request, result?.kind === 'delete' ? (result.prev ?? []) : undefined);
  } else encodeRange(to, at, request, result);
}

function encodeRange(
  to: Encoder,
  at: number,
  request: RangeRequest,
  result: TxnOpResult | undefined,
) {
  const { revision = 0, limit = 0 } = request;
  to.words.data[at + 3] = revision > 0 ? askedRevision(to, revision) : 0;
  to.words.data[at + 4] = clamped(limit);
  to.words.data[at + 6] = formOf(request);
  const found = result?.kind === 'range' ? encodeFound(to, result.kvs, result.count) : -1;
  to.words.data[at + 5] = found;
}

function encodePrevious(
  to: Encoder,
  at: number,
  { prevKv }: { readonly prevKv?: boolean },
  prev: readonly KeyValue[] | undefined,
): void {
  const asked = prevKv === true && prev !== undefined;
  const found = asked ? encodeFound(to, prev, prev.length) : -1;
  to.words.data[at + 5] = found;
}

function formOf({ sort, keysOnly, countOnly }: RangeRequest): number {
  const sorted = sort === undefined ? 0 : sortField[sort.by];
  return (
    sorted |
    (sort?.order === 'descend' ? rangeForm.descending : 0) |
    (keysOnly === true ? rangeForm.keysOnly : 0) |
    (countOnly === true ? rangeForm.countOnly : 0)
  );
}

function encodeFound(to: Encoder, kvs: readonly KeyValue[], count: number): number {
  const at = reserve(to.words, 2 + kvs.length * kvWords);
  to.words.data[at] = count;
  to.words.data[at + 1] = kvs.length;
  for (const [index, kv] of kvs.entries()) encodeKeyValue(to, at + 2 + index * kvWords, kv);
  return at;
}

function encodeTxn(to: Encoder, request: TxnRequest, result: TxnResult | undefined): number {
  const { compare, success, failure } = request;
  const nodes = compare.length + success.length + failure.length;
  const at = reserve(to.words, txnHeadWords + nodes * nodeWords);
  to.words.data[at] = result === undefined ? -1 : Number(result.succeeded);
  to.words.data[at + 1] = compare.length;
  to.words.data[at + 2] = success.length;
  to.words.data[at + 3] = failure.length;
  let next = at + txnHeadWords;
  for (const each of compare) {
    encodeCompare(to, next, each);
    next += nodeWords;
  }
  for (const branch of [success, failure]) {
    const taken = result !== undefined && result.succeeded === (branch === success);
    for (const [index, each] of branch.entries()) {
      encodeNode(to, next, each, taken ? result.results[index] : undefined);
      next += nodeWords;
    }
  }
  return at;
}

function encodeCompare(to: Encoder, at: number, compare: Compare): void {
  to.words.data[at] = compareTarget[compare.target] * 4 + relation[compare.is];
  placeRange(to, at + 1, compare.key, compare.end);
  to.words.data[at + 3] = operand(to, compare);
}

function operand(to: Encoder, compare: Compare): number {
  switch (compare.target) {
    case 'value':
      return intern(to.values, compare.value);
    case 'lease':
      return leaseId(to, compare.value);
    case 'version':
      return clamped(compare.value);
    default:
      return to.relative(compare.value);
  }
}

function encodeLease(
  to: Encoder,
  request: Extract<Request, { kind: `lease-${string}` }>,
  result: Result | undefined,
): number {
  if (result?.kind === 'lease-timetolive') return encodeTimeToLive(to, result);
  const granted = result?.kind === 'lease-grant' || result?.kind === 'lease-keepalive';
  const lease = granted ? result.lease : request.lease;
  const at = reserve(to.words, 2);
  to.words.data[at] = leaseId(to, lease);
  to.words.data[at + 1] = granted ? clamped(result.ttlSeconds) : -1;
  return at;
}

/** etcd grants up to 9,000,000,000 s, and up to 3.5.13 it may answer with more. */
function encodeTimeToLive(
  to: Encoder,
  { lease, ttlSeconds, grantedSeconds, keys }: Extract<Result, { kind: 'lease-timetolive' }>,
): number {
  const at = reserve(to.words, 4 + keys.length);
  to.words.data[at] = leaseId(to, lease);
  to.words.data[at + 1] = clamped(ttlSeconds);
  to.words.data[at + 2] = clamped(grantedSeconds);
  to.words.data[at + 3] = keys.length;
  for (const [index, key] of keys.entries()) placeKey(to, at + 4 + index, key);
  return at;
}

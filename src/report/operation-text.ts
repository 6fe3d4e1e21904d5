import {
  acknowledgedWrite,
  type KeyValue,
  type Operation,
  type RangeRequest,
  type Request,
  type Result,
  singleRequests,
} from '../record/history/operation.ts';
import { cutMiddle } from '../lib/format.ts';

/** Kind of an operation in diagrams. */
export function kindOf(operation: Operation): 'write' | 'read' | 'other' {
  const { request, outcome } = operation;
  switch (request.kind) {
    case 'put':
    case 'delete':
      return 'write';
    case 'range':
      return 'read';
    case 'txn': {
      const mayWrite = singleRequests(request).some(({ kind }) => kind !== 'range');
      return (outcome.status === 'ok' ? acknowledgedWrite(operation) : mayWrite) ? 'write' : 'read';
    }
    default:
      return 'other';
  }
}

/** Short label of an operation in diagrams: `put x=42 → revision 121`. */
export function operationLabel({ request, outcome }: Operation): string {
  const asked =
    request.kind === 'txn'
      ? `txn ${[...request.success, ...request.failure].map((op) => requestText(op, short)).join(', ')}`
      : requestText(request, short);
  switch (outcome.status) {
    case 'ok':
      return answered(request, outcome.result, asked);
    case 'unknown':
      return `${asked}: outcome unknown`;
    case 'failed':
      return `${asked}: failed, ${outcome.error.message}`;
    case 'never-sent':
      return `${asked}: never sent`;
  }
}

function answered(request: Request, result: Result, asked: string): string {
  const { revision } = result;
  if (request.kind === 'range') return `${effect(request, result)} at revision ${revision}`;
  const wrote = request.kind === 'delete' || request.kind === 'txn';
  return `${wrote ? effect(request, result) : asked} → revision ${revision}`;
}

/** What one part of a request did: `read x=41`, `put x=42`, `deleted 1 of a … b`. */
function effect(op: Request, result: Result | undefined): string {
  if (op.kind === 'txn' && result?.kind === 'txn') {
    const ops = result.succeeded ? op.success : op.failure;
    const parts = ops.map((part, index) => effect(part, result.results[index]));
    return `txn, ${result.succeeded ? 'then' : 'else'}: ${parts.join(', ') || 'nothing'}`;
  }
  if (op.kind === 'range' && result?.kind === 'range' && op.countOnly === true)
    return `count ${result.count} in ${keysOf(op, short)}`;
  if (op.kind === 'range' && result?.kind === 'range')
    return `${readOf(op)} ${found(result.kvs) || `nothing in ${keysOf(op, short)}`}`;
  if (op.kind === 'delete' && result?.kind === 'delete')
    return `deleted ${result.deleted} of ${keysOf(op, short)}`;
  return requestText(op, short);
}

/** `put x=42`, `if version(x) = 0 then put x=42 else read x`. `shown` may shorten keys and values. */
export function requestText(request: Request, shown = (text: string): string => text): string {
  switch (request.kind) {
    case 'put':
      if (request.ignoreValue === true) return `put ${shown(request.key)} with its value`;
      return `put ${shown(request.key)}=${shown(request.value)}`;
    case 'delete':
      return `delete ${keysOf(request, shown)}`;
    case 'range':
      return `${readOf(request)} ${keysOf(request, shown)}`;
    case 'txn': {
      const compares = request.compare.map(
        ({ target, key, is, value }) => `${target}(${key}) ${is} ${value}`,
      );
      const [then, otherwise] = [request.success, request.failure].map(
        (ops) => ops.map((op) => requestText(op, shown)).join('; ') || 'nothing',
      );
      return `if ${compares.join(' and ') || 'true'} then ${then} else ${otherwise}`;
    }
    case 'compact':
      return `compact to ${request.revision}`;
    case 'lease-grant':
      return `grant lease of ${request.ttlSeconds} s`;
    default:
      return `${leaseVerbs[request.kind]} lease ${request.lease}`;
  }
}

const leaseVerbs = {
  'lease-revoke': 'revoke',
  'lease-keepalive': 'keep alive',
  'lease-timetolive': 'read the time to live of',
};

/** The result: `ok at revision 17`, or the outcome with the error of etcd. */
export function outcomeText({ outcome }: Operation): string {
  if (outcome.status !== 'ok')
    return `${outcome.status}: ${outcome.error.message} (code ${outcome.error.code})`;
  const { result } = outcome;
  const at = `ok at revision ${result.revision}`;
  if (result.kind === 'txn') return `${at}, ${result.succeeded ? 'then' : 'else'} taken`;
  if (result.kind !== 'range') return at;
  if (result.kvs.length === 0 && result.count > 0) return `${at}: ${result.count} keys`;
  const values = result.kvs.map(
    ({ key, value, modRevision }) => `${key}=${value} (modified at ${modRevision})`,
  );
  return `${at}: ${values.join(', ') || 'no key'}`;
}

function readOf({ serializable, revision, sort, limit, keysOnly }: RangeRequest): string {
  const options = [
    revision === undefined ? '' : ` (as of revision ${revision})`,
    sort === undefined ? '' : ` (${sort.order}ing by ${sort.by})`,
    limit === undefined ? '' : ` (at most ${limit})`,
    keysOnly === true ? ' (keys only)' : '',
  ];
  return `${serializable === true ? 'serializable read' : 'read'}${options.join('')}`;
}

function found(kvs: readonly KeyValue[]): string {
  const { head, cut, tail } = cutMiddle(kvs, 3);
  const shown = [...head, ...tail].map(({ key, value }) => `${short(key)}=${short(value)}`);
  return cut === 0 ? shown.join(', ') : `${shown.join(', ')} and ${cut} more`;
}

function keysOf({ key, end }: { key: string; end?: string }, shown: typeof short): string {
  if (end === undefined) return shown(key);
  if (end !== '\0') return `${shown(key)} … ${shown(end)}`;
  return key === '\0' || key === '' ? 'every key' : `every key from ${shown(key)} on`;
}

/** Omits filler at the end: `v17......` is shown as `v17…`. */
function short(padded: string): string {
  // The search is quadratic, so it gets only the 24 characters that are shown, and 4 of filler.
  const text = padded.slice(0, 28).replace(/(.)\1{3,}$/u, '…');
  return text.length > 24 ? `${text.slice(0, 23)}…` : text;
}

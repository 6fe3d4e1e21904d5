/**
 * One request of a client with its outcome.
 *
 * Times are milliseconds since the run's start on one monotonic clock, taken before the bytes leave
 * and after the answer arrives. The interval is closed: an invocation at the instant of another
 * operation's return is concurrent with it. Keys and values are UTF-8 text; revisions are integers.
 * Leases are etcd's int64 ids in decimal, because a double cannot hold them.
 */
export interface Operation {
  /** Process id. A client gets a new one after an `unknown` outcome. */
  readonly client: number;
  /** Name of the member that got the request. */
  readonly member: string;
  /** Only for users whose permissions the run tests. */
  readonly user?: string;
  readonly invokedMs: number;
  /** When the client knew the outcome. After an `unknown` one, the operation may still take effect later. */
  readonly returnedMs: number;
  readonly request: Request;
  readonly outcome: Outcome;
}

/** The outcome of one attempt. Only `ok` and `unknown` may have changed anything. */
export type Outcome =
  | { readonly status: 'ok'; readonly result: Result }
  /** The error shows that it was not executed. */
  | { readonly status: 'failed'; readonly error: EtcdFailure }
  /** There was no connection. */
  | { readonly status: 'never-sent'; readonly error: EtcdFailure }
  /** It may have been executed, or may still be. */
  | { readonly status: 'unknown'; readonly error: EtcdFailure };

/** gRPC status code (-1 if no status arrived) and the message of etcd. */
export interface EtcdFailure {
  readonly code: number;
  readonly message: string;
}

export type Request = TxnOp | LeaseRequest | CompactRequest;

/** What a transaction can contain. */
export type TxnOp = SingleRequest | TxnRequest;

export type SingleRequest = PutRequest | RangeRequest | DeleteRequest;

export interface PutRequest {
  readonly kind: 'put';
  readonly key: string;
  /** Empty with `ignoreValue`. */
  readonly value: string;
  readonly lease?: string;
  /** Asks for the key-value that is replaced. */
  readonly prevKv?: boolean;
  /** Keeps the value. Like `ignoreLease`, it fails if the key does not exist. */
  readonly ignoreValue?: boolean;
  readonly ignoreLease?: boolean;
}

/** `end` is exclusive, as in etcd; absent means the one key. `'\0'` means every key ≥ `key`. */
export interface RangeRequest {
  readonly kind: 'range';
  readonly key: string;
  readonly end?: string;
  /** A past revision; absent means now. */
  readonly revision?: number;
  readonly serializable?: boolean;
  readonly limit?: number;
  /** Absent means by key, ascending. Applies before the limit. */
  readonly sort?: RangeSort;
  /** Without values. */
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
}

export interface RangeSort {
  readonly by: 'key' | 'version' | 'create' | 'mod' | 'value';
  readonly order: 'ascend' | 'descend';
}

export interface DeleteRequest {
  readonly kind: 'delete';
  readonly key: string;
  readonly end?: string;
  /** Asks for the deleted key-values. */
  readonly prevKv?: boolean;
}

/** Nested transactions take their branches by the state before the outermost one. */
export interface TxnRequest {
  readonly kind: 'txn';
  readonly compare: readonly Compare[];
  readonly success: readonly TxnOp[];
  readonly failure: readonly TxnOp[];
}

/** `end` makes it a comparison over every key of the range (etcd 3.3 and later). */
export type Compare = { readonly key: string; readonly end?: string } & (
  | { readonly target: 'value' | 'lease'; readonly is: Relation; readonly value: string }
  | {
      readonly target: 'version' | 'create' | 'mod';
      readonly is: Relation;
      readonly value: number;
    }
);

export type Relation = '=' | '!=' | '<' | '>';

export type LeaseRequest =
  | { readonly kind: 'lease-grant'; readonly ttlSeconds: number; readonly lease?: string }
  | {
      readonly kind: 'lease-revoke' | 'lease-keepalive' | 'lease-timetolive';
      readonly lease: string;
    };

export interface CompactRequest {
  readonly kind: 'compact';
  readonly revision: number;
}

/** `revision` is the header's revision in every result. */
export type Result = TxnOpResult | LeaseResult | CompactResult;

export type TxnOpResult = SingleResult | TxnResult;

/** `prev` is absent if it was not requested, or if there was none. */
export type SingleResult =
  | { readonly kind: 'put'; readonly revision: number; readonly prev?: KeyValue }
  | {
      readonly kind: 'range';
      readonly revision: number;
      readonly kvs: readonly KeyValue[];
      readonly count: number;
    }
  | {
      readonly kind: 'delete';
      readonly revision: number;
      readonly deleted: number;
      readonly prev?: readonly KeyValue[];
    };

export interface TxnResult {
  readonly kind: 'txn';
  readonly revision: number;
  readonly succeeded: boolean;
  readonly results: readonly TxnOpResult[];
}

/** `ttlSeconds` is the granted or remaining time, not the requested one. */
export type LeaseResult =
  | {
      readonly kind: 'lease-grant' | 'lease-keepalive';
      readonly revision: number;
      readonly lease: string;
      readonly ttlSeconds: number;
    }
  | {
      readonly kind: 'lease-timetolive';
      readonly revision: number;
      readonly lease: string;
      /** -1 if there is no such lease. */
      readonly ttlSeconds: number;
      readonly grantedSeconds: number;
      readonly keys: readonly string[];
    }
  | { readonly kind: 'lease-revoke'; readonly revision: number };

export interface CompactResult {
  readonly kind: 'compact';
  readonly revision: number;
}

export interface KeyValue {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease?: string;
}

/** One response on a watch stream, as it arrived. */
export interface WatchRecord {
  /** Name of the stream, unique in the run. A resumed stream has a new one. */
  readonly stream: string;
  readonly member: string;
  readonly receivedMs: number;
  readonly kind: 'created' | 'events' | 'progress' | 'canceled';
  /** The request of the watch; only for `created`. */
  readonly request?: WatchRequest;
  readonly watchId: string;
  /** The header's revision. */
  readonly revision: number;
  /** Set if etcd canceled the watch because its start revision was compacted. */
  readonly compactRevision?: number;
  readonly reason?: string;
  /** More of the same response follows. */
  readonly fragment?: boolean;
  readonly events: readonly WatchEvent[];
}

export interface WatchRequest {
  readonly key: string;
  readonly end?: string;
  readonly startRevision?: number;
  readonly prevKv?: boolean;
  readonly progressNotify?: boolean;
  readonly fragment?: boolean;
  /** Leaves out puts or deletes. */
  readonly filter?: 'noput' | 'nodelete';
}

export type WatchEvent =
  | { readonly type: 'put'; readonly kv: KeyValue; readonly prev?: KeyValue }
  | {
      readonly type: 'delete';
      readonly key: string;
      readonly modRevision: number;
      readonly prev?: KeyValue;
    };

/** Whether an operation was acknowledged and changed the keyspace, according to its response. */
export const acknowledgedWrite = ({ outcome }: Operation): boolean =>
  outcome.status === 'ok' && wrote(outcome.result);

/** Whether a result shows that something was written. */
export function wrote(result: Result): boolean {
  if (result.kind === 'put') return true;
  if (result.kind === 'delete') return result.deleted > 0;
  return result.kind === 'txn' && result.results.some(wrote);
}

/** The revision that a watch event reports. */
export const revisionOf = (event: WatchEvent): number =>
  event.type === 'put' ? event.kv.modRevision : event.modRevision;

/** Whether a request goes through consensus: an `ok` needs a majority. Keep-alives do not. */
export function isWrite(request: Request): boolean {
  switch (request.kind) {
    case 'put':
    case 'delete':
    case 'lease-grant':
    case 'lease-revoke':
    case 'compact':
      return true;
    case 'txn':
      return singleRequests(request).some(({ kind }) => kind !== 'range');
    default:
      return false;
  }
}

/** Whether a request reads through a round of the quorum (etcd's default). */
export const isLinearizableRead = (request: Request): boolean =>
  ['range', 'txn'].includes(request.kind) && !isWrite(request) && !isSerializableRead(request);

/** Whether a read needs no quorum. A transaction that only compares needs none, a nested one always does. */
export function isSerializableRead(request: Request): boolean {
  if (request.kind !== 'txn') return request.kind === 'range' && request.serializable === true;
  const ops = [...request.success, ...request.failure];
  return ops.every((op) => op.kind === 'range' && op.serializable === true);
}

/** Every put, range and delete of a request, in whichever branch, including nested transactions. */
export function singleRequests(request: Request): readonly SingleRequest[] {
  switch (request.kind) {
    case 'put':
    case 'range':
    case 'delete':
      return [request];
    case 'txn':
      return [...request.success, ...request.failure].flatMap(singleRequests);
    default:
      return [];
  }
}

/** A put, range or delete that was executed; the result is absent if it does not fit the request. */
export interface Executed {
  readonly request: SingleRequest;
  readonly result: Result | undefined;
}

/** What an acknowledged request executed. */
export function executedRequests(request: Request, result: Result | undefined): Executed[] {
  switch (request.kind) {
    case 'put':
    case 'range':
    case 'delete':
      return [{ request, result }];
    case 'txn': {
      if (result?.kind !== 'txn') return [];
      const branch = result.succeeded ? request.success : request.failure;
      return branch.flatMap((op, index) => executedRequests(op, result.results[index]));
    }
    default:
      return [];
  }
}

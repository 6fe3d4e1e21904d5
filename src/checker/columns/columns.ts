/**
 * A history as columns: one row per operation, no object per operation. Requests and results lie as
 * small integers in `words`, from `offset[row]` on (layout below). Revisions are relative to
 * `baseRevision` (the history starts at 1), keys are ranks in etcd's key order (a range is an integer interval), values, leases
 * and members are dense ids.
 *
 * Layout of a node (7 words; puts, ranges and deletes, alone or in a transaction):
 * `put    kind, key, key + 1, value (-1 = kept), lease (-1 = kept), previous (-1 = not asked), -`
 * `range  kind, lo, hi, revision (0 = now), limit (0 = none), result (-1 = none), form`
 * `delete kind, lo, hi, deleted (-1 = not known), -, previous (-1 = not asked), -`
 * `txn    kind, -, -, offset of the nested transaction, -, -, -`
 * A result or previous: `count, n`, then n key-values of 6 words: `key, value, create, mod, version, lease`.
 * A transaction: `succeeded (-1 = not known), compares, successes, failures`, then that many nodes;
 * a compare is a node `target * 4 + relation, lo, hi, operand, -, -, -`.
 * A lease operation: `lease, ttl seconds granted (-1 = none)`. A compaction: `revision`.
 * A time to live: `lease, ttl seconds left, ttl seconds granted (0 = no such lease), n`, then n keys.
 */
export interface Columns {
  readonly count: number;
  readonly client: Int32Array;
  readonly member: Uint16Array;
  readonly invokedMs: Float64Array;
  /** Infinity for an operation whose outcome is unknown. */
  readonly returnedMs: Float64Array;
  readonly kind: Uint8Array;
  readonly status: Uint8Array;
  /** Of the result's header; 0 where there is none. */
  readonly revision: Int32Array;
  /** 1 where an acknowledged result shows that something was written. */
  readonly effective: Uint8Array;
  /** 1 for a range or transaction that its member answers alone. */
  readonly serializable: Uint8Array;
  readonly offset: Int32Array;
  readonly words: Int32Array;
  readonly keys: readonly string[];
  readonly values: readonly string[];
  /** Id 0 is no lease. */
  readonly leases: readonly string[];
  readonly members: readonly string[];
  readonly baseRevision: number;
  /** Revision 0, which compares see for a key that does not exist. */
  readonly absentRevision: number;
  readonly streams: readonly Stream[];
  readonly records: RecordColumns;
  readonly events: EventColumns;
  /** The state at `startRevision`: `key, value, create, mod, version, lease` each. */
  readonly initial: Int32Array;
  /** The revision before the first write of this history; 1 for an empty cluster. */
  readonly startRevision: number;
  /** Why a row did not end `ok`. */
  readonly errors: ReadonlyMap<number, string>;
  /** Rows whose result does not have the shape of their request. */
  readonly misfits: readonly number[];
  /** Transactions with a result whose revision contradicts their own. */
  readonly misnumbered: readonly number[];
}

/** One watch on one stream. */
export interface Stream {
  readonly name: string;
  readonly member: number;
  readonly lo: number;
  readonly hi: number;
  /** Whether its `created` came: without it neither range nor start are known. */
  readonly created: boolean;
  /** First revision it must deliver. */
  readonly startRevision: number;
  /** What was asked: 0 means from now on. */
  readonly askedRevision: number;
  readonly prevKv: boolean;
  /** The kind of events it left out. */
  readonly filter: 'noput' | 'nodelete' | undefined;
}

/** Whether a watch asked for the put, or for the delete (value -1), of a key. */
export const wants = ({ lo, hi, filter }: Stream, key: number, value: number): boolean =>
  key >= lo && key < hi && filter !== (value === -1 ? 'nodelete' : 'noput');

/** Responses on watches: those of one watch follow each other, in order of arrival. */
export interface RecordColumns {
  readonly count: number;
  /** First record of each watch; one more entry than watches. */
  readonly firstOf: Int32Array;
  /** Index in `streams`. */
  readonly stream: Int32Array;
  readonly kind: Uint8Array;
  readonly receivedMs: Float64Array;
  readonly revision: Int32Array;
  readonly fragment: Uint8Array;
  /** First event of each record; one more entry than records. */
  readonly firstEvent: Int32Array;
}

/** Events in the order of their records; `value` -1 is a delete. */
export interface EventColumns {
  readonly count: number;
  readonly revision: Int32Array;
  readonly key: Int32Array;
  readonly value: Int32Array;
  readonly create: Int32Array;
  readonly version: Int32Array;
  readonly lease: Int32Array;
  /** Offset in `words` of the previous key-value (6 words), or -1. */
  readonly previous: Int32Array;
}

export const opKind = {
  put: 0,
  range: 1,
  delete: 2,
  txn: 3,
  grant: 4,
  revoke: 5,
  keepalive: 6,
  compact: 7,
  timeToLive: 8,
} as const;

export const opStatus = { ok: 0, failed: 1, unknown: 2 } as const;
export const recordKind = { created: 0, events: 1, progress: 2, canceled: 3 } as const;
export const compareTarget = { value: 0, version: 1, create: 2, mod: 3, lease: 4 } as const;
export const relation = { '=': 0, '!=': 1, '<': 2, '>': 3 } as const;

/** Flags in the form of a range; 0 is what etcd returns by default. */
export const rangeForm = { keysOnly: 1, countOnly: 2, descending: 4 } as const;
/** What a range is sorted by, in the bits above the flags. */
export const sortField = { key: 0, version: 8, create: 16, mod: 24, value: 32 } as const;
/** Stands for the value or lease that a put keeps. */
export const kept = -1;

/** Words of a node, of a key-value, and of a transaction's head. */
export const nodeWords = 7;
export const kvWords = 6;
export const txnHeadWords = 4;
/** Exclusive upper bound of a range without end. */
export const noUpperBound = 0x7fffffff;

/** The past revision that a range asked for; 0 if it asked for none, or is no range. */
export const pastRevision = ({ kind, words, offset }: Columns, op: number): number =>
  kind[op] === opKind.range ? words[offset[op]! + 3]! : 0;

/** What etcd calls a revision that a read or compaction asked for. */
export const askedInEtcd = ({ baseRevision }: Columns, asked: number): number =>
  baseRevision + (asked > 0 ? asked : asked + 1);

/** Visits every put, range and delete that an operation may execute, in whichever branch. */
export function forEachNode(columns: Columns, op: number, visit: (node: number) => void): void {
  const kind = columns.kind[op]!;
  const at = columns.offset[op]!;
  if (kind === opKind.txn) visitBranches(columns.words, at, visit);
  else if (kind <= opKind.delete) visit(at);
}

/** Visits those of an acknowledged transaction that were executed. */
export function forEachExecuted(
  words: Int32Array,
  txn: number,
  visit: (node: number) => void,
): void {
  const [first, end] = branchOf(words, txn, words[txn] === 1);
  for (let node = first; node < end; node += nodeWords) {
    if (words[node] === opKind.txn) forEachExecuted(words, words[node + 3]!, visit);
    else visit(node);
  }
}

/** The nodes of a branch: the first's offset and one past the last's. */
export function branchOf(words: Int32Array, txn: number, succeeded: boolean): [number, number] {
  const successes = txn + txnHeadWords + words[txn + 1]! * nodeWords;
  const failures = successes + words[txn + 2]! * nodeWords;
  return succeeded ? [successes, failures] : [failures, failures + words[txn + 3]! * nodeWords];
}

function visitBranches(words: Int32Array, txn: number, visit: (node: number) => void): void {
  const [first] = branchOf(words, txn, true);
  const [, end] = branchOf(words, txn, false);
  for (let node = first; node < end; node += nodeWords) {
    if (words[node] === opKind.txn) visitBranches(words, words[node + 3]!, visit);
    else visit(node);
  }
}

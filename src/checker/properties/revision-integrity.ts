import { shareOf } from '../budget.ts';
import {
  kept,
  kvWords,
  nodeWords,
  opKind,
  opStatus,
  txnHeadWords,
  type Columns,
  branchOf,
  forEachNode,
  pastRevision,
} from '../columns/columns.ts';
import type { Judgement } from '../judgement.ts';
import { report } from '../result.ts';
import { boundsOthers } from '../revision/floors.ts';
import { mayWrite } from '../revision/writers.ts';
import { keyspaceModel, type Keyspace } from '../search/keyspace.ts';
import { partitionOf } from '../search/partition.ts';
import { judgePartitions } from '../search/search.ts';
import type { Known, Outcome } from './known.ts';
import { checkInnerRevisions } from './inner-revisions.ts';

/**
 * If the history is not linearizable, searches whether it is when revisions are ignored. Then only
 * metadata is wrong, and clients saw correct data.
 */
export function checkRevisionIntegrity({ judgement, byRevision }: Known): {
  'kv.revision-integrity': Outcome;
} {
  const { columns, findings } = judgement;
  checkInnerRevisions(judgement);
  const [first] = findings['kv.linearizable'].kept;
  const rows = first === undefined ? [] : searchableRows(columns);
  const answered = columns.status.reduce((sum, status) => sum + Number(status === opStatus.ok), 0);
  const counts = { operations: answered, searched: rows.length };
  const outcome = (more: Omit<Outcome, 'counts'>) => ({
    'kv.revision-integrity': { counts, ...more },
  });
  if (first === undefined) {
    const unknown = byRevision.unknownBecause;
    if (unknown !== undefined) return outcome({ unknown });
    return outcome(answered > 0 ? {} : { notExercised: 'No operation was acknowledged' });
  }
  const unsuited = unsuitedForSearch(columns);
  if (unsuited !== undefined)
    return outcome({ unknown: `Histories with ${unsuited} cannot be checked without revisions` });
  const verdict = searchWithoutRevisions(judgement, rows);
  if (verdict.state === 'unknown') return outcome({ unknown: verdict.reason });
  if (verdict.state === 'illegal')
    return outcome({
      unknown: 'The data itself is not linearizable, so metadata cannot be checked',
    });
  report(
    findings['kv.revision-integrity'],
    first.kind,
    first.operations,
    first.atMs,
    () => `${first.message}; without revisions the history is linearizable`,
  );
  return outcome({});
}

/**
 * Part of the remaining time that the search may take: 3 s of a minute. It only says how severe a known
 * violation is, and it seldom ends when ranges connect all keys.
 */
const timeShare = 0.05;

/** What the search has no model for, if the history contains it. */
function unsuitedForSearch(columns: Columns): string | undefined {
  if (columns.leases.length > 1) return 'leases';
  const { words, kind, offset } = columns;
  let found: string | undefined;
  for (let op = 0; op < columns.count; op += 1) {
    if (kind[op] === opKind.txn && hasNested(words, offset[op]!)) return 'nested transactions';
    forEachNode(columns, op, (node) => {
      if (words[node] === opKind.put && words[node + 3] === kept) found = 'puts that keep a value';
      if (words[node] === opKind.range && words[node + 6] !== 0) found = 'sorted or partial ranges';
    });
  }
  return found;
}

function hasNested(words: Int32Array, txn: number): boolean {
  const [first] = branchOf(words, txn, true);
  const [, end] = branchOf(words, txn, false);
  for (let node = first; node < end; node += nodeWords) if (words[node] === opKind.txn) return true;
  return false;
}

function searchWithoutRevisions({ columns, budget }: Judgement, rows: readonly number[]) {
  const intervals = rows.map((row) => ({
    invoked: columns.invokedMs[row]!,
    returned: columns.returnedMs[row]!,
  }));
  const partitions = connectedParts(columns, rows).map((part) =>
    partitionOf(
      part,
      intervals,
      (order) => {
        const inOrder = order.map((index) => rows[index]!);
        return keyspaceModel(columns, inOrder, initialKeyspace(columns));
      },
      (index) => `unlike ${index}`,
    ),
  );
  return judgePartitions(partitions, shareOf(budget, timeShare));
}

function searchableRows(columns: Columns): number[] {
  const rows: number[] = [];
  for (let op = 0; op < columns.count; op += 1) {
    const kind = columns.kind[op]!;
    if (
      kind !== opKind.put &&
      kind !== opKind.range &&
      kind !== opKind.delete &&
      kind !== opKind.txn
    )
      continue;
    const past = pastRevision(columns, op) !== 0;
    const unknown = columns.status[op] === opStatus.unknown && mayWrite(columns, op);
    if (unknown || (boundsOthers(columns, op) && !past)) rows.push(op);
  }
  return rows;
}

/** Operations that share a key, directly or through others, are searched together. */
function connectedParts(columns: Columns, rows: readonly number[]): number[][] {
  const parent = Int32Array.from(columns.keys.keys());
  const rootOf = (key: number): number => {
    let root = key;
    while (parent[root] !== root) root = parent[root]!;
    parent[key] = root;
    return root;
  };
  for (const row of rows) {
    const [anchor, ...others] = keysOf(columns, row);
    for (const key of others) parent[rootOf(key)] = rootOf(anchor!);
  }
  const parts = new Map<number, number[]>();
  for (const [index, row] of rows.entries()) {
    const [anchor = 0] = keysOf(columns, row);
    const part = parts.get(rootOf(anchor));
    if (part === undefined) parts.set(rootOf(anchor), [index]);
    else part.push(index);
  }
  return [...parts.values()];
}

function* keysOf({ words, offset, kind, keys }: Columns, row: number): Generator<number> {
  const at = offset[row]!;
  const txn = kind[row] === opKind.txn;
  const first = txn ? at + txnHeadWords : at;
  const nodes = txn ? words[at + 1]! + words[at + 2]! + words[at + 3]! : 1;
  for (let node = first; node < first + nodes * nodeWords; node += nodeWords) {
    const end = Math.min(words[node + 2]!, keys.length);
    for (let key = words[node + 1]!; key < end; key += 1) yield key;
  }
}

function initialKeyspace({ initial }: Columns): Keyspace {
  const keyspace = new Map<number, number>();
  for (let at = 0; at < initial.length; at += kvWords) keyspace.set(initial[at]!, initial[at + 1]!);
  return keyspace;
}

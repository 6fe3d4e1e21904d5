import { type Budget, shareOf } from '../budget.ts';
import { type Model, type SearchOperation, partitionOf, type Interval } from './partition.ts';
import { judgePartitions } from './search.ts';

/** `unknown`: time or memory ran out. */
export type SearchResult =
  | { readonly state: 'legal' }
  | {
      readonly state: 'illegal';
      readonly key: string;
      /** The smallest set of completed operations without a possible order, by invocation. */
      readonly operations: readonly number[];
    }
  | { readonly state: 'unknown'; readonly reason: string };

/** A kind of object: how to build its model, which calls only read, and how to describe a call. */
export interface ObjectKind<Call> {
  readonly build: (calls: readonly Call[]) => Model;
  readonly isRead: (call: Call) => boolean;
  /** Whether its answer depends on the state. */
  readonly showsValue: (call: Call) => boolean;
  readonly tell: (key: string, call: Call) => string;
}

/**
 * Judges a history without revisions: searches, key by key, an order of the operations that real
 * time and the model allow; if there is none, finds the smallest set of operations that shows it.
 */
export function judgeSearch<Call>(
  operations: readonly SearchOperation<Call>[],
  kind: ObjectKind<Call>,
  budget: Budget,
): SearchResult {
  const { verdict, keys, partitions } = findOrder(operations, kind, budget);
  if (verdict.state !== 'illegal') return verdict;
  const [key, rows] = keys[verdict.partition]!;
  const { furthest } = verdict.search;
  const suspects = {
    rows,
    intervals: operations,
    ...buildersOf(operations, kind),
    isRead: (row: number) => kind.isRead(operations[row]!.call),
    furthest: furthest === -1 ? -1 : partitions[verdict.partition]!.rows[furthest]!,
  };
  const deadlineMs = Math.min(budget.deadlineMs, budget.now() + weakeningMs);
  const proof = weaken(suspects, { ...budget, deadlineMs });
  const byInvocation = proof.toSorted((a, b) => operations[a]!.invoked - operations[b]!.invoked);
  return { state: 'illegal', key, operations: byInvocation };
}

/** Returns only the verdict. */
export function findOrder<Call>(
  operations: readonly SearchOperation<Call>[],
  kind: ObjectKind<Call>,
  budget: Budget,
) {
  const keys = [...groupByKey(operations)];
  const { build, sameEffect } = buildersOf(operations, kind);
  const partitions = keys.map(([, rows]) => partitionOf(rows, operations, build, sameEffect));
  return { verdict: judgePartitions(partitions, budget), keys, partitions };
}

const buildersOf = <Call>(
  operations: readonly SearchOperation<Call>[],
  kind: ObjectKind<Call>,
) => ({
  build: (order: readonly number[]) => kind.build(order.map((row) => operations[row]!.call)),
  sameEffect: (row: number) => JSON.stringify(operations[row]!.call),
});

/** How long the proof may be reduced. */
const weakeningMs = 2_000;

/** The proof in words: `client 2 wrote 42; then client 7 read 41: no order of these operations is possible`. */
export function explainSearch<Call>(
  operations: readonly SearchOperation<Call>[],
  proof: readonly number[],
  { tell }: ObjectKind<Call>,
): string {
  let endOfAll = -Infinity;
  const parts = proof.map((row, index) => {
    const { client, key, call, invoked, returned } = operations[row]!;
    const joint = invoked > endOfAll ? 'then ' : 'meanwhile ';
    endOfAll = Math.max(endOfAll, returned);
    return `${index === 0 ? '' : joint}client ${client} ${tell(key, call)}`;
  });
  return `${parts.join('; ')}: no order of these operations is possible`;
}

function groupByKey<Call>(operations: readonly SearchOperation<Call>[]): Map<string, number[]> {
  const groups = new Map<string, number[]>();
  for (const [row, { key }] of operations.entries()) {
    const rows = groups.get(key);
    if (rows === undefined) groups.set(key, [row]);
    else rows.push(row);
  }
  return groups;
}

/** Operations of one partition during the search for a counterexample. */
export interface Suspects {
  readonly rows: readonly number[];
  /** By row. */
  readonly intervals: readonly Interval[];
  readonly build: (rows: readonly number[]) => Model;
  readonly sameEffect: (row: number) => string;
  /** Reads can be left out; anything else only loses its return: then it may happen at any time. */
  readonly isRead: (row: number) => boolean;
  /** The furthest row the search was stopped by, or -1. */
  readonly furthest: number;
}

/** Part of the remaining time for each attempt, and attempts at most. */
const attemptShare = 0.05;
const mostAttempts = 400;

/**
 * Reduces an illegal set of operations while it stays illegal. Without a write, reads of its value would
 * look wrong, so writes are only weakened to "unknown outcome", and reads dropped. The operations that
 * keep their return prove the violation.
 */
function weaken(suspects: Suspects, budget: Budget): number[] {
  let proof = failingPrefix(suspects, budget);
  let attempts = 0;
  const more = () => attempts < mostAttempts && budget.now() < budget.deadlineMs;
  for (let size = Math.ceil(proof.length / 2); size >= 1; size = Math.floor(size / 2)) {
    for (let at = proof.length - size; at > -size && more(); at -= size) {
      const fewer = proof.filter((_, index) => index < at || index >= at + size);
      attempts += 1;
      if (fewer.length > 0 && isIllegal(suspects, new Set(fewer), budget)) proof = fewer;
    }
  }
  return proof;
}

/**
 * The completed operations up to the earliest return that has no order. The search was stopped by
 * the furthest return or saw one step ahead of it, so the halving starts there.
 */
function failingPrefix(suspects: Suspects, budget: Budget): number[] {
  const { rows, intervals, furthest } = suspects;
  const completed = rows
    .filter((row) => intervals[row]!.returned !== Infinity)
    .toSorted((a, b) => intervals[a]!.returned - intervals[b]!.returned);
  let legal = 0;
  let illegal = completed.length;
  let middle = Math.min(Math.max(1, completed.indexOf(furthest) + 1), illegal - 1);
  while (illegal - legal > 1 && budget.now() < budget.deadlineMs) {
    if (isIllegal(suspects, new Set(completed.slice(0, middle)), budget)) illegal = middle;
    else legal = middle;
    middle = (legal + illegal) >> 1;
  }
  return completed.slice(0, illegal);
}

function isIllegal(suspects: Suspects, kept: ReadonlySet<number>, budget: Budget): boolean {
  const { rows, isRead, build, sameEffect } = suspects;
  const left = rows.filter((row) => kept.has(row) || !isRead(row));
  const intervals = suspects.intervals.map((interval, row) =>
    kept.has(row) ? interval : { ...interval, returned: Infinity },
  );
  const partition = partitionOf(left, intervals, (order) => build(order), sameEffect);
  return judgePartitions([partition], shareOf(budget, attemptShare)).state === 'illegal';
}

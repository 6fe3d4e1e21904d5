import type { Step } from '../../facts/steps.ts';
import type { History } from '../../record/history/history.ts';
import type { Operation, Request } from '../../record/history/operation.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict, Violation } from '../../record/verdict.ts';
import { violationGroups } from './checks.ts';
import type { RunOutcome } from './outcome.ts';
import { isAboutApplication } from './probes.ts';

/** The diagram of one violation. */
export interface Proof {
  /** Anchor in the report: `proof-1-2` is the second violation of the first violated verdict. */
  readonly id: string;
  /** The check that failed. */
  readonly title: string;
  /** It is about a probe or a service, and not about etcd. */
  readonly isOfApplication?: boolean;
  readonly violation: Violation;
  /** How many more violations have the same cause. */
  readonly others: number;
  /** The operations to show, in order of their invocation. */
  readonly operations: readonly PlacedOperation[];
  /** Number of operations that are not shown. */
  readonly cutOperations: number;
  readonly neighbours: Neighbours;
}

/** Maximum number of diagrams per failed check; other causes are only listed. */
const mostDrawn = 5;
/** Maximum number of operations in a diagram; the history has all of them. */
const mostOperations = 12;

/** One diagram per cause of a failed check, and one for a step that failed. */
export function proofsOf(
  run: RecordedRun,
  verdicts: readonly Verdict[],
  steps: readonly Step[],
  outcome: RunOutcome,
): Proof[] {
  const violated = verdicts.filter((verdict) => verdict.status === 'violated');
  const claims = violated.flatMap((verdict, index) =>
    violationGroups(verdict.violations)
      .slice(0, mostDrawn)
      .map(({ first, others }, nth) => {
        const id = `proof-${index + 1}-${nth + 1}`;
        const isOfApplication = isAboutApplication(verdict);
        return { id, title: verdict.title, isOfApplication, violation: first, others };
      }),
  );
  const all = claims.length === 0 && outcome.kind === 'violated' ? unmet(steps, outcome) : claims;
  const operations = operationsAt(
    run.history,
    new Set(all.flatMap(({ violation }) => shownPositions(violation))),
  );
  const placed = all.map(({ violation }) => placedIn(operations, violation));
  const neighbours = neighboursOf(run.history, placed);
  return all.map((claim, index) => ({
    ...claim,
    operations: placed[index] ?? [],
    cutOperations: Math.max(0, (claim.violation.operations?.length ?? 0) - mostOperations),
    neighbours: neighbours[index] ?? { shown: [], cut: 0 },
  }));
}

type Claim = Pick<Proof, 'id' | 'title' | 'isOfApplication' | 'violation' | 'others'>;

/** Something that the drill expected did not happen. */
function unmet(steps: readonly Step[], { reasons }: RunOutcome): Claim[] {
  const step = steps.findLast(({ outcome }) => outcome === 'failed');
  const message = reasons[0] ?? step?.error ?? 'an expected event did not happen';
  const moments = step === undefined ? [] : [{ t: step.endMs, text: `“${step.name}” failed` }];
  const title = 'Every step of the drill succeeded';
  return [{ id: 'proof-1-1', title, violation: { message, moments }, others: 0 }];
}

const shownPositions = ({ operations = [] }: Violation): readonly number[] =>
  operations.slice(0, mostOperations);

function operationsAt(
  history: History,
  wanted: ReadonlySet<number>,
): ReadonlyMap<number, PlacedOperation> {
  const found = new Map<number, PlacedOperation>();
  if (wanted.size === 0) return found;
  let position = 0;
  for (const operation of history.operations()) {
    if (wanted.has(position)) found.set(position, { position, operation });
    if (found.size === wanted.size) break;
    position += 1;
  }
  return found;
}

function placedIn(
  found: ReadonlyMap<number, PlacedOperation>,
  violation: Violation,
): PlacedOperation[] {
  return shownPositions(violation)
    .map((position) => found.get(position))
    .filter((placed) => placed !== undefined)
    .toSorted((a, b) => a.operation.invokedMs - b.operation.invokedMs);
}

/** An operation with its position in the history, by which violations name it. */
export interface PlacedOperation {
  readonly position: number;
  readonly operation: Operation;
}

/** Other operations on the same keys at the same time. */
export interface Neighbours {
  /** In order of their invocations. */
  readonly shown: readonly PlacedOperation[];
  /** How many more there were. */
  readonly cut: number;
}

/** More would hide the operations that are evidence. */
const mostNeighbours = 8;

/** Finds the neighbours for all diagrams in one pass over the history, with bounded memory. */
export function neighboursOf(
  history: History,
  proofs: readonly (readonly PlacedOperation[])[],
): Neighbours[] {
  const searches = proofs.map(searchFor);
  const isIdle = searches.every(({ keys }) => keys.length === 0);
  let position = 0;
  for (const operation of isIdle ? [] : history.operations()) {
    for (const search of searches) consider(search, { position, operation });
    position += 1;
  }
  return searches.map(({ found, cut }) => ({
    shown: found
      .map(({ placed }) => placed)
      .toSorted((a, b) => a.operation.invokedMs - b.operation.invokedMs),
    cut,
  }));
}

/** The end of an operation, or its start if the outcome is unknown. */
export const knownMs = ({ outcome, invokedMs, returnedMs }: Operation): number =>
  outcome.status === 'unknown' ? invokedMs : returnedMs;

type Search = ReturnType<typeof searchFor>;

/** Ignores ranges if there are single keys: a read of the whole keyspace would make everything a neighbour. */
function searchFor(proof: readonly PlacedOperation[]) {
  const all = proof.flatMap(({ operation }) => touchedKeys(operation.request));
  const single = all.filter(isSingleKey);
  return {
    proof,
    keys: single.length > 0 ? single : all,
    fromMs: Math.min(...proof.map(({ operation }) => operation.invokedMs)),
    toMs: Math.max(...proof.map(({ operation }) => operation.returnedMs)),
    /** Nearest first. */
    found: [] as { readonly placed: PlacedOperation; readonly distanceMs: number }[],
    cut: 0,
  };
}

function consider(search: Search, placed: PlacedOperation): void {
  const { operation, position } = placed;
  const { proof, keys, fromMs, toMs, found } = search;
  if (operation.returnedMs < fromMs || operation.invokedMs > toMs) return;
  if (proof.some((one) => one.position === position)) return;
  if (!shareKeys(touchedKeys(operation.request), keys)) return;
  const distanceMs = Math.min(...proof.map((one) => distance(one.operation, operation)));
  const index = found.findLastIndex((other) => other.distanceMs <= distanceMs) + 1;
  found.splice(index, 0, { placed, distanceMs });
  if (found.length <= mostNeighbours) return;
  found.pop();
  search.cut += 1;
}

/** Time between two operations; 0 where they overlap. */
const distance = (one: Operation, other: Operation): number =>
  Math.max(0, one.invokedMs - other.returnedMs, other.invokedMs - one.returnedMs);

/** `[key, end)`, or the one key; `'\0'` as end means every key from `key` on. */
interface KeyRange {
  readonly key: string;
  readonly end?: string;
}

/** The keys that a request may read, write or compare, in either branch. */
function touchedKeys(request: Request): readonly KeyRange[] {
  switch (request.kind) {
    case 'txn':
      return [...request.compare, ...[...request.success, ...request.failure].flatMap(touchedKeys)];
    case 'put':
    case 'range':
    case 'delete':
      return [request];
    default:
      return [];
  }
}

/** Whether two sets of ranges may share a key. Accurate enough for a diagram. */
const shareKeys = (some: readonly KeyRange[], others: readonly KeyRange[]): boolean =>
  some.some((one) => others.some((other) => overlap(one, other)));

const isSingleKey = ({ end }: KeyRange): boolean => end === undefined;

const overlap = (one: KeyRange, other: KeyRange): boolean =>
  beginsWithin(one, other) || beginsWithin(other, one);

function beginsWithin({ key }: KeyRange, { key: from, end }: KeyRange): boolean {
  if (end === undefined) return key === from;
  return key >= from && (end === '\0' || key < end);
}

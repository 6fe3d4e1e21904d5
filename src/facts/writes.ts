import {
  acknowledgedWrite,
  isWrite,
  type Operation,
  type Result,
} from '../record/history/operation.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { isCompaction } from './is-served.ts';
import type { Span } from './span.ts';

export interface Write {
  readonly member: string;
  readonly invokedMs: number;
  readonly returnedMs: number;
  readonly acknowledged: boolean;
  /** Also if it succeeded while the database was full. A transaction that changes nothing is neither this nor acknowledged. */
  readonly failed: boolean;
}

/** While the database is full, deletes do not show that the cluster accepts writes. */
export function writesOf(run: RecordedRun): Write[] {
  const writes: Write[] = [];
  let isFull = false;
  for (const operation of run.history.operations()) {
    if (!isWrite(operation.request) || isCompaction(operation)) continue;
    const { member, invokedMs, returnedMs, outcome } = operation;
    if (isFull && outcome.status === 'ok') isFull = !hasPut(outcome.result);
    else isFull ||= isOutOfSpace(operation);
    // A delete needs a majority even if it finds no key.
    const isDone =
      acknowledgedWrite(operation) || (outcome.status === 'ok' && outcome.result.kind === 'delete');
    const failed = isFull || outcome.status !== 'ok';
    writes.push({ member, invokedMs, returnedMs, acknowledged: !isFull && isDone, failed });
  }
  return writes;
}

/** Whether etcd refused an operation because its database is full. */
export const isOutOfSpace = ({ outcome }: Operation): boolean =>
  outcome.status !== 'ok' && outcome.error.message.includes('database space exceeded');

const hasPut = (result: Result): boolean =>
  result.kind === 'put' || (result.kind === 'txn' && result.results.some(hasPut));

/** Whether the load sends next to no writes. Those of the scenario and of clients with leases may still come. */
export const onlyReads = (run: RecordedRun): boolean =>
  eventsOf(run, 'load.started')[0]?.writesPerSecond === 0;

/** Whether a write shows that the cluster had a leader in this span. */
export const wasLed = (run: RecordedRun, span: Span): boolean =>
  lastWriteSentIn(run, span, ({ returnedMs }) => returnedMs < span.endMs) !== undefined;

/** When the last acknowledged write of a span was sent, among those that `counts` accepts. */
export function lastWriteSentIn(
  { history }: RecordedRun,
  { startMs, endMs }: Span,
  counts: (operation: Operation) => boolean,
): number | undefined {
  let lastMs = startMs;
  for (const operation of startMs < endMs ? history.operations() : []) {
    const { invokedMs } = operation;
    if (invokedMs <= lastMs || invokedMs > endMs) continue;
    if (acknowledgedWrite(operation) && counts(operation)) lastMs = invokedMs;
  }
  return lastMs > startMs ? lastMs : undefined;
}

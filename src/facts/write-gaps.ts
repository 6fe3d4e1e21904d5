import {
  acknowledgedWrite,
  isWrite,
  type Operation,
  type Result,
} from '../record/history/operation.ts';
import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { isCompaction } from './is-served.ts';
import { lastWriteWithinMs, sendingEndMs, wasCutShort } from './load-end.ts';
import { explainedMs } from './stalled.ts';

/** A part of a run, in milliseconds since its start. */
export interface TimeSpan {
  readonly startMs: number;
  readonly endMs: number;
}

/** How long clients went without an acknowledged write in one span. */
export interface WriteGap {
  /**
   * Longest time between two consecutive acknowledgements that overlaps the span. It starts at the first write
   * attempt at the earliest. Absent if no write was tried.
   */
  readonly longest?: TimeSpan;
  readonly longestMs: number;
  /** The longest one without the time in which no write was possible. */
  readonly avoidable: TimeSpan;
  /** The longest one if the delay that stalls of the machine explain does not count either. */
  readonly unstalled: TimeSpan;
  readonly unstalledMs: number;
  /** The longest part of a gap in which writes were possible, until they were not for a while. */
  readonly interrupted: TimeSpan;
  /** Gaps in which no write was possible for a while. Those that are shorter than `unstalled` may be missing. */
  readonly excused: TimeSpan[];
  /** If writes are rare, the time between two may hide an outage: the longest one that is possible in the span. */
  readonly hiddenMs: number;
  /** Set if writes stopped in or before the span or, if it is the last one, after it, and never resumed. */
  readonly outage?: Outage;
  /** Writes acknowledged within the span. */
  readonly acknowledged: number;
  /** Writes that were under way within the span, whatever their outcome. */
  readonly attempted: number;
}

/** The time from the last acknowledged write to the last attempt. */
export interface Outage extends TimeSpan {
  /** From here on a write was possible. */
  readonly possibleMs: number;
  /** The run was stopped meanwhile, so writes might have resumed. */
  readonly isCutShort: boolean;
}

interface Watched extends TimeSpan {
  /** Only gaps that lie in it count, and only from when a client waited for an answer. */
  readonly isCalm?: boolean;
  /** Drills stop their clients now and then, so a second or more in which none asked does not count. */
  readonly mayBeIdle?: boolean;
  /** The part of a gap before this time does not count. */
  readonly earliestMs?: number;
  /** Further times in which no write was possible. */
  readonly impossible?: readonly TimeSpan[];
}

type Tally = { -readonly [name in keyof Omit<WriteGap, 'outage'>]: WriteGap[name] };

/** The load of a steady cluster has acknowledged writes in every second. */
const steadyMs = 1000;
/** Fewer do not show how often clients write. */
const fewestWrites = 5;

/**
 * Reads the history once; its operations are sorted by their end.
 *
 * Writes stop because of the cluster if the last acknowledgement is a second old when clients stop sending. Then the gap
 * lasts until the next one, which the final write of drill may get. Otherwise it ends with the load: after that, hardly
 * anybody writes.
 */
export function writeGaps(
  run: RecordedRun,
  spans: readonly Watched[],
  impossible: readonly TimeSpan[] = [],
  writes = writesOf(run),
): WriteGap[] {
  const ended = eventsOf(run, 'load.ended').at(-1);
  const loadEndMs = ended === undefined ? Infinity : sendingEndMs(ended);
  const isCutShort = wasCutShort(run);
  const found = spans.map((): Tally => ({
    longestMs: 0,
    avoidable: { startMs: 0, endMs: 0 },
    unstalled: { startMs: 0, endMs: 0 },
    unstalledMs: 0,
    interrupted: { startMs: 0, endMs: 0 },
    excused: [],
    hiddenMs: 0,
    acknowledged: 0,
    attempted: 0,
  }));
  const possibleIn = (fromMs: number, toMs: number, also: readonly TimeSpan[] = []) =>
    partsOutside([...impossible, ...also], fromMs, toMs);
  const idle = observed(run, 'idle');
  const { epochStarts = [] } = run.history;
  const close = (lastMs: number, nextMs: number, askedMs: number): void => {
    // A gap begins after the scenario has stopped its clients, unless writes had stopped before.
    const rest = idle.findLast(
      ({ beganMs, t }) => beganMs - lastMs < steadyMs && lastMs < t && beganMs < nextMs,
    );
    // The scenario itself may write while its clients are stopped.
    const fromMs =
      rest === undefined ? lastMs : rest.t <= nextMs ? rest.t : Math.max(lastMs, askedMs);
    const toMs = loadEndMs - fromMs < steadyMs ? Math.min(nextMs, loadEndMs) : nextMs;
    // drill holds the clients back while a cluster is replaced, which is an outage.
    const isHeld = epochStarts.some(({ startedMs }) => fromMs <= startedMs && startedMs < toMs);
    for (const [index, gap] of found.entries()) {
      const span = spans[index];
      if (isRare && span && overlaps(span, fromMs, toMs)) {
        const { last } = possibleIn(Math.max(fromMs, span.startMs), toMs, span.impossible);
        gap.hiddenMs = Math.max(gap.hiddenMs, lengthOf(last));
      }
      const isIdle = span?.mayBeIdle && askedMs - fromMs >= steadyMs;
      const waitedMs = isRare || (!isHeld && (span?.isCalm || isIdle)) ? askedMs : fromMs;
      const sinceMs = Math.max(fromMs, waitedMs, span?.earliestMs ?? fromMs);
      // Most gaps are short, and there are millions.
      if (toMs - sinceMs <= gap.unstalledMs || !overlaps(span, sinceMs, toMs)) continue;
      if (span?.isCalm && (sinceMs < span.startMs || toMs > span.endMs)) continue;
      if (toMs - sinceMs > gap.longestMs) {
        gap.longest = { startMs: sinceMs, endMs: toMs };
        gap.longestMs = toMs - sinceMs;
      }
      const { interrupted, last: avoidable } = possibleIn(sinceMs, toMs, span?.impossible);
      if (avoidable.startMs > sinceMs) gap.excused.push({ startMs: sinceMs, endMs: toMs });
      for (const part of interrupted)
        if (lengthOf(part) > lengthOf(gap.interrupted)) gap.interrupted = part;
      if (lengthOf(avoidable) > lengthOf(gap.avoidable)) gap.avoidable = avoidable;
      const unstalledMs =
        lengthOf(avoidable) - explainedMs(run, avoidable.startMs, avoidable.endMs);
      if (unstalledMs > gap.unstalledMs) Object.assign(gap, { unstalled: avoidable, unstalledMs });
    }
  };
  /** Time of the last acknowledgement or, before the first one, of the first attempt. */
  let sinceMs = Infinity;
  let anyAcknowledged = false;
  let triedMs = -Infinity;
  const askedMs = firstAsked(writes);
  const isRare = onlyReads(run) || areRare(writes);
  let next = 0;
  for (const [position, { invokedMs, returnedMs, acknowledged }] of writes.entries()) {
    // Whoever stops a run also stops writes that a member would have answered.
    triedMs = isCutShort && !acknowledged ? Math.max(triedMs, invokedMs) : returnedMs;
    if (!anyAcknowledged) sinceMs = Math.min(sinceMs, invokedMs);
    for (const [index, gap] of found.entries()) {
      const { startMs = Infinity, endMs = Infinity } = spans[index] ?? {};
      if (returnedMs < startMs || invokedMs >= endMs) continue;
      gap.attempted += 1;
      if (acknowledged && returnedMs < endMs) gap.acknowledged += 1;
    }
    if (!acknowledged) continue;
    close(sinceMs, returnedMs, askedMs[next] ?? sinceMs);
    sinceMs = returnedMs;
    next = position + 1;
    anyAcknowledged = true;
  }
  close(sinceMs, triedMs, askedMs[next] ?? sinceMs);
  const missedMs = isRare ? Math.max(sinceMs, askedMs[next] ?? sinceMs) : sinceMs;
  const possibleMs = possibleIn(missedMs, triedMs).last.startMs;
  const outage = { startMs: sinceMs, endMs: triedMs, possibleMs, isCutShort };
  const isOver = Math.min(triedMs, loadEndMs) - missedMs < steadyMs;
  const lastStartMs = Math.max(
    ...spans.filter(({ isCalm }) => !isCalm).map(({ startMs }) => startMs),
  );
  // Shorter pauses than that are normal while nothing is broken.
  const isFinal = (ended ? loadEndMs : triedMs) - sinceMs >= lastWriteWithinMs;
  const follows = (span: TimeSpan | undefined): boolean =>
    isFinal && span?.startMs === lastStartMs && lastStartMs < sinceMs;
  return found.map((gap, index) => {
    const span = spans[index];
    const isOut = !isOver && (overlaps(span, sinceMs, triedMs) || follows(span));
    return { ...gap, ...(isOut && { outage }) };
  });
}

/** The parts of a time that lie in none of the spans; the last one may be empty. */
export function partsOutside(spans: readonly TimeSpan[], fromMs: number, toMs: number) {
  const interrupted: TimeSpan[] = [];
  let startMs = fromMs;
  for (const each of spans
    .filter((one) => overlaps(one, fromMs, toMs))
    .toSorted((one, other) => one.startMs - other.startMs)) {
    if (each.startMs > startMs) interrupted.push({ startMs, endMs: each.startMs });
    startMs = Math.max(startMs, each.endMs);
  }
  return { interrupted, last: { startMs, endMs: toMs } };
}

interface Write {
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

/** For each write, when the first client asked that had no answer before this one. */
function firstAsked(writes: readonly Write[]): Float64Array {
  const asked = Float64Array.from(writes, ({ invokedMs }) => invokedMs);
  for (let at = asked.length - 2; at >= 0; at -= 1)
    asked[at] = Math.min(asked[at]!, asked[at + 1]!);
  return asked;
}

/** Whether clients mostly leave a second or more between their writes, in which no answer can be missing. */
function areRare(writes: readonly Write[]): boolean {
  const pauses = writes.filter(
    ({ invokedMs }, index) => invokedMs - (writes[index - 1]?.invokedMs ?? invokedMs) >= steadyMs,
  );
  return writes.length >= fewestWrites && pauses.length > writes.length / 2;
}

/** Whether the load sends next to no writes. Those of the scenario and of clients with leases may still come. */
export const onlyReads = (run: RecordedRun): boolean =>
  eventsOf(run, 'load.started')[0]?.writesPerSecond === 0;

export const lengthOf = ({ startMs, endMs }: TimeSpan): number => endMs - startMs;

/** Those that are too long. A stall of the machine may explain the longest one, but not the other one. */
export const gapsOver = (
  { avoidable, unstalled }: Pick<WriteGap, 'avoidable' | 'unstalled'>,
  limitMs: number,
): TimeSpan[] => [...new Set([avoidable, unstalled])].filter((gap) => lengthOf(gap) > limitMs);

const overlaps = (span: TimeSpan | undefined, fromMs: number, toMs: number): boolean =>
  span !== undefined && toMs > span.startMs && fromMs < span.endMs;

/** The longest pause in acknowledged writes of the whole run; null without load. `isCutShort`: it had no end. */
export function longestWriteGap(run: RecordedRun): (TimeSpan & { isCutShort?: true }) | null {
  const [started] = eventsOf(run, 'load.started');
  if (started === undefined) return null;
  const loaded = { startMs: started.t, endMs: Infinity, mayBeIdle: true, earliestMs: started.t };
  const { longest, outage } = writeGaps(run, [loaded])[0] ?? {};
  if (longest === undefined) return null;
  return outage && longest.endMs > outage.startMs ? { ...longest, isCutShort: true } : longest;
}

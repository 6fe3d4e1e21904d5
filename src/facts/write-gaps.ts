import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { lastWriteWithinMs, sendingEndMs, wasCutShort } from './load-end.ts';
import { contains, lengthOf, longestOf, overlaps, type Span } from './span.ts';
import { onlyReads, type Write, writesOf } from './writes.ts';

/** How long clients went without an acknowledged write in one span. */
export interface WriteGap {
  /** Times between two acknowledgements that overlap the span, in order: the longest, and all that clients may notice. */
  readonly pauses: readonly Span[];
  /** Absent if no write was tried. */
  readonly longest: Span | undefined;
  readonly longestMs: number;
  /** If writes are rare, the times between them, each of which may hide an outage. */
  readonly unwatched: readonly Span[];
  /** Set if writes stopped in or before the span or, if it is the last one, after it, and never resumed. */
  readonly outage: Outage | undefined;
  /** Writes acknowledged within the span. */
  readonly acknowledged: number;
  /** Writes that were under way within the span, whatever their outcome. */
  readonly attempted: number;
}

/** The time from the last acknowledged write to the last attempt. */
export interface Outage extends Span {
  /** The run was stopped meanwhile, so writes might have resumed. */
  readonly isCutShort: boolean;
}

export interface Watched extends Span {
  /** Drills stop their clients now and then, so a second or more in which none asked does not count. */
  readonly mayBeIdle?: boolean;
  /** The part of a pause before this time does not count. */
  readonly earliestMs?: number;
  /** When the first fault began. If writes had stalled a second before, the pause counts only from here. */
  readonly causeMs?: number;
}

/** The load of a steady cluster has acknowledged writes in every second. */
const steadyMs = 1000;
/** Most pauses are shorter, and there are millions. */
const noticedFromMs = 100;

/** The gaps of all `spans`, from one pass through the history. */
export function writeGaps(
  run: RecordedRun,
  spans: readonly Watched[],
  writes = writesOf(run),
): WriteGap[] {
  const isRare = onlyReads(run) || areRare(writes);
  const between = betweenWrites(run, writes);
  const pauses = underLoad(run, between);
  const outage = outageAfter(run, between.at(-1), isRare);
  const lastStartMs = Math.max(...spans.map(({ startMs }) => startMs));
  return spans.map((span) => {
    const met = pauses.filter((pause) => overlaps(pause, span));
    const waits = met
      .map((pause) => waitIn(run, pause, span, isRare))
      .filter((wait) => lengthOf(wait) > 0 && overlaps(wait, span));
    const longest = longestOf(waits);
    const isLast = span.startMs === lastStartMs;
    return {
      pauses: waits.filter((wait) => wait === longest || lengthOf(wait) > noticedFromMs),
      longest,
      longestMs: longest ? lengthOf(longest) : 0,
      unwatched: (isRare ? met : []).map(({ startMs, endMs }) => ({
        startMs: Math.max(startMs, span.startMs),
        endMs,
      })),
      outage: outage && belongsTo(run, outage, span, isLast) ? outage : undefined,
      ...countsIn(writes, span),
    };
  });
}

/** The longest pause in acknowledged writes of the whole run, or from `causeMs` on; null without load. `isCutShort`: it had no end. */
export function longestWriteGap(
  run: RecordedRun,
  causeMs = 0,
): (Span & { isCutShort?: true }) | null {
  const [started] = eventsOf(run, 'load.started');
  if (started === undefined) return null;
  const loaded = {
    startMs: Math.max(started.t, causeMs),
    endMs: Infinity,
    mayBeIdle: true,
    earliestMs: started.t,
    causeMs,
  };
  const { longest, outage } = writeGaps(run, [loaded])[0] ?? {};
  if (longest === undefined) return null;
  return outage && longest.endMs > outage.startMs ? { ...longest, isCutShort: true } : longest;
}

/** The longest pause of the run, as far as it lies before `causeMs`; undefined if that part is too short for a stall. */
export function stallBefore(longest: Span | null, causeMs: number): Span | undefined {
  const part = longest && { startMs: longest.startMs, endMs: Math.min(longest.endMs, causeMs) };
  return part && lengthOf(part) >= steadyMs ? part : undefined;
}

interface Pause extends Span {
  /** When the first client asked that had no answer at the start. */
  readonly askedMs: number;
}

/** From each acknowledgement to the next. The first begins with the first attempt, and the last ends with the last one. */
function betweenWrites(run: RecordedRun, writes: readonly Write[]): Pause[] {
  const asked = firstAsked(writes);
  const isCutShort = wasCutShort(run);
  const pauses: Pause[] = [];
  let [startMs, triedMs, next] = [Infinity, -Infinity, 0];
  for (const [position, { invokedMs, returnedMs, acknowledged }] of writes.entries()) {
    // Whoever stops a run also stops writes that a member would have answered.
    triedMs = isCutShort && !acknowledged ? Math.max(triedMs, invokedMs) : returnedMs;
    if (next === 0) startMs = Math.min(startMs, invokedMs);
    if (!acknowledged) continue;
    pauses.push({ startMs, endMs: returnedMs, askedMs: asked[next] ?? startMs });
    [startMs, next] = [returnedMs, position + 1];
  }
  pauses.push({ startMs, endMs: triedMs, askedMs: asked[next] ?? startMs });
  return pauses;
}

/**
 * Without the times in which the scenario had stopped its clients, or the load had ended. If writes had stopped a second
 * before that, the cluster is the cause, and the pause lasts until the next write, which may be the final one of drill.
 */
function underLoad(run: RecordedRun, pauses: readonly Pause[]): Pause[] {
  const rests = observed(run, 'idle');
  const loadEndMs = sentUntilMs(run) ?? Infinity;
  const startOf = ({ startMs, endMs, askedMs }: Pause): number => {
    const rest = rests.findLast(
      ({ beganMs, t }) => beganMs - startMs < steadyMs && startMs < t && beganMs < endMs,
    );
    if (rest === undefined) return startMs;
    // The scenario itself may write while its clients are stopped.
    return rest.t <= endMs ? rest.t : Math.max(startMs, askedMs);
  };
  return pauses.map((pause) => {
    const startMs = startOf(pause);
    const endMs = loadEndMs - startMs < steadyMs ? Math.min(pause.endMs, loadEndMs) : pause.endMs;
    return { startMs, endMs, askedMs: pause.askedMs };
  });
}

/** The part of a pause that counts for a span. */
function waitIn(run: RecordedRun, pause: Pause, span: Watched, isRare: boolean): Span {
  const { startMs, endMs, askedMs } = pause;
  const wasIdle =
    span.mayBeIdle &&
    askedMs - startMs >= steadyMs &&
    // drill holds the clients back while a cluster is replaced, which is an outage.
    !run.history.epochStarts?.some(({ startedMs }) => contains(pause, startedMs));
  const waitedMs = isRare || wasIdle ? askedMs : startMs;
  const beganMs = Math.max(startMs, waitedMs, span.earliestMs ?? startMs);
  const { causeMs = beganMs } = span;
  return { startMs: causeMs - beganMs >= steadyMs ? causeMs : beganMs, endMs };
}

function outageAfter(run: RecordedRun, last: Pause | undefined, isRare: boolean) {
  if (last === undefined) return undefined;
  const { startMs, endMs, askedMs } = last;
  const missedMs = isRare ? Math.max(startMs, askedMs) : startMs;
  const lastedMs = Math.min(endMs, sentUntilMs(run) ?? Infinity) - missedMs;
  return lastedMs >= steadyMs ? { startMs, endMs, isCutShort: wasCutShort(run) } : undefined;
}

/** After the last span, shorter pauses are normal. */
function belongsTo(run: RecordedRun, outage: Outage, span: Span, isLast: boolean): boolean {
  if (overlaps(outage, span)) return true;
  const triedForMs = (sentUntilMs(run) ?? outage.endMs) - outage.startMs;
  return isLast && span.startMs < outage.startMs && triedForMs >= lastWriteWithinMs;
}

function sentUntilMs(run: RecordedRun): number | undefined {
  const ended = eventsOf(run, 'load.ended').at(-1);
  return ended && sendingEndMs(ended);
}

function countsIn(writes: readonly Write[], { startMs, endMs }: Span) {
  const counts = { attempted: 0, acknowledged: 0 };
  for (const { invokedMs, returnedMs, acknowledged } of writes) {
    if (returnedMs < startMs || invokedMs >= endMs) continue;
    counts.attempted += 1;
    if (acknowledged && returnedMs < endMs) counts.acknowledged += 1;
  }
  return counts;
}

/** For each write, when the first client asked that had no answer before this one. */
function firstAsked(writes: readonly Write[]): Float64Array {
  const asked = Float64Array.from(writes, ({ invokedMs }) => invokedMs);
  for (let at = asked.length - 2; at >= 0; at -= 1)
    asked[at] = Math.min(asked[at]!, asked[at + 1]!);
  return asked;
}

/** Fewer do not show how often clients write. */
const fewestWrites = 5;

/** Whether clients mostly leave a second or more between their writes, in which no answer can be missing. */
function areRare(writes: readonly Write[]): boolean {
  const pauses = writes.filter(
    ({ invokedMs }, index) => invokedMs - (writes[index - 1]?.invokedMs ?? invokedMs) >= steadyMs,
  );
  return writes.length >= fewestWrites && pauses.length > writes.length / 2;
}

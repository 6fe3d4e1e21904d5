import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { type Fault, faultsOf, mayAct } from './faults.ts';
import { clipped, joined, lengthOf, type Span, totalMs } from './span.ts';

/** How long drill or the Docker host was stalled in a span, unless a fault may have caused it. */
export const stalledMs = (run: RecordedRun, span: Span): number => totalMs(stallsOf(run, span));

/** A stall may also cost a leader, so that requests fail or wait for a while after it. */
const nearMs = 3000;

/** Whether a stall of the machine may have delayed a request, or let it fail. */
export const isNearStall = (run: RecordedRun, sentMs: number, returnedMs: number): boolean =>
  stalledMs(run, { startMs: sentMs - nearMs, endMs: returnedMs }) > 0;

/** A stall is recorded as the delay of one process that sleeps. */
const starvedFrom = 3;
const processesInTurn = 3;

/**
 * Whether the stalls in a span explain a delay. One stall delays everything by its length. Several mean that the machine
 * lacks processors: then the client, the leader and a follower, for which a write waits in turn, are all late.
 */
export function isExplained(run: RecordedRun, span: Span, delayMs: number): boolean {
  const stalls = stallsOf(run, span);
  const mostMs = totalMs(stalls) * (stalls.length >= starvedFrom ? processesInTurn : 1);
  return mostMs > 0 && mostMs >= delayMs;
}

/** Some kernels count the time for which a quota stops etcd as waiting for a processor. */
const mayStall = ({ loadsHost, traits, targets }: Fault, member: string | undefined): boolean =>
  loadsHost || (traits.has('throttles-cpu') && member !== undefined && targets.includes(member));

/**
 * Stalls in a span, in their order, unless a fault may have caused them. Several processes record a stall of the
 * machine that they share: those that overlap are one.
 */
export function stallsOf(
  run: RecordedRun,
  bounds: Span = { startMs: -Infinity, endMs: Infinity },
): Span[] {
  const stalls = eventsOf(run, 'stall')
    .map(({ t, lastedMs, member }) => clipped({ startMs: t - lastedMs, endMs: t, member }, bounds))
    .filter((stall) => lengthOf(stall) > 0);
  const isCaused = ({ startMs, endMs, member }: (typeof stalls)[number]): boolean =>
    faultsOf(run).some((fault) => mayStall(fault, member) && mayAct(fault, startMs, endMs));
  return joined(stalls.filter((stall) => !isCaused(stall)));
}

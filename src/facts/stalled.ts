import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { type Fault, faultsOf, mayAct } from './faults.ts';

/** How long drill or the Docker host was stalled between two times, unless a fault may have caused it. */
export const stalledMs = (run: RecordedRun, fromMs: number, toMs: number): number =>
  totalOf(stallsOf(run, fromMs, toMs));

/** A stall may also cost a leader, so that requests fail or wait for a while after it. */
const nearMs = 3000;

/** Whether a stall of the machine may have delayed a request, or let it fail. */
export const isNearStall = (run: RecordedRun, sentMs: number, returnedMs: number): boolean =>
  stalledMs(run, sentMs - nearMs, returnedMs) > 0;

/** A stall is recorded as the delay of one process that sleeps. */
const starvedFrom = 3;
const processesInTurn = 3;

/**
 * The longest delay that stalls between two times explain. One stall delays everything by its length. Several mean that
 * the machine lacks processors: then the client, the leader and a follower, for which a write waits in turn, are all late.
 */
export function explainedMs(run: RecordedRun, fromMs: number, toMs: number): number {
  const stalls = stallsOf(run, fromMs, toMs);
  return totalOf(stalls) * (stalls.length >= starvedFrom ? processesInTurn : 1);
}

/** Whether stalls between two times explain a delay of `forMs`. */
export function isExplained(
  run: RecordedRun,
  { fromMs, toMs, forMs }: Readonly<Record<'fromMs' | 'toMs' | 'forMs', number>>,
): boolean {
  const mostMs = explainedMs(run, fromMs, toMs);
  return mostMs > 0 && mostMs >= forMs;
}

/** Some kernels count the time for which a quota stops etcd as waiting for a processor. */
const mayStall = ({ loadsHost, cause, targets }: Fault, member: string | undefined): boolean =>
  loadsHost || (cause === 'cpu-quota' && member !== undefined && targets.includes(member));

/**
 * Stalls between two times, in their order, unless a fault may have caused them. Several processes record a stall of the
 * machine that they share: those that overlap are one.
 */
export function stallsOf(run: RecordedRun, fromMs = -Infinity, toMs = Infinity): Stall[] {
  const met = eventsOf(run, 'stall')
    .filter(({ t, lastedMs }) => Math.min(toMs, t) > Math.max(fromMs, t - lastedMs))
    .map(({ t, lastedMs, member }) => ({
      fromMs: Math.max(fromMs, t - lastedMs),
      toMs: Math.min(toMs, t),
      member,
    }));
  const isCaused = (stall: (typeof met)[number]): boolean =>
    faultsOf(run).some(
      (fault) => mayStall(fault, stall.member) && mayAct(fault, stall.fromMs, stall.toMs),
    );
  const stalls: Stall[] = [];
  for (const stall of met.toSorted((one, other) => one.fromMs - other.fromMs)) {
    if (isCaused(stall)) continue;
    const last = stalls.at(-1);
    if (last === undefined || stall.fromMs > last.toMs)
      stalls.push({ fromMs: stall.fromMs, toMs: stall.toMs });
    else last.toMs = Math.max(last.toMs, stall.toMs);
  }
  return stalls;
}

interface Stall {
  readonly fromMs: number;
  toMs: number;
}

const totalOf = (stalls: readonly Stall[]): number =>
  stalls.reduce((total, stall) => total + stall.toMs - stall.fromMs, 0);

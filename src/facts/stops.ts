import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, outOfMemory, type RecordedRun } from '../record/journal/recorded-run.ts';
import { upAt, votersAt } from './cluster.ts';
import { electionTimeoutMs } from './elections.ts';
import { isExternal } from './external.ts';
import type { Fault } from './faults.ts';
import { recoveriesOf } from './steps.ts';

/** When drill took members down, until the end of the load. */
export function stopsOf(run: RecordedRun): JournalEventOf<'member.state'>[] {
  const loadEndMs = eventsOf(run, 'load.ended').at(-1)?.t ?? Infinity;
  return eventsOf(run, 'member.state').filter(
    (change) =>
      change.t < loadEndMs &&
      (['killed', 'paused', 'stopped'].includes(change.state) || isDiscard(run, change)),
  );
}

/** Stops that no fault or recovery accounts for. A member that stops gracefully is mostly being repaired, unless a fault follows. */
export const stopsBeside = (run: RecordedRun, faults: readonly Fault[]) =>
  stopsOf(run).filter(({ t, member, state }) => {
    if (faults.some((fault) => fault.targets.includes(member) && mayStop(fault, t))) return false;
    if (recoveriesOf(run).some(({ startMs, endMs }) => startMs <= t && t <= endMs)) return false;
    const next = eventsOf(run, 'member.state').find((each) => each.member === member && each.t > t);
    return (
      state !== 'stopped' ||
      faults.some(({ injectingMs }) => t < injectingMs && injectingMs < (next?.t ?? Infinity))
    );
  });

/** Most faults take a member down only while they are injected or reverted. */
const mayStop = (
  { traits, flaps, isLasting, injectingMs, injectedMs, endsMs, overMs }: Fault,
  t: number,
) =>
  injectingMs <= t &&
  t <= overMs &&
  (t <= injectedMs ||
    (isLasting && t >= endsMs) ||
    traits.has('restarts') ||
    (traits.has('repeats') && !flaps?.links.length));

/** A running voter lost its containers, but is still in the member list. */
export const isDiscard = (
  run: RecordedRun,
  { t, member, state }: JournalEventOf<'member.state'>,
): boolean => state === 'removed' && upAt(run, t).has(member) && votersAt(run, t).includes(member);

/** When the scenario first took a member down or removed it. */
export function firstStopOf(run: RecordedRun): { t: number; text: string } | undefined {
  const [first] = [
    ...stopsOf(run).map((stop) => ({ ...stop, t: stop.sinceMs ?? stop.t })),
    ...eventsOf(run, 'membership').flatMap(({ t, member, standing }) =>
      standing === 'out' ? { t, member, state: 'removed' } : [],
    ),
  ].toSorted((one, other) => one.t - other.t);
  return first && { t: first.t, text: `${first.member} was ${first.state}` };
}

/** A view may be this late. */
const seenWithinMs = 500;
/** On a host, the next process may answer before drill has noticed the exit. */
const noticedWithinMs = 2000;
/** etcd waits up to 5 s and two election timeouts for its successor, and as long for the clients of each of two listeners. */
const shutdownMs = (run: RecordedRun): number => 3 * (5000 + 2 * electionTimeoutMs(run));

/** Lines of etcd and of Go, as JSON or as text. */
export const isCrash = ({ detail = '' }: Pick<JournalEventOf<'member.state'>, 'detail'>): boolean =>
  detail.endsWith(outOfMemory) ||
  /"level":"(?:fatal|d?panic)"|\bpanic: |\b(?:fatal error|SIG(?:ABRT|BUS|FPE|ILL|SEGV)): | C \| /.test(
    detail,
  );

/** etcd ends with 0 or SIGTERM only when it is asked to, and drill records its own stops as such. A shell may hide a crash behind 0. */
export const isStopByOthers = (run: RecordedRun, change: JournalEventOf<'member.state'>): boolean =>
  change.state === 'exited' &&
  /^exit code (?:0|143)\b/.test(change.detail ?? '') &&
  !isCrash(change) &&
  isExternal(run);

/** When a stop or pause began: etcd turns its clients away and hands over its leadership before it exits. */
export const stoppingSince = (run: RecordedRun, change: JournalEventOf<'member.state'>): number =>
  isStopByOthers(run, change) ? silentSince(run, change) : (change.sinceMs ?? change.t);

/** When a member that exited had stopped answering. */
export function silentSince(
  run: RecordedRun,
  { t, member }: JournalEventOf<'member.state'>,
): number {
  const seen = eventsOf(run, 'view').filter((view) => view.member === member && view.t < t);
  const lastGone = seen.findLastIndex(({ reachable }) => !reachable);
  const isNewProcess = (seen[lastGone + 1]?.t ?? t) > t - noticedWithinMs;
  const views = isNewProcess ? seen.slice(0, lastGone + 1) : seen;
  const gone = views[views.findLastIndex(({ reachable }) => reachable) + 1];
  return Math.max((gone?.t ?? t) - seenWithinMs, t - shutdownMs(run));
}

const notableMs = 1000;

/** Whether a member was down for longer than the fault was active: it took long to stop, or others were started first. */
export const wasDownLonger = (
  run: RecordedRun,
  { cut, injectingMs, injectedMs, endMs }: Fault,
): boolean =>
  (cut?.down ?? []).some((name) => {
    const own = eventsOf(run, 'member.state').filter(
      ({ member, t }) => member === name && t >= injectingMs,
    );
    const [down, back] = [
      own[0],
      own.find(({ state, t }) => state === 'starting' && t >= injectedMs),
    ];
    return (
      down !== undefined && back !== undefined && back.t - down.t > endMs - injectedMs + notableMs
    );
  });

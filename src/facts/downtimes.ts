import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, perRun, type RecordedRun } from '../record/journal/recorded-run.ts';
import { upAt } from './cluster.ts';
import { faultsOf } from './faults.ts';
import { wasCaused } from './forced-exits.ts';
import type { Span } from './span.ts';
import { isDiscard, stoppingSince } from './stops.ts';

type StateChange = JournalEventOf<'member.state'>;

/**
 * A time in which the etcd of a member did not run. It may be down from `startMs` to `endMs`, and certainly is from
 * `goneMs` to `runningMs`. Times that never came are `Infinity`.
 */
export interface Downtime extends Span {
  readonly member: string;
  /** `added`: it is a voter, but has not started yet. */
  readonly state: Exclude<StateChange['state'], 'starting' | 'running'> | 'added';
  readonly cause: DownCause;
  /** drill records a stop or kill before it sends the signal. */
  readonly recordedMs: number;
  /** When its process was seen to end after that. */
  readonly endedMs: number | undefined;
  readonly goneMs: number;
  /** When drill began to start or resume it. */
  readonly releasedMs: number;
  readonly runningMs: number;
}

export type DownCause =
  /** A fault that keeps members down until its revert. */
  | 'fault'
  /** The scenario, or a power loss, after which the scenario decides when the power returns. */
  | 'step'
  /** A fault killed it to damage it, and does not start it again. */
  | 'damage'
  /** A fault left etcd no choice but to exit, or killed it in a loop. */
  | 'forced'
  /** etcd exited, and not because of drill. */
  | 'exit'
  | 'joining';

/** A member that runs again counts once it has a leader or, if there is none, after this time. */
export const rejoinsWithinMs = 5000;

/** Every time in which a member was down, and why. */
export const downtimesOf = perRun((run: RecordedRun): readonly Downtime[] => [
  ...eventsOf(run, 'member.state').flatMap((change) => afterChange(run, change) ?? []),
  ...eventsOf(run, 'membership')
    .filter(({ t, member, standing }) => standing === 'voter' && !upAt(run, t).has(member))
    .map((change) => untilJoined(run, change)),
]);

function afterChange(run: RecordedRun, change: StateChange): Downtime | undefined {
  const { member, state, t } = change;
  if (state === 'starting' || state === 'running') return undefined;
  if (state === 'removed' && !isDiscard(run, change)) return undefined;
  const { releasedMs, runningMs } = restartAfter(run, member, t);
  const ended = eventsOf(run, 'observation').find(
    (each) =>
      each.name === 'ended' && each.member === member && t <= each.t && each.t <= releasedMs,
  );
  const rejoined = viewsOf(run, member).find((view) => view.t >= releasedMs && view.leader);
  return {
    member,
    state,
    cause: causeOf(run, change),
    startMs: stoppingSince(run, change),
    recordedMs: t,
    endedMs: ended?.t,
    goneMs: Math.min(goneMs(run, change, ended?.t, releasedMs), releasedMs),
    releasedMs,
    runningMs,
    endMs: Math.min(rejoined?.t ?? Infinity, runningMs + rejoinsWithinMs),
  };
}

/** A new voter starts Raft only when it has asked every member about the cluster, and waits for those that are down. */
function untilJoined(run: RecordedRun, { member, t }: JournalEventOf<'membership'>): Downtime {
  const answered = viewsOf(run, member).find((view) => view.t >= t && view.reachable);
  return {
    member,
    state: 'added',
    cause: 'joining',
    startMs: t,
    recordedMs: t,
    endedMs: undefined,
    goneMs: t,
    ...restartAfter(run, member, t),
    endMs: answered?.t ?? Infinity,
  };
}

function restartAfter(run: RecordedRun, name: string, fromMs: number) {
  const later = eventsOf(run, 'member.state').filter(
    ({ member, t }) => member === name && t >= fromMs,
  );
  const first = later.findIndex(({ state }) => state === 'starting' || state === 'running');
  const [released, next] = [later[first], later[first + 1]];
  const releasedMs = released?.t ?? Infinity;
  const hasStarted = released?.state === 'starting' && next?.state === 'running';
  return { releasedMs, runningMs: hasStarted ? next.t : releasedMs };
}

function causeOf(run: RecordedRun, change: StateChange): DownCause {
  const { member, state, t } = change;
  const active = faultsOf(run).filter(({ injectingMs, overMs }) => injectingMs <= t && t <= overMs);
  const keptDown = active.filter(({ cut }) => cut?.down?.includes(member));
  if (state === 'exited') {
    if (keptDown.length > 0) return 'fault';
    return wasCaused(run, change) ? 'forced' : 'exit';
  }
  if (keptDown.some(({ injectedMs }) => t <= injectedMs)) return 'fault';
  const own = active.filter(({ targets }) => targets.includes(member));
  if (own.some(({ traits }) => traits.has('restarts'))) return 'forced';
  const injected = own.filter(
    ({ traits, injectedMs }) => t <= injectedMs && !traits.has('drops-writes'),
  );
  return state === 'killed' && injected.length > 0 ? 'damage' : 'step';
}

/** After this time Docker kills a process that is asked to end. */
const stopsWithinMs = 10_000;
/** A kill that takes longer shows in the views. */
const killsWithinMs = 1000;

function goneMs(
  run: RecordedRun,
  { t, member, state }: StateChange,
  endedMs: number | undefined,
  releasedMs: number,
): number {
  if (state === 'paused' || state === 'exited') return t;
  // After SIGTERM, etcd turns its clients away, but may vote for several more seconds.
  if (state === 'stopped') return endedMs ?? t + stopsWithinMs;
  const silent = viewsOf(run, member).find(
    (view) => !view.reachable && t <= view.t && view.t < releasedMs,
  );
  // Nobody asks a member that is being removed, so its view says little.
  const seenMs = state === 'killed' ? (silent?.t ?? endedMs) : (endedMs ?? silent?.t);
  return seenMs ?? (releasedMs - t < killsWithinMs ? releasedMs : t);
}

const viewsOf = (run: RecordedRun, name: string) =>
  eventsOf(run, 'view').filter(({ member }) => member === name);

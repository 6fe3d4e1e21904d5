import type { Cut } from '../record/journal/events.ts';
import { eventsOf, perRun, type RecordedRun } from '../record/journal/recorded-run.ts';
import { votersAt } from './cluster.ts';
import { type DownCause, type Downtime, downtimesOf, rejoinsWithinMs } from './downtimes.ts';
import { electionsOf } from './elections.ts';
import { backoffEndMs, type Fault, faultsOf } from './faults.ts';
import { quorum } from './quorum.ts';
import { byStart, contains, lengthOf, overlaps, type Span } from './span.ts';

/**
 * Something that takes members or links away from the cluster. It may be in effect from `startMs` to `endMs`: injecting,
 * reverting, stopping and starting all take time.
 */
export interface Hindrance extends Span {
  /** `Kill m1`, `m2 stopped`. */
  readonly title: string;
  readonly cause: Cause;
  /** When it certainly is in effect; absent if that is never known. */
  readonly certain: Span | undefined;
  /** When drill began to end it. */
  readonly releasedMs: number;
  /** Members that do not vote. */
  readonly down: readonly string[];
  /** Severed links between members. */
  readonly links: Cut['links'];
  /** Members that clients cannot reach. */
  readonly unreached: readonly string[];
}

/** Why a member is down, or what a fault does at moments that drill does not know. */
export type Cause = DownCause | 'flapping' | 'stalled-disk' | 'loss' | 'backoff';

/** Everything that hindered Raft or its clients in a run, sorted by its start. */
export const hindrancesOf = perRun((run: RecordedRun): readonly Hindrance[] =>
  [
    ...faultsOf(run).flatMap((fault) => [...ofCut(run, fault), ...ofUnsteady(fault)]),
    ...downtimesOf(run)
      .filter(({ cause }) => cause !== 'fault')
      .map((downtime) => ofDowntime(run, downtime)),
  ]
    .filter((hindrance) => lengthOf(hindrance) > 0)
    .map((hindrance) => ({ ...hindrance, certain: unlessRefuted(run, hindrance) }))
    .toSorted(byStart),
);

/** The times in which steps, or faults that keep no member down themselves, had ended or paused one. */
export const stopsByDrill = (run: RecordedRun): Hindrance[] =>
  hindrancesOf(run).filter(
    ({ cause }) => cause === 'step' || cause === 'forced' || cause === 'damage',
  );

/** One for the links, and one for each member that the fault keeps down, because members return one by one. */
function ofCut(run: RecordedRun, fault: Fault): Hindrance[] {
  const { title, cut, doubts, injectingMs, injectedMs, endsMs, overMs } = fault;
  if (cut === undefined) return [];
  const until = (certainEndMs: number, endMs: number) => ({
    title,
    cause: 'fault' as const,
    startMs: injectingMs,
    certain: doubts.length === 0 ? { startMs: injectedMs, endMs: certainEndMs } : undefined,
    releasedMs: endsMs,
    endMs,
  });
  const members = (cut.down ?? []).map((name) => {
    const running = eventsOf(run, 'member.state').find(
      ({ t, member, state }) =>
        member === name && state === 'running' && endsMs <= t && t <= overMs,
    );
    // The revert waits until the member answers, which it does not without a leader.
    const backMs = Math.min(overMs, (running?.t ?? Infinity) + rejoinsWithinMs);
    return { ...until(running?.t ?? endsMs, backMs), ...onlyDown([name]) };
  });
  if (cut.links.length === 0 && members.length > 0) return members;
  return [{ ...until(endsMs, overMs), ...reachOf(cut), down: [] }, ...members];
}

/** What a fault may do, but never certainly does. */
function ofUnsteady(fault: Fault): Hindrance[] {
  const { title, traits, targets, cut, flaps, lossy, spells, naturalRevert, endsMs } = fault;
  const hindrance = (cause: Cause, reach: Reach, span: Span, releasedMs: number): Hindrance => ({
    title,
    cause,
    certain: undefined,
    releasedMs,
    ...span,
    ...reach,
  });
  const found: Hindrance[] = [];
  const whole = { startMs: fault.injectingMs, endMs: fault.overMs };
  if (lossy) found.push(hindrance('loss', reachOf(lossy), whole, endsMs));
  for (const spell of spells) {
    if (traits.has('stalls-disk'))
      found.push(hindrance('stalled-disk', onlyDown(targets), spell, spell.endMs));
    // Without its pauses, or with a backoff in them, it is unknown when drill had reverted it.
    const releasedMs = spells.length > 1 && !naturalRevert ? spell.endMs : spell.startMs;
    if (flaps) found.push(hindrance('flapping', reachOf(flaps), spell, releasedMs));
  }
  const severed = cut ?? flaps ?? lossy;
  if (severed && naturalRevert) {
    const backoff = { startMs: endsMs, endMs: backoffEndMs(fault) };
    found.push(hindrance('backoff', { ...reachOf(severed), down: [] }, backoff, endsMs));
  }
  return found;
}

function ofDowntime(run: RecordedRun, downtime: Downtime): Hindrance {
  const { member, state, cause, startMs, recordedMs, goneMs, releasedMs, runningMs } = downtime;
  const removal = eventsOf(run, 'membership').find(
    (change) => change.member === member && change.standing === 'out' && change.t >= recordedMs,
  );
  return {
    title: `${member} ${state}`,
    cause,
    startMs,
    certain: { startMs: goneMs, endMs: runningMs },
    releasedMs,
    endMs: Math.min(downtime.endMs, removal?.t ?? Infinity),
    ...onlyDown([member]),
  };
}

/** A new cluster has other voters than the journal says, and a member may vote before drill hears that it runs. */
function unlessRefuted(run: RecordedRun, hindrance: Hindrance): Span | undefined {
  const { certain, releasedMs } = hindrance;
  if (!certain || replacementsOf(run).some((span) => overlaps(span, hindrance))) return undefined;
  const starting = { startMs: releasedMs, endMs: certain.endMs };
  const mayHaveVoted = electionsOf(run).some(
    ({ t }) => contains(starting, t) && !ranMajority(run, t),
  );
  return mayHaveVoted ? { ...certain, endMs: releasedMs } : certain;
}

function ranMajority(run: RecordedRun, t: number): boolean {
  const down = downtimesOf(run).filter(
    ({ recordedMs, runningMs }) => recordedMs <= t && t < runningMs,
  );
  const voters = votersAt(run, t);
  const running = voters.filter((voter) => down.every(({ member }) => member !== voter));
  return running.length >= quorum(voters.length);
}

/** From when drill began to restore or force a cluster, until it had read the new state. */
const replacementsOf = (run: RecordedRun): Span[] =>
  (run.history.epochStarts ?? []).map(({ startedMs }) => {
    const read = eventsOf(run, 'observation').find(
      ({ name, t }) => name === 'epoch' && t > startedMs,
    );
    return { startMs: startedMs, endMs: read?.t ?? startedMs };
  });

type Reach = Pick<Hindrance, 'down' | 'links' | 'unreached'>;

const onlyDown = (down: readonly string[]): Reach => ({ down, links: [], unreached: [] });

const reachOf = ({ scope, links, down = [] }: Cut): Reach => ({
  down,
  links: scope === 'client' ? [] : links,
  unreached: links.flatMap(([from, to]) => (from === 'clients' ? to : [])),
});

import { z } from 'zod';
import { electionsOf, isInTransfer, wasAskedFor } from '../facts/elections.ts';
import { faultsOf, type Fault } from '../facts/faults.ts';
import { type Step, stepsWithId } from '../facts/steps.ts';
import { firstStopOf } from '../facts/stops.ts';
import { formatDuration } from '../lib/duration.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Violation } from '../record/verdict.ts';
import { amount } from '../lib/format.ts';
import { atTime, defineCheck, type Findings } from './assertion.ts';
import { depositions, effectsUntil, isElectionDue, leaderBefore } from './evidence/depositions.ts';
import { hasPreVote, needless } from './evidence/election-bound.ts';
import { timesWithoutLeader, type LeaderlessStretch } from './evidence/leader-view.ts';
import { settlesWithinMs } from './evidence/phase-leader.ts';
import { unwatched, unwatchedEnd } from './evidence/unwatched.ts';

const options = z.strictObject({ during: z.string().optional() });

/**
 * For faults that slow members down and isolate none: no election between injection and revert, and no time
 * without a leader for most members. With `during`, the same for steps with this id, in which nothing is broken.
 * In a run without faults, the same from when the scenario first took a member down.
 * Inconclusive if too few members answered to tell or, without `during`, if the scenario transferred leadership.
 */
export const stableLeader = defineCheck(
  'stable-leader',
  'The leader does not change',
  judge,
  options,
);

/** A fault, or a step. */
type Span = Pick<Fault, 'title' | 'injectingMs' | 'endsMs' | 'doubts'> &
  Partial<Pick<Fault, 'endMs' | 'name' | 'leader' | 'targets' | 'flapsForMs' | 'spells'>>;

const asSpan = ({ name, startMs, endMs }: Step): Span => ({
  title: name,
  injectingMs: startMs,
  endsMs: endMs,
  doubts: [],
});

function judge(run: RecordedRun, { during }: z.output<typeof options>): Findings {
  const stop = during === undefined && faultsOf(run).length === 0 ? sinceFirstStop(run) : undefined;
  const spans = during === undefined ? faultsOf(run) : stepsWithId(run, during).map(asSpan);
  const windows: readonly Span[] = stop ? [stop] : spans;
  if (windows.length === 0 && during === undefined) return { skipped: 'No fault was injected' };
  if (windows.length === 0) return { gaps: [`The run has no step with the id "${during}"`] };
  const losses = windows.flatMap((window) => {
    const untilMs = inheritsUntilMs(run, window);
    const excuseAt = (t: number): string | false =>
      t <= untilMs
        ? 'the leader was lost just before it'
        : (during === undefined && isInTransfer(run, t) && 'the scenario asked for a transfer') ||
          overran(run, window, t);
    return lossesDuring(run, window).map((loss) => ({ loss, excuse: excuseAt(firstAt(loss)) }));
  });
  const lost = losses.flatMap(({ loss, excuse }) => (excuse ? [] : loss));
  const excused = losses.findLast(({ excuse }) => excuse);
  const gaps = windows.flatMap((window) => [
    ...window.doubts,
    ...unseenBefore(run, window),
    ...unlogged(run, window),
    ...silences(run, window),
  ]);
  const held = stop
    ? `Leader unchanged after ${stop.title}`
    : `Leader unchanged during ${amount(windows.length, during === undefined ? 'fault' : 'step')}`;
  return {
    violations: lost,
    gaps: [
      excused && `${excused.loss.message}, but ${excused.excuse}`,
      ...gaps,
      ...unwatchedEnd(run),
    ],
    counts: { [during === undefined ? 'faults' : 'steps']: spans.length, losses: lost.length },
    held,
  };
}

function sinceFirstStop(run: RecordedRun): Span | undefined {
  const stop = firstStopOf(run);
  const endsMs = eventsOf(run, 'load.ended').at(-1)?.t ?? Infinity;
  return stop && { title: stop.text, injectingMs: stop.t, endsMs, doubts: [] };
}

const firstAt = ({ moments }: Violation): number => moments?.[0]?.t ?? 0;

/** The time of the election that was already due when the window began, if one was. */
function inheritsUntilMs(run: RecordedRun, { injectingMs }: Span): number {
  const [next] = electionsOf(run).filter(({ t }) => t >= injectingMs);
  const isSoon = next !== undefined && next.t < injectingMs + settlesWithinMs(run);
  return isSoon && isElectionDue(run, injectingMs) ? next.t : -Infinity;
}

function lossesDuring(run: RecordedRun, window: Span): Violation[] {
  const { injectingMs, endsMs, endMs = endsMs } = window;
  // A short fault or step that takes the leader away is over before the election that it causes.
  const stallsLeader =
    window.name === 'disk-stall' && window.targets?.includes(window.leader ?? '');
  const stall = stallsLeader ? [{ startMs: injectingMs, endMs: endsMs, takesQuorum: false }] : [];
  const untilMs = effectsUntil(run, [...depositions(run, injectingMs, endsMs), ...stall], endsMs);
  const elections = electionsOf(run)
    .filter(({ t }) => t >= injectingMs && t < untilMs)
    .filter((election) => election.t < Math.min(endsMs, endMs) || !wasAskedFor(run, election))
    .map(({ t, member, term }) => ({
      ...needless(
        run,
        `Leader ${member === leaderBefore(run, t)?.leader ? 'elected again' : 'changed'} ${atTime(t)} ${t < endsMs ? 'during' : 'after'} "${window.title}": ${member}, term ${term}`,
        t,
      ),
      moments: [{ t, member, text: `elected at term ${term}` }],
    }));
  const leaderless = leaderlessDuring(run, window)
    .filter(({ proven }) => proven)
    .map(({ fromMs }) => ({
      ...needless(
        run,
        `Most members had no leader ${atTime(fromMs)} ${fromMs < endsMs ? 'during' : 'after'} "${window.title}"`,
        fromMs,
      ),
      moments: [{ t: fromMs, text: 'most members had no leader' }],
    }));
  const losses = [...elections, ...leaderless].toSorted(
    (one, other) => firstAt(one) - firstAt(other),
  );
  return losses.length > 0 ? losses : resignations(run, window);
}

/** Followers that hang still name their leader, and can elect another one only after the fault. */
function resignations(run: RecordedRun, { title, injectingMs, endsMs }: Span): Violation[] {
  const { leader } = leaderBefore(run, injectingMs) ?? {};
  const views = eventsOf(run, 'view').filter(({ member }) => member === leader);
  return views
    .filter(
      (view, nth) => view.reachable && view.leader === null && views[nth - 1]?.leader === leader,
    )
    .filter(({ t }) => injectingMs <= t && t < endsMs)
    .map(({ t, member }) => ({
      ...needless(run, `${member} gave up its leadership ${atTime(t)} during "${title}"`, t),
      moments: [{ t, member, text: 'gave up its leadership' }],
    }));
}

/** The parts of the times without a leader during which a fault was active. A leader notices a lost quorum later. */
function leaderlessDuring(run: RecordedRun, window: Span): LeaderlessStretch[] {
  const { injectingMs } = window;
  const losses = depositions(run, injectingMs, window.endsMs).filter((each) => each.takesQuorum);
  const endsMs = effectsUntil(run, losses, window.endsMs);
  return timesWithoutLeader(run)
    .flatMap(({ stretches }) => stretches)
    .filter(({ fromMs, toMs }) => fromMs < endsMs && toMs > injectingMs)
    .map((stretch) => ({
      ...stretch,
      fromMs: Math.max(stretch.fromMs, injectingMs),
      toMs: Math.min(stretch.toMs, endsMs),
    }));
}

function unseenBefore(run: RecordedRun, { title, injectingMs }: Span): string[] {
  const named = leaderBefore(run, injectingMs);
  if (!named?.leader)
    return [`No leader was seen before "${title}", so a change may have been missed`];
  return unwatched(run, named.leader, named.term);
}

/** A member with `--log-level=warn` does not log its election. */
const unlogged = (run: RecordedRun, { injectingMs, endsMs }: Span): string[] =>
  eventsOf(run, 'leader').flatMap(({ t, leader, term }) =>
    leader !== null &&
    injectingMs <= t &&
    t < endsMs &&
    term > (leaderBefore(run, injectingMs)?.term ?? Infinity)
      ? unwatched(run, leader, term)
      : [],
  );

function silences(run: RecordedRun, window: Span): string[] {
  return leaderlessDuring(run, window)
    .filter(({ proven }) => !proven)
    .map(
      ({ fromMs, toMs }) =>
        `Too few members answered for ${formatDuration(toMs - fromMs)} ${atTime(fromMs)} to tell who led during "${window.title}"`,
    );
}

/** Without pre-vote, a cut that was meant to be too short for a campaign causes an election if drill is slow. */
function overran(run: RecordedRun, { flapsForMs = Infinity, spells = [] }: Span, t: number) {
  const electionMs = Number(eventsOf(run, 'run.started')[0]?.spec['electionMs']);
  const lengths = spells.map((each) => Math.min(t, each.endsMs) - each.injectingMs);
  const longestMs = Math.max(0, ...lengths);
  return (
    flapsForMs < electionMs &&
    electionMs <= longestMs &&
    !hasPreVote(run) &&
    `a cut of ${formatDuration(flapsForMs)} lasted ${formatDuration(longestMs)}`
  );
}

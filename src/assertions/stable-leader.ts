import { z } from 'zod';
import { depositions } from '../facts/depositions.ts';
import { electionsOf, electionTimeoutMs, isInTransfer, wasAskedFor } from '../facts/elections.ts';
import { type Fault, faultsOf } from '../facts/faults.ts';
import { leaderBefore, timesWithoutLeader } from '../facts/leader-reports.ts';
import { loadEndMs } from '../facts/load-end.ts';
import { clipped, lengthOf, overlaps, type Span } from '../facts/span.ts';
import { type Step, stepsWithId } from '../facts/steps.ts';
import { firstStopOf } from '../facts/stops.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Violation } from '../record/verdict.ts';
import { atTime, defineCheck, type Findings } from './assertion.ts';
import { hasPreVote, needless, settlesWithinMs } from './time/timeouts.ts';
import { unwatched, unwatchedEnd } from './time/unwatched.ts';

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
type Watched = Pick<Fault, 'title' | 'injectingMs' | 'endsMs' | 'doubts'> &
  Partial<Pick<Fault, 'endMs' | 'flapsForMs' | 'spells'>>;

const asWatched = ({ name, startMs, endMs }: Step): Watched => ({
  title: name,
  injectingMs: startMs,
  endsMs: endMs,
  doubts: [],
});

function judge(run: RecordedRun, { during }: z.output<typeof options>): Findings {
  const stop = during === undefined && faultsOf(run).length === 0 ? sinceFirstStop(run) : undefined;
  const spans = during === undefined ? faultsOf(run) : stepsWithId(run, during).map(asWatched);
  const windows: readonly Watched[] = stop ? [stop] : spans;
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

function sinceFirstStop(run: RecordedRun): Watched | undefined {
  const stop = firstStopOf(run);
  const endsMs = loadEndMs(run);
  return stop && { title: stop.text, injectingMs: stop.t, endsMs, doubts: [] };
}

const firstAt = ({ moments }: Violation): number => moments?.[0]?.t ?? 0;

/** The time of the election that was already due when the window began, if one was. */
function inheritsUntilMs(run: RecordedRun, { injectingMs }: Watched): number {
  const [next] = electionsOf(run).filter(({ t }) => t >= injectingMs);
  const isSoon = next !== undefined && next.t < injectingMs + settlesWithinMs(run);
  return isSoon && isElectionDue(run, injectingMs) ? next.t : -Infinity;
}

function lossesDuring(run: RecordedRun, window: Watched): Violation[] {
  const { injectingMs, endsMs, endMs = endsMs } = window;
  // A short fault or step that takes the leader away is over before the election that it causes.
  const untilMs = effectsUntil(
    run,
    depositions(run, { startMs: injectingMs, endMs: endsMs }),
    endsMs,
  );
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
  const leaderless = leaderlessDuring(run, window, 'proven').map(({ startMs: t }) => ({
    ...needless(
      run,
      `Most members had no leader ${atTime(t)} ${t < endsMs ? 'during' : 'after'} "${window.title}"`,
      t,
    ),
    moments: [{ t, text: 'most members had no leader' }],
  }));
  const losses = [...elections, ...leaderless].toSorted(
    (one, other) => firstAt(one) - firstAt(other),
  );
  return losses.length > 0 ? losses : resignations(run, window);
}

/** Followers that hang still name their leader, and can elect another one only after the fault. */
function resignations(run: RecordedRun, { title, injectingMs, endsMs }: Watched): Violation[] {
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
function leaderlessDuring(run: RecordedRun, window: Watched, kind: 'proven' | 'unseen'): Span[] {
  const { injectingMs: startMs, endsMs } = window;
  const losses = depositions(run, { startMs, endMs: endsMs }).filter((each) => each.takesQuorum);
  const affected = { startMs, endMs: effectsUntil(run, losses, endsMs) };
  return timesWithoutLeader(run)
    .flatMap((time) => time[kind])
    .filter((part) => overlaps(part, affected))
    .map((part) => clipped(part, affected));
}

/** Until when the effects of these depositions may show, `toMs` at least. One that is over yields to the next one, and to any fault. */
function effectsUntil(run: RecordedRun, own: readonly Span[], toMs: number): number {
  const nextMs = Math.min(
    ...depositions(run, { startMs: toMs, endMs: Infinity }).map(({ startMs }) => startMs),
    ...faultsOf(run).flatMap(({ injectingMs }) => (injectingMs >= toMs ? injectingMs : [])),
  );
  const ends = own.map(({ startMs, endMs }) =>
    Math.min(startMs + settlesWithinMs(run), endMs < nextMs ? nextMs : Infinity),
  );
  return Math.max(toMs, ...ends);
}

/** Whether an election may still be due at `t` because of what happened before. */
const isElectionDue = (run: RecordedRun, t: number): boolean =>
  depositions(run, { startMs: 0, endMs: t }).some(
    ({ startMs, endMs, takesQuorum }) =>
      t - (takesQuorum ? endMs : startMs) < settlesWithinMs(run) &&
      !electionsOf(run).some((elected) => startMs <= elected.t && elected.t < t),
  );

function unseenBefore(run: RecordedRun, { title, injectingMs }: Watched): string[] {
  const named = leaderBefore(run, injectingMs);
  if (!named?.leader)
    return [`No leader was seen before "${title}", so a change may have been missed`];
  return unwatched(run, named.leader, named.term);
}

/** A member with `--log-level=warn` does not log its election. */
const unlogged = (run: RecordedRun, { injectingMs, endsMs }: Watched): string[] =>
  eventsOf(run, 'leader').flatMap(({ t, leader, term }) =>
    leader !== null &&
    injectingMs <= t &&
    t < endsMs &&
    term > (leaderBefore(run, injectingMs)?.term ?? Infinity)
      ? unwatched(run, leader, term)
      : [],
  );

function silences(run: RecordedRun, window: Watched): string[] {
  return leaderlessDuring(run, window, 'unseen').map(
    (span) =>
      `Too few members answered for ${formatDuration(lengthOf(span))} ${atTime(span.startMs)} to tell who led during "${window.title}"`,
  );
}

/** Without pre-vote, a cut that was meant to be too short for a campaign causes an election if drill is slow. */
function overran(run: RecordedRun, { flapsForMs = Infinity, spells = [] }: Watched, t: number) {
  const electionMs = electionTimeoutMs(run);
  const lengths = spells.map((each) => Math.min(t, each.endMs) - each.startMs);
  const longestMs = Math.max(0, ...lengths);
  return (
    flapsForMs < electionMs &&
    electionMs <= longestMs &&
    !hasPreVote(run) &&
    `a cut of ${formatDuration(flapsForMs)} lasted ${formatDuration(longestMs)}`
  );
}

import { effectAt } from '../../facts/cluster.ts';
import { electionsOf } from '../../facts/elections.ts';
import { faultsOf } from '../../facts/faults.ts';
import { quorumSpans } from '../../facts/quorum-spans.ts';
import { stoppingSince, stopsOf } from '../../facts/stops.ts';
import type { TimeSpan } from '../../facts/write-gaps.ts';
import { eventsOf, memoized, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { settlesWithinMs } from './phase-leader.ts';
import { quorumCut } from './without-quorum.ts';

export const leaderBefore = (run: RecordedRun, untilMs: number) =>
  eventsOf(run, 'leader').findLast(({ t, leader }) => t < untilMs && leader !== null);

/** A time in which the leader could not lead. Without an end if it stopped or left the cluster. */
interface Deposition extends TimeSpan {
  readonly takesQuorum: boolean;
}

const allDepositions = memoized((run: RecordedRun): Deposition[] => [
  ...quorumSpans(run).flatMap(({ fromMs, toMs, spare }) =>
    spare < 0 ? { startMs: fromMs, endMs: toMs, takesQuorum: true } : [],
  ),
  ...quorumCut(run).map((span) => ({ ...span, takesQuorum: true })),
  ...faultsOf(run).flatMap(({ flaps, lossy, cut = flaps ?? lossy, injectingMs, endsMs }) =>
    cut && effectAt(run, injectingMs, cut).leadership.kind === 'moves'
      ? { startMs: injectingMs, endMs: endsMs, takesQuorum: false }
      : [],
  ),
  ...[
    ...eventsOf(run, 'member.state').filter(({ state }) => state !== 'running'),
    ...eventsOf(run, 'membership').filter(({ standing }) => standing === 'out'),
  ].flatMap(({ t, member }) =>
    member === leaderBefore(run, t)?.leader
      ? { startMs: t, endMs: resumedMs(run, member, t), takesQuorum: false }
      : [],
  ),
]);

/** Only a leader that was paused can go on. */
function resumedMs(run: RecordedRun, member: string, fromMs: number): number {
  const [stop, next] = eventsOf(run, 'member.state').filter(
    (each) => each.member === member && each.t >= fromMs,
  );
  return stop?.state === 'paused' && next?.state === 'running' ? next.t : Infinity;
}

/** Those that begin in this span. The election comes later. */
export const depositions = (run: RecordedRun, fromMs: number, toMs: number): Deposition[] =>
  allDepositions(run).filter(({ startMs }) => fromMs <= startMs && startMs < toMs);

/** Until when the effects of these depositions may show, `toMs` at least. One that is over yields to the next one, and to any fault. */
export function effectsUntil(run: RecordedRun, own: readonly Deposition[], toMs: number): number {
  const withinMs = settlesWithinMs(run);
  const nextMs = Math.min(
    ...depositions(run, toMs, Infinity).map(({ startMs }) => startMs),
    ...faultsOf(run).flatMap(({ injectingMs }) => (injectingMs >= toMs ? injectingMs : [])),
  );
  const ends = own.map(({ startMs, endMs }) =>
    Math.min(startMs + withinMs, endMs < nextMs ? nextMs : Infinity),
  );
  return Math.max(toMs, ...ends);
}

/** When drill first hindered a member at or after `fromMs`. That also hits requests that were sent before. */
export const nextStrikeMs = (run: RecordedRun, fromMs: number): number =>
  Math.min(
    ...[
      ...faultsOf(run).map(({ injectingMs }) => injectingMs),
      ...stopsOf(run).map((stop) => stoppingSince(run, stop)),
    ].filter((t) => t >= fromMs),
  );

/** Whether an election may still be due at `t` because of what happened before. */
export const isElectionDue = (run: RecordedRun, t: number): boolean =>
  depositions(run, 0, t).some(
    ({ startMs, endMs, takesQuorum }) =>
      t - (takesQuorum ? endMs : startMs) < settlesWithinMs(run) &&
      !electionsOf(run).some((elected) => startMs <= elected.t && elected.t < t),
  );

import { perRun, type RecordedRun } from '../record/journal/recorded-run.ts';
import { faultsOf } from './faults.ts';
import { contains, joined, type Span } from './span.ts';
import { stoppingSince, stopsOf } from './stops.ts';
import { hasQuorum, isHeld, jointEffect, keepsLeader, timelineOf } from './timeline.ts';

/** A time in which faults, steps or exits kept the leader from leading. */
export interface Deposition extends Span {
  /** No other member could lead either. */
  readonly takesQuorum: boolean;
}

/** Those that begin in this span. The election comes later. */
export const depositions = (run: RecordedRun, span: Span): Deposition[] =>
  allDepositions(run).filter(({ startMs }) => contains(span, startMs));

const allDepositions = perRun((run: RecordedRun): Deposition[] => {
  const segments = timelineOf(run).map((segment) => {
    const held = segment.hindrances.filter((hindrance) => isHeld(hindrance, segment));
    const effect = jointEffect(segment, held);
    const leader = segment.reign?.member;
    const isOut = segment.canLead === 'no' || !keepsLeader(effect);
    const takesQuorum = held.length > 0 && !hasQuorum(effect);
    const hitsLeader =
      leader !== undefined && isOut && (!takesQuorum || effect.down.includes(leader));
    return { ...segment, takesQuorum, hitsLeader };
  });
  const losses = joined(segments.filter(({ takesQuorum }) => takesQuorum));
  const hits = joined(segments.filter(({ hitsLeader }) => hitsLeader));
  return [
    ...losses.map((span) => ({ ...span, takesQuorum: true })),
    ...hits.map((span) => ({ ...span, takesQuorum: false })),
  ];
});

/** When drill first hindered a member at or after `fromMs`. That also hits requests that were sent before. */
export const nextStrikeMs = (run: RecordedRun, fromMs: number): number =>
  Math.min(
    ...[
      ...faultsOf(run).map(({ injectingMs }) => injectingMs),
      ...stopsOf(run).map((stop) => stoppingSince(run, stop)),
    ].filter((t) => t >= fromMs),
  );

import { eventsOf, perRun, type RecordedRun } from '../record/journal/recorded-run.ts';
import { votersAt } from './cluster.ts';
import { downtimesOf } from './downtimes.ts';
import { type Reign, reignsOf } from './elections.ts';
import { faultsOf } from './faults.ts';
import { type Hindrance, hindrancesOf } from './hindrances.ts';
import { type CutEffect, effectOf } from './quorum.ts';
import { clipped, contains, overlaps, type Span } from './span.ts';

export type Certainty = 'yes' | 'no' | 'unknown';

/** A part of a run in which neither the voters, nor the leader, nor what hindered them changed. */
export interface Segment extends Span {
  readonly voters: readonly string[];
  /** The leader that was elected last, whether or not it still leads. */
  readonly reign: Reign | undefined;
  /** Who may be down, which links may be cut, and why. */
  readonly hindrances: readonly Hindrance[];
  /** The joint effect of the hindrances that are certain. */
  readonly atBest: CutEffect;
  /** The joint effect of all of them. */
  readonly atWorst: CutEffect;
  /** Whether a majority of the voters runs and is connected, so that a healthy etcd elects a leader and commits. */
  readonly canCommit: Certainty;
  /** Whether the leader of `reign` has such a majority, and has not restarted. */
  readonly canLead: Certainty;
}

/** What happened to the cluster, moment by moment. The segments follow each other without a break, and the last has no end. */
export const timelineOf = perRun((run: RecordedRun): readonly Segment[] => {
  const changes = changesOf(run);
  return changes.map((startMs, nth) =>
    segmentOf(run, { startMs, endMs: changes[nth + 1] ?? Infinity }),
  );
});

/** The segments of a span, cut to its ends. */
export const segmentsIn = (run: RecordedRun, span: Span): Segment[] =>
  timelineOf(run)
    .filter((segment) => overlaps(segment, span))
    .map((segment) => clipped(segment, span));

export const segmentAt = (run: RecordedRun, t: number): Segment | undefined =>
  timelineOf(run).find((segment) => contains(segment, t));

export const isCertain = ({ certain }: Hindrance, { startMs }: Span): boolean =>
  certain !== undefined && contains(certain, startMs);

/** Whether drill had not yet begun to end it. */
export const isHeld = ({ releasedMs }: Hindrance, { startMs }: Span): boolean =>
  startMs < releasedMs;

/** The joint effect of some hindrances on the voters of a segment. */
export const jointEffect = (
  { voters, reign }: Pick<Segment, 'voters' | 'reign'>,
  hindrances: readonly Pick<Hindrance, 'down' | 'links'>[],
): CutEffect =>
  effectOf(voters, {
    scope: 'peer',
    links: hindrances.flatMap(({ links }) => links),
    down: hindrances.flatMap(({ down }) => down),
    leader: reign?.member ?? null,
    term: reign?.term ?? 0,
  });

export const hasQuorum = ({ electable }: CutEffect): boolean => electable.length > 0;

export const keepsLeader = ({ leadership }: CutEffect): boolean => leadership.kind === 'kept';

function changesOf(run: RecordedRun): number[] {
  const times = [
    0,
    ...[...eventsOf(run, 'cluster.started'), ...eventsOf(run, 'membership')].map(({ t }) => t),
    ...faultsOf(run).flatMap(({ injectingMs, overMs }) => [injectingMs, overMs]),
    ...eventsOf(run, 'observation').flatMap(({ name, t }) => (name === 'epoch' ? t : [])),
    ...reignsOf(run).map(({ startMs }) => startMs),
    ...downtimesOf(run).map(({ releasedMs }) => releasedMs),
    ...hindrancesOf(run).flatMap(({ startMs, releasedMs, endMs, certain }) => [
      startMs,
      releasedMs,
      endMs,
      ...(certain ? [certain.startMs, certain.endMs] : []),
    ]),
  ];
  return [...new Set(times)].filter(Number.isFinite).toSorted((one, other) => one - other);
}

function segmentOf(run: RecordedRun, span: Span): Segment {
  const voters = votersAt(run, span.startMs);
  const reign = reignsOf(run).find((each) => contains(each, span.startMs));
  const hindrances = hindrancesOf(run).filter((hindrance) => overlaps(hindrance, span));
  const certain = hindrances.filter((hindrance) => isCertain(hindrance, span));
  const atBest = jointEffect({ voters, reign }, certain);
  const atWorst = jointEffect({ voters, reign }, hindrances);
  const ask = (question: (effect: CutEffect) => boolean): Certainty => {
    if (question(atWorst)) return 'yes';
    return question(atBest) ? 'unknown' : 'no';
  };
  return {
    ...span,
    voters,
    reign,
    hindrances,
    atBest,
    atWorst,
    canCommit: ask(hasQuorum),
    canLead: reign && hasRestarted(run, reign, span.startMs) ? 'no' : ask(keepsLeader),
  };
}

/** Only a leader that was paused can go on in its term. */
const hasRestarted = (run: RecordedRun, reign: Reign, t: number): boolean =>
  downtimesOf(run).some(
    ({ member, state, releasedMs }) =>
      member === reign.member &&
      state !== 'paused' &&
      reign.startMs < releasedMs &&
      releasedMs <= t,
  );

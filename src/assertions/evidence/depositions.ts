import { quorumSpans } from '../../facts/quorum-spans.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';

export const leaderBefore = (run: RecordedRun, untilMs: number) =>
  eventsOf(run, 'leader').findLast(({ t, leader }) => t < untilMs && leader !== null);

/** The times in this span at which the cluster lost its quorum. */
export const quorumLosses = (run: RecordedRun, fromMs: number, toMs: number): number[] =>
  quorumSpans(run).flatMap(({ fromMs: t, spare }) =>
    spare < 0 && fromMs <= t && t < toMs ? t : [],
  );

/** The times in this span at which the leader stopped, left the cluster or lost its quorum. The election comes later. */
export const depositions = (run: RecordedRun, fromMs: number, toMs: number): number[] => [
  ...quorumLosses(run, fromMs, toMs),
  ...[
    ...eventsOf(run, 'member.state').filter(({ state }) => state !== 'running'),
    ...eventsOf(run, 'membership').filter(({ standing }) => standing === 'out'),
  ].flatMap(({ t, member }) =>
    fromMs <= t && t < toMs && member === leaderBefore(run, t)?.leader ? t : [],
  ),
];

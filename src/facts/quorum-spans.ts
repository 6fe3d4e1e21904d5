import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { votersAt } from './cluster.ts';
import { type Downtime, downtimesOf } from './downtimes.ts';
import { quorum } from './quorum.ts';
import { contains, type Span } from './span.ts';

/** A span in which the numbers of voters, and of those that were up, stayed the same. */
export interface QuorumSpan extends Span {
  readonly voters: number;
  readonly up: number;
  /** Voters beyond the quorum; below 0 the quorum was lost. */
  readonly spare: number;
}

/** Counts the voters from the start of the cluster to the end of the load. `countsAsDown` chooses the part of each downtime. */
export function quorumSpans(
  run: RecordedRun,
  countsAsDown: (downtime: Downtime) => Span = untilStarted,
): QuorumSpan[] {
  const whole = {
    startMs: eventsOf(run, 'cluster.started')[0]?.t ?? Infinity,
    endMs: eventsOf(run, 'load.ended').at(-1)?.t ?? run.events.at(-1)?.t ?? 0,
  };
  const down = downtimesOf(run).map((each) => ({ ...countsAsDown(each), member: each.member }));
  const changes = [
    whole.startMs,
    ...eventsOf(run, 'membership').map(({ t }) => t),
    ...down.flatMap(({ startMs, endMs }) => [startMs, endMs]),
  ];
  const counts = changes
    .filter((t) => contains(whole, t))
    .toSorted((one, other) => one - other)
    .map((t) => {
      const voters = votersAt(run, t);
      const absent = new Set(down.filter((each) => contains(each, t)).map(({ member }) => member));
      return { t, voters: voters.length, up: voters.filter((each) => !absent.has(each)).length };
    })
    .filter(
      ({ voters, up }, nth, all) => voters !== all[nth - 1]?.voters || up !== all[nth - 1]?.up,
    );
  return counts.map(({ t, voters, up }, nth) => ({
    startMs: t,
    endMs: counts[nth + 1]?.t ?? whole.endMs,
    voters,
    up,
    spare: up - quorum(voters),
  }));
}

const untilStarted = ({ recordedMs, releasedMs }: Downtime): Span => ({
  startMs: recordedMs,
  endMs: releasedMs,
});

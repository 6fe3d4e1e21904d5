import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { electionTimeoutMs } from './elections.ts';
import type { Hindrance } from './hindrances.ts';
import { joined, lengthOf, type Span, totalMs, without } from './span.ts';
import { type Certainty, isCertain, type Segment, segmentsIn } from './timeline.ts';

/** Whether the time of a segment counts against a limit. */
export type Clock = (segment: Segment) => Certainty;

/** How a wait compares with its limit. */
export interface Deadline {
  readonly status: 'in-time' | 'late' | 'unknown';
  readonly limitMs: number;
  /** The parts of the wait that certainly count. Each is unbroken, and the wait is late if one exceeds the limit. */
  readonly certain: readonly Span[];
  /** The most time that may count. */
  readonly mostMs: number;
  /** The end of the wait, from when its time last did not count. It is empty if the end did not count either. */
  readonly last: Span;
  /** What makes a part of the wait unknown. */
  readonly doubts: readonly Hindrance[];
}

/**
 * Judges how long something took: late if the `yes` time exceeds the limit, in time if `yes` and `unknown` together do
 * not, and otherwise unknown. By default, time counts while the cluster can commit.
 *
 * A cluster that loses its quorum has to begin again, so the limit applies anew. That is certain only after an election
 * timeout: `yes` time is added up across no interruption, and the other time across all shorter ones.
 */
export function deadline(
  run: RecordedRun,
  wait: Span,
  limitMs: number,
  clock: Clock = ({ canCommit }) => canCommit,
): Deadline {
  const answers = Map.groupBy(segmentsIn(run, wait), clock);
  const stopped = answers.get('no') ?? [];
  const resets = joined(stopped.filter(({ canCommit }) => canCommit === 'no')).filter(
    (loss) => lengthOf(loss) >= electionTimeoutMs(run),
  );
  const attempts = without(wait, resets).map((attempt) => totalMs(without(attempt, stopped)));
  const mostMs = Math.max(0, ...attempts);
  const certain = joined(answers.get('yes') ?? []);
  const doubts = (answers.get('unknown') ?? []).flatMap((segment) =>
    segment.hindrances.filter((hindrance) => !isCertain(hindrance, segment)),
  );
  return {
    status: statusOf(Math.max(0, ...certain.map(lengthOf)), mostMs, limitMs),
    limitMs,
    certain,
    mostMs,
    last: { startMs: stopped.at(-1)?.endMs ?? wait.startMs, endMs: wait.endMs },
    doubts: [...new Set(doubts)],
  };
}

function statusOf(leastMs: number, mostMs: number, limitMs: number): Deadline['status'] {
  if (leastMs > limitMs) return 'late';
  return mostMs <= limitMs ? 'in-time' : 'unknown';
}

/** For time that counts at most as `answer` says, and perhaps not at all. */
export const atMost = (answer: Certainty): Certainty => (answer === 'yes' ? 'unknown' : answer);

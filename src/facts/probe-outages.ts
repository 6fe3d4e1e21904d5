import { upperMedian } from '../lib/upper-median.ts';
import { type ProbeAnswer, type ProbeLog, succeeded } from '../record/probes.ts';
import { joined, lengthOf, type Span, without } from './span.ts';

/** A time in which a probe succeeded nowhere. */
export interface ProbeOutage extends Span {
  /** It had not ended when the probe was stopped. */
  readonly isOpen: boolean;
  /** What the first attempt that failed said. Absent if the answer was only late. */
  readonly error?: string;
}

type Answers = Pick<ProbeLog, 'answers' | 'everyMs'>;

/**
 * An outage lasts from the first attempt that did not succeed at once until the next success at any place. Failures at
 * other places do not begin one: a replica refuses writes all the time.
 */
export function probeOutages({ answers, everyMs }: Answers): ProbeOutage[] {
  const [first] = answers;
  const last = answers.at(-1);
  if (first === undefined || last === undefined) return [];
  const successes = answers.filter(succeeded);
  if (successes.length === 0) return [outageOf(first.startMs, last.t, true, first)];
  const usualMs = upperMedian(successes.map(({ startMs, t }) => t - startMs)) ?? 0;
  const following = followingAttempts(answers);
  return successes.flatMap((success, index) => {
    const attempt = following.get(success);
    if (attempt === undefined) return [];
    const next = successes[index + 1];
    const outage = outageOf(Math.max(success.t, attempt.startMs), (next ?? last).t, !next, attempt);
    // If another place answers in turn, the probe has only moved.
    const hasFailed = !succeeded(attempt) && (next?.place ?? success.place) === success.place;
    return lengthOf(outage) > (hasFailed ? 0 : usualMs + everyMs) ? outage : [];
  });
}

const outageOf = (startMs: number, endMs: number, isOpen: boolean, { error }: ProbeAnswer) => ({
  startMs,
  endMs,
  isOpen,
  ...(error !== undefined && { error }),
});

/** For each attempt, the next one at its place. */
function followingAttempts(
  answers: readonly ProbeAnswer[],
): Map<ProbeAnswer, ProbeAnswer | undefined> {
  return new Map(
    [...attemptsByPlace(answers).values()].flatMap((own) =>
      own.map((answer, index) => [answer, own[index + 1]] as const),
    ),
  );
}

/** In the order in which they began. */
export const attemptsByPlace = (answers: readonly ProbeAnswer[]): Map<string, ProbeAnswer[]> =>
  Map.groupBy(
    answers.toSorted((one, other) => one.startMs - other.startMs),
    ({ place }) => place,
  );

/** The times between attempts in which none was due, or drill could not make it. */
export function unasked({ answers, everyMs }: Answers): Span[] {
  const asked = joined(answers.map(({ startMs, t }) => ({ startMs, endMs: t + everyMs })));
  const whole = { startMs: asked[0]?.startMs ?? 0, endMs: asked.at(-1)?.endMs ?? 0 };
  return without(whole, asked);
}

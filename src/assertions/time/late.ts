import type { Deadline } from '../../facts/deadline.ts';
import { lengthOf, type Span } from '../../facts/span.ts';
import { formatDuration } from '../../lib/duration.ts';
import { listed } from '../../lib/listed.ts';
import type { Violation } from '../../record/verdict.ts';

/** What is wrong with a wait: a violation for each part that is too long, or a gap if the run cannot tell. */
export interface Lateness {
  readonly violations: readonly Violation[];
  readonly gaps: readonly string[];
}

/** A time and its limit in words, such as `5 s` and `(limit 4.2 s)`, with the span that took it. */
export interface Wording {
  readonly took: string;
  readonly limit: string;
  readonly span: Span;
}

/**
 * Puts a `deadline` into words. `say` makes the sentence for a part that was too long, or may have been. `otherwise`
 * says why the result is unknown if no hindrance is the reason.
 */
export function lateness(
  result: Deadline,
  say: (wording: Wording) => string,
  otherwise = 'faults or stops interrupted that time',
): Lateness {
  const { status, certain, mostMs, limitMs, last, doubts } = result;
  const violations = certain
    .filter((part) => lengthOf(part) > limitMs)
    .map((part) => tooLate(say(wordingOf(part, limitMs)), part, limitMs));
  if (status !== 'unknown') return { violations, gaps: [] };
  const told = say({ ...wordingOf(last, limitMs), took: `up to ${formatDuration(mostMs)}` });
  const titles = [...new Set(doubts.map(({ title }) => `"${title}"`))];
  const why =
    titles.length > 0
      ? `it is unknown for how much of that time ${listed(titles)} had an effect`
      : otherwise;
  return { violations, gaps: [`${told}, but ${why}`] };
}

export const wordingOf = (span: Span, limitMs: number): Wording => ({
  took: formatDuration(lengthOf(span)),
  limit: `(limit ${formatDuration(limitMs)})`,
  span,
});

/** A violation for a wait that is longer than its limit. It stands unless `excuse` explains the difference. */
export const tooLate = (message: string, wait: Span, limitMs: number): Violation => ({
  message,
  unlessStalled: { fromMs: wait.startMs, toMs: wait.endMs, forMs: lengthOf(wait) - limitMs },
});

/** The wait of a violation, and by how much it is too long. */
export function waitOf({ unlessStalled: wait }: Violation): Overdue | undefined {
  return wait && { startMs: wait.fromMs, endMs: wait.toMs, overMs: wait.forMs };
}

export interface Overdue extends Span {
  readonly overMs: number;
}

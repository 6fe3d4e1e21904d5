import { type ProbeAnswer, succeeded } from '../record/probes.ts';
import { attemptsByPlace } from './probe-outages.ts';
import { byStart, clipped, lengthOf, overlaps, type Span } from './span.ts';

/** A place at which a probe succeeded several times in a row, from the end of the first attempt to the start of the last. */
export interface Holding extends Span {
  readonly place: string;
}

/** An attempt shows some moment between its start and its end, so only these spans are certain. */
export function holdingsOf(answers: readonly ProbeAnswer[]): Holding[] {
  const holdings = [...attemptsByPlace(answers)].flatMap(([place, attempts]) => {
    const streaks: Holding[] = [];
    let first: ProbeAnswer | undefined;
    for (const [index, attempt] of attempts.entries()) {
      if (!succeeded(attempt)) continue;
      first ??= attempt;
      const next = attempts[index + 1];
      if (next !== undefined && succeeded(next)) continue;
      streaks.push({ place, startMs: first.t, endMs: attempt.startMs });
      first = undefined;
    }
    return streaks;
  });
  return holdings.filter((holding) => lengthOf(holding) > 0).toSorted(byStart);
}

/** A time in which a probe certainly succeeded at two places. */
export interface Overlap extends Span {
  readonly places: readonly [string, string];
}

export function overlapsOf(answers: readonly ProbeAnswer[]): Overlap[] {
  let open: Holding[] = [];
  return holdingsOf(answers).flatMap((holding) => {
    const earlier = open.filter((other) => overlaps(other, holding));
    open = [...earlier, holding];
    return earlier.map((other): Overlap => {
      const { startMs, endMs } = clipped(other, holding);
      return { startMs, endMs, places: [other.place, holding.place] };
    });
  });
}

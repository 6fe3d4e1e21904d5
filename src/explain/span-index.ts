import { byStart, type Span } from '../facts/span.ts';

/** Finds the spans that touch a time, sorted by their start, without looking at all of them. */
export function spanIndex<T extends Span>(
  spans: readonly T[],
): (fromMs: number, toMs: number) => T[] {
  const sorted = spans.toSorted(byStart);
  let latestMs = -Infinity;
  const latestEnds = Float64Array.from(
    sorted,
    ({ endMs }) => (latestMs = Math.max(latestMs, endMs)),
  );
  return (fromMs, toMs) => {
    const found: T[] = [];
    for (let index = firstFrom(latestEnds, fromMs); ; index += 1) {
      const span = sorted[index];
      if (span === undefined || span.startMs > toMs) return found;
      if (span.endMs >= fromMs) found.push(span);
    }
  };
}

/** The index of the first of the sorted values that is at least `least`, or their number. */
export function firstFrom(sorted: Float64Array, least: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? Infinity) < least) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Spans that follow each other closely, with the span of all of them. */
export interface Burst<T> extends Span {
  readonly parts: readonly [T, ...T[]];
}

/** Groups spans that are at most `gapMs` apart. */
export function bursts<T extends Span>(spans: readonly T[], gapMs: number): Burst<T>[] {
  const all: { startMs: number; endMs: number; parts: [T, ...T[]] }[] = [];
  for (const span of spans.toSorted(byStart)) {
    const last = all.at(-1);
    if (last && span.startMs <= last.endMs + gapMs) {
      last.parts.push(span);
      last.endMs = Math.max(last.endMs, span.endMs);
    } else all.push({ startMs: span.startMs, endMs: span.endMs, parts: [span] });
  }
  return all;
}

/** The first of the items with the highest value. */
export const highest = <T>(items: readonly [T, ...T[]], valueOf: (item: T) => number): T =>
  items.reduce((best, item) => (valueOf(item) > valueOf(best) ? item : best));

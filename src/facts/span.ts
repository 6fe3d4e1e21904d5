/** A part of a run, in milliseconds since its start. It includes its start, but not its end. */
export interface Span {
  readonly startMs: number;
  readonly endMs: number;
}

export const lengthOf = ({ startMs, endMs }: Span): number => endMs - startMs;

export const contains = ({ startMs, endMs }: Span, t: number): boolean => startMs <= t && t < endMs;

export const overlaps = (one: Span, other: Span): boolean =>
  one.startMs < other.endMs && other.startMs < one.endMs;

/** The part of `span` that lies in `bounds`, which it must overlap. */
export const clipped = <T extends Span>(span: T, bounds: Span): T => ({
  ...span,
  startMs: Math.max(span.startMs, bounds.startMs),
  endMs: Math.min(span.endMs, bounds.endMs),
});

export const overlapMs = (one: Span, other: Span): number =>
  Math.max(0, lengthOf(clipped(one, other)));

export const totalMs = (spans: readonly Span[]): number =>
  spans.reduce((total, span) => total + lengthOf(span), 0);

export const byStart = (one: Span, other: Span): number => one.startMs - other.startMs;

/** Spans that overlap or touch become one. The result is sorted. */
export function joined(spans: readonly Span[]): Span[] {
  const all: Span[] = [];
  for (const { startMs, endMs } of spans.toSorted(byStart)) {
    const last = all.at(-1);
    if (last === undefined || startMs > last.endMs) all.push({ startMs, endMs });
    else all[all.length - 1] = { startMs: last.startMs, endMs: Math.max(last.endMs, endMs) };
  }
  return all;
}

/** The parts of `span` that lie in none of the `holes`. */
export function without(span: Span, holes: readonly Span[]): Span[] {
  const met = joined(holes.filter((hole) => overlaps(hole, span)));
  const starts = [span.startMs, ...met.map(({ endMs }) => endMs)];
  return starts
    .map((startMs, nth) => ({ startMs, endMs: met[nth]?.startMs ?? span.endMs }))
    .filter((part) => lengthOf(part) > 0);
}

/** The first of the longest spans. */
export const longestOf = <T extends Span>(spans: readonly T[]): T | undefined =>
  spans.reduce<T | undefined>(
    (longest, span) => (longest && lengthOf(longest) >= lengthOf(span) ? longest : span),
    undefined,
  );

export const lasting = (startMs: number, lengthMs: number): Span => ({
  startMs,
  endMs: startMs + lengthMs,
});

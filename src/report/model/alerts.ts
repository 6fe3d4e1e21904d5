import { alertsOf, type AlertSpan, type RuleActivity } from '../../facts/alerts.ts';
import { observed, type RecordedRun } from '../../record/journal/recorded-run.ts';

/** A rule that was active, with one state at a time. */
export interface AlertLane extends Pick<RuleActivity, 'rule' | 'setup'> {
  /** With its severity, because several rules may have one name. */
  readonly name: string;
  readonly spans: readonly Pick<AlertSpan, 'state' | 'startMs' | 'endMs'>[];
}

/** The alerts of a run. Those with a `pod` label are only shown if they fired more or less often. */
export function alertLanes(run: RecordedRun, durationMs: number) {
  const all = alertsOf(run).map(({ rule, name, severity, setup, spans }): AlertLane => ({
    rule,
    name: severity === undefined ? name : `${name} (${severity})`,
    setup,
    spans: merged(spans, durationMs),
  }));
  const byRule = [...Map.groupBy(all, ({ rule }) => rule).values()];
  const lanes = byRule.flatMap(([usual, ...others]) =>
    usual === undefined ? [] : [usual, ...others.filter((other) => fired(other) !== fired(usual))],
  );
  const active = lanes.filter(({ spans }) => spans.length > 0);
  const silent = byRule.length - new Set(active.map(({ rule }) => rule)).size;
  return { lanes: active, silent, hasGaps: observed(run, 'alerts-unknown').length > 0 };
}

const fired = ({ spans }: AlertLane): number =>
  spans.filter(({ state }) => state === 'firing').length;

/** Several series of a rule overlap: it fires as long as one of them does. */
export function merged(spans: readonly AlertSpan[], endMs: number): AlertLane['spans'] {
  // An alert that fires as the run dies lasts for no time, but was not silent.
  const lastMs = Math.max(endMs, ...spans.map(({ startMs }) => startMs + 1));
  const edges = [
    ...new Set(spans.flatMap((span) => [span.startMs, Math.min(span.endMs, lastMs)])),
  ].toSorted((a, b) => a - b);
  const pieces = edges.flatMap((startMs, index) => {
    const until = edges[index + 1];
    const active = spans.filter((span) => span.startMs <= startMs && span.endMs > startMs);
    if (until === undefined || active.length === 0) return [];
    const state = active.some((span) => span.state === 'firing') ? 'firing' : 'pending';
    return [{ state, startMs, endMs: until } as const];
  });
  return pieces.reduce<AlertLane['spans'][number][]>((joined, piece) => {
    const last = joined.at(-1);
    if (last?.state === piece.state && last.endMs === piece.startMs)
      joined[joined.length - 1] = { ...last, endMs: piece.endMs };
    else joined.push(piece);
    return joined;
  }, []);
}

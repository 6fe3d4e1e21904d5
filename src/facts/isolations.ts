import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { byStart, joined, type Span } from './span.ts';
import { timelineOf } from './timeline.ts';

/** A time in which a voter certainly ran, and reached no member that could lead. */
export interface Isolation extends Span {
  readonly member: string;
}

/** Every isolation of a run, whether cuts caused it or members that were down. */
export function isolationsOf(run: RecordedRun): Isolation[] {
  const parts = timelineOf(run).flatMap(({ startMs, endMs, atBest, hindrances }) => {
    // A member whose disk is stalled cannot vote, but it runs.
    const away = hindrances.flatMap(({ cause, down }) => (cause === 'stalled-disk' ? [] : down));
    const isolated = atBest.isolated.filter((member) => !away.includes(member));
    return isolated.map((member) => ({ member, startMs, endMs }));
  });
  return [...Map.groupBy(parts, ({ member }) => member)]
    .flatMap(([member, own]) => joined(own).map((span) => ({ ...span, member })))
    .toSorted(byStart);
}

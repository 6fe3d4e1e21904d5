import { median } from 'simple-statistics';
import { queryRange } from '../alerts/prometheus.ts';
import { duration } from '../lib/format.ts';
import type { ScrapeGap, Span } from './scrape-gap.ts';

type Range = Parameters<typeof queryRange>[2];

/** For each step of a range: when the sample was taken that a query saw then. */
type SampleTimes = readonly (readonly [at: number, t: number])[];

/** Pushed samples arrive late, and so do those of a scrape that times out. */
const lateSeconds = 30;

/**
 * The longest interval of the targets in `ups` that had the series, in seconds, and the scrapes of them that Prometheus
 * did not even try.
 */
export async function skippedScrapes(
  prometheus: string,
  selector: string,
  ups: readonly string[],
  range: Range,
): Promise<{ interval?: number; gap?: ScrapeGap }> {
  const times = ups.map((up) => `timestamp(${up})`).join(' or ');
  // Even within a job, each target may have its own interval. A series may begin only after a gap.
  const own = `(${times}) and on (job, instance) last_over_time(${selector}[${Math.ceil(range.to - range.from) + 300}s] @ ${range.to})`;
  const byTarget = ({ from, to, step }: Range) => {
    const ask = (promql: string) => queryRange(prometheus, promql, { from: from - 300, to, step });
    // Before 2.33, Prometheus has no `@`.
    return ask(own).catch(() => ask(times));
  };
  const intervalAt = async (to: number) =>
    Math.max(
      0,
      ...(await byTarget({ from: to, to, step: 1 })).map((each) => usualIn(distancesIn(each))),
    );
  // The range may begin before the first scrape.
  const interval = (await intervalAt(range.from)) || (await intervalAt(range.to));
  if (interval === 0) return {};
  const [[newest = []], targets] = await Promise.all([
    queryRange(prometheus, `max(${times})`, range),
    byTarget(range),
  ]);
  const untried = targets.flatMap((target) => overdueIn(target, newest, range));
  const idle = idleFor(newest, 2 * interval + range.step + 3);
  if (idle !== undefined) {
    const text = `Prometheus tried no target of ${selector} for about ${duration(1000 * idle)}`;
    return { interval, gap: { kind: 'blind', text, untried } };
  }
  const text = `Prometheus skipped a scrape of ${selector}`;
  return { interval, ...(untried.length > 0 && { gap: { kind: 'some', text, untried } }) };
}

/** The times between samples. Long steps can only make them look longer. */
const distancesIn = (target: SampleTimes): number[] =>
  target.map(([, t], index) => (target[index + 1]?.[1] ?? t) - t).filter(Boolean);

/** A gap is an outlier. */
const usualIn = (distances: readonly number[]): number =>
  distances.length === 0 ? 0 : median([...distances]);

/** From when a scrape of a target was due until it was tried again. Exported for its test. */
export function overdueIn(target: SampleTimes, newest: SampleTimes, { from, to }: Range): Span[] {
  const distances = distancesIn(target);
  const usual = usualIn(distances) || Infinity;
  // A reload may change the interval. Then four distances in a row are equal, or the last ones.
  const steady = distances.map((seconds, nth) => {
    const later = distances.slice(nth + 1, nth + 4);
    return later.length > 0 && later.every((each) => Math.abs(each - seconds) < 0.05) ? seconds : 0;
  });
  const [lastAt = 0, lastT = 0] = newest.at(-1) ?? [];
  return target
    .filter(([, t], index) => t !== target[index + 1]?.[1])
    .flatMap(([at, t], nth, samples) => {
      const next = samples[nth + 1]?.[1];
      if ((next ?? at) < from || at - t <= usual) return [];
      const near = [steady.slice(0, nth).findLast(Boolean), steady.slice(nth).find(Boolean)];
      const interval = Math.max(usual, ...near.map((seconds) => seconds ?? 0));
      // If others are still scraped, it may have left the discovery, which ends its `up` only after two intervals.
      const openSlack = lateSeconds + (lastAt - lastT > interval + 2 ? 0 : interval);
      const slack = next === undefined ? openSlack : Math.max(interval / 2, 2);
      if (at - t <= interval + slack) return [];
      return { fromMs: 1000 * (t + interval - to), toMs: 1000 * ((next ?? at) - to) };
    });
}

/** For how many seconds no target was tried, if over `limit`. If a reload drops a job, its `up` stays for 5 minutes. */
function idleFor(newest: SampleTimes, limit: number): number | undefined {
  const longest = Math.max(...newest.map(([, t], index) => t - (newest[index - 1]?.[1] ?? t)));
  const [at = 0, t = 0] = newest.at(-1) ?? [];
  return longest > limit ? longest : at - t > limit + lateSeconds ? at - t : undefined;
}

import { median } from 'simple-statistics';
import { queryRange } from '../alerts/prometheus.ts';
import { duration } from '../report/format.ts';
import type { ScrapeGap, Span } from './scrape-gap.ts';

type Range = Parameters<typeof queryRange>[2];

/** For each step of a range: when the sample was taken that a query saw then. */
type SampleTimes = readonly (readonly [at: number, t: number])[];

/** Pushed samples arrive late, and so do those of a scrape that times out. */
const lateSeconds = 30;

/** The usual interval of the targets in `ups`, in seconds, and the scrapes of them that Prometheus did not even try. */
export async function skippedScrapes(
  prometheus: string,
  selector: string,
  ups: readonly string[],
  range: Range,
): Promise<{ interval?: number; gap?: ScrapeGap }> {
  const times = ups.map((up) => `timestamp(${up})`).join(' or ');
  const intervalAt = async (to: number) =>
    intervalIn((await queryRange(prometheus, `min(${times})`, { from: to - 300, to, step: 1 }))[0]);
  // The range may begin before the first scrape.
  const interval = (await intervalAt(range.from)) ?? (await intervalAt(range.to));
  if (interval === undefined) return {};
  const [[newest = []], oldestByJob] = await Promise.all([
    queryRange(prometheus, `max(${times})`, range),
    queryRange(prometheus, `min by (job) (${times})`, { ...range, from: range.from - 300 }),
  ]);
  const untried = oldestByJob.flatMap((oldest) => overdueIn(oldest, newest, interval, range));
  const idle = idleFor(newest, 2 * interval + range.step + 3);
  if (idle !== undefined) {
    const text = `Prometheus tried no target of ${selector} for about ${duration(1000 * idle)}`;
    return { interval, gap: { kind: 'blind', text, untried } };
  }
  const text = `Prometheus skipped a scrape of ${selector}`;
  return { interval, ...(untried.length > 0 && { gap: { kind: 'some', text, untried } }) };
}

/** The age at which the oldest sample is usually replaced. A gap is an outlier. */
function intervalIn(oldest: SampleTimes = []): number | undefined {
  const ages = oldest.flatMap(([at, t], index) =>
    t < (oldest[index + 1]?.[1] ?? t) ? at - t : [],
  );
  return ages.length === 0 ? undefined : median(ages);
}

/** From when a scrape was due until that target was tried again. Exported for its test. */
export function overdueIn(
  oldest: SampleTimes,
  newest: SampleTimes,
  usual: number,
  { from, to, step }: Range,
): Span[] {
  // Jobs may have different intervals, but longer steps make them look too short.
  const interval = Math.max(intervalIn(oldest) ?? Infinity, step > 1 ? usual : 0);
  const [lastAt = 0, lastT = 0] = newest.at(-1) ?? [];
  const isIdle = lastAt - lastT > interval + step + 2;
  // The `up` of one target that has left the discovery ends only after two intervals.
  const openSlack = lateSeconds + (isIdle ? 0 : interval);
  return oldest.flatMap(([at, t], index) => {
    const [until = at, next] = oldest[index + 1] ?? [];
    const slack = next === undefined ? openSlack : Math.max(interval / 2, 2);
    if (next === t || until < from || until - t <= interval + step + slack) return [];
    return { fromMs: 1000 * (t + interval - to), toMs: 1000 * (until - to) };
  });
}

/** For how many seconds no target was tried, if over `limit`. If a reload drops a job, its `up` stays for 5 minutes. */
function idleFor(newest: SampleTimes, limit: number): number | undefined {
  const longest = Math.max(...newest.map(([, t], index) => t - (newest[index - 1]?.[1] ?? t)));
  const [at = 0, t = 0] = newest.at(-1) ?? [];
  return longest > limit ? longest : at - t > limit + lateSeconds ? at - t : undefined;
}

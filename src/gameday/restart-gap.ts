import { query, queryByJob, queryRange } from '../alerts/prometheus.ts';
import { startedAt, twice } from './alert-rules.ts';
import type { ScrapeGap, Span } from './scrape-gap.ts';

/** A restart may be over between two questions. It loses scrapes, and how long alerts were pending. */
export async function restartWithin(
  prometheus: string,
  seconds: number,
  selectors: () => Promise<readonly string[]>,
): Promise<ScrapeGap | undefined> {
  // Other servers do not tell their start.
  const start = await startedAt(prometheus).catch(() => undefined);
  if (start === undefined) return undefined;
  const [age = Infinity] = await twice(() => query(prometheus, `time() - ${start}`)).then(
    ({ values }) => values,
    () => [],
  );
  if (age >= seconds + firstScrapeSeconds) return undefined;
  const ups = await targetsOf(prometheus, selectors);
  const filled = await filledAfter(prometheus, start, age, ups);
  if (age - filled >= seconds) return undefined;
  // drill dates what it finds after a short downtime back to the last answer before it.
  const unreached = [{ fromMs: -1000 * age, toMs: 1000 * (filled - age), leadMs: shortDowntimeMs }];
  return {
    kind: age < seconds ? 'blind' : 'some',
    text: 'Prometheus started or restarted',
    untried: [await untriedAround(prometheus, start, age, ups)],
    ...(filled > 0 && { unreached }),
  };
}

/** The longest interval at which series do not go stale, and the time that discovery takes. */
const firstScrapeSeconds = 310;
const shortDowntimeMs = 15_000;

/** A Prometheus that starts without recent samples lacks series until it has tried these targets. For how many seconds. */
async function filledAfter(
  prometheus: string,
  start: number,
  age: number,
  ups: readonly string[],
): Promise<number> {
  const series = await afterStart(prometheus, `count(${ups.join(' or ')})`, start, age);
  const counts = series.map(([, count]) => count);
  if (counts[0] !== 0) return 0;
  // Until one target of each job has had its second turn, others may still wait for their first.
  const turns = ups.map((up) => `count_over_time(${up}[${Math.ceil(age) || 1}s])`).join(' or ');
  const { values } = await twice(() => query(prometheus, `max by (job) (${turns})`)).catch(() => ({
    values: [],
  }));
  const isFilling = age < firstScrapeSeconds && values.some((count) => count < 2);
  return isFilling ? age : counts.indexOf(Math.max(...counts)) || age;
}

/** From the last scrape before a start to the first one after it. Without old samples, any earlier one may have been missed. */
async function untriedAround(
  prometheus: string,
  start: number,
  age: number,
  ups: readonly string[],
): Promise<Span> {
  const times = ups.map((up) => `timestamp(${up})`).join(' or ');
  const series = await afterStart(prometheus, `min(max by (job) (${times}))`, start, age);
  const from = series[0]?.[1] || -Infinity;
  const [to = start] = series.findLast(([, t]) => t > 0 && t < start) ?? [];
  return { fromMs: 1000 * (from - start - age), toMs: 1000 * (to - start - age) };
}

/** The value of an expression in each second after a start, or 0. Empty if Prometheus does not answer. */
async function afterStart(prometheus: string, promql: string, start: number, age: number) {
  const range = { from: start, to: start + Math.min(age, firstScrapeSeconds), step: 1 };
  const [series = []] = await twice(() =>
    queryRange(prometheus, `${promql} or vector(0)`, range),
  ).catch(() => []);
  return series;
}

/** The `up` of the jobs that have these series; of all jobs if none is known. */
async function targetsOf(
  prometheus: string,
  selectors: () => Promise<readonly string[]>,
): Promise<string[]> {
  const ask = async () => {
    const had = (await selectors()).map(
      (selector) => `count by (job) (last_over_time(${selector}[1h]))`,
    );
    const promql = `count by (job) (up) and on (job) (${had.join(' or ')})`;
    return [...(await queryByJob(prometheus, promql)).keys()];
  };
  const jobs = await twice(ask).catch(() => []);
  return jobs.length === 0 ? ['up'] : jobs.map((job) => `up{job=${JSON.stringify(job)}}`);
}

import { query, queryByJob, queryRange } from '../alerts/prometheus.ts';
import { startedAt, twice } from './alert-rules.ts';
import type { ScrapeGap } from './scrape-gap.ts';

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
  const filled = await filledAfter(prometheus, start, age, await targetsOf(prometheus, selectors));
  if (age - filled >= seconds) return undefined;
  // drill dates what it finds after a short downtime back to the last answer before it.
  const unreached = [{ fromMs: -1000 * age, toMs: 1000 * (filled - age), leadMs: shortDowntimeMs }];
  return {
    kind: age < seconds ? 'blind' : 'some',
    text: 'Prometheus started or restarted',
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
  const range = { from: start, to: start + Math.min(age, firstScrapeSeconds), step: 1 };
  const [series = []] = await twice(() =>
    queryRange(prometheus, `count(${ups.join(' or ')}) or vector(0)`, range),
  ).catch(() => []);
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

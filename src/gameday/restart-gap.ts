import { z } from 'zod';
import { get, query, queryBy, queryRange } from '../alerts/prometheus.ts';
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
  const ups = await targetsOf(prometheus, selectors);
  const filled = await filledAfter(prometheus, start, age, ups);
  if (age - filled >= seconds) return undefined;
  // drill dates what it finds after a short downtime back to the last answer before it.
  const span = { fromMs: -1000 * age, toMs: 1000 * (filled - age), leadMs: shortDowntimeMs };
  return {
    kind: age < seconds ? 'blind' : 'some',
    text: 'Prometheus started or restarted',
    // Without its old samples, Prometheus cannot tell which scrapes it had skipped.
    ...(filled > 0
      ? { unreached: [span], untried: [{ ...span, fromMs: -Infinity }] }
      : { untried: [span] }),
  };
}

/** Whether Prometheus had yet to try a target since its start, `atMs` after the question. Only that gap has a lead. */
export const isFilling = (gap: ScrapeGap | undefined, atMs = 0): boolean =>
  gap?.unreached?.some(({ fromMs, toMs, leadMs }) => leadMs && fromMs <= atMs && atMs <= toMs) ??
  false;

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
  const counts = await afterStart(prometheus, `count(${ups.join(' or ')})`, start, age);
  if (counts[0] !== 0) return 0;
  // Once a target of each job has had its second turn, all have had their first. Further ones were added later.
  const turns = ups.map((up) => `count_over_time(${up}[${firstScrapeSeconds}s])`).join(' or ');
  const jobs = await afterStart(prometheus, `count(max by (job) (${turns}))`, start, age);
  const turned = await afterStart(prometheus, `count(max by (job) (${turns}) > 1)`, start, age);
  const turnedAt = turned.indexOf(Math.max(1, ...jobs));
  const mayBeFilling = turnedAt < 0 && age < firstScrapeSeconds;
  if (mayBeFilling && (await hasUntried(prometheus, ups).catch(() => true))) return age;
  const most = counts[turnedAt] ?? Math.max(...counts);
  return counts.indexOf(most) || Math.min(age, firstScrapeSeconds);
}

const activeTargets = z.object({
  data: z.object({
    activeTargets: z.array(z.object({ health: z.string(), labels: z.object({ job: z.string() }) })),
  }),
});

async function hasUntried(prometheus: string, ups: readonly string[]): Promise<boolean> {
  const { data } = activeTargets.parse(await get(prometheus, 'api/v1/targets?state=active'));
  return data.activeTargets.some(
    ({ health, labels }) =>
      health === 'unknown' && (ups[0] === 'up' || ups.includes(upOf(labels.job))),
  );
}

const upOf = (job: string): string => `up{job=${JSON.stringify(job)}}`;

/** The value of an expression in each second after a start, or 0. Empty if Prometheus does not answer. */
async function afterStart(prometheus: string, promql: string, start: number, age: number) {
  const range = { from: start, to: start + Math.min(age, firstScrapeSeconds), step: 1 };
  const [series = []] = await twice(() =>
    queryRange(prometheus, `${promql} or vector(0)`, range),
  ).catch(() => []);
  return series.map(([, value]) => value);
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
    return [...(await queryBy('job', prometheus, promql)).keys()];
  };
  const jobs = await twice(ask).catch(() => []);
  return jobs.length === 0 ? ['up'] : jobs.map(upOf);
}

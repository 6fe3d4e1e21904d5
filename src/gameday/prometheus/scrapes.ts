import { matcherText } from '../../alerts/matcher.ts';
import { matchersOf, metricOf } from '../../alerts/promql.ts';
import { type Range, valueOf } from './server.ts';

/** How Prometheus gets the series of a selector. */
export interface Scrapes {
  /** A query for the `up` of its targets, if they are known. Federated and pushed series have none. */
  readonly up: string | undefined;
  /** A query for the time of each target's last scrape, or else of each series' last sample. */
  readonly times: string;
  /** Any target may get the series, so no single job counts. */
  readonly isOfAnyJob?: true;
  readonly intervalSeconds: number;
}

/** Prometheus answers with a sample for this long. */
const lookbackSeconds = 300;

const anyTarget = { up: undefined, times: 'timestamp(up)', isOfAnyJob: true } as const;

/** Undefined if Prometheus has neither series nor targets for the selector in this range. */
export async function scrapesOf(
  prometheus: string,
  selector: string,
  { from, to }: Range,
): Promise<Scrapes | undefined> {
  const seconds = to - from + lookbackSeconds;
  const ofTargetsWith = (series: string) => {
    const had = `last_over_time(${series}[${seconds}s] @ ${to})`;
    const only = `and on (job, instance) ${had}`;
    return { up: `(up ${only})`, times: `(timestamp(up) ${only})` };
  };
  const jobs = matchersOf(selector).filter(({ label }) => label === 'job');
  const inJobs = (metric: string): string =>
    `{${[`__name__=${JSON.stringify(metric)}`, ...jobs.map(matcherText)].join(',')}}`;
  const candidates = [
    ofTargetsWith(selector),
    { up: undefined, times: `timestamp(${selector})` },
    // A counter of failures may have no series until something fails.
    ofTargetsWith(inJobs(metricOf(selector) || 'up')),
    jobs.length > 0 ? ofTargetsWith(inJobs('up')) : anyTarget,
  ];
  for (const candidate of candidates) {
    // Half of the time, the last sample is older than half an interval.
    const interval = `2 * max(quantile_over_time(0.5, (time() - ${candidate.times})[5m:1s]))`;
    // A long gap within the range would look like a long interval.
    const intervalSeconds =
      (await valueOf(prometheus, interval, from)) ?? (await valueOf(prometheus, interval, to));
    if (intervalSeconds !== undefined) return { ...candidate, intervalSeconds };
  }
  return undefined;
}

/** Within this time, a healthy target is scraped twice. The measured interval may be off by a second. */
export const twoScrapesSeconds = ({ intervalSeconds }: Scrapes): number =>
  2 * (intervalSeconds + 1) + 1;

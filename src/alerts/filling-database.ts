import type { Observed } from '../record/journal/recorded-run.ts';
import { queryRange } from './prometheus.ts';
import { metricOf, selectorsOf } from './promql.ts';
import { promSeconds } from './read-rules.ts';
import { narrowed } from './recording-rule.ts';
import { scrapedMembers } from './scraped-members.ts';
import { everySeconds } from './setups.ts';
import { metricsOf, testsThatMove } from './tests.ts';
import { withSelectors } from './with-selectors.ts';

export type Filling = Observed<'alert-fillings'>['firing'][number];

/** A made-up database. */
interface Database {
  readonly quota: number;
  /** Its size at the end of the test, as a share of the quota. */
  readonly share: number;
  /** The share by which it grows in an hour. */
  readonly hourly?: number;
  /** The share by which it grew at once, a minute before the end. */
  readonly jump?: number;
  /** The only member that has this size; the others are almost empty. */
  readonly only?: string;
}

/** etcd's default quota, the largest that it recommends, and that of the test. */
const quotas = { usual: 2 * 2 ** 30, large: 8 * 2 ** 30, test: 120 * 2 ** 20 };

const isQuota = (selector: string): boolean => metricOf(selector).endsWith('quota_backend_bytes');
const isSize = (selector: string): boolean => metricOf(selector).includes('db_total_size');
const readsQuota = (expr: string): boolean => selectorsOf(expr).some(isQuota);

export const watchesSpace = (expr: string): boolean =>
  selectorsOf(expr).some(isSize) &&
  testsThatMove(metricsOf(expr)).some(({ id }) => id === 'space-full');

/**
 * The test fills three small databases alike, from empty to beyond their quota, so a rule fires there with almost any
 * limit. This evaluates it with other sizes, and returns those at which it fires.
 */
export async function firingFillings(
  prometheus: string,
  expr: string,
  range: Parameters<typeof queryRange>[2],
): Promise<Filling[]> {
  const fires = async (database: Database): Promise<boolean> =>
    (await queryRange(prometheus, withSizes(expr, database, range.to), range)).length > 0;
  // A forecast needs growth, and a long average needs time.
  const warns = async (database: Database): Promise<boolean> =>
    (await fires(database)) || fires({ ...database, hourly: 0.1 });
  const members = await scrapedMembers(prometheus);
  const withEachAlone = async (database: Database, ask: typeof fires): Promise<boolean> =>
    (await Promise.all(members.map((only) => ask({ ...database, only })))).every(Boolean);
  // A limit in bytes is meant for a quota that drill does not know.
  const full = { quota: readsQuota(expr) ? quotas.usual : quotas.test, share: 0.995 };
  const third = { quota: quotas.large, share: 0.34 };
  const found: Record<Filling, boolean> = {
    quarter: await fires({ quota: quotas.large, share: 0.25 }),
    third: await fires(third),
    'one-third': await withEachAlone(third, fires),
    full: await warns(full),
    earlier: (await Promise.all(earlier.map((each) => fires({ ...full, ...each })))).includes(true),
    'one-full': await withEachAlone(full, warns),
  };
  return fillings.filter((name) => found[name]);
}

const fillings: readonly Filling[] = [
  'quarter',
  'third',
  'one-third',
  'earlier',
  'full',
  'one-full',
];

/** For a warning that leaves a full database to another rule, or that watches for sudden growth. */
const earlier = [
  ...[0.55, 0.65, 0.75, 0.85, 0.925].map((share) => ({ share })),
  { share: 0.8, jump: 0.3 },
];

function withSizes(expr: string, database: Database, endSeconds: number): string {
  const { quota, share, hourly = 0, jump = 0, only } = database;
  const always = (selector: string, value: number | string): string =>
    `(0 * last_over_time(${selector}[7d] @ ${endSeconds}) + ${value})`;
  const sizes = (selector: string, rangeSeconds: number): string => {
    // A forecast needs steady growth in all of its range.
    const perSecond = Math.min(hourly / 3600, 0.99 / rangeSeconds);
    const ago = `(${endSeconds} - time())`;
    const size = `${quota} * (${share} - ${perSecond} * ${ago} - ${jump} * (${ago} > bool 60))`;
    const empty = quota / 1000;
    if (only === undefined) return `clamp_min(${always(selector, size)}, ${empty})`;
    const one = narrowed(selector, [{ metric: '', label: 'instance', operator: '=', value: only }]);
    return `clamp_min(${always(one, size)} or ${always(selector, 0)}, ${empty})`;
  };
  return withSelectors(expr, ({ selector, range, delays }) => {
    if (!isSize(selector) && !isQuota(selector)) return undefined;
    const seconds = promSeconds(range?.trim() ?? '') || 0;
    const series = isSize(selector) ? sizes(selector, seconds) : always(selector, quota);
    const step = `${Math.max(everySeconds, Math.floor(seconds / 240))}s`;
    const subquery = `${series}[${range ?? step}:${step}]${delays}`;
    return range ? subquery : `last_over_time(${subquery})`;
  });
}

/** Why a rule that fired in the test would fire at the wrong size on a real cluster. */
export function wrongSizeIn(expr: string, firing?: readonly Filling[]): string | undefined {
  if (firing === undefined || !readsQuota(expr)) return undefined;
  if (!firing.includes('full') && !firing.includes('earlier'))
    return 'it is silent up to 99.5% of a quota of 2 GiB, and etcd may refuse writes before that';
  if (firing.includes('quarter'))
    return 'it already fires at a quarter of a quota of 8 GiB; check its limit, and the unit';
  return firing.includes('third') && !firing.includes('one-third')
    ? 'it fires once three members are a third full, so it may compare their sum with the quota of one'
    : undefined;
}

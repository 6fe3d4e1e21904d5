import type { Observed } from '../record/journal/recorded-run.ts';
import { queryRange } from './prometheus.ts';
import { groupedBy, metricOf } from './promql.ts';
import { narrowed } from './recording-rule.ts';
import { scrapedMembers } from './scraped-members.ts';
import { everySeconds } from './setups.ts';
import { type AlertTest, metricsOf } from './tests.ts';
import { withSelectors } from './with-selectors.ts';

export type Outage = Observed<'alert-outages'>['silent'][number];

/** How many members have an `up` of 0, and how many have no other series. `only-up` shows what `up` alone does. */
const outages: readonly (readonly [Outage, down: number, gone: number])[] = [
  ['none', 0, 0],
  ['one', 1, 1],
  ['two', 2, 2],
  ['all', Infinity, Infinity],
  ['only-up', Infinity, 0],
];

export const watchesMembers = (expr: string): boolean =>
  metricsOf(expr).some((name) => name === 'up' || name === 'etcd_server_has_leader');

/**
 * The tests stop at most two of three members, and only for minutes. So this simulates permanent outages on the data
 * of a test, and returns those in which the rule is silent. It takes down the members with the most failed scrapes first.
 */
export async function silentOutages(
  prometheus: string,
  expr: string,
  range: Parameters<typeof queryRange>[2],
): Promise<Outage[]> {
  const members = await scrapedMembers(prometheus);
  const silent: Outage[] = [];
  for (const [outage, down, gone] of outages) {
    const asked = during(expr, members.slice(0, down), members.slice(0, gone));
    if ((await queryRange(prometheus, asked, range)).length === 0) silent.push(outage);
  }
  return silent;
}

/** The expression as if `up` had never changed. */
const during = (expr: string, down: readonly string[], gone: readonly string[]): string =>
  withSelectors(expr, ({ selector, range, delays }) => {
    const metric = metricOf(selector);
    if (/^(?:etcd|grpc|process|go|os)_/.test(metric))
      return without(selector, gone) + (range ? `[${range}]` : '') + delays;
    if (metric !== 'up') return undefined;
    // After `group_left`, bare parentheses would be a list of labels.
    const up = `abs(${always(without(selector, down))} or 0 * ${always(selector)})`;
    return range ? `${up}[${range}:${everySeconds}s]${delays}` : up;
  });

const always = (selector: string): string => `max_over_time(${selector}[7d] @ end())`;

const without = (selector: string, instances: readonly string[]): string =>
  narrowed(
    selector,
    instances.map((value) => ({ metric: '', label: 'instance', operator: '!=', value })),
  );

/** Completes "it is silent …", for a rule that fired in this test. */
export function silentIn(
  expr: string,
  { id }: AlertTest,
  silent: readonly Outage[] = [],
): string | undefined {
  if (id === 'member-down') return silent.includes('one') ? 'once a member stays down' : undefined;
  if (id !== 'quorum-lost') return undefined;
  if (silent.includes('two')) return 'once two of three members stay down';
  const mustFire = countsTargets(expr, silent) || aggregatesMembers(expr);
  return mustFire && silent.includes('all') ? 'once all members stay down' : undefined;
}

/** False for `etcd_server_has_leader == 0 and up > 0`, where `up` only selects the members. */
function countsTargets(expr: string, silent: readonly Outage[]): boolean {
  const isGuard = /\band\b/i.test(expr) && silent.includes('only-up') && !silent.includes('none');
  return metricsOf(expr).includes('up') && !isGuard;
}

export const aggregatesMembers = (expr: string): boolean =>
  /\b(?:sum|count|avg|max)\b/i.test(expr) &&
  !groupedBy(expr).some((label) => label === 'instance' || label === 'pod');

import type { Observed } from '../record/journal/recorded-run.ts';
import { queryRange } from './prometheus.ts';
import { metricOf, parse, selectorsIn } from './promql.ts';
import { everySeconds } from './setups.ts';
import { type AlertTest, metricsOf } from './tests.ts';

/** How many members are down. */
export type Outage = Observed<'alert-outages'>['silent'][number];

const membersDown: Record<Outage, number> = { none: 0, one: 1, all: 1000 };

export const watchesUp = (expr: string): boolean => metricsOf(expr).includes('up');

/**
 * The tests stop at most two of three members, and only for minutes. This asks a Prometheus that saw a test in which
 * outages a rule would stay silent if they had always lasted.
 */
export async function silentOutages(
  prometheus: string,
  expr: string,
  range: Parameters<typeof queryRange>[2],
): Promise<Outage[]> {
  const silent: Outage[] = [];
  for (const outage of ['none', 'one', 'all'] as const) {
    const series = await queryRange(prometheus, during(outage, expr), range);
    if (series.length === 0) silent.push(outage);
  }
  return silent;
}

/** What may follow a selector: a range, or else its delays. */
const modifiers =
  /^(?:\s*\[([^\]:]*)\]|(?:\s*(?:offset\s+-?\w+|@\s*(?:[\d.]+|(?:start|end)\s*\(\s*\))))*)/i;

/** The expression as if the members with the most failed scrapes had never been up, and the others never down. */
function during(outage: Outage, expr: string): string {
  const ever = (selector: string): string => `(${selector}[7d] @ end())`;
  const butDown = `unless on (instance) bottomk(${membersDown[outage]}, avg_over_time${ever('up')})`;
  return selectorsIn(parse(expr)).reduceRight((text, { from, to }) => {
    const selector = text.slice(from, to);
    const metric = metricOf(selector);
    if (!/^(?:up$|(?:etcd|grpc|process|go|os)_)/.test(metric)) return text;
    const [after = '', range] = modifiers.exec(text.slice(to)) ?? [];
    const target = `max_over_time${ever(selector)}`;
    const series =
      metric === 'up'
        ? `(${target} ${butDown} or 0 * ${target})`
        : `(${selector}${range ? '' : after} ${butDown})`;
    const steps = range ? `[${range}:${everySeconds}s]` : '';
    return `${text.slice(0, from)}${series}${steps}${text.slice(to + after.length)}`;
  }, expr);
}

/** Completes "it is silent …", for a rule that fired in this test. */
export function silentIn(
  expr: string,
  { id }: AlertTest,
  silent: readonly Outage[] = [],
): string | undefined {
  // As in `etcd_server_has_leader == 0 and up > 0`, where `up` only says for which members the rule is.
  if (/_leader\b/.test(expr) && /\band\b/i.test(expr) && !silent.includes('none')) return undefined;
  if (id === 'quorum-lost' && silent.includes('all')) return 'once all members stay down';
  return id === 'member-down' && silent.includes('one') ? 'once a member stays down' : undefined;
}

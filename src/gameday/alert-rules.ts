import { z } from 'zod';
import { accepts, matcherText } from '../alerts/matcher.ts';
import {
  type AlertRule,
  alertRules,
  get,
  patientMs,
  query,
  type Recorded,
  recordingRules,
} from '../alerts/prometheus.ts';
import { matchersOf, metricOf, type Node, nodes, parse, selectorsOf } from '../alerts/promql.ts';
import { rulesBehind } from '../alerts/recording-rule.ts';
import type { Condition } from './plan.ts';

/** Servers that have listed rules, by the kind of rule. */
const listsRules = new Set<string>();

/** Gateways refuse this part of the API in many ways, so an error counts only on a server that has answered before. */
async function ifListed<T>(server: string, asked: Promise<T>): Promise<T | undefined> {
  try {
    const answer = await asked;
    listsRules.add(server);
    return answer;
  } catch (error) {
    if (listsRules.has(server)) throw error;
    return undefined;
  }
}

export const recordedBehind = async (
  prometheus: string,
  exprs: readonly string[],
): Promise<Recorded[]> =>
  exprs.flatMap(selectorsOf).length === 0
    ? []
    : ((await ifListed(`record ${prometheus}`, recordingRules(prometheus, exprs))) ?? []);

/** For waits, which have the time for megabytes of rules. */
export const allRules = (prometheus: string): Promise<AlertRule[] | undefined> =>
  ifListed(`all ${prometheus}`, alertRules(prometheus, patientMs));

/** All rules may be megabytes. Servers without this part of the API can still say which alerts fire. */
export async function rulesFor(name: string, prometheus: string): Promise<AlertRule[] | undefined> {
  const named = await ifListed(`alert ${prometheus}`, alertRules(prometheus, undefined, name));
  return named ?? alertRules(prometheus).catch(() => undefined);
}

/** The rules of an `alert`, or of the alerts that a query names. A wider query also selects rules that have nothing to do with etcd. */
export async function rulesNamedIn({
  prometheus = '',
  query: promql = '',
  alert,
}: Condition): Promise<AlertRule[]> {
  const inQuery = matchersOf(promql)
    .filter(
      ({ metric, label, operator }) => `${metric} ${label}${operator}` === 'ALERTS alertname=',
    )
    .map(({ value }) => value);
  const rules = [...new Set(alert === undefined ? inQuery : [alert])].map(
    async (only) => (await rulesFor(only, prometheus))?.filter(({ name }) => name === only) ?? [],
  );
  return (await Promise.all(rules)).flat();
}

export const isAlerts = (selector: string): boolean => metricOf(selector) === 'ALERTS';

/** The rules behind a selector of `ALERTS`, if it names its alert: `rules` has no others. */
export const namedBy = (selector: string, rules: readonly AlertRule[]): Recorded[] =>
  matchersOf(selector).some(({ label, operator }) => `${label}${operator}` === 'alertname=')
    ? rulesBehind(selector, rules.map(asRecorded))
    : [];

export function asRecorded({ name, expr = '', labels = {}, ...rule }: AlertRule): Recorded {
  const fixed = Object.entries(labels).filter(([, value]) => !value.includes('{{'));
  const own = { ...Object.fromEntries(fixed), alertname: name };
  return { interval: 0, ...rule, record: 'ALERTS', expr, labels: own };
}

/** Until when the selectors of a condition count as having rules. Finding out takes all rules, but a reload may remove one. */
const hasRulesUntil = new WeakMap<Condition, number>();
const trustedMs = 5000;

/** A selector of `ALERTS` that no rule can satisfy, as after a typing error. */
export async function selectorWithoutRule(condition: Condition): Promise<string | undefined> {
  const { prometheus = '', query: promql = '' } = condition;
  const selectors = selectorsOf(promql).filter(isAlerts);
  if (selectors.length === 0 || performance.now() < (hasRulesUntil.get(condition) ?? 0))
    return undefined;
  const rules = (await alertRules(prometheus).catch(() => undefined))?.map(asRecorded);
  if (rules === undefined) return undefined;
  const unknown = selectors.find((selector) => rulesBehind(selector, rules).length === 0);
  if (unknown && !(await importsSeries(prometheus))) return unknown;
  hasRulesUntil.set(condition, performance.now() + trustedMs);
  return undefined;
}

/** Of Prometheus itself: the restart of a server that only passes queries on loses nothing. */
const runtimeInfo = z.object({
  data: z.object({ startTime: z.string(), reloadConfigSuccess: z.boolean() }),
});

/** One answer can get lost. */
export const twice = <T>(ask: () => Promise<T>): Promise<T> => ask().catch(ask);

/** In seconds since 1970. */
export async function startedAt(prometheus: string): Promise<number> {
  const { data } = runtimeInfo.parse(
    await twice(() => get(prometheus, 'api/v1/status/runtimeinfo')),
  );
  return Date.parse(data.startTime) / 1000;
}

/**
 * An alert that ends while Prometheus restarts stays in answers for 5 minutes. Whether all alerts that an expression
 * selects are that old; false if Prometheus does not say.
 */
export async function isLeftOver(prometheus: string, expr: string): Promise<boolean> {
  const times = selectorsOf(expr)
    .filter(isAlerts)
    .map((selector) => twice(() => query(prometheus, `max(timestamp(${selector}))`)));
  if (times.length === 0) return false;
  return await Promise.all([startedAt(prometheus), Promise.all(times)]).then(
    ([start, answers]) => {
      const all = answers.flatMap(({ values }) => values);
      return all.length > 0 && Math.max(...all) < start;
    },
    () => false,
  );
}

/** By federation, remote read or remote write, a server may have the alerts of others. */
async function importsSeries(prometheus: string): Promise<boolean> {
  const status = await Promise.all(
    ['config', 'flags'].map((page) => get(prometheus, `api/v1/status/${page}`).catch(() => '')),
  );
  return /\/federate|remote_read:|remote-write-receiver":"true/.test(JSON.stringify(status));
}

/** The selectors that can make a rule fire. Those to the right of one `unless` can only silence it. */
export function causeOf({ expr = '' }: AlertRule): string {
  const all = nodes(parse(expr));
  const silencers = all.flatMap((node) => (node.getChild('Unless') && node.lastChild) ?? []);
  const isCause = ({ from, to }: Node): boolean =>
    silencers.filter((each) => each.from <= from && to <= each.to).length % 2 === 0;
  return all
    .filter((node) => node.name === 'VectorSelector' && isCause(node))
    .map(({ from, to }) => expr.slice(from, to))
    .join(' or ');
}

export interface Behind {
  readonly alerts: readonly AlertRule[];
  readonly recorded: readonly Recorded[];
}

/** The selectors behind a condition that have had a recording rule. */
const wasRecorded = new WeakMap<Condition, Set<string>>();

/** A selector behind the expressions of a condition whose recording rule a reload has removed. */
export function lostRecord(
  condition: Condition,
  exprs: readonly string[],
  { alerts, recorded }: Behind,
): string | undefined {
  const all = [...exprs, ...[...alerts, ...recorded].map(({ expr = '' }) => expr)].flatMap(
    selectorsOf,
  );
  const kept = all.filter((selector) => rulesBehind(selector, recorded).length > 0);
  const known = new Set([...(wasRecorded.get(condition) ?? []), ...kept]);
  wasRecorded.set(condition, known);
  return all.find((selector) => known.has(selector) && !kept.includes(selector));
}

/** The rules that expressions read, also through other rules. None on a server without this part of the API. */
export async function rulesReadBy(
  prometheus: string,
  exprs: readonly string[],
  seen: readonly string[] = [],
): Promise<Behind> {
  const recorded = await recordedBehind(prometheus, exprs);
  const all = [...exprs, ...recorded.map(({ expr }) => expr)];
  const named = await Promise.all(all.map((each) => rulesNamedIn({ prometheus, query: each })));
  const [alerts, known] = [named.flat(), [...seen, ...all]];
  const more = alerts.map(({ expr = '' }) => expr).filter((expr) => !known.includes(expr));
  if (more.length === 0) return { alerts, recorded };
  const deeper = await rulesReadBy(prometheus, more, known);
  return { alerts: [...alerts, ...deeper.alerts], recorded: [...recorded, ...deeper.recorded] };
}

/** Finding them takes all rules, so it is not repeated. */
const causesOf = new WeakMap<Condition, readonly string[]>();

/** The causes of all alerts that the expressions of a condition select, also by labels and through other alerts. */
async function selectedCauses(
  condition: Condition,
  exprs: readonly string[],
): Promise<readonly string[]> {
  const selectors = new Set(exprs.flatMap(selectorsOf).filter(isAlerts));
  if (selectors.size === 0 || causesOf.has(condition)) return causesOf.get(condition) ?? [];
  const rules = await alertRules(condition.prometheus ?? '').catch(() => undefined);
  if (rules === undefined) return [];
  const causes = rules.map((rule) => ({ ...asRecorded(rule), expr: causeOf(rule) }));
  for (const selector of selectors)
    for (const { expr } of rulesBehind(selector, causes))
      for (const inner of selectorsOf(expr).filter(isAlerts)) selectors.add(inner);
  causesOf.set(condition, [...selectors]);
  return [...selectors];
}

/** Whether the expressions depend on an alert that is in the `wanted` state, directly or through other rules. */
export async function readsAlert(
  wanted: 'pending' | 'firing',
  condition: Condition,
  exprs: readonly string[],
  { alerts, recorded }: Behind,
): Promise<boolean> {
  const { prometheus = '' } = condition;
  const named = [...exprs, ...alerts.map(causeOf), ...recorded.map(({ expr }) => expr)];
  const all = [...named, ...(await selectedCauses(condition, named))];
  const selectors = all.flatMap(selectorsOf).flatMap((selector) => {
    const matchers = matchersOf(selector);
    const ofState = matchers.filter(({ label }) => label === 'alertstate');
    const counts = (state: string): boolean => ofState.every((each) => accepts(each, state));
    if (counts('pending') || !counts('firing')) return [];
    const others = matchers.filter((each) => !ofState.includes(each)).map(matcherText);
    return `${matchers[0]?.metric}{${[...others, `alertstate="${wanted}"`].join(',')}}`;
  });
  if (selectors.length === 0) return false;
  return (await query(prometheus, [...new Set(selectors)].join(' or '))).values.length > 0;
}

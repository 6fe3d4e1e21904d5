import { ruleGroups } from '../../alerts/prometheus.ts';
import { matchersOf, metricOf, selectorsOf } from '../../alerts/promql.ts';
import { type RecordingRule, rulesBehind } from '../../alerts/recording-rule.ts';
import type { PrometheusCondition } from '../plan.ts';
import { startOf } from './server.ts';

/** A rule of Prometheus. That of an alert counts as one that records `ALERTS`. */
export interface Rule extends RecordingRule {
  readonly name: string;
  readonly group: string;
  readonly intervalSeconds: number;
  /** Its `for`. */
  readonly waitsSeconds: number;
  /** A rule that has yet to run counts as pending. */
  readonly state: 'inactive' | 'pending' | 'firing';
  /** Why its last evaluation failed. */
  readonly problem: string | undefined;
}

/** What a condition reads, directly or through rules. */
export interface Sources {
  readonly rules: readonly Rule[];
  /** The selectors that no rule writes. */
  readonly scraped: readonly string[];
  /** A selector of `ALERTS` in the condition itself that matches no rule. */
  readonly withoutRule: string | undefined;
}

/** Asks Prometheus for the rules behind a condition. */
export async function sourcesOf(condition: PrometheusCondition): Promise<Sources> {
  const own = selectorsOf(promqlOf(condition));
  const selectors = new Set(own);
  const found = new Map<string, Rule>();
  for (let next = own; next.length > 0;) {
    const listed = await listRules(condition.prometheus, next);
    const behind = next.flatMap((selector) => rulesBehind(selector, listed));
    for (const rule of behind)
      found.set(JSON.stringify([rule.group, rule.expr, rule.name, rule.labels]), rule);
    next = behind.flatMap(({ expr }) => selectorsOf(expr)).filter((each) => !selectors.has(each));
    for (const selector of next) selectors.add(selector);
  }
  const rules = [...found.values()];
  const hasNoRule = (selector: string): boolean => rulesBehind(selector, rules).length === 0;
  return {
    rules,
    scraped: [...selectors].filter((selector) => !isAlerts(selector) && hasNoRule(selector)),
    withoutRule: own.filter(isAlerts).find(hasNoRule),
  };
}

/** The query of a condition, or the series that its alert has while it fires. */
export const promqlOf = ({ query = '', alert }: PrometheusCondition): string =>
  alert === undefined ? query : `ALERTS{alertname=${JSON.stringify(alert)},alertstate="firing"}`;

/** Why the rules behind a condition say nothing. The series of a rule that fails keep their last values. */
export function ruleProblem({ rules, withoutRule }: Sources): string | undefined {
  if (withoutRule !== undefined)
    return `Prometheus lists no rule for ${ruleNameOf(withoutRule) || withoutRule}`;
  const failing = rules.find(({ problem }) => problem !== undefined);
  return failing && `Prometheus cannot evaluate the rule ${failing.name}: ${failing.problem}`;
}

const isAlerts = (selector: string): boolean => metricOf(selector) === 'ALERTS';

/** Empty if a selector may match rules of several names. */
function ruleNameOf(selector: string): string {
  if (!isAlerts(selector)) return metricOf(selector);
  const name = matchersOf(selector).find(
    ({ label, operator }) => label === 'alertname' && operator === '=',
  );
  return name?.value ?? '';
}

/** At least the rules that these selectors may match: all rules may be megabytes. */
async function listRules(prometheus: string, selectors: readonly string[]): Promise<Rule[]> {
  const names = [...new Set(selectors.map(ruleNameOf))];
  try {
    const groups = await ruleGroups(prometheus, 'rule_name', names.includes('') ? [] : names);
    return groups.flatMap((group) => group.rules.map((rule) => ruleOf(rule, group)));
  } catch (error) {
    // Other servers may lack this part of the API.
    if ((await startOf(prometheus)) === undefined) return [];
    throw error;
  }
}

type Group = Awaited<ReturnType<typeof ruleGroups>>[number];
type Listed = Group['rules'][number];

function ruleOf(rule: Listed, group: Group): Rule {
  const { name, type, query = '', labels, health, lastError = 'no reason given' } = rule;
  const isAlert = type === 'alerting';
  // A template may have any value.
  const fixed = Object.entries(labels).filter(([, value]) => !value.includes('{{'));
  return {
    name,
    record: isAlert ? 'ALERTS' : name,
    expr: query,
    labels: { ...Object.fromEntries(fixed), ...(isAlert && { alertname: name }) },
    group: group.name,
    intervalSeconds: group.interval,
    waitsSeconds: rule.duration,
    state: stateOf(rule),
    problem: health === 'err' ? lastError : undefined,
  };
}

function stateOf({ alerts, health }: Listed): Rule['state'] {
  if (alerts.some(({ state }) => state === 'firing')) return 'firing';
  return alerts.length > 0 || health === 'unknown' ? 'pending' : 'inactive';
}

import { patientMs, ruleGroups } from './prometheus.ts';
import { selectorsOf } from './promql.ts';
import { type RecordingRule, rulesBehind } from './recording-rule.ts';

type Listed = Awaited<ReturnType<typeof ruleGroups>>[number]['rules'][number];

/** An alert rule as Prometheus last evaluated it. */
export interface RuleState {
  /** Its group, and its place among the alerts there: `etcd#0`. */
  readonly id: string;
  readonly alerts: Listed['alerts'];
  /** Why the rule, or a recording rule behind it, cannot be evaluated. */
  readonly error: string | undefined;
}

interface Recorded extends RecordingRule {
  readonly error: string | undefined;
}

/** Asks the Prometheus that drill has started. */
export async function ruleStates(prometheus: string): Promise<RuleState[]> {
  const groups = await ruleGroups(prometheus, 'rule_name', [], patientMs);
  const recorded = groups
    .flatMap(({ rules }) => rules.filter(({ type }) => type === 'recording'))
    .map((rule) => ({
      record: rule.name,
      expr: rule.query ?? '',
      labels: rule.labels,
      error: errorOf(rule),
    }));
  return groups.flatMap(({ name: group, rules }) =>
    rules
      .filter(({ type }) => type === 'alerting')
      .map((rule, index) => ({
        id: `${group}#${index}`,
        alerts: rule.alerts,
        error: errorOf(rule) ?? errorBehind(rule.query ?? '', recorded),
      })),
  );
}

const errorOf = ({ health, lastError = 'no reason given' }: Listed): string | undefined =>
  health === 'err' ? lastError : undefined;

function errorBehind(expr: string, recorded: readonly Recorded[]): string | undefined {
  if (recorded.every(({ error }) => error === undefined)) return undefined;
  const behind = selectorsOf(expr).flatMap((selector) => rulesBehind(selector, recorded));
  const failing = behind.find(({ error }) => error !== undefined);
  if (failing) return `\`${failing.record}\`: ${failing.error}`;
  const others = recorded.filter((rule) => !behind.includes(rule));
  return behind.map((rule) => errorBehind(rule.expr, others)).find((error) => error !== undefined);
}

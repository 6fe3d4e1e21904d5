import type { Rule } from './judge-rule.ts';
import { labelQueries } from './setups.ts';

/** What rules that passed their tests still assume about the user's members. */
export const notChecked = (rules: readonly Pick<Rule, 'expr' | 'limit'>[]): string[] => [
  ...labelQueries(rules.map(({ expr }) => expr)).map(
    (query) =>
      `that your members have the labels that the rules select. \`${query}\` must list them.`,
  ),
  ...[...new Set(rules.flatMap(({ limit }) => limit || []))].map(
    (limit) =>
      `that \`limit: ${limit}\` is enough for your members. If a rule has more alerts, Prometheus drops all of them.`,
  ),
];

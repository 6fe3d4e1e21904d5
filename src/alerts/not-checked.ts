import type { Rule, RuleTest } from './judge-rule.ts';
import { comparisonOf, groupedBy } from './promql.ts';
import { labelQueries } from './setups.ts';
import { metricsOf } from './tests.ts';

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

/** What a rule misses although it fired in this test. Teams often split one subject among several rules. */
export function leftToOthers(
  { expr }: Pick<Rule, 'expr'>,
  { test, silentOutages = [] }: Pick<RuleTest, 'test' | 'silentOutages'>,
): string | undefined {
  // etcd compares the size of the file with the quota.
  if (test.id === 'space-full' && metricsOf(expr).some((name) => name.includes('size_in_use')))
    return 'a file that is full of unused space needs another rule';
  if (test.id === 'space-full' && ignoresFullest(expr))
    return 'a single full member needs another rule';
  if (test.id === 'member-down' && silentOutages.includes('two'))
    return 'two members down need another rule';
  return test.moves?.test('up') && silentOutages.includes('all')
    ? 'all members down need another rule'
    : undefined;
}

/** The test fills all members alike, but one that is full stops the writes of all. */
function ignoresFullest(expr: string): boolean {
  const { value = '', operator = '' } = comparisonOf(expr) ?? {};
  // With several aggregations, or with `without`, the first word does not tell.
  if (value.match(/\b(?:min|max|avg|sum|without)\b/gi)?.length !== 1) return false;
  const emptiest = operator.startsWith('>') ? /^[\s(]*(?:min|avg)\b/i : /^[\s(]*(?:max|avg)\b/i;
  return (
    emptiest.test(value) && !groupedBy(expr).some((label) => ['instance', 'pod'].includes(label))
  );
}

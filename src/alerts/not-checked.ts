import { aggregatesMembers, watchesMembers } from './lasting-outage.ts';
import type { Rule } from './read-rules.ts';
import type { RuleTest } from './recorded-test.ts';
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
  ...(rules.some(({ expr }) => watchesMembers(expr) && aggregatesMembers(expr))
    ? ['that the rules that count members are right for 5 or 7 of them. The tests have three.']
    : []),
];

/** What a rule misses although it fired in this test. Teams often split one subject among several rules. */
export function leftToOthers(
  { expr }: Pick<Rule, 'expr'>,
  {
    test,
    silentOutages = [],
    fillings = [],
  }: Pick<RuleTest, 'test' | 'silentOutages' | 'fillings'>,
): string | undefined {
  // etcd compares the size of the file with the quota.
  if (test.id === 'space-full' && metricsOf(expr).some((name) => name.includes('size_in_use')))
    return 'a file that is full of unused space needs another rule';
  if (fillings.includes('earlier') && !fillings.includes('full'))
    return 'a database that is almost full needs another rule';
  // One member that is full stops the writes of all.
  if (fillings.includes('full') && !fillings.includes('one-full'))
    return 'a single full member needs another rule';
  if (test.id === 'member-down' && silentOutages.includes('two'))
    return 'two members down need another rule';
  return test.moves?.test('up') && silentOutages.includes('all')
    ? 'all members down need another rule'
    : undefined;
}

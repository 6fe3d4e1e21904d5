import type { Need } from '../../src/diagnosis/rule.ts';
import { rules } from '../../src/diagnosis/rules.ts';
import { code, table } from './markdown.ts';

/** The observations that depend on how `diagnose` is called. */
const provided: Partial<Record<Need, string>> = {
  watch: 'no `--quick`',
  machine: '`--on`',
  repairs: '`--on`',
  backups: '`--backup`',
};

export const rulesPage = (): string[] => [
  '# Rules of `diagnose`',
  '`drill diagnose` applies these rules, the most urgent first. `--json` names the rule of each finding. A rule that ' +
    'lacks what it reads is "not checked", and never passes. With `--on`, many rules check more.',
  table(
    ['rule', 'what must be true', 'requires'],
    rules.map(({ name, summary, needs }) => [
      code(name),
      summary,
      needs.flatMap((need) => provided[need] ?? []).join(', '),
    ]),
  ),
];

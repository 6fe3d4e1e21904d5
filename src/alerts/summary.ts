import { relative } from 'node:path';
import { amount } from '../lib/format.ts';
import { type RuleFinding, type State, stateOf } from './finding.ts';
import type { RuleVerdict } from './judge-rule.ts';
import { notChecked } from './not-checked.ts';
import type { Rule } from './read-rules.ts';

interface JudgedRule extends RuleVerdict {
  readonly rule: Rule;
}

const marks: Readonly<Record<State, string>> = { right: '✓', wrong: '✗', part: '!', open: '?' };

const names: readonly (readonly [State, string])[] = [
  ['right', 'right'],
  ['wrong', 'wrong'],
  ['part', 'in part'],
  ['open', 'not decided'],
];

/** What `drill alerts` prints: a few lines for each rule, and the totals. */
export function summaryOf(judged: readonly JudgedRule[]): string {
  const width = Math.max(...judged.map(({ rule }) => titleOf(rule).length));
  const details = judged.flatMap((each) => {
    const title = `  ${marks[each.state]} ${titleOf(each.rule).padEnd(width)}`;
    const margin = ' '.repeat(title.length);
    return linesOf(each).map((line, index) => `${index === 0 ? title : margin}  ${line}`);
  });
  const totals = names.flatMap(([state, name]) => {
    const { length } = judged.filter((each) => each.state === state);
    return length === 0 ? [] : `${length} ${name}`;
  });
  const right = judged.filter(({ state }) => state === 'right').map(({ rule }) => rule);
  return [
    ...details,
    `${amount(judged.length, 'rule')}: ${totals.join(', ')}`,
    ...notChecked(right).map((what) => `Not checked: ${what}`),
    '',
  ].join('\n');
}

const titleOf = ({ name, severity }: Rule): string => (severity ? `${name} (${severity})` : name);

function linesOf({ state, findings, hints }: RuleVerdict): string[] {
  // Silence at the right time is not worth a line, nor is anything else beside what makes a rule wrong.
  const shown = findings.filter((each) =>
    state === 'wrong' ? stateOf(each) === 'wrong' : each.code !== 'silent',
  );
  return [...shown.map(withFolder), ...hints.map(({ text }) => `hint: ${text}`)];
}

const withFolder = ({ text, run }: RuleFinding): string =>
  run === undefined ? text : `${text}  [${relative(process.cwd(), run)}]`;

import type { JudgedTwice } from './judge.ts';
import { injectable } from './one-cause.ts';

const headings = [
  'cause',
  'runs',
  'right',
  'wrong',
  'no cause',
  'no incident',
  'cost an election or a member',
  'right among these',
  'right without starts',
  'wrong without starts',
];

/** The results by cause in Markdown, and whether they meet the targets. */
export function summarize(all: readonly JudgedTwice[]): {
  readonly text: string;
  readonly isMet: boolean;
} {
  const rows = [
    headings,
    headings.map((_, column) => (column === 0 ? '---' : '---:')),
    ...injectable.map((cause) => [cause, ...countsOf(all.filter((run) => run.cause === cause))]),
    ['all', ...countsOf(all)],
  ];
  const costly = all.filter(({ isCostly }) => isCostly);
  const right = percent(having(costly, 'right'), costly.length);
  const wrong = percent(having(all, 'wrong'), all.length);
  const alarms = having(
    all.filter(({ cause }) => cause === 'none'),
    'wrong',
  );
  const text = [
    ...rows.map((cells) => `| ${cells.join(' | ')} |`),
    '',
    `Right where the fault cost an election or a member: ${right.toFixed(1)}% (at least 85%).`,
    `Wrong: ${wrong.toFixed(1)}% (at most 2%). Runs without a fault that have an incident: ${alarms}.`,
  ].join('\n');
  return { text, isMet: right >= 85 && wrong <= 2 && alarms === 0 };
}

const having = (runs: readonly JudgedTwice[], outcome: JudgedTwice['outcome']): number =>
  runs.filter((run) => run.outcome === outcome).length;

const percent = (part: number, whole: number): number => (100 * part) / Math.max(1, whole);

function countsOf(runs: readonly JudgedTwice[]): number[] {
  const costly = runs.filter(({ isCostly }) => isCostly);
  const outcomes = (['right', 'wrong', 'no cause', 'no incident'] as const).map((outcome) =>
    having(runs, outcome),
  );
  const withoutStarts = (['right', 'wrong'] as const).map(
    (outcome) => runs.filter((run) => run.withoutStarts === outcome).length,
  );
  return [runs.length, ...outcomes, costly.length, having(costly, 'right'), ...withoutStarts];
}

import { visible } from '../../lib/format.ts';
import { plain } from '../../lib/markdown.ts';
import { command } from '../formats/github.ts';
import { type TestCase, junitText } from '../formats/junit.ts';
import { type Layout, toneStyle, hanging, wrapped } from '../formats/terminal/layout.ts';
import { comparisonLook, differenceText, middleText, verdictText } from './comparison-text.ts';
import type { Comparison } from './comparison.ts';
import { type Matrix, type MatrixCell, lookOf } from './matrix.ts';
import type { RunResult } from './results.ts';

/** An annotation per cell that did not pass, and for everything else that is wrong or open. */
export function matrixAnnotations({ cells, problems, gaps }: Matrix): string {
  const open = cells.filter((cell) => !isFine(cell));
  const lines = open.map((cell) => {
    const level = cell.status === 'inconclusive' ? 'warning' : 'error';
    return command(level, `${cell.id}: ${wordFor(cell)}`, visible(cell.finding));
  });
  return [
    ...lines,
    ...problems.map((problem) => command('error', 'drill', visible(problem))),
    ...gaps.map((gap) => command('warning', 'drill', visible(gap))),
  ].join('');
}

/** Markdown: the headline and a row per cell. */
export function matrixSummary(matrix: Matrix): string {
  const rows = matrix.cells.map(
    (cell) => `| ${cell.look.mark} ${wordFor(cell)} | ${plain(cell.id)} | ${plain(cell.finding)} |`,
  );
  return [
    `## drill: ${lookOf(matrix).word.toLowerCase()}`,
    '',
    plain(matrix.headline),
    '',
    ...[...matrix.problems, ...matrix.gaps, ...matrix.notices].map((text) => `- ${plain(text)}`),
    '',
    '| result | drill | finding |',
    '|---|---|---|',
    ...rows,
    '',
  ].join('\n');
}

const wordFor = ({ look }: MatrixCell): string => look.word.toLowerCase();

const isFine = ({ status, isExpected }: MatrixCell): boolean =>
  status === 'held' || status === 'accepted' || isExpected;

/** A suite per drill with a case per cell, which took as long as all its runs; what else failed is in `result`. */
export function matrixJunit({ cells, problems, gaps, comparison }: Matrix): string {
  const suites = [...Map.groupBy(cells, ({ drill }) => drill)].map(([name, own]) => ({
    name: visible(name),
    durationMs: own.reduce((sum, cell) => sum + durationOf(cell), 0),
    cases: own.map((cell) => caseOf(cell, comparison !== undefined)),
  }));
  const problemCase = (kind: 'failure' | 'error') => (text: string) => ({
    '@name': visible(text),
    '@classname': 'result',
    [kind]: { '@message': visible(text), '#': visible(text) },
  });
  const cases = [...problems.map(problemCase('failure')), ...gaps.map(problemCase('error'))];
  return junitText(
    cases.length === 0 ? suites : [...suites, { name: 'result', durationMs: 0, cases }],
  );
}

const durationOf = ({ runs }: MatrixCell): number =>
  runs.reduce((sum, { json }) => sum + json.durationMs, 0);

function caseOf(cell: MatrixCell, isCompared: boolean): TestCase {
  const { id, drill, status, finding, notes, decisive } = cell;
  const test = {
    '@name': visible(id.slice(drill.length + 1)),
    '@classname': visible(drill),
    '@time': (durationOf(cell) / 1000).toFixed(3),
  };
  const text = [finding, ...notes].map(visible).join('\n');
  if (isFine(cell)) return { ...test, 'system-out': text };
  // A comparison goes on without such a run, and names what it could not compare.
  if (status === 'inconclusive' && isCompared)
    return { ...test, skipped: { '@message': visible(finding) } };
  const why = {
    '@message': visible(finding),
    '@type': status,
    '#': `${text}\n${visible(decisive?.json.command ?? '')}`,
  };
  return { ...test, ...(status === 'violated' ? { failure: why } : { error: why }) };
}

/** The merged result, then every cell that did not pass: why, and how to run it again. */
export function matrixLines(
  matrix: Matrix,
  layout: Layout,
  reportOf: (run: RunResult) => string | undefined,
): string[] {
  const { paint, columns } = layout;
  const { word, tone } = lookOf(matrix);
  const head = `${paint(['bold', toneStyle[tone]], word.toUpperCase())}  `;
  const linesOf = (cell: MatrixCell): string[] => {
    const { look, decisive } = cell;
    const report = decisive && reportOf(decisive);
    return [
      '',
      `  ${paint(toneStyle[look.tone], look.mark)} ${visible(cell.id)}`,
      ...[cell.finding, ...cell.notes].flatMap((text) => wrapped(visible(text), '    ', columns)),
      // Not wrapped, so that it can be copied.
      ...(decisive ? [`    ${paint('dim', 'Run again')}  ${visible(decisive.json.command)}`] : []),
      ...(report === undefined ? [] : [`    ${paint('dim', 'Report')}     ${report}`]),
    ];
  };
  return [
    '',
    ...hanging(head, visible(matrix.headline), columns),
    ...[...matrix.problems, ...matrix.gaps, ...matrix.notices].flatMap((problem) =>
      wrapped(visible(problem), '  ', columns),
    ),
    ...(matrix.comparison ? comparisonLines(matrix.comparison, layout) : []),
    ...matrix.cells
      .filter(({ status }) => status !== 'held')
      .toSorted((one, other) => Number(one.isExpected) - Number(other.isExpected))
      .flatMap(linesOf),
  ];
}

/** A table per drill, with the medians of both releases. */
const comparisonLines = (
  { baseline, candidate, drills }: Comparison,
  { paint }: Layout,
): string[] =>
  drills.flatMap(({ name, figures }) => {
    const rows = [
      ['', baseline, candidate, 'difference'],
      ...figures.map((figure) => [
        figure.kind.label,
        middleText(figure, figure.baseline),
        middleText(figure, figure.candidate),
        differenceText(figure),
      ]),
    ].map((row) => row.map(visible));
    const widths = [0, 1, 2, 3].map((column) =>
      Math.max(...rows.map((row) => row[column]?.length ?? 0)),
    );
    const lines = rows.map((row) =>
      row.map((text, column) => text.padEnd(widths[column] ?? 0)).join('  '),
    );
    const [heading = '', ...others] = lines;
    return [
      '',
      `  ${visible(name)}`,
      paint('dim', `    ${heading}`),
      ...figures.map((figure, index) => {
        const style = toneStyle[comparisonLook[figure.verdict].tone];
        return `    ${others[index]}  ${paint(style, verdictText(figure))}`;
      }),
    ];
  });

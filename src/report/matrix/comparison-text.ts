import { median } from 'simple-statistics';
import { listed } from '../../lib/listed.ts';
import { amount, quantity, signed } from '../../lib/format.ts';
import type { Look } from '../looks.ts';
import { type ComparedFigure, type Comparison, relevantFor } from './comparison.ts';
import type { RunResult } from './results.ts';

export const comparisonLook: Record<ComparedFigure['verdict'], Look> = {
  worse: { word: 'worse', mark: '✗', tone: 'bad' },
  better: { word: 'better', mark: '✓', tone: 'good' },
  same: { word: 'same', mark: '=', tone: 'idle' },
  open: { word: 'not enough runs', mark: '?', tone: 'open' },
  'one-sided': { word: 'measured on one side only', mark: '?', tone: 'open' },
  limited: { word: 'limited by drill itself', mark: '?', tone: 'open' },
};

/** `not enough runs (12 more)`, `same (within 25%)` */
export function verdictText({
  kind,
  verdict,
  moreRuns,
  baseline,
  candidate,
}: ComparedFigure): string {
  const { word } = comparisonLook[verdict];
  if (verdict === 'one-sided' && baseline.length * candidate.length > 0)
    return 'measured too rarely on one side';
  if (verdict === 'same') return `${word} (within ${Math.round(100 * relevantFor(kind))}%)`;
  return moreRuns > 0 ? `${word} (${moreRuns} more)` : word;
}

/** The median with its unit. */
export const middleText = (
  { kind }: Pick<ComparedFigure, 'kind'>,
  values: readonly number[],
): string => (values.length === 0 ? 'not measured' : quantity(median([...values]), kind.unit));

/** `+30% (+12% to +49%)`; with too few runs, even the sign would be chance. */
export function differenceText({ difference: { ratio, from, to } }: ComparedFigure): string {
  if (!Number.isFinite(to)) return 'unknown';
  return `${percent(ratio)} (${percent(from)} to ${percent(to)})`;
}

const percent = (ratio: number): string => `${signed(Math.round(ratio * 100))}%`;

/** `etcd 3.7.3 compared with 3.6.16, by 5 figures: 1 is worse, 3 are the same and 1 needs more runs.` */
export function comparisonHeadline({ baseline, candidate, drills }: Comparison): string {
  const figures = drills.flatMap((drill) => drill.figures);
  const found = (verdict: ComparedFigure['verdict'], one: string, more: string): string[] => {
    const { length } = figures.filter((figure) => figure.verdict === verdict);
    return length === 0 ? [] : [`${length} ${length === 1 ? one : more}`];
  };
  const parts = [
    ...found('worse', 'is worse', 'are worse'),
    ...found('better', 'is better', 'are better'),
    ...found('same', 'is the same', 'are the same'),
    ...found('open', 'needs more runs', 'need more runs'),
    ...found('one-sided', 'is missing on one side', 'are missing on one side'),
    ...found('limited', 'is limited by drill', 'are limited by drill'),
  ];
  const by = amount(figures.length, 'figure');
  return `etcd ${candidate} compared with ${baseline}, by ${by}: ${listed(parts) || 'no result'}.`;
}

/** What got worse, a sentence each. */
export const regressionsIn = (comparison: Comparison): string[] =>
  figuresWith(comparison, 'worse').map(
    ({ name, figure }) => `${figure.kind.label} got worse in ${name}: ${differenceText(figure)}.`,
  );

/** What has no verdict, a sentence each. */
export function openFigures(comparison: Comparison, runs: readonly RunResult[] = []): string[] {
  const { drills, unmeasured, mostlyOpen } = comparison;
  if (drills.length + unmeasured.length === 0)
    return [...ignoredFields(runs), 'No run has figures to compare.'];
  return [
    ...ignoredFields(runs),
    ...unmeasured.map((name) => `No run of ${name} has figures to compare.`),
    ...mostlyOpen.map((cell) => `Most runs of ${cell} have no verdict.`),
    ...(['open', 'one-sided', 'limited'] as const)
      .flatMap((verdict) => figuresWith(comparison, verdict))
      .map(({ name, figure }) => `${figure.kind.label} in ${name}: ${verdictText(figure)}.`),
  ];
}

/** Old releases start without the flag for this field. They refuse all other flags that they lack. */
const ignoredFields = (runs: readonly RunResult[]): Set<string> =>
  new Set(
    runs
      .filter(({ cell }) => cell.includes(' catchUpEntries='))
      .flatMap(({ json }) => json.warnings)
      .filter((warning) => warning.includes('runs without `--snapshot-catchup-entries'))
      .map((warning) => `\`catchUpEntries\` had no effect: ${warning}`),
  );

/** Whether more runs may give a verdict that is missing. A drill without any figure needs them only if runs were left out. */
export const needsMoreRuns = (comparison: Comparison): boolean =>
  figuresWith(comparison, 'open').length + comparison.mostlyOpen.length > 0 ||
  (comparison.unmeasured.length > 0 && comparison.unjudged + comparison.elsewhere > 0);

/** Runs that do not count, a sentence for each reason. */
export const leftOut = (
  { elsewhere, unjudged }: Comparison,
  cells: readonly { readonly status: string }[],
): string[] => [
  ...(elsewhere > 0 ? [`Not compared: ${amount(elsewhere, 'run')} on other machines.`] : []),
  ...(unjudged > 0 ? [`Not compared: ${amount(unjudged, 'run')} without a verdict.`] : []),
  ...(cells.some(({ status }) => status === 'inconclusive')
    ? ['Inconclusive runs do not decide a comparison, but `drill merge` counts them.']
    : []),
];

const figuresWith = ({ drills }: Comparison, verdict: ComparedFigure['verdict']) =>
  drills.flatMap(({ name, figures }) =>
    figures.filter((figure) => figure.verdict === verdict).map((figure) => ({ name, figure })),
  );

import { basename } from 'node:path';
import { exitCode, gravestCode } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import type { PlannedSeeds } from '../../record/plan.ts';
import { amount, count } from '../../lib/format.ts';
import type { RunJson } from '../formats/run-json.ts';
import { failedAsExpected, type Look, outcomeLook } from '../looks.ts';
import { type AcceptedBug, explain, judgeAccepted, unusedBugs } from './accepted.ts';
import { comparisonHeadline, leftOut, openFigures, regressionsIn } from './comparison-text.ts';
import type { Comparison } from './comparison.ts';
import type { MatrixFinding } from './merge-inputs.ts';
import type { RecordedFigures } from './releases.ts';
import { inconclusiveIn, isControl, repeats, type RunResult } from './results.ts';
import { findingOf, statusOf } from './run-status.ts';
import { byVersion } from './version-order.ts';

/** `accepted`: it failed, but only because of known bugs; `missing`: planned, without a result. */
export type CellStatus = keyof typeof cellLook;

export const cellLook = {
  ...outcomeLook,
  accepted: { word: 'Accepted', mark: '≈', tone: 'open' },
  missing: { word: 'Missing', mark: '!', tone: 'bad' },
} as const satisfies Record<string, Look>;

/** How the whole result is shown: as the cell that decided the exit code. */
export function lookOf({
  exitCode: code,
  isExpected,
}: Pick<Matrix, 'exitCode' | 'isExpected'>): Look {
  if (isExpected) return failedAsExpected;
  if (code === exitCode.interrupted) return cellLook.interrupted;
  const statuses = Object.entries(codeOf) as [CellStatus, number][];
  return cellLook[statuses.find(([, each]) => each === code)?.[0] ?? 'violated'];
}

/** All runs of a drill with the same parameters, size and version. */
export type MatrixCell = Readonly<ReturnType<typeof cellOf>>;

/** The result of many runs. */
export interface Matrix {
  readonly cells: readonly MatrixCell[];
  /** What fails the result beside the cells: a figure that got worse, an accepted bug that expired. */
  readonly problems: readonly string[];
  /** What could not be judged beside the cells. */
  readonly gaps: readonly string[];
  /** What readers must know about the runs, e.g. that the default version was not available. */
  readonly notices: readonly string[];
  readonly headline: string;
  readonly exitCode: number;
  /** Only control runs failed, as they must. */
  readonly isExpected?: boolean | undefined;
  /** Of `drill compare`. */
  readonly comparison?: Comparison | undefined;
  /** The figures of this and earlier releases, if a history is kept. */
  readonly releases?: readonly RecordedFigures[] | undefined;
}

interface Merged {
  /** Runs of other cells are shown too. */
  readonly planned: PlannedSeeds;
  readonly runs: readonly RunResult[];
  readonly accepted?: readonly AcceptedBug[] | undefined;
  /** Whether these are all runs, so that an accepted bug that was not found is out of date. */
  readonly isWhole: boolean;
  /** What got worse in comparisons that these runs belong to. */
  readonly regressions?: readonly string[];
  /** The game days that these runs belong to. One may have no runs. */
  readonly days?: readonly MatrixFinding[];
  /** Whether the command itself was interrupted. */
  readonly isInterrupted?: boolean;
  /** What could not be judged, beside the cells. */
  readonly gaps?: readonly string[];
  /** Further ones for readers, beside those of the runs. */
  readonly notices?: readonly string[];
  /** `2026-12-31` */
  readonly today?: string;
  readonly comparison?: Comparison | undefined;
  readonly releases?: readonly RecordedFigures[] | undefined;
}

/** Judges every cell by all its runs. A failure counts, however often the run was repeated. */
export function matrixOf(merged: Merged): Matrix {
  const { planned, runs, comparison, releases, days = [] } = merged;
  const failedDays = days.flatMap((day) => day.problems);
  const byCell = Map.groupBy(runs, ({ cell }) => cell);
  const { bugs, problems } = judgeAccepted(merged);
  const unsorted = [...new Set([...planned.keys(), ...byCell.keys()])].map((id) =>
    cellOf(id, planned.get(id) ?? new Set(), byCell.get(id) ?? [], bugs),
  );
  const cells = unsorted
    .toSorted((one, other) => one.members - other.members)
    .toSorted(byVersion(unsorted));
  const isJudged = ({ status }: { readonly status: CellStatus }): boolean =>
    status !== 'inconclusive' && codeOf[status] !== exitCode.couldNotRun;
  const isComplete = merged.isWhole && !merged.gaps?.length && cells.every(isJudged);
  const outdated = isComplete ? unusedBugs(bugs, runs) : [];
  const regressions = comparison ? regressionsIn(comparison) : (merged.regressions ?? []);
  const failures = [...regressions, ...failedDays, ...problems, ...outdated];
  const gaps = [
    ...(merged.isInterrupted ? ['The command was interrupted.'] : []),
    ...(merged.gaps ?? []),
    ...(comparison ? openFigures(comparison, runs) : []),
  ];
  // Control runs that failed, as they must, count only if nothing else went wrong.
  const code = gravestCode([
    ...(merged.isInterrupted ? [exitCode.interrupted] : []),
    ...(cells.length + days.length === 0 ? [exitCode.couldNotRun] : []),
    // A comparison only has fewer figures if a run is inconclusive.
    ...cells
      .filter((cell) => !cell.isExpected)
      .map(({ status }) => (comparison && status === 'inconclusive' ? 0 : codeOf[status])),
    ...days.flatMap((day) => day.exitCode ?? []),
    ...failures.map(() => exitCode.violated),
    ...gaps.map(() => exitCode.inconclusive),
  ]);
  const isExpected = code === exitCode.held && cells.some((cell) => cell.isExpected);
  return {
    cells,
    problems: failures,
    gaps,
    notices: [
      ...new Set(runs.flatMap(({ json }) => (isControl(json) ? [] : json.notices))),
      ...cells.flatMap(mixedVersions),
      ...(comparison ? leftOut(comparison, cells) : []),
      ...(merged.notices ?? []),
    ],
    comparison,
    releases,
    headline: wholeHeadline(merged, cells, outdated.length + problems.length > 0),
    exitCode: isExpected ? exitCode.violated : code,
    ...(isExpected && { isExpected }),
  };
}

function wholeHeadline(
  { comparison, regressions = [], days = [] }: Merged,
  cells: readonly MatrixCell[],
  hasOutdatedBugs: boolean,
): string {
  const hasOnlyDays = cells.length === 0 && days.length > 0;
  const hasFailedDay = days.some((day) => day.problems.length > 0 && !day.isStopped);
  return [
    ...(comparison ? [comparisonHeadline(comparison)] : []),
    hasOnlyDays ? `${amount(days.length, 'game day')} without drills.` : headlineOf(cells),
    ...(!comparison && regressions.length > 0 ? ['A comparison failed.'] : []),
    ...(hasFailedDay ? ['A game day failed.'] : []),
    ...(days.some((day) => day.isStopped) ? ['A game day was stopped.'] : []),
    ...(hasOutdatedBugs ? ['The list of accepted bugs is out of date.'] : []),
  ].join(' ');
}

/** A tag may name another image on each Docker host. A run without members never saw its version. */
function mixedVersions({ id, runs }: MatrixCell): string[] {
  const versions = new Set(
    runs.flatMap(({ json }) => (json.members.length > 0 ? json.versions.etcd : [])),
  );
  return versions.size > 1
    ? [`The runs of \`${id}\` used different versions of etcd: ${listed([...versions])}.`]
    : [];
}

const failedAsControl = ({ status, decisive }: Settled): boolean =>
  status === 'violated' && decisive !== undefined && isControl(decisive.json);

const lookOfSettled = (settled: Settled): Look =>
  failedAsControl(settled) ? failedAsExpected : cellLook[settled.status];

/** A run that was killed has no verdict, so the matrix could not be completed. */
const codeOf: Record<CellStatus, number> = {
  held: exitCode.held,
  accepted: exitCode.held,
  violated: exitCode.violated,
  inconclusive: exitCode.inconclusive,
  unhealed: exitCode.notRemoved,
  error: exitCode.couldNotRun,
  interrupted: exitCode.couldNotRun,
  died: exitCode.couldNotRun,
  missing: exitCode.couldNotRun,
};

/** One planned run, with its repetitions if it was inconclusive or interrupted. */
interface Settled {
  readonly status: CellStatus;
  readonly decisive: RunResult | undefined;
}

function cellOf(
  id: string,
  planned: ReadonlySet<number>,
  runs: readonly RunResult[],
  bugs: readonly AcceptedBug[],
) {
  const [, drill = id, members = '0', etcd = ''] = /^(.*) members=(\d+) etcd=(.*)$/.exec(id) ?? [];
  const bySeed = Map.groupBy(runs, ({ json }) => json.seed);
  const seeds = [...new Set([...planned, ...bySeed.keys()])];
  const settled = seeds.map((seed) => settle(bySeed.get(seed) ?? [], bugs));
  const gravest = settled.toSorted((a, b) => severity(a) - severity(b))[0];
  const { status, decisive } = gravest ?? { status: 'missing', decisive: undefined };
  const missing = settled.filter((one) => one.status === 'missing').length;
  const which = status === 'held' && seeds.length > 1 ? ' (first run)' : '';
  const repeated = runs.filter((run) => run !== decisive && run.json.outcome !== 'held');
  const accepted = repeated.filter(({ json }) => statusOf(json, bugs) === 'accepted');
  const isStray =
    decisive && codeOf[status] === exitCode.couldNotRun && !planned.has(decisive.json.seed);
  return {
    id,
    /** With its changed parameters. */
    drill,
    members: Number(members),
    etcd,
    /** Oldest first, with those that were repeated. */
    runs,
    status,
    /** Its runs are control runs, and failed as they must. */
    isExpected: failedAsControl({ status, decisive }),
    look: lookOfSettled({ status, decisive }),
    /** The run that decided the status; undefined if none did. */
    decisive,
    /** Why it did not pass, else what its first check found. */
    finding:
      decisive === undefined
        ? `${missing} of ${seeds.length} runs without a result`
        : findingOf(decisive, bugs) + which,
    /** What a reader must know about the runs, e.g. that one was repeated. */
    notes: [
      // That it must fail is true of no other cell.
      ...new Set(runs.flatMap(({ json }) => (isControl(json) ? json.notices : []))),
      ...new Set([decisive ?? [], accepted].flat().flatMap(({ json }) => excusesOf(json, bugs))),
      ...(isStray
        ? [
            `No plan lists this run. If it is out of date, remove its folder, ${basename(decisive.folder)}.`,
          ]
        : []),
      ...[...Map.groupBy(repeated, (run) => lookOfSettled(settledAs(run, bugs)))].map(
        ([{ word }, { length }]) => `${length} more: ${word.toLowerCase()}`,
      ),
    ],
  };
}

/** Why failures are accepted, and which ones are not. */
function excusesOf(run: RunJson, bugs: readonly AcceptedBug[]): string[] {
  const { bugs: found, open } = explain(run, bugs);
  const left = found.length > 0 && open.length > 0;
  const unjudged = inconclusiveIn(run);
  return [
    ...found.map(({ reason }) => reason),
    ...(left ? [`Not covered by the accepted bugs: ${listed(open)}`] : []),
    ...(found.length > 0 && unjudged.length > 0 ? [`Inconclusive: ${listed(unjudged)}`] : []),
  ];
}

const mostSevereFirst: readonly CellStatus[] = [
  'unhealed',
  'violated',
  'error',
  'died',
  'interrupted',
  'missing',
  'inconclusive',
  'accepted',
  'held',
];
/** Less is more severe. A control run must fail, so anything else is worse. */
const severity = (settled: Settled): number =>
  mostSevereFirst.indexOf(failedAsControl(settled) ? 'accepted' : settled.status);

/** Without a verdict, a run counts until it was repeated; a failure always counts. */
function settle(runs: readonly RunResult[], bugs: readonly AcceptedBug[]): Settled {
  const [gravest] = runs
    .map((run) => settledAs(run, bugs))
    .filter(
      ({ status, decisive }) =>
        alwaysCounted.includes(status) || !runs.some((later) => repeats(later, decisive)),
    )
    .toReversed()
    .toSorted((a, b) => severity(a) - severity(b));
  return gravest ?? { status: 'missing', decisive: undefined };
}

const settledAs = (run: RunResult, bugs: readonly AcceptedBug[]) => ({
  status: statusOf(run.json, bugs),
  decisive: run,
});

/** Whether the runs of one cell and seed leave nothing for `--resume` to repeat. */
export const isSettled = (runs: readonly RunResult[], bugs: readonly AcceptedBug[]): boolean =>
  codeOf[settle(runs, bugs).status] !== exitCode.couldNotRun;

const alwaysCounted: readonly CellStatus[] = ['unhealed', 'violated', 'accepted', 'held'];

/** `12 cells: 2 failed, 1 missing and 9 passed.` */
function headlineOf(cells: readonly MatrixCell[]): string {
  const byLook = Map.groupBy(cells, ({ look }) => look);
  const { held, ...others } = cellLook;
  const parts = [...Object.values(others), failedAsExpected, held].flatMap((look) => {
    const found = byLook.get(look)?.length ?? 0;
    return found === 0 ? [] : [`${count(found)} ${look.word.toLowerCase()}`];
  });
  return `${amount(cells.length, 'cell')}: ${listed(parts)}.`;
}

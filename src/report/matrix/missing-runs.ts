import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DrillError, explained } from '../../lib/errors.ts';
import { parseJson } from '../../lib/parse-json.ts';
import type { Plan, PlannedSeeds } from '../../record/plan.ts';
import { amount } from '../format.ts';
import { isComparison } from './comparison-text.ts';
import { matrixJson } from './matrix-json.ts';
import { filesIn, type RunResult } from './results.ts';

/** Runs that began, but whose result is not there. */
export interface MissingRuns {
  /** Shows them as missing. */
  readonly plans: readonly Plan[];
  readonly reason: string;
}

/** The results of earlier commands in these folders, except the one that is about to be replaced. */
export const readMerged = (folders: readonly string[], output: string) =>
  filesIn(folders, ['matrix.json'])
    .filter((path) => dirname(path) !== output)
    .map((path) =>
      explained(
        () => ({ path, ...matrixJson.parse(JSON.parse(readFileSync(path, 'utf8'))) }),
        (reason) => `Could not read ${path}: ${reason}`,
      ),
    );

/** Only its `matrix.json` tells what a comparison found, so no other result may replace it. */
export function refuseComparison(output: string, remedy: string): void {
  const path = join(output, 'matrix.json');
  const saved = matrixJson.safeParse(existsSync(path) && parseJson(readFileSync(path, 'utf8')));
  if (saved.success && isComparison(saved.data))
    throw new DrillError(`${output} has the result of a comparison. ${remedy}`);
}

/** Runs that a merged result names or misses, but whose folders or plans were not copied with it. */
export const notCopied = (
  merged: ReturnType<typeof readMerged>,
  runs: readonly RunResult[],
  planned: PlannedSeeds,
): MissingRuns[] =>
  merged.flatMap(({ path, cells }) => {
    const plans = cells.flatMap(({ id, runs: named }) =>
      named
        .filter(({ run }) => !runs.some(({ json }) => json.run === run))
        .map(({ seed }) => planOf(id, seed)),
    );
    const unplanned = cells
      .filter(({ id, status }) => status === 'missing' && !planned.has(id))
      .filter(
        ({ id, runs: named }) => runs.filter(({ cell }) => cell === id).length <= named.length,
      )
      .map(({ id }) => ({
        plans: [],
        reason: `${path} says that a run of ${id} is missing. Repeat it.`,
      }));
    if (plans.length === 0) return unplanned;
    const [whose, them] = plans.length === 1 ? ['folder is', 'it'] : ['folders are', 'them'];
    const reason = `${path} names ${amount(plans.length, 'run')} whose ${whose} missing. Copy ${them}, too.`;
    return [{ plans, reason }, ...unplanned];
  });

/** Jobs that ended before runs for which an earlier job, with the same seeds, left results. */
export function notRepeated(plans: readonly Plan[], runs: readonly RunResult[]): string[] {
  // The runs are sorted, so the newest one stays.
  const newest = new Map(runs.map(({ cell, json }) => [`${cell} ${json.seed}`, json.startedAt]));
  return plans.flatMap(({ pending }) => {
    if (pending === undefined) return [];
    const { since } = pending;
    const old = pending.runs.filter(
      ({ id, seed }) => (newest.get(`${id} ${seed}`) ?? since) < since,
    );
    return old.length === 0
      ? []
      : `The job that began at ${since} has only older results for ${amount(old.length, 'run')}. Run it again.`;
  });
}

/** A running drill writes to its journal every second, except while it checks the history. */
export const silentMs = 120_000;

/** A run that was killed a moment ago looks the same. */
export const mayBeRunning = ({ json }: RunResult): boolean =>
  json.outcome === 'died' && Date.now() - Date.parse(json.startedAt) - json.durationMs < silentMs;

export const notEnded = ({ folder, cell, json }: RunResult): MissingRuns => ({
  plans: [planOf(cell, json.seed)],
  reason: `${folder} has no end yet. Merge again when it has.`,
});

const planOf = (id: string, seed: number): Plan => ({ schema: 1, seed, cells: [{ id, runs: 1 }] });

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import type { z } from 'zod';
import { DrillError, exitCode, explained } from '../../lib/errors.ts';
import { parseJson } from '../../lib/parse-json.ts';
import { matrixJson } from './matrix-json.ts';
import { type MatrixFinding, type MergeInputs, withPaths } from './merge-inputs.ts';
import { filesIn, ofRun } from './results.ts';

type Saved = z.infer<typeof matrixJson>;
export type EarlierResult = ReturnType<typeof readEarlier>[number];

/** The results of earlier commands in these folders. The one in `output` is replaced, unless that folder is named. */
export const readEarlier = (folders: readonly string[], output: string) =>
  filesIn(folders, ['matrix.json'])
    .filter((path) => dirname(path) !== output || folders.some((each) => resolve(each) === output))
    .flatMap((path) => {
      const saved = explained(
        () => matrixJson.parse(JSON.parse(readFileSync(path, 'utf8'))),
        (reason) => `Could not read ${path}: ${reason}`,
      );
      const inputs: MergeInputs = saved.inputs ?? {
        plans: [],
        unread: [],
        findings: findingsOf(saved, path),
      };
      const judged = saved.cells.flatMap(({ id: cell, runs }) =>
        runs.map(({ run, seed, folder }) => ({ run, cell, seed, folder })),
      );
      const {
        plans,
        unread: runs,
        findings,
      } = withPaths({ ...inputs, unread: [...judged, ...inputs.unread] }, (place) =>
        resolve(dirname(path), place),
      );
      const result = {
        path,
        isComparison: isComparison(saved),
        plans,
        runs,
        findings,
        isAddedTo: dirname(path) === output,
      };
      if (dirname(path) !== output || filesIn([output], ofRun).length === 0) return result;
      // The runs in `output` are read again, so its result adds only what came from elsewhere.
      const others = runs.filter(({ folder }) => !isIn(output, folder));
      const kept = findings.filter(
        ({ kind, id }) => kind !== 'folder' || !isIn(output, id) || existsSync(id),
      );
      if (inputs.hasOthers ?? others.length > 0) return { ...result, runs: others, findings: kept };
      // Only a folder that was named is missed if it has no results.
      const empty = kept.filter(({ kind }) => kind === 'folder');
      return empty.length > 0
        ? { ...result, plans: [], runs: [], findings: empty, isAddedTo: false }
        : [];
    });

export const isIn = (folder: string, path: string): boolean =>
  join(resolve(path), sep).startsWith(join(folder, sep));

/** Of a result without `inputs`: one of `drill run`, `drill compare` or an older drill. */
function findingsOf(saved: Saved, path: string): MatrixFinding[] {
  const { cells, headline, gaps } = saved;
  const missing = cells
    .filter(({ status }) => status === 'missing')
    .map(({ id, runs }): MatrixFinding => ({
      kind: 'cell',
      id,
      progress: runs.length,
      problems: [],
      gaps: [`${path} says that a run of ${id} is missing. Repeat it.`],
    }));
  const problems = regressionsOf(saved);
  if (problems === undefined) return missing;
  const runs = cells.flatMap((cell) => cell.runs);
  const comparison: MatrixFinding = {
    kind: 'comparison',
    // A resumed comparison keeps its first run.
    id: runs.toSorted((a, b) => a.startedAt.localeCompare(b.startedAt))[0]?.run ?? path,
    progress: runs.length,
    problems,
    // Older results have no `gaps`.
    gaps: gaps ?? (saved.exitCode === exitCode.inconclusive ? [headline] : []),
  };
  return [comparison, ...missing];
}

/** Undefined unless the result is that of a comparison. Results of 0.2 tell only by their wording. */
const regressionsOf = ({ regressions, headline, problems }: Saved): string[] | undefined =>
  regressions ??
  (headline.includes(' compared with ')
    ? problems.filter((problem) => problem.includes(' got worse in '))
    : undefined);

const isComparison = (saved: Saved): boolean => regressionsOf(saved) !== undefined;

/** Only its `matrix.json` tells what a comparison found, so no other result may replace it. */
export function refuseComparison(output: string, remedy: string): void {
  const path = join(output, 'matrix.json');
  const saved = matrixJson.safeParse(existsSync(path) && parseJson(readFileSync(path, 'utf8')));
  if (saved.success && isComparison(saved.data))
    throw new DrillError(`${output} has the result of a comparison. ${remedy}`);
}

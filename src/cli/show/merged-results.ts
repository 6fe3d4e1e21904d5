import { globSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseJson } from '../../lib/parse-json.ts';
import { matrixJson } from '../../report/matrix/matrix-json.ts';

/** The folders of the merged results in `folder` that link to this run, which may be anywhere. */
export const mergedResultsOf = (run: string, folder: string): string[] =>
  globSync('**/matrix.json', { cwd: folder })
    .map((path) => join(folder, path))
    .filter((path) => runsOf(path).includes(run))
    .map(dirname);

/** A damaged result names none; the list of runs says that it is damaged. */
function runsOf(path: string): string[] {
  const cells = matrixJson.safeParse(parseJson(readFileSync(path, 'utf8'))).data?.cells ?? [];
  return cells.flatMap(({ runs }) => runs.map(({ folder }) => resolve(dirname(path), folder)));
}

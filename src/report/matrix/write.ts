import { existsSync } from 'node:fs';
import { appendFile, mkdir } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { fromHere } from '../../lib/from-here.ts';
import { drillVersion } from '../../lib/version.ts';
import { writeWhole, type ReporterContext } from '../formats/reporter.ts';
import { layoutOf } from '../formats/terminal/layout.ts';
import { matrixAnnotations, matrixSummary, matrixJunit, matrixLines } from './formats.ts';
import { matrixJsonText, type SavedMatrix } from './matrix-json.ts';
import { renderMatrix } from './page.ts';
import type { RunResult } from './results.ts';

/** Writes the merged result to `folder`, the screen and GitHub, as far as `reporters` name them. */
export async function writeMatrix(
  matrix: SavedMatrix,
  folder: string,
  reporters: readonly string[],
  { screen, environment, verbose }: ReporterContext,
): Promise<void> {
  const folderOf = (run: RunResult): string => relative(folder, run.folder);
  const pageOf = ({ folder: place }: RunResult): string | undefined =>
    existsSync(join(place, 'report.html')) ? join(place, 'report.html') : undefined;
  const link = (run: RunResult): string | undefined =>
    pageOf(run) && `${folderOf(run).split('/').map(encodeURIComponent).join('/')}/report.html`;
  const files: Readonly<Record<string, [name: string, text: () => string]>> = {
    html: ['report.html', () => renderMatrix(matrix, drillVersion, link)],
    json: ['matrix.json', () => matrixJsonText(matrix, folderOf)],
    junit: ['junit.xml', () => matrixJunit(matrix)],
  };
  await mkdir(folder, { recursive: true });
  // `drill merge` reads what a comparison found from its JSON.
  for (const name of new Set([...reporters, ...(matrix.comparison ? ['json'] : [])])) {
    const [file, text] = files[name] ?? [];
    if (file !== undefined && text !== undefined) await writeWhole(join(folder, file), text());
  }
  if (reporters.includes('github') && environment['GITHUB_ACTIONS'] === 'true') {
    screen.write(matrixAnnotations(matrix));
    const path = environment['GITHUB_STEP_SUMMARY'];
    if (path) await appendFile(path, matrixSummary(matrix));
  }
  if (!reporters.includes('terminal')) return;
  const layout = layoutOf(screen, environment, verbose);
  const lines = matrixLines(matrix, layout, (run) => {
    const page = pageOf(run);
    return page && fromHere(page);
  });
  const report = reporters.includes('html')
    ? ['', `${layout.paint('dim', 'Report')}     ${fromHere(join(folder, 'report.html'))}`]
    : [];
  screen.write(`${[...lines, ...report].join('\n')}\n`);
}

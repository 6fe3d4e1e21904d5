import { z } from 'zod';
import { regressionsIn } from './comparison-text.ts';
import { type CellStatus, type Matrix, cellLook } from './matrix.ts';
import { mergeInputs, type MergeInputs } from './merge-inputs.ts';
import type { RunResult } from './results.ts';

export const matrixJson = z
  .object({
    schema: z.literal(1),
    headline: z.string(),
    exitCode: z.int(),
    isExpected: z.boolean().optional().describe('Only control runs failed, as they must'),
    problems: z.array(z.string()).describe('What failed the result beside the cells'),
    gaps: z.array(z.string()).optional().describe('What could not be judged beside the cells'),
    regressions: z
      .array(z.string())
      .optional()
      .describe('Only of `drill compare`: those of the problems that say what got worse'),
    cells: z.array(
      z.object({
        id: z.string().describe('Drill, changed parameters, size and etcd version'),
        status: z
          .enum(Object.keys(cellLook) as [CellStatus, ...CellStatus[]])
          .describe(
            '`accepted`: failed because of known bugs; `missing`: planned, but without a result',
          ),
        isExpected: z
          .boolean()
          .optional()
          .describe('Its runs are control runs, and failed as they must'),
        finding: z.string().describe('Why it did not pass, else what its first check found'),
        notes: z.array(z.string()),
        runs: z.array(
          z.object({
            run: z.string(),
            folder: z.string().describe('Relative to this file'),
            outcome: z.string(),
            startedAt: z.iso.datetime(),
            durationMs: z.number(),
            seed: z.int(),
            command: z.string(),
          }),
        ),
      }),
    ),
    inputs: mergeInputs
      .optional()
      .describe('Of `drill merge`: what a later merge needs beside the cells'),
  })
  .describe('The merged result of many runs of drill (`matrix.json`)');

export type SavedMatrix = Matrix & { readonly inputs?: MergeInputs };

export function matrixJsonText(matrix: SavedMatrix, folderOf: (run: RunResult) => string): string {
  const cells = matrix.cells.map((cell) => ({
    ...cell,
    runs: cell.runs.map((run) => ({ ...run.json, folder: folderOf(run) })),
  }));
  const regressions = matrix.comparison && regressionsIn(matrix.comparison);
  return `${JSON.stringify(matrixJson.parse({ ...matrix, schema: 1, regressions, cells }), null, 2)}\n`;
}

import { z } from 'zod';
import { planSchema } from '../../record/plan.ts';

const finding = z.object({
  kind: z.enum(['game-day', 'comparison', 'folder', 'cell']),
  id: z.string().describe('Of a folder: its path, relative to this file'),
  progress: z.int().describe('Of findings with one kind and id, the furthest counts'),
  problems: z.array(z.string()),
  gaps: z.array(z.string()),
  exitCode: z.int().optional().describe('Of a game day'),
  isStopped: z.boolean().optional().describe('A game day was stopped before anything failed'),
});
/** What a result says beside its runs. */
export type MatrixFinding = z.infer<typeof finding>;

const namedRun = z.object({
  run: z.string(),
  cell: z.string(),
  seed: z.int(),
  folder: z.string().describe('Relative to this file'),
});
export type NamedRun = z.infer<typeof namedRun>;

/** With these and the runs of its cells, a merged result stands for the folders that it was made from. */
export const mergeInputs = z.object({
  plans: z.array(planSchema),
  unread: z.array(namedRun).describe('Runs that had not ended, or whose folders were missing'),
  findings: z.array(finding),
  hasOthers: z.boolean().optional().describe('Whether it was made from other folders than its own'),
});
export type MergeInputs = z.infer<typeof mergeInputs>;

/** Gives all paths another base. */
export const withPaths = (inputs: MergeInputs, moved: (path: string) => string): MergeInputs => ({
  ...inputs,
  unread: inputs.unread.map((run) => ({ ...run, folder: moved(run.folder) })),
  findings: inputs.findings.map((each) =>
    each.kind === 'folder' ? { ...each, id: moved(each.id) } : each,
  ),
});

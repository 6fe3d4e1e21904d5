import type { AcceptedBug } from '../report/matrix/accepted.ts';
import { statusOf } from '../report/matrix/run-status.ts';
import { type RunResult, readResult } from '../report/matrix/results.ts';
import type { MatrixRequest } from './matrix-request.ts';
import type { PlannedRun } from './planned-runs.ts';
import type { Progress } from './progress.ts';
import { runCell } from '../run/run-cell.ts';

interface Course {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
  readonly interrupt: AbortSignal;
  readonly progress: Progress;
  /** They may leave a failed run inconclusive. */
  readonly bugs: readonly AcceptedBug[];
}

/** Performs a planned run. `--retry-inconclusive` says how often an inconclusive one is repeated. */
export async function attempt(
  run: PlannedRun,
  { options, launcher }: MatrixRequest,
  { folder, env, interrupt, progress, bugs }: Course,
): Promise<RunResult | undefined> {
  const words = ['run', ...launcher.wordsOf(run, folder)];
  for (let retries = options['retry-inconclusive'] ?? 0; ; retries--) {
    const finished = progress.started(run.settled.id);
    const end = await runCell(words, env, interrupt);
    const result = end.folder === undefined ? undefined : await readResult(end.folder);
    const isOpen = result !== undefined && statusOf(result.json, bugs) === 'inconclusive';
    const again = isOpen && retries > 0 && !interrupt.aborted;
    finished(result, end.output, again);
    if (!again) return result;
  }
}

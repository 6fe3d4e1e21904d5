import type { AcceptedBug } from '../../report/matrix/accepted.ts';
import { statusOf } from '../../report/matrix/run-status.ts';
import { type RunResult, readResult } from '../../report/matrix/results.ts';
import { changedSettings } from '../../run/cells.ts';
import { wordsFor } from '../command-line.ts';
import { type RunFlags, runFlags } from '../run-flags.ts';
import type { SettledRun } from '../settle-run.ts';
import type { PlannedRun } from './planned-runs.ts';
import type { Progress } from './progress.ts';
import { runCell } from '../../run/run-cell.ts';

interface Course {
  readonly folder: string;
  readonly settled: SettledRun;
  readonly env: NodeJS.ProcessEnv;
  readonly interrupt: AbortSignal;
  readonly progress: Progress;
  /** They may leave a failed run inconclusive. */
  readonly bugs: readonly AcceptedBug[];
}

/** Performs a planned run. `--retry-inconclusive` says how often an inconclusive one is repeated. */
export async function attempt(
  run: PlannedRun,
  flags: RunFlags,
  { folder, settled, env, interrupt, progress, bugs }: Course,
): Promise<RunResult | undefined> {
  const words = ['run', ...wordsOf(run, flags, { folder, settled })];
  for (let retries = flags['retry-inconclusive'] ?? 0; ; retries--) {
    const finished = progress.started(run.settled.id);
    const end = await runCell(words, env, interrupt);
    const result = end.folder === undefined ? undefined : await readResult(end.folder);
    const isOpen = result !== undefined && statusOf(result.json, bugs) === 'inconclusive';
    const again = isOpen && retries > 0 && !interrupt.aborted;
    finished(result, end.output, again);
    if (!again) return result;
  }
}

/** The words after `drill run` for a single run. They name all settings, so that its report does, too. */
export function wordsOf(
  { settled: { cell, etcd, later, fields }, seed }: PlannedRun,
  flags: RunFlags,
  { folder, settled }: Pick<Course, 'folder' | 'settled'>,
): string[] {
  // Added at the end, because a default would be left out here.
  const { timeout: _, ...others } = flags;
  const version = etcd.filter((each) => each !== undefined).join(',');
  const ownVersions = later.length > 0 || version === '';
  const words = wordsFor(runFlags, {
    ...others,
    drills: [cell.source],
    short: false,
    // A control would replace a default that was chosen with `--set`.
    set: changedSettings(cell, Object.keys(cell.control?.set ?? {})),
    members: [cell.members],
    cluster: [...fields],
    // A drill that chooses its own versions reports that this one was ignored.
    etcd: ownVersions ? flags.etcd.slice(0, 1) : [version],
    seed,
  });
  const reporters = ['html', 'json', 'junit', ...(flags.verbose ? ['terminal'] : [])];
  return [
    ...words,
    ...reporters.flatMap((name) => ['--reporter', name]),
    ...(flags.verbose ? ['--verbose'] : []),
    '--timeout',
    `${settled.timeoutMs}ms`,
    '--output',
    folder,
  ];
}

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DrillError } from '../lib/errors.ts';
import { listed } from '../lib/listed.ts';
import type { RunJson } from '../report/formats/run-json.ts';
import { readResult } from '../report/matrix/results.ts';
import { runCell } from '../run/run-cell.ts';
import { runName } from '../run/run-name.ts';
import { type Found, scenarioFile } from './scenario-file.ts';

/** Inconclusive replays of one sequence, besides one for each that counts. */
const mostUnclear = 10;

export interface Replays {
  readonly runs: number;
  /** Stops after this number of failures. */
  readonly enough: number;
  readonly workers: number;
  readonly folder: string;
  readonly interrupt: AbortSignal;
  readonly onEnd: (replay: RunJson) => void;
  /** A sequence is given up after this many inconclusive replays. */
  readonly onUnclear: (replays: number) => void;
}

/** Repeats a sequence until one of the same checks has failed `enough` times, at most `runs` times. */
export async function replayUntilFailed(wanted: Found, replays: Replays): Promise<Found> {
  const { folder, interrupt } = replays;
  const file = join(folder, `${runName('try')}.mts`);
  writeFileSync(file, scenarioFile({ ...wanted, runs: 0, failures: 0 }));
  const words = ['run', file, ...wanted.flags, '--output', folder, '--reporter', 'json'];
  const seen = new Set<string>();
  const once = async (): Promise<boolean | undefined> => {
    const { folder: place, output: printed } = await runCell(words, process.env, interrupt);
    const result = place === undefined ? undefined : await readResult(place);
    if (result === undefined && !interrupt.aborted)
      throw new DrillError(`A replay did not start:\n${printed}`);
    if (result) replays.onEnd(result.json);
    for (const name of failedAmong(result?.json.verdicts ?? [], wanted.checks)) seen.add(name);
    return result && hasFailed(result.json, wanted.checks);
  };
  const counts = await countFailures(once, replays);
  return { ...wanted, ...counts, checks: wanted.checks.filter((name) => seen.has(name)) };
}

export const failedAmong = (verdicts: RunJson['verdicts'], checks: readonly string[]): string[] =>
  checks.filter((name) =>
    verdicts.some(({ assertion, status }) => assertion === name && status === 'violated'),
  );

/** Gives up on a sequence whose replays are mostly inconclusive: its actions may depend on those that were left out. */
export async function countFailures(
  once: () => Promise<boolean | undefined>,
  { runs, enough, workers, interrupt, onUnclear }: Omit<Replays, 'folder' | 'onEnd'>,
): Promise<Pick<Found, 'runs' | 'failures'>> {
  const ends: boolean[] = [];
  let unclear = 0;
  const failures = () => ends.filter(Boolean).length;
  const isOpen = () => ends.length < runs && failures() < enough && !interrupt.aborted;
  while (isOpen() && unclear <= runs + mostUnclear) {
    const found = await Promise.all(
      Array.from({ length: Math.min(workers, runs - ends.length) }, once),
    );
    ends.push(...found.filter((end) => end !== undefined));
    unclear += found.filter((end) => end === undefined).length;
  }
  if (isOpen()) onUnclear(unclear);
  return { runs: ends.length, failures: failures() };
}

/** Whether one of the same checks failed; undefined if the run cannot tell. */
export function hasFailed(
  { outcome, reasons, verdicts }: Pick<RunJson, 'outcome' | 'reasons' | 'verdicts'>,
  checks: readonly string[],
): boolean | undefined {
  const wanted = verdicts.filter(({ assertion }) => checks.includes(assertion));
  if (outcome === 'held' && wanted.length === 0)
    throw new DrillError(
      `Replays have only the checks and the load of \`chaos\`, so they cannot fail ${listed(checks)}. Shorten the sequence in your scenario by hand.`,
    );
  const failed = failedAmong(verdicts, checks).length > 0;
  // Another check may have failed.
  if (!failed && wanted.some(({ status }) => status === 'inconclusive')) return undefined;
  // Actions that are not possible in this sequence break nothing.
  const isIdle =
    outcome === 'inconclusive' &&
    reasons.length === 0 &&
    verdicts.every(
      ({ assertion, status }) => status !== 'inconclusive' || assertion === 'triggered',
    );
  return failed || isIdle || outcome === 'held' || outcome === 'violated' ? failed : undefined;
}

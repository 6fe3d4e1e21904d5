import { writeFileSync } from 'node:fs';
import type { Sequence } from '../record/sequence.ts';
import { timesWithin } from './draw.ts';
import type { failedRun } from './failed-run.ts';
import { endsOf, smaller } from './reduce.ts';
import { type Replays, replayUntilFailed } from './replay.ts';
import { type Found, scenarioFile } from './scenario-file.ts';

export interface ShrinkOptions extends Omit<Replays, 'runs' | 'enough'> {
  /** Gets the smallest sequence so far as a scenario, so that it is there whatever happens later. */
  readonly file: string;
  readonly onTried: (result: Found) => void;
}

export type Shrunk =
  | { readonly kind: 'found'; readonly smallest: Found }
  /** `runs`: the replays that had a verdict. */
  | { readonly kind: 'not-reproduced'; readonly runs: number };

/** Short sequences are repeated within a replay, because it takes time to start a cluster. */
const replayMs = 30_000;
/** For what happened last before the failure, and for everything. */
const endRuns = 4;
const allRuns = 10;
const mostRuns = 12;
const lastRuns = 5;
/** Accepted risk of discarding a sequence that still fails at the same rate. */
const missed = 0.1;

/** Searches for the smallest part of a failed run's sequence that still fails one of its checks. */
export async function shrink(
  { begun, ...failed }: ReturnType<typeof failedRun>,
  { file, onTried, ...replays }: ShrinkOptions,
): Promise<Shrunk> {
  const { interrupt } = replays;
  const replay = async (sequence: Sequence, runs: number, enough = 1): Promise<Found> => {
    const wanted = { ...failed, sequence, times: timesWithin(replayMs, sequence) };
    const result = await replayUntilFailed(wanted, { ...replays, runs, enough });
    onTried(result);
    return result;
  };
  const keep = (found: Found): Found => {
    writeFileSync(file, scenarioFile(found));
    return found;
  };
  const tried = new Set<string>();
  const reduce = async (best: Found): Promise<Found> => {
    tried.add(JSON.stringify(best.sequence));
    for (const sequence of smaller(best.sequence)) {
      if (interrupt.aborted) break;
      const key = JSON.stringify(sequence);
      if (tried.has(key)) continue;
      tried.add(key);
      const result = await replay(sequence, runsFor(best));
      if (result.failures > 0) return reduce(keep(result));
    }
    return best;
  };

  let runs = 0;
  for (const sequence of endsOf(begun)) {
    const result = await replay(sequence, sequence.length < begun.length ? endRuns : allRuns);
    if (result.failures > 0) {
      const best = await reduce(keep(result));
      const last = await replay(best.sequence, lastRuns, lastRuns);
      return { kind: 'found', smallest: keep(withLast(best, last)) };
    }
    runs += result.runs;
    if (interrupt.aborted) break;
  }
  return { kind: 'not-reproduced', runs };
}

/** How many runs without a failure show that a sequence fails less often than `best`. */
function runsFor({ runs, failures }: Found): number {
  const share = (failures + 1) / (runs + 2);
  return Math.min(mostRuns, Math.ceil(Math.log(missed) / Math.log(1 - share)));
}

/**
 * How often the smallest sequence fails. So far it was repeated only until it failed, so the last runs say more, unless
 * none of them failed: then the earlier failures are all that is known.
 */
export const withLast = (best: Found, last: Found): Found =>
  last.failures > 0
    ? { ...last, checks: [...new Set([...best.checks, ...last.checks])] }
    : { ...best, runs: best.runs + last.runs };

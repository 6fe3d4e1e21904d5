import { readMeasured } from '../run/measured.ts';
import { DrillError } from '../lib/errors.ts';
import { seedOf } from '../record/plan.ts';
import type { SettledCell, SettledRun } from '../run/settled-run.ts';

export interface PlannedRun {
  readonly settled: SettledCell;
  readonly seed: number;
  /** How long the drill took with `--short`, to split the work evenly. */
  readonly seconds: number;
  /** Which part of `--shard` it belongs to, from 1. */
  readonly shard: number;
}

/**
 * Every run of every shard. An interrupted command has seen most cells, because repetitions come last. Every other
 * one is in reverse order (A B B A), so that a machine that gets slower treats all cells alike.
 */
export function plannedRuns(
  { cells, seed }: SettledRun,
  repeat: number,
  shards: number,
): PlannedRun[] {
  const measured = readMeasured();
  const known = [...measured.values()].map(({ seconds }) => seconds).toSorted((a, b) => a - b);
  const usual = known[Math.floor(known.length / 2)] ?? 0;
  const runs = Array.from({ length: repeat }, (_, repetition) =>
    (repetition % 2 === 0 ? cells : cells.toReversed()).map((settled) => ({
      settled,
      seed: seedOf(seed, repetition),
      seconds: measured.get(settled.cell.drill)?.seconds ?? usual,
    })),
  ).flat();
  return split(runs, shards);
}

/** Gives the longest run that is left to the shard with the least work. */
function split(runs: readonly Omit<PlannedRun, 'shard'>[], shards: number): PlannedRun[] {
  const work = Array.from({ length: shards }, () => 0);
  const shardOf = new Map<object, number>();
  for (const run of runs.toSorted((one, other) => other.seconds - one.seconds)) {
    const least = work.indexOf(Math.min(...work));
    work[least] = (work[least] ?? 0) + run.seconds;
    shardOf.set(run, least + 1);
  }
  return runs.map((run) => ({ ...run, shard: shardOf.get(run) ?? 1 }));
}

/** Reads `--shard 2/4`. */
export function readShard(text = '1/1'): { readonly shard: number; readonly shards: number } {
  const [, shard = 0, shards = 0] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number);
  if (shard >= 1 && shard <= shards) return { shard, shards };
  throw new DrillError(
    `\`--shard ${text}\`: expected the part and the number of parts, for example 2/4.`,
  );
}

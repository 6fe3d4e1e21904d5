import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { explained } from '../lib/errors.ts';
import { readText, sizeLimits } from '../lib/read-text.ts';

/**
 * `plan.json`: what a command with several runs intends to do, written before the first one starts. Every shard
 * lists the cells of all shards, so that `drill merge` notices a result that is missing.
 */
export const planSchema = z.object({
  schema: z.literal(1),
  /** Of the first run of each cell. Every further run has the next one. */
  seed: z.int(),
  cells: z.array(
    z.object({
      id: z.string(),
      runs: z.int().min(1),
      /** Of the scenario file, its imports, the alert rules and the binaries in `dir:…`, if the cell has any. */
      digest: z.string().optional(),
    }),
  ),
  /** Only `matrix.json` tells what a comparison found. */
  isComparison: z.boolean().optional(),
  /** What the last command in this folder, which may be one shard, had to run, and when it began. */
  pending: z
    .object({ since: z.iso.datetime(), runs: z.array(z.object({ id: z.string(), seed: z.int() })) })
    .optional(),
});
export type Plan = z.infer<typeof planSchema>;

export const planFile = 'plan.json';

/** The plan in a folder, if it has one. Throws a `DrillError` if it cannot be read. */
export function readPlan(folder: string): Plan | undefined {
  const path = join(folder, planFile);
  if (!existsSync(path)) return undefined;
  return explained(
    () => planSchema.parse(JSON.parse(readText(path, sizeLimits.recorded))),
    (reason) => `Could not read the plan ${path}: ${reason}`,
  );
}

/** The planned runs of each cell by their seeds, so that an older result cannot take the place of a missing one. */
export type PlannedSeeds = ReadonlyMap<string, ReadonlySet<number>>;

export const seedOf = (first: number, repetition: number): number => (first + repetition) % 2 ** 31;

export function plannedSeeds(plans: readonly Plan[]): PlannedSeeds {
  const seeds = new Map<string, Set<number>>();
  for (const { seed, cells } of plans)
    for (const { id, runs } of cells) {
      const own = seeds.get(id) ?? new Set();
      for (let repetition = 0; repetition < runs; repetition++) own.add(seedOf(seed, repetition));
      seeds.set(id, own);
    }
  return seeds;
}

import { readFileSync, writeFileSync } from 'node:fs';
import { z } from 'zod';
import { type MeasuredRun, measuredFile, readMeasured } from '../../src/run/measured.ts';
import { formatted } from './format.ts';

/** The parts of `run.json` that are needed here. */
const shortRun = z.object({
  drill: z.string(),
  command: z.string(),
  outcome: z.string(),
  durationMs: z.number(),
  faults: z.array(z.object({ name: z.string() })),
  spec: z.object({ disks: z.object({ data: z.number().optional(), wal: z.number().optional() }) }),
  versions: z.object({ etcd: z.string() }),
});

/**
 * `npm run docs:measure <run.json …>`: saves the duration and the faults of runs with `--short` for the table of
 * drills. Only runs that passed count.
 */
const measured = new Map(readMeasured());
for (const path of process.argv.slice(2)) {
  const run = shortRun.parse(JSON.parse(readFileSync(path, 'utf8')));
  // Regression drills have only one length.
  const isShort = run.command.includes(' --short') || run.drill.startsWith('regression/');
  const short = isShort && !run.command.includes(' --control');
  if (!short || run.outcome !== 'held') {
    console.error(`${path}: skipped, because it is not a passed run with --short (${run.command})`);
    continue;
  }
  measured.set(run.drill, rowOf(run));
}
const sorted = [...measured].toSorted(([one], [other]) => one.localeCompare(other));
const text = JSON.stringify(Object.fromEntries(sorted));
writeFileSync(measuredFile, await formatted('measured.json', text));

function rowOf({ durationMs, faults, spec, versions }: z.infer<typeof shortRun>): MeasuredRun {
  const { data, wal } = spec.disks;
  return {
    seconds: Math.round(durationMs / 1000),
    faults: [...new Set(faults.map(({ name }) => name))].toSorted(),
    etcd: versions.etcd,
    ownDisks: data !== undefined || wal !== undefined,
  };
}

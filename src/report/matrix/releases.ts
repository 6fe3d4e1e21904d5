import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import semver from 'semver';
import { z } from 'zod';
import { explained } from '../../lib/errors.ts';
import { figureKinds, figuresOf } from './figures.ts';
import { isConclusive, type RunResult } from './results.ts';

/** A line of the file that `--history` keeps: the figures of one run. */
const recordedFigures = z.object({
  schema: z.literal(1),
  run: z.string(),
  startedAt: z.iso.datetime(),
  cell: z.string(),
  /** Versions of the members. */
  etcd: z.string(),
  machine: z.string(),
  outcome: z.string(),
  figures: z.record(z.string(), z.number()),
});
export type RecordedFigures = Readonly<z.infer<typeof recordedFigures>>;

export interface KeptFigures {
  readonly releases: readonly RecordedFigures[];
  /** A sentence for each damaged line, which stays in the file. */
  readonly notices: readonly string[];
}

/** Appends the runs that the file does not have yet, and returns all. Creates the file if needed. */
export const keepFigures = (path: string, runs: readonly RunResult[]): KeptFigures =>
  explained(
    () => {
      const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
      const lines = text.split('\n').map((line) => (line === '' ? undefined : figuresIn(line)));
      const before = lines.flatMap((line) => line ?? []);
      const known = new Set(before.map(({ run }) => run));
      const added = runs.filter(({ json }) => !known.has(json.run)).flatMap(recorded);
      // A line that was cut off has no end.
      const end = text === '' || text.endsWith('\n') ? '' : '\n';
      if (added.length > 0)
        appendFileSync(
          path,
          `${end}${added.map((entry) => `${JSON.stringify(entry)}\n`).join('')}`,
        );
      return {
        releases: [...before, ...added],
        notices: lines.flatMap((line, index) =>
          line === null
            ? [`Line ${index + 1} of ${path} is damaged, and its figures are left out. Delete it.`]
            : [],
        ),
      };
    },
    (reason) => `Could not keep the figures in ${path}: ${reason}`,
  );

/** Null if the line is damaged. */
function figuresIn(line: string): RecordedFigures | null {
  try {
    return recordedFigures.parse(JSON.parse(line));
  } catch {
    return null;
  }
}

function recorded({ cell: id, json }: RunResult): RecordedFigures[] {
  const { run, startedAt, outcome, versions, machine = 'unknown' } = json;
  if (!isConclusive(json)) return [];
  // A lower bound would make a slower release look the same.
  const exact = figureKinds.filter(({ isAtLeast }) => !isAtLeast?.(json));
  const figures = figuresOf(json, exact);
  // Its hosts, timeouts and load are not those of the clusters that drill starts.
  const cell = versions.etcdSource === 'running cluster' ? `${id} external` : id;
  return [{ schema: 1, run, startedAt, cell, etcd: versions.etcd, machine, outcome, figures }];
}

/** Oldest release first. Mixed versions count as the oldest of them. */
export const byRelease = (one: RecordedFigures, other: RecordedFigures): number =>
  semver.compare(releaseOf(one), releaseOf(other)) || one.startedAt.localeCompare(other.startedAt);

const releaseOf = ({ etcd }: RecordedFigures): string => etcd.split(', ')[0] ?? '0.0.0';

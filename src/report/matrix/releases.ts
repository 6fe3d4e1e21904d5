import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import semver from 'semver';
import { z } from 'zod';
import { explained } from '../../lib/errors.ts';
import type { RunJson } from '../formats/run-json.ts';
import { figureKinds, figuresOf } from './figures.ts';
import { flagIn, isConclusive, type RunResult } from './results.ts';

/** A line of the file that `--history` keeps: the figures of one run. */
const recordedFigures = z.object({
  schema: z.literal(1),
  run: z.string(),
  startedAt: z.iso.datetime(),
  cell: z.string(),
  /** Of an external cluster: the name of its series, and the ids of its members. */
  cluster: z.object({ name: z.string(), members: z.array(z.string()) }).optional(),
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

/** Of every line, also one that was cut off. */
const start = '{"schema":1,"run"';

/** Appends the runs that the file does not have yet, and returns all. Creates the file if needed. */
export const keepFigures = (path: string, runs: readonly RunResult[]): KeptFigures =>
  explained(
    () => {
      const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
      const lines = text.split('\n').map((line) => (line === '' ? undefined : figuresIn(line)));
      const before = lines.flatMap((line) => line ?? []);
      if (before.length === 0 && !start.startsWith(text.trim().slice(0, start.length)))
        throw new Error(
          'it has other content. Name a new file, or one that `--history` has written',
        );
      const known = new Set(before.map(({ run }) => run));
      const releases = [...before];
      for (const run of runs)
        if (!known.has(run.json.run)) releases.push(...recorded(run, releases));
      const added = releases.slice(before.length);
      // A line that was cut off has no end.
      const end = text === '' || text.endsWith('\n') ? '' : '\n';
      if (added.length > 0)
        appendFileSync(
          path,
          `${end}${added.map((entry) => `${JSON.stringify(entry)}\n`).join('')}`,
        );
      return {
        releases,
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

function recorded(
  { cell, json }: RunResult,
  earlier: readonly RecordedFigures[],
): RecordedFigures[] {
  const { run, startedAt, outcome, versions, machine = 'unknown' } = json;
  if (!isConclusive(json)) return [];
  // A lower bound would make a slower release look the same.
  const exact = figureKinds.filter(({ isAtLeast }) => !isAtLeast?.(json));
  const figures = figuresOf(json, exact);
  const entry: RecordedFigures = {
    schema: 1,
    run,
    startedAt,
    cell,
    etcd: versions.etcd,
    machine,
    outcome,
    figures,
  };
  if (versions.etcdSource !== 'running cluster') return [entry];
  // Its hosts, timeouts and load are not those of the clusters that drill starts.
  return [{ ...entry, cell: `${cell} external`, cluster: clusterOf(json, earlier) }];
}

/** Files of different clusters may have one name, so a cluster is known by any member that an earlier run saw. */
function clusterOf(json: RunJson, earlier: readonly RecordedFigures[]): RecordedFigures['cluster'] {
  const members = json.members.map(({ id }) => id);
  const same = earlier.find(({ cluster }) => cluster?.members.some((id) => members.includes(id)));
  const file = flagIn(json.command, 'on')?.replace(' --on ', '');
  return { name: same?.cluster?.name ?? `${file}, member ${members[0]}`, members };
}

/** Oldest release first. Mixed versions count as the oldest of them. */
export const byRelease = (one: RecordedFigures, other: RecordedFigures): number =>
  semver.compare(releaseOf(one), releaseOf(other)) || one.startedAt.localeCompare(other.startedAt);

const releaseOf = ({ etcd }: RecordedFigures): string => etcd.split(', ')[0] ?? '0.0.0';

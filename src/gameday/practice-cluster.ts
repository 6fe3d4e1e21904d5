import { join } from 'node:path';
import { labels } from '../docker/engine.ts';
import { advice } from '../lib/advice.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { type CellEnd, runCell } from '../run/run-cell.ts';
import type { Plan } from './plan.ts';

type Practice = Exclude<Plan['cluster'], string>;

/** Starts a cluster for one game day, and returns its cluster file. Once it has told the name, the caller removes it. */
export async function startPractice(
  { members, etcd }: Practice,
  folder: string,
  signal: AbortSignal,
  onStarted: (name: string) => void,
): Promise<string> {
  const perform = async (...words: string[]): Promise<CellEnd> => {
    const end = await runCell(words, process.env, signal);
    const { code, output } = end;
    if (code === 0) return end;
    throw new DrillError(
      `Cannot start a cluster for the game day: ${output.trim() || `exit code ${code}.`}`,
      code === exitCode.notRemoved ? code : undefined,
    );
  };
  const version = etcd === undefined ? [] : ['--etcd', etcd];
  const { cluster: name = '' } = await perform(
    'up',
    '--disks',
    '--members',
    String(members),
    ...version,
  );
  onStarted(name);
  const path = join(folder, 'cluster.yaml');
  await perform('attach', '--label', `${labels.run}=${name}`, '--save', path);
  return path;
}

/** Returns what to do if the cluster is left. */
export async function removePractice(name: string): Promise<string | undefined> {
  const { code, output } = await runCell(['down', name], process.env, new AbortController().signal);
  if (code === 0) return undefined;
  return `The cluster ${name} is left: remove it with ${advice`down ${name}`}. ${output.trim()}`;
}

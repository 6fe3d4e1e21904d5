import { join } from 'node:path';
import { labels } from '../docker/engine.ts';
import { advice } from '../lib/advice.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { runCell } from '../run/run-cell.ts';
import type { Plan } from './plan.ts';

type Practice = Exclude<Plan['cluster'], string>;

/** A cluster that exists only for a game day. */
export interface PracticeCluster extends AsyncDisposable {
  /** Its cluster file. */
  readonly path: string;
}

/** Starts a cluster with a disk for each member. */
export async function startPractice(
  { members, etcd }: Practice,
  folder: string,
  signal: AbortSignal,
  print: (line: string) => void,
): Promise<PracticeCluster> {
  const perform = async (...words: string[]): Promise<string> => {
    const { code, output } = await runCell(words, process.env, signal);
    if (code === 0) return output;
    throw new DrillError(`Cannot start a cluster for the game day: ${output.trim()}`);
  };
  const version = etcd === undefined ? [] : ['--etcd', etcd];
  const printed = await perform('up', '--disks', '--members', String(members), ...version);
  const name = /down (\S+)/.exec(printed)?.[1] ?? '';
  const path = join(folder, 'cluster.yaml');
  try {
    await perform('attach', '--label', `${labels.run}=${name}`, '--save', path);
  } catch (error) {
    await removePractice(name).catch((left: unknown) => print(messageOf(left)));
    throw error;
  }
  return { path, [Symbol.asyncDispose]: () => removePractice(name) };
}

/** Exported for its test. */
export async function removePractice(name: string): Promise<void> {
  const { code, output } = await runCell(['down', name], process.env, new AbortController().signal);
  if (code === 0) return;
  throw new DrillError(
    `The cluster ${name} is left: remove it with ${advice`down ${name}`}. ${output.trim()}`,
    exitCode.notRemoved,
  );
}

import { existsSync, globSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { startDrill } from '../../test/fixtures/drill.ts';
import { type Injected, injectable } from './one-cause.ts';

export interface PlannedRun {
  readonly cause: Injected;
  readonly target: 'leader' | 'follower';
  readonly etcd: string;
  readonly seed: number;
  /** It contains the folder of the run. */
  readonly output: string;
}

const versions = ['go:3.7.5', 'deb:bookworm', 'deb:trixie'];

/** Each round has every cause once. After six rounds, each has met every version on a leader and on a follower. */
export const planRuns = (count: number, firstSeed: number, folder: string): PlannedRun[] =>
  Array.from({ length: count }, (_, index) => {
    const place = index % injectable.length;
    const turn = place + Math.floor(index / injectable.length);
    const cause = injectable[place] ?? 'none';
    return {
      cause,
      target: turn % 2 === 0 ? 'leader' : 'follower',
      etcd: versions[turn % versions.length] ?? '',
      seed: firstSeed + index,
      output: join(folder, `${String(index + 1).padStart(3, '0')}-${cause}`),
    };
  });

/** The folder of the run, once its cause has been injected and is over. */
export function recordedFolder({ output }: PlannedRun): string | undefined {
  const [journal] = existsSync(output) ? globSync('*/journal.jsonl', { cwd: output }) : [];
  if (journal === undefined) return undefined;
  const isComplete = readFileSync(join(output, journal), 'utf8').includes('"name":"caused"');
  return isComplete ? join(output, dirname(journal)) : undefined;
}

/** Performs the run, and returns what drill printed. `onOver` is called when only its containers are left to remove. */
export async function record(run: PlannedRun, onOver: () => void): Promise<string> {
  const { cause, target, etcd, seed, output } = run;
  rmSync(output, { recursive: true, force: true });
  await using started = startDrill([
    'run',
    join(import.meta.dirname, 'one-cause.ts'),
    `--set=cause=${cause}`,
    `--set=target=${target}`,
    `--etcd=${etcd}`,
    `--seed=${seed}`,
    `--output=${output}`,
    '--reporter=terminal',
    '--timeout=2m',
  ]);
  while (started.running() && recordedFolder(run) === undefined) await pause(100);
  // The final state does not matter here, and reading it from a broken cluster takes 20 s.
  if (started.running()) started.signal('SIGINT');
  onOver();
  const { stdout, stderr } = await started.ended;
  return `${stdout}\n${stderr}`;
}

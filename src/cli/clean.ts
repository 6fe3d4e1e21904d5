import { detachStrayDisks } from '../cluster/started/detach-disks.ts';
import { type RunOnEngine, listRuns } from '../cluster/started/list-runs.ts';
import { removeProbes } from '../cluster/started/remove-probes.ts';
import { type Removed, removeRun } from '../cluster/started/remove-run.ts';
import { connectEngine } from '../docker/connect-engine.ts';
import { command } from './command.ts';
import { findRun } from './find-run.ts';
import { advice } from '../lib/advice.ts';
import { say } from './screen.ts';
import { flag } from './flag.ts';

export default command({
  flags: {
    runs: flag.arguments('RUN', 'Remove these runs, even if they are still running'),
    all: flag.switch('Also remove live and kept runs; ignored if RUN is given'),
  },
  examples: {
    clean: 'Remove crashed runs, and list the others',
    'clean partition-20261123-055214-1a2b': 'Remove a cluster that `--keep` left running',
  },
  run: async ({ runs: names, all }) => {
    const engine = await connectEngine({ env: process.env });
    const runs = await listRuns(engine);
    const chosen = choose(runs, names, all);
    for (const { run } of chosen) say(...removedLines(run, await removeRun(engine, run)));
    say(...runs.filter((run) => !chosen.includes(run)).map(skippedLine));
    // Names limit what is removed, and these disks and containers belong to other runs.
    if (names.length > 0) return;
    const isGone = async (owner: string): Promise<boolean> =>
      (await listRuns(engine)).every(({ run }) => run !== owner);
    const disks = await detachStrayDisks(engine, isGone);
    const probes = await removeProbes(engine);
    say(...disks.map((device) => `removed loop device ${device}`));
    say(...probes.map((name) => `removed container ${name}`));
    if (runs.length + disks.length + probes.length === 0) say('nothing to clean');
  },
});

/** The named runs, even with `all`; without either, only crashed runs. */
export function choose(
  runs: readonly RunOnEngine[],
  names: readonly string[],
  all: boolean,
): readonly RunOnEngine[] {
  if (names.length > 0) return names.map((name) => findRun(runs, name));
  return all ? runs : runs.filter(({ state }) => state === 'dead');
}

const removedLines = (run: string, removed: Removed): string[] => [
  `removed ${run}:`,
  ...removed.containers.map((name) => `  container ${name}`),
  ...removed.volumes.map((name) => `  volume ${name}`),
  ...removed.networks.map((name) => `  network ${name}`),
  ...removed.loopDevices.map((name) => `  loop device ${name}`),
];

export function skippedLine({ run, state }: RunOnEngine): string {
  return state === 'silent'
    ? `skipped ${run}: it does not answer, but may be alive; remove it with ${advice`clean ${run}`}`
    : `skipped ${run}: it is ${state}`;
}

import type { PlannedRun } from '../matrix/planned-runs.ts';
import { flagIn } from '../report/matrix/results.ts';
import { changedSettings } from '../run/cells.ts';
import type { SettledRun } from '../run/settled-run.ts';
import { commandLine, wordsFor } from './command-line.ts';
import { guestFlags, type RunFlags, runFlags } from './run-flags.ts';

/** The words after `drill run` for a single run. They name all settings, so that its report does, too. */
export function wordsOf(
  { settled: { cell, etcd, later, fields }, seed }: PlannedRun,
  flags: RunFlags,
  { folder, settled }: { readonly folder: string; readonly settled: SettledRun },
): string[] {
  // Added at the end, because a default would be left out here.
  const { timeout: _, ...others } = flags;
  const version = etcd.filter((each) => each !== undefined).join(',');
  const ownVersions = later.length > 0 || version === '';
  const words = wordsFor(runFlags, {
    ...others,
    drills: [cell.source],
    short: false,
    // A control would replace a default that was chosen with `--set`.
    set: changedSettings(cell, Object.keys(cell.control?.set ?? {})),
    members: [cell.members],
    cluster: [...fields],
    // A drill that chooses its own versions reports that this one was ignored.
    etcd: ownVersions ? flags.etcd.slice(0, 1) : [version],
    seed,
  });
  const reporters = ['html', 'json', 'junit', ...(flags.verbose ? ['terminal'] : [])];
  return [
    ...words,
    ...reporters.flatMap((name) => ['--reporter', name]),
    ...(flags.verbose ? ['--verbose'] : []),
    '--timeout',
    `${settled.timeoutMs}ms`,
    '--output',
    folder,
  ];
}

const mayDiffer = new Set([
  // They choose the cell and the seed.
  ...'set short control power-cuts members etcd cluster tls auth kubernetes seed'.split(' '),
  // They do not change what is tested.
  ...'publish subnet keep-data timeout prometheus'.split(' '),
  ...Object.keys(guestFlags),
]);

/** The first flag that changes what is tested, and that a recorded command has with another value. */
export function changedFlag(command: string, flags: RunFlags): string | undefined {
  const now = commandLine('run', runFlags, flags);
  return Object.keys(runFlags)
    .filter((name) => !mayDiffer.has(name))
    .find((name) => flagIn(command, name) !== flagIn(now, name));
}

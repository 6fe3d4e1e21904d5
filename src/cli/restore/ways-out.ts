import { fromHere } from '../../lib/from-here.ts';
import type { Plan } from '../../repair/restore/state.ts';
import { commandLine } from '../command-line.ts';
import { type GivenFlags, restoreFlags } from './restore-flags.ts';

// Whole commands for a restore that has begun, with what the present one says about the cluster.

export function undoCommand(flags: GivenFlags, { id }: Plan, yes = true): string {
  const { on, output, 'old-cluster-stopped': isStopped, 'operator-paused': isPaused } = flags;
  const shared = {
    ...(on && { on }),
    ...(output && { output }),
    'old-cluster-stopped': isStopped,
    'operator-paused': isPaused,
  };
  return commandLine('restore', restoreFlags, { ...shared, undo: true, id, yes });
}

/** Never with `--abandon`, which would begin once more. */
export const goOnCommand = (flags: GivenFlags, { backup }: Plan): string =>
  commandLine('restore', restoreFlags, {
    ...flags,
    file: fromHere(backup.path),
    abandon: false,
    'break-lock': false,
  });

export const waysOut = (flags: GivenFlags, plan: Plan, canGoOn: boolean): string[] => [
  ...(canGoOn ? ['To go on with it:', `  ${goOnCommand(flags, plan)}`] : []),
  'To undo it, which drops every write since, first read the plan:',
  `  ${undoCommand(flags, plan, false)}`,
  'To leave it, and begin a new restore:',
  `  ${commandLine('restore', restoreFlags, { ...flags, abandon: true })}`,
];

import { basename, dirname, join, resolve } from 'node:path';
import { standardInput } from '../../backup/packed/snapshot-source.ts';
import { readClusterFile } from '../../cluster/external/cluster-file.ts';
import { printSteps } from '../../docker/setup/print-steps.ts';
import { DrillError } from '../../lib/errors.ts';
import type { Access } from '../../repair/restore/shared-steps.ts';
import { type Survey, surveyCluster } from '../../repair/restore/survey.ts';
import { program } from '../screen.ts';
import { isWritable } from '../writable-folder.ts';
import type { GivenFlags } from './restore-flags.ts';

/** Looks at the cluster of `--on`. */
export async function openCluster(
  { on: file, 'operator-paused': isOperatorPaused }: GivenFlags,
  opened: AsyncDisposableStack,
): Promise<Survey> {
  if (file === undefined)
    throw new DrillError(
      'Name the cluster with `--on FILE`: `drill attach --save FILE` writes it, also while members are down. If drill cannot reach the hosts, use `--script`, or `--member` on each host.',
    );
  return surveyCluster(await readClusterFile(file, process.env), {
    opened,
    announce: printSteps(process.stderr),
    isOperatorPaused,
  });
}

const savedIn = 'before-restore';

/** What the cluster has now is saved beside the backups, or with the reports if that folder is not writable. */
export function accessOf({ on, output = 'reports' }: GivenFlags, backups: string): Access {
  const folder =
    backups !== dirname(standardInput) && isWritable(backups) ? backups : resolve(output);
  return {
    file: on && resolve(on),
    program: program(),
    saveTo: basename(folder) === savedIn ? folder : join(folder, savedIn),
  };
}

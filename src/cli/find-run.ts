import { statSync } from 'node:fs';
import type { RunOnEngine } from '../cluster/pods/list-runs.ts';
import { DrillError } from '../lib/errors.ts';
import { nearest } from '../lib/parameters.ts';

/** Whether `--on` names a cluster file instead of a run. `drill attach --save` accepts any name. */
export const isClusterFile = (on: string): boolean =>
  /\.ya?ml$/.test(on) || statSync(on, { throwIfNoEntry: false })?.isDirectory() === false;

/** The run of this name; for an unknown one, the error suggests the nearest. */
export function findRun(runs: readonly RunOnEngine[], name: string): RunOnEngine {
  const found = runs.find(({ run }) => run === name);
  if (found) return found;
  const near = nearest(
    name,
    runs.map(({ run }) => run),
  );
  throw new DrillError(
    near === ''
      ? `There is no run \`${name}\`, and no other run. Start one with \`drill up\`.`
      : `There is no run \`${name}\`: did you mean \`${near}\`?`,
  );
}

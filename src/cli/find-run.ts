import { statSync } from 'node:fs';
import type { RunOnEngine } from '../cluster/started/list-runs.ts';
import { DrillError } from '../lib/errors.ts';
import { didYouMean, suggest } from '../lib/suggest.ts';

/** Whether `--on` names a cluster file instead of a run. `drill attach --save` accepts any name. */
export const isClusterFile = (on: string): boolean =>
  /\.ya?ml$/.test(on) || statSync(on, { throwIfNoEntry: false })?.isDirectory() === false;

/** The run of this name; for an unknown one, the error suggests the nearest. */
export function findRun(runs: readonly RunOnEngine[], name: string): RunOnEngine {
  const found = runs.find(({ run }) => run === name);
  if (found) return found;
  const names = runs.map(({ run }) => run);
  const meant = suggest(name, names);
  const none = `There is no run \`${name}\``;
  if (names.length === 0)
    throw new DrillError(`${none}, and no other run. Start one with \`drill up\`.`);
  // An unrelated run may be somebody else's, and the command may remove it.
  if (meant === undefined) throw new DrillError(`${none}, only ${names.join(', ')}.`);
  throw new DrillError(`${none}${didYouMean(meant)}`);
}

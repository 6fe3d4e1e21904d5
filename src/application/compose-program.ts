import type { Announce } from '../docker/engine.ts';
import { installPackages, whyNoInstall } from '../docker/setup/debian.ts';
import { hasProgram, runProgram } from '../docker/setup/run-program.ts';
import { DrillError } from '../lib/errors.ts';

/** A program with its first arguments. */
export type ComposeProgram = readonly [string, ...string[]];

/** Docker's plugin, or else the program of its own. Installs that if neither is there. */
export async function ensureCompose(announce: Announce): Promise<ComposeProgram> {
  const hasPlugin = await runProgram('docker', ['compose', 'version']).then(
    () => true,
    () => false,
  );
  if (hasPlugin) return ['docker', 'compose'];
  if (hasProgram('docker-compose')) return ['docker-compose'];
  const refusal = whyNoInstall();
  if (refusal !== undefined)
    throw new DrillError(
      `The application has a Compose file, but Docker Compose is not installed, and drill cannot install it: ${refusal}. See https://docs.docker.com/compose/install/.`,
    );
  await installPackages(['docker-compose'], announce);
  return ['docker-compose'];
}

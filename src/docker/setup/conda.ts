import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Announce } from '../engine.ts';
import { cacheFolder } from './cache-folder.ts';
import { withLock } from './lock.ts';
import { runProgram } from './run-program.ts';

/** The folder with the programs of a package, such as `coredns=1.8.4`. It exists once the package is installed. */
export const condaPrograms = (spec: string): string => join(cacheFolder('conda'), spec, 'bin');

/** Installs a package of conda-forge into drill's cache, unless it is there, and returns the folder with its programs. */
export async function installFromConda(spec: string, announce: Announce): Promise<string> {
  const programs = condaPrograms(spec);
  const folder = dirname(programs);
  const unfinished = `${folder}.part`;
  await withLock(`conda ${spec}`, async () => {
    if (existsSync(programs)) return;
    await rm(unfinished, { recursive: true, force: true });
    const from = ['--override-channels', '--channel', 'conda-forge', '--no-deps'];
    await announce(`Installing ${spec} from conda-forge`, () =>
      runProgram('micromamba', ['create', '--yes', '--prefix', unfinished, ...from, spec]),
    );
    await rename(unfinished, folder);
  });
  return programs;
}

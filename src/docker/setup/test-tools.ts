import type { Announce } from '../engine.ts';
import { defaultEtcdVersion } from '../images/etcd-versions.ts';
import { installPackages } from './debian.ts';
import { hasProgram } from './run-program.ts';

/** The versions that `npm test` runs: the default, and two from Debian, because compiling another takes a minute. */
export const testedEtcdVersions = ['3.4.23', '3.5.16', defaultEtcdVersion] as const;

/** What opens reports in tests, the fastest first: the shell needs a third of the processor time. */
export const browsers = ['chromium-headless-shell', 'chromium'] as const;

export async function ensureTestTools(announce: Announce): Promise<void> {
  if (!browsers.some(hasProgram)) await installPackages([browsers[0]], announce);
  if (!hasProgram('restic')) await installPackages(['restic'], announce);
}

import { existsSync, readFileSync } from 'node:fs';
import { DrillError } from '../../lib/errors.ts';
import type { Announce } from '../engine.ts';
import { withLock } from './lock.ts';
import { runProgram } from './run-program.ts';

const fallbackMirror = 'http://deb.debian.org/debian';

/** Debian, Ubuntu and their derivatives. */
const isDebianLike = (): boolean =>
  existsSync('/etc/debian_version') && existsSync('/usr/bin/apt-get');

/** Why packages cannot be installed on this machine; undefined if they can. */
export function whyNoInstall(): string | undefined {
  if (process.env['DRILL_NO_SETUP']) return 'DRILL_NO_SETUP is set';
  if (!isDebianLike()) return 'apt-get is not available';
  if (process.getuid?.() !== 0) return 'this user is not root';
  return undefined;
}

export async function installPackages(
  packages: readonly string[],
  announce: Announce,
): Promise<void> {
  const refusal = whyNoInstall();
  if (refusal !== undefined)
    throw new DrillError(
      `Cannot install ${packages.join(', ')}: ${refusal}. Install by hand: \`sudo apt-get install ${packages.join(' ')}\`.`,
    );
  const env = { DEBIAN_FRONTEND: 'noninteractive' };
  // docker.io would replace the container runtime of a Kubernetes node.
  const install = ['install', '-q', '-y', '--no-remove', '--no-install-recommends', ...packages];
  await announce(`Installing ${packages.join(', ')} (apt-get)`, () =>
    // apt-get fails while another one is running.
    withLock('apt-get', async () => {
      await runProgram('apt-get', ['update', '-q'], { env });
      await runProgram('apt-get', install, { env });
    }),
  );
}

/** The Debian mirror that this machine's apt uses, or Debian's own. */
export async function debianMirror(): Promise<string> {
  if (!isDebianLike()) return fallbackMirror;
  // Other vendors' addresses end in /debian too, and security updates have their own label.
  const filters = ['Created-By: Packages', 'Origin: Debian', 'Label: Debian'];
  const listed = await runProgram('apt-get', [
    'indextargets',
    '--format',
    '$(REPO_URI)',
    ...filters,
  ]);
  return listed.split('\n').find((uri) => /^https?:/.test(uri)) ?? fallbackMirror;
}

export const hasSystemd = (): boolean =>
  existsSync('/run/systemd/system') && readFileSync('/proc/1/comm', 'utf8').trim() === 'systemd';

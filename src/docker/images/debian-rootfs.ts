import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Announce } from '../engine.ts';
import { debianMirror, installPackages } from '../setup/debian.ts';
import { withLock } from '../setup/lock.ts';
import { hasProgram, runProgram } from '../setup/run-program.ts';
import { withTemporaryFolder } from './temporary-folder.ts';

export interface DebianRootfs {
  readonly suite: string;
  readonly packages: readonly string[];
  /**
   * `essential` also configures the packages. `extract` only unpacks them and their dependencies,
   * which works for other architectures too.
   */
  readonly variant: 'essential' | 'extract';
  /** Shell commands for the folder with the extracted packages; `apt-get` has its index there. */
  readonly setUp?: readonly string[];
  /** `amd64` or `arm64`. */
  readonly architecture: string;
}

/** Builds a Debian root file system as a tar file, which is deleted after `use`. */
export async function withDebianRootfs<T>(
  { suite, packages, variant, setUp = [], architecture }: DebianRootfs,
  announce: Announce,
  use: (tarFile: string) => Promise<T>,
): Promise<T> {
  if (missingPackages().length > 0)
    await withLock('install mmdebstrap', async () => {
      const missing = missingPackages();
      if (missing.length > 0) await installPackages(missing, announce);
    });
  return withTemporaryFolder('rootfs', async (folder, signal) => {
    const tarFile = join(folder, 'rootfs.tar');
    const args = [
      `--variant=${variant}`,
      `--keyring=${keyring}`,
      `--include=${packages.join(',')}`,
      `--architectures=${architecture}`,
      ...(variant === 'essential' ? withoutDocumentation : []),
      ...setUp.map((command) => `--extract-hook=${inRoot}; ${command}`),
      suite,
      tarFile,
      await debianMirror(),
    ];
    await runProgram('mmdebstrap', args, { signal });
    return use(tarFile);
  });
}

/** Apt trusts these keys only on Debian itself. */
const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** What `withDebianRootfs` would install on this machine. */
export const missingPackages = (): string[] => [
  ...(hasProgram('mmdebstrap') ? [] : ['mmdebstrap']),
  ...(existsSync(keyring) ? [] : ['debian-archive-keyring']),
];

const withoutDocumentation = ['doc', 'man', 'locale'].map(
  (folder) => `--dpkgopt=path-exclude=/usr/share/${folder}/*`,
);

const inRoot = 'set -e; cd "$1"; export APT_CONFIG="$MMDEBSTRAP_APT_CONFIG"';

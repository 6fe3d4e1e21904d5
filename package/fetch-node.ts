import { readFileSync } from 'node:fs';
import { withTemporaryFolder } from '../src/docker/images/temporary-folder.ts';
import { packInto, unpack } from './tarball.ts';

/** `./drill` and the release workflow read the same file. */
const version = readFileSync(new URL('node-version', import.meta.url), 'utf8').trim();

/** Puts `bin/node` for Linux on `architecture` (`x64` or `arm64`) and its licence into `folder`. */
export function fetchNode(architecture: string, folder: string): Promise<void> {
  return withTemporaryFolder('node', async (download) => {
    // Unlike `npm install`, this also fetches a package for another architecture.
    const tarball = await packInto(download, `node-linux-${architecture}@${version}`);
    await unpack(tarball, folder, ['bin/node', 'LICENSE']);
  });
}

import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { Readable } from 'node:stream';
import { pack } from 'tar-stream';

/** A root file system with only these programs, in `/usr/local/bin`. `libraries` keep their paths. */
export async function binariesTar(
  files: readonly string[],
  libraries: readonly string[] = [],
): Promise<Readable> {
  const tar = pack();
  // Without them some storage drivers create folders that only root can enter.
  for (const name of ['usr', 'usr/local', 'usr/local/bin'])
    tar.entry({ name, type: 'directory', mode: 0o755 });
  for (const file of files)
    tar.entry({ name: `usr/local/bin/${basename(file)}`, mode: 0o755 }, await readFile(file));
  for (const file of libraries)
    tar.entry({ name: file.slice(1), mode: 0o755 }, await readFile(file));
  tar.finalize();
  return Readable.from(tar);
}

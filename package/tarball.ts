import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';

/** Writes the tarball of an npm package, or of `.` as it is built, into `folder`, and returns its path. */
export async function packInto(folder: string, spec: string): Promise<string> {
  const flags = ['--ignore-scripts', '--loglevel=error', '--pack-destination', folder];
  const { stdout } = await execa('npm', ['pack', ...flags, spec], { lines: true });
  return join(folder, stdout.at(-1) ?? '');
}

/** Unpacks the tarball of an npm package into `folder`: these files of it, or all. */
export async function unpack(
  tarball: string,
  folder: string,
  files: readonly string[] = [],
): Promise<void> {
  mkdirSync(folder, { recursive: true });
  const members = files.map((file) => `package/${file}`);
  await execa('tar', ['-xzf', tarball, '-C', folder, '--strip-components=1', ...members]);
}

import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { execa } from 'execa';
import { contentDigest } from '../src/docker/images/from-directory.ts';
import { withTemporaryFolder } from '../src/docker/images/temporary-folder.ts';
import { printSteps } from '../src/docker/setup/print-steps.ts';
import { exitCode } from '../src/lib/errors.ts';
import { drillVersion } from '../src/lib/version.ts';
import { fetchNode } from './fetch-node.ts';
import { packInto, unpack } from './tarball.ts';

/** `npm run release -- FOLDER`: writes the npm package, an archive for each architecture, and their checksums. */
const [given, ...others] = process.argv.slice(2);
if (!given || given.startsWith('-') || others.length > 0) {
  process.stderr.write('Name one folder for the files: `npm run release -- FOLDER`.\n');
  process.exit(exitCode.couldNotRun);
}
// npm runs scripts in the root of the clone, wherever it was started.
const target = resolve(process.env['INIT_CWD'] ?? '.', given);
mkdirSync(target, { recursive: true });

const announce = printSteps(process.stderr);
const npmPackage = await announce('Building the npm package', async () => {
  await execa(process.execPath, ['package/build.ts']);
  return packInto(target, '.');
});
const archives = await announce('Building the archives', () =>
  Promise.all(['x64', 'arm64'].map(buildArchive)),
);
const files = [npmPackage, ...archives];
const checksums = join(target, 'SHA256SUMS');
writeFileSync(checksums, (await Promise.all(files.map(checksumLine))).join(''));
process.stdout.write(`${[...files, checksums].join('\n')}\n`);

/** An archive is the npm package, with Node.js and a launcher. */
function buildArchive(architecture: string): Promise<string> {
  const name = `etcd-drill-${drillVersion}-linux-${architecture}`;
  const archive = join(target, `${name}.tar.gz`);
  return withTemporaryFolder('release', async (parent) => {
    const folder = join(parent, name);
    await unpack(npmPackage, folder);
    await fetchNode(architecture, join(folder, 'node'));
    cpSync('package/archive-launcher.sh', join(folder, 'drill'));
    // tar restores owners and modes for root, so they must not be those of whoever builds.
    const forEveryone = ['--owner=0', '--group=0', '--numeric-owner', '--mode=u+w,go-w,a+rX'];
    await execa('tar', ['-czf', archive, '-C', parent, '--sort=name', ...forEveryone, name]);
    return archive;
  });
}

/** As `sha256sum --check` reads it. */
async function checksumLine(file: string): Promise<string> {
  return `${await contentDigest([file])}  ${basename(file)}\n`;
}

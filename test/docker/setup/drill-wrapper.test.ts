/** @module-tag programs */
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';

let folder: string;
let clone: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-drill-wrapper-'));
  clone = join(folder, 'a clone');
  mkdirSync(join(clone, 'src/cli'), { recursive: true });
  mkdirSync(join(clone, 'package'));
  for (const file of ['drill', 'package/node-version'])
    copyFileSync(new URL(`../../../${file}`, import.meta.url), join(clone, file));
  mkdirSync(join(clone, 'images'));
  writeFileSync(join(clone, 'src/cli/main.ts'), main);
  writeFileSync(join(clone, 'package/build.ts'), bundler);
  writeFileSync(join(clone, 'package.json'), '{"name":"clone","version":"1.0.0","type":"module"}');
  writeLockfile('1.0.0');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Stands in for drill, and prints what the wrapper passes to it. */
const main = `const words: string[] = process.argv.slice(2);
console.log(JSON.stringify({ words, cwd: process.cwd(), path: process.env.PATH!.split(':')[0] }));`;
/** Stands in for the bundler, which takes seconds. */
const bundler = `import { mkdirSync, writeFileSync } from 'node:fs';
mkdirSync(process.argv[2] + '/cli', { recursive: true });
writeFileSync(process.argv[2] + '/cli/main.js', 'console.log(JSON.stringify({ bundled: true, path: process.env.PATH.split(":")[0] }))');`;

describe('in a fresh clone', () => {
  test('installs once, with one message, and passes on arguments and the working directory', async () => {
    const { stdout, stderr } = await drill('run', 'my drill.ts', '--set', 'a=b c');
    expect(JSON.parse(stdout)).toMatchObject({ bundled: true });
    editSource();
    const fromSources = await drill('run', 'my drill.ts', '--set', 'a=b c');
    expect(JSON.parse(fromSources.stdout)).toEqual({
      words: ['run', 'my drill.ts', '--set', 'a=b c'],
      cwd: folder,
      path: dirname(process.execPath),
    });
    expect(stderr).toMatch(/^ {2}Installing dependencies \(npm ci\) … \d+ s$/);
    expect((await drill('list')).stderr).toBe('');
  });

  test('installs once for two concurrent starts', async () => {
    const PATH = toolsWithNpm('/bin/mkdir -p node_modules; /bin/sleep 0.2');
    const both = await Promise.all([drill('one', { PATH }), drill('two', { PATH })]);
    expect(both.map(({ exitCode }) => exitCode)).toEqual([0, 0]);
    expect(both.filter(({ stderr }) => stderr !== '')).toHaveLength(1);
  });

  test('runs from its sources if they cannot be bundled, and says why', async () => {
    writeFileSync(join(clone, 'package/build.ts'), "throw new Error('no luck');");
    const { stdout, stderr } = await drill('list', {
      PATH: toolsWithNpm('/bin/mkdir -p node_modules'),
    });
    expect(JSON.parse(stdout)).toMatchObject({ words: ['list'] });
    expect(stderr).toMatch(
      / … \(not bundled, so starts take a second longer: Error: no luck\) \d+ s$/,
    );
  });

  test('says what to install if npm is missing', async () => {
    const bin = toolsWithout('npm');
    const { exitCode, stderr, stdout } = await drill('list', { PATH: bin });
    expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' });
    expect(stderr).toBe(
      'drill needs npm to install its dependencies. Install Node.js with npm from https://nodejs.org, ' +
        'or on Debian and Ubuntu: sudo apt-get install npm',
    );
  });

  test('prints why npm failed, and retries the next time', async () => {
    writeFileSync(
      join(clone, 'package.json'),
      '{"dependencies":{"drill-no-such-package":"1.0.0"}}',
    );
    const { exitCode, stderr } = await drill('list');
    expect(exitCode).toBe(3);
    expect(stderr).toContain('  Installing dependencies (npm ci) … failed\n');
    expect(stderr).toContain('\nnpm error ');
    expect(stderr).toMatch(/\nnpm ci failed: see its output above\.$/);
    expect((await drill('list')).exitCode).toBe(3);
  });
});

test('installs again if the lockfile changed', async () => {
  markInstalled();
  writeLockfile('1.0.1');
  const PATH = toolsWithNpm('exit 0');
  expect((await drill('list', { PATH })).stderr).toMatch(/^ {2}Installing dependencies/);
});

test('runs from changed sources until the next `drill setup`', async () => {
  markInstalled();
  expect(JSON.parse((await drill('setup')).stdout)).toMatchObject({ bundled: true });
  editSource();
  expect(JSON.parse((await drill('list')).stdout)).toMatchObject({ words: ['list'] });
  expect(JSON.parse((await drill('setup')).stdout)).toMatchObject({ bundled: true });
  expect(JSON.parse((await drill('list')).stdout)).toMatchObject({ bundled: true });
});

test('works through symlinks', async () => {
  markInstalled();
  symlinkSync('a clone/drill', join(folder, 'one'));
  symlinkSync('one', join(folder, 'two'));
  const { stdout } = await execa(join(folder, 'two'), ['list'], { cwd: '/' });
  expect(JSON.parse(stdout)).toMatchObject({ words: ['list'], cwd: '/' });
});

test('`drill node` runs Node.js and returns its exit code', async () => {
  markInstalled();
  const { stdout } = await drill('node', { words: ['-p', 'process.execPath'] });
  expect(stdout).toBe(process.execPath);
  expect((await drill('node', { words: ['-e', 'process.exit(7)'] })).exitCode).toBe(7);
});

describe('with a Node.js version that is too old', () => {
  const own = `node_modules/node-linux-${process.arch}/bin`;

  /** With an `npm` that runs `install`. */
  async function drillWith(install: string) {
    const bin = toolsWithNpm(install);
    rmSync(join(bin, 'node'));
    writeFileSync(join(bin, 'node'), '#!/bin/sh\necho v24.14.9\n', { mode: 0o755 });
    return drill('list', { PATH: bin });
  }

  test('installs another one, even if the dependencies are complete', async () => {
    markInstalled();
    const { exitCode, stdout } = await drillWith(
      `[ "$1 $2" = 'install --prefix' ] && mkdir -p "$3/${own}" && /bin/ln -s "${process.execPath}" "$3/${own}/node"`,
    );
    expect({ exitCode, path: JSON.parse(stdout).path }).toEqual({
      exitCode: 0,
      path: join(clone, 'node_modules/.drill/node', own),
    });
  });

  test('keeps the other one if the lockfile changed, although `npm ci` empties node_modules', async () => {
    markInstalled();
    const bin = join(clone, 'node_modules/.drill/node', own);
    mkdirSync(bin, { recursive: true });
    symlinkSync(process.execPath, join(bin, 'node'));
    writeLockfile('1.0.1');
    const { exitCode, stderr } = await drillWith('/bin/rm -rf node_modules');
    expect(exitCode).toBe(0);
    expect(stderr).toMatch(/^ {2}Installing dependencies/);
  });

  test('says what it needs if there is no other', async () => {
    const { exitCode, stderr } = await drillWith('exit 0');
    expect(exitCode).toBe(3);
    expect(stderr.split('\n').at(-1)).toBe(
      'drill needs Node.js 24.15 or newer; found: v24.14.9. Install it from https://nodejs.org',
    );
  });
});

function drill(word: string, ...rest: (string | { PATH?: string; words?: string[] })[]) {
  const options = rest.find((item) => typeof item === 'object') ?? {};
  const words = [
    word,
    ...rest.filter((item) => typeof item === 'string'),
    ...(options.words ?? []),
  ];
  return execa(join(clone, 'drill'), words, {
    cwd: folder,
    reject: false,
    env: { PATH: options.PATH ?? `${dirname(process.execPath)}:${process.env['PATH']}` },
  });
}

/** As the wrapper does after `npm ci`, which takes a second. */
function markInstalled(): void {
  mkdirSync(join(clone, 'node_modules/.drill'), { recursive: true });
  copyFileSync(
    join(clone, 'package-lock.json'),
    join(clone, 'node_modules/.drill/package-lock.json'),
  );
}

/** Unpacks an older archive over the clone. From then on drill runs from its sources. */
function editSource(): void {
  utimesSync(join(clone, 'src/cli/main.ts'), 0, 0);
}

function writeLockfile(version: string): void {
  const lock = {
    name: 'clone',
    version,
    lockfileVersion: 3,
    packages: { '': { name: 'clone', version } },
  };
  writeFileSync(join(clone, 'package-lock.json'), JSON.stringify(lock));
}

/** A folder for PATH in which `npm` runs this script: the real one takes more than a second. */
function toolsWithNpm(install: string): string {
  const bin = toolsWithout('npm');
  writeFileSync(join(bin, 'npm'), `#!/bin/sh\n${install}\n`, { mode: 0o755 });
  return bin;
}

/** A folder for PATH with everything that the wrapper needs, except for one program. */
function toolsWithout(program: string): string {
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  const tools =
    'bash dirname readlink cmp flock uname cat mktemp rm cp mv mkdir grep head find npm node';
  for (const tool of tools.split(' ').filter((name) => name !== program)) {
    symlinkSync(tool === 'node' ? process.execPath : join('/usr/bin', tool), join(bin, tool));
  }
  return bin;
}

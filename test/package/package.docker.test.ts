import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RunJson } from '../../src/report/formats/run-json.ts';
import { endingWithReasons } from '../fixtures/drill.ts';
import { passedUnlessStalled } from '../fixtures/passed-unless-stalled.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** The package as its users get it: packed, and installed in a CommonJS project of their own. */
let project: string;
let packed: string;
beforeAll(async () => {
  project = mkdtempSync(join(tmpdir(), 'drill-package-'));
  const { stdout } = await execa('npm', ['pack', '--silent', '--pack-destination', project]);
  await inProject('npm', 'init', '-y');
  packed = stdout.trim().split('\n').at(-1) ?? '';
  await inProject('npm', 'install', '--no-audit', '--no-fund', `./${packed}`);
}, 300_000);
afterAll(() => rmSync(project, { recursive: true }));

const inProject = (command: string, ...words: string[]) =>
  execa(command, words, { cwd: project, reject: false, preferLocal: true });

test('installs nothing else', async () => {
  expect((await inProject('ls', 'node_modules')).stdout).toBe('etcd-drill');
});

test('runs the scenario that `drill init` writes', async () => {
  const created = await inProject('npx', 'drill', 'init', '--ci', 'github');
  expect(created.stdout.split('\n').at(-1)).toBe(
    'Run your scenario:  npx drill run drills/follower-cut-off.mts',
  );
  await expectToPass(project, 'follower-cut-off');
});

test('runs a built-in drill', { tags: ['long'] }, () => expectToPass(project, 'partition'));

// npm clones the last commit, so this test does not see other changes.
test('installs from the Git address, too', { tags: ['long'], timeout: 600_000 }, async () => {
  using folder = temporaryFolder();
  const address = `git+${pathToFileURL(process.cwd()).href}`;
  await execa('npm', ['init', '-y'], { cwd: folder.path });
  await execa('npm', ['install', '--no-audit', '--no-fund', address], { cwd: folder.path });
  await expectToPass(folder.path, 'partition');
});

async function expectToPass(cwd: string, drill: string): Promise<void> {
  const run = await execa('npx', ['--no', 'drill', 'run', drill], { cwd, reject: false });
  const [path = ''] = globSync(join(cwd, `reports/${drill}-*/run.json`));
  expect(path, run.stderr).not.toBe('');
  const json = JSON.parse(readFileSync(path, 'utf8')) as RunJson;
  expect(passedUnlessStalled(json), endingWithReasons(run.stdout)).toBe(true);
  expect(run.stdout).toContain(json.outcome === 'held' ? 'PASSED' : 'INCONCLUSIVE');
  expect(run.exitCode).toBe(json.outcome === 'held' ? 0 : 2);
}

test('has types for the settings that `tsc --init` writes', async () => {
  const tsc = join(import.meta.dirname, '../../node_modules/typescript/bin/tsc');
  await inProject('node', tsc, '--init');
  expect(await inProject('node', tsc, '--noEmit')).toMatchObject({ exitCode: 0, stdout: '' });
  writeFileSync(
    join(project, 'drills/wrong.mts'),
    "import { scenario } from 'etcd-drill';\nscenario({ sumary: '', assertions: [] }, async () => {});\n",
  );
  const { stdout } = await inProject('node', tsc, '--noEmit');
  expect(stdout).toContain('drills/wrong.mts(2,12): error TS2561');
});

test('declares only its own API in index.d.ts', () => {
  const types = readFileSync(join(project, 'node_modules/etcd-drill/dist/index.d.ts'), 'utf8');
  expect(types).toContain('declare function scenario');
  expect(types).not.toContain('interface ZodType');
});

test(
  'loads scenarios in CommonJS and ES module projects, installed locally and globally',
  { tags: ['long'] },
  async () => {
    const source = (summary: string) =>
      `import { durable, scenario } from 'etcd-drill';\n` +
      `export default scenario({ summary: '${summary}', assertions: [durable()] }, async () => {});\n`;
    for (const ending of ['ts', 'js', 'mjs']) {
      writeFileSync(join(project, `mine.${ending}`), source(`From a .${ending} file.`));
    }
    const config =
      "import { defineConfig } from 'etcd-drill';\nexport default defineConfig({ scenarios: ['mine.*'] });\n";
    writeFileSync(join(project, 'drill.config.ts'), config);
    const prefix = join(project, 'global');
    await inProject('npm', 'install', '--global', '--prefix', prefix, `./${packed}`);
    for (const type of ['commonjs', 'module']) {
      await inProject('npm', 'pkg', 'set', `type=${type}`);
      for (const command of [join(prefix, 'bin/drill'), join(prefix, 'bin/etcd-drill'), 'drill']) {
        const { stdout } = await inProject(command, 'list');
        for (const ending of ['ts', 'js', 'mjs'])
          expect(stdout, `${command}, ${type}`).toContain(`From a .${ending} file.`);
      }
    }
  },
);

test('says which Node.js it needs', async () => {
  const old = "Object.defineProperty(process.versions, 'node', { value: '20.20.2' })";
  const program = join(project, 'node_modules/etcd-drill/dist/cli/bin.js');
  const { exitCode, stderr } = await inProject(
    'node',
    '--import',
    `data:text/javascript,${old}`,
    program,
  );
  expect({ exitCode, stderr }).toEqual({
    exitCode: 3,
    stderr:
      'drill needs Node.js 24.15 or newer; found: 20.20.2. Install it from https://nodejs.org',
  });
});

import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join, normalize, relative } from 'node:path';
import { describe, expect, test } from 'vitest';
import { historyChecks } from '../src/assertions/history-checks.ts';
import { assertionNames } from '../src/assertions/registry.ts';
import { rehearsalAssertions } from '../src/assertions/rehearsal-checks.ts';
import { faultKinds } from '../src/faults/registry.ts';
import { builtInNames, loadScenarios } from '../src/run/load-scenarios.ts';

const sources = globSync('src/**/*.{ts,js}').filter((path) => !/_pb\.(js|d\.ts)$/.test(path));
const read = (path: string): string => readFileSync(path, 'utf8');

/** Project files that a file imports, including type-only imports, relative to the root. */
function imports(path: string): string[] {
  const named = read(path).matchAll(/(?:from|import)\s*\(?\s*'(\.{1,2}\/[^']+)'/g);
  return [...named].map(([, target = '']) => normalize(join(dirname(path), target)));
}

/** A folder may import only the folders to its right. */
const order =
  'cli matrix gameday training doctor scenarios chaos steps rehearse repair backup run alerts application faults cluster explain diagnosis docker load assertions checker etcd report facts record lib'.split(
    ' ',
  );

const folderOf = (path: string): string => path.split('/')[1] ?? '';

/** Imports that go against the order, or import the public index. */
const upward = (path: string, targets: readonly string[]): string[] =>
  targets
    .filter((target) => target.startsWith('src/') && !target.endsWith('package.json'))
    .filter((target) => order.indexOf(folderOf(target)) < order.indexOf(folderOf(path)))
    .map((target) => `${path} imports ${target}`);

describe('dependencies point in one direction', () => {
  const inFolders = sources.filter((path) => path !== 'src/index.ts');

  test('every folder has a place in the order', () => {
    const folders = new Set(inFolders.map(folderOf));
    expect([...folders].filter((folder) => !order.includes(folder))).toEqual([]);
  });

  test.each(order)('%s imports no folder above it', (folder) => {
    const own = inFolders.filter((path) => folderOf(path) === folder);
    const found = own.flatMap((path) => upward(path, imports(path)));
    // Built-in drills import the public index, as user-written drills do.
    const index = folder === 'scenarios' ? / imports src\/index\.ts$/ : undefined;
    expect(found.filter((line) => !index?.test(line))).toEqual([]);
  });

  test.each(['checker', 'assertions', 'report', 'facts', 'record'])(
    '%s reads only recorded data, never the live cluster',
    (folder) => {
      const own = inFolders.filter((path) => folderOf(path) === folder);
      expect(own.length).toBeGreaterThan(2);
      const live = own.flatMap((path) =>
        imports(path).filter((target) => /^src\/(cluster|faults|run|docker|load)\//.test(target)),
      );
      expect(live).toEqual([]);
    },
  );

  test('assertions take nothing from report', () => {
    const fromReport = (folder: string): string[] =>
      inFolders
        .filter((path) => folderOf(path) === folder)
        .flatMap((path) => imports(path))
        .filter((target) => folderOf(target) === 'report');
    expect(fromReport('assertions')).toEqual([]);
    expect(fromReport('cli')).not.toEqual([]);
  });

  test('detects an import of a folder above', () => {
    expect(imports('src/cli/commands.ts')).toContain('src/cli/run.ts');
    expect(upward('src/cluster/cluster.ts', ['src/run/stage.ts', 'src/lib/wait.ts'])).toEqual([
      'src/cluster/cluster.ts imports src/run/stage.ts',
    ]);
    expect(upward('src/lib/wait.ts', ['src/index.ts'])).toEqual([
      'src/lib/wait.ts imports src/index.ts',
    ]);
  });
});

describe('tests that need Docker are named `*.docker.test.ts`', () => {
  const tests = globSync('test/**/*.test.ts');
  const needsDocker = (path: string, seen = new Set<string>()): boolean => {
    if (path.startsWith('test/fixtures/docker/')) return true;
    seen.add(path);
    return imports(path)
      .filter((target) => target.startsWith('test/') && existsSync(target) && !seen.has(target))
      .some((target) => needsDocker(target, seen));
  };

  test('every test that imports a container fixture, directly or indirectly', () => {
    const misnamed = tests.filter((path) => !path.endsWith('.docker.test.ts') && needsDocker(path));
    expect(misnamed).toEqual([]);
  });

  test('detects imports of container fixtures', () => {
    expect(needsDocker('test/fixtures/docker/pods.ts')).toBe(true);
    expect(needsDocker('test/table/fault-table.docker.test.ts')).toBe(true);
    expect(needsDocker('test/architecture.test.ts')).toBe(false);
  });
});

describe('public index', () => {
  test('is all that built-in drills import, except the one that draws random faults', () => {
    const reachInside = globSync('src/scenarios/**/*.ts').filter((path) =>
      imports(path).some((target) => target !== 'src/index.ts'),
    );
    expect(reachInside).toEqual(['src/scenarios/chaos.ts']);
  });

  test('is the only index file', () => {
    expect(sources.filter((path) => basename(path).startsWith('index.'))).toEqual(['src/index.ts']);
  });

  test('is the only file that re-exports, beside the list of checks', () => {
    const barrels = sources.filter(
      (path) => path !== 'src/index.ts' && /^export .* from '/m.test(read(path)),
    );
    expect(barrels).toEqual(['src/assertions/scenario-checks.ts']);
  });

  test('lists its exports by name, except that list', () => {
    expect(read('src/index.ts').match(/^export \*.*/gm)).toEqual([
      "export * from './assertions/scenario-checks.ts';",
    ]);
  });
});

describe('files are named after what they export', () => {
  test('faults', () => {
    const files = globSync('src/faults/*/*.ts').filter((path) =>
      read(path).includes('= defineFault({'),
    );
    const listed = faultKinds.map(({ family, name }) => `src/faults/${family}/${name}.ts`);
    expect(listed.toSorted(), 'each fault file is listed in src/faults/registry.ts').toEqual(
      files.toSorted(),
    );
  });

  test('assertions, except the checks of the history and of a rehearsal', () => {
    const files = globSync('src/assertions/*.ts')
      .map((path) => basename(path, '.ts'))
      .filter((name) => name !== 'assertion' && name !== 'registry' && !name.endsWith('-checks'));
    const grouped = [...Object.keys(historyChecks), ...rehearsalAssertions.map((of) => of().name)];
    const own = assertionNames.filter((name) => !grouped.includes(name));
    expect(own.toSorted(), 'each check is listed in src/assertions/scenario-checks.ts').toEqual(
      files.toSorted(),
    );
  });

  // Importing every drill takes seconds on a busy machine.
  const patiently = { timeout: 60_000 };
  test('drills, and each exports a scenario with a summary', patiently, async () => {
    const files = globSync('src/scenarios/**/*.ts').map((path) =>
      relative('src/scenarios', path).replace(/\.ts$/, ''),
    );
    expect(builtInNames()).toEqual(files.toSorted());
    for (const { scenario } of await loadScenarios(builtInNames()))
      expect(scenario.definition.summary).toMatch(/\.$/);
  });
});

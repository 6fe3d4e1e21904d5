import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { readParameters } from '../../src/lib/parameters.ts';
import { settled } from '../../src/run/cells.ts';
import { builtInNames, everyBuiltIn, loadScenarios } from '../../src/run/load-scenarios.ts';

// Every drill imports this, so load it first: it must not count towards the time limit of 10 s for
// a drill.
await import('../../src/index.ts');

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'drill-scenarios-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const body = `scenario({ summary: 'Break it.', assertions: [durable()] }, async () => {})`;
const good = `import { durable, scenario } from 'etcd-drill';\nexport default ${body};\n`;

/** Loads each pattern in a separate process, where Node.js reads the files instead of the test runner. */
async function loadNatively(patterns: readonly string[]): Promise<string[]> {
  const program = `
    import { loadScenarios } from './src/run/load-scenarios.ts';
    const answers = await Promise.all(process.argv.slice(1).map((pattern) => loadScenarios([pattern]).then(
      (loaded) => JSON.stringify(loaded.map(({ name, source, scenario }) => [name, source, scenario.definition.summary])),
      (error) => error.name + ' ' + error.code + ': ' + error.message,
    )));
    process.stdout.write(JSON.stringify(answers), () => process.exit());`;
  const words = ['--input-type=module', '--eval', program, ...patterns];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  return JSON.parse(stdout) as string[];
}

async function namesOf(...patterns: string[]): Promise<string[]> {
  return (await loadScenarios(patterns)).map(({ name }) => name);
}

describe('built-in drills', () => {
  test('are named after their files', () => {
    expect(builtInNames()).toContain('partition');
    expect(builtInNames()).toEqual(builtInNames().toSorted());
  });

  test('are loaded by name and by glob, each once', async () => {
    const loaded = await loadScenarios(['partition', 'part*', '*']);
    const names = loaded.map(({ name }) => name);
    expect(names).toEqual([...new Set(names)]);
    expect(loaded.find(({ name }) => name === 'partition')).toMatchObject({
      source: 'partition',
      scenario: { kind: 'drill-scenario', definition: { matrix: { members: [3, 5, 7] } } },
    });
  });

  test('in a folder include its name, and `*` does not match them', async () => {
    expect(builtInNames()).toContain('regression/18089');
    expect(await namesOf('regression/18089')).toEqual(['regression/18089']);
    const family = await namesOf('regression/*');
    expect(family.length).toBeGreaterThan(1);
    expect(family.every((name) => name.startsWith('regression/'))).toBe(true);
    expect(await namesOf('*')).not.toContain('regression/18089');
    expect(await namesOf(everyBuiltIn)).toEqual(builtInNames());
    await expect(loadScenarios(['regression/18088'])).rejects.toThrow(
      'There is no drill or scenario file `regression/18088`. Did you mean `regression/18089`?',
    );
  });

  test('have checks for any duration', async () => {
    for (const { name, scenario } of await loadScenarios(['*'])) {
      const { parameters = {}, assertions } = scenario.definition;
      const durations = Object.entries(parameters).flatMap(([key, each]) => {
        const { min, max } = (each.kind === 'duration' && each.rangeMs) || { min: 0, max: 1e6 };
        const isAny = each.kind === 'duration' && min <= 1 && max >= 1234;
        return isAny ? [`${key}=1ms`, `${key}=1234ms`] : [];
      });
      for (const setting of durations) {
        const values = readParameters(name, parameters, [setting]);
        expect(
          () => settled(assertions, { parameters: values }),
          `${name} ${setting}`,
        ).not.toThrow();
      }
    }
  });

  test('are suggested for an unknown name', async () => {
    const message =
      'There is no drill or scenario file `partiton`. Did you mean `partition`? See `drill list`.';
    await expect(loadScenarios(['partiton'])).rejects.toMatchObject({
      name: 'DrillError',
      message,
      code: 3,
    });
    await expect(loadScenarios([join(folder, '*.ts')])).rejects.toThrow(/^There is no drill or/);
    mkdirSync(join(folder, 'looks-like.ts'));
    await expect(loadScenarios([join(folder, 'looks-like.ts')])).rejects.toThrow(/^There is no/);
  });
});

// test/e2e/scenario-files.test.ts tests how the command rejects other files.
describe('scenario files', () => {
  const files = {
    'my-drill.ts': good,
    'set/b.ts': good,
    'set/a.mts': good,
    'set/c.js': good,
    'set/notes.md': 'nothing',
    'plan.ts': `export default { kind: 'plan' };`,
    'null.ts': `export default null;`,
    'imports.ts': `import { nothing } from './nowhere.ts';`,
  };
  const patterns = ['my-drill.ts', 'set/*', 'plan.ts', 'null.ts', 'imports.ts'] as const;
  let own: string;
  let answers: string[];
  beforeAll(async () => {
    own = mkdtempSync(join(tmpdir(), 'drill-scenarios-'));
    mkdirSync(join(own, 'set'));
    for (const [name, source] of Object.entries(files)) writeFileSync(join(own, name), source);
    answers = await loadNatively(patterns.map((pattern) => join(own, pattern)));
  }, 30_000);
  afterAll(() => rmSync(own, { recursive: true }));
  const answer = (pattern: (typeof patterns)[number]) => answers[patterns.indexOf(pattern)] ?? '';

  test('outside the project import the running version of drill', () => {
    const path = join(own, 'my-drill.ts');
    expect(JSON.parse(answer('my-drill.ts'))).toEqual([['my-drill', path, 'Break it.']]);
  });

  test('are loaded by glob, sorted by name, without other files', () => {
    const loaded = JSON.parse(answer('set/*')) as [string, string][];
    expect(loaded.map(([name]) => name)).toEqual(['a', 'b', 'c']);
    expect(loaded.map(([, source]) => basename(source))).toEqual(['a.mts', 'b.ts', 'c.js']);
  });

  test.each(['plan.ts', 'null.ts'] as const)('that export no scenario are rejected: %s', (file) => {
    expect(answer(file)).toBe(
      `DrillError 3: ${join(own, file)} is not a scenario. Its default export must be \`scenario({ … }, async (stage) => { … })\`.`,
    );
  });

  test('that import a missing file are rejected', () => {
    expect(answer('imports.ts')).toMatch(/Cannot find module .*nowhere\.ts/);
  });
});

test('loads a file whose path looks like a glob, and names UTF-16 as a cause', async () => {
  const [odd, wide] = [join(folder, 'own [1].ts'), join(folder, 'wide.ts')];
  writeFileSync(odd, good);
  writeFileSync(wide, `\uFEFF${good}`, 'utf16le');
  expect(await loadNatively([odd, wide])).toEqual([
    expect.stringContaining('"Break it."'),
    expect.stringContaining('is not UTF-8 text.'),
  ]);
});

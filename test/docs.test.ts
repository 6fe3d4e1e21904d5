import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { API } from 'typescript/unstable/sync';
import { describe, expect, onTestFinished, test } from 'vitest';
import { documents } from '../docs/generate/documents.ts';
import { anchorOf, entries, table } from '../docs/generate/markdown.ts';
import { needsOf } from '../docs/generate/needs.ts';
import { fieldsOf } from '../docs/generate/source.ts';
import { readMeasured } from '../src/run/measured.ts';
import { everyBuiltIn, loadScenarios } from '../src/run/load-scenarios.ts';
import { ownDrills } from './fixtures/own-drills.ts';

const pages = globSync(['*.md', 'docs/*.md', 'docs/reference/*.md']);
const read = (path: string): string => readFileSync(path, 'utf8');

test('the documents are up to date (`npm run docs`)', async () => {
  for (const [path, text] of await documents())
    expect(read(path), `${path} is stale: run \`npm run docs\``).toBe(text);
}, 60_000); // Loads every drill and formats every document.

test('every drill has a description, a short version and a control', async () => {
  const own = await ownDrills();
  expect(own.length).toBeGreaterThan(0);
  for (const { name, scenario } of own) {
    const { teaches, short, control } = scenario.definition;
    expect(teaches, name).toMatch(/\.$/);
    expect(short, name).toBeDefined();
    expect(Object.keys(control?.set ?? {}), `${name}: one parameter differs`).toHaveLength(1);
    expect(control?.violates.length, name).toBeGreaterThan(0);
  }
});

test('the table has the duration and requirements of every drill, and no others', async () => {
  const every = await loadScenarios([everyBuiltIn]);
  expect([...readMeasured().keys()].toSorted()).toEqual(every.map(({ name }) => name).toSorted());
});

test('derives the requirements of a drill from its recorded run', () => {
  const run = { seconds: 20, faults: [], etcd: '3.7.3', ownDisks: false };
  expect(needsOf(run)).toBe('only Docker');
  expect(needsOf({ ...run, faults: ['kill', 'partition'] })).toBe('a container with NET_ADMIN');
  expect(needsOf({ ...run, etcd: '3.6.16, 3.7.3', ownDisks: true })).toBe(
    'SYS_ADMIN in the helper container; etcd 3.6.16, 3.7.3',
  );
});

describe('markdown', () => {
  test('escapes line breaks and bars in a cell', () => {
    expect(table(['a'], [['x | y\nz']])).toBe('| a |\n| --- |\n| x \\| y z |');
  });
});

test('the reference refuses an entry without a description', () => {
  expect(() => entries([{ name: 'kill', usage: 'kill()', doc: '' }])).toThrow(
    'kill() is in the reference, so it needs a doc comment.',
  );
});

describe('variables', () => {
  const listed = fieldsOf('src/lib/variables.d.ts', 'Variables').map(({ name }) => name);
  const unlisted = (code: string): string[] =>
    [...code.matchAll(/\benv(?:ironment)?(?:\['|\.)([A-Z_]+)\b/g)]
      .map(([, name = '']) => name)
      .filter((name) => ![...listed, 'HOME', 'PATH', 'TERM'].includes(name));

  test('the reference lists those that drill reads', () => {
    expect(globSync('src/**/*.{ts,js}').flatMap((path) => unlisted(read(path)))).toEqual([]);
  });

  test('one that is not listed is found', () => {
    expect(unlisted("env['DOCKER_HOST'] ?? process.env['DRILL_HOST']")).toEqual(['DRILL_HOST']);
  });
});

describe('links', () => {
  test.each(pages)('every relative link in %s leads to a file and a heading', (page) => {
    expect(deadLinks(page, read(page))).toEqual([]);
  });

  test('a link to a missing file is found', () => {
    expect(deadLinks('docs/x.md', '[a](../README.md) [b](nowhere.md)')).toEqual(['nowhere.md']);
  });

  test('a link to a missing heading is found, on another page and on the same', () => {
    const text = [
      '## Run `drill up`, twice',
      '## Run `drill up`, twice',
      '```sh\n# comment\n```',
      '[a](reference/commands.md#drill-run) [b](reference/commands.md#drill-walk)',
      '[c](#run-drill-up-twice) [d](#run-drill-up-twice-1) [e](#comment)',
    ].join('\n');
    expect(deadLinks('docs/x.md', text)).toEqual(['reference/commands.md#drill-walk', '#comment']);
  });
});

// One run of the compiler for all, because each run parses all of src.
test('the `ts` examples have no type errors, and a wrong one is found', () => {
  const wrong =
    "Text\n\n```ts\nimport { elects } from 'etcd-drill';\nelects({ whithin: '1s' });\n```";
  const texts = new Map([...pages.map((page) => [page, read(page)] as const), ['wrong.md', wrong]]);
  expect(typeErrors(texts)).toEqual([expect.stringMatching(/^wrong\.md:5: .*whithin/)]);
}, 60_000);

function deadLinks(page: string, text: string): string[] {
  const links = [...withoutCode(text).matchAll(/\]\((?!https?:)([^)]+)\)/g)];
  return links
    .map(([, link = '']) => link)
    .filter((link) => {
      const [file = '', anchor] = link.split('#');
      const path = join(dirname(page), file);
      if (file !== '' && !existsSync(path)) return true;
      return anchor !== undefined && !anchorsIn(file === '' ? text : read(path)).includes(anchor);
    });
}

/** GitHub numbers the anchors of repeated headings. */
function anchorsIn(text: string): string[] {
  const headings = [...withoutCode(text).matchAll(/^#+ (.+)/gm)];
  const anchors = headings.map(([, heading = '']) => anchorOf(heading));
  return anchors.map((anchor, index) => {
    const earlier = anchors.slice(0, index).filter((each) => each === anchor).length;
    return earlier === 0 ? anchor : `${anchor}-${earlier}`;
  });
}

const withoutCode = (text: string): string => text.replaceAll(/^ *```.*?^ *```/gms, '');

/** Compiles each `ts` block as a module of its own. An error names the page and its line there. */
function typeErrors(texts: ReadonlyMap<string, string>): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'drill-examples-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // Relative imports resolve as in src/assertions, where the example for contributors belongs.
  const examples = join(folder, 'assertions');
  mkdirSync(examples);
  for (const [page, text] of texts)
    for (const { 1: example, index } of text.matchAll(/^ *```ts\n(.*?)^ *```/gms)) {
      const lines = '\n'.repeat(text.slice(0, index).split('\n').length);
      writeFileSync(join(examples, `${page.replaceAll('/', '-')}@${index}.mts`), lines + example);
    }
  const config = {
    extends: resolve('tsconfig.json'),
    compilerOptions: {
      typeRoots: [resolve('node_modules/@types')],
      rootDirs: [folder, resolve('src')],
      declaration: false,
      noUnusedLocals: false,
    },
    include: ['assertions/*.mts'],
  };
  const project = join(folder, 'tsconfig.json');
  writeFileSync(project, JSON.stringify(config));
  // Unlike `tsc`, the API checks only the examples, and not all of src.
  const compiler = new API({ cwd: folder });
  onTestFinished(() => compiler.close());
  const program = compiler.updateSnapshot({ openProjects: [project] }).getProject(project)?.program;
  if (!program) throw new Error(`The compiler did not open ${project}.`);
  return readdirSync(examples).flatMap((name) => {
    const file = join(examples, name);
    const errors = [
      ...program.getSyntacticDiagnostics(file),
      ...program.getSemanticDiagnostics(file),
    ];
    const lineAt = (position: number) => read(file).slice(0, position).split('\n').length;
    return errors.map(({ pos, text }) => `${name.replace(/@.*/, '')}:${lineAt(pos)}: ${text}`);
  });
}

import { existsSync, globSync, readdirSync, statSync } from 'node:fs';
import { basename, extname, join, matchesGlob } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { suggest } from '../lib/suggest.ts';
import { checkDefinition } from './check-definition.ts';
import { importFile } from './import-file.ts';
import type { Scenario } from './scenario.ts';
import { placeOf } from './scenario-place.ts';

/** A scenario and where it came from. */
export interface LoadedScenario {
  /** `partition`, `regression/18089`, or the name of the file. */
  readonly name: string;
  /** As on the command line: the drill's name or the file's path. */
  readonly source: string;
  readonly scenario: Scenario;
}

const builtInFolder = fileURLToPath(new URL('../scenarios/', import.meta.url));
const ending = /\.(ts|mts|js|mjs)$/;
const idleMs = 5000;

const nameOf = (path: string): string => basename(path).replace(ending, '');

/** Matches every built-in drill; `*` matches only those outside of folders. */
export const everyBuiltIn = '**';

/** Names of the built-in drills. */
export function builtInNames(): string[] {
  return readdirSync(builtInFolder, { recursive: true, encoding: 'utf8' })
    .filter((file) => ending.test(file) && !file.endsWith('.d.ts'))
    .map((file) => file.replace(ending, ''))
    .toSorted();
}

/**
 * Loads scenarios by name, file, or glob over either. An unknown one is an error. Names are those of the built-in
 * drills and of the files that match `own`.
 */
export async function loadScenarios(
  patterns: readonly string[],
  own: readonly string[] = [],
): Promise<LoadedScenario[]> {
  const sources = new Map<string, { name: string; path: string }>();
  for (const pattern of patterns)
    for (const source of sourcesOf(pattern, own)) sources.set(source.source, source);
  return Promise.all(
    [...sources].map(async ([source, { name, path }]) => ({
      name,
      source,
      scenario: await load(source, path),
    })),
  );
}

function sourcesOf(
  pattern: string,
  own: readonly string[],
): { source: string; name: string; path: string }[] {
  const builtIn = builtInNames().filter((name) => name === pattern || matchesGlob(name, pattern));
  if (builtIn.length > 0) {
    const file = extname(import.meta.url);
    return builtIn.map((name) => ({
      source: name,
      name,
      path: join(builtInFolder, `${name}${file}`),
    }));
  }
  const owned = globSync([...own]);
  const named = owned.filter((path) => matchesGlob(nameOf(path), pattern));
  const files = [...(existsSync(pattern) ? [pattern] : globSync(pattern)), ...named].filter(
    (path) => ending.test(path) && statSync(path).isFile(),
  );
  if (files.length > 0)
    return files.toSorted().map((path) => ({
      source: path,
      name: nameOf(path),
      path,
    }));
  const meant = suggest(pattern, [...builtInNames(), ...owned.map(nameOf)]);
  const hint = meant === undefined ? '' : ` Did you mean \`${meant}\`?`;
  throw new DrillError(
    `There is no drill or scenario file \`${pattern}\`.${hint} See \`drill list\`.`,
  );
}

async function load(source: string, path: string): Promise<Scenario> {
  try {
    const loading = importFile(path);
    const exported = await (path.startsWith(builtInFolder) ? loading : unlessIdle(loading));
    const { default: loaded } = exported as { default?: Partial<Scenario> };
    if (loaded?.kind === 'drill-scenario') {
      checkDefinition(loaded as Scenario);
      return loaded as Scenario;
    }
  } catch (error) {
    throw new DrillError(
      `Could not load the scenario ${placeOf(source, error, 'scenario')}: ${explain(error)}`,
      exitCode.couldNotRun,
      error,
    );
  }
  throw new DrillError(
    `${source} is not a scenario. Its default export must be \`scenario({ … }, async (stage) => { … })\`.`,
  );
}

/** Rejects if this process mostly waits meanwhile. A busy machine may need much longer to load a file. */
async function unlessIdle<T>(loading: Promise<T>): Promise<T> {
  const begun = performance.eventLoopUtilization();
  const { promise: waited, reject } = Promise.withResolvers<never>();
  const timer = setInterval(() => {
    if (performance.eventLoopUtilization(begun).idle > idleMs)
      reject(new Error(`it waited for ${idleMs / 1000} s. Does a top-level await never end?`));
  }, 100);
  try {
    return await Promise.race([loading, waited]);
  } finally {
    clearInterval(timer);
  }
}

/** The position of a syntax error is only in its stack. */
function explain(error: unknown): string {
  if (!(error instanceof SyntaxError)) return messageOf(error);
  const place = error.stack?.split('\n').slice(0, 4).join('\n') ?? '';
  return place.includes(error.message) ? place : `${error.message}\n${place}`;
}

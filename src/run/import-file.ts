import { readFileSync, realpathSync, statSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { extname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { readText } from '../lib/read-text.ts';

const indexUrl = new URL(`../index${extname(import.meta.url)}`, import.meta.url).href;
const ownUrl = new URL('.', indexUrl).href;
let hooked = false;
/** Node caches a module by its URL, so after an edit, the URLs of the user's files get this query. */
let edition = '';
/** When each of these files was last changed, at its import. */
const importedAt = new Map<string, number | undefined>();
/** By the URL of a module: those of the user's files that it imports. */
const imports = new Map<string | undefined, Set<string>>();

/**
 * Imports a scenario or configuration of the user, wherever it is. It and the files that it imports can import
 * `etcd-drill` without an installation, and use `import` in a package whose type is `commonjs`. After an edit of
 * any of them, they are loaded anew.
 */
export async function importFile(path: string): Promise<{ readonly default?: unknown }> {
  // Node would load a file of any size, and garble one in another encoding.
  readText(path);
  // Drill's own files need no hooks, which would make each slower.
  await import(indexUrl);
  if (!hooked) registerHooks({ resolve: resolveAndRecord, load: loadAsModule });
  hooked = true;
  if ([...importedAt].some(([url, ms]) => changedAt(url) !== ms)) {
    edition = `?edit=${process.hrtime.bigint()}`;
    importedAt.clear();
  }
  const url = pathToFileURL(realpathSync(path)).href;
  importedAt.set(url, changedAt(url));
  return (await import(url + edition)) as { default?: unknown };
}

const changedAt = (url: string): number | undefined =>
  statSync(new URL(url), { throwIfNoEntry: false })?.ctimeMs;

/** A file that `importFile` has loaded, and all that it imports, except packages and drill itself. */
export function withImports(path: string): string[] {
  const urls = new Set([pathToFileURL(realpathSync(path)).href]);
  for (const url of urls) for (const each of imports.get(url) ?? []) urls.add(each);
  return [...urls].map((url) => fileURLToPath(url));
}

type Hooks = Required<Parameters<typeof registerHooks>[0]>;

const resolveAndRecord: Hooks['resolve'] = (specifier, context, next) => {
  if (specifier === 'etcd-drill') return { url: indexUrl, shortCircuit: true };
  const found = next(specifier, context);
  const [url = '', parent] = [found.url, context.parentURL].map((each) => each?.split('?')[0]);
  if (!url.startsWith('file:') || url.startsWith(ownUrl) || url.includes('/node_modules/'))
    return found;
  imports.set(parent, (imports.get(parent) ?? new Set<string>()).add(url));
  if (!importedAt.has(parent ?? '')) return found;
  if (!importedAt.has(url)) importedAt.set(url, changedAt(url));
  return edition ? { ...found, url: url + edition } : found;
};

const loadAsModule: Hooks['load'] = (url, context, next) => {
  const commonjs = context.format?.startsWith('commonjs') && !url.includes('/node_modules/');
  if (!commonjs || !/^(import|export)\b(?! *\()/m.test(readFileSync(new URL(url), 'utf8')))
    return next(url, context);
  return next(url, { ...context, format: context.format?.replace('commonjs', 'module') });
};

/** A stack with the URLs of files as they are. */
export const withoutEdition = (stack: string): string => stack.replaceAll(/\?edit=\d+/g, '');

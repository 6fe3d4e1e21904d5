import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { extname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const indexUrl = new URL(`../index${extname(import.meta.url)}`, import.meta.url).href;
let hooked = false;

/**
 * Imports a scenario or configuration of the user, wherever it is. It and the files that it imports can import
 * `etcd-drill` without an installation, and use `import` in a package whose type is `commonjs`.
 */
export async function importFile(path: string): Promise<{ readonly default?: unknown }> {
  // PowerShell saves UTF-16, which Node cannot read.
  if (readFileSync(path)[0] === 0xff) throw new Error('it is in UTF-16. Save it as UTF-8.');
  // Drill's own files need no hooks, which would make each slower.
  await import(indexUrl);
  if (!hooked) registerHooks({ resolve: resolveOwnName, load: loadAsModule });
  hooked = true;
  return (await import(pathToFileURL(resolve(path)).href)) as { default?: unknown };
}

type Hooks = Required<Parameters<typeof registerHooks>[0]>;

const resolveOwnName: Hooks['resolve'] = (specifier, context, next) =>
  specifier === 'etcd-drill' ? { url: indexUrl, shortCircuit: true } : next(specifier, context);

const loadAsModule: Hooks['load'] = (url, context, next) => {
  const commonjs = context.format?.startsWith('commonjs') && !url.includes('/node_modules/');
  if (!commonjs || !/^(import|export)\b(?! *\()/m.test(readFileSync(new URL(url), 'utf8')))
    return next(url, context);
  return next(url, { ...context, format: context.format?.replace('commonjs', 'module') });
};

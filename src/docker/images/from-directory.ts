import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { binariesTar } from './binaries-tar.ts';
import { DrillError } from '../../lib/errors.ts';
import type { EtcdImage } from '../engine.ts';
import { fromHome } from '../home-folder.ts';
import { etcdImage, type ImageContext, unfinishedLabels } from './etcd-image.ts';
import { importImage } from './import-image.ts';

/** Local binaries: `etcd`, `etcdctl` and, if present, `etcdutl`. */
export async function fromDirectory(context: ImageContext, path: string): Promise<EtcdImage> {
  const folder = requireBinaries(path);
  const files = binariesIn(path);
  const digest = await contentDigest(files);
  const recipe = {
    source: `dir:${folder}`,
    key: `dir:${digest}`,
    tag: `dir-${digest.slice(0, 12)}`,
    title: `Building an image with etcd from ${folder}`,
  };
  const image = await etcdImage(context, recipe, async () =>
    importImage(context.engine, await binariesTar(files), { labels: unfinishedLabels }),
  );
  // The image may come from another folder with the same binaries.
  return { ...image, source: recipe.source };
}

/** Returns the absolute path. */
export function requireBinaries(path: string): string {
  const folder = resolve(fromHome(path));
  const missing = ['etcd', 'etcdctl'].filter((name) => !existsSync(join(folder, name)));
  if (missing.length > 0) throw new DrillError(`${folder} has no ${missing.join(' and no ')}`);
  return folder;
}

export const binariesIn = (path: string): string[] =>
  ['etcd', 'etcdctl', 'etcdutl']
    .map((name) => resolve(fromHome(path), name))
    .filter((file) => existsSync(file));

export async function contentDigest(files: readonly string[]): Promise<string> {
  const hash = createHash('sha256');
  for (const file of files) hash.update(await readFile(file));
  return hash.digest('hex');
}

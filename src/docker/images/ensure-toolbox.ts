import { createReadStream } from 'node:fs';
import { buildDebianImage, debianBase } from './debian-image.ts';
import { withDebianRootfs } from './debian-rootfs.ts';
import type { ImageContext } from './etcd-image.ts';
import { findOrBuild, imageLabels } from './find-or-build.ts';
import { importImage } from './import-image.ts';
import { type Toolbox, toolboxRecipe } from './toolbox-recipe.ts';

/** The id of an image with tools. Builds it if necessary. */
export async function ensureToolbox(
  context: ImageContext,
  name: Toolbox = 'toolbox',
): Promise<string> {
  const recipe = await toolboxRecipe(name);
  return findOrBuild(context, { key: recipe.key, title: `Building the ${name} image` }, () =>
    build(context, recipe, `etcd-drill/${name}`),
  );
}

function build(
  context: ImageContext,
  { key, tag, suite, packages, setUp }: Awaited<ReturnType<typeof toolboxRecipe>>,
  repo: string,
): Promise<string> {
  const { engine, announce } = context;
  const labels = imageLabels(key);
  const how = setUp
    ? ({ variant: 'extract', setUp } as const)
    : ({ variant: 'essential' } as const);
  const rootfs = { suite, packages, architecture: engine.architecture, ...how };
  const image = { base: debianBase(suite), packages, setUp, labels, tag: `${repo}:${tag}` };
  return buildDebianImage(context, image, () =>
    withDebianRootfs(rootfs, announce, (file) =>
      importImage(engine, createReadStream(file), { labels, name: { repo, tag } }),
    ),
  );
}

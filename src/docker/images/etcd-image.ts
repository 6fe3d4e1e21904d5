import { type Announce, type Engine, type EtcdImage, labels } from '../engine.ts';
import { buildImage } from './build-image.ts';
import { findOrBuild, imageLabels } from './find-or-build.ts';
import { probeEtcdVersion } from './probe-etcd-version.ts';

export interface ImageContext {
  readonly engine: Engine;
  readonly announce: Announce;
  /** No package is installed on this machine to build an image from Debian packages. */
  readonly mayInstall?: false;
}

export interface EtcdRecipe {
  /** As in `--etcd`, e.g. `go:3.7.3`. */
  readonly source: string;
  /** Set if the source may change, like a folder; by default the source itself. */
  readonly key?: string;
  /** Tag under `etcd-drill/etcd`. */
  readonly tag: string;
  readonly title: string;
}

/**
 * Finds or builds the etcd image with this recipe.
 *
 * @param make returns the id of an image with etcd on PATH; it is tested and labelled here
 */
export async function etcdImage(
  context: ImageContext,
  recipe: EtcdRecipe,
  make: () => Promise<string>,
): Promise<EtcdImage> {
  const { engine } = context;
  const key = recipe.key ?? recipe.source;
  const id = await findOrBuild(context, { key, title: recipe.title }, async () =>
    finish(engine, await make(), recipe),
  );
  return describeImage(engine, id);
}

/** Labels of an image that is not tested yet. */
export const unfinishedLabels = { [labels.kind]: 'image' };

/** Labels the image if its etcd works, and removes it otherwise. */
async function finish(engine: Engine, id: string, recipe: EtcdRecipe): Promise<string> {
  try {
    const version = await probeEtcdVersion(engine, id);
    return await buildImage(engine, `FROM ${id}\nCMD ["etcd"]\n`, {
      tag: `etcd-drill/etcd:${recipe.tag}`,
      labels: {
        ...imageLabels(recipe.key ?? recipe.source),
        [labels.source]: recipe.source,
        [labels.version]: version,
      },
    });
  } catch (error) {
    await engine.docker.getImage(id).remove();
    throw error;
  }
}

/** Reads the labels that `finish` wrote. */
export async function describeImage(engine: Engine, id: string): Promise<EtcdImage> {
  const { Config: config } = await engine.docker.getImage(id).inspect();
  const { [labels.version]: version = '', [labels.source]: source = '' } = config.Labels;
  return { reference: id, version, source };
}

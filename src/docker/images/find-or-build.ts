import { type Announce, type Engine, labels } from '../engine.ts';
import { withLock } from '../setup/lock.ts';

/** An image is built once per engine and `key`, and then found by its label. */
export interface Recipe {
  readonly key: string;
  /** Title of the step that builds it. */
  readonly title: string;
}

/**
 * The id of the image with this recipe. If several processes need it at once, one builds it and the
 * others wait.
 *
 * @param build labels the image with `imageLabels(recipe.key)` as its last step, once it works
 */
export async function findOrBuild(
  { engine, announce }: { engine: Engine; announce: Announce },
  recipe: Recipe,
  build: () => Promise<string>,
): Promise<string> {
  const found = await findImage(engine, recipe.key);
  if (found !== undefined) return found;
  return withLock(`image ${recipe.key}`, async () => {
    const builtMeanwhile = await findImage(engine, recipe.key);
    return builtMeanwhile ?? announce(recipe.title, build);
  });
}

/** The labels of a finished image. */
export function imageLabels(recipeKey: string): Record<string, string> {
  return { [labels.kind]: 'image', [labels.recipe]: recipeKey };
}

/** The id of the finished image with this recipe, if the engine has it. */
export async function findImage(engine: Engine, recipeKey: string): Promise<string | undefined> {
  // One label: Podman finds nothing by two.
  const filters = { label: [`${labels.recipe}=${recipeKey}`] };
  const images = await engine.docker.listImages({ filters });
  // An image that is built from it inherits the label.
  return images.toSorted((a, b) => a.Created - b.Created)[0]?.Id;
}

import { connectEngine } from '../../docker/connect-engine.ts';
import type { Announce, Engine } from '../../docker/engine.ts';
import { ensureToolbox } from '../../docker/images/ensure-toolbox.ts';
import { findImage } from '../../docker/images/find-or-build.ts';
import { toolboxRecipe } from '../../docker/images/toolbox-recipe.ts';
import { DrillError, ifForUser } from '../../lib/errors.ts';

/** The engine that runs the containers of an external cluster, and the image of drill's sidecars there. */
export interface SidecarEngine {
  readonly engine: Engine;
  readonly toolbox: string;
}

/** Undefined if no member runs in a container: hosts and client ports need no Docker. */
export async function sidecarEngineFor(
  members: readonly {
    readonly host?: string | undefined;
    readonly container?: string | undefined;
  }[],
  announce: Announce,
): Promise<SidecarEngine | undefined> {
  if (members.every(({ host, container }) => host !== undefined || container === undefined))
    return undefined;
  const engine = await connectEngine({ env: process.env });
  return { engine, toolbox: await sidecarImage(engine, announce) };
}

/** That image, if it has been built. */
export const findToolbox = async (engine: Engine): Promise<string | undefined> =>
  findImage(engine, (await toolboxRecipe('toolbox')).key);

/** This machine may be a member of the cluster, so no package is installed to build the image. */
export const sidecarImage = (engine: Engine, announce: Announce): Promise<string> =>
  ensureToolbox({ engine, announce, mayInstall: false }).catch((error: unknown) => {
    const { message, code } = ifForUser(error);
    throw new DrillError(`${message}\n${withoutNetwork}`, code, error);
  });

const withoutNetwork =
  'drill needs this image for members in containers. Without a network, run `drill setup` on another machine, and copy the image with `docker save` and `docker load`. A restore with `--member` works without it.';

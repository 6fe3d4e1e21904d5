import { connectEngine } from '../../../docker/connect-engine.ts';
import { isGone } from '../../../docker/docker-errors.ts';
import { DrillError } from '../../../lib/errors.ts';
import { type EtcdContainer, findContainers } from '../find-containers.ts';
import { locateContainer } from '../target-now.ts';
import type { Found, GivenAccess } from './found.ts';

/** Finds the members in the containers with a label, or with these names, whether or not they run. */
export async function findInContainers(
  which: { readonly label: string } | { readonly names: readonly string[] },
  given: GivenAccess,
): Promise<Found> {
  const containers = await ('label' in which
    ? findContainers(await connectEngine({ env: process.env }), which.label)
    : Promise.all(which.names.map(findByName)));
  const places = containers.flatMap(({ name, address, scheme, isLasting }) =>
    given
      .targetsAt(`${scheme}://${address}`)
      .map((target) => ({ target, container: name, isMoving: !isLasting })),
  );
  return { places, tls: places.some(({ target }) => target.tls) ? given.files : undefined };
}

const findByName = (name: string): Promise<EtcdContainer> =>
  locateContainer(name).catch((error: unknown) => {
    if (!(error instanceof DrillError && isGone(error.cause))) throw error;
    throw new DrillError(`There is no container ${name}. \`docker ps --all\` lists their names.`);
  });

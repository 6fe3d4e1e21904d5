import { connectEngine } from '../../../docker/connect-engine.ts';
import { findContainers } from '../find-containers.ts';
import type { Found, GivenAccess } from './found.ts';

/** Finds the members in the containers with a label, whether or not they run. */
export async function findInContainers(label: string, given: GivenAccess): Promise<Found> {
  const containers = await findContainers(await connectEngine({ env: process.env }), label);
  const places = containers.flatMap(({ name, address, scheme, isLasting }) =>
    given
      .targetsAt(`${scheme}://${address}`)
      .map((target) => ({ target, container: name, isMoving: !isLasting })),
  );
  return { places, tls: given.files };
}

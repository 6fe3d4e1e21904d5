import { isIP, isIPv4 } from 'node:net';
import type { Engine } from '../../docker/engine.ts';
import { docker } from '../../docker/docker-errors.ts';
import { DrillError } from '../../lib/errors.ts';
import { type RunIdentity, labelsFor, nameOf } from './naming.ts';

/**
 * The engine, with where to publish client ports (an address of its host; default: loopback) and the subnet of the
 * cluster's network (default: Docker's choice). Throws if a value is wrong or if published ports would be out of reach.
 */
export function withNetwork(
  engine: Engine,
  { publish, subnet }: { readonly publish?: string; readonly subnet?: string },
): Engine {
  if (publish !== undefined && isIP(publish) === 0)
    throw new DrillError(
      `\`--publish\` is "${publish}", but must be an IP address of the Docker host, for example "127.0.0.1".`,
    );
  if (subnet !== undefined && !isSubnet(subnet))
    throw new DrillError(
      `\`--subnet\` is "${subnet}", but must be a range of IPv4 addresses, for example "10.99.0.0/24".`,
    );
  if (publish === undefined && engine.location.kind === 'remote')
    throw new DrillError(
      `The Docker Engine (${engine.source}) runs on another host, so its loopback ports cannot be reached: ` +
        'name an address of that host with `--publish ADDRESS`.',
    );
  return { ...engine, ...(publish && { publish }), ...(subnet && { subnet }) };
}

/** Members reach each other by IPv4. */
function isSubnet(text: string): boolean {
  const [address = '', bits = '', ...rest] = text.split('/');
  return rest.length === 0 && isIPv4(address) && /^\d+$/.test(bits) && Number(bits) <= 29;
}

/** Creates a network of a run. If drill itself runs in a container of the engine, that joins it. */
export async function createNetwork(
  engine: Engine,
  identity: RunIdentity,
  name: 'net' | 'revived' = 'net',
): Promise<void> {
  const { location } = engine;
  const subnet = name === 'net' ? engine.subnet : undefined;
  await docker(engine, 'create the network', async () => {
    const network = await engine.docker.createNetwork({
      Name: nameOf(identity, name),
      Labels: labelsFor(identity, 'network'),
      ...(subnet && { IPAM: { Config: [{ Subnet: subnet }] } }),
    });
    if (location.kind === 'beside') await network.connect({ Container: location.container });
  });
}

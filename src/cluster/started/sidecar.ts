import type Docker from 'dockerode';
import type { Logger } from 'pino';
import { docker } from '../../docker/docker-errors.ts';
import { type Engine, labels } from '../../docker/engine.ts';
import { DrillError } from '../../lib/errors.ts';
import { leaseHolder } from '../leases/lease-holder.ts';
import { type Session, openSession } from '../session.ts';
import { memberStalls } from '../stalls.ts';
import { type RunIdentity, labelsFor, nameOf } from './naming.ts';

/**
 * The container that owns a member's network: its address, published client port and firewall rules. It is never
 * restarted, because etcd would become unreachable, and it does not mount etcd's volumes, so that they can be
 * unmounted when etcd stops.
 */
export interface Sidecar {
  readonly session: Session;
  /** The address for peers, on the run's network. */
  readonly address: string;
  /** `host:port` of the client port as seen from this machine. */
  readonly clientAddress: string;
}

/** Of an API server of Kubernetes, in the network of its member. */
export const apiPort = 6443;

export async function startSidecar(
  engine: Engine,
  identity: RunIdentity,
  toolbox: string,
  {
    name: member,
    zone,
    ports,
  }: {
    readonly name: string;
    readonly zone: string | undefined;
    /** What clients of this machine use. */
    readonly ports: readonly number[];
  },
): Promise<Docker.Container> {
  const name = nameOf(identity, `${member}-net`);
  const published = ports.map((port) => `${port}/tcp`);
  const binding = [{ HostIp: engine.publish ?? '127.0.0.1', HostPort: '' }];
  return docker(engine, `start ${name}`, async () => {
    const created = await engine.docker.createContainer({
      name,
      Hostname: member,
      Image: toolbox,
      Entrypoint: ['sh', '-c', `${memberStalls}\n${leaseHolder}`],
      Labels: {
        ...labelsFor(identity, 'sidecar', member),
        ...(zone === undefined ? {} : { [labels.zone]: zone }),
      },
      ExposedPorts: Object.fromEntries(published.map((port) => [port, {}])),
      HostConfig: {
        NetworkMode: nameOf(identity, 'net'),
        PortBindings: Object.fromEntries(published.map((port) => [port, binding])),
        ReadonlyRootfs: true,
        Tmpfs: { '/run': '', '/tmp': '' },
        SecurityOpt: ['no-new-privileges'],
        CapDrop: ['ALL'],
        CapAdd: ['NET_ADMIN'],
      },
    });
    await created.start();
    return created;
  });
}

/** Opens a shell in a running sidecar and reads its addresses. */
export async function reachSidecar(
  engine: Engine,
  identity: RunIdentity,
  member: string,
  container: Docker.Container,
  log?: Logger,
): Promise<Sidecar> {
  const name = nameOf(identity, `${member}-net`);
  const [session, info] = await Promise.all([
    openSession(container, `the sidecar of ${member}`, log),
    docker(engine, `inspect ${name}`, () => container.inspect()),
  ]);
  return { session, ...reachablePort(engine, info, nameOf(identity, 'net'), 2379) };
}

/** Where a port of a container is reached from this machine, and its address on a network. */
export function reachablePort(
  { location }: Engine,
  { Name, State, NetworkSettings }: Docker.ContainerInspectInfo,
  network: string,
  port: number,
): { readonly address: string; readonly clientAddress: string } {
  const address = NetworkSettings.Networks[network]?.IPAddress;
  const published = NetworkSettings.Ports[`${port}/tcp`]?.[0];
  if (!address || !published)
    throw new DrillError(
      `${Name.slice(1)} has no address or published port, because it is not running: ${State.Error || State.Status}.`,
    );
  if (location.kind === 'beside') return { address, clientAddress: `${address}:${port}` };
  const host = location.kind === 'local' ? published.HostIp : location.address;
  return { address, clientAddress: `${host}:${published.HostPort}` };
}

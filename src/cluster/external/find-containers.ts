import type Docker from 'dockerode';
import { docker } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { endpointOf, isLoopback, isWildcard } from '../../etcd/endpoint.ts';
import { DrillError } from '../../lib/errors.ts';
import { hostIn } from '../../lib/own-address.ts';
import { type EtcdInvocation, urlsIn } from '../../etcd/settings.ts';
import { namesEtcd } from './etcd-settings.ts';
import { invocationOf, readInvocation } from './read-invocation.ts';

/** A running container of somebody else's that runs etcd, and how this machine reaches its client port. */
export interface EtcdContainer {
  readonly name: string;
  /** `host:port` */
  readonly address: string;
  readonly scheme: 'http' | 'https';
}

/** Finds the containers with a label, such as `com.docker.compose.project=staging`, that run etcd. */
export async function findContainers(engine: Engine, label: string): Promise<EtcdContainer[]> {
  const listed = await docker(engine, `find containers with the label ${label}`, () =>
    engine.docker.listContainers({ filters: { label: [label] } }),
  );
  const all = await Promise.all(listed.map(({ Id }) => inspectMember(engine, Id)));
  const named = all.filter((info) => startsEtcd(invocationOf(info).command));
  const found = await Promise.all(
    (named.length > 0 ? named : await withEtcdProcess(engine, all)).map(async (info) =>
      reach(info, engine, await readInvocation(engine, info)),
    ),
  );
  if (found.length > 0) return found.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  throw new DrillError(
    listed.length === 0
      ? `No running container has the label ${label}. Start the cluster, or see \`docker ps --format '{{.Names}} {{.Labels}}'\`.`
      : `${listed.length} containers have the label ${label}, but none runs a program called etcd. Choose another label, or use \`--endpoints\`.`,
  );
}

/** A script of any name may start etcd. */
async function withEtcdProcess(engine: Engine, all: readonly Docker.ContainerInspectInfo[]) {
  const runs = await Promise.all(
    all.map(async ({ Id, Name }) => {
      const { Processes } = (await docker(engine, `list the processes of ${Name.slice(1)}`, () =>
        engine.docker.getContainer(Id).top(),
      )) as { Processes: string[][] | null };
      return Processes?.some((columns) => namesEtcd(columns.slice(-1)));
    }),
  );
  return all.filter((_, index) => runs[index]);
}

/** Inspects a container, with the network of another one if it shares that. */
export async function inspectMember(
  engine: Engine,
  id: string,
): Promise<Docker.ContainerInspectInfo> {
  const inspect = (each: string): Promise<Docker.ContainerInspectInfo> =>
    docker(engine, `find the container ${each}`, () => engine.docker.getContainer(each).inspect());
  const info = await inspect(id);
  const [, shared] = /^container:(.+)$/.exec(info.HostConfig.NetworkMode ?? '') ?? [];
  if (shared === undefined) return info;
  const { NetworkSettings, HostConfig } = await inspect(shared);
  const { PortBindings } = HostConfig as { PortBindings?: object };
  return { ...info, NetworkSettings, HostConfig: { ...info.HostConfig, PortBindings } };
}

type PortBindings = Readonly<Record<string, readonly { readonly HostPort?: string }[]>>;

export function reach(
  info: Docker.ContainerInspectInfo,
  { location }: Engine,
  invocation: EtcdInvocation = invocationOf(info),
): EtcdContainer {
  const { scheme, address, host, port } = listenerOf(invocation);
  const { Networks, Ports } = info.NetworkSettings;
  const published = Ports[`${port}/tcp`]?.[0];
  const addresses = (['IPAddress', 'GlobalIPv6Address'] as const)
    .flatMap((kind) => Object.values(Networks).flatMap((network) => network[kind] || []))
    .map(hostIn);
  // In several networks, etcd may listen in only one.
  const inside = addresses.includes(host) ? host : addresses[0];
  const name = info.Name.slice(1);
  if (info.HostConfig.NetworkMode === 'host' && location.kind !== 'beside') {
    const own = isWildcard(address) ? '127.0.0.1' : host;
    return {
      name,
      address: `${location.kind === 'remote' ? location.address : own}:${port}`,
      scheme,
    };
  }
  const isLasting = hasFixedPort(info, port) || location.kind === 'remote' || !inside;
  if (published && isLasting && location.kind !== 'beside') {
    const from = location.kind === 'remote' ? location.address : loopbackFor(published.HostIp);
    return { name, address: `${from}:${published.HostPort}`, scheme };
  }
  if (inside && location.kind !== 'remote') return { name, address: `${inside}:${port}`, scheme };
  throw new DrillError(
    info.State.Running && !info.State.Restarting
      ? `The client port of ${name} cannot be reached from this machine: publish port ${port}, or name the members with \`--endpoints\`.`
      : `The container ${name} is not running. Try again when it is.`,
  );
}

/** The client port of etcd that is most likely to be reached from outside. */
function listenerOf(invocation: EtcdInvocation) {
  const listening = urlsIn(invocation, 'listen-client-urls')
    .filter((url) => !url.startsWith('unix'))
    .map((url) => endpointOf(url, 'http'));
  const { scheme, address } = listening.find((each) => !isLoopback(each.address)) ??
    listening[0] ?? { scheme: 'http' as const, address: '0.0.0.0:2379' };
  const [, host = '', port = ''] = /^(.*):(\d+)$/.exec(address) ?? [];
  return { scheme, address, host, port };
}

/** Docker chooses another port at every start, unless one was asked for. */
function hasFixedPort({ HostConfig }: Docker.ContainerInspectInfo, port: string): boolean {
  const asked = (HostConfig.PortBindings as PortBindings | undefined)?.[`${port}/tcp`]?.[0];
  return Number(asked?.HostPort) > 0;
}

const loopbackFor = (ip: string): string =>
  /^(0\.0\.0\.0|::|)$/.test(ip) ? '127.0.0.1' : hostIn(ip);

/** Whether a container's command starts etcd, also with a script as in Bitnami's image. */
export const startsEtcd = (command: readonly string[]): boolean =>
  /\/etcd\//.test(command[0] ?? '') || namesEtcd(command);

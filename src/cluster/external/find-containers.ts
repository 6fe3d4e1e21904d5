import type Docker from 'dockerode';
import { docker, isConflict } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { endpointOf, isLoopback, isWildcard } from '../../etcd/endpoint.ts';
import { DrillError } from '../../lib/errors.ts';
import { hostIn } from '../../lib/own-address.ts';
import { type EtcdInvocation, urlsIn } from '../../etcd/settings.ts';
import { namesEtcd } from './etcd-settings.ts';
import { invocationOf, readInvocation } from './read-invocation.ts';

/** A container of somebody else's that runs etcd, and how this machine reaches its client port. */
export interface EtcdContainer {
  readonly name: string;
  /** `host:port`. One that leads nowhere if the container is stopped, and gets its address only when it starts. */
  readonly address: string;
  /** The address is the same after a restart. */
  readonly isLasting: boolean;
  readonly scheme: 'http' | 'https';
}

/** Finds the containers with a label, such as `com.docker.compose.project=staging`, that run etcd or would. */
export async function findContainers(engine: Engine, label: string): Promise<EtcdContainer[]> {
  const listed = await docker(engine, `find containers with the label ${label}`, () =>
    engine.docker.listContainers({ all: true, filters: { label: [label] } }),
  );
  // `docker compose run` leaves such containers behind.
  const lasting = listed.filter(({ Labels }) => Labels['com.docker.compose.oneoff'] !== 'True');
  const all = await Promise.all(lasting.map(({ Id }) => inspectMember(engine, Id)));
  const named = all.filter((info) => startsEtcd(invocationOf(info).command));
  const found = await Promise.all(
    (named.length > 0 ? named : await startedByScript(engine, all)).map(async (info) =>
      reach(info, engine, await readInvocation(engine, info)),
    ),
  );
  if (found.length > 0) return found.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  throw new DrillError(
    listed.length === 0
      ? `No container has the label ${label}. Create the cluster, or see \`docker ps --all --format '{{.Names}} {{.Labels}}'\`.`
      : `${listed.length} containers have the label ${label}, but none runs a program called etcd. Choose another label, or use \`--endpoints\`.`,
  );
}

/** A script of any name may start etcd. A container that fails with the script and the image of a member is one, too. */
async function startedByScript(engine: Engine, all: readonly Docker.ContainerInspectInfo[]) {
  const runs = await Promise.all(all.map((info) => runsEtcd(engine, info)));
  const members = all.filter((_, index) => runs[index]);
  const starts = new Set(members.map(startOf));
  return all.filter(
    (info) => members.includes(info) || (hasFailed(info) && starts.has(startOf(info))),
  );
}

async function runsEtcd(engine: Engine, { Id, Name, State }: Docker.ContainerInspectInfo) {
  if (!State.Running || State.Restarting) return false;
  const top = await docker(engine, `list the processes of ${Name.slice(1)}`, () =>
    (engine.docker.getContainer(Id).top() as Promise<{ Processes: string[][] | null }>)
      // It has exited meanwhile.
      .catch((error: unknown) => (isConflict(error) ? undefined : Promise.reject(error))),
  );
  return top?.Processes?.some((columns) => namesEtcd(columns.slice(-1)));
}

/** Its image, and the first word of its command that is neither a shell nor a flag. */
function startOf({ Image, Path, Args }: Docker.ContainerInspectInfo): string {
  const words = [Path, ...Args].flatMap((word) => word.trim().split(/\s+/));
  return `${Image} ${words.find((word) => !/^-|(?:^|\/)(?:ba|da)?sh$/.test(word))}`;
}

const hasFailed = ({ State, RestartCount }: Docker.ContainerInspectInfo): boolean =>
  State.ExitCode !== 0 || (State.Running && RestartCount > 0);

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

type PortBindings = Readonly<
  Record<string, readonly { readonly HostIp?: string; readonly HostPort?: string }[]>
>;

export function reach(
  info: Docker.ContainerInspectInfo,
  { location }: Engine,
  invocation: EtcdInvocation = invocationOf(info),
): EtcdContainer {
  const { scheme, address, host, port } = listenerOf(invocation);
  const name = info.Name.slice(1);
  const at = (to: string, isLasting: boolean) => ({ name, address: to, scheme, isLasting });
  const remote = location.kind === 'remote' ? location.address : undefined;
  const isBeside = location.kind === 'beside';
  if (info.HostConfig.NetworkMode === 'host' && !isBeside)
    return at(`${remote ?? (isWildcard(address) ? '127.0.0.1' : host)}:${port}`, true);
  const fixed = fixedPortOf(info, port);
  const published = info.NetworkSettings.Ports[`${port}/tcp`]?.[0] ?? fixed;
  const inside = addressInside(info, host);
  if (published && (fixed ?? remote ?? !inside) && !isBeside)
    return at(`${remote ?? loopbackFor(published.HostIp)}:${published.HostPort}`, Boolean(fixed));
  if (inside && remote === undefined) return at(`${inside.ip}:${port}`, inside.isFixed);
  // No resolver answers for this domain.
  if (!info.State.Running || info.State.Restarting) return at(`${name}.invalid:${port}`, false);
  throw new DrillError(
    `The client port of ${name} cannot be reached from this machine: publish port ${port}, or name the members with \`--endpoints\`.`,
  );
}

/** A stopped container has an address only if it asks for one. In several networks, etcd may listen in only one. */
function addressInside({ NetworkSettings }: Docker.ContainerInspectInfo, listener: string) {
  const kinds = [
    ['IPAddress', 'IPv4Address'],
    ['GlobalIPv6Address', 'IPv6Address'],
  ] as const;
  const all = kinds.flatMap(([given, asked]) =>
    Object.values(NetworkSettings.Networks).flatMap((network) => {
      const fixed = (network.IPAMConfig as Partial<Record<string, string>> | null)?.[asked];
      const ip = network[given] || fixed;
      return ip ? { ip: hostIn(ip), isFixed: Boolean(fixed) } : [];
    }),
  );
  return all.find(({ ip }) => ip === listener) ?? all[0];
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
function fixedPortOf({ HostConfig }: Docker.ContainerInspectInfo, port: string) {
  const asked = (HostConfig.PortBindings as PortBindings | undefined)?.[`${port}/tcp`]?.[0];
  return Number(asked?.HostPort) > 0 ? asked : undefined;
}

const loopbackFor = (ip = ''): string => (/^(0\.0\.0\.0|::|)$/.test(ip) ? '127.0.0.1' : hostIn(ip));

/** Whether a container's command starts etcd, also with a script as in Bitnami's image. */
export const startsEtcd = (command: readonly string[]): boolean =>
  /\/etcd\//.test(command[0] ?? '') || namesEtcd(command);

import { isIPv4 } from 'node:net';
import { posix } from 'node:path';
import type Docker from 'dockerode';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { isOwnAddress } from '../../etcd/endpoint.ts';
import { isSwitchedOn } from '../../etcd/is-switched-on.ts';
import { listed, nameList } from '../../lib/listed.ts';
import type { Session } from '../session.ts';
import { type EtcdInvocation, settingOf } from '../../etcd/settings.ts';
import type { HostEtcd } from './host-process.ts';
import { isK3s, serviceOf } from './host-service.ts';
import { peerUrlOf } from './peer-address.ts';
import type { Mount } from './host-service.ts';

/** Programs of a host that faults use. */
export const hostPrograms = ['flock', 'iptables', 'perl', 'pkill', 'ss', 'tc'] as const;
type HostProgram = (typeof hostPrograms)[number];

/**
 * What a fault needs of a member that drill did not start: programs, if the member runs on a host, and
 *
 * - `address`: its own IPv4 peer address with port 2380, because network faults tell members apart by it;
 * - `network`: a network whose rules end with the member or with a lease;
 * - `cgroup`: a container, whose cgroup drill can find;
 * - `name`: no other process of the same name;
 * - `disk`: a file system that only etcd uses;
 * - `stop`: a way to stop it until drill starts it again;
 * - `start`: a way to start it at once after it has exited by itself;
 * - `clients`: clients of drill that come through its network;
 * - `deletion`, `eviction`, `hold`: the right to do that to its pod, or to keep its etcd down. Only pods may lack these;
 * - `together`: a pod that returns even if others are ended with it.
 */
export type Need =
  | HostProgram
  | 'address'
  | 'network'
  | 'cgroup'
  | 'name'
  | 'disk'
  | 'stop'
  | 'start'
  | 'clients'
  | 'deletion'
  | 'eviction'
  | 'hold'
  | 'together';

/** A fault as far as it matters here; without `external` it needs a cluster that drill starts. */
export interface NamedFault {
  readonly name: string;
  readonly external?: readonly Need[] | undefined;
}

/** Why a member lacks what faults need; `access` is the way to its machine. */
export type Lacks = Readonly<Partial<Record<Need | 'access', string>>>;

const everyFaultNeeds = ['access', 'flock'] as const;

/** Whether no fault can be injected into a member. */
export const isOutOfReach = (lacks: Lacks): boolean =>
  everyFaultNeeds.some((need) => lacks[need] !== undefined);

/** What the address of a member rules out. */
export function lacksOfAddress(info: MemberInfo, members: readonly MemberInfo[]): Lacks {
  const first = new URL(peerUrlOf(info));
  const { hostname } = first;
  const unfit = hostname.startsWith('[')
    ? first
    : [first, ...urlsOf(info)].find(({ port }) => port !== '2380');
  if (unfit)
    return {
      address: `${unfit === first ? 'its' : 'another'} peer address is ${unfit.host}, and network faults need IPv4 and port 2380`,
    };
  const hosts = hostsOf(info);
  if (hosts.length > 1)
    return {
      address: `its peers can reach it at ${listed(hosts)}, and network faults cut only one address`,
    };
  const neighbour = members.find(
    (other) => other.id !== info.id && new URL(peerUrlOf(other)).hostname === hostname,
  );
  return neighbour ? { address: `it shares the address ${hostname} with another member` } : {};
}

const urlsOf = ({ peerUrls }: MemberInfo): URL[] =>
  peerUrls.map((url) => new URL(url)).filter(({ host }) => !isOwnAddress(host));

/** The hosts between which the peers of a member fail over. A name beside one IP address usually stands for it. */
function hostsOf(info: MemberInfo): string[] {
  const hosts = [...new Set(urlsOf(info).map(({ hostname }) => hostname))];
  const addresses = hosts.filter((host) => isIPv4(host) || host.startsWith('['));
  return hosts.length === 2 && addresses.length === 1 ? addresses : hosts;
}

/** What the settings of a member rule out in a cluster of this size. */
export function lacksOfSettings(now: EtcdInvocation, size: number, isForcedNext = false): Lacks {
  const isForced = isSwitchedOn(settingOf(now, 'force-new-cluster'));
  if (size === 1 || !(isForced || isForcedNext)) return {};
  const why = isForced
    ? 'it runs with `--force-new-cluster`, so a restart would split the cluster. Start it without that setting first'
    : 'its next start has `--force-new-cluster`, so a restart would split the cluster. Remove that setting first';
  return { stop: why, start: why };
}

/** Why a container would not be there any more after it has exited. */
export function whyRemoved({
  Config: { Labels },
  HostConfig,
}: Docker.ContainerInspectInfo): string | undefined {
  if (Labels['com.docker.swarm.task.id']) return 'Swarm would replace its container';
  if (Labels['io.kubernetes.pod.name']) return 'Kubernetes would replace its container';
  if (HostConfig.AutoRemove)
    return 'Docker would remove its container, because it was started with `docker run --rm`. Create it again without that flag';
  return undefined;
}

/** Why a container must not start on a full disk. */
export function whyWipedIfFull({
  Path,
  Args,
  HostConfig,
}: Docker.ContainerInspectInfo): string | undefined {
  const isBitnami = [Path, ...Args].some((word) => word.includes('/opt/bitnami/scripts/etcd/'));
  const restarts = !['', 'no'].includes(HostConfig.RestartPolicy?.Name ?? '');
  return isBitnami && restarts
    ? "Docker would restart it on the full disk, and Bitnami's image deletes the data if etcd fails at its start"
    : undefined;
}

/**
 * Why a restart would empty the `folders` of a container. `unheld` are the volumes in memory that no other container keeps
 * mounted, `links` tells where the paths of mounts lead, and `own` what happens to files outside of mounts, and in its `volumes`.
 */
export function whyEmptied(
  { Config: { WorkingDir }, HostConfig, Mounts }: Docker.ContainerInspectInfo,
  folders: readonly string[],
  unheld: readonly string[] = [],
  links?: ReadonlyMap<string, string>,
  own?: { readonly lost: string; readonly volumes: readonly string[] },
): string | undefined {
  const tmpfs = 'on a tmpfs, which a restart would empty';
  const volume =
    'in a tmpfs volume, which a restart would empty. Keep it mounted in a container that is not a member';
  const mounts = [
    { path: '/', ...(own && { lost: own.lost }) },
    // Docker does not list its own: `/dev`, with `/dev/shm` unless that is the host's.
    ...['/dev', ...Object.keys(HostConfig.Tmpfs ?? {})].map((path) => ({ path, lost: tmpfs })),
    ...(HostConfig.IpcMode === 'host' ? [{ path: '/dev/shm' }] : []),
    ...Mounts.map(({ Destination: path, Type, Name = '' }) => ({
      path,
      ...(own?.volumes.includes(Name) && { lost: own.lost }),
      ...(Type === 'tmpfs' && { lost: tmpfs }),
      ...(unheld.includes(Name) && { lost: volume }),
    })),
  ];
  return whyDataIsLost(
    folders.map((folder) => posix.resolve('/', WorkingDir, folder)),
    mounts.map((mount) => ({ ...mount, path: links?.get(mount.path) ?? mount.path })),
  );
}

/** A container and its network mode, such as `bridge` or `container:m1`. */
export interface ContainerNetwork {
  readonly id: string;
  readonly name: string;
  readonly mode: string;
}

/** Docker removes the network of a container when it exits. Those that share it stay cut off until they restart. */
export function whyOthersLoseNetwork(
  { id, name }: ContainerNetwork,
  members: readonly { readonly name: string; readonly network?: ContainerNetwork }[],
): string | undefined {
  const guests = members.filter(({ network }) => {
    const [, owner] = /^container:(.+)$/.exec(network?.mode ?? '') ?? [];
    return owner !== undefined && (owner === name || id.startsWith(owner));
  });
  if (guests.length === 0) return undefined;
  return `a restart of its container would leave ${nameList(guests)} without a network`;
}

export const deletedFiles =
  'its database or write-ahead log was deleted, moved or replaced while it runs, so a restart would lose its data. Move it back, or else replace the member';

export const otherFolder =
  'its files are not where its configuration file says, which has changed since its start. If that names another folder now, undo the edit, or move the files while it is stopped. Otherwise replace the member';

/** The innermost mount of a folder decides, and the last one of those with the same path. */
export const whyDataIsLost = (
  folders: readonly string[],
  mounts: readonly Mount[],
): string | undefined =>
  folders
    .map((folder) => {
      const lost = mounts
        .map((mount) => ({ ...mount, path: posix.join(mount.path, '/') }))
        .toSorted((a, b) => a.path.length - b.path.length)
        .findLast(({ path }) => `${folder}/`.startsWith(path))?.lost;
      return lost && `its data in ${folder} is ${lost}`;
    })
    .find(Boolean);

export const orphaned = 'no kubelet runs on its host, so its static pod would not start again';

/** What a host's missing programs, or the way in which it runs etcd, rule out. */
export function lacksOfHost(etcd: HostEtcd, diskIsShared?: string): Lacks {
  const { unit, manifests, missing, processName, hasNamesake, replaced, lost } = etcd;
  const changed = `${replaced} was replaced after etcd started, so a restart may change its version. Restart it yourself first`;
  const namesake = `the host runs another process called ${processName}`;
  const unknown =
    manifests.length > 1
      ? `${listed(manifests)} describe the same static pod, or use the same data folder`
      : 'no permanent systemd unit and no static pod has its command, so drill could not start it again';
  return {
    ...Object.fromEntries(
      missing.map((tool) => [
        tool,
        `the host has no \`${tool}\`${tool === 'flock' ? ' of util-linux' : ''}`,
      ]),
    ),
    cgroup: 'drill can use the cgroup freezer only in containers. Use `means=signal`',
    ...(unit === undefined && { start: 'its kubelet waits longer after each crash' }),
    ...(replaced !== undefined && { stop: changed, start: changed }),
    ...(lost !== undefined && { stop: lost, start: lost }),
    ...(serviceOf(etcd) === undefined && { stop: unknown, start: unknown }),
    // The disk may be that of another cluster.
    ...(hasNamesake && { name: namesake, ...(!isK3s(etcd) && { disk: namesake }) }),
    ...(diskIsShared !== undefined && { disk: diskIsShared }),
  };
}

/** `iptables` adds rules to a table with native rules of nftables, but can neither list nor remove them all. */
export async function lacksOfFirewall({ run }: Pick<Session, 'run'>): Promise<Lacks> {
  // The legacy `iptables-save` would load the table.
  const { code } = await run(
    "iptables -V | grep -q nf_tables && iptables-save -t filter 2>&1 | grep -q 'is incompatible'",
  );
  const iptables =
    '`iptables` cannot read the rules of nftables in `table ip filter`. Move them to a table with another name';
  return code === 0 ? { iptables } : {};
}

/** Why these faults cannot be injected into every member, a sentence for each reason; empty if they can. */
export function limitsOf(
  members: readonly { readonly name: string; readonly lacks: Lacks }[],
  faults: readonly NamedFault[],
): string[] {
  const found = faults.flatMap(({ name, external = [] }) => {
    const affected = Map.groupBy(members, ({ lacks }) =>
      [...everyFaultNeeds, ...external].map((need) => lacks[need]).find(Boolean),
    );
    affected.delete(undefined);
    return [...affected].map(([reason, on]) => ({
      name,
      why: `not possible on ${nameList(on)}: ${reason}`,
    }));
  });
  return [...Map.groupBy(found, ({ why }) => why)].map(
    ([why, same]) => `${nameList(same)} ${same.length === 1 ? 'is' : 'are'} ${why}`,
  );
}

/** A sentence without its full stop, if a fault works on external clusters. */
export function describeExternal({ external }: NamedFault): string[] {
  if (external === undefined) return [];
  const programs = hostPrograms.filter((each) => ['flock', ...external].includes(each));
  return [`Works on external clusters, whose hosts need ${listed(programs)}`];
}

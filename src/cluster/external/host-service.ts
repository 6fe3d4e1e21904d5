import { basename, dirname, join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parseDocument } from 'yaml';
import { quoted } from '../../lib/advice.ts';
import { settingOf } from '../../etcd/settings.ts';
import { startStaticPod, stopStaticPod } from './control/static-pod.ts';
import { startBoundUnits, startUnit, stopUnit } from './control/unit.ts';
import type { HostEtcd } from './host-process.ts';
import type { PodContainer } from './pod-log.ts';

/** What runs an etcd on a host. */
export interface HostService {
  /** For people: `etcd.service`. */
  readonly name: string;
  /** Shell script that returns at once: etcd may need the other members before it is ready. */
  readonly start: string;
  readonly stop: string;
  /** The same as `start`, but repeatable: it ends with 0 once etcd starts. */
  readonly revive: string;
  /** How long it may take from `start` until there is a process. */
  readonly startsWithinMs: number;
}

export const isK3s = ({ processName }: Pick<HostEtcd, 'processName'>): boolean =>
  processName === 'k3s-server';

export function serviceOf(etcd: HostEtcd): HostService | undefined {
  const { unit, manifests } = etcd;
  const [manifest, another] = manifests;
  if (unit !== undefined) return systemdUnit(unit, etcd);
  return manifest === undefined || another !== undefined ? undefined : staticPod(manifest);
}

function systemdUnit(name: string, etcd: HostEtcd): HostService {
  const start = startUnit(name);
  // Needed even if systemd has already restarted etcd.
  const thenBound = etcd.boundUnits?.length ? ` && ${startBoundUnits(stoppedWith(etcd))}` : '';
  return {
    name,
    start: `${start}${thenBound}`,
    stop: stopUnit(name),
    revive: `isUp() { systemctl show -p ActiveState ${quoted(name)} | grep -qE '=(active|activating)$'; }
{ isUp || { ${start}; sleep 2; isUp; }; }${thenBound}`,
    startsWithinMs: 60_000,
  };
}

/** Prints the bound units that are neither running nor starting, unless etcd never went down: then drill did not stop them. */
export const stoppedWith = ({ boundUnits = [], pid = 0 }: HostEtcd): string =>
  `[ -e /proc/${pid} ] || for unit in ${boundUnits.map(quoted).join(' ')}; do
  jobs=$(systemctl list-jobs --no-legend "$unit")
  case $jobs in *start\\ *) continue ;; *' stop '*) ;; *) ! systemctl is-active "$unit" | grep -qE '^(activ|reload)' || continue ;; esac
  printf '%s\\n' "$unit"
done`;

/**
 * If the kubelet talks to the local API server, its requests to delete the mirror pod hang while etcd is down, and it
 * ignores new manifests meanwhile. That can go on until it restarts the API server, after about two minutes.
 */
const kubeletWithinMs = 240_000;

function staticPod(manifest: string): HostService {
  const start = startStaticPod(manifest, 'fault');
  const stop = stopStaticPod(manifest, 'fault');
  const name = `static pod ${basename(manifest)}`;
  return { name, start, stop, revive: start, startsWithinMs: kubeletWithinMs };
}

interface Pod {
  readonly metadata?: { readonly name?: string; readonly namespace?: string };
  readonly spec?: {
    readonly containers?: readonly {
      readonly name?: string;
      readonly command?: unknown[];
      readonly args?: unknown[];
      readonly volumeMounts?: readonly {
        readonly name: string;
        readonly mountPath: string;
        readonly subPath?: string;
      }[];
    }[];
    readonly volumes?: readonly {
      readonly name: string;
      readonly hostPath?: { readonly path?: string };
    }[];
  };
}

/** Whether a manifest is that of a pod which starts this command, wherever its program is. */
export const startsCommand = (manifest: string, command: readonly string[]): boolean =>
  containersWith(parseDocument(manifest).toJS() as Pod | null, command).length > 0;

const containersWith = (pod: Pod | null, [, ...words]: readonly string[]) =>
  (pod?.spec?.containers ?? []).filter(({ command = ['etcd'], args = [] }) =>
    isDeepStrictEqual([...command, ...args].slice(1).map(String), words),
  );

/** The container of a static pod that starts this command. */
export function containerOf(
  manifest: string,
  command: readonly string[],
): PodContainer | undefined {
  const parsed = parseDocument(manifest).toJS() as Pod | null;
  const { name: pod, namespace = 'default' } = parsed?.metadata ?? {};
  const container = containersWith(parsed, command)[0]?.name;
  return pod && container ? { namespace, pod, container } : undefined;
}

export interface Manifest {
  readonly name: string;
  readonly text: string;
}

/** The manifests that start this command, and others of the same pod or data, which take over as soon as those are gone. */
export function manifestsOf(all: readonly Manifest[], command: readonly string[]): Manifest[] {
  const claimsOf = ({ name: path, text }: Manifest): string[] => {
    const pod = parseDocument(text).toJS() as Pod | null;
    const { name = path, namespace = 'default' } = pod?.metadata ?? {};
    return [[dirname(path), namespace, name].join(), ...dataFoldersOf(pod)];
  };
  const claims = all.filter(({ text }) => startsCommand(text, command)).flatMap(claimsOf);
  return all.filter((manifest) => claimsOf(manifest).some((claim) => claims.includes(claim)));
}

/** Where the `--data-dir` of each container is on the host. */
function dataFoldersOf(pod: Pod | null): string[] {
  const { containers = [], volumes } = pod?.spec ?? {};
  return containers.flatMap(({ command = ['etcd'], args = [], volumeMounts = [] }) => {
    const words = [...command, ...args].map(String);
    const folder = settingOf({ command: words, environment: [] }, 'data-dir');
    return volumeMounts.flatMap(({ name, mountPath, subPath = '' }) => {
      const onHost = volumes?.find((each) => each.name === name)?.hostPath?.path;
      const inside = folder && relative(mountPath, folder);
      if (onHost === undefined || inside === undefined || inside.startsWith('..')) return [];
      return join(onHost, subPath, inside, '.');
    });
  });
}

/** What the container with this command has mounted. The kubelet deletes the files of a pod that it stops, except those of the host. */
export function mountsOfPod(manifest: string, command: readonly string[]): Mount[] {
  const pod = parseDocument(manifest).toJS() as Pod;
  const { volumes } = pod.spec ?? {};
  const lost = 'not in a `hostPath` volume, so a restart would delete it';
  const mounts = containersWith(pod, command)
    .flatMap(({ volumeMounts }) => volumeMounts ?? [])
    .map(({ name, mountPath: path }) =>
      volumes?.some((each) => each.name === name && each.hostPath) ? { path } : { path, lost },
    );
  return [{ path: '/', lost }, ...mounts];
}

/** The folders that systemd deletes or keeps when it stops a unit with these properties, `Name=value` each. */
export function mountsOfUnit(properties: readonly string[]): Mount[] {
  const valuesOf = (name: string): string[] =>
    properties.flatMap(
      (each) => (each.startsWith(`${name}=`) && each.match(/(?<=[= ])\S+/g)) || [],
    );
  const isPrivate = valuesOf('PrivateTmp').some((value) => value !== 'no');
  const isKept = valuesOf('RuntimeDirectoryPreserve').includes('yes');
  // The second is the real place with `DynamicUser=`.
  const runtime = isKept
    ? []
    : valuesOf('RuntimeDirectory').flatMap((name) => [`/run/${name}`, `/run/private/${name}`]);
  const emptied = [
    ...(isPrivate ? ['/tmp', '/var/tmp'] : []),
    ...(valuesOf('RemoveIPC').includes('yes') ? ['/dev/shm'] : []),
    ...valuesOf('TemporaryFileSystem').map((value) => value.replace(/:.*/, '')),
    ...runtime,
  ].map((path) => ({ path, lost: emptiedIn(path) }));
  const bound = valuesOf('BindPaths').flatMap((value) => {
    const [source = '', path = source] = value.replace(/^-/, '').split(':');
    const real = `${source}/`.replace(/^\/var\/run\//, '/run/');
    // The source may be inside a runtime folder, or contain one.
    const deleted = runtime
      .filter((folder) => real.startsWith(`${folder}/`) || folder.startsWith(real))
      .map((folder) => ({ path: `${path}/${folder.slice(real.length)}`, lost: emptiedIn(folder) }));
    return [{ path }, ...deleted];
  });
  return [...emptied, ...bound];
}

const emptiedIn = (path: string): string =>
  `in ${path}, which systemd empties when it stops the unit`;

/** A folder as etcd sees it. */
export interface Mount {
  readonly path: string;
  /** Where its files are, if they do not survive a restart: `on a tmpfs, which…` */
  readonly lost?: string;
}

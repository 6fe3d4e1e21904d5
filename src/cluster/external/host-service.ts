import { basename, dirname, join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parseDocument } from 'yaml';
import { quoted } from '../../lib/advice.ts';
import { settingOf } from '../../etcd/settings.ts';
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
  const unit = quoted(name);
  // systemd refuses units that started often. It stops bound units with etcd, but does not start them with it.
  const start = `systemctl reset-failed ${unit} 2>/dev/null; systemctl start --no-block ${unit}`;
  const startBound = `for unit in $(${stoppedWith(etcd)}); do
  # A target would also start what somebody has stopped on purpose.
  case $unit in *.target) mode=ignore-requirements ;; *) mode=replace ;; esac
  systemctl reset-failed "$unit" 2>/dev/null; systemctl start --no-block --job-mode=$mode "$unit" || true
done`;
  // Needed even if systemd has already restarted etcd.
  const thenBound = etcd.boundUnits?.length ? ` && ${startBound}` : '';
  return {
    name,
    start: `${start}${thenBound}`,
    // Other units that only require this one stay as they are.
    stop: `systemctl stop --job-mode=ignore-requirements ${unit}`,
    revive: `isUp() { systemctl show -p ActiveState ${unit} | grep -qE '=(active|activating)$'; }
{ isUp || { ${start}; sleep 2; isUp; }; }${thenBound}`,
  };
}

/** Shell function that prints the running units that are bound to a unit, and those that systemd stops with them. */
export const boundUnitsOf = `bound_units() {
  # systemctl quotes names with a backslash.
  values() { systemctl show "$@" | sed 's/^[^=]*=//; s/"//g; s/\\\\\\\\/\\\\/g'; }
  seen=" $1 "
  set -- $(values -p BoundBy -- "$1")
  while [ $# -gt 0 ]; do
    each=$1; shift
    case $seen in *" $each "*) continue ;; esac
    seen="$seen$each "
    systemctl -q is-active -- "$each" || continue
    printf '%s\\n' "$each"
    set -- "$@" $(values -p BoundBy -p RequiredBy -p RequisiteOf -p ConsistsOf -p PropagatesStopTo -- "$each")
  done
}`;

/** Prints the bound units that are neither running nor starting, unless etcd never went down: then drill did not stop them. */
export const stoppedWith = ({ boundUnits = [], pid = 0 }: HostEtcd): string =>
  `[ -e /proc/${pid} ] || for unit in ${boundUnits.map(quoted).join(' ')}; do
  jobs=$(systemctl list-jobs --no-legend "$unit")
  case $jobs in *start\\ *) continue ;; *' stop '*) ;; *) ! systemctl is-active "$unit" | grep -qE '^(activ|reload)' || continue ;; esac
  printf '%s\\n' "$unit"
done`;

/** The kubelet ignores files that start with a dot, so it stops the pod when its manifest gets such a name. */
export const aside = '.stopped-by-drill.';

function staticPod(manifest: string): HostService {
  const [folder, file] = [dirname(manifest), basename(manifest)];
  const start = bringBack(quoted(folder));
  return {
    name: `static pod ${file}`,
    start,
    stop: `mv ${quoted(manifest)} ${quoted(`${folder}/${aside}${file}`)}`,
    revive: start,
  };
}

/** Gives the manifests in a folder their names back, unless somebody has written new ones. Takes words of the shell. */
export const bringBack = (
  folder: string,
  file = '*',
): string => `for aside in ${folder}/${aside}${file}; do
  manifest=\${aside%/*}/\${aside##*/${aside}}
  if [ -e "$manifest" ]; then rm -f "$aside"; elif [ -e "$aside" ]; then mv "$aside" "$manifest"; fi
done`;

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

/** Succeeds if a kubelet runs: by itself, behind a shell, or inside k3s or MicroK8s. */
export const findKubelet = `pgrep -f '^(([^ ]*/)?(ba|da)?sh )?([^ ]*/)?(kubel(et|ite)(-v?[0-9][^ /]*)?|k3s[- ](server|agent))( |$)' >/dev/null`;

/** Shell function that prints where the kubelets of a host look for static pods. */
export const podFolders = `pod_folders() {
  echo /etc/kubernetes/manifests
  echo /var/lib/rancher/rke2/agent/pod-manifests
  for kubelet in $(pgrep -x kubelet); do
    words=$(tr '\\0' ' ' </proc/$kubelet/cmdline)
    echo "$words" | sed -n 's/.*--pod-manifest-path[= ]\\([^ ]*\\).*/\\1/p'
    for kind in config config-dir; do
      config=$(echo "$words" | sed -n "s/.*--$kind[= ]\\([^ ]*\\).*/\\1/p")
      [ -z "$config" ] || find "$config" -type f -exec sed -n 's/^staticPodPath: *//p' {} + | tr -d "\\"'"
    done
  done
}`;

/** Starts the static pods that drill stopped before the host was restarted, which ends the lease. */
export const startLeftPods = `${podFolders}
pod_folders | sort -u | while read -r folder; do
${bringBack('"$folder"')}
done`;

/** A folder as etcd sees it. */
export interface Mount {
  readonly path: string;
  /** Where its files are, if they do not survive a restart: `on a tmpfs, which…` */
  readonly lost?: string;
}

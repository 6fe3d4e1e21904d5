import type { Distribution } from '../../snapshot/kubernetes.ts';
import { rancherFolder } from '../../../cluster/external/rancher.ts';
import { quoted } from '../../../lib/advice.ts';

/** A host that runs a member of etcd and an API server. */
export interface Server {
  /** Of the member. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** For `ssh`. */
  readonly host: string;
  /** The data folder of etcd, or of k3s and RKE2. */
  readonly folder: string;
  /** The folder comes from the host. Otherwise it is the usual one, and the steps check that. */
  readonly isRead?: boolean;
  /** The configuration file of k3s or RKE2, if it is not the usual one. */
  readonly config?: string;
  /** Of the paths in the manifest of etcd when it was read. */
  readonly checksum?: string;
}

export const usualFolder: Readonly<Record<Distribution, string>> = {
  kubeadm: '/var/lib/etcd',
  k3s: rancherFolder('k3s'),
  rke2: rancherFolder('rke2'),
};

/** One step of a restore by hand; its lines run when they are pasted into a shell. */
export interface Step {
  readonly title: string;
  /** What to know before it. */
  readonly notes?: readonly string[];
  readonly lines: readonly string[];
}

/** Runs a script as root on a host. `host` is a word of the shell; `rest` continues the command. */
export const asRoot = (host: string, script: readonly string[], rest = ''): string[] => [
  `ssh ${host} sudo sh -e <<'END'${rest}`,
  ...script,
  'END',
];

/** The same on several hosts, one after another. Names those where it fails. */
export const onEach = (servers: readonly Server[], script: readonly string[]): string[] => {
  const [first = '', ...others] = asRoot(
    '"$host"',
    script,
    ' || echo "$host is not stopped: go on only if it is switched off"; done',
  );
  return [
    `for host in ${servers.map(({ host }) => quoted(host)).join(' ')}; do ${first}`,
    ...others,
  ];
};

/** Restarts a service on all nodes without one of these roles, as soon as Kubernetes can list them. */
export const onWorkers = (service: string, roles = ['control-plane']): string[] => [
  `kubectl get nodes -l '${roles.map((role) => `!node-role.kubernetes.io/${role}`).join()}' -o name | sed 's,^node/,,' |`,
  `  while read -r node; do ssh -n "$node" sudo systemctl restart ${service}; done`,
];

/** Without it, every process would seem to have ended. */
export const requirePgrep = `command -v pgrep >/dev/null || { echo 'This host has no pgrep: install procps, and repeat this step' >&2; exit 1; }`;

/** Prints the ids of the etcd processes, except zombies and those that are seen to have another network: pods of applications. */
export const hostEtcd = `for pid in $(pgrep -x etcd); do ! grep -qs ^State:.Z /proc/$pid/status || continue; net=/proc/$pid/ns/net; [ -e $net ] && [ -e /proc/1/ns/net ] && ! [ $net -ef /proc/1/ns/net ] || echo $pid; done`;

/** Waits until the API server and etcd have ended. pgrep takes no pattern above 15 characters. */
export const awaitEnd = `timeout 180 sh -c 'while pgrep -x kube-apiserver || ${hostEtcd} | grep .; do sleep 1; done' >/dev/null`;

/** Ends a step if a disk is mounted at or in the path that `printPath` prints: it would move along, and come back after a reboot. */
export const refuseMounted = (printPath: string, message: string): string[] => [
  String.raw`old=$(${printPath} | sed 's/ /\\040/g')`,
  '! grep -qF -e " $old " -e " $old/" /proc/mounts ||',
  `  { echo ${quoted(message)} >&2; exit 1; }`,
];

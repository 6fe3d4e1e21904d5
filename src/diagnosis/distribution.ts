import { startAdded } from '../etcd/start-added.ts';
import type { ClusterState } from './state.ts';

/** What runs the etcd of a Kubernetes cluster. Each has its own way to change members. */
export interface Distribution {
  /** How a host gets a member that is not in the member list. */
  readonly join: string;
  /** How to raise the quota. */
  readonly raiseQuota: string;
  /** What contains etcd, which cannot be upgraded alone. */
  readonly bundle?: string;
}

/** With such a file, etcd ignores all flags and variables. It does not start with both a flag and its variable. */
export const inConfigFile =
  '(inside their `--config-file` or as `ETCD_…` variables, if they are set up that way)';

const raiseQuota = `restart all members with a larger \`--quota-backend-bytes\` ${inConfigFile}`;

const rancher: Distribution = {
  // It also contains snapshots.
  join: 'join its host again: move `server/db` there away, and start k3s or RKE2 with the address of another server in `--server`',
  raiseQuota:
    'set a larger `etcd-arg: quota-backend-bytes=…` in config.yaml of all servers, and restart them one by one',
  bundle: 'k3s or RKE2',
};

const openShift: Distribution = {
  join: 'follow "Replacing an unhealthy etcd member" in the documentation of OpenShift, which adds it again',
  raiseQuota: 'raise `backendQuotaGiB` in the resource `etcd/cluster`, if your release has it',
  bundle: 'OpenShift',
};

const other: Distribution = {
  join: `join its host again with the tool that set it up, such as \`kubeadm\` or \`talosctl\`. If you run etcd yourself, add it with \`etcdctl member add\`, and start it ${startAdded}`,
  raiseQuota,
};

/** How to replace a member that is lost. These add it themselves, and need it removed before. */
const replacements: Readonly<Record<string, Replacement>> = {
  kubeadm: {
    join: 'run `kubeadm reset` on its host, and let it join again with `kubeadm join --control-plane`',
  },
  k3s: rancher,
  rke2: rancher,
  OpenShift: openShift,
  Talos: {
    remove: 'talosctl etcd remove-member',
    join: 'run `talosctl reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL` for its host, which joins again by itself',
  },
};

interface Replacement extends Pick<Distribution, 'join'> {
  /** The command before its id, if it is not that of `etcdctl`. */
  readonly remove?: string;
}

/** By what runs the etcd of a Kubernetes cluster. Undefined for a service that people run themselves. */
export const replacementOf = (owner: string | undefined): Replacement | undefined =>
  owner === 'service' ? undefined : (replacements[owner ?? ''] ?? other);

/** Other programs use `/registry/`, too. Large clusters keep events, leases or pods in a separate etcd. */
const isKubernetesKey = (key: string, root = '/registry/'): boolean =>
  key.startsWith(root) &&
  /^([^/]+\.k8s\.io|masterleases|events|leases|pods)\//.test(key.slice(root.length));

export const hasKubernetesKeys = ({ prefixes }: Pick<ClusterState, 'prefixes'>): boolean =>
  prefixes.value?.some(({ prefix }) => isKubernetesKey(prefix)) === true;

/** Undefined if no Kubernetes is known to use the cluster. */
export function distributionOf(state: ClusterState): Distribution | undefined {
  const prefixes = state.prefixes.value?.map(({ prefix }) => prefix);
  if (prefixes?.some((prefix) => isKubernetesKey(prefix, '/kubernetes.io/'))) return openShift;
  const isKubernetes = hasKubernetesKeys(state);
  // k3s and RKE2 name members after their hosts, with a suffix. Elsewhere, it may be a date.
  const hasSuffix = state.listed.some(({ name }) => /-(?!20\d{6})[0-9a-f]{8}$/.test(name));
  // They keep their certificates below `/bootstrap/`, and have no users.
  const fitsRancher = prefixes
    ? isKubernetes && prefixes.some((prefix) => prefix.startsWith('/bootstrap/'))
    : state.hasAuth !== true;
  if (hasSuffix && fitsRancher) return rancher;
  return isKubernetes ? other : undefined;
}

export const isRancher = (state: ClusterState): boolean => distributionOf(state) === rancher;

export const howToRaiseQuota = (state: ClusterState): string =>
  distributionOf(state)?.raiseQuota ?? raiseQuota;

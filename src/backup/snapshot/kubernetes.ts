import type { StoredKeyValue } from '../../etcd/key-value.ts';
import { lengthOf, type Span, spanAt, startsWith, viewOf } from '../../lib/span.ts';
import { recurringText } from './recurring-text.ts';

/** What a snapshot says about the Kubernetes cluster that it serves. */
export interface Kubernetes {
  /** Such as `pods` or `certificates.cert-manager.io`, the largest first. */
  readonly resources: readonly {
    readonly resource: string;
    readonly objects: number;
    readonly bytes: number;
  }[];
  /** Keys that encrypt objects, each with its provider; the snapshot does not contain them. */
  readonly encryptedWith: readonly string[];
  /** k3s and RKE2 encrypt the certificates of the cluster with its token, which the snapshot does not contain. */
  readonly needsToken: boolean;
  /** What runs its etcd; absent if it is none of these. */
  readonly distribution?: Distribution;
  /** What else is known to run its etcd: `service` if it is external, as with Kubespray. */
  readonly otherOwner?: 'OpenShift' | 'Talos' | 'service';
  /** Nodes of the control plane on which no member runs. */
  readonly withoutEtcd?: readonly string[];
  /** Of each cluster, if several share this etcd. Only one with a usual prefix tells what runs it. */
  readonly prefixes?: readonly string[];
}

export type Distribution = 'kubeadm' | 'k3s' | 'rke2';

type Pair = Pick<StoredKeyValue<Span>, 'key' | 'value'>;

/** Far more than any cluster has; later ones count as `others`, so that memory stays bounded. */
const mostResources = 4096;
const mostKeys = 20;

/** The prefix of the keys of an API server, if this is the namespace that every cluster has. */
export function prefixIn({ key, value }: Pair): Buffer | undefined {
  const length = lengthOf(key) - systemNamespace.length + 1;
  const isNamespace = startsWith(key, systemNamespace, length - 1);
  if (!isNamespace || !isObject(value)) return undefined;
  // A custom resource may be called `namespaces`, too. It is below the name of its group.
  const group = viewOf(key).toString().split('/').at(-3);
  return viewOf(value).includes(`"apiVersion":"${group}/`)
    ? undefined
    : Buffer.from(viewOf(key).subarray(0, length));
}

export const isUsualPrefix = (prefix: Buffer): boolean =>
  usualRoots.some((root) => root.equals(prefix));

/** Recognizes Kubernetes by its keys, below the usual prefixes and these, and counts its objects by resource. */
export function kubernetesReader(prefixes: readonly Buffer[] = []): {
  add(kv: Pair): void;
  /** Undefined if the snapshot has no objects. */
  read(memberNames?: readonly string[]): Kubernetes | undefined;
} {
  const roots = [...usualRoots, ...prefixes].toSorted((a, b) => b.length - a.length);
  const isShared = prefixes.length > 1;
  const counters = new Map<string, { objects: number; bytes: number }>();
  const encryptedWith = new Set<string>();
  let hasBootstrap = false;
  let hasObject = false;
  let isConfigEncrypted = false;
  /** Whether each belongs to the control plane. */
  const nodes = new Map<string, boolean>();
  const owners = new Set<Distribution | 'service'>();
  let otherOwner: Kubernetes['otherOwner'];
  const count = (named: string, bytes: number): void => {
    const counter = counters.get(named) ?? newCounter(named);
    counter.objects += 1;
    counter.bytes += bytes;
  };
  const newCounter = (named: string) => {
    const resource = counters.size < mostResources ? named : 'others';
    const counter = counters.get(resource) ?? { objects: 0, bytes: 0 };
    counters.set(resource, counter);
    return counter;
  };
  const noteOwner = (path: string, value: Buffer, isEncrypted: boolean): void => {
    if (path === 'clusterroles/system:talos-nodes') otherOwner = 'Talos';
    const owner = ownObjects.get(path);
    const isExternal = owner === 'kubeadm' && externalEtcd.test(value.toString('latin1'));
    if (owner) owners.add(isExternal ? 'service' : owner);
    isConfigEncrypted ||= owner === 'kubeadm' && isEncrypted;
    if (path.startsWith('minions/'))
      nodes.set(path.slice('minions/'.length), value.includes(controlPlaneLabel));
  };
  return {
    add({ key, value }) {
      if (startsWith(key, bootstrap)) hasBootstrap = true;
      const root = roots.find((each) => startsWith(key, each));
      if (root === undefined) return;
      if (ofOpenShift.includes(root) && isObject(value)) otherOwner = 'OpenShift';
      hasObject ||= isObject(value);
      const path = spanAt(key, key.start + root.length, key.end);
      const resource = resourceOf(path);
      const isEncrypted = startsWith(value, encrypted);
      count(resource, lengthOf(key) + lengthOf(value));
      if (encryptedWith.size < mostKeys && isEncrypted) encryptedWith.add(encryptionOf(value));
      if (tellingOwner.has(resource) && (!isShared || usualRoots.includes(root)))
        noteOwner(viewOf(path).toString(), viewOf(value), isEncrypted);
    },
    read(memberNames = []) {
      if (!hasObject && owners.size === 0 && !otherOwner) return undefined;
      // A migration may copy the objects of another distribution, but not what is below `/bootstrap/`.
      const fits = (each: string): boolean => ['k3s', 'rke2'].includes(each) === hasBootstrap;
      const owner = [...owners].find(fits) ?? [...owners][0];
      let distribution = owner === 'service' ? undefined : owner;
      if (owner === 'service') otherOwner ??= owner;
      // kubeadm names its members after their nodes; k3s and RKE2 add a suffix.
      const isOwn = (name: string): boolean =>
        distribution === 'kubeadm'
          ? !isConfigEncrypted || nodes.has(name)
          : rancherSuffix.test(name);
      const names = memberNames.filter(Boolean);
      if (distribution && names.length > 0 && !names.some(isOwn))
        [distribution, otherOwner] = [undefined, otherOwner ?? 'service'];
      const withoutEtcd = distribution ? controlPlaneWithout(memberNames, nodes, hasBootstrap) : [];
      const resources = Array.from(counters, ([resource, sums]) => ({ resource, ...sums }));
      resources.sort((a, b) => b.bytes - a.bytes);
      return {
        resources,
        encryptedWith: [...encryptedWith].filter((key) => !(hasBootstrap && ofRancher.test(key))),
        needsToken: hasBootstrap,
        ...(distribution && { distribution }),
        ...(otherOwner && { otherOwner }),
        ...(withoutEtcd.length > 0 && { withoutEtcd }),
        ...(isShared && { prefixes: prefixes.map(String).toSorted() }),
      };
    },
  };
}

/** The control-plane nodes that run none of these members. A member without a name may run on any of them. */
function controlPlaneWithout(
  memberNames: readonly string[],
  nodes: ReadonlyMap<string, boolean>,
  isRancher: boolean,
): string[] {
  if (memberNames.length === 0 || memberNames.includes('')) return [];
  const hosts = memberNames.flatMap((name) => [name, name.replace(rancherSuffix, '')]);
  // Older releases of k3s named a member after its host without the domain.
  const isHost = (node: string) => hosts.some((host) => `${node}.`.startsWith(`${host}.`));
  // k3s and RKE2 can add an id to the name of a node, too.
  const hasMember = (node: string) =>
    isHost(node) || (isRancher && isHost(node.replace(rancherSuffix, '')));
  return [...nodes]
    .flatMap(([node, isControlPlane]) => (isControlPlane && !hasMember(node) ? node : []))
    .toSorted();
}

/** OpenShift also runs its own API server, which uses other prefixes. */
const ofOpenShift: Buffer[] = [Buffer.from('/kubernetes.io/'), Buffer.from('/openshift.io/')];
const usualRoots = [Buffer.from('/registry/'), ...ofOpenShift];
const systemNamespace = Buffer.from('/namespaces/kube-system');
const bootstrap = Buffer.from('/bootstrap/');
const encrypted = Buffer.from('k8s:enc:');
/** k3s and RKE2 keep the keys that they generate with their certificates, below `/bootstrap/`. */
const ofRancher = /^(aescbc|secretbox)key\b/;
export const rancherSuffix = /-[\da-f]{8}$/;
const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';
const longestHead = 300;

/** As protobuf, encrypted, as JSON or as CBOR. */
const isObject = (value: Span): boolean =>
  startsWith(value, protobuf) ||
  startsWith(value, encrypted) ||
  usualFields.every((field) => viewOf(value).includes(field));

const protobuf = Buffer.from('k8s\0');
const usualFields = ['apiVersion', 'kind', 'metadata'].map((field) => Buffer.from(field));

/** The resources of the objects that tell what runs a cluster. */
const tellingOwner = new Set(['clusterroles', 'configmaps', 'nodes', 'secrets']);

/** An object that each distribution creates in every cluster. */
const ownObjects = new Map<string, Distribution>([
  ['configmaps/kube-system/kubeadm-config', 'kubeadm'],
  ['secrets/kube-system/k3s-serving', 'k3s'],
  ['secrets/kube-system/rke2-serving', 'rke2'],
]);

/** In the configuration of kubeadm, which old clusters store in JSON. */
const externalEtcd = /\betcd:(\s|\\n)+external:/;

/** Some built-in resources have other names in etcd. */
const renamed = [
  { stored: Buffer.from('minions/'), resource: 'nodes' },
  { stored: Buffer.from('services/specs/'), resource: 'services' },
  { stored: Buffer.from('services/endpoints/'), resource: 'endpoints' },
];

/** Resources of a group are below it: `cert-manager.io/certificates/…`. */
function resourceOf(path: Span): string {
  const first = partAt(path, path.start);
  const name = recurringText(first);
  if (name.includes('.')) return `${recurringText(partAt(path, first.end + 1))}.${name}`;
  return renamed.find(({ stored }) => startsWith(path, stored))?.resource ?? name;
}

/** From `start` up to the next slash. */
function partAt(path: Span, start: number): Span {
  const { bytes, end } = path;
  let at = start;
  while (at < end && bytes[at] !== slashByte) at += 1;
  return spanAt(path, start, at);
}

const slashByte = '/'.charCodeAt(0);

/** `k8s:enc:aescbc:v1:key1:…` is encrypted with `key1` of `aescbc`. */
function encryptionOf(value: Span): string {
  const [, , provider = '', , name = ''] = viewOf(value)
    .toString('latin1', 0, longestHead)
    .split(':');
  return `${name} (${provider})`;
}

import type { EtcdClient } from '../../etcd/client.ts';
import { EtcdError, needsLogin } from '../../etcd/error.ts';
import { KV } from '../../etcd/proto/etcd_pb.js';
import { rpc } from '../../etcd/rpc.ts';
import type { StoredKeyValue } from '../../etcd/key-value.ts';
import { isBeingDeleted, namespaceIn, namespaceOf } from './being-deleted.ts';

/** A namespace that is gone, or that Kubernetes is still deleting. */
export interface UnfitNamespace {
  readonly key: string;
  readonly isGone: boolean;
  /** How many of the lost objects belong to it. */
  readonly objects: number;
}

const readWithinMs = 10_000;

type State = 'present' | 'being-deleted' | 'gone';

/** Checks the namespaces of objects before they are written back. These may lie outside the prefix. */
export function usedNamespaces(client: EtcdClient) {
  const used = new Map<string, { readonly state: State; objects: number }>();
  const written = new Set<string>();
  return {
    /** False for an object that Kubernetes would delete again with its namespace. */
    async admit(object: StoredKeyValue): Promise<boolean> {
      const name = String(object.key);
      if (namespaceIn(name)) written.add(name);
      for (const key of namespaceKeysOf(object)) {
        const namespace = used.get(key) ?? { state: await stateOf(client, key), objects: 0 };
        used.set(key, namespace);
        namespace.objects += 1;
        if (namespace.state === 'being-deleted') return false;
      }
      return true;
    },
    unfit: (): UnfitNamespace[] =>
      [...used]
        .filter(
          ([key, { state }]) =>
            state === 'being-deleted' || (state === 'gone' && !written.has(key)),
        )
        .map(([key, { state, objects }]) => ({ key, isGone: state === 'gone', objects })),
  };
}

/** Where the namespace of an object may be stored; empty for other keys. */
function namespaceKeysOf({ key, value }: StoredKeyValue): string[] {
  const name = String(key);
  const isObject = /^k8s|^\{"(?:apiVersion|kind)"/.test(value.toString('latin1', 0, 16));
  if (!isObject || namespaceIn(name)) return [];
  return rootsOf(name).map((root) => `${root}/namespaces/${namespaceOf(name)}`);
}

/** A namespace that the user may not read counts as present. */
async function stateOf(client: EtcdClient, key: string): Promise<State> {
  const now = await stored(client, key);
  if (now?.length !== 0) return isBeingDeleted(now?.[0]?.value) ? 'being-deleted' : 'present';
  // Where the API servers keep namespaces, there is `default`, which cannot be deleted.
  const usual = await stored(client, key.replace(/[^/]+$/, 'default'));
  return usual?.length ? 'gone' : 'present';
}

/** What the prefix of the API servers may be, if the key is that of an object in a namespace. */
const rootsOf = (key: string): string[] =>
  [...key.matchAll(/(?!^)\//g)]
    .flatMap(({ index }) => (hasNamespace(key.slice(index)) ? key.slice(0, index) : []))
    // The second API server of OpenShift uses the namespaces of the first, except for `oauth/clients` and the like.
    .map((root) =>
      root === '/openshift.io' && !key.startsWith(`${root}/oauth/`) ? '/kubernetes.io' : root,
    );

/** `/secrets/shop/a`, but not `/example.com/widgets/a`. */
const hasNamespace = (key: string): boolean =>
  /^\/(?:[^/]*\.[^/]*\/[^/]+|[^/.]+(?:\/[^/]+)?)\/[^/]+\/[^/]+$/.test(key);

/** Undefined if the user may not read the key. Throws `EtcdError`. */
async function stored(client: EtcdClient, key: string) {
  try {
    const { kvs } = await rpc(client, KV.method.range, { key: Buffer.from(key) }, readWithinMs);
    return kvs.map(({ value }) => ({ value: Buffer.from(value) }));
  } catch (error) {
    if (error instanceof EtcdError && needsLogin(error.details)) return undefined;
    throw error;
  }
}

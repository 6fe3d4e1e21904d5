import type { EtcdClient } from '../../etcd/client.ts';
import type { StoredKeyValue } from '../snapshot/key-value.ts';
import { isBeingDeleted, namespaceIn, namespaceOf } from './being-deleted.ts';

export interface UnfitNamespace {
  readonly key: string;
  readonly isGone: boolean;
}

/** Notes the namespaces of objects that are written back. These may lie outside the prefix. */
export function usedNamespaces() {
  const used = new Set<string>();
  const written = new Set<string>();
  return {
    add({ key, value }: StoredKeyValue): void {
      const name = String(key);
      if (namespaceIn(name)) written.add(name);
      else if (/^k8s|^\{"(?:apiVersion|kind)"/.test(value.toString('latin1', 0, 16)))
        for (const root of rootsOf(name)) used.add(`${root}/namespaces/${namespaceOf(name)}`);
    },
    /** Those that are gone, or that Kubernetes is still deleting, as far as the user may read them. */
    async unfit(client: EtcdClient): Promise<UnfitNamespace[]> {
      const found: UnfitNamespace[] = [];
      for (const key of [...used].filter((each) => !written.has(each))) {
        const now = await stored(client, key);
        // Where the API servers keep namespaces, there is `default`, which cannot be deleted.
        const isGone =
          now?.length === 0 && !!(await stored(client, key.replace(/[^/]+$/, 'default')))?.length;
        if (isGone || isBeingDeleted(now?.[0]?.value ?? '')) found.push({ key, isGone });
      }
      return found;
    },
  };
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

/** Undefined if etcd does not tell. */
async function stored(client: EtcdClient, key: string) {
  const read = await client.perform({ kind: 'range', key }, { deadlineMs: 5000 });
  return read.status === 'ok' && 'kvs' in read.result ? read.result.kvs : undefined;
}

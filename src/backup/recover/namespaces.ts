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
      else if (
        hasNamespace(name) &&
        /^k8s|^\{"(?:apiVersion|kind)"/.test(value.toString('latin1', 0, 16))
      )
        used.add(`/${name.split('/')[1]}/namespaces/${namespaceOf(name)}`);
    },
    /** Those that are gone, or that Kubernetes is still deleting, as far as the user may read them. */
    async unfit(client: EtcdClient): Promise<UnfitNamespace[]> {
      const found: UnfitNamespace[] = [];
      for (const key of [...used].filter((each) => !written.has(each))) {
        const now = await firstKey(client, { key });
        // With another prefix of the API servers, or in OpenShift, namespaces are elsewhere.
        const folder = key.slice(0, key.lastIndexOf('/'));
        const isGone =
          now?.length === 0 &&
          !!(await firstKey(client, { key: `${folder}/`, end: `${folder}0` }))?.length;
        if (isGone || isBeingDeleted(now?.[0]?.value ?? '')) found.push({ key, isGone });
      }
      return found;
    },
  };
}

/** `/registry/secrets/shop/a`, but not `/registry/example.com/widgets/a`. */
const hasNamespace = (key: string): boolean =>
  /^\/[^/]+\/(?:[^/]*\.[^/]*\/[^/]+|[^/.]+(?:\/[^/]+)?)\/[^/]+\/[^/]+$/.test(key);

/** Undefined if etcd does not tell. */
async function firstKey(
  client: EtcdClient,
  range: { readonly key: string; readonly end?: string },
) {
  const read = await client.perform({ kind: 'range', ...range, limit: 1 }, { deadlineMs: 5000 });
  return read.status === 'ok' && 'kvs' in read.result ? read.result.kvs : undefined;
}

import type { EtcdClient } from '../../etcd/client.ts';
import type { StoredKeyValue } from '../snapshot/key-value.ts';
import { isBeingDeleted, namespaceIn, namespaceOf } from './being-deleted.ts';

/** Notes the namespaces of objects that are written back. These may lie outside the prefix. */
export function usedNamespaces() {
  const used = new Set<string>();
  const written = new Set<string>();
  return {
    add({ key, value }: StoredKeyValue): void {
      const name = String(key);
      if (namespaceIn(name)) written.add(name);
      else if (/^k8s|^\{"(?:apiVersion|kind)"/.test(value.toString('latin1', 0, 16)))
        used.add(`/${name.split('/')[1]}/namespaces/${namespaceOf(name)}`);
    },
    /** Those that Kubernetes is still deleting, as far as the user may read them. */
    async terminating(client: EtcdClient): Promise<string[]> {
      const names: string[] = [];
      for (const key of [...used].filter((each) => !written.has(each))) {
        const read = await client.perform({ kind: 'range', key }, { deadlineMs: 5000 });
        const [now] = read.status === 'ok' && 'kvs' in read.result ? read.result.kvs : [];
        if (now && isBeingDeleted(now.value)) names.push(namespaceIn(key) ?? key);
      }
      return names;
    },
  };
}

import { randomBytes } from 'node:crypto';
import type { EtcdClient } from '../../src/etcd/client.ts';
import { KV } from '../../src/etcd/proto/etcd_pb.js';
import { rpc } from '../../src/etcd/rpc.ts';

/** Begins like an object of Kubernetes. */
const text = (bytes: number) => (): Buffer =>
  Buffer.from(`k8s\0${randomBytes(bytes / 2 - 2).toString('hex')}`);

/** How many times as long as the programs of etcd drill may take. */
const goals = { backup: 1.2, restore: 1.3 };

/** A million large values would fit into no etcd, so there is one for every hundred keys of the others. */
export const kinds = {
  '1kb': { title: '1 KB', share: 1, perTxn: 128, value: text(1000), goals },
  small: {
    title: '32 bytes',
    share: 1,
    perTxn: 128,
    value: text(32),
    goals: { backup: 2, restore: 2 },
  },
  large: { title: '100 KB', share: 0.01, perTxn: 10, value: text(100_000), goals },
  binary: { title: '1 KB, binary', share: 1, perTxn: 128, value: () => randomBytes(1000), goals },
} as const;
export type Kind = (typeof kinds)[keyof typeof kinds];

export const prefix = '/registry/';
/** A tenth of the keys. */
export const onePart = `${prefix}kind0/`;
const writers = 4;

/** Writes keys that are named like those of Kubernetes, in another order than that of their names. */
export async function fill(client: EtcdClient, keys: number, kind: Kind): Promise<void> {
  const values = Array.from({ length: 101 }, kind.value);
  const put = (index: number) => {
    const key = Buffer.from(`${prefix}kind${index % 10}/namespace${index % 97}/object-${index}`);
    const value = values[index % values.length] ?? key;
    return { request: { case: 'requestPut' as const, value: { key, value } } };
  };
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < keys) {
      const [from, length] = [next, Math.min(kind.perTxn, keys - next)];
      next += length;
      const success = Array.from({ length }, (_, index) => put(from + index));
      await rpc(client, KV.method.txn, { success }, 60_000);
    }
  };
  await Promise.all(Array.from({ length: writers }, write));
}

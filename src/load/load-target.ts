import type { Access } from '../etcd/client.ts';

/** A member's client endpoint. */
export interface LoadTarget {
  readonly name: string;
  /** `host:port` */
  readonly address: string;
  /** For clients that need only the keys of the load. */
  readonly application?: Access;
  /** For those that read everything, compact or defragment. */
  readonly root?: Access;
}

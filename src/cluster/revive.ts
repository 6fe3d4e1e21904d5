import type { EtcdAdmin } from '../etcd/admin.ts';
import type { EtcdClient } from '../etcd/client.ts';

/** A member that was started from a clone of its disk. */
export interface RevivedMember {
  readonly name: string;
  readonly client: EtcdClient;
  readonly admin: EtcdAdmin;
}

export type Revived<T> =
  | { readonly kind: 'started'; readonly result: T }
  /** A member exited or did not answer. */
  | {
      readonly kind: 'failed';
      readonly reason: string;
      /** Otherwise the member may only have lacked the time to answer. */
      readonly hasExited: boolean;
      readonly members: readonly { readonly name: string; readonly problem?: string }[];
    };

/**
 * Starts a cluster from a clone of all disks, as after a power cut, on a separate network. Calls `use` with the voters
 * once every member answers, and then stops the cluster.
 */
export type Revive = <T>(
  clone: string,
  use: (members: readonly RevivedMember[]) => Promise<T>,
) => Promise<Revived<T>>;

/**
 * Returns what starts the members that would come back if the power was cut now, with their present versions and flags.
 * It is the same function until they change; undefined while a container is being replaced, or without a quorum.
 */
export type PrepareRevival = () => Promise<Revive | undefined>;

import type { EtcdTarget } from '../../../etcd/client.ts';
import type { ClusterFile } from '../cluster-file.ts';
import type { MemberLocation } from '../identify-members.ts';

/** Where the members are, and their certificates. */
export interface Found {
  readonly places: readonly MemberLocation[];
  readonly tls?: ClusterFile['tls'];
  /** In pods: the user that was named. Without one, their Secrets tell. */
  readonly user?: string | undefined;
}

/** The certificates and the login that the user has named. */
export interface GivenAccess {
  readonly files: ClusterFile['tls'];
  /** How to connect to a client URL with them. */
  readonly targetsAt: (url: string) => EtcdTarget[];
}

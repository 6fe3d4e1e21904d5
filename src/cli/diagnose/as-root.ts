import type { ClusterState } from '../../diagnosis/state.ts';

/** The password of another user is in the variables. */
export function asRoot({ login = [], clusterFile }: ClusterState): string {
  const password =
    clusterFile === undefined ? '`ETCDCTL_PASSWORD`' : '`ETCDCTL_PASSWORD` and `DRILL_PASSWORD`';
  const user = login.includes('--user') ? '' : '`ETCDCTL_USER` to `root` and ';
  return `The commands need the user root: first set ${user}${password} to its password.`;
}

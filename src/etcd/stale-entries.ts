import { listed } from '../lib/listed.ts';
import type { MemberInfo } from './admin-answers.ts';
import { BrokenCluster } from './broken-cluster.ts';

/** For members that remain from a start on a restored database without its log. 3.6 has them only in the database. */
export const restoreAgain =
  'Restore again with a new token, and with `--wal-dir` if etcd starts with that flag. If clients have written since, take a backup first, and restore that one. Do not use `etcdctl member remove` for stale members: every member of etcd 3.6 would crash, also at each later start';

/** A restore names its members before they start, unlike `member add`. So does `--initial-cluster`. */
export const looksStale = ({ name, clientUrls }: MemberInfo): boolean =>
  name !== '' && clientUrls.length === 0;

/** About absent members of which one `looksStale`. */
export const ifStale =
  'If there is no such member, restore again with the whole data directory: after a restore, removing it may crash etcd 3.6';

/** `member add` refuses an address that is in use, so absent members with that of a running one remain from a restore. */
export function findStale(
  absent: readonly MemberInfo[],
  running: readonly MemberInfo[],
): BrokenCluster | undefined {
  const taken = running.flatMap(({ peerUrls }) => peerUrls);
  const stale = absent.filter(
    (each) => looksStale(each) && each.peerUrls.some((url) => taken.includes(url)),
  );
  if (stale.length === 0) return undefined;
  return new BrokenCluster(
    `the cluster lists stale members with the same peer addresses as running ones: ${listed(stale.map(({ id }) => id))}`,
    restoreAgain,
  );
}

import { listed } from '../lib/listed.ts';
import type { MemberInfo } from './admin-answers.ts';

/** For members that remain from a start on a restored database without its log. 3.6 has them only in the database. */
export const restoreAgain =
  'Restore again with a new token, and with `--wal-dir` if etcd starts with that flag. If clients have written since, take a backup first, and restore that one. Do not use `etcdctl member remove` for stale members: every member of etcd 3.6 would crash, also at each later start';

/** A restore names its members before they start, unlike `member add`. So does `--initial-cluster`. */
export const looksStale = ({ name, clientUrls }: MemberInfo): boolean =>
  name !== '' && clientUrls.length === 0;

/** `member add` refuses an address that is in use, so absent members with that of a running one remain from a restore. */
export function describeStale(
  absent: readonly MemberInfo[],
  running: readonly MemberInfo[],
): string | undefined {
  const taken = running.flatMap(({ peerUrls }) => peerUrls);
  const stale = absent.filter(
    (each) => looksStale(each) && each.peerUrls.some((url) => taken.includes(url)),
  );
  return stale.length === 0
    ? undefined
    : `lists stale members with the same peer addresses as running ones: ${listed(stale.map(({ id }) => id))}`;
}

import type { SnapshotSource } from '../../packed/snapshot-source.ts';
import { readBuckets } from '../../snapshot/bolt/buckets.ts';
import { walk } from '../../snapshot/bolt/walk.ts';
import { openSnapshotFile } from '../../snapshot/snapshot-file.ts';
import { encode, numbered } from '../wal/protobuf.ts';

// The etcd that applies a log is a guest: no member, so never the leader. It proposes nothing, lets no lease expire, and
// raises no alarm. Two last entries add it to the cluster and remove it again, upon which it saves its database and exits.

/** Its id contains the index of its removal, so the database shows that the replay got there. */
export const guestId = (removalIndex: number): bigint => (0xd217n << 48n) | BigInt(removalIndex);

/** A socket in its own folder. */
export const guestUrl = 'unix://guest:0';

/** The data of the two entries. */
export const visitOf = (id: bigint): Uint8Array[] => [
  encode(numbered(1, adds, id, Buffer.from(`{"id":${id},"peerURLs":["${guestUrl}"]}`))),
  encode(numbered(1, removes, id)),
];

const [adds, removes] = [0, 1];

/** Whether the guest that was removed at this index has left the database. */
export function isReplayed({ index, ...source }: SnapshotSource & { index: number }): boolean {
  using file = openSnapshotFile(source);
  const removed = readBuckets(file.database).get('members_removed');
  if (removed === undefined) return false;
  const id = guestId(index).toString(16);
  return walk(file.database, removed, 'ascending').some(({ key }) => key.toString() === id);
}

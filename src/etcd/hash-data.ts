import type { HashKv } from './admin-answers.ts';
import type { EtcdAdmin } from './admin.ts';
import { isCompacted } from './error.ts';

export type HashingAdmin = Pick<EtcdAdmin, 'hashKv' | 'countKeys'>;

/**
 * Hashes the data of one member at a revision. For the revision of a compaction, etcd repeats the hash of that time, and
 * before 3.5 it refuses; asked for its newest revision, it reads its data. Throws if the member has no such hash.
 */
export async function hashData(
  admin: HashingAdmin,
  revision: number,
  withinMs: number,
): Promise<HashKv> {
  const [named] = await Promise.allSettled([admin.hashKv(revision, withinMs)]);
  const mayBeNewest =
    named.status === 'fulfilled' ? named.value.revision === revision : isCompacted(named.reason);
  const newest = mayBeNewest ? await admin.hashKv(0, withinMs) : undefined;
  if (newest?.revision === revision) {
    if (await isRepeated(admin, newest)) throw new Error(onlyRepeated);
    return newest;
  }
  if (named.status === 'rejected') throw named.reason;
  return named.value;
}

const onlyRepeated =
  'after a compaction at revision 0 and one at the newest revision, etcd repeats old hashes until the next write';

/** A repeated hash names the compaction before its own. */
async function isRepeated(admin: HashingAdmin, hashed: HashKv): Promise<boolean> {
  if (!hashed.mayBeRepeated || hashed.compactRevision === hashed.revision) return false;
  return await admin.countKeys(hashed.revision - 1).then(
    () => false,
    (error: unknown) => {
      if (isCompacted(error)) return true;
      throw error;
    },
  );
}

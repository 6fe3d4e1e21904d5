import { messageOf } from '../lib/errors.ts';
import type { openAdmin } from './admin.ts';
import { isFutureRevision } from './error.ts';
import { hashData } from './hash-data.ts';

/** The data of one member. All are absent if it does not answer. */
export interface HashedMember {
  readonly hash?: number;
  readonly compactRevision?: number;
  readonly hashRevision?: number;
  /** Why it did not hash. */
  readonly notHashed?: string;
}

/** A member hashes more than this for so long that clients notice. */
export const mostHashedBytes = 2 ** 28;

/** A database of some gigabytes takes longer than other calls. */
const hashesWithinMs = 60_000;
/** A compaction between two hashes makes them differ. */
const mostRounds = 3;

type Admin = Pick<ReturnType<typeof openAdmin>, 'status' | 'hashKv' | 'countKeys'>;

/**
 * Hashes the data of all members at one revision, one member after another: writes on a member wait meanwhile. Without
 * `at`, it is the newest that every member has. A user may need the role root for that.
 */
export async function hashInTurn(
  members: readonly { readonly admin: Admin }[],
  at?: number,
): Promise<HashedMember[]> {
  for (let round = 1; ; round += 1) {
    const statuses = await Promise.allSettled(members.map(({ admin }) => admin.status()));
    const revisions = statuses.map((each) =>
      each.status === 'fulfilled' ? each.value.revision : Infinity,
    );
    const revision = at ?? Math.min(...revisions);
    const hashes: HashedMember[] = [];
    for (const [index, { admin }] of members.entries())
      hashes.push(revisions[index] === Infinity ? {} : await hashAt(admin, revision));
    const asked = hashes.filter(
      ({ notHashed = '' }, index) => revisions[index] !== Infinity && !isFutureRevision(notHashed),
    );
    const compacted = new Set(asked.map(({ compactRevision }) => compactRevision));
    if (compacted.size > 1 && round < mostRounds) continue;
    const admins = members.flatMap(({ admin }, nth) =>
      hashes[nth]?.hash === undefined ? [] : admin,
    );
    return (await differByLeftovers(admins, hashes, revision))
      ? hashes.map((each) => (each.hash === undefined ? each : emptied))
      : hashes;
  }
}

export const emptied = {
  notHashed: 'without any key, etcd also hashes the revisions that a compaction is still removing',
};

/** Whether `emptied` may explain why these hashes differ. A member that does not count may have keys. */
export async function differByLeftovers(
  admins: readonly Admin[],
  hashes: readonly HashedMember[],
  revision: number,
): Promise<boolean> {
  const differ = new Set(hashes.flatMap(({ hash }) => hash ?? [])).size > 1;
  if (!differ || hashes.every(({ compactRevision = 0 }) => compactRevision <= 0)) return false;
  const counts = await Promise.allSettled(admins.map((admin) => admin.countKeys(revision)));
  return counts.every((each) => each.status === 'fulfilled' && each.value === 0);
}

async function hashAt(admin: Admin, revision: number): Promise<HashedMember> {
  try {
    const { hash, compactRevision } = await hashData(admin, revision, hashesWithinMs);
    return { hash, compactRevision, hashRevision: revision };
  } catch (error) {
    return { notHashed: messageOf(error) };
  }
}

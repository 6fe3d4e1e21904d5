import { bytes, sentenceCase } from '../../../lib/format.ts';
import { nameList } from '../../../lib/listed.ts';
import { hiddenQuota } from '../compare-members.ts';
import { howToRaiseQuota } from '../distribution.ts';
import { freeSpace } from '../free-space.ts';
import { quotaOf } from '../member-quota.ts';
import { sampled } from '../read-prefixes.ts';
import { judged, type Rule } from '../rule.ts';
import type { ClusterState, MemberState } from '../state.ts';
import { unreached } from '../unreached.ts';

/** Shares of the quota. A full database stops all writes. */
export const warnFrom = 0.8;
export const fullFrom = 0.9;
/** The largest request that etcd accepts by default, with a reserve. */
const requestBytes = 2 * 1024 ** 2;

export const space: Rule = (state) => {
  // The alarm says it already.
  if (state.alarms.some(({ alarm }) => alarm === 'NOSPACE')) return { problems: [] };
  const known = state.members.flatMap((member) => {
    const quotaBytes = quotaOf(member);
    return quotaBytes === undefined ? [] : { ...member, quotaBytes };
  });
  const [fullest] = known
    .map((member) => ({ ...member, share: member.dbSizeBytes / member.quotaBytes }))
    .toSorted((a, b) => b.share - a.share);
  if (fullest === undefined) return { unseen: hiddenQuota };
  const { name, share, quotaBytes } = fullest;
  const untold = [
    ...state.members.filter((each) => each.id !== undefined && !quotaOf(each)),
    ...unreached(state),
  ];
  const current = currentBytes(state, quotaBytes);
  const { how, commands } = freeSpace(state);
  const align = howToAlignQuotas(state);
  const used = `${(100 * share).toFixed(share > 0.1 ? 0 : 1)}% of its quota of ${bytes(quotaBytes)}`;
  return judged(
    share < warnFrom
      ? []
      : [
          {
            severity: known.some(isAlmostFull) ? 'failure' : 'warning',
            member: name,
            why: `the database of ${name} uses ${used}${mostBelow(state)}: nobody can write once it is full`,
            remedy:
              align ??
              (current === undefined
                ? `${sentenceCase(how)}, or ${howToRaiseQuota(state)}`
                : littleToFree(state, current, how)),
            ...(align === undefined && { commands }),
          },
        ],
    quotaBytes === Infinity ? 'the databases have no quota' : `the fullest database uses ${used}`,
    untold.length > 0 && `the quota of ${nameList(untold)}`,
  );
};

/** A file that is mostly free does not grow. But etcd refuses a request that does not fit between its size and the quota. */
function isAlmostFull(member: MemberState & { readonly quotaBytes: number }): boolean {
  const { dbSizeBytes, inUseBytes = dbSizeBytes, quotaBytes } = member;
  const hasRoom = inUseBytes < dbSizeBytes / 2 && dbSizeBytes + requestBytes < quotaBytes;
  return dbSizeBytes / quotaBytes >= fullFrom && !hasRoom;
}

/** The smallest quota stops the whole cluster. Undefined unless all databases have room in the largest one. */
export function howToAlignQuotas({ members }: ClusterState): string | undefined {
  const largest = Math.max(...members.map((member) => quotaOf(member) ?? 0));
  const smaller = members.filter((member) => (quotaOf(member) ?? largest) < largest);
  const hasRoom = members.every(({ dbSizeBytes }) => dbSizeBytes < warnFrom * largest);
  return smaller.length > 0 && hasRoom
    ? `Other members have a larger quota, with enough room: restart ${nameList(smaller)} with \`--quota-backend-bytes=${largest === Infinity ? -1 : largest}\`, too`
    : undefined;
}

/** The largest prefix, as an estimate. Nothing unless it takes most of the database. */
export function mostBelow(state: Pick<ClusterState, 'members' | 'prefixes'>): string {
  const { members, prefixes = [] } = state;
  if (estimatedBytes(state) === undefined) return '';
  // Old revisions and free pages take the rest, and they may be those of any prefix.
  const all = Math.max(...members.map(({ dbSizeBytes }) => dbSizeBytes));
  const [largest] = prefixes;
  if (!largest?.prefix || largest.bytes <= all / 2) return '';
  const { prefix, keys } = largest;
  const assumed =
    keys > sampled
      ? ` if all ${keys.toLocaleString('en')} keys there are as large as the first ${sampled}`
      : '';
  return ` (most of it is below ${prefix}${assumed})`;
}

/** What the newest values of all keys take, if that alone fills most of the quota: no compaction removes them. */
export function currentBytes(
  state: Pick<ClusterState, 'members' | 'prefixes'>,
  quotaBytes: number,
): number | undefined {
  const all = estimatedBytes(state) ?? 0;
  return all > warnFrom * quotaBytes ? all : undefined;
}

/** Of the newest values. Undefined if it exceeds what the database has in use: the sampled keys are not typical. */
export function estimatedBytes({
  members,
  prefixes = [],
}: Pick<ClusterState, 'members' | 'prefixes'>): number | undefined {
  const all = prefixes.reduce((sum, each) => sum + each.bytes, 0);
  const inUse = members.map(({ inUseBytes, dbSizeBytes }) => inUseBytes ?? dbSizeBytes);
  return all <= Math.max(...inUse) ? all : undefined;
}

/** The estimate may be wrong, so the advice begins with a compaction, and only then deletes keys. */
export const littleToFree = (state: ClusterState, current: number, how: string): string =>
  `A sample of keys suggests that the newest values alone take about ${bytes(current)}, which no compaction frees. If so, delete keys you no longer need and run this again, or ${howToRaiseQuota(state)}. To find out, ${how}`;

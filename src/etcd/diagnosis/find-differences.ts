import { type EtcdAdmin, patientMs } from '../admin.ts';
import type { MemberStatus } from '../admin-answers.ts';
import { compareUnhashed, type ListingAdmin } from '../compare-unhashed.ts';
import type { MemberState } from './state.ts';

type Difference = Pick<MemberState, 'revision' | 'differsFrom'>;

/**
 * Finds members with different data without hashing it, which would delay writes. An entry of the log adds one revision
 * at most, so members that have executed the same entries cannot be further apart than the entries written meanwhile.
 */
export async function findDifferences(
  /** Without those that do not answer. */
  admins: readonly (Pick<EtcdAdmin, 'status'> | undefined)[],
  clusterId: string | undefined,
): Promise<Difference[]> {
  const ask = () =>
    Promise.all(admins.map(async (admin) => admin?.status(patientMs).catch(() => undefined)));
  const [before, after] = [await ask(), await ask()];
  const isUnused = after.every((status) => status?.revision === 1);
  const known = before.map((first, index) => {
    const last = after[index];
    return first?.appliedIndex !== undefined &&
      last !== undefined &&
      last.clusterId === clusterId &&
      (isUnused || !mayLoadSnapshot(first, last))
      ? { id: last.memberId, executed: first.appliedIndex, first, last }
      : undefined;
  });
  type Known = NonNullable<(typeof known)[number]>;
  const isAhead = (one: Known, other: Known): boolean =>
    one.first.revision - other.last.revision > Math.max(0, one.last.raftIndex - other.executed);
  return known.map((one) =>
    one
      ? {
          revision: one.last.revision,
          differsFrom: known.flatMap((other) =>
            other && (isAhead(one, other) || isAhead(other, one)) ? other.id : [],
          ),
        }
      : {},
  );
}

/** Adds the differences in users and leases to healthy voters that agree in everything else. */
export async function compareUsersAndLeases(
  members: readonly MemberState[],
  admins: readonly { readonly admin: ListingAdmin }[],
): Promise<readonly MemberState[]> {
  const voters = members.filter((each) => !each.isLearner && !each.unhealthy && each.differsFrom);
  if (voters.length < 2 || members.some(({ differsFrom }) => differsFrom?.length)) return members;
  const lacking = await compareUnhashed(
    voters.flatMap((each) => admins[members.indexOf(each)]?.admin ?? []),
  );
  return members.map((member) => {
    if (!voters.includes(member)) return member;
    const own = lacking[voters.indexOf(member)];
    if (own === undefined) {
      // It must not help either side to a majority.
      const { differsFrom: _, ...undecided } = member;
      return {
        ...(lacking.some((each) => each?.length) ? undecided : member),
        hidesUsersOrLeases: true,
      };
    }
    const others = voters.filter((_, at) => (lacking[at] ?? own).join() !== own.join());
    const differsFrom = others.flatMap(({ id }) => id ?? []);
    return { ...member, differsFrom, ...(own[0] !== undefined && { lacks: own[0] }) };
  });
}

/** A member has revision 1 meanwhile. So has one without data, but that one has executed its whole log. */
function mayLoadSnapshot(first: MemberStatus, last: MemberStatus): boolean {
  const isEmpty = [first, last].every(
    ({ revision, appliedIndex = 0 }) => revision === 1 && appliedIndex >= last.raftIndex,
  );
  return Math.min(first.revision, last.revision) <= 1 && !isEmpty;
}

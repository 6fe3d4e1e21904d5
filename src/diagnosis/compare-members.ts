import { openAdmin } from '../etcd/admin.ts';
import { type EtcdTarget, openClient } from '../etcd/client.ts';
import {
  addDigests,
  addHashes,
  type Comparison,
  compareRevisions,
  compareUsersAndLeases,
  type Hashable,
  whyNotToHash,
} from './compare-data.ts';
import { agreementOf } from './data/agreement.ts';

/** A member that answers. */
export interface Compared extends Hashable {
  readonly id: string;
  readonly target: EtcdTarget;
  /** It is a healthy voter. Of the others, only revisions are compared. */
  readonly isSteady: boolean;
}

export interface Depth {
  /** `hash` leaves out what would delay writes. `read` reads every key instead, which takes longer. */
  readonly values: 'none' | 'hash' | 'read';
  /** The alarm CORRUPT has stopped all writes, so none is delayed, and nothing goes through the log. */
  readonly isCorrupt: boolean;
}

/** Compares revisions, then values, then users and leases. Each round takes the voters that have agreed so far. */
export async function compareMembers(
  members: readonly Compared[],
  { values, isCorrupt }: Depth,
): Promise<Comparison> {
  await using clients = new AsyncDisposableStack();
  const asked = members.map((member) => {
    const client = clients.use(openClient(member.target));
    return { ...member, client, admin: openAdmin(client) };
  });
  let comparison = await compareRevisions(asked);
  if (values === 'none' && !isCorrupt) return comparison;
  let voters = agreeing(asked, comparison);
  if (voters.length > 1 && !whyNotToHash(voters, isCorrupt))
    comparison = await addHashes(comparison, voters);
  const isHashed = voters.every(({ id }) => comparison.get(id)?.hash !== undefined);
  if (voters.length > 1 && values === 'read' && !isHashed)
    comparison = await addDigests(comparison, voters);
  voters = agreeing(voters, comparison);
  if (voters.length < 2 || isCorrupt) return comparison;
  return await compareUsersAndLeases(comparison, voters);
}

function agreeing<T extends Compared>(members: readonly T[], comparison: Comparison): readonly T[] {
  const steady = members.filter(({ id, isSteady }) => isSteady && comparison.has(id));
  const { kind, majority } = agreementOf(steady, {
    voters: steady.length,
    differ: (one, other) => comparison.get(one.id)?.differsFrom.includes(other.id) === true,
  });
  return kind === 'unclear' ? [] : majority;
}

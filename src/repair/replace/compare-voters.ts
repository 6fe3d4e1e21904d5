import { compareMembers } from '../../diagnosis/compare-members.ts';
import type { FoundMember } from '../../etcd/find-members.ts';
import { nameList } from '../../lib/listed.ts';

export type Voter = Pick<FoundMember, 'name' | 'target' | 'status'>;

export interface Sameness {
  readonly result: 'same' | 'different' | 'unknown';
  /** A sentence without a full stop. */
  readonly summary: string;
}

/** Compares the keys, values, users and leases of members as `diagnose` does, without delaying their writes. */
export async function compareVoters(voters: readonly Voter[]): Promise<Sameness> {
  const compared = voters.map(({ target, status }) => {
    const { memberId: id, version, dbSizeBytes, dbSizeInUseBytes: inUseBytes } = status;
    return { id, target, version, dbSizeBytes, inUseBytes, isSteady: true };
  });
  const isCorrupt = voters.some(({ status }) => /alarm:CORRUPT/.test(status.errors.join()));
  const comparison = await compareMembers(compared, { values: 'read', isCorrupt });
  const all = compared.map(({ id }) => comparison.get(id));
  const names = nameList(voters);
  if (all.some((data) => data?.differsFrom.length))
    return { result: 'different', summary: `${names} have different data` };
  if (all.every((data) => data?.hash !== undefined))
    return { result: 'same', summary: `${names} have the same data` };
  const why = all.map((data) => data?.notHashed?.error).find(Boolean) ?? 'not all of them answered';
  return { result: 'unknown', summary: `the data of ${names} could not be compared: ${why}` };
}

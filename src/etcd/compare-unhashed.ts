import type { EtcdAdmin } from './admin.ts';

export type ListingAdmin = Pick<EtcdAdmin, 'users' | 'leases'>;

/** Users and leases make no revision, and so are in no hash. */
export async function readUnhashed(admin: ListingAdmin): Promise<string[]> {
  // This goes through the log, so the member has caught up when it lists its leases.
  const users = await admin.users();
  return [...users.map(userEntry), ...(await admin.leases()).map(leaseEntry)];
}

export const userEntry = (name: string): string => `the user ${JSON.stringify(name)}`;

/** As etcdctl prints it. */
const leaseEntry = (id: string): string => `the lease ${BigInt(id).toString(16).padStart(16, '0')}`;

/** For each member, the entries of other members that it lacks. Undefined for one whose `read` returns nothing. */
export async function findLacking<Member>(
  members: readonly Member[],
  read: (member: Member) => Promise<readonly string[] | undefined>,
): Promise<(string[] | undefined)[]> {
  const readAll = (earlier?: readonly unknown[]) =>
    Promise.all(
      members.map(async (member, at) => {
        const entries = earlier && !earlier[at] ? undefined : await read(member);
        return entries && new Set(entries);
      }),
    );
  const lacking = (sets: readonly (Set<string> | undefined)[], entries: readonly string[]) =>
    sets.map((own) => own && entries.filter((entry) => !own.has(entry)));
  const before = await readAll();
  const all = [...new Set(before.flatMap((own) => [...(own ?? [])]))];
  const suspects = [...new Set(lacking(before, all).flatMap((entries) => entries ?? []))];
  if (suspects.length === 0) return lacking(before, []);
  // Clients may change them meanwhile. What one member has before and after, every other one must have in between.
  const between = await readAll(before);
  const after = await readAll(between);
  const lasting = suspects.filter((entry) =>
    before.some((own, at) => own?.has(entry) && after[at]?.has(entry)),
  );
  return lacking(between, lasting).map((entries, at) => after[at] && entries);
}

/** The same for users and leases. */
export const compareUnhashed = (admins: readonly ListingAdmin[]) =>
  findLacking(admins, (admin) => readUnhashed(admin).catch(() => undefined));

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

/** Clients may grant and revoke a lease with the same id meanwhile, so only a difference in every read counts. */
const mostReads = 10;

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
  let sets = await readAll();
  // Entries on which members disagree. An answer becomes undefined once it changes between reads.
  let disputes = [...new Set(sets.flatMap((own) => [...(own ?? [])]))]
    .filter((entry) => sets.some((own) => own?.has(entry) === false))
    .map((entry) => ({ entry, answers: sets.map((own) => own?.has(entry)) }));
  for (let done = 1; done < mostReads && disputes.length > 0; done++) {
    const again = await readAll(sets);
    disputes = disputes
      .map(({ entry, answers }) => ({
        entry,
        answers: answers.map((had, at) => (again[at]?.has(entry) === had ? had : undefined)),
      }))
      .filter(({ answers }) => answers.includes(true) && answers.includes(false));
    sets = again;
  }
  return sets.map(
    (own, at) =>
      own && disputes.flatMap(({ entry, answers }) => (answers[at] === false ? entry : [])),
  );
}

/** The same for users and leases. */
export const compareUnhashed = (admins: readonly ListingAdmin[]) =>
  findLacking(admins, (admin) => readUnhashed(admin).catch(() => undefined));

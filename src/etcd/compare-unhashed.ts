import { hash } from 'node:crypto';
import { messageOf } from '../lib/errors.ts';
import type { EtcdAdmin } from './admin.ts';

export type ListingAdmin = Pick<
  EtcdAdmin,
  'users' | 'leases' | 'rolesOf' | 'permissionsOf' | 'authRevision'
>;

/** Users, roles and leases make no revision, and so are in no hash. Use one reader for all members of a comparison. */
export function unhashedReader(): (admin: ListingAdmin) => Promise<string[]> {
  let sample: readonly string[] | undefined;
  const authRevisions = new Set<number>();
  return async (admin) => {
    // This goes through the log, so the member has caught up when it lists its leases.
    const users = await admin.users();
    sample ??= users.toSorted().slice(0, mostUsers);
    const leases = await admin.leases();
    // Members drop the writes that come through one with an older auth revision. Authentication needs root.
    const own = users.includes('root') ? await admin.authRevision() : undefined;
    if (own !== undefined) authRevisions.add(own);
    // It must not count for either side.
    else if (authRevisions.size > 1) throw new Error('it does not tell its auth revision');
    return [
      ...users.map(userEntry),
      ...leases.map(leaseEntry),
      ...(await readGrants(admin, sample)),
      ...[...authRevisions].filter((each) => each <= (own ?? Infinity)).map(changeEntry),
    ];
  };
}

/** Each user and each role costs an entry in the log. */
export const mostUsers = 100;

/** Each member decides for itself whether a write is allowed, so different grants lead to different keys. */
async function readGrants(admin: ListingAdmin, users: readonly string[]): Promise<string[]> {
  const granted = await Promise.all(users.map((user) => admin.rolesOf(user).catch(ifDeleted)));
  // Releases differ in what they list for root, which may do everything.
  const roles = [...new Set(granted.flat())].filter((role) => role !== 'root');
  const permissions = await Promise.all(
    roles.map(async (role) =>
      (await admin.permissionsOf(role).catch(ifDeleted)).map(({ permType, key, rangeEnd }) => {
        // No key of the user reaches a report.
        const id = hash('sha256', `${permType} ${key.join()} ${rangeEnd.join()}`).slice(0, 6);
        return `a permission (#${id}) of ${roleEntry(role)}`;
      }),
    ),
  );
  return [
    ...users.flatMap((user, at) =>
      (granted[at] ?? []).map((role) => `${roleEntry(role)} of ${userEntry(user)}`),
    ),
    ...permissions.flat(),
  ];
}

function ifDeleted(error: unknown): never[] {
  if (/(?:user|role) name not found/.test(messageOf(error))) return [];
  throw error;
}

export const authChange = 'a change of users or roles';

const changeEntry = (revision: number): string => `${authChange} (auth revision ${revision})`;

const roleEntry = (name: string): string => `the role ${JSON.stringify(name)}`;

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

/** The same for users, roles and leases. */
export function compareUnhashed(admins: readonly ListingAdmin[]) {
  const read = unhashedReader();
  return findLacking(admins, (admin) => read(admin).catch(() => undefined));
}

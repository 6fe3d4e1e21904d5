import { setTimeout as pause } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import type { MemberStatus } from '../etcd/admin-answers.ts';
import { type EtcdAdmin, patientMs } from '../etcd/admin.ts';
import type { EtcdClient } from '../etcd/client.ts';
import { compareHashes } from '../etcd/compare-hashes.ts';
import { compareUnhashed, type ListingAdmin } from '../etcd/compare-unhashed.ts';
import { EtcdError, isCompacted } from '../etcd/error.ts';
import { emptied, type HashedMember, hashInTurn, mostHashedBytes } from '../etcd/hash-in-turn.ts';
import { readPages } from '../etcd/read-keys.ts';
import type { Data, Status } from './state.ts';

type HashingAdmin = Parameters<typeof hashInTurn>[0][number]['admin'];
interface Asked<Admin> {
  readonly id: string;
  readonly admin: Admin;
}
/** By the ids of the members. One that could not be compared is missing. */
export type Comparison = ReadonlyMap<string, Data>;

/** A compaction that is under way on some members changes their hash for a moment. */
const tries = 3;
const betweenTriesMs = 500;

/**
 * Finds members with different data without hashing it, which would delay writes. An entry of the log adds one revision
 * at most, so members that have executed the same entries cannot be further apart than the entries written meanwhile.
 */
export async function compareRevisions(
  members: readonly Asked<Pick<EtcdAdmin, 'status'>>[],
): Promise<Comparison> {
  const ask = () =>
    Promise.all(members.map(({ admin }) => admin.status(patientMs).catch(() => undefined)));
  const [before, after] = [await ask(), await ask()];
  const isUnused = after.every((status) => status?.revision === 1);
  const known = members.flatMap(({ id }, index) => {
    const [first, last] = [before[index], after[index]];
    if (first?.appliedIndex === undefined || last?.memberId !== id) return [];
    if (!isUnused && mayLoadSnapshot(first, last)) return [];
    return { id, executed: first.appliedIndex, first, last };
  });
  type Known = (typeof known)[number];
  const isAhead = (one: Known, other: Known): boolean =>
    one.first.revision - other.last.revision > Math.max(0, one.last.raftIndex - other.executed);
  return new Map(
    known.map((one) => {
      const others = known.filter((other) => isAhead(one, other) || isAhead(other, one));
      return [one.id, { revision: one.last.revision, differsFrom: others.map(({ id }) => id) }];
    }),
  );
}

/** A member has revision 1 meanwhile. So has one without data, but that one has executed its whole log. */
function mayLoadSnapshot(first: MemberStatus, last: MemberStatus): boolean {
  const isEmpty = [first, last].every(
    ({ revision, appliedIndex = 0 }) => revision === 1 && appliedIndex >= last.raftIndex,
  );
  return Math.min(first.revision, last.revision) <= 1 && !isEmpty;
}

/** Adds the hashes of voters, if they can be compared, and the differences in these. */
export async function addHashes(
  before: Comparison,
  voters: readonly Asked<HashingAdmin>[],
): Promise<Comparison> {
  const answers = await settledHashes(voters);
  const hashes = compareHashes(answers) === 'unknown' ? [] : answers.map(({ hash }) => hash);
  return amended(before, voters, (index) => {
    const { notHashed: error } = answers[index] ?? {};
    const isTransient = error === emptied.notHashed || /has been compacted/.test(error ?? '');
    if (error !== undefined) return { notHashed: { error, isTransient } };
    const others = voters.filter((_, at) => hashes[at] !== hashes[index]);
    return { hash: hashes[index], differsFrom: others.map(({ id }) => id) };
  });
}

/** The same by reading every key at one revision, which delays no write and works across releases. */
export async function addDigests(
  before: Comparison,
  voters: readonly { readonly id: string; readonly client: EtcdClient }[],
): Promise<Comparison> {
  const revision = Math.max(...voters.map(({ id }) => before.get(id)?.revision ?? 0));
  try {
    const hashes = await Promise.all(voters.map(({ client }) => digestOf(client, revision)));
    return amended(before, voters, (index) => {
      const others = voters.filter((_, at) => hashes[at] !== hashes[index]);
      return { hash: hashes[index], notHashed: undefined, differsFrom: others.map(({ id }) => id) };
    });
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    const notHashed = { error: error.message, isTransient: isCompacted(error) };
    return amended(before, voters, () => ({ hash: undefined, notHashed }));
  }
}

async function digestOf(client: EtcdClient, revision: number): Promise<number> {
  let digest = 0;
  for await (const page of readPages(client, { revision }))
    for (const { key, value, createRevision, modRevision, version, lease } of page) {
      const facts = [key.length, value.length, createRevision, modRevision, version, lease];
      digest = crc32(Buffer.concat([Buffer.from(facts.join()), key, value]), digest);
    }
  return digest;
}

export type Hashable = Pick<Status, 'version' | 'dbSizeBytes' | 'inUseBytes'>;

/** `isUrgent`: an alarm has stopped all writes, so none is delayed. */
export function whyNotToHash(voters: readonly Hashable[], isUrgent = false): string | undefined {
  const largest = Math.max(...voters.map((each) => each.inUseBytes ?? each.dbSizeBytes));
  if (largest > mostHashedBytes && !isUrgent)
    return `hashing more than ${mostHashedBytes / 2 ** 20} MiB would delay writes`;
  const releases = new Set(voters.map(({ version }) => version));
  return releases.size > 1 ? 'their releases may hash differently' : undefined;
}

async function settledHashes(voters: readonly Asked<HashingAdmin>[]): Promise<HashedMember[]> {
  for (let turn = 1; ; turn += 1) {
    const answers = await hashInTurn(voters);
    if (compareHashes(answers) !== 'different' || turn === tries) return answers;
    await pause(betweenTriesMs);
  }
}

/** Adds the differences in users and leases, which are in no hash. */
export async function compareUsersAndLeases(
  before: Comparison,
  voters: readonly Asked<ListingAdmin>[],
): Promise<Comparison> {
  const lacking = await compareUnhashed(voters.map(({ admin }) => admin));
  return amended(before, voters, (index) => {
    const own = lacking[index];
    if (own === undefined) return { hidesUsersOrLeases: true };
    const others = voters.filter((_, at) => (lacking[at] ?? own).join() !== own.join());
    return { differsFrom: others.map(({ id }) => id), lacks: own[0] };
  });
}

function amended(
  before: Comparison,
  voters: readonly { readonly id: string }[],
  found: (index: number) => Partial<Data>,
): Comparison {
  return new Map(
    [...before].map(([id, data]) => {
      const index = voters.findIndex((each) => each.id === id);
      if (index < 0) return [id, data];
      const more = found(index);
      const differsFrom = [...data.differsFrom, ...(more.differsFrom ?? [])];
      return [id, { ...data, ...more, differsFrom }];
    }),
  );
}

import { setTimeout } from 'node:timers/promises';
import { allSettled } from '../../lib/all-settled.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { EtcdError, isFutureRevision } from '../../etcd/error.ts';
import { openAdmin } from '../../etcd/admin.ts';
import type { HashKv } from '../../etcd/admin-answers.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import { compareHashes } from '../../etcd/compare-hashes.ts';
import { hashData } from '../../etcd/hash-data.ts';
import { differByLeftovers, emptied } from '../../etcd/hash-in-turn.ts';
import { notComparable } from './not-comparable.ts';

/** Members compact at slightly different times. */
const compactedAlikeWithinMs = 5000;
/** A member reads its whole database for a hash. */
export const hashedWithinMs = 120_000;

/**
 * Returns the HashKV of all endpoints at a revision. Hashes are comparable only if the members have
 * compacted the same revision. Throws a `DrillError`: exit code 1 if they differ, 2 if they are not
 * comparable.
 */
export async function sameHash(
  clients: readonly [EtcdClient, ...EtcdClient[]],
  revision: number,
): Promise<number> {
  const [first, ...others] = await comparable(clients, revision);
  const other = others.find(({ hash }) => hash !== first.hash);
  if (other === undefined) return first.hash;
  if (await differByLeftovers(clients.map(openAdmin), [first, ...others], revision))
    throw new DrillError(
      `The members have no keys, and their hashes cannot be compared: ${emptied.notHashed}. Is it the right file?`,
      exitCode.inconclusive,
    );
  throw new DrillError(
    `${other.member} and ${first.member} differ at revision ${revision} (hashes ${other.hash} and ${first.hash}): one is damaged, or they were not restored from the same backup with the same \`--bump-revision\`. Stop them all and restore them by one plan.`,
    exitCode.violated,
  );
}

/** The newest revision of any endpoint. Every member has it by then, or never will. */
export async function newestOf(clients: readonly EtcdClient[]): Promise<number> {
  const newest = Math.max(...(await Promise.all(clients.map(revisionOf))));
  // Somebody may have written between these reads. Each member answers another one only after it has those writes.
  await Promise.all(clients.map(revisionOf));
  return newest;
}

async function revisionOf(client: EtcdClient): Promise<number> {
  const request = { kind: 'range', key: '\0' } as const;
  const outcome = await client.perform(request, { deadlineMs: 10_000, requireLeader: true });
  if (outcome.status === 'ok') return outcome.result.revision;
  throw notComparable(client, outcome.error.message);
}

type Hashed = HashKv & { readonly member: string };

async function comparable(
  clients: readonly [EtcdClient, ...EtcdClient[]],
  revision: number,
): Promise<[Hashed, ...Hashed[]]> {
  const [client, ...others] = clients;
  let untilMs: number | undefined;
  for (;;) {
    const [first, rest] = await allSettled([
      hashOf(client, revision),
      allSettled(others.map((each) => hashOf(each, revision))),
    ]);
    if (compareHashes([first, ...rest]) !== 'unknown') return [first, ...rest];
    // From the first answers on: hashing a large database takes longer than that.
    untilMs ??= performance.now() + compactedAlikeWithinMs;
    if (performance.now() > untilMs) throw compactedApart([first, ...rest]);
    await setTimeout(200);
  }
}

function compactedApart(seen: readonly Hashed[]): DrillError {
  const places = seen.map(({ member, compactRevision }) => `${member} at ${compactRevision}`);
  return new DrillError(
    `The endpoints' hashes cannot be compared: the members have compacted different revisions, ${places.join(', ')}. Verify again after the compaction.`,
    exitCode.inconclusive,
  );
}

async function hashOf(client: EtcdClient, revision: number): Promise<Hashed> {
  try {
    const hashed = await hashData(openAdmin(client), revision, hashedWithinMs);
    return { member: client.target.member, ...hashed };
  } catch (error) {
    if (error instanceof EtcdError && isFutureRevision(error))
      throw new DrillError(
        `${client.target.member} lacks revision ${revision}, which another member has: they were not restored from the same backup with the same \`--bump-revision\`. Stop them all and restore them by one plan.`,
        exitCode.violated,
        error,
      );
    throw notComparable(client, error);
  }
}

import { randomUUID } from 'node:crypto';
import { basename } from 'node:path';
import type { Member } from '../cluster/member.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import type { Stage } from '../run/stage.ts';
import { eventually } from '../lib/wait.ts';
import { restoreStopped } from '../repair/restore/restore-started.ts';
import { compareHashes } from '../etcd/compare-hashes.ts';

/** What happened to a member that was restored alone. */
export interface RestoredAlone {
  /** etcd panicked; or the member did not join the cluster; or it joined and serves wrong data. */
  readonly kind: 'ended' | 'apart' | 'diverged';
  /** The log line or the hashes that show it. */
  readonly because: string;
}

const showsWithinMs = 20_000;
const answerWithinMs = 1000;

/**
 * Restores a single member of a running cluster from a snapshot, which is a mistake, and waits until its
 * effect shows: with the token of the cluster the member lacks entries that it had acknowledged, with a
 * new token it belongs to another cluster. Throws (inconclusive) if nothing shows.
 */
export async function restoreAlone(
  { cluster, observe }: Pick<Stage, 'cluster'> & Partial<Pick<Stage, 'observe'>>,
  member: Member,
  snapshot: string,
  token: 'own' | 'new',
): Promise<RestoredAlone> {
  const { members } = cluster;
  const [other = member] = cluster.except(member);
  const named = token === 'own' ? await tokenOf(other) : `drill-${randomUUID()}`;
  await restoreStopped([member], { snapshot }, { members, token: named });
  observe?.('restored-alone', { file: basename(snapshot) }, member);
  await member.start();
  const subject = `an effect of restoring only ${member.name}`;
  return eventually({ subject, withinMs: showsWithinMs, code: exitCode.inconclusive }, async () => {
    if (member.state === 'exited') return { kind: 'ended', because: panicOf(member) };
    // Logged by members that receive requests from another cluster.
    const apart = members.map((each) => found(each, /cluster[- ]ID mismatch/i)).find(Boolean);
    if (apart !== undefined) return { kind: 'apart', because: apart };
    // With a new token different data is expected.
    const differs = token === 'own' ? await divergence(member, other) : undefined;
    return differs === undefined ? undefined : { kind: 'diverged', because: differs };
  });
}

/** Reads the token from the command line of a running member. */
async function tokenOf({ session }: Member): Promise<string> {
  const flag = '--initial-cluster-token=';
  const printed = await session.must(
    `cat /proc/[0-9]*/cmdline | tr '\\0' '\\n' | grep -m 1 -e '^${flag}'`,
  );
  return printed.trim().slice(flag.length);
}

function panicOf(member: Member): string {
  const panic = found(member, /tocommit\(\d+\) is out of range \[lastIndex\(\d+\)\]/);
  if (panic !== undefined) return panic;
  const last = member.logExcerpt().at(-1) ?? 'nothing';
  throw new DrillError(
    `${member.name} exited for another reason than the expected \`tocommit(…) is out of range\`. Last log line: ${last}. Check its log and run again.`,
    exitCode.inconclusive,
  );
}

function found(member: Member, wanted: RegExp): string | undefined {
  return member
    .logExcerpt()
    .map((line) => wanted.exec(line)?.[0])
    .findLast(Boolean);
}

/** Compares hashes at a common revision; undefined if they are equal or not comparable. */
async function divergence(member: Member, other: Member): Promise<string | undefined> {
  const asked = [member, other] as const;
  const statuses = await Promise.all(asked.map(({ admin }) => admin.status(answerWithinMs)));
  const revision = Math.min(...statuses.map((status) => status.revision));
  const [its, theirs] = await Promise.all([
    member.admin.hashKv(revision, answerWithinMs),
    other.admin.hashKv(revision, answerWithinMs),
  ]);
  if (compareHashes([its, theirs]) !== 'different') return undefined;
  return `at revision ${revision} its hash is ${its.hash}, but ${theirs.hash} on ${other.name}`;
}

import { randomUUID } from 'node:crypto';
import type { Member } from '../cluster/member.ts';
import type { EtcdClient } from '../etcd/client.ts';
import { countKeys } from '../etcd/read-keys.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { eventually, isTimeout } from '../lib/wait.ts';
import type { Found, Rehearsal } from '../record/rehearsal.ts';
import type { BareStage } from '../run/bare-stage.ts';
import { type Comparison, compareKeyspace } from '../backup/compare/compare-keyspace.ts';
import type { SnapshotSummary } from '../backup/snapshot/open-snapshot.ts';
import type { PrefixCounts } from '../backup/snapshot/prefixes.ts';
import { describeDifference } from './describe-difference.ts';
import { found } from './found.ts';

const writeWithinMs = 10_000;
const attemptMs = 8000;
const healthWithinMs = 15_000;
const statusWithinMs = 10_000;
const hashWithinMs = 120_000;
/** New each time: the backup of a restored cluster has that of its rehearsal. */
const ownKey = (): string => `drill/rehearsal/${randomUUID()}`;
/** gRPC codes that a retry does not change: credentials, permission, space, corruption. */
const finalCodes = [3, 7, 8, 15, 16];

export interface InspectOptions {
  readonly prefixDepth: number;
  /** Shows the keys and values that differ. */
  readonly showValues: boolean;
}

type Restored = NonNullable<Rehearsal['restored']>;
type Inspected = Pick<Member, 'name' | 'client' | 'admin'>;

/** Writes one key; returns its revision. */
export async function writeOnce(client: EtcdClient, signal: AbortSignal): Promise<Found<number>> {
  const put = { kind: 'put', key: ownKey(), value: 'written by drill rehearse' } as const;
  const wait = { subject: 'a write', withinMs: writeWithinMs, code: exitCode.violated, signal };
  try {
    return await eventually(wait, async (): Promise<Found<number> | undefined> => {
      const outcome = await client.perform(put, { deadlineMs: attemptMs });
      if (outcome.status === 'ok') return { kind: 'found', value: outcome.result.revision };
      const { code, message } = outcome.error;
      if (finalCodes.includes(code)) return { kind: 'unknown', reason: message };
      throw new Error(message);
    });
  } catch (error) {
    signal.throwIfAborted();
    return { kind: 'unknown', reason: messageOf(error), isTimeout: isTimeout(error) };
  }
}

/** Waits until all members are healthy; the error names the first one that is not. Unless it has an alarm, the machine may be too slow. */
export async function awaitHealth(
  members: readonly Pick<Member, 'name' | 'health'>[],
  signal: AbortSignal,
  withinMs = healthWithinMs,
): Promise<void> {
  let unhealthy = '';
  let hasAlarm = false;
  const wait = {
    subject: 'all members to become healthy',
    withinMs,
    code: exitCode.inconclusive,
    signal,
  };
  try {
    await eventually(wait, async () => {
      const answers = await Promise.all(
        members.map(async ({ name, health }) => ({ name, ...(await health()) })),
      );
      const first = answers.find(({ healthy }) => !healthy);
      if (first === undefined) return true;
      unhealthy = `${first.name} is not healthy: ${first.reason ?? 'no reason given'}`;
      hasAlarm = first.reason === 'NOSPACE' || first.reason === 'CORRUPT';
      return undefined;
    });
  } catch (error) {
    signal.throwIfAborted();
    throw new DrillError(
      unhealthy || messageOf(error),
      hasAlarm ? exitCode.violated : exitCode.inconclusive,
      error,
    );
  }
}

/** Compares the restored keys with the file, and asks every member for its size and hash. */
export async function inspectRestored(
  members: readonly [Inspected, ...Inspected[]],
  snapshot: SnapshotSummary,
  options: InspectOptions,
  { step }: Pick<BareStage, 'step'>,
): Promise<Omit<Restored, 'write'> & { readonly prefixes: PrefixCounts | undefined }> {
  const [{ client, admin }] = members;
  const compared = await step('compare every key and value', () =>
    found(() => compareKeyspace(snapshot, client, options)),
  );
  return {
    comparison: compared.kind === 'found' ? described(compared.value, snapshot, options) : compared,
    prefixes: compared.kind === 'found' ? compared.value.prefixes : undefined,
    members: await step('compare the members', () =>
      Promise.all(members.map((member) => inspect(member, snapshot.revision))),
    ),
    alarms: await found(() => admin.alarms()),
    keysAtEnd: await found(async () => (await countKeys(client)).keys),
  };
}

function described(
  comparison: Comparison,
  { prefixes }: SnapshotSummary,
  { showValues }: InspectOptions,
): Restored['comparison'] {
  const { prefixes: _, differences, ...counts } = comparison;
  const texts = differences.map((difference) =>
    describeDifference(difference, prefixes, showValues),
  );
  return { kind: 'found', value: { ...counts, differences: texts } };
}

const inspect = async (
  { name, admin }: Inspected,
  revision: number,
): Promise<Restored['members'][number]> => ({
  name,
  dbSizeBytes: await found(async () => (await admin.status(statusWithinMs)).dbSizeBytes),
  hash: await found(async () => (await hashOf(admin, revision)).hash),
});

/** Old releases do not hash the compacted revision. The hash of the first write includes it. */
const hashOf = (admin: Inspected['admin'], revision: number) =>
  admin.hashKv(revision, hashWithinMs).catch((error: unknown) => {
    if (!messageOf(error).includes('compacted')) throw error;
    return admin.hashKv(revision + 1, hashWithinMs);
  });

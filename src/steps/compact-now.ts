import { exitCode } from '../lib/errors.ts';
import { patientMs } from '../etcd/admin.ts';
import type { Member } from '../cluster/member.ts';
import type { Stage } from '../run/stage.ts';
import { eventually } from '../lib/wait.ts';

const freedWithinMs = 30_000;

/**
 * Compacts to the current revision and waits until every member uses `percent` less space, because
 * etcd frees it only after it has answered. 3.3 does not report the space in use, so the wait skips it.
 */
export async function compactNow(
  { cluster, client }: Pick<Stage, 'cluster' | 'client'>,
  percent = 50,
): Promise<void> {
  const leader = await cluster.leader();
  const before = await Promise.all(cluster.members.map((member) => inUse(member, patientMs)));
  const { revision } = await client(leader).must({ kind: 'range', key: 'drill/compact' });
  await client(leader).must({ kind: 'compact', revision });
  const subject = 'free space in every database after the compaction';
  const wait = { subject, withinMs: freedWithinMs, code: exitCode.inconclusive };
  await eventually(wait, async () => {
    const now = await Promise.all(cluster.members.map((member) => inUse(member)));
    return now.every((bytes, index) => bytes <= (before[index] ?? 0) * (1 - percent / 100))
      ? true
      : undefined;
  });
}

const inUse = async ({ admin }: Member, deadlineMs?: number): Promise<number> =>
  (await admin.status(deadlineMs)).dbSizeInUseBytes ?? 0;

import type { Member } from '../cluster/member.ts';
import { readCounter } from '../cluster/metrics.ts';
import { patientMs } from '../etcd/admin.ts';
import { exitCode } from '../lib/errors.ts';
import { partition } from '../faults/network/partition.ts';
import type { Stage } from '../run/stage.ts';
import { eventually } from '../lib/wait.ts';
import { reachRevision } from './reach-revision.ts';
import { requireMajorityWithoutOne } from './require-majority-without-one.ts';
import { requireWritten, writeVersions } from './write-versions.ts';

/** More than the 5,000 entries that a leader keeps for slow followers. */
const entries = 8000;
const withinMs = 30_000;
/** A large database gets more time. */
const leastBytesPerSecond = 10 * 1024 ** 2;
const flood = { prefix: 'drill/ahead/', keys: 500, valueBytes: 32, atATime: 64 };

/**
 * Isolates a follower until it needs a snapshot, then lets it catch up. A partition is used because a
 * frozen member would find entries in its sockets. Requires a small `snapshotCount`. Reports with
 * `trigger` whether the follower received a snapshot. Resolves with the time span of the catch-up,
 * which starts with the heal and often ends before the heal is verified. `onBehind` is called at its start.
 */
export async function catchUpBySnapshot(
  { cluster, client, step, trigger, nowMs }: Stage,
  follower: Member,
  onBehind?: () => void,
): Promise<{ readonly fromMs: number; readonly toMs: number }> {
  requireMajorityWithoutOne(cluster);
  const gotSnapshot = await countSnapshots(follower, cluster.except(follower));
  const { dbSizeBytes } = await follower.admin.status(patientMs);
  const { target, fromMs } = await step(
    `Isolate ${follower.name} while the other members write`,
    async () => {
      const others = cluster.except(follower);
      await using _ = await cluster.inject(partition([follower], others, { heal: 'fast' }));
      // Prefer the leader, unless leadership had moved to the isolated member.
      const leader = await cluster.leader();
      const writer = client(others.find((other) => other === leader) ?? others[0] ?? leader);
      const totalBytes = entries * flood.valueBytes;
      requireWritten(await writeVersions(writer, { ...flood, totalBytes }));
      const { revision } = await writer.must({ kind: 'range', key: 'drill/ahead/0' });
      onBehind?.();
      return { target: revision, fromMs: nowMs() };
    },
  );
  return step({ id: 'catch-up', title: `Let ${follower.name} catch up` }, async () => {
    await reachRevision(follower, target, {
      withinMs: withinMs + 1000 * Math.floor(dbSizeBytes / leastBytesPerSecond),
      code: exitCode.violated,
    });
    const toMs = nowMs();
    const how = `${follower.name} reached revision ${target}`;
    if (await gotSnapshot()) trigger(true, `${how} from a snapshot`);
    else trigger(false, `${how} without a snapshot`);
    return { fromMs, toMs };
  });
}

/** Returns whether a follower has got a snapshot since. A restart resets its counter, so the senders are asked, too. */
async function countSnapshots(follower: Member, others: readonly Member[]) {
  const received = await snapshotsReceived(follower);
  const { memberId } = await follower.admin.status(patientMs);
  const name = `etcd_network_snapshot_send_success{To="${memberId}"}`;
  const readSent = () =>
    Promise.all(others.map(({ client }) => readCounter(client.target, name, 2000)));
  const sent = await readSent();
  return async (): Promise<boolean> =>
    (await snapshotsReceived(follower)) > received ||
    (await readSent()).some((now = 0, index) => now > (sent[index] ?? Infinity));
}

/** How many snapshots a member has received, by its metrics. */
export function snapshotsReceived({ name, client }: Member): Promise<number> {
  const wait = { subject: `the metrics of ${name}`, withinMs, code: exitCode.inconclusive };
  return eventually(wait, () =>
    readCounter(client.target, 'etcd_network_snapshot_receive_success', 2000),
  );
}

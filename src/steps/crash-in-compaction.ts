import type { Member } from '../cluster/member.ts';
import { nextLine } from '../cluster/next-line.ts';
import type { ClusterSpecInput } from '../cluster/spec.ts';
import { exitCode } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';
import type { LoadSpecInput } from '../load/spec.ts';
import type { Stage } from '../run/stage.ts';
import { requireMajorityWithoutOne } from './require-majority-without-one.ts';
import { whenLogged } from './when-logged.ts';

/**
 * Settings of the cluster for `crashInCompaction`. etcd commits each batch of a compaction at once, and the mark that it has
 * finished only with the next regular commit.
 */
export const smallCompactionBatches = {
  portableFlags: ['--compaction-batch-limit=1'],
  backendBatchIntervalMs: 600_000,
} satisfies ClusterSpecInput;

/** The load for `crashInCompaction`. Each revision takes a batch, and the end of a lease would make etcd commit. */
export const lightLoad = {
  ratePerSecond: 100,
  compaction: false,
  defrag: false,
  leases: false,
  lock: false,
  watches: false,
} satisfies LoadSpecInput;

const withinMs = 30_000;
const finished = 'finished scheduled compaction';
const resumed = 'resume scheduled compaction';

/**
 * Compacts to `revision`, kills a follower after its last batch, and starts it again. Resolves with that follower. Reports with
 * `trigger` whether it had to resume the compaction. Requires `smallCompactionBatches`, `lightLoad`, and etcd 3.4 or later.
 */
export async function crashInCompaction(stage: Stage, revision: number): Promise<Member> {
  const { cluster, client, step, trigger, random } = stage;
  requireMajorityWithoutOne(cluster);
  const leader = await cluster.leader();
  // The member that answers the request commits before it does so.
  const [follower = leader] = random.sample(cluster.except(leader), 1);
  const title = `Kill ${follower.name} during a compaction`;
  await step({ title, effect: 'members were killed during a compaction' }, () =>
    whenLogged(stage, follower, finished, {
      cause: () => client(leader).must({ kind: 'compact', revision }),
      act: () => follower.kill(),
    }),
  );
  await step(`Start ${follower.name} again`, async () => {
    using resumes = nextLine([follower], resumed);
    await follower.start();
    const wait = { subject: `${follower.name} to answer`, withinMs, code: exitCode.violated };
    await eventually(wait, () => follower.admin.status());
    const did = resumes.isLogged() ? 'resumed' : 'had already finished';
    trigger(resumes.isLogged(), `${follower.name} ${did} the compaction to revision ${revision}`);
  });
  return follower;
}

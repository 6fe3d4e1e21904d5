import type { Member } from '../cluster/member.ts';
import { DrillError } from '../lib/errors.ts';
import { supports } from '../etcd/releases/features.ts';
import { quorum } from '../facts/quorum.ts';
import type { Stage } from '../run/stage.ts';

const convergesWithinMs = 60_000;

/**
 * Rebuilds a member with lost or corrupt data from the other members, which need a quorum: removes it,
 * wipes it, adds it again as a learner and promotes it once it has caught up (before 3.4, which has no
 * learners, as a voter). It keeps its address, disks and name, and gets a new member id.
 */
export async function rebuildMember(
  { cluster, step, observe }: Pick<Stage, 'cluster' | 'step' | 'observe'>,
  member: Member,
): Promise<void> {
  const { name } = member;
  const running = cluster.voters().filter((other) => other !== member && other.state === 'running');
  if (running.length === 0)
    throw new DrillError(`Cannot rebuild ${name}: no other member is running. Start one first.`);

  await step(`Remove ${name} and wipe its data`, async () => {
    // The removal needs a quorum, perhaps with this member.
    const isNeeded = running.length < quorum(cluster.voters().length);
    if (member.state === 'running' && !isNeeded) await member.stop();
    // `--force-new-cluster` has already removed it.
    if (cluster.present().includes(member)) await cluster.expel(member);
    if (member.state === 'running') await member.stop();
    await member.files((files) => files.must('rm -rf /data/etcd /wal/etcd'));
  });
  const learner = supports(member.image.version, 'learners');
  await step(`Add ${name} again without data`, () => cluster.readmit(member, { learner }));
  await step(`Let ${name} catch up`, async () => {
    if (learner) observe('promotion', { ...(await cluster.promote(member)) }, member);
    await cluster.converges({ within: convergesWithinMs });
  });
}

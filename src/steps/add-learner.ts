import type { Member } from '../cluster/member.ts';
import { supports } from '../etcd/releases/features.ts';
import type { Stage } from '../run/stage.ts';

/**
 * Adds a member without risk for the quorum: as a learner that is promoted once it has caught up (before
 * 3.4, which has no learners, as a voter). `meanwhile` runs after the member was added and before it
 * starts. Records the duration of the promotion (`promotion`).
 */
export async function addLearner(
  { cluster, observe }: Pick<Stage, 'cluster' | 'observe'>,
  meanwhile: () => Promise<void>,
  image?: Member['image'],
): Promise<Member> {
  const learner = cluster.voters().every((voter) => supports(voter.image.version, 'learners'));
  const member = await cluster.add({ learner, start: false, ...(image && { image }) });
  await meanwhile();
  await member.start();
  if (learner) observe('promotion', { ...(await cluster.promote(member)) }, member);
  return member;
}

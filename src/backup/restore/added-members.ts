import { mayHaveOldMembers } from '../../etcd/releases/releases.ts';
import type { PeekedSnapshot } from '../snapshot/open-snapshot.ts';
import { membersOf, type PeekedBackup } from '../take/verify-backup.ts';
import type { PlannedMember } from './planned-member.ts';
import { addressesOf, probeAll } from './running-members.ts';

/** Names the unnamed members of a backup that have probably started, so that they count as voters. */
export async function withAddedMembers(
  backup: PeekedBackup,
  plan: readonly PlannedMember[],
): Promise<PeekedSnapshot> {
  const summary = { ...backup.summary, members: membersOf(backup) };
  if (!mayLackNames(backup)) return summary;
  const members = summary.members.map(async (member) => {
    const { id, name, peerUrls } = member;
    if (name !== '') return member;
    const planned = plan.find((each) => each.peerUrls.some((url) => peerUrls.includes(url)));
    if (planned) return { ...member, name: planned.name, isLearner: false };
    const probed = await probeAll(addressesOf(peerUrls), []);
    const runs = probed.some(({ answer }) => answer === 'running' || answer === 'accepted');
    return runs ? { ...member, name: id, isLearner: false } : member;
  });
  const found = await Promise.all(members);
  // etcd adds a member only while all others are connected, so at most one has never started.
  if (found.filter(({ name }) => name === '').length < 2) return { ...summary, members: found };
  return { ...summary, members: found.map((each) => ({ ...each, name: each.name || each.id })) };
}

/** Otherwise, a member without a name has never started. */
export function mayLackNames({ summary, manifest }: PeekedBackup): boolean {
  const version = manifest?.etcdVersion ?? summary.clusterVersion;
  return mayHaveOldMembers(version);
}

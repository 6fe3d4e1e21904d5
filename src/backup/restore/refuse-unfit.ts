import { quorum } from '../../facts/quorum.ts';
import { hasFlaw, mayHaveOldMembers } from '../../etcd/releases/releases.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import type { SnapshotSummary } from '../snapshot/open-snapshot.ts';
import type { PlannedMember } from './planned-member.ts';
import { replacement } from './replace-member.ts';
import type { Probed } from './running-members.ts';

/** Refuses a plan in which a known name has another address, or a known address another name. */
export function refuseMixedUp(
  former: Pick<SnapshotSummary, 'members'>,
  plan: readonly PlannedMember[],
): void {
  for (const { name, peerUrls } of plan) {
    for (const old of former.members) {
      const shares = old.peerUrls.some((url) => peerUrls.includes(url));
      // Then a restore has to rename one of them.
      const isShared = former.members.some((each) => each !== old && each.name === old.name);
      if (old.name === '' || isShared || (old.name === name) === shares) continue;
      throw new DrillError(
        `The plan has ${name} at ${peerUrls.join(',')}, but in the backed-up cluster ${old.name} is at ${old.peerUrls.join(',')}. Are two hosts mixed up? Correct \`--member\`, or confirm the new addresses with \`--new-addresses\`.`,
      );
    }
  }
}

/**
 * Refuses a plan with only some members of the backed-up cluster. Most often, a single member was lost,
 * and a restore would start a second cluster at its address.
 */
export function refuseLeftOut(
  former: Pick<SnapshotSummary, 'members' | 'kubernetes'>,
  plan: readonly PlannedMember[],
  version = '',
): void {
  const started = withoutLearners(former.members, version).filter(({ name }) => name !== '');
  const isPlanned = (old: FormerMember): boolean =>
    plan.some(
      ({ name, peerUrls }) =>
        (name === old.name && started.filter((each) => each.name === name).length === 1) ||
        peerUrls.some((url) => old.peerUrls.includes(url)),
    );
  const leftOut = started.filter((old) => !isPlanned(old));
  if (leftOut.length === 0 || leftOut.length === started.length) return;
  const learners = leftOut.some(({ isLearner }) => isLearner)
    ? 'It cannot have learners, but this backup may list promoted members as learners, too. '
    : '';
  // Only a quorum can replace members.
  const next =
    leftOut.length >= quorum(started.length)
      ? `If they are still running, do not restore, but replace the others: ${replacement(started.filter(isPlanned), leftOut, former.kubernetes)}. Otherwise name`
      : `${learners}Name`;
  throw new DrillError(
    `The plan lacks some members of the backed-up cluster: ${formerText(leftOut)}. A restore creates a new cluster. ${next} all members with \`--member\`, or confirm a different cluster with \`--new-addresses\`.`,
  );
}

/**
 * Refuses a plan at other addresses while some members of the backed-up cluster run and others do not: most often, it
 * should replace the lost ones.
 */
export function refuseSecond(
  { members, kubernetes }: Pick<SnapshotSummary, 'members' | 'kubernetes'>,
  probed: readonly Probed[],
): void {
  const isThere = ({ peerUrls }: FormerMember): boolean =>
    probed.some(
      ({ url, isUnrelated, answer }) =>
        isUnrelated && peerUrls.includes(url) && (answer === 'running' || answer === 'accepted'),
    );
  const started = members.filter(({ name }) => name !== '');
  const running = started.filter(isThere);
  const lost = started.filter((member) => !isThere(member));
  if (running.length === 0 || lost.length === 0) return;
  const isRefused = ({ peerUrls }: FormerMember): boolean =>
    probed.some(({ url, answer }) => answer === 'refused' && peerUrls.includes(url));
  // A firewall may hide healthy members from this machine.
  const next =
    running.length >= quorum(started.length) && lost.every(isRefused)
      ? `Replace what is lost: ${replacement(lost, running, kubernetes)}.`
      : 'This machine may only not reach the others: run `etcdctl endpoint health --cluster` on a member before you replace any.';
  throw new DrillError(
    `The backed-up cluster is still running: ${formerText(running)} ${running.length === 1 ? 'accepts' : 'accept'} connections, but not ${formerText(lost)}. A restore would start a second cluster beside it. ${next} To restore a separate copy, confirm it with \`--new-addresses\`.`,
  );
}

/** Keeps all if the release also lists promoted members as learners, such as all but the first of kubeadm. */
export const withoutLearners = (
  members: readonly FormerMember[],
  version: string,
): readonly FormerMember[] =>
  version === '' || hasFlaw(version, '19557')
    ? members
    : members.filter(
        ({ isLearner, name }) => !isLearner || (name === '' && mayHaveOldMembers(version)),
      );

type FormerMember = SnapshotSummary['members'][number];

/** A member that was added, but never started, has no name. */
const formerText = (members: readonly FormerMember[]): string =>
  listed(
    members.map(({ name, peerUrls }) =>
      name === '' ? peerUrls.join(',') : `${name} (${peerUrls.join(',')})`,
    ),
  );

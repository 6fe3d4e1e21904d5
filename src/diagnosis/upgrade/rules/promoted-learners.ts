import { createHash } from 'node:crypto';
import minorOf from 'semver/functions/minor.js';
import { hasFlaw, releaseToChoose } from '../../../etcd/releases/releases.ts';
import type { Facts, Rule } from '../rule.ts';

/**
 * Older releases write a promotion only to the old store. 3.6 reads the new one, where the member is still a learner, and
 * two of them stop the cluster (`too many learner members`). For the same reason, members that were removed can stay in the
 * new store (etcd issue 20967). Members that start on a release with the fix repair the record on all members that run such
 * a release by then.
 */
export const promotedLearners: Rule = (facts, to) => {
  const { members } = facts;
  if (minorOf(to) < 6) return [];
  const old = members.filter(({ version }) => version !== '' && hasFlaw(version, '19557'));
  if (old.length === 0 || members.every(({ wasLearner }) => wasLearner === false)) return [];
  const promoted = members.filter(({ wasLearner }) => wasLearner === true);
  const versions = [...new Set(old.map(({ version }) => version))].join(', ');
  const which =
    promoted.length > 0
      ? `promoted learners (${promoted.map(({ name }) => name).join(', ')})`
      : 'members that were promoted from learners (the member list does not show which)';
  const when = `after an upgrade from ${versions} to ${to}`;
  return [
    {
      rule: 'promoted-learners',
      why: hasFirstMembers(facts)
        ? `members that were added and removed again, if there were any, can come back ${when} and cost the quorum`
        : `${which} become learners again ${when}, and members that were removed can come back and cost the quorum`,
      first: `Upgrade every member to ${releaseToChoose(5, facts)}, then restart each one again.`,
    },
  ];
};

/** etcd derives the id of a cluster from the ids of its first members, which never were learners. */
export function hasFirstMembers({ members, clusterId }: Facts): boolean {
  const ids = members.map(({ id }) => id.padStart(16, '0')).toSorted();
  const hash = createHash('sha1').update(ids.join(''), 'hex').digest();
  return hash.readBigUInt64BE(0).toString(16) === clusterId;
}

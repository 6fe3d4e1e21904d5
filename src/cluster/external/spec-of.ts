import { isSwitchedOn } from '../../etcd/is-switched-on.ts';
import { settingOf } from '../../etcd/settings.ts';
import { type ClusterSpec, parseClusterSpec } from '../spec.ts';
import type { IdentifiedMember } from './identify-members.ts';
import { timeoutsOf } from './member-timeouts.ts';
import type { SurveyedMember } from './survey.ts';

/** The settings that checks need to know. The longest timeouts count, because any voter may have to campaign. */
export function specOf(members: readonly SurveyedMember[]): ClusterSpec {
  const voters = votersAmong(members);
  // One member without pre-vote can depose a leader. Without the setting, the version decides.
  const preVotes = voters
    .flatMap(({ invocation }) => (invocation ? [settingOf(invocation, 'pre-vote')] : []))
    .map((value) => value && isSwitchedOn(value));
  const ofAll = preVotes.every(Boolean) ? preVotes[0] : undefined;
  const preVote = preVotes.includes(false) ? false : ofAll;
  return parseClusterSpec({
    members: voters.length,
    ...(typeof preVote === 'boolean' && { preVote }),
    ...timeoutsOf(members, Math.max),
  });
}

export const votersAmong = <M extends IdentifiedMember>(members: readonly M[]): readonly M[] =>
  members.filter(({ info }) => !info.isLearner);

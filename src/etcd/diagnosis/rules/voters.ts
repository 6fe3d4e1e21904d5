import { isOwnAddress } from '../../endpoint.ts';
import { neverStarted } from '../../find-members.ts';
import { quorum } from '../../../facts/quorum.ts';
import { etcdctl } from '../commands.ts';
import { restoredAlone } from '../restored-alone.ts';
import { judged, type Rule } from '../rule.ts';
import type { ClusterState } from '../state.ts';

type Listed = NonNullable<ClusterState['listed']>[number];

/** An even number tolerates no more failures than one voter less, but has more members that can fail. */
export const voters: Rule = (state) => {
  const { listed } = state;
  if (listed === undefined) return { unseen: 'the member list' };
  const all = listed.filter(({ isLearner }) => !isLearner);
  const [only] = all;
  const count = all.length;
  const failures = count - quorum(count);
  const isAlone = count === 1 && only !== undefined;
  // A learner that has started reaches the voter.
  const isUntried = listed.every((each) => each.id === only?.id || neverStarted(each));
  const unintended = listed.length === 1 ? restoredAlone(state) : undefined;
  if (unintended) return { problems: [unintended] };
  return judged(
    count > 1 && count % 2 === 1
      ? []
      : [
          {
            severity: 'warning',
            why: isAlone
              ? 'the cluster has one voter, so every failure stops it'
              : `${count} voters tolerate ${failures || 'no'} failure${failures > 1 ? 's' : ''}, like ${count - 1}`,
            remedy:
              isAlone && isUntried
                ? howToGrow(state, only)
                : `Use ${count > 3 ? `${count - 1} or ` : ''}${isAlone ? 3 : count + 1} voters`,
          },
        ],
    `${count} voters, an odd number`,
  );
};

/** Nobody has used the peer address of a single member yet. If it is wrong, the second one takes the quorum away. */
function howToGrow(state: ClusterState, { id, peerUrls }: Listed): string {
  const update = `announce that with \`${etcdctl(state, ['member', 'update', id, '--peer-urls=URL'])}\``;
  return peerUrls.every((url) => isOwnAddress(new URL(url).host))
    ? `Use 3 voters. No other machine can reach this one at ${peerUrls.join(', ')}, so a second member would stop the cluster: first set \`--listen-peer-urls\` to an address of its machine, and ${update}`
    : `Use 3 voters. Before you add one, check from its machine that it reaches ${peerUrls.join(', ')}, or it stops the cluster. If the address has changed, ${update}`;
}

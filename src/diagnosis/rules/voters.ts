import { quorum } from '../../facts/quorum.ts';
import { amount } from '../../lib/format.ts';
import { nameList } from '../../lib/listed.ts';
import { isOwnAddress } from '../../etcd/endpoint.ts';
import { neverStarted } from '../../etcd/find-members.ts';
import { drillCommand, etcdctl } from '../commands.ts';
import { isVoter } from '../members.ts';
import { defineRule, type Problem } from '../rule.ts';
import { runningSetting } from '../settings.ts';
import type { ClusterState, Listed } from '../state.ts';

/** An even number tolerates no more failures than one voter less, but has more members that can fail. */
export const voters = defineRule({
  name: 'voters',
  summary: 'The number of voters is odd, and more than one',
  needs: [],
  judge(state) {
    const all = state.listed.filter(isVoter);
    const [only] = all;
    if (only && all.length === 1)
      return { problems: [restoredAlone(state, only) ?? alone(state, only)] };
    const count = all.length;
    if (count % 2 === 1) return { passed: `${count} voters, an odd number` };
    const failures = count - quorum(count);
    const problem: Problem = {
      code: 'even',
      severity: 'warning',
      why: `${count} voters tolerate ${failures === 0 ? 'no failure' : amount(failures, 'failure')}, like ${count - 1}`,
      remedy: `Use ${count > 3 ? `${count - 1} or ` : ''}${count + 1} voters`,
    };
    return { problems: [problem] };
  },
});

/** A single member that was started to be one of several. It is healthy, and so may be the cluster that misses it. */
function restoredAlone(state: ClusterState, { peerUrls }: Listed): Problem | undefined {
  const [member] = state.members;
  if (member === undefined || state.listed.length > 1) return undefined;
  const { name, endpoint } = member;
  const others = (runningSetting(member, 'initial-cluster') ?? '').split(',').flatMap((entry) => {
    const [other = '', url = ''] = entry.split(/=(.*)/);
    if (other === name || peerUrls.includes(url) || !URL.canParse(url)) return [];
    return { name: other, host: new URL(url).hostname };
  });
  if (others.length === 0) return undefined;
  // They probably serve clients at the same port, unless they share its host.
  const elsewhere = others
    .filter(({ host }) => peerUrls.every((url) => new URL(url).hostname !== host))
    .map(({ host }) => endpoint.replace(/^(https?:\/\/)?.*(:\d+)$/, `$1${host}$2`));
  return {
    code: 'restored-alone',
    severity: 'warning',
    member: name,
    why: `${name} is alone in its cluster, but its \`--initial-cluster\` also names ${nameList(others)}: it may have been restored alone`,
    remedy: `If ${name} was meant to go on alone, add new members, or correct the flag. Otherwise the old cluster may still run, with other data: look at ${nameList(others)} before you change this one`,
    commands:
      elsewhere.length === 0 ? [] : [drillCommand(state, ['diagnose'], elsewhere.join(','))],
  };
}

const alone = (state: ClusterState, only: Listed): Problem => ({
  code: 'single',
  severity: 'warning',
  why: 'the cluster has one voter, so every failure stops it',
  remedy: howToGrow(state, only),
});

/** Nobody has used the peer address of a single member yet. If it is wrong, the second one takes the quorum away. */
function howToGrow(state: ClusterState, { id, peerUrls }: Listed): string {
  // A learner that has started reaches the voter.
  if (state.listed.some((each) => each.id !== id && !neverStarted(each))) return 'Use 3 voters';
  const update = `announce that with \`${etcdctl(state, ['member', 'update', id, '--peer-urls=URL'])}\``;
  return peerUrls.every((url) => isOwnAddress(new URL(url).host))
    ? `Use 3 voters. No other machine can reach this one at ${peerUrls.join(', ')}, so a second member would stop the cluster: first set \`--listen-peer-urls\` to an address of its machine, and ${update}`
    : `Use 3 voters. Before you add one, check from its machine that it reaches ${peerUrls.join(', ')}, or it stops the cluster. If the address has changed, ${update}`;
}

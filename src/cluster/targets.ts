import { DrillError } from '../lib/errors.ts';
import { didYouMean, suggest } from '../lib/suggest.ts';
import { quorum } from '../facts/quorum.ts';
import type { Random } from '../lib/random.ts';
import type { Cluster } from './cluster.ts';
import type { Member } from './member.ts';

/** Targets besides members' names and `zone:<name>`. */
export const roles = [
  'leader',
  'follower',
  'learner',
  'minority',
  'majority',
  'all',
  'random',
] as const;

/**
 * The members that `target` names: a role, a member, a zone (`zone:a`), or a comma-separated list of these.
 * `minority` and `majority` are the largest minority and the smallest majority that include the leader. Throws if
 * there is no such member.
 */
export async function resolveTargets(
  cluster: Cluster,
  target: string,
  random: Random,
): Promise<Member[]> {
  const named = new Set<Member>();
  for (const word of target.split(',')) {
    const found = await resolveOne(cluster, word.trim(), random);
    if (found.length === 0)
      throw new DrillError(`The cluster has no \`${word}\` at the moment: choose another target.`);
    for (const member of found) named.add(member);
  }
  return cluster.members.filter((member) => named.has(member));
}

async function resolveOne(cluster: Cluster, word: string, random: Random): Promise<Member[]> {
  const { members } = cluster;
  switch (word) {
    case 'all':
      return [...members];
    case 'random':
      return random.sample(members, 1);
    case 'leader':
      return [await cluster.leader()];
    case 'learner':
    case 'follower':
    case 'minority':
    case 'majority': {
      const names = await learnersOf(cluster);
      if (word === 'learner') return members.filter(({ name }) => names.has(name));
      const leader = await cluster.leader();
      const followers = cluster.voters().filter((each) => each !== leader && !names.has(each.name));
      const majority = quorum(followers.length + 1);
      if (word === 'follower') return random.sample(followers, Math.min(1, followers.length));
      const size = word === 'majority' ? majority : followers.length + 1 - majority;
      return size === 0 ? [] : [leader, ...random.sample(followers, size - 1)];
    }
    default:
      return byName(members, word);
  }
}

async function learnersOf({ members, voters }: Cluster): Promise<Set<string>> {
  const asked = voters().find((member) => member.state === 'running');
  if (!asked)
    throw new DrillError(
      'No member is running, so the learners are unknown: start a member first.',
    );
  const listed = await asked.admin.memberList({ linearizable: false });
  // Names may be equal, peer addresses never are.
  const urls = listed.filter(({ isLearner }) => isLearner).flatMap(({ peerUrls }) => peerUrls);
  return new Set(members.filter(({ peerUrl }) => urls.includes(peerUrl)).map(({ name }) => name));
}

function byName(members: readonly Member[], word: string): Member[] {
  if (word.startsWith('zone:'))
    return members.filter(({ zone }) => zone === word.slice('zone:'.length));
  const found = members.filter(({ name }) => name === word);
  if (found.length > 0) return found;
  const words = [...roles, ...members.map(({ name }) => name)];
  throw new DrillError(
    `There is no target \`${word}\`${didYouMean(suggest(word, words))} Use ${words.join(', ')}, or zone:<name>.`,
  );
}

import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { BrokenCluster } from '../../etcd/broken-cluster.ts';
import type { EtcdTarget } from '../../etcd/client.ts';
import { type FoundCluster, type FoundMember, findMembers } from '../../etcd/find-members.ts';
import { askStatus, isAnswer } from '../../etcd/locate-member.ts';
import { askForAccess } from '../../etcd/read-access.ts';
import { supports } from '../../etcd/releases/features.ts';
import { quorum } from '../../facts/quorum.ts';
import { advice } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed as inWords } from '../../lib/listed.ts';

/** Where a member stands in a cluster that can do without it. */
export interface Standing {
  /** Absent if it is not in the member list, as after a restore without it. */
  readonly entry: MemberInfo | undefined;
  /** All other voters. They answer, and have a leader. */
  readonly voters: readonly [FoundMember, ...FoundMember[]];
}

type Identity = Pick<MemberDescription, 'name' | 'peerUrls'>;

/** Asks the members at the `others` addresses. Throws unless the member can be replaced now. Changes nothing. */
export async function readStanding(
  member: Identity,
  others: readonly EtcdTarget[],
  clusterFile: string,
): Promise<Standing> {
  const diagnose = advice`diagnose --quick --on ${clusterFile}`;
  const noQuorum = (why: string): DrillError =>
    new DrillError(
      `${member.name} can be replaced only while the other members have a quorum, but ${why}. ${diagnose} says what to do.`,
    );
  if (others.length === 0) throw noQuorum(`${clusterFile} has no other member`);
  if (!(await Promise.all(others.map(askStatus))).some(isAnswer))
    throw noQuorum('none of them answers');
  const cluster = await findMembers(others).catch((error: unknown) => {
    throw error instanceof BrokenCluster ? noQuorum(error.why) : error;
  });
  const standing = standingIn(cluster, member, diagnose);
  const { target } = standing.voters[0];
  if ((await askForAccess([target])).lacksRoot)
    throw new DrillError(
      `Only the role root may change members. Name such a user, or its certificate, in ${clusterFile}.`,
    );
  return standing;
}

/** Throws if removing the member would cost the quorum, or if etcd would not take it back. */
export function standingIn(
  { listed, members, behind }: Pick<FoundCluster, 'listed' | 'members' | 'behind'>,
  member: Identity,
  diagnose: string,
): Standing {
  const { name } = member;
  const entry = entryOf(member, listed);
  const [elsewhere] = [...behind].find(([, ids]) => entry && ids.includes(entry.id)) ?? [];
  if (elsewhere !== undefined)
    throw new DrillError(
      `${name} has the name or peer URL of the member that answers at ${elsewhere}. Correct its settings, or the cluster file.`,
    );
  // Its data may be the right one, as beside a first member that has started a new cluster.
  const [stranger] =
    [...behind].find(([, ids]) => !listed.some(({ id }) => ids.includes(id))) ?? [];
  if (stranger !== undefined)
    throw new DrillError(
      `The member at ${stranger} runs, but the leader does not list it, so drill cannot tell which data ${name} needs. ${diagnose} says what to do.`,
    );
  const others = listed.filter((info) => info !== entry);
  const learner = others.find(({ isLearner }) => isLearner);
  if (learner)
    throw new DrillError(
      `${nameOf(learner)} is a learner, and etcd allows only one by default. If it is being replaced, finish that first. Otherwise promote or remove it.`,
    );
  const [first, ...rest] = members
    .filter(({ info, status }) => info !== entry && status.leader !== undefined)
    .toSorted((a, b) => a.name.localeCompare(b.name));
  const voters = first ? ([first, ...rest] as const) : undefined;
  const down = others.filter((info) => !voters?.some((each) => each.info === info));
  if (
    voters === undefined ||
    (voters.length < quorum(listed.filter((each) => !each.isLearner).length) && down.length > 0)
  )
    throw new DrillError(
      `Replacing ${name} would cost the quorum: without it, only ${voters?.length ?? 0} of ${listed.length} members work. Repair ${inWords(down.map(nameOf))} first: ${diagnose} says how.`,
    );
  if (down.length > 0)
    throw new DrillError(
      `etcd adds no member while a voter is down, as ${inWords(down.map(nameOf))} ${down.length === 1 ? 'is' : 'are'}. Start what can be started. Remove a member that must be replaced too, and replace it afterwards: ${down.map(({ id }) => `\`etcdctl member remove ${id}\``).join(', ')}.`,
    );
  const old = voters.find(({ status }) => !supports(status.version, 'learners'));
  if (old)
    throw new DrillError(
      `${old.name} runs etcd ${old.status.version}, which has no learners. Replace ${name} with \`etcdctl member remove\` and \`etcdctl member add\`.`,
    );
  return { entry, voters };
}

/** A member that has never started has no name, and one that has moved has another address. */
function entryOf({ name, peerUrls }: Identity, listed: readonly MemberInfo[]) {
  const atAddress = listed.filter((info) => info.peerUrls.some((url) => peerUrls.includes(url)));
  const fits = atAddress.length > 0 ? atAddress : listed.filter((info) => info.name === name);
  if (fits.length < 2) return fits[0];
  throw new DrillError(
    `The settings of ${name} fit several members: ${inWords(fits.map(({ id }) => id))}. Remove the right one with \`etcdctl member remove\`, and run this again.`,
  );
}

const nameOf = ({ name, id }: MemberInfo): string => name || id;

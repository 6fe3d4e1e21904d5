import { quorum } from '../facts/quorum.ts';
import { listed as list, nameList } from '../lib/listed.ts';
import { hasFlaw } from '../etcd/releases/releases.ts';
import { startAdded } from '../etcd/start-added.ts';
import { etcdctl, repairFileOf, takingCommands } from './commands.ts';
import { distributionOf } from './distribution.ts';
import { type RepairFile, replaceCommands } from './down/repair-commands.ts';
import { isShared, startWithAll } from '../etcd/initial-cluster.ts';
import { answering, isLeader, isVoter, linkTo, listedAs, voterCount } from './members.ts';
import { differs, mostAgreeing } from './most-agreeing.ts';
import type { ClusterState, Listed, MemberState } from './state.ts';

interface Steps {
  /** The end of an instruction. */
  readonly how: string;
  readonly commands: readonly string[];
}

/** How to replace a member whose data is lost or wrong. The `agreeing` members have the right data. */
export function replacement(
  state: ClusterState,
  member: MemberState,
  agreeing?: readonly MemberState[],
): Steps {
  const others = agreeing ?? takingCommands(state).filter(({ id }) => id !== member.id);
  const obstacle = whyNotYet(state, member, agreeing !== undefined);
  if (obstacle !== undefined) return { how: obstacle, commands: [] };
  const info = listedAs(state, member);
  const at = takingCommands({ members: others }).slice(0, 1);
  const remove = info ? [etcdctl(state, ['member', 'remove', info.id], at)] : [];
  const first = repairOthersFirst(state, member);
  const file = fileForReplace(state);
  // `drill replace` ends with a voter.
  if (file !== undefined && isVoter(member))
    return { how: `replace it${first}`, commands: replaceCommands(member.name, file) };
  const distribution = distributionOf(state);
  // They add the member themselves, and fail if it is there already.
  if (distribution)
    return {
      how: `remove it from the cluster, and ${distribution.join}${first}`,
      commands: remove,
    };
  const { listed } = state;
  const sharesNames = listed.some((each) => isShared(each, listed));
  const start = info && sharesNames ? startWithAll(info.id, info.peerUrls, listed) : startAdded;
  return {
    how: `remove it from the cluster, add it again, and start it ${start}${first}`,
    commands: info ? [...remove, etcdctl(state, addAgain(info), at)] : [],
  };
}

/** The cluster file, if `drill replace` can use it. k3s, RKE2, k0s and OpenShift add members themselves. */
export function fileForReplace(state: ClusterState): RepairFile | undefined {
  const { members, listed, lacksRoot } = state;
  const machines = members.flatMap(({ machine }) => machine.value ?? []);
  const isUnfit =
    lacksRoot ||
    machines.length === 0 ||
    distributionOf(state)?.bundle !== undefined ||
    machines.some(({ joins, hasNoVolume }) => joins !== undefined || hasNoVolume) ||
    listed.some((each) => each.name !== '' && isShared(each, listed));
  return isUnfit ? undefined : repairFileOf(state);
}

function whyNotYet(state: ClusterState, member: MemberState, isSettled: boolean) {
  const voters = takingCommands(state);
  const others = voters.filter(({ id }) => id !== member.id);
  const doubted = others.find((each) => each.isLeader && differs(each));
  if (doubted && !isSettled && !mostAgreeing(state).some(({ id }) => id === doubted.id))
    return `replace it, but not before the others agree: it would get the data of the leader ${doubted.name}, which may be wrong`;
  if (others.length === 0 || voters.some(({ hasLeader }) => hasLeader)) return undefined;
  const runs = others.length < voters.length;
  return `${runs ? 'but only once the cluster has a quorum. Then ' : ''}run \`drill diagnose\` again for the steps: without a quorum, etcd replaces no member`;
}

/** A sentence about other voters that are down or cut off, if there are any. */
function repairOthersFirst(state: ClusterState, member: MemberState): string {
  const takesPart = ({ id }: { readonly id: string }): boolean =>
    answering(state).some((each) => each.id === id && each.hasLeader);
  const down = state.listed
    .filter((each) => each.id !== member.id && isVoter(each))
    .filter((each) => !takesPart(each) && linkTo(state, each) !== 'heard')
    .map(({ name, id }) => name || id);
  if (down.length === 0) return '';
  const voters = voterCount(state);
  if (isVoter(member) && takesPart(member) && voters - down.length - 1 < quorum(voters))
    return `. But first repair ${list(down)}: without ${member.name}, the cluster has no quorum now`;
  return `. First start or remove ${list(down)}, too: many releases add no member while a voter is down (\`unhealthy cluster\`)`;
}

/** How to replace members with wrong data. A new member copies the leader, so none of them may lead meanwhile. */
export function replacements(
  state: ClusterState,
  wrong: readonly MemberState[],
  agreeing: readonly MemberState[],
): Steps {
  const steps = wrong.map((member) => replacement(state, member, agreeing));
  const leader = wrong.length > 1 ? wrong.filter(isLeader) : [];
  const [heir] = leader.length > 0 ? takingCommands({ members: agreeing }) : [];
  const first = heir
    ? `make ${heir.name} the leader, because a new member copies that one, and `
    : '';
  return {
    how: `Save the data of ${nameList(wrong)}, which may have writes that the others lack. Then ${first}stop ${wrong.length > 1 ? 'one after another' : 'it'}, ${steps[0]?.how}`,
    commands: [
      ...saveEach(state, wrong),
      ...(heir ? [etcdctl(state, ['move-leader', heir.id], leader)] : []),
      // The cluster file is saved once.
      ...new Set(steps.flatMap(({ commands }) => commands)),
    ],
  };
}

export const saveEach = (state: ClusterState, members: readonly MemberState[]): string[] =>
  members.map((member) => etcdctl(state, ['snapshot', 'save', `${member.name}.db`], [member]));

/** How to correct the peer address of a member. */
export const changeAddress = (
  state: ClusterState,
  info: Listed,
  peerUrls: readonly string[],
): readonly string[] =>
  mustJoinAgain(state, info)
    ? [
        etcdctl(state, ['member', 'remove', info.id]),
        etcdctl(state, addAgain({ ...info, name: info.name || 'NAME', peerUrls })),
      ]
    : [etcdctl(state, ['member', 'update', info.id, `--peer-urls=${peerUrls.join(',')}`])];

/** Some releases forget that a member is a learner when its address is changed. Nobody can promote it then. */
export const mustJoinAgain = (state: ClusterState, { isLearner }: Listed): boolean =>
  isLearner && answering(state).some(({ version }) => hasFlaw(version, '21694'));

/** A lost learner that comes back as a voter could cost the quorum. */
const addAgain = ({ name, peerUrls, isLearner }: Listed): string[] => [
  'member',
  'add',
  name,
  `--peer-urls=${peerUrls.join(',')}`,
  ...(isLearner ? ['--learner'] : []),
];

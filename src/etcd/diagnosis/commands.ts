import { quorum } from '../../facts/quorum.ts';
import { quoted } from '../../lib/advice.ts';
import { listed as list } from '../../lib/listed.ts';
import { hasFlaw } from '../releases/releases.ts';
import { startAdded } from '../start-added.ts';
import { distributionOf } from './distribution.ts';
import { isShared, startWithAll } from './initial-cluster.ts';
import { mostAgreeing } from './most-agreeing.ts';
import type { ClusterState, MemberState } from './state.ts';

/** What recommended commands need besides an endpoint. */
export type Login = Pick<
  ClusterState,
  'login' | 'lacksRoot' | 'hasVariable' | 'overridden' | 'clusterFile'
>;
type Listed = NonNullable<ClusterState['listed']>[number];
export type Shell = Login & Pick<ClusterState, 'members'>;

/** Learners answer, too, but refuse almost every command, as does a member without a leader: it comes last. */
export const answering = ({ members }: Shell): MemberState[] =>
  members
    .filter(({ id, isLearner }) => id !== undefined && !isLearner)
    .toSorted((a, b) => Number(a.unhealthy !== undefined) - Number(b.unhealthy !== undefined));

/** With authentication, etcd always has the user root. */
const loginOf = ({ login = [], lacksRoot }: Login): readonly string[] =>
  lacksRoot
    ? withoutPassword(login.map((word, index) => (login[index - 1] === '--user' ? 'root' : word)))
    : login;

/** Only drill has this flag: `etcdctl` prompts for the password. */
const withoutPassword = (login: readonly string[]): string[] =>
  login.filter((word, index) => ![word, login[index - 1]].includes('--password-file'));

/** For what takes long with a large database: by default, `etcdctl` gives up after 5 s. */
export const patiently = ['--command-timeout', '10m'];

/** A command that can be pasted. Without `at`, any member that answers will do. */
export function etcdctl(
  shell: Shell,
  words: readonly string[],
  at: readonly MemberState[] = answering(shell).slice(0, 1),
): string {
  const { hasVariable, overridden = [], members } = shell;
  const login = withoutPassword(loginOf(shell));
  const endpoints = at.flatMap(({ endpoint }) => endpoint ?? []).join(',');
  // Its own `etcdctl` uses the v2 API otherwise.
  const api = members.some(({ version }) => version.startsWith('3.3.')) ? 'ETCDCTL_API=3 ' : '';
  const program = [...overridden.flatMap((name) => ['-u', name]), 'etcdctl', ...words];
  const named = endpoints === '' || hasVariable ? [] : ['--endpoints', endpoints];
  const variable = endpoints !== '' && hasVariable ? `ETCDCTL_ENDPOINTS=${quoted(endpoints)} ` : '';
  const env = overridden.length > 0 ? 'env ' : '';
  return api + variable + env + [...program, ...named, ...login].map(quoted).join(' ');
}

/** The same for a command of drill, `backup --to backups`. */
export function drillCommand(shell: Shell, words: readonly string[]): string {
  const { clusterFile, lacksRoot } = shell;
  const [endpoint] = answering(shell).flatMap(({ endpoint: each }) => each ?? []);
  const found = endpoint === undefined ? [] : ['--endpoints', endpoint, ...loginOf(shell)];
  // The file names the user who lacks it.
  const access = clusterFile === undefined || lacksRoot ? found : ['--on', clusterFile];
  return ['drill', ...words, ...access].map(quoted).join(' ');
}

/** A slow follower costs little, a slow leader delays every write. Nothing if `name` does not lead. */
export function relieve(shell: Shell, name: string, quickest: string | undefined): string[] {
  const leader = shell.members.find((member) => member.name === name && member.isLeader);
  const to = shell.members.find((member) => member.name === quickest)?.id;
  return leader && to ? [etcdctl(shell, ['move-leader', to], [leader])] : [];
}

/** The entry of a member in the list. Members may share a name there: removing the wrong one can cost the quorum. */
export function listedAs(
  { members, listed = [] }: Pick<ClusterState, 'members' | 'listed'>,
  name: string,
): Listed | undefined {
  const member = members.find((each) => each.name === name);
  const id = member?.listedId ?? member?.id;
  const found = listed.filter((each) => (id === undefined ? each.name === name : each.id === id));
  return found.length === 1 ? found[0] : undefined;
}

/** How to replace a member whose data is lost or wrong. `others` stay in the cluster. */
export function replacement(
  state: Shell & Pick<ClusterState, 'listed' | 'prefixes'>,
  name: string,
  agreeing?: readonly MemberState[],
): { readonly how: string; readonly commands: readonly string[] } {
  const others = agreeing ?? answering(state).filter((member) => member.name !== name);
  const doubted = others.find(
    ({ isLeader, differsFrom = [] }) => isLeader && differsFrom.length > 0,
  );
  if (doubted && !agreeing && !mostAgreeing(state).includes(doubted))
    return {
      how: `replace it, but not before the others agree: it would get the data of the leader ${doubted.name}, which may be wrong`,
      commands: [],
    };
  const runs = answering(state).some((each) => each.name === name);
  if (others.length > 0 && answering(state).every(({ unhealthy }) => unhealthy === noLeader))
    return {
      how: `${runs ? 'but only once the cluster has a quorum. Then ' : ''}run \`drill diagnose\` again for the steps: without a quorum, etcd replaces no member`,
      commands: [],
    };
  const info = listedAs(state, name);
  const at = answering({ members: others }).slice(0, 1);
  const remove = info ? [etcdctl(state, ['member', 'remove', info.id], at)] : [];
  const { listed = [] } = state;
  const down = listed
    .filter((each) => each !== info && each.name !== name && isMissed(state, each))
    .map((each) => each.name || each.id);
  const voters = listed.filter(({ isLearner }) => !isLearner).length;
  const isNeeded =
    answering(state).some((each) => each.name === name && each.unhealthy !== noLeader) &&
    voters - down.length - 1 < quorum(voters);
  const first =
    down.length === 0
      ? ''
      : isNeeded
        ? `. But first repair ${list(down)}: without ${name}, the cluster has no quorum now`
        : `. First start or remove ${list(down)}, too: many releases add no member while a voter is down (\`unhealthy cluster\`)`;
  const distribution = distributionOf(state);
  // They add the member themselves, and fail if it is there already.
  if (distribution)
    return {
      how: `remove it from the cluster, and ${distribution.join}${first}`,
      commands: remove,
    };
  const start =
    info && listed.some((each) => isShared(each, listed))
      ? startWithAll(info.id, info.peerUrls, listed)
      : startAdded;
  return {
    how: `remove it from the cluster, add it again, and start it ${start}${first}`,
    commands: info ? [...remove, etcdctl(state, addAgain(info), at)] : [],
  };
}

export const saveEach = (state: Shell, members: readonly MemberState[]): string[] =>
  members.map((member) => etcdctl(state, ['snapshot', 'save', `${member.name}.db`], [member]));

/** How to replace members with wrong data. A new member copies the leader, so none of them may lead meanwhile. */
export function replacements(
  state: Parameters<typeof replacement>[0],
  wrong: readonly MemberState[],
  agreeing: readonly MemberState[],
) {
  const steps = wrong.map(({ name }) => replacement(state, name, agreeing));
  const leader = wrong.length > 1 ? wrong.filter(({ isLeader }) => isLeader) : [];
  const [heir] = leader.length > 0 ? answering({ members: agreeing }) : [];
  const names = list(wrong.map(({ name }) => name));
  const first = heir
    ? `make ${heir.name} the leader, because a new member copies that one, and `
    : '';
  return {
    how: `Save the data of ${names}, which may have writes that the others lack. Then ${first}stop ${wrong.length > 1 ? 'one after another' : 'it'}, ${steps[0]?.how}`,
    commands: [
      ...saveEach(state, wrong),
      ...(heir ? [etcdctl(state, ['move-leader', heir.id ?? ''], leader)] : []),
      ...steps.flatMap(({ commands }) => commands),
    ],
  };
}

const noLeader = 'no leader';

/** A voter that does not answer or is cut off, and that no other member hears from. */
function isMissed({ members }: Shell, { id, isLearner }: Listed): boolean {
  const isThere = members.some((each) => each.id === id && each.unhealthy !== noLeader);
  return !isLearner && !isThere && members.every(({ peers }) => !peers?.includes(id));
}

/** A lost learner that comes back as a voter could cost the quorum. */
const addAgain = ({ name, peerUrls, isLearner }: Listed): string[] => [
  'member',
  'add',
  name,
  `--peer-urls=${peerUrls.join(',')}`,
  ...(isLearner ? ['--learner'] : []),
];

/** How to correct the address of a member. */
export const changeAddress = (
  state: Shell,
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
export const mustJoinAgain = ({ members }: Shell, { isLearner }: Listed): boolean =>
  isLearner && members.some(({ version }) => hasFlaw(version, '21694'));

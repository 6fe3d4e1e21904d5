import { listed, nameList } from '../../../lib/listed.ts';
import { replacements, saveEach } from '../commands.ts';
import { authChange } from '../../compare-unhashed.ts';
import { emptied } from '../../hash-in-turn.ts';
import { whyNotToHash } from '../compare-hashes.ts';
import { mostAgreeing } from '../most-agreeing.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { ClusterState, MemberState } from '../state.ts';

/** etcd notices this only if corruption checks are enabled. The usual cause: each member was restored from a different backup. */
export const differentData: Rule = (state) => {
  const { members, alarms, withoutAuth } = state;
  // The alarm says it already.
  if (alarms.some(({ alarm }) => alarm === 'CORRUPT')) return { problems: [] };
  const differing = members.filter(({ differsFrom = [] }) => differsFrom.length > 0);
  const lacking = members.filter(({ lacks }) => lacks !== undefined);
  if ((differing.length === 0 || lacking.length > 0) && withoutAuth)
    return { problems: [differentAuth(withoutAuth)] };
  const untold = members.filter(({ differsFrom }) => differsFrom === undefined);
  if (differing.length === 0 && untold.length > 0)
    return {
      unseen: members.some(({ version }) => version.startsWith('3.3.'))
        ? untoldProgress
        : `the data of ${nameList(untold)}`,
    };
  const hiding = members.filter(({ hidesUsersOrLeases }) => hidesUsersOrLeases);
  const unseen = [
    ...(hiding.length > 0
      ? [
          `the users and leases of ${nameList(hiding)}${state.lacksRoot ? ', which need the role root' : ''}`,
        ]
      : []),
    ...(hasUncomparedValues(state)
      ? [`whether the members have the same values, ${whyUncompared(state)}`]
      : []),
  ];
  return judged(
    differing.length > 0 ? [problemOf(state, differing)] : [],
    'the healthy voters have the same keys and values',
    differing.length === 0 && unseen.length > 0 && unseen.join(', and '),
  );
};

export const untoldProgress =
  'whether the members have the same data: that needs their applied index, which etcd 3.3 does not tell';

const comparable = ({ members }: ClusterState): MemberState[] =>
  members.filter(
    ({ isLearner, unhealthy, differsFrom }) =>
      !isLearner && !unhealthy && differsFrom?.length === 0,
  );

function hasUncomparedValues(state: ClusterState): boolean {
  const voters = comparable(state);
  return voters.length > 1 && voters.every(({ hash }) => hash === undefined);
}

function whyUncompared(state: ClusterState): string {
  const refusal = state.members.find(({ notHashed }) => notHashed)?.notHashed;
  const why = state.lacksRoot
    ? 'that needs the role root'
    : (refusal ?? 'no comparable hashes were read');
  return `because ${whyUnhashable(state) ?? why}`;
}

/** Set if the values of this cluster cannot be compared, whoever asks. */
export function whyUnhashable(state: ClusterState): string | undefined {
  const voters = comparable(state);
  if (voters.some(({ notHashed }) => notHashed === emptied.notHashed)) return emptied.notHashed;
  return voters.some(({ notHashed }) => notHashed?.includes('has been compacted'))
    ? 'this release needs a write after a compaction to hash them'
    : whyNotToHash(voters);
}

/** Users and roles are in no revision and no hash of the keys. */
const differentAuth = (names: readonly string[]): Problem => ({
  severity: 'failure',
  member: names[0],
  why: `the members have different data: authentication is off on ${listed(names)}, so clients need no login there, but it is on for other members`,
  remedy:
    'Perhaps each was restored from a different backup. Replace the members that are wrong while a right one leads, or stop all members, and restore all of them from one file with `drill restore`',
});

const afterAuthChange =
  '. Until then, members drop writes that others accept. Afterwards, check users and passwords; if the difference returns, restore all members from one backup';

function problemOf(state: ClusterState, differing: readonly MemberState[]): Problem {
  const most = mostAgreeing(state);
  const wrong = most.length > 0 ? differing.filter((member) => !most.includes(member)) : differing;
  const names = wrong.map(({ name }) => name);
  const evidence = differing.map(({ name, revision, hash }) =>
    hash === undefined ? `${name} is at revision ${revision}` : `${name} has the hash ${hash}`,
  );
  const lacking = differing.flatMap(({ name, lacks }) => (lacks ? `${name} lacks ${lacks}` : []));
  const failure = {
    severity: 'failure',
    why:
      lacking.length > 0
        ? `the members have different data: after the same log, ${listed(lacking)}`
        : `the members have different data, so clients read different values: after the same log, ${listed(evidence)}`,
  } as const;
  const silent = state.members.filter(({ id, isLearner }) => id === undefined && !isLearner);
  const voters = state.members.filter(({ isLearner }) => !isLearner);
  // The silent ones may agree with anybody.
  const mayAgree =
    silent.length > 0 &&
    voters.some(
      ({ id, differsFrom = [] }) =>
        id !== undefined &&
        voters.filter((other) => !differsFrom.includes(other.id ?? '')).length > voters.length / 2,
    );
  const first = `Run this again once ${nameList(silent)} can answer: a majority may then agree. Only if that is impossible, save`;
  if (most.length === 0)
    return {
      ...failure,
      remedy: `Perhaps each was restored from a different backup. ${mayAgree ? first : 'Save'} the data of each, choose one file, stop all members, and restore all of them from this file with \`drill restore\``,
      commands: saveEach(state, wrong),
    };
  // Under load, small differences show only between some of the members.
  if (wrong.length === 0)
    return {
      ...failure,
      remedy: 'It is not clear which of them is wrong: run this again when clients write less',
    };
  const { how, commands } = replacements(state, wrong, most);
  return {
    ...failure,
    member: names[0],
    remedy: `Most members agree. ${how}${differing.some(({ lacks }) => lacks?.startsWith(authChange)) ? afterAuthChange : ''}`,
    commands,
  };
}

import { listed, nameList } from '../../lib/listed.ts';
import { authChange } from '../../etcd/compare-unhashed.ts';
import { whyNotToHash } from '../compare-data.ts';
import { repairAdvice, repairFileOf } from '../commands.ts';
import { rescueCommands } from '../down/repair-commands.ts';
import { answering, hasAlarm, healthy, isVoter, silent } from '../members.ts';
import { agreementIn, differ, differs } from '../most-agreeing.ts';
import { replacements, saveEach } from '../replacement.ts';
import { defineRule, type Gap, gapFor, type Problem, unseenIn } from '../rule.ts';
import type { ClusterState, MemberState } from '../state.ts';

/** etcd notices this only if corruption checks are enabled. The usual cause: each member was restored from a different backup. */
export const differentData = defineRule({
  name: 'different-data',
  summary: 'The voters have the same keys, users and leases',
  needs: [],
  judge(state, members) {
    // The alarm says it already.
    if (hasAlarm(state, 'CORRUPT')) return {};
    const differing = members.filter(differs);
    const lacksUsers = members.some(({ data }) => data.value?.lacks !== undefined);
    if (state.withoutAuth && (differing.length === 0 || lacksUsers))
      return { problems: [differentAuth(state, state.withoutAuth)] };
    if (differing.length > 0) return { problems: [problemOf(state, differing)] };
    const hiding = members.filter(({ data }) => data.value?.hidesUsersOrLeases);
    const why = state.lacksRoot ? ', which need the role root' : '';
    return {
      gaps: [
        ...unseenIn(state, ['data']),
        ...gapFor(hiding, 'users-and-leases', (names) => `the users and leases of ${names}${why}`),
        ...uncomparedValues(state),
      ],
      passed: 'the healthy voters have the same keys and values',
    };
  },
});

/** `unhashable` if nobody could compare them now. */
function uncomparedValues(state: ClusterState): Gap[] {
  const voters = healthy(state).filter((each) => isVoter(each) && each.data.value);
  if (voters.length < 2 || voters.some(({ data }) => data.value?.hash !== undefined)) return [];
  const refusals = voters.flatMap(({ data }) => data.value?.notHashed ?? []);
  const forAnybody = refusals.find(({ isTransient }) => isTransient)?.error ?? whyNotToHash(voters);
  const forThisUser = state.lacksRoot ? 'that needs the role root' : refusals[0]?.error;
  const why = forAnybody ?? forThisUser ?? 'no comparable hashes were read';
  const what = `whether the members have the same values, because ${why}`;
  return [{ code: forAnybody ? 'unhashable' : 'unhashed', what }];
}

/** Users and roles are in no revision and no hash of the keys. */
const differentAuth = (state: ClusterState, names: readonly string[]): Problem => ({
  code: 'different-auth',
  severity: 'failure',
  member: names[0],
  why: `the members have different data: authentication is off on ${listed(names)}, so clients need no login there, but it is on for other members`,
  remedy: `Perhaps each was restored from a different backup. Replace the members that are wrong while a right one leads, or stop all members, and restore all of them from one file with ${repairAdvice(state, ['restore', 'FILE'])}`,
});

const afterAuthChange =
  '. Until then, members drop writes that others accept. Afterwards, check users and passwords; if the difference returns, restore all members from one backup';

function problemOf(state: ClusterState, differing: readonly MemberState[]): Problem {
  const failure = { severity: 'failure', why: evidenceOf(differing) } as const;
  const { kind, majority: most, odd: wrong } = agreementIn(state);
  const file = repairFileOf(state);
  if (kind === 'tie' && file)
    return {
      ...failure,
      code: 'no-majority',
      remedy: `No majority tells which is right, so replace no member. ${saveOrWait(state)} the data with \`rescue\`, which checks it against the logs, and restore all members from that`,
      commands: rescueCommands(file),
    };
  if (kind === 'tie')
    return {
      ...failure,
      code: 'no-majority',
      remedy: `Perhaps each was restored from a different backup. ${saveOrWait(state)} the data of each, choose one file, stop all members, and restore all of them from this file with \`drill restore\``,
      commands: saveEach(state, differing),
    };
  // Under load, small differences show only between some of the members.
  if (kind !== 'odd')
    return {
      ...failure,
      code: 'unclear',
      remedy: 'It is not clear which of them is wrong: run this again when clients write less',
    };
  const { how, commands } = replacements(state, wrong, most);
  const isOfAuth = differing.some(({ data }) => data.value?.lacks?.startsWith(authChange));
  return {
    ...failure,
    code: 'minority',
    member: wrong[0]?.name,
    remedy: `Most members agree. ${how}${isOfAuth ? afterAuthChange : ''}`,
    commands,
  };
}

function evidenceOf(differing: readonly MemberState[]): string {
  const all = differing.flatMap(({ name, data }) => (data.value ? { name, ...data.value } : []));
  const lacking = all.flatMap(({ name, lacks }) => (lacks ? `${name} lacks ${lacks}` : []));
  if (lacking.length > 0)
    return `the members have different data: after the same log, ${listed(lacking)}`;
  // Members that agree are hashed even if another one has a different revision.
  const showsHashes = new Set(all.flatMap(({ hash }) => hash ?? [])).size > 1;
  const values = all.map(({ name, revision, hash }) =>
    hash === undefined || !showsHashes
      ? `${name} is at revision ${revision}`
      : `${name} has the hash ${hash}`,
  );
  return `the members have different data, so clients read different values: after the same log, ${listed(values)}`;
}

/** The silent voters may agree with anybody. */
function saveOrWait(state: ClusterState): string {
  const voters = state.members.filter(isVoter);
  const down = silent(state).filter(isVoter);
  const mayAgree = answering(state)
    .filter(isVoter)
    .some((one) => voters.filter((other) => !differ(one, other)).length > voters.length / 2);
  if (down.length === 0 || !mayAgree) return 'Save';
  return `Run this again once ${nameList(down)} can answer: a majority may then agree. Only if that is impossible, save`;
}

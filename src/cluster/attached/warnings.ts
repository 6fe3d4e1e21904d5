import { setTimeout as pause } from 'node:timers/promises';
import type { Login } from '../../etcd/diagnosis/commands.ts';
import { diagnose, findingText } from '../../etcd/diagnosis/diagnose.ts';
import { readLinks } from '../../etcd/diagnosis/heard-by.ts';
import { readCluster } from '../../etcd/diagnosis/read-cluster.ts';
import { quotaOf } from '../../etcd/diagnosis/member-quota.ts';
import { fullFrom } from '../../etcd/diagnosis/rules/space.ts';
import type { ClusterState } from '../../etcd/diagnosis/state.ts';
import { describeMissing, neverStarted } from '../../etcd/find-members.ts';
import { DrillError } from '../../lib/errors.ts';
import { settingsOf } from './machines.ts';
import type { SurveyedMember } from './survey.ts';

/** What people should know about a cluster that works. */
export async function warningsFor(
  members: readonly SurveyedMember[],
  login: Login,
): Promise<string[]> {
  const state = await stateOf(members, login);
  const { findings, unseen } = diagnose(state, ['never-started', 'certificates', 'space']);
  const named = new Set(members.map(({ info }) => info.id));
  const unnamed = (members[0]?.listed ?? []).filter(
    (info) => !neverStarted(info) && !named.has(info.id),
  );
  return [
    ...findings.map((finding) => findingText(finding, state.members)),
    ...unnamed.map(
      (info) =>
        `The learner ${describeMissing(info)} was not named, or does not answer. drill leaves it out.`,
    ),
    ...(unseen.some(({ rule }) => rule === 'space')
      ? ['The quota of the database is unknown, so drill cannot see it fill up.']
      : []),
  ];
}

/** Why drill must not write to a cluster, and the way out: an active alarm, or a database that is almost full. */
export async function whyNotWrite(
  members: readonly SurveyedMember[],
  login: Login,
): Promise<string | undefined> {
  const state = await stateOf(members, login);
  const { findings } = diagnose(state, ['active-alarm', 'space']);
  // Also if most of the file is free: the load of a drill may fill that.
  const isLarge = state.members.some(
    (member) => member.dbSizeBytes >= fullFrom * (quotaOf(member) ?? Infinity),
  );
  const worst = findings.find(({ severity }) => severity === 'failure' || isLarge);
  return worst && findingText(worst, state.members);
}

/** After a revert, members need some seconds to connect again. */
const reconnectsWithinMs = 10_000;

/** Throws if members that look healthy would lose their quorum with one more failure, because links are cut. */
export async function requireLinks(members: readonly SurveyedMember[]): Promise<void> {
  // Only a link between two followers can be cut while all members look healthy.
  if (members.length < 3) return;
  const untilMs = performance.now() + reconnectsWithinMs;
  for (;;) {
    const state = await withLinks(members);
    const cut = diagnose(state, ['peer-address']).findings.find(
      ({ severity }) => severity === 'failure',
    );
    if (cut === undefined) return;
    if (performance.now() > untilMs)
      throw new DrillError(
        `${findingText(cut, state.members)} Repair that before you break anything.`,
      );
    await pause(1000);
  }
}

/** Listens to the heartbeats between followers for 5 s, and for up to 15 s if some are missing. */
async function withLinks(members: readonly SurveyedMember[]): Promise<ClusterState> {
  const state = await stateOf(members, {});
  const linked = state.members.map(async (member) => {
    const target = members.find(({ info }) => info.id === member.id)?.target;
    return { ...member, ...(target && (await readLinks(target))) };
  });
  return { ...state, members: await Promise.all(linked) };
}

async function stateOf(members: readonly SurveyedMember[], login: Login): Promise<ClusterState> {
  const { state } = await readCluster(members.map(({ target }) => target));
  return {
    ...state,
    ...login,
    members: state.members.map((member) => {
      const invocation = members.find(({ info }) => info.id === member.id)?.invocation;
      return { ...member, ...(invocation && { settings: settingsOf(invocation) }) };
    }),
  };
}

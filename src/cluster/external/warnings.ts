import { setTimeout as pause } from 'node:timers/promises';
import { whyWritesDiverge } from '../../etcd/auth-revisions.ts';
import type { Login } from '../../diagnosis/commands.ts';
import { diagnose, findingText } from '../../diagnosis/diagnose.ts';
import { answering as answeringIn } from '../../diagnosis/members.ts';
import { refusedPeers } from '../../diagnosis/peer-certificates.ts';
import { readCluster, type ReadOptions } from '../../diagnosis/read-cluster.ts';
import { quotaOf } from '../../diagnosis/member-quota.ts';
import { fullFrom } from '../../diagnosis/database-size.ts';
import { describeMissing, neverStarted } from '../../etcd/find-members.ts';
import { DrillError } from '../../lib/errors.ts';
import { factsOf } from './machines.ts';
import type { SurveyedMember } from './survey.ts';

/** What people should know about a cluster that works. */
export async function warningsFor(
  members: readonly SurveyedMember[],
  login: Login,
): Promise<string[]> {
  const { state } = await read(members, login);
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

/** Why drill must not write to a cluster, and the way out: an alarm, an almost full database, or different auth revisions. */
export async function whyNotWrite(
  members: readonly SurveyedMember[],
  login: Login,
): Promise<string | undefined> {
  const { state, answering } = await read(members, login);
  const { findings } = diagnose(state, ['active-alarm', 'space']);
  // Also if most of the file is free: the load of a drill may fill that.
  const isLarge = answeringIn(state).some(
    (member) => member.dbSizeBytes >= fullFrom * (quotaOf(member) ?? Infinity),
  );
  const worst = findings.find(({ severity }) => severity === 'failure' || isLarge);
  return worst ? findingText(worst, state.members) : await whyWritesDiverge(answering);
}

/** After a revert, members need some seconds to connect again. */
const reconnectsWithinMs = 10_000;

/**
 * Throws if members that look healthy could not connect again after a fault, or would lose their quorum with one more
 * failure, because links are cut. Returns the links that it could not check.
 */
export async function requireLinks(
  members: readonly SurveyedMember[],
): Promise<string | undefined> {
  if (members.length < 2) return undefined;
  const untilMs = performance.now() + reconnectsWithinMs;
  for (;;) {
    const { state } = await read(members, {}, { listens: true });
    const [refused] = refusedPeers(state);
    if (refused) throw new DrillError(findingText(refused, state.members));
    // Only a link between two followers can be cut while all members look healthy.
    if (members.length < 3) return undefined;
    const { findings, unseen } = diagnose(state, ['peer-address']);
    const cut = findings.find(({ severity }) => severity === 'failure');
    if (cut === undefined) return unseen[0]?.what;
    if (performance.now() > untilMs)
      throw new DrillError(
        `${findingText(cut, state.members)} Repair that before you break anything.`,
      );
    await pause(1000);
  }
}

async function read(members: readonly SurveyedMember[], login: Login, options?: ReadOptions) {
  const { state, answering } = await readCluster(
    members.map(({ target }) => target),
    options,
  );
  const withSettings = state.members.map((member) => {
    const invocation = members.find(({ info }) => info.id === member.id)?.invocation;
    return { ...member, ...(invocation && { machine: { value: factsOf(invocation) } }) };
  });
  return { state: { ...state, ...login, members: withSettings }, answering };
}

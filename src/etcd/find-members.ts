import { setTimeout as pause } from 'node:timers/promises';
import { DrillError } from '../lib/errors.ts';
import { openAdmin } from './admin.ts';
import type { MemberInfo, MemberStatus } from './admin-answers.ts';
import { BrokenCluster } from './broken-cluster.ts';
import { InAnotherCluster, nameOneCluster, SeveralClusters } from './by-cluster.ts';
import { type EtcdTarget, openClient } from './client.ts';
import { startWithAll } from './initial-cluster.ts';
import { explainSilence, type Silence } from './explain-silence.ts';
import {
  type StatusAnswer,
  announces,
  answersWithinMs,
  askStatus,
  idsBehind,
  isAnswer,
  isSilence,
  locate,
} from './locate-member.ts';
import { explainUnanswered, rescueFrom } from './lost-quorum.ts';
import { quorum } from '../facts/quorum.ts';
import { findSplit, splitOff } from './split-cluster.ts';
import { startAdded } from './start-added.ts';

/** A member of a running cluster, at an address that leads to it and to no other. */
export interface FoundMember {
  /** Its name in messages and reports: its address if it has no name, or shares it with another member. */
  readonly name: string;
  readonly target: EtcdTarget;
  readonly info: MemberInfo;
  readonly status: MemberStatus;
}

export interface FoundCluster {
  /** Voters and learners that answer, each once. */
  readonly members: readonly FoundMember[];
  /** Started members that do not answer, with the address that was tried, if any is known. */
  readonly missing: readonly { readonly info: MemberInfo; readonly silence?: Silence }[];
  /** Named addresses that do not answer, although every member in the list was found elsewhere. */
  readonly strangers: readonly Silence[];
  /** Everybody in the member list. */
  readonly listed: readonly MemberInfo[];
  /** Ids of the members behind each named address that answers: several behind a load balancer. */
  readonly behind: ReadonlyMap<string, readonly string[]>;
  /** Members that follow another leader in a cluster with the same id, named or not. The listed ones are missing. */
  readonly apart: readonly StatusAnswer[];
}

const betweenRoundsMs = 500;

/**
 * Finds the members of the cluster behind the named addresses, by their ids. Members that were not named are found by
 * the addresses in the member list. Throws if no address answers, if they lead to different clusters, or if the cluster
 * has no leader.
 */
export async function findMembers(
  named: readonly EtcdTarget[],
  electionMs = 5000,
): Promise<FoundCluster> {
  const cluster = await findEvenIfSplit(named, electionMs);
  const isNamed = ({ target }: StatusAnswer): boolean => cluster.behind.has(target.address);
  const [one, other] = [cluster.members.find(isNamed), cluster.apart.find(isNamed)];
  if (one && other)
    throw new SeveralClusters(`${one.target.address} and ${other.target.address} belong to`, [
      `both with the id ${one.status.clusterId}, as after \`--force-new-cluster\``,
    ]);
  return cluster;
}

/** Like `findMembers`, but accepts addresses in both parts of a cluster that `--force-new-cluster` has split. */
export async function findEvenIfSplit(
  named: readonly EtcdTarget[],
  electionMs = 5000,
): Promise<FoundCluster> {
  const cluster = await findAt(named, electionMs);
  const hasLearner = cluster.listed.some((info) => info.isLearner && !neverStarted(info));
  if (!hasLearner || named.every(({ credentials }) => !credentials)) return cluster;
  // A learner needs a token from a voter, so the voters must be found first.
  const voters = cluster.members.flatMap(({ info, target }) => (info.isLearner ? [] : target));
  const withVoters = named.map(({ credentials, ...target }) => ({
    ...target,
    ...(credentials && { credentials: { ...credentials, voters } }),
  }));
  return findAt(withVoters, electionMs);
}

async function findAt(named: readonly EtcdTarget[], electionMs: number): Promise<FoundCluster> {
  const asked = await askAll(named, electionMs);
  const answers = asked.filter(isAnswer);
  const silent = asked.filter(isSilence);
  const [first] = answers;
  if (first === undefined) throw await explainUnanswered(silent);
  await requireOneCluster(first, answers);
  const listed = await listMembers(answers);
  if (!answers.some(hasLeader))
    return findAt([...named, await withLeader(first, answers, listed)], electionMs);
  const behind = new Map<string, readonly string[]>();
  const reached = new Map<string, StatusAnswer | Silence>();
  for (const answer of answers) {
    const ids = await idsBehind(answer, listed);
    behind.set(answer.target.address, ids);
    if (ids.length === 1) reached.set(answer.status.memberId, answer);
  }
  const started = listed.filter((info) => !neverStarted(info));
  const located = await Promise.all(
    started.map(async (info) => {
      const there = reached.get(info.id) ?? (await locate(info, first, listed));
      if (there && isAnswer(there)) return { info, there };
      const own = silent.find(({ target }) => announces(info, target.address));
      return { info, there, own };
    }),
  );
  const running = located.flatMap(({ there }) => (there && isAnswer(there) ? there : []));
  const split = await splitOff(running.map(({ target, status }) => ({ ...status, target })));
  const isUnlisted = (id?: string): boolean => listed.every((info) => info.id !== id);
  // A member that hung at first may have been found since, at the address that it announces.
  const unowned = silent
    .filter((each) => located.every(({ own }) => own !== each))
    .filter((each) => running.every(({ target }) => target.address !== each.target.address));
  // It may also have been named by another address.
  const again = running.length > reached.size && unowned.map(({ target }) => askStatus(target));
  const left = again ? (await Promise.all(again)).filter(isSilence) : unowned;
  // Any other named address that does not answer is probably that of a missing member.
  const found = located.map(({ info, there, own }) => {
    if (!there || !isAnswer(there)) return { info, asked: own ?? left.shift() ?? there };
    const error = new InAnotherCluster(there.status.clusterId);
    return { info, asked: split.includes(info.id) ? { target: there.target, error } : there };
  });
  return {
    members: found.flatMap(({ info, asked: answer }) => {
      if (!answer || !isAnswer(answer)) return [];
      const name = nameOf(info, listed, answer.target.address);
      return [{ ...answer, name, info, target: { ...answer.target, member: name } }];
    }),
    missing: found.flatMap(({ info, asked: silence }) =>
      silence && isAnswer(silence) ? [] : [{ info, ...(silence && { silence }) }],
    ),
    // What is left belongs to no missing member, nor to one that has never started.
    strangers: left.slice(listed.length - started.length),
    listed,
    behind,
    apart: [
      ...running.filter(({ status }) => split.includes(status.memberId)),
      ...answers.filter(
        (each) => hasLeader(each) && [each.status.memberId, each.status.leader].every(isUnlisted),
      ),
    ],
  };
}

/** The id of the member at an address. */
export async function memberAt(target: EtcdTarget): Promise<string> {
  const asked = await askStatus(target);
  if (isAnswer(asked)) return asked.status.memberId;
  throw explainSilence([asked], 'A member does not answer');
}

/** It counts for the quorum, unless it is a learner. */
export const neverStarted = ({
  name,
  clientUrls,
}: {
  readonly name: string;
  readonly clientUrls: readonly string[];
}): boolean => name === '' && clientUrls.length === 0;

/** It was one of the first members, but has not run in this cluster: each announces its addresses once it does. */
export const neverJoined = ({ clientUrls }: { readonly clientUrls: readonly string[] }): boolean =>
  clientUrls.length === 0;

/** Seen with charts that scale from one member to three: the new members start a cluster without the old one. */
export const mayHaveData =
  'If it ran before this cluster was started, it has the data from before: do not delete that';

/** For people, a member that does not answer. */
export const describeMissing = ({ id, name, clientUrls, peerUrls }: MemberInfo): string =>
  `${name || id} (${(clientUrls.length > 0 ? clientUrls : peerUrls).join(', ')})`;

/** Its address, if it has no name or shares it. */
export const nameOf = (
  { name }: MemberInfo,
  listed: readonly MemberInfo[],
  address: string,
): string =>
  name === '' || listed.filter((other) => other.name === name).length > 1 ? address : name;

/** Asks again while no member has a leader, because an election may be under way. */
async function askAll(
  named: readonly EtcdTarget[],
  electionMs: number,
): Promise<(StatusAnswer | Silence)[]> {
  for (const startedMs = performance.now(); ; await pause(betweenRoundsMs)) {
    const asked = await Promise.all(named.map(askStatus));
    const answers = asked.filter(isAnswer);
    const isDecided = answers.every(({ status }) => status.isLearner) || answers.some(hasLeader);
    if (isDecided || performance.now() - startedMs > electionMs) return asked;
  }
}

/** A learner calls no election, so it never forgets its last leader. */
const hasLeader = ({ status }: StatusAnswer): boolean =>
  status.leader !== undefined && !status.isLearner;

async function requireOneCluster(
  { target, status }: StatusAnswer,
  answers: readonly StatusAnswer[],
) {
  const other = answers.find((each) => each.status.clusterId !== status.clusterId);
  if (other)
    throw new SeveralClusters(`${target.address} and ${other.target.address} belong to`, [
      status.clusterId,
      other.status.clusterId,
    ]);
  // Two addresses with one member id may lead to one member, or to copies of it.
  const asked = answers.map((each) => ({ target: each.target, memberId: each.status.memberId }));
  for (const twins of Map.groupBy(asked, ({ memberId }) => memberId).values()) {
    const split = await findSplit(twins);
    if (split) throw new DrillError(`${split} ${nameOneCluster}`);
  }
}

/** Asks the voter that knows most. Learners refuse to list the members. */
async function listMembers(answers: readonly StatusAnswer[]): Promise<readonly MemberInfo[]> {
  const knownUpTo = (each: StatusAnswer): number => (hasLeader(each) ? each.status.raftIndex : 0);
  const [newest] = answers
    .filter(({ status }) => !status.isLearner)
    .toSorted((a, b) => knownUpTo(b) - knownUpTo(a));
  if (newest === undefined)
    throw new DrillError(
      `${answers.map(({ target }) => target.address).join(', ')}: a learner does not list the other members. Name a voting member.`,
    );
  const { target } = newest;
  await using client = openClient(target);
  try {
    const listed = await openAdmin(client).memberList({ linearizable: false }, answersWithinMs);
    // It lists proxies, without an id.
    if (!listed.some(({ id }) => id === '0')) return listed;
  } catch (error) {
    throw await explainUnanswered([{ target, error }]);
  }
  throw new DrillError(
    `${target.address} is an \`etcd grpc-proxy\`, which does not tell the members. Name them in \`--endpoints\` instead.`,
  );
}

const ifDown = ' if down. One that runs may wait for a quorum: check logs and peer certificates.';

/**
 * Finds a member that has a leader if the named ones are cut off. If there is none, throws with the likely cause and what
 * to do.
 */
async function withLeader(
  first: StatusAnswer,
  answers: readonly StatusAnswer[],
  listed: readonly MemberInfo[],
): Promise<EtcdTarget> {
  const voters = listed.filter(({ isLearner }) => !isLearner);
  const added = voters.filter(neverStarted);
  const unnamed = voters.filter(
    (info) => !neverStarted(info) && !answers.some(({ status }) => status.memberId === info.id),
  );
  const asked = await Promise.all(unnamed.map((info) => locate(info, first, listed)));
  const running = [...answers, ...asked.filter((each) => each !== undefined).filter(isAnswer)];
  const led = running.find(hasLeader);
  if (led) return led.target;
  const [{ target } = first] = running.toSorted((a, b) => b.status.revision - a.status.revision);
  const rescue = rescueFrom(target);
  const needed = quorum(voters.length);
  const start = ({ id, peerUrls }: MemberInfo): string => startWithAll(id, peerUrls, listed);
  if (voters.length - added.length >= needed) {
    const down = unnamed.filter((_, index) => !asked[index] || !isAnswer(asked[index]));
    const next =
      down.length + added.length === 0
        ? 'All of them answer clients, so check their disks, and the connections between their peer ports'
        : [
            ...(down.length > 0 ? [`Start ${down.map(describeMissing).join(', ')}${ifDown}`] : []),
            ...added.map(
              (info) => `${describeMissing(info)} has never started: start it ${start(info)}.`,
            ),
            `If they are lost for good, ${rescue}`,
          ].join(' ');
    throw new BrokenCluster(
      `the cluster has no leader: ${needed} of its ${voters.length} voting members must run and reach each other`,
      next,
    );
  }
  const urls = added.flatMap(({ peerUrls }) => peerUrls).join(', ');
  const others = voters.filter((voter) => !neverStarted(voter)).flatMap(({ peerUrls }) => peerUrls);
  const starts = added.map((info) => `Start it at ${info.peerUrls.join(', ')} ${start(info)}.`);
  const rejoin =
    listed.filter((info) => !neverStarted(info)).length > 1
      ? `. That removes all other members: stop them first, then add them again one by one, and start each ${startAdded}`
      : '';
  throw new BrokenCluster(
    `the cluster has lost its quorum, because a member was added that has never started: ${urls}`,
    `${starts.join(' ')} If this address is wrong, or it cannot reach ${others.join(', ')}, the member cannot be removed without a quorum: ${rescue}, or restart the member at ${target.address} once with \`--force-new-cluster\`${rejoin}`,
  );
}

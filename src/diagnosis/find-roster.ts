import { DrillError, messageOf } from '../lib/errors.ts';
import type { MemberInfo } from '../etcd/admin-answers.ts';
import { openAdmin } from '../etcd/admin.ts';
import { BrokenCluster } from '../etcd/broken-cluster.ts';
import { type EtcdTarget, openClient } from '../etcd/client.ts';
import { announcesItself } from '../etcd/endpoint.ts';
import { nameEach, type Silence } from '../etcd/explain-silence.ts';
import {
  describeMissing,
  type FoundMember,
  mayHaveData,
  nameOf,
  neverJoined,
} from '../etcd/find-members.ts';
import { answersWithinMs } from '../etcd/locate-member.ts';
import { findStale, ifStale, looksStale } from '../etcd/stale-entries.ts';
import { findNamedCluster } from './find-named-cluster.ts';
import { forgottenLearners } from './forgotten-learners.ts';
import type { ClusterState } from './state.ts';

/** A member that has started at some time, and where to ask it. */
export interface Seat {
  readonly info: MemberInfo;
  readonly target: EtcdTarget;
  /** It runs in another cluster with the same id. */
  readonly isSplitOff: boolean;
  /** The member list calls this learner a voter. */
  readonly isForgotten: boolean;
}

/** Who belongs to a cluster. */
export interface Roster extends Pick<ClusterState, 'clusterId' | 'strangers' | 'unlisted'> {
  /** By their names. */
  readonly seats: readonly Seat[];
  /** Those that answered. */
  readonly found: readonly FoundMember[];
  /** As etcd lists them. */
  readonly listed: readonly MemberInfo[];
}

/** Throws if there is a member without an address that this machine could try. */
export async function findRoster(named: readonly EtcdTarget[]): Promise<Roster> {
  const { members, missing, strangers, behind, apart, listed } = await findNamedCluster(named);
  const absent = missing.flatMap(({ info, silence }) => (silence ? [] : info));
  const running = members.map(({ info }) => info);
  if (absent.length > 0) throw findStale(absent, running) ?? cannotFind(absent);
  const [first] = members;
  if (first === undefined) throw cannotReach(missing.flatMap(({ silence }) => silence ?? []));
  const silent = missing.flatMap(({ info, silence }) => {
    if (silence === undefined) return [];
    const member = nameOf(info, listed, silence.target.address);
    return { info, target: { ...silence.target, member } };
  });
  const forgotten = await forgottenLearners(members);
  const seats = [...members, ...silent].map(({ info, target }) => ({
    info,
    target,
    isSplitOff: apart.some((each) => each.target.address === target.address),
    isForgotten: forgotten.includes(info.id),
  }));
  return {
    clusterId: first.status.clusterId,
    seats: seats.toSorted((a, b) => a.target.member.localeCompare(b.target.member)),
    found: members,
    listed,
    strangers: strangers.map(({ target }) => target.address),
    unlisted: [...behind].flatMap(([address, ids]) =>
      ids.flatMap((id) => (listed.some((info) => info.id === id) ? [] : { address, id })),
    ),
  };
}

/** The first voter that answers, if its member list is no longer that of the roster. */
export async function findOtherList({ found, listed }: Roster): Promise<EtcdTarget | undefined> {
  const ids = (all: readonly MemberInfo[]): string =>
    all
      .map(({ id, name, isLearner }) => `${id} ${name} ${isLearner}`)
      .toSorted()
      .join();
  for (const { target } of found.filter(({ info }) => !info.isLearner)) {
    await using client = openClient(target);
    const now = await openAdmin(client)
      .memberList({}, answersWithinMs)
      .catch(() => undefined); // the next voter may answer
    if (now) return ids(now) === ids(listed) ? undefined : target;
  }
  return undefined;
}

/** Somebody answered, so a load balancer is in between. */
function cannotReach(silent: readonly Silence[]): DrillError {
  const who = silent.map(({ target, error }) => `${target.address} (${messageOf(error)})`);
  return new DrillError(
    `The cluster answers, but this machine reaches no member by the address that it announces: ${who.join(', ')}. ${nameEach}`,
  );
}

function cannotFind(unknown: readonly MemberInfo[]): DrillError {
  const absent = unknown.filter(neverJoined);
  if (absent.length > 0)
    return new BrokenCluster(
      `the cluster was started without ${absent.map(describeMissing).join(', ')}`,
      `Start it there if it is down, and name its client address in \`--endpoints\`, too. ${absent.some(looksStale) ? `${ifStale}. ` : ''}${mayHaveData}`,
    );
  const who = unknown.map(describeMissing).join(', ');
  return new DrillError(
    unknown.every(announcesItself)
      ? `The member list tells only clients on the same machine where to find ${who}. Name each in \`--endpoints\`, too. If it serves only its own machine, use an SSH tunnel.`
      : `Cannot find ${who}. Name each in \`--endpoints\`, too, by an address that no balancer shares: every member matters.`,
  );
}

import { DrillError, messageOf } from '../../lib/errors.ts';
import { openAdmin } from '../admin.ts';
import { BrokenCluster } from '../broken-cluster.ts';
import { nameEach, type Silence } from '../explain-silence.ts';
import { type EtcdTarget, openClient } from '../client.ts';
import { announcesItself } from '../endpoint.ts';
import {
  describeMissing,
  type FoundMember,
  mayHaveData,
  nameOf,
  neverJoined,
  neverStarted,
} from '../find-members.ts';
import { requireSameMembers } from '../same-members.ts';
import { findStale, ifStale, looksStale } from '../stale-entries.ts';
import { hashInTurn } from '../hash-in-turn.ts';
import { answersWithinMs } from '../locate-member.ts';
import type { MemberInfo } from '../admin-answers.ts';
import { withFirstWatch } from './both-watches.ts';
import { compareHashes } from './compare-hashes.ts';
import { compareUsersAndLeases, findDifferences } from './find-differences.ts';
import { findNamedCluster } from './find-named-cluster.ts';
import { forgottenLearners } from './forgotten-learners.ts';
import { lastLook, withHeard, withLateEnds } from './last-look.ts';
import type { FindMachine } from './machine.ts';
import { askAsStranger, askForAccess, askV2Api } from './read-access.ts';
import { readCertificates, refusedAt } from './read-certificates.ts';
import { readCommandLine } from './read-command-line.ts';
import { readMetrics } from './read-metrics.ts';
import { heldStatus, readState, type Unreported } from './read-state.ts';
import type { ClusterState } from './state.ts';
import { revisionToCompact } from './revision-to-compact.ts';
import { watchMember, withoutFalseElections, withoutFalseRestarts } from './watch.ts';

const unreported: Unreported = {
  oldEntriesUpTo: 'unknown',
  wasLearner: () => 'unknown',
  snapshotIndex: () => 'unknown',
};

export interface ReadOptions {
  /** How long to watch what the members do. */
  readonly watchMs?: number;
  /** Whether members also hash their data, which delays their writes for a moment. */
  readonly comparesValues?: boolean;
  readonly machineOf?: FindMachine;
}

/** Reads the state of the cluster behind the named addresses, and returns the members that answer, and a voter among them. */
export async function readCluster(
  named: readonly EtcdTarget[],
  { watchMs = 0, comparesValues = false, machineOf = async () => undefined }: ReadOptions = {},
  mayRepeat = true,
): Promise<{
  readonly state: ClusterState;
  readonly voter: EtcdTarget | undefined;
  readonly answering: readonly EtcdTarget[];
}> {
  const cluster = await findNamedCluster(named);
  const { members, missing, strangers, behind, apart, listed: told } = cluster;
  const forgotten = await forgottenLearners(members);
  const listed = told.map((info) =>
    forgotten.includes(info.id) ? { ...info, isLearner: true } : info,
  );
  const unknown = missing.filter(({ silence }) => silence === undefined);
  const absent = unknown.map(({ info }) => info);
  const stale = findStale(
    absent,
    members.map(({ info }) => info),
  );
  if (stale) throw stale;
  if (absent.length > 0) throw cannotFind(absent);
  if (members.length === 0) throw cannotReach(missing.flatMap(({ silence }) => silence ?? []));
  const silent = missing.flatMap(({ info, silence }) =>
    silence
      ? {
          info,
          target: {
            ...silence.target,
            member: nameOf(info, listed, silence.target.address),
          },
        }
      : [],
  );
  const all = [...members, ...silent].toSorted((a, b) =>
    a.target.member.localeCompare(b.target.member),
  );
  const targets = all.map(({ target }) => target);
  const voters = members.flatMap(({ info, target }) => (info.isLearner ? [] : target));
  const [voter] = voters;
  await using machines = new AsyncDisposableStack();
  const awaited = new Set<EtcdTarget>();
  const watch = async (target: EtcdTarget) => {
    const found = members.find(({ name }) => name === target.member);
    const read = found && (await machineOf(target.address, found.info));
    const machine = read === 'unread' ? undefined : read;
    if (machine) machines.use(machine);
    const { silence } =
      missing.find((each) => each.silence?.target.address === target.address) ?? {};
    const seen = await watchMember(target, watchMs, machine, awaited, silence?.hungSinceMs);
    if (!found) return seen;
    return {
      ...seen,
      ...(read === 'unread' && { hasUnreadMachine: true }),
      ...(await refusedAt(target, found.info)),
      ...(await readCommandLine(target, machine?.keyTypes !== undefined)),
    };
  };
  const clusterId = members[0]?.status.clusterId;
  const clients = targets.map((target) => openClient(target));
  try {
    const look = (): Promise<ClusterState> =>
      readState(
        clients.map((client) => {
          // A firewall may let open connections go on, and refuse new ones.
          client.connection.retire();
          const { member: name, ...rest } = client.target;
          const isSplitOff = apart.some(({ target }) => target.address === rest.address);
          return { ...rest, name, clusterId, isSplitOff, admin: openAdmin(client) };
        }),
        unreported,
      );
    const [first, certificates, access, admitted, seen, readings] = await Promise.all([
      look(),
      readCertificates(
        targets,
        // Rules find them by the names of their members, which are addresses where names are equal.
        all
          .filter(({ info }) => !neverStarted(info))
          .map(({ info, target }) => ({ ...info, name: target.member })),
      ),
      // A learner does not say it, and a member without a leader only times out.
      askForAccess(
        members.flatMap(({ info, status, target }) =>
          target === voter || (!info.isLearner && status.leader) ? target : [],
        ),
      ),
      askAsStranger(members.map(({ target }) => target)),
      Promise.all(targets.map(watch)),
      Promise.all(watchMs > 0 ? targets.map(readMetrics) : []),
    ]);
    // Otherwise a member that was removed meanwhile would count as down.
    const witness = watchMs > 0 && (await withOtherMembers(voters, told));
    if (witness) {
      const options = { machineOf, comparesValues, watchMs: mayRepeat ? watchMs : 0 };
      const firstWatch = {
        voters: listed.filter(({ isLearner }) => !isLearner).length,
        untilMs: Math.round(performance.now()),
      };
      const again = await readCluster([...named, witness], options, false);
      const later = all.map(
        ({ info }) => again.state.members.find(({ id }) => id === info.id) ?? {},
      );
      const earlier = withoutFalseRestarts(seen, first.members, later);
      // A restore gives the members new ids.
      const isRestored = again.state.clusterId !== clusterId;
      const kept = again.state.members.map((member) => {
        const index = all.findIndex(({ info, target }) =>
          isRestored ? target.member === member.name : info.id === member.id && !neverStarted(info),
        );
        return withFirstWatch(member, earlier[index]);
      });
      return { ...again, state: { ...again.state, members: kept, firstWatch } };
    }
    // A member that only restarted is back by now, and another one may have failed.
    const { state, heard } = await (watchMs > 0
      ? lastLook(targets, first, look)
      : withHeard(targets, first));
    refuseSwapped(state, all);
    await requireSameMembers(
      members.filter(({ info }) =>
        state.members.some((now) => now.id === info.id && !now.unhealthy),
      ),
    );
    const since = await Promise.all(
      targets.map(async (target, index) => {
        const before = state.members[index]?.id === undefined ? undefined : readings[index];
        return withLateEnds(target, before, seen[index] ?? {});
      }),
    );
    const known = { takenAt: new Date().toISOString(), ...(clusterId && { clusterId }) };
    const isCorrupt = state.alarms.some(({ alarm }) => alarm === 'CORRUPT');
    const admins = clients.map((client) => ({ admin: openAdmin(client) }));
    const hashes = isCorrupt ? await hashInTurn(admins) : [];
    const compactions = hashes.flatMap(({ compactRevision }) => compactRevision ?? []);
    const isComparable = new Set(compactions).size === 1;
    const differences = await findDifferences(
      admins.map(({ admin }, index) => (state.members[index]?.id ? admin : undefined)),
      clusterId,
    );
    const looks = [first.members, state.members] as const;
    const watched = withoutFalseElections(withoutFalseRestarts(since, ...looks), ...looks);
    const judged = state.members.map((member, index) => {
      const { hash } = (isComparable && hashes[index]) || {};
      const { id: listedId, isLearner = false } = all[index]?.info ?? {};
      return {
        ...watched[index],
        ...member,
        ...(member.id === undefined && { isLearner }),
        ...(forgotten.includes(member.id ?? '') && { isLearner: true, isForgotten: true }),
        ...(listedId && { listedId }),
        ...(heldStatus(first.members[index]) && { heldStatus: true as const }),
        ...(hash !== undefined && { hash }),
        ...heard[index],
        ...differences[index],
      };
    });
    const compacted = Math.max(...judged.map(({ compactedRevision = 0 }) => compactedRevision));
    const safe = voter && (await revisionToCompact(voter, { newest: state.revision, compacted }));
    return {
      state: {
        ...state,
        ...known,
        ...safe,
        members:
          comparesValues && !isCorrupt
            ? await compareUsersAndLeases(await compareHashes(judged, admins), admins)
            : judged,
        listed,
        certificates,
        ...access,
        ...admitted,
        ...(access.hasAuth === true && (await askV2Api(members.map(({ target }) => target)))),
        strangers: strangers.map(({ target }) => target.address),
        unlisted: [...behind].flatMap(([address, ids]) =>
          ids.flatMap((id) => (listed.some((info) => info.id === id) ? [] : { address, id })),
        ),
      },
      voter,
      answering: members.map(({ target }) => target),
    };
  } finally {
    for (const client of clients) await client[Symbol.asyncDispose]();
  }
}

/** The first voter that answers, if its member list has changed. */
async function withOtherMembers(
  voters: readonly EtcdTarget[],
  before: readonly MemberInfo[],
): Promise<EtcdTarget | undefined> {
  const ids = (all: readonly MemberInfo[]): string =>
    all
      .map(({ id, name, isLearner }) => `${id} ${name} ${isLearner}`)
      .toSorted()
      .join();
  for (const target of voters) {
    await using client = openClient(target);
    const now = await openAdmin(client)
      .memberList({}, answersWithinMs)
      .catch(() => undefined);
    if (now) return ids(now) === ids(before) ? undefined : target;
  }
  return undefined;
}

/** A balancer that prefers one member looks like that member, until it fails. */
function refuseSwapped(
  { members }: ClusterState,
  expected: readonly Pick<FoundMember, 'info' | 'target'>[],
): void {
  for (const [index, { target }] of expected.entries()) {
    const now = expected.find(({ info }) => info.id === members[index]?.id)?.target ?? target;
    if (now !== target)
      throw new DrillError(
        `${target.address} led to ${target.member} first, and now leads to ${now.member}, as a load balancer does when a member fails. Name each member in \`--endpoints\` by its own address.`,
      );
  }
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

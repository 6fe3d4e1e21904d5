import { setTimeout as pause } from 'node:timers/promises';
import { DrillError } from '../lib/errors.ts';
import { openAdmin } from '../etcd/admin.ts';
import { BrokenCluster } from '../etcd/broken-cluster.ts';
import { type EtcdTarget, openClient } from '../etcd/client.ts';
import { neverStarted } from '../etcd/find-members.ts';
import { requireSameMembers } from '../etcd/same-members.ts';
import { compareMembers, type Depth } from './compare-members.ts';
import { findOtherList, findRoster, type Roster, type Seat } from './find-roster.ts';
import type { FindMachine } from './machine.ts';
import { answering, hasAlarm, healthy, isVoter, silent } from './members.ts';
import { awakeClock } from './probes.ts';
import { askAsStranger, askForAccess, askV2Api } from '../etcd/read-access.ts';
import { readCertificates, refusedAt } from './read-certificates.ts';
import { readCommandLine } from './read-command-line.ts';
import { readTraffic } from './read-links.ts';
import { type Look, lookAt } from './read-state.ts';
import { compactedTo } from './retention.ts';
import { revisionToCompact } from './revision-to-compact.ts';
import { because, seenOr } from './seen.ts';
import type { ClusterState, MemberState } from './state.ts';
import { machine as machineFacts } from './state/member.ts';
import { glanceAt, watchMember } from './watch.ts';

/** etcd closes its client port first, and waits 7 s for open watches before it leaves Raft. */
const stopsWithinMs = 8000;

export interface ReadOptions {
  /** How long to watch what the members do. */
  readonly watchMs?: number;
  /** Without a watch: whether followers count each other's heartbeats, which takes 5 to 15 s. */
  readonly listens?: boolean;
  /** Whether members also hash their data, which delays their writes for a moment. */
  readonly comparesValues?: boolean;
  /** Whether drill reads the values that members cannot hash. */
  readonly readsValues?: boolean;
  readonly machineOf?: FindMachine;
}

export interface ReadCluster {
  readonly state: ClusterState;
  /** The members that answered, and a voter among them. */
  readonly answering: readonly EtcdTarget[];
  readonly voter: EtcdTarget | undefined;
}

/** Reads the state of the cluster behind the named addresses. */
export async function readCluster(
  named: readonly EtcdTarget[],
  options: ReadOptions = {},
  whyUnwatched = because.noWatch,
): Promise<ReadCluster> {
  const roster = await findRoster(named);
  const { watchMs = 0, comparesValues, readsValues } = options;
  const [access, certificates, observed] = await Promise.all([
    readAccess(roster),
    readCertificates(
      roster.seats.map(({ target }) => target),
      // Rules find them by the names of their members, which are addresses where names are equal.
      roster.seats
        .filter(({ info }) => !neverStarted(info))
        .map(({ info, target }) => ({ ...info, name: target.member })),
    ),
    observe(roster, options, whyUnwatched),
  ]);
  // Otherwise a member that was removed meanwhile would count as down.
  const witness = watchMs > 0 && (await findOtherList(roster));
  if (witness) {
    const changed = 'the member list changed during the watch. Run again';
    return await readCluster([...named, witness], { ...options, watchMs: 0 }, changed);
  }
  const steady = healthy(observed).map(({ id }) => id);
  await requireSameMembers(roster.found.filter(({ info }) => steady.includes(info.id)));
  const values = readsValues ? 'read' : 'hash';
  const members = await withData(observed, roster, comparesValues ? values : 'none');
  const voter = roster.found.find(({ info }) => !info.isLearner)?.target;
  const revisions = { newest: observed.revision, compacted: compactedTo(observed) };
  const newestWrites = seenOr(
    voter && (await revisionToCompact(voter, revisions)),
    'no voter lets this user watch all keys',
  );
  return {
    state: { ...observed, ...access, members, newestWrites, certificates: { value: certificates } },
    answering: roster.found.map(({ target }) => target),
    voter,
  };
}

async function readAccess({ found }: Roster) {
  const targets = found.map(({ target }) => target);
  const voters = found.filter(({ info }) => !info.isLearner);
  // A learner does not say it, and a member without a leader only times out.
  const telling = voters.filter(({ status }, index) => index === 0 || status.leader);
  const [logins, certificates] = await Promise.all([
    askForAccess(telling.map(({ target }) => target)),
    askAsStranger(targets),
  ]);
  return { ...logins, ...certificates, ...(logins.hasAuth === true && (await askV2Api(targets))) };
}

/** Everything about each single member, with its status at the end. */
async function observe(
  roster: Roster,
  { watchMs = 0, listens = false, machineOf }: ReadOptions,
  whyUnwatched: string,
): Promise<ClusterState> {
  const { seats, found, clusterId, strangers, unlisted } = roster;
  await using opened = new AsyncDisposableStack();
  const isFound = ({ info }: Seat): boolean => found.some((each) => each.info.id === info.id);
  const machines = await Promise.all(
    seats.map(async (seat) => {
      const machine = isFound(seat) ? await machineOf?.(seat.target.address, seat.info) : undefined;
      return typeof machine === 'object' ? opened.use(machine) : machine;
    }),
  );
  const metered = withMetricsOf(machines, roster);
  const [settings, { state, members }] = await Promise.all([
    Promise.all(seats.map(async (seat, at) => isFound(seat) && readSettings(seat, machines[at]))),
    watchMs > 0 ? watch(metered, watchMs, machines) : glance(metered, listens, whyUnwatched),
  ]);
  const missesOne = silent(state).length > 0;
  const traffic = await Promise.all(
    metered.seats.map(async ({ target }) => missesOne && readTraffic(target)),
  );
  const forgotten = seats.flatMap(({ info, isForgotten }) => (isForgotten ? info.id : []));
  return {
    ...state,
    clusterId,
    strangers,
    unlisted,
    namesMachines: machines.some((machine) => machine && machine !== 'scripted'),
    listed: roster.listed.map((info) => ({
      ...info,
      isLearner: info.isLearner || forgotten.includes(info.id),
    })),
    members: state.members.map((member, at) => ({
      ...member,
      ...settings[at],
      ...members[at],
      ...(traffic[at] && { traffic: traffic[at] }),
      ...(forgotten.includes(member.id) && { isLearner: true, isForgotten: true }),
    })),
  };
}

type Machines = readonly Awaited<ReturnType<FindMachine>>[];

/** While the machines are open, they lead to metrics that the client ports do not serve. */
const withMetricsOf = (machines: Machines, roster: Roster): Roster => ({
  ...roster,
  seats: roster.seats.map((seat, at) => {
    const machine = machines[at];
    if (typeof machine !== 'object') return seat;
    return { ...seat, target: { ...seat.target, askMetrics: machine.askMetrics } };
  }),
});

const withoutMachine = { unread: because.unreadMachine, scripted: because.scripted };

async function readSettings({ target, info }: Seat, machine: Machines[number]) {
  // The schema drops the functions of an open machine.
  const facts = typeof machine === 'object' ? machineFacts.parse(machine) : undefined;
  return {
    machine: seenOr(
      facts,
      typeof machine === 'string' ? withoutMachine[machine] : because.noMachines,
    ),
    commandLine: await readCommandLine(target, facts?.keyTypes !== undefined),
    ...(await refusedAt(target, info)),
  };
}

async function glance(roster: Roster, listens: boolean, unseen: string) {
  const glances = Promise.all(roster.seats.map(({ target }) => glanceAt(target, listens, unseen)));
  // A member may fail while the others listen.
  if (listens) await glances;
  const [{ state }, members] = await Promise.all([look(roster), glances]);
  return { state: { ...state, watch: { unseen } }, members };
}

async function watch(roster: Roster, watchMs: number, machines: Machines) {
  using clock = awakeClock();
  const startMs = performance.now();
  const [first, ends] = await Promise.all([
    look(roster),
    Promise.all(
      roster.seats.map(({ target }, at) => {
        const machine = machines[at];
        return watchMember(
          target,
          watchMs,
          clock,
          typeof machine === 'string' ? undefined : machine,
        );
      }),
    ),
  ]);
  const last = await lastLook(roster, first, Math.min(watchMs, stopsWithinMs));
  const members = await Promise.all(ends.map((end) => end()));
  const blindMs = Math.round(performance.now() - startMs - clock.read());
  const terms = first.term && last.term && last.term - first.term;
  return { state: { ...last.state, watch: { value: { blindMs, terms } } }, members };
}

/** A member that went down during the watch may just be restarting, so it gets two more chances. */
async function lastLook(roster: Roster, first: Look, waitMs: number): Promise<Look> {
  const wasUp = ({ id }: MemberState) => answering(first.state).some((each) => each.id === id);
  for (let chance = 0; chance < 2; chance += 1) {
    const now = await look(roster).catch((error: unknown) => {
      if (error instanceof BrokenCluster || !(error instanceof DrillError)) throw error;
      return undefined; // the only member may be restarting
    });
    if (now && !silent(now.state).some((each) => wasUp(each) && !each.isReached)) return now;
    await pause(waitMs);
  }
  return await look(roster);
}

/** On new connections: a firewall may let open ones go on. */
async function look({ seats, clusterId }: Roster): Promise<Look> {
  await using clients = new AsyncDisposableStack();
  const found = await lookAt(
    seats.map(({ info, target, isSplitOff }) => {
      const admin = openAdmin(clients.use(openClient(target)));
      return { ...target, name: target.member, admin, info, clusterId, isSplitOff };
    }),
  );
  // A balancer that prefers one member looks like that member, until it fails.
  for (const [index, { target }] of seats.entries()) {
    const now = seats.find(({ info }) => info.id === found.state.members[index]?.id)?.target;
    if (now && now !== target)
      throw new DrillError(
        `${target.address} led to ${target.member} first, and now leads to ${now.member}, as a load balancer does when a member fails. Name each member in \`--endpoints\` by its own address.`,
      );
  }
  return found;
}

async function withData(
  state: ClusterState,
  { seats }: Roster,
  values: Depth['values'],
): Promise<MemberState[]> {
  const steady = healthy(state)
    .filter(isVoter)
    .map(({ id }) => id);
  const asked = answering(state).flatMap((member) => {
    const target = seats.find(({ info }) => info.id === member.id)?.target;
    return target ? { ...member, target, isSteady: steady.includes(member.id) } : [];
  });
  const isCorrupt = hasAlarm(state, 'CORRUPT');
  const comparison = await compareMembers(asked, { values, isCorrupt });
  return state.members.map((member) => ({
    ...member,
    data: seenOr(
      comparison.get(member.id),
      'no applied index, as in etcd 3.3 or during a snapshot',
    ),
  }));
}

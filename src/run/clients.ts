import { type Cluster, withElection } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { routeTo } from '../etcd/route.ts';
import { lastWriteWithinMs } from '../facts/load-end.ts';
import { begin } from '../lib/begin.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { seededRandom } from '../lib/random.ts';
import type { UndoStack } from '../lib/undo-stack.ts';
import { type ApplicationReport, startApplication } from '../load/application.ts';
import { startBackgroundClients, type VersionedTarget } from '../load/background-clients.ts';
import { unsupported } from '../load/etcd-features.ts';
import { finalRead } from '../load/final-read.ts';
import { openGate } from '../load/gate.ts';
import { type LoadCounts, startLoad } from '../load/load.ts';
import { readMissingRevisions, maxMissingRevisions } from '../load/read-missing-revisions.ts';
import { seenRevisions } from '../load/seen-revisions.ts';
import { type LoadSpec, mostWrites } from '../load/spec.ts';
import type { UserCall } from '../load/user-clients.ts';
import { addUsers } from '../load/users.ts';
import { startWatchers } from '../load/watchers.ts';
import { firstRevision, type EpochStart } from '../record/history/epoch.ts';
import { wholeRange } from '../record/history/whole-range.ts';
import { beginEpoch, type EpochPlan } from './begin-epoch.ts';
import { beginShared } from './begin-shared.ts';
import { observeFinalState } from './final-state.ts';
import type { Recorder } from './recorder.ts';

/** The highest revision that an acknowledged write or a watch has shown. */
export interface Newest {
  readonly epoch: number;
  readonly revision: number;
}

/**
 * Everything that uses the cluster during a drill: the load, a watch on each member, and an application.
 * When the membership changes, new members are watched and the load moves to the voting ones. The
 * application keeps its first endpoints, as real ones do.
 */
export interface Clients {
  progress(): LoadCounts;
  /** As in `Load`. */
  rejected(): string | undefined;
  /** As in `Stage`. */
  newest(): Newest | undefined;
  /** As in `Stage`. */
  whileIdle<T>(body: () => Promise<T>): Promise<T>;
  /** Stops the clients and records the final state of the cluster for the assertions. */
  recordFinalState(cluster: Cluster): Promise<void>;
  /** As in `Stage`. */
  beginEpoch(
    cluster: Cluster,
    plan: EpochPlan,
    start: () => Promise<void>,
    signal: AbortSignal,
  ): Promise<EpochStart>;
}

const watchersCatchUpMs = 10_000;
const watchersAtLeastMs = 2000;
const leftoversWithinMs = 5_000;

/** Starts all clients. `hasOthers`: the cluster also serves clients whose writes the history does not have. */
export async function startClients(
  cluster: Cluster,
  spec: LoadSpec,
  seed: number,
  recorder: Recorder,
  undo: UndoStack,
  hasOthers = cluster.isShared,
): Promise<Clients> {
  const { nowMs, write } = recorder;
  const seen = seenRevisions(recorder.history);
  const { sink } = seen;
  const members = targetsOf(cluster.voters());
  const known = new Set<string>();
  const noteAbilities = (targets: readonly VersionedTarget[]): void => {
    for (const target of targets.filter(({ name }) => !known.has(name))) {
      known.add(target.name);
      for (const { member, ...data } of notApplicable(target))
        write({ type: 'observation', t: nowMs(), name: 'not-applicable', member, data });
    }
  };
  noteAbilities(members);
  const started = <T extends { stop(): Promise<unknown> }>(
    what: string,
    start: () => T | Promise<T>,
  ) => begin(undo, `stop ${what}`, start, (running) => running.stop());
  const isShared = hasOthers;
  const begins = isShared ? await beginShared(cluster, recorder, undo) : 0;
  let watchers = await started('the watchers', () =>
    startWatchers({ members, nowMs, sink, isShared, startRevision: begins + 1 }),
  );
  let epoch = 1;
  let isBeginning = false;
  const gate = openGate();
  // Clients that wait at the gate cannot be stopped.
  const hold = (): (() => void) => {
    const resume = gate.hold();
    undo.defer('resume the load', async () => resume());
    return resume;
  };
  /** Calls that overlap are recorded as one. */
  const idle = { calls: 0, beganMs: 0 };
  const load = await started('the load', () =>
    startLoad({ members, spec, seed, nowMs, sink, gate }),
  );
  await load.loggedIn;
  const users =
    spec.users && cluster.hasUsers ? await addTestedUsers(cluster, seed, recorder) : undefined;
  const companions = await started('the other clients', () =>
    startBackgroundClients({
      ...(users && { users }),
      members,
      spec,
      seed,
      nowMs,
      sink,
      gate,
      onDefragmented: ({ member, ...data }) =>
        write({ type: 'observation', t: nowMs(), name: 'defragmented', member, data }),
    }),
  );
  // The stock client uses TLS for all endpoints or for none, and would take the others for an outage.
  const isMixed = new Set(members.map((each) => !each.application?.tls)).size > 1;
  // Nor does it find the way into a pod.
  const isRouted = members.some(({ address }) => routeTo(address));
  const application =
    isMixed || isRouted
      ? undefined
      : await started('the application', () => startApplication({ members, nowMs }));
  cluster.onMembership(() => {
    const present = targetsOf(cluster.present());
    const voters = targetsOf(cluster.voters());
    noteAbilities(present);
    watchers.follow(present);
    load.moveTo(voters);
    companions.moveTo(voters);
  });
  const sent = {
    clients: spec.clients,
    writesPerSecond: mostWrites(spec),
    requestsPerSecond: spec.ratePerSecond,
  };
  write({ type: 'load.started', t: nowMs(), ...sent, description: describe(spec) });

  return {
    progress: () => load.counts(),
    rejected: () => load.rejected(),
    newest: () => (isBeginning ? undefined : { epoch, revision: seen.newest() }),
    async whileIdle(body) {
      if (idle.calls === 0) idle.beganMs = nowMs();
      idle.calls += 1;
      const resume = hold();
      try {
        return await body();
      } finally {
        idle.calls -= 1;
        if (idle.calls === 0)
          write({ type: 'observation', t: nowMs(), name: 'idle', data: { beganMs: idle.beganMs } });
        resume();
      }
    },
    async beginEpoch(now, plan, start, signal) {
      const resume = hold();
      try {
        await watchers.stop();
        epoch += 1;
        isBeginning = true;
        const number = epoch;
        const began = await beginEpoch(plan, start, {
          cluster: now,
          recorder,
          number,
          signal,
          range: wholeRange(isShared),
        });
        const startRevision = began.unknownBecause === undefined ? firstRevision(began) + 1 : 1;
        seen.restartFrom(Math.max(1, startRevision - 1));
        watchers = await started(`the watchers of epoch ${number}`, () =>
          startWatchers({
            members: targetsOf(now.present()),
            nowMs,
            sink,
            startRevision,
            isShared,
            epoch: number,
          }),
        );
        return began;
      } finally {
        isBeginning = false;
        resume();
      }
    },
    async recordFinalState(now) {
      // Otherwise nobody knows whether the cluster still accepts writes, or how long an outage lasts.
      await load.nextWrite(withElection(now, lastWriteWithinMs));
      const sentUntilMs = nowMs();
      const [counts] = await Promise.all([load.stop(), companions.stop()]);
      write({ type: 'load.ended', t: nowMs(), sentUntilMs, counts: { ...counts } });
      const felt = await application?.stop();
      if (felt) write({ type: 'observation', t: nowMs(), name: 'application', data: flat(felt) });
      const { revision, writtenMs } = await finalRead({
        members: targetsOf(now.voters()),
        spec,
        nowMs,
        sink,
        isShared,
      });
      // A learner refuses watches.
      watchers.follow(targetsOf(now.voters()));
      // They had the time of the reads, too, which is long if a member stays cut off.
      const leftMs = Math.max(watchersAtLeastMs, writtenMs + watchersCatchUpMs - nowMs());
      for (const { member, seenRevision } of await watchers.caughtUpTo(revision, leftMs)) {
        const message = `The watch on ${member} ended at revision ${seenRevision}; the cluster is at ${revision}`;
        write({ type: 'warning', t: nowMs(), message });
      }
      // On a shared cluster, the others are somebody else's.
      const leftovers = isShared ? [] : seen.missing(revision, maxMissingRevisions);
      if (leftovers.length > 0) {
        const asked = await readMissingRevisions(
          now.voters().map(({ client }) => client),
          leftovers,
          { nowMs, sink, withinMs: leftoversWithinMs },
        );
        write({ type: 'observation', t: nowMs(), name: 'leftovers', data: { ...asked } });
      }
      await observeFinalState(now, nowMs, write);
    },
  };
}

/** Creates the users whose permissions the load tests, and records what they may do. */
async function addTestedUsers(cluster: Cluster, seed: number, { nowMs, write }: Recorder) {
  const leader = await cluster.leader().catch((error: unknown) => {
    // Nothing was broken yet, and logins alone can overload a small machine.
    if (!(error instanceof DrillError) || error.code !== exitCode.violated) throw error;
    throw new DrillError(
      `The cluster is not steady: ${error.message}`,
      exitCode.inconclusive,
      error,
    );
  });
  const all = await addUsers(leader.client, seededRandom(seed));
  for (const { name: user, permissions } of all) {
    const granted =
      permissions === 'anonymous' ? permissions : permissions.map((each) => ({ ...each }));
    const data = { user, permissions: granted };
    write({ type: 'observation', t: nowMs(), name: 'user', data });
  }
  const onCall = ({ member, ...data }: UserCall): void =>
    write({ type: 'observation', t: nowMs(), name: 'call', member, data });
  return { all, onCall };
}

const flat = ({ answered, failed, longestGap, errors }: ApplicationReport) => ({
  answered,
  failed,
  longestGapStartMs: longestGap.startMs,
  longestGapMs: longestGap.durationMs,
  errors: [...errors],
});

const targetsOf = (members: readonly Member[]): VersionedTarget[] =>
  members.map(({ name, client, application, image }) => ({
    name,
    address: application.address,
    version: image.version,
    application,
    root: client.target,
  }));

/** Features that a member's etcd is too old for: the load does not use them there. */
const notApplicable = ({ name, version }: VersionedTarget) =>
  unsupported(version).map(({ ability, since }) => ({
    member: name,
    ability,
    version,
    since,
  }));

const describe = ({
  mix,
  leases,
  lock,
  watches,
  slowWatcher,
  compaction,
  defrag,
}: LoadSpec): string =>
  [
    ...Object.entries(mix).map(([kind, weight]) => `${weight} ${kind}`),
    ...(leases === false ? [] : [`${leases.clients} clients with leases`]),
    ...(lock === false ? [] : [`${lock.clients} clients with a lock`]),
    ...(watches === false ? [] : [`${watches.clients} clients that watch`]),
    ...(slowWatcher === false ? [] : ['a slow watcher']),
    ...(compaction === false ? [] : ['compaction']),
    ...(defrag === false ? [] : ['defragmentation']),
  ].join(', ');

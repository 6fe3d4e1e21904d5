import { randomUUID } from 'node:crypto';
import type { JsonObject } from '../assertions/assertion.ts';
import { cloneDisks, cloneOf, requireCloneable } from '../cluster/disk-store.ts';
import {
  keepMounted,
  unmountKept,
  type DiskTarget,
  disksOf,
  requireDisk,
} from '../cluster/member-disk.ts';
import type { Revive, RevivedMember } from '../cluster/revive.ts';
import { DrillError, messageOf } from '../lib/errors.ts';
import { seededRandom } from '../lib/random.ts';
import type { KeyValue } from '../record/history/operation.ts';
import { readKeyspace, readOnceLed } from './read-keyspace.ts';
import type { Stage } from './stage.ts';
import { isCompacted } from '../etcd/error.ts';
import { compareHashes } from '../etcd/compare-hashes.ts';
import { withRole } from './step.ts';

/** What all disks contained at one moment, while the cluster went on. */
interface PowerCut {
  /** The name of the clone. */
  readonly clone: string;
  readonly atMs: number;
  /** The highest revision that a client had seen. */
  readonly revision: number;
  readonly revive: Revive;
  /** The keyspace at that revision, from the running cluster. */
  readonly expected: readonly KeyValue[];
}

const betweenMs = 100;
/** Writes wait while a clone is made, and that takes longer the more has been written. */
const restsPerClone = 4;
const readsAgainAfterMs = 100;
/** How long after a cut the keyspace may still be read, once cutting has ended; also from the cluster that it starts. */
const readsWithinMs = 10_000;
/** Cuts that wait for a leader, to compare with. */
const mostWaiting = 50;

/** Power cuts of all members, which the running cluster does not notice. */
export interface PowerCuts {
  /** The number so far. */
  made(): number;
  /** Resolves when there are as many as asked for, or when cutting has failed. */
  readonly enough: Promise<unknown>;
  /** Ends them. */
  stop(): Promise<void>;
  /**
   * Starts a cluster from each cut, and records how its data differs (`survivesPowerCuts`). Throws if cutting has
   * failed.
   */
  check(): Promise<void>;
}

/**
 * Cuts the power until it is stopped, by cloning all disks at one moment. Keeps a random choice of `times` cuts, because
 * a drill takes as long as it takes.
 */
export async function startPowerCuts(stage: Stage, times: number): Promise<PowerCuts> {
  const disk = await storeOf(stage);
  const disks = stage.cluster.members.flatMap(disksOf);
  await disk.session.must(disks.map(keepMounted).join(' && '));
  const random = seededRandom(times);
  const cuts: PowerCut[] = [];
  const enough = Promise.withResolvers<void>();
  let made = 0;
  const stopping = new AbortController();
  const keep = async (cut: PowerCut): Promise<void> => {
    const place = made < times ? made : random.integer(made + 1);
    const dropped = place < times ? cuts[place] : cut;
    if (place < times) cuts[place] = cut;
    made += 1;
    if (made === times) enough.resolve();
    if (dropped) await remove(disk, dropped.clone);
  };
  const cutAgain = async (): Promise<void> => {
    const waiting = new Set<Promise<unknown>>();
    const failures: unknown[] = [];
    while (!stopping.signal.aborted && failures.length === 0) {
      const clone = waiting.size < mostWaiting ? await cloneOnce(stage, disk) : undefined;
      if (clone) {
        const kept = withKeyspace(stage, disk, clone, stopping.signal)
          .then((cut) => cut && keep(cut))
          .catch((error: unknown) => failures.push(error))
          .finally(() => waiting.delete(kept));
        waiting.add(kept);
      }
      const nextMs = stage.nowMs() + (clone && made >= times ? restsPerClone * clone.tookMs : 0);
      do await stage.load.run(betweenMs);
      while (stage.nowMs() + betweenMs < nextMs && !stopping.signal.aborted);
    }
    await Promise.all(waiting);
    if (failures.length > 0) throw failures[0];
  };
  const cutting = Promise.allSettled([cutAgain()]);
  return {
    made: () => made,
    enough: Promise.race([enough.promise, cutting]),
    async stop() {
      stopping.abort();
      await cutting;
      await disk.session.must(disks.map(unmountKept).join(' && '));
    },
    async check() {
      await checkCuts(stage, disk, cuts);
      const [end] = await cutting;
      if (end.status === 'rejected') throw end.reason;
    },
  };
}

async function storeOf({ cluster }: Stage): Promise<DiskTarget> {
  const [first] = cluster.members;
  if (!first) throw new DrillError('The cluster has no member.');
  const disk = requireDisk(first);
  await requireCloneable(disk);
  return disk;
}

const remove = (disk: DiskTarget, name: string): Promise<string> =>
  disk.session.must(`rm ${cloneOf(name)}`);

type Clone = Omit<PowerCut, 'expected'> & { readonly epoch: number; readonly tookMs: number };

/** Undefined if the cluster is being changed. */
async function cloneOnce(
  { cluster, load, nowMs }: Stage,
  disk: DiskTarget,
): Promise<Clone | undefined> {
  const revive = await cluster.revival?.();
  const newest = load.newest();
  if (!revive || !newest) return undefined;
  const clone = `cut-${randomUUID()}`;
  const atMs = nowMs();
  await disk.session.must(cloneDisks(clone));
  const tookMs = nowMs() - atMs;
  if ((await cluster.revival?.()) === revive) return { clone, atMs, tookMs, revive, ...newest };
  await remove(disk, clone);
  return undefined;
}

/** Undefined if the cluster has been replaced, or has no leader at the end. */
async function withKeyspace(
  stage: Stage,
  disk: DiskTarget,
  cut: Clone,
  signal: AbortSignal,
): Promise<PowerCut | undefined> {
  const expected = await keyspaceAt(stage, cut, signal);
  if (expected) return { ...cut, expected };
  await remove(disk, cut.clone);
  return undefined;
}

/**
 * Reads from the running cluster as soon as it has a leader. Undefined if the cluster is replaced, or compacts the
 * revision, before that.
 */
async function keyspaceAt(
  { cluster, load, nowMs }: Stage,
  { epoch, revision, atMs }: Clone,
  signal: AbortSignal,
): Promise<readonly KeyValue[] | undefined> {
  for (;;) {
    const leader = cluster.members.find(({ name }) => name === cluster.view().leader);
    const read = leader && (await readKeyspace(leader.client, revision));
    if (load.newest()?.epoch !== epoch || (read?.kind === 'failed' && read.final)) return undefined;
    if (read?.kind === 'read') return read.kvs;
    if (signal.aborted && nowMs() > atMs + readsWithinMs) return undefined;
    await load.run(readsAgainAfterMs);
  }
}

async function checkCuts(
  { step, observe, nowMs }: Stage,
  disk: DiskTarget,
  cuts: readonly PowerCut[],
): Promise<void> {
  if (cuts.length === 0) return;
  await step(withRole('added', 'Start a cluster from each power cut'), async () => {
    for (const cut of cuts.toSorted((one, other) => one.atMs - other.atMs)) {
      const { atMs, revision } = cut;
      const startedMs = nowMs();
      observe('power-cut', { atMs, revision, startedMs, ...(await check(cut)) });
      await remove(disk, cut.clone);
    }
  });
}

/** Starts a cluster from the disks of a power cut, and compares its data. */
async function check({ clone, revision, expected, revive }: PowerCut): Promise<JsonObject> {
  const revived = await revive(clone, (members) =>
    compare(members, revision, expected).catch((error) => ({ unknown: messageOf(error) })),
  );
  return revived.kind === 'failed'
    ? { failure: revived.reason, hasExited: revived.hasExited, copy: revived.members }
    : revived.result;
}

/** The differences at `revision`, or at the newest one of a member that has not got that far. */
async function compare(
  members: readonly RevivedMember[],
  revision: number,
  expected: readonly KeyValue[],
): Promise<JsonObject> {
  const statuses = await Promise.all(members.map(({ admin }) => admin.status()));
  const revisions = statuses.map((status) => Math.min(revision, status.revision));
  const reached = Math.min(...revisions);
  const lost = new Set<number>();
  const returned = new Set<string>();
  const differing: string[] = [];
  for (const [index, { name, client }] of members.entries()) {
    // On a busy machine, its short timeouts cause elections.
    const read = await readOnceLed(client, revisions[index], readsWithinMs);
    if (read.kind === 'failed') return { unknown: read.reason };
    const { missing, unexpected } = difference(expected, read.kvs);
    for (const { modRevision } of missing) lost.add(modRevision);
    for (const { key } of unexpected) returned.add(key);
    if (missing.length + unexpected.length > 0) differing.push(name);
  }
  const hashes = await Promise.all(members.map(({ admin }) => admin.hashKv(reached))).catch(
    (error: unknown) => {
      // etcd 3.4 reads the revision of its last compaction, but does not hash it.
      if (isCompacted(error)) return [];
      throw error;
    },
  );
  const compared = hashes.map((hashed, index) => ({
    ...hashed,
    version: statuses[index]?.version,
  }));
  return {
    reached,
    keys: expected.length,
    lost: [...lost],
    returned: [...returned],
    members: differing.length < members.length ? differing : [],
    ...(compareHashes(compared) === 'different' && {
      hashes: members.map(({ name }, index) => `${name} ${hashes[index]?.hash}`).join(', '),
    }),
  };
}

function difference(expected: readonly KeyValue[], found: readonly KeyValue[]) {
  const values = new Map(found.map((kv) => [kv.key, JSON.stringify(kv)]));
  const known = new Set(expected.map(({ key }) => key));
  return {
    missing: expected.filter((kv) => values.get(kv.key) !== JSON.stringify(kv)),
    unexpected: found.filter(({ key }) => !known.has(key)),
  };
}

import { type Cluster, withElection } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { epochTitle, type EpochStart } from '../record/history/epoch.ts';
import type { KeyValue } from '../record/history/operation.ts';
import type { JournalEvent } from '../record/journal/events.ts';
import { eventually } from '../lib/wait.ts';
import { readKeyspace } from './read-keyspace.ts';
import type { Recorder } from './recorder.ts';

/** How an epoch begins. */
export type EpochPlan =
  | {
      readonly kind: 'restore';
      /** Of the snapshot, as in `etcdutl snapshot status`. */
      readonly restoredRevision: number;
      /** After `--bump-revision`. */
      readonly bumpedTo?: number;
      /** When the backup was taken (`takenAt` in its manifest); default: since the last epoch began. */
      readonly takenAt?: string;
    }
  | {
      readonly kind: 'force-new-cluster';
      /** Last revision of the surviving member; by default the first one that the new cluster reports. */
      readonly restoredRevision?: number;
    };

/** The run in which an epoch begins. */
export interface EpochSurroundings {
  readonly cluster: Cluster;
  readonly recorder: Recorder;
  /** Number of the new epoch, from 1. */
  readonly number: number;
  readonly signal: AbortSignal;
  /** The keys that the history has. */
  readonly range: Parameters<typeof readKeyspace>[2];
}

const answersWithinMs = 15_000;

/**
 * Starts the new cluster and records its initial state. If the state cannot be read, the epoch still
 * begins, marked as unknown: later operations must not be judged as part of the old epoch.
 */
export async function beginEpoch(
  plan: EpochPlan,
  start: () => Promise<void>,
  { cluster, recorder, number, signal, range }: EpochSurroundings,
): Promise<EpochStart> {
  const { nowMs } = recorder;
  const askedMs = nowMs();
  recorder.write({ type: 'observation', t: askedMs, name: 'next-epoch', data: { number } });
  const taken = takenMs(plan, recorder);
  const timesNow = (): Times => ({
    startedMs: firstStart(recorder, askedMs)?.t ?? askedMs,
    ...taken,
    ...(plan.kind === 'force-new-cluster' && leftEarlierEpoch(recorder, askedMs)),
  });
  try {
    await start();
  } catch (error) {
    record(recorder, number, unknownStart(plan, timesNow(), error), []);
    throw error;
  }
  const times = timesNow();
  let began: { start: EpochStart; state: readonly KeyValue[] };
  try {
    began = await readStart(plan, times, { cluster, signal, range });
  } catch (error) {
    began = { start: unknownStart(plan, times, error), state: [] };
  }
  record(recorder, number, began.start, began.state);
  signal.throwIfAborted();
  return began.start;
}

type Times = Pick<EpochStart, 'startedMs' | 'takenMs'>;

/** Until it is stopped, the old cluster elects leaders and answers watches. No member of the new one starts before. */
const firstStart = (recorder: Pick<Recorder, 'events'>, askedMs: number) =>
  changesOf(recorder).find(({ state, t }) => state === 'starting' && t >= askedMs);

const changesOf = ({ events }: Pick<Recorder, 'events'>) =>
  events.filter((event) => event.type === 'member.state');

/** A survivor that never ran in the last epoch has the data of an earlier one, like a backup from when it went down. */
function leftEarlierEpoch(recorder: Recorder, askedMs: number): Pick<EpochStart, 'takenMs'> {
  const survivor = firstStart(recorder, askedMs)?.member;
  const own = recorder.events.filter(
    (event) => 'member' in event && event.member === survivor && event.t < askedMs,
  );
  const standings = own.filter((event) => event.type === 'membership');
  const changes = changesOf({ events: own });
  // While it is out of the cluster, a start leaves its data as old as it was.
  const hasTakenPart = (atMs: number): boolean => {
    const start = changes.findLast(({ state, t }) => state === 'starting' && t <= atMs);
    return !start || standings.findLast(({ t }) => t <= start.t)?.standing !== 'out';
  };
  const down = changes.findLast(({ t }) => hasTakenPart(t));
  const epoch = recorder.events.findLast(
    (event) => event.type === 'observation' && event.name === 'epoch',
  );
  const epochMs = epoch?.type === 'observation' ? Number(epoch.data['startedMs']) : -Infinity;
  const saved = backupOf(own, recorder);
  if (saved) return { takenMs: saved.t };
  return down && down.t < epochMs ? { takenMs: down.t } : {};
}

/** The backup from which a member was restored alone, unless it has had a leader since. */
function backupOf(own: readonly JournalEvent[], recorder: Pick<Recorder, 'events'>) {
  const last = own.findLast(
    (event) =>
      (event.type === 'observation' && event.name === 'restored-alone') ||
      (event.type === 'view' && event.leader !== null),
  );
  if (last?.type !== 'observation') return undefined;
  return recorder.events.find(
    (event) =>
      event.type === 'observation' &&
      event.name === 'backup-saved' &&
      event.data['file'] === last.data['file'],
  );
}

function takenMs(
  plan: EpochPlan,
  { nowMs, events }: Pick<Recorder, 'nowMs' | 'events'>,
): Pick<EpochStart, 'takenMs'> {
  if (plan.kind !== 'restore' || plan.takenAt === undefined) return {};
  const { takenAt } = plan;
  // The time of day may have jumped since, as after a laptop has slept.
  const saved = events.findLast(
    (event) => event.type === 'observation' && event.data['takenAt'] === takenAt,
  );
  return { takenMs: saved?.t ?? nowMs() - (Date.now() - Date.parse(takenAt)) };
}

function unknownStart(plan: EpochPlan, times: Times, error: unknown): EpochStart {
  const { kind, restoredRevision = 0 } = plan;
  return { kind, ...times, restoredRevision, unknownBecause: messageOf(error) };
}

async function readStart(
  plan: EpochPlan,
  times: Times,
  { cluster, signal, range }: Pick<EpochSurroundings, 'cluster' | 'signal' | 'range'>,
): Promise<{ start: EpochStart; state: readonly KeyValue[] }> {
  const bumped = plan.kind === 'restore' ? plan.bumpedTo : undefined;
  const goesOnFrom = bumped ?? plan.restoredRevision;
  const { member, revision, kvs } = await eventually(
    {
      subject: 'the new cluster to return all keys',
      withinMs: withElection(cluster, answersWithinMs),
      code: exitCode.inconclusive,
      signal,
    },
    () => firstAnswer(cluster.members, goesOnFrom, range),
  );
  const { compactRevision } = await member.admin.hashKv();
  const { kind, restoredRevision = revision } = plan;
  const start: EpochStart = {
    kind,
    ...times,
    restoredRevision,
    ...(bumped === undefined ? {} : { bumpedTo: bumped }),
    ...(compactRevision > 0 ? { compactRevision } : {}),
  };
  return { start, state: kvs };
}

/** Asks each member in turn: those that have not joined yet do not answer. */
async function firstAnswer(
  members: readonly Member[],
  revision: number | undefined,
  range: EpochSurroundings['range'],
) {
  for (const member of members) {
    const read = await readKeyspace(member.client, revision, range);
    if (read.kind === 'read') return { member, ...read };
    if (read.final) throw new DrillError(read.reason, exitCode.inconclusive);
  }
  return undefined;
}

function record(
  { history, write, nowMs }: Recorder,
  number: number,
  start: EpochStart,
  state: readonly KeyValue[],
): void {
  history.beginEpoch(start, state);
  const data = { ...start, number, keys: state.length, title: epochTitle(number, start) };
  write({ type: 'observation', t: nowMs(), name: 'epoch', data });
}

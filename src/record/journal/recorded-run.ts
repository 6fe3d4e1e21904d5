import { z } from 'zod';
import { parseJson } from '../../lib/parse-json.ts';
import { alertObservations } from '../alerts.ts';
import type { History } from '../history/history.ts';
import { informerEvent, objects, objectWrite } from '../objects.ts';
import { probeObservations } from '../probes.ts';
import { action } from '../sequence.ts';
import type { JournalEvent, JournalEventOf } from './events.ts';

/** What a run recorded. Assertions and reports read nothing else. */
export interface RecordedRun {
  /** Sorted by time. */
  readonly events: readonly JournalEvent[];
  readonly history: History;
}

/**
 * Sorts the events by time. The journal has them in the order in which drill learned of them, which is up
 * to a second late for those from the log of a member, such as why it exited.
 */
export function recordedRun(events: readonly JournalEvent[], history: History): RecordedRun {
  return { events: events.toSorted((a, b) => a.t - b.t), history };
}

/** What the checks saw: later events only tell what drill made of it, after the cluster was removed. */
export function beforeVerdicts({ events }: RecordedRun): readonly JournalEvent[] {
  const end = events.findIndex(({ type }) => type === 'verdict' || type === 'run.ended');
  return end < 0 ? events : events.slice(0, end);
}

/** Remembers what follows from the events alone. Checks ask for it per operation, and long runs have a million events. */
export function memoized<Run extends Pick<RecordedRun, 'events'>, T>(
  compute: (run: Run) => T,
  keyOf: (run: Run) => object = ({ events }) => events,
): (run: Run) => T {
  const results = new WeakMap<object, { readonly count: number; readonly result: T }>();
  return (run) => {
    const known = results.get(keyOf(run));
    // More come while a run is recorded.
    if (known?.count === run.events.length) return known.result;
    const result = compute(run);
    results.set(keyOf(run), { count: run.events.length, result });
    return result;
  };
}

/** The same for what also depends on the epochs of the history. */
export const perRun = <T>(compute: (run: RecordedRun) => T): ((run: RecordedRun) => T) =>
  memoized(compute, (run) => run);

const eventsByType = memoized(({ events }) => Map.groupBy(events, ({ type }) => type));

/** The run's events of one type, in order. */
export const eventsOf = <T extends JournalEvent['type']>(
  run: Pick<RecordedRun, 'events'>,
  type: T,
): JournalEventOf<T>[] => (eventsByType(run).get(type) ?? []) as JournalEventOf<T>[];

const ms = z.number();
const revision = z.number();
/** Older journals have lists as text, with spaces between the entries. */
const list = z.union([
  z.array(z.coerce.string()),
  z.string().transform((text) => text.split(' ').filter(Boolean)),
]);
/** Older journals have it as JSON in a text. */
const contents = z.preprocess(
  (value) => (typeof value === 'string' ? parseJson(value) : value),
  z.array(z.tuple([z.string(), z.string(), revision])),
);
const certificateShown = z.object({
  /** `client`, `HTTP`, `metrics` or `peer`. */
  port: z.string(),
  /** Whether HTTP clients use the port of gRPC clients, or one of their own. */
  http: z.enum(['same', 'separate']),
  /** `valid`, or why a member must refuse it: `expired`. Absent if the port could not be reached. */
  certificate: z.string().optional(),
  /** What the client was told; absent if it was accepted. */
  error: z.string().optional(),
  /** What the member logged. */
  logged: z.string().optional(),
});
const finalState = z.object({
  revision: revision.optional(),
  hash: z.coerce.string().optional(),
  /** Why it has no hash. */
  notHashed: z.string().optional(),
  hashRevision: revision.optional(),
  /** The database of an external cluster was too large to hash. */
  onlyOwnKeys: z.boolean().optional(),
  compactRevision: revision.default(0),
  healthy: z.boolean().default(true),
  members: list.optional(),
  alarms: list.optional(),
  leases: list.optional(),
  users: list.optional(),
  /** On a shared cluster: a user or lease that only other members have, or that it did not list them. */
  lacks: z.string().optional(),
  notListed: z.boolean().optional(),
  /** Why the member could not be read. */
  error: z.string().optional(),
});
const powerCut = z.object({
  atMs: ms,
  /** The highest revision that a client had seen. */
  revision,
  /** The newest one after the cut, up to that. */
  reached: revision.optional(),
  /** Why it could not be checked. */
  unknown: z.string().optional(),
  /** When its cluster was started; older journals lack it. */
  startedMs: ms.optional(),
  /** Why the cluster did not start from the disks. */
  failure: z.string().optional(),
  /** Whether a member exited then, instead of only being silent. */
  hasExited: z.boolean().optional(),
  /** Its members then, each with why it exited or did not answer; older journals lack them. */
  copy: z.array(z.object({ name: z.string(), problem: z.string().optional() })).optional(),
  /** Revisions of writes that are missing. */
  lost: list.default([]),
  /** Deleted keys that are back. */
  returned: list.default([]),
  /** The members to which that applies, if not all. */
  members: z
    .union([
      z.array(z.string()),
      z.string().transform((text) => text.split(' and ').filter(Boolean)),
    ])
    .default([]),
  /** By member, if they differ. */
  hashes: z.string().optional(),
});
const apiServer = z.object({
  writes: z.array(objectWrite),
  /** What its informer was told. */
  events: z.array(informerEvent),
  /** All objects at the end, up to date and as it remembers them. Absent if its member has left the cluster. */
  consistent: objects.optional(),
  cached: objects.optional(),
  /** Why it could not list them. */
  error: z.string().optional(),
});
const user = z.object({
  user: z.string(),
  permissions: z.union([
    z.literal('anonymous'),
    z.array(
      z.object({
        type: z.enum(['read', 'write', 'readwrite']),
        key: z.string(),
        end: z.string().exactOptional(),
      }),
    ),
  ]),
});

/** The observations that checks and reports read, by name. Drills record more, which the journal only shows. */
const schemas = {
  ...alertObservations,
  ...probeObservations,
  alarm: z.object({ alarm: z.string() }),
  'api-server': apiServer,
  application: z.object({
    answered: z.number(),
    failed: z.number(),
    longestGapStartMs: ms,
    longestGapMs: ms,
    errors: z.array(z.string()),
  }),
  backup: z.object({ beganMs: ms, revision, contents }),
  'backup-refused': z.object({ reason: z.string() }),
  /** A call of a user that the history does not have, such as `member list`. */
  call: z.object({
    user: z.string(),
    call: z.string(),
    needs: z.enum(['user-at-least', 'root']),
    error: z.string().optional(),
  }),
  /** Serial numbers after a rotation: the new one, and what each port showed. */
  certificate: z.object({
    expected: z.string(),
    client: z.string(),
    peer: z.string(),
    /** Its connections could not be reset. */
    wasKept: z.boolean().optional(),
  }),
  'certificate-shown': certificateShown,
  /** A container of the application. */
  client: z.object({ name: z.string() }),
  /** It has exited during the drill. With `exitCode`, it was not running at the end. */
  'client-ended': z.object({ name: z.string(), exitCode: z.number().optional() }),
  /** How many containers drill looked at when the run ended. It recorded those that had exited. */
  'clients-inspected': z.object({ count: z.number() }),
  defragmented: z.object({
    startedMs: ms,
    durationMs: ms,
    beforeBytes: z.number().optional(),
    afterBytes: z.number().optional(),
    error: z.string().optional(),
    /** The error is that its client gave up. */
    isTimeout: z.boolean().optional(),
  }),
  disarmed: z.object({ beganMs: ms.optional() }),
  'final-state': finalState,
  /** The scenario had stopped the clients until now. */
  idle: z.object({ beganMs: z.number() }),
  /** Share of the processor time that was used while the clients sent nothing. */
  'idle-load': z.object({ busy: z.number() }),
  /** Share of the time in a step for which the thread of drill's clients was computing. */
  sender: z.object({ busy: z.number() }),
  kept: z.object({ endpoints: z.array(z.string()) }),
  login: z.object({
    after: z.string(),
    refused: z.string().optional(),
    /** For how long the member did not answer, if that is the refusal. */
    silentMs: ms.default(0),
    kept: z.boolean().optional(),
  }),
  'old-watch': z.object({
    startRevision: revision,
    fromRevision: revision,
    toRevision: revision,
    seenRevision: revision,
    endedBy: z.string(),
  }),
  /** Requests that were sent at a fixed pace; see `Pace`. */
  pace: z.object({
    /** 1 for the first search, 2 for its repetition. */
    search: z.number(),
    perSecond: z.number(),
    isSustained: z.boolean(),
    beganMs: ms,
    sent: z.number(),
    answered: z.number(),
    putBytes: z.number().optional(),
    /** Null if more than 1% had no answer. */
    p99Ms: ms.nullable(),
    lateMs: ms,
    busy: z.number(),
    /** Share of the processor time that was used before the first request. */
    busyBefore: z.number().default(0),
    /** The voters that got no requests, as text. */
    without: z.string().optional(),
  }),
  /** A part of the control plane of Kubernetes no longer has the process that it had before the drill. */
  'part-restarted': z.object({ part: z.string(), host: z.string() }),
  'power-cut': powerCut,
  'round-trips': z.object({ longestMs: ms }),
  /** What a random run is about to do. */
  sequence: z.object({ actions: z.array(action) }),
  /** The objects of Kubernetes that etcd has at the end. */
  'stored-objects': z.object({ objects }),
  /** A random action, or a step of a repair, that was not possible at its moment. */
  skipped: z.object({ action: z.string(), reason: z.string() }),
  spared: z.object({ fromMs: ms, toMs: ms, beforeFromMs: ms, beforeToMs: ms }),
  /** The clock of the run stopped for `lastedMs`, at some moment since `fromMs`. */
  suspended: z.object({ fromMs: ms, lastedMs: ms }),
  trigger: z.object({ proved: z.boolean(), evidence: z.string() }),
  user,
  version: z.object({ from: z.string().default(''), to: z.string() }),
  /** A scenario has opened a stream of watches, or that has ended. */
  'watch-stream': z.object({ stream: z.string(), isOpen: z.boolean() }),
  written: z.object({ bytes: z.number() }),
} as const;

type Name = keyof typeof schemas;
export type Observed<N extends Name> = z.infer<(typeof schemas)[N]> & {
  readonly t: number;
  /** Empty if it is about the whole cluster. */
  readonly member: string;
};

/**
 * The observations of this name, in order. Those with other data are left out: a user's drill may use the
 * same name for something else.
 */
export const observed = <N extends Name>(
  run: Pick<RecordedRun, 'events'>,
  name: N,
): Observed<N>[] =>
  eventsOf(run, 'observation').flatMap((event) => {
    if (event.name !== name) return [];
    const { data, success } = schemas[name].safeParse(event.data);
    return success ? [{ ...data, t: event.t, member: event.member ?? '' } as Observed<N>] : [];
  });

/** How the `detail` of a `member.state` event ends if Docker has reported that reason. */
export const outOfMemory = 'the kernel killed it: out of memory';

import { setTimeout as pause } from 'node:timers/promises';
import type { Member } from '../cluster/member.ts';
import { type Duration, durationMs } from '../lib/duration.ts';
import type { EtcdImage } from '../docker/engine.ts';
import { DrillError } from '../lib/errors.ts';
import { keepLeases, type KeptLeases } from '../load/keep-leases.ts';
import { recordedClient } from '../load/recorded-client.ts';
import { openWatchStream, type WatchStream } from '../load/watch-stream.ts';
import type { ParameterTable, ParameterValues } from '../lib/parameters.ts';
import type { Clients } from './clients.ts';
import { asJson } from '../record/journal/events.ts';
import { seededRandom } from '../lib/random.ts';
import type { WatchRequest } from '../record/history/operation.ts';
import { hasOtherClients, ownKeysClient, ownKeysWatch, ownWatches } from './own-keys.ts';
import { checkingRequests, requireWatch } from './require-request.ts';
import { unrecorded, withholdWrites } from './record-direct-writes.ts';
import { recordAdmin } from './record-admin.ts';
import type { Stage, StageWatch } from './stage.ts';
import { stepsOf } from './step.ts';
import type { TimelineContext } from './timeline-context.ts';
import { needsCompose } from './watch-application.ts';
import type { Operation, Request } from '../record/history/operation.ts';
import { sleep } from '../lib/wait.ts';

/** Prefix of the keys that drills attach to leases. */
const leasePrefix = 'drill/leases/';
const answerWithin = '5s';

/** Creates the stage of one run. What the drill does through it is recorded, and ends with the run. */
export function createStage(
  {
    cell,
    seed,
    folder,
    cluster,
    electionMs,
    kubernetes,
    application,
    images,
    recorder,
    undo,
    signal,
    onStep,
  }: TimelineContext,
  clients: Clients,
): Stage & { readonly parameters: ParameterValues<ParameterTable> } {
  const { nowMs, write, history: sink } = recorder;
  const hasOthers = hasOtherClients({ cluster, kubernetes, application });
  const client = (member: Member) =>
    checkingRequests(
      (hasOthers ? ownKeysClient : recordedClient)(unrecorded(member), { nowMs, sink }),
    );
  const observe: Stage['observe'] = (name, data, member) => {
    const about = member === undefined ? {} : { member: member.name };
    write({ type: 'observation', t: nowMs(), name, data: asJson(data), ...about });
  };
  const waiting = (within: Duration) => ({ withinMs: durationMs(within), signal });
  let grants = 0;
  recordAdmin(cluster, recorder, observe);
  return {
    cluster,
    load: {
      run: (howLong) => pause(durationMs(howLong), undefined, { signal }),
      counts: () => clients.progress(),
      newest: () => clients.newest(),
      whileIdle: (body) => clients.whileIdle(body),
    },
    application: {
      clients: application?.clients ?? [],
      client(name) {
        if (application) return application.client(name);
        throw needsCompose(cell.drill);
      },
    },
    ...stepsOf(recorder, onStep),
    image: (version) => imageOf(version, images),
    probe: (members) => startProbe(members, nowMs, (operation) => sink.operation(operation)),
    client,
    watch(member, request, { isSlow } = {}): StageWatch {
      let stream: WatchStream | undefined;
      undo.defer(`close a watch at ${member.name}`, async () => stream?.[Symbol.dispose]());
      const own = (asked: WatchRequest) => {
        const checked = requireWatch(asked);
        return hasOthers ? ownKeysWatch(checked) : checked;
      };
      const options = { nowMs, sink: hasOthers ? ownWatches(sink) : sink, label: 'timeline' };
      const onEnd = (name: string) => observe('watch-stream', { stream: name, isOpen: false });
      const opened = openWatchStream(member.client, own(request), { ...options, isSlow, onEnd });
      if (opened.endedBy() === undefined)
        observe('watch-stream', { stream: opened.name, isOpen: true });
      stream = opened;
      return {
        ...opened,
        add: (added) => opened.add(own(added)),
        created: (within = answerWithin) => opened.created(waiting(within)),
        reaches: (revision, within) => opened.reaches(revision, waiting(within)),
      };
    },
    async leases(through, { count, ttl }) {
      // Two leases must not share a key: the later one would take it over.
      const prefix = `${leasePrefix}${++grants}.`;
      const ttlSeconds = Math.ceil(durationMs(ttl) / 1000);
      const askers = through.map((member) =>
        recordedClient(unrecorded(member), { nowMs, sink, deadlineMs: keepAliveDeadlineMs }),
      );
      let kept: KeptLeases | undefined;
      undo.defer('stop keeping leases alive', async () => kept?.[Symbol.asyncDispose]());
      kept = await keepLeases(askers, { count, ttlSeconds, prefix, nowMs });
      return kept;
    },
    async beginEpoch(plan, start) {
      const begin = () => clients.beginEpoch(cluster, plan, start, signal);
      if (plan.restoredRevision !== undefined) return await begin();
      // The first revision of the new cluster shows what it has kept, unless somebody writes before it is read.
      using _ = withholdWrites(cluster.members);
      const alone = () => (application ? application.whileShutOut(begin) : begin());
      return await (kubernetes ? kubernetes.whilePaused(alone) : alone());
    },
    // Scenarios are not type-checked: accept a positive count, but not a promise with a missing `await`.
    trigger: (proved: unknown, evidence: unknown) =>
      observe('trigger', {
        proved: typeof proved !== 'object' && Number(proved) > 0,
        evidence: String(evidence),
      }),
    observe,
    electionMs,
    folder,
    nowMs,
    random: seededRandom(seed),
    parameters: cell.parameters as ParameterValues<ParameterTable>,
  };
}

function imageOf(version: string, images: readonly EtcdImage[]): EtcdImage {
  const found = images.find((image) => image.version === version);
  if (found) return found;
  const had = images.map((image) => image.version).join(', ');
  throw new DrillError(
    `The run has no image for etcd ${version}, only for ${had}. Add the version to the drill's \`images\`.`,
  );
}

/** Short, so that a keep-alive without answer is repeated before the lease expires. */
const keepAliveDeadlineMs = 1000;

/** Prefix of the keys that probes write. */
export const probePrefix = 'drill/probe/';

/** Above all client ids of the load. */
let nextProbeClient = 1_000_000;

const everyMs = 500;
const deadlineMs = 3000;

/**
 * Sends every member, twice a second until disposed, what an isolated member must refuse (a put and a
 * linearizable read) and what it must still answer (a serializable read). All are recorded.
 */
export function startProbe(
  members: readonly Member[],
  nowMs: () => number,
  record: (operation: Operation) => void,
): AsyncDisposable {
  const stopping = new AbortController();
  const attempt = async (member: Member, request: Request): Promise<void> => {
    // The checker allows no operation of a client after one with unknown outcome.
    const client = nextProbeClient++;
    const { connection } = member.client;
    // It must reach etcd, and not wait behind the requests that an isolated member leaves unanswered.
    if ('serializable' in request && connection.isFull()) connection.retire();
    const invokedMs = nowMs();
    const outcome = await unrecorded(member).perform(request, { deadlineMs });
    record({ client, member: member.name, invokedMs, returnedMs: nowMs(), request, outcome });
  };
  const loop = async (member: Member, request: (round: number) => Request): Promise<void> => {
    for (let round = 0; !stopping.signal.aborted; round++) {
      await attempt(member, request(round));
      await sleep(everyMs, stopping.signal);
    }
  };
  const loops = members.flatMap((member) => {
    const key = `${probePrefix}${member.name}`;
    return [
      // First, so that it gets a stream of a connection that is still being opened.
      loop(member, () => ({ kind: 'range', key, serializable: true })),
      loop(member, (round) => ({ kind: 'put', key, value: `${key}#${nextProbeClient}.${round}` })),
      loop(member, () => ({ kind: 'range', key })),
    ];
  });
  return {
    async [Symbol.asyncDispose]() {
      stopping.abort();
      await Promise.all(loops);
    },
  };
}

import type { Cluster } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import {
  type ApiServerContext,
  createApiCredentials,
} from '../cluster/started/start-api-server.ts';
import { docker, isGone, unlessDone } from '../docker/docker-errors.ts';
import { allSettled } from '../lib/all-settled.ts';
import { begin } from '../lib/begin.ts';
import { messageOf } from '../lib/errors.ts';
import type { UndoStack } from '../lib/undo-stack.ts';
import { sleep } from '../lib/wait.ts';
import { asJson } from '../record/journal/events.ts';
import { knownObjects, sameObjects } from '../record/objects.ts';
import { stopClients, type UsedMember, useMember } from './api-server-clients.ts';
import { catchUpMs } from './catch-up.ts';
import { isCurrent, listEverywhere, type Lists, type ObjectLists } from './object-lists.ts';
import type { Recorder } from './recorder.ts';

export interface KubernetesContext extends Omit<ApiServerContext, 'credentials'> {
  /** Gets the logs of the API servers. */
  readonly logFolder: string;
  readonly recorder: Recorder;
  readonly undo: UndoStack;
  readonly signal: AbortSignal;
}

/** An API server for each voting member, with a client that writes objects and an informer that follows them. */
export interface Kubernetes {
  /**
   * Stops writing, and records what every API server and informer has: as soon as all agree with etcd, or else what they
   * have after `catchUpMs`.
   */
  recordFinalState(): Promise<void>;
  /** Runs `body` while the API servers are paused. They keep their caches. */
  whilePaused<T>(body: () => Promise<T>): Promise<T>;
}

const betweenRoundsMs = 200;

export async function startKubernetes(
  cluster: Cluster,
  { recorder, undo, signal, ...context }: KubernetesContext,
): Promise<Kubernetes> {
  const { nowMs, write } = recorder;
  const credentials = await createApiCredentials();
  const served = new Map<Member, Promise<UsedMember>>();
  const leaving = new Map<string, Promise<void>>();
  const serve = (member: Member): Promise<UsedMember> => {
    const started = begin(
      undo,
      `stop the clients of Kubernetes at ${member.name}`,
      async () => {
        // A member that is added again needs the name and the port of its old API server.
        await leaving.get(member.name);
        return useMember(member, { ...context, credentials }, nowMs, signal);
      },
      stopClients,
    );
    started.catch(() => undefined); // reported where it is awaited
    served.set(member, started);
    return started;
  };
  const record = (member: Member, { writer, informer }: UsedMember, lists?: Lists): void => {
    const data = asJson({ writes: writer.writes, events: informer.events, ...lists });
    write({ type: 'observation', t: nowMs(), name: 'api-server', member: member.name, data });
  };
  const leave = async (member: Member, started: Promise<UsedMember>): Promise<void> => {
    const clients = await started;
    await stopClients(clients);
    record(member, clients);
    await clients.container.remove({ force: true });
  };
  cluster.onMembership(() => {
    const voters = cluster.voters();
    for (const member of voters) if (!served.has(member)) void serve(member);
    for (const [member, started] of served) {
      if (voters.includes(member)) continue;
      served.delete(member);
      const left = leave(member, started).catch(() => undefined); // its container is removed with the run
      leaving.set(member.name, left);
    }
  });
  await allSettled(cluster.voters().map(serve));

  return {
    async whilePaused(body) {
      // One that could not start is reported with the final state.
      const all = await startedAmong(served, () => undefined);
      const send = (name: string) =>
        allSettled(
          all.map(({ member, clients }) =>
            docker(context.engine, `send ${name} to the API server of ${member.name}`, () =>
              unlessDone(clients.container.kill({ signal: name })).catch(unlessGone),
            ),
          ),
        );
      try {
        await send('SIGSTOP');
        return await body();
      } finally {
        await send('SIGCONT');
      }
    },
    async recordFinalState() {
      const all = await startedAmong(served, (member, error) => {
        const data = { writes: [], events: [], error: messageOf(error) };
        write({ type: 'observation', t: nowMs(), name: 'api-server', member: member.name, data });
      });
      await Promise.all(all.map(({ clients }) => clients.writer.stop()));
      const untilMs = nowMs() + catchUpMs(all.map(({ clients }) => clients.writer.writes));
      let read: ObjectLists = { stored: undefined, lists: [] };
      const agree = (): boolean =>
        isCurrent(read) &&
        all.every(({ clients }) => sameObjects(knownObjects(clients.informer.events), read.stored));
      do {
        await sleep(betweenRoundsMs, signal);
        signal.throwIfAborted();
        read = await listEverywhere(
          cluster.voters(),
          all.map(({ clients }) => clients.api),
        );
      } while (!agree() && nowMs() < untilMs);
      const { stored, lists } = read;
      if (stored) {
        const data = { objects: { ...stored } };
        write({ type: 'observation', t: nowMs(), name: 'stored-objects', data });
      }
      for (const [index, { member, clients }] of all.entries())
        record(member, clients, lists[index]);
    },
  };
}

/** An API server ends when its member leaves the cluster. */
function unlessGone(error: unknown): void {
  if (!isGone(error)) throw error;
}

/** Those that could be started: API servers of new members may fail while the drill goes on. */
async function startedAmong(
  served: ReadonlyMap<Member, Promise<UsedMember>>,
  onFailure: (member: Member, error: unknown) => void,
) {
  const all = [...served].map(async ([member, started]) => {
    try {
      return [{ member, clients: await started }];
    } catch (error) {
      onFailure(member, error);
      return [];
    }
  });
  return (await Promise.all(all)).flat();
}

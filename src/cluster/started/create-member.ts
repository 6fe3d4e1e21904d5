import { setTimeout as pause } from 'node:timers/promises';
import type Docker from 'dockerode';
import { engineNowMs, type Engine, type EtcdImage } from '../../docker/engine.ts';
import { docker, isConflict, unlessDone } from '../../docker/docker-errors.ts';
import { ranOutOfMemory } from '../../docker/out-of-memory.ts';
import { openAdmin } from '../../etcd/admin.ts';
import { openClient } from '../../etcd/client.ts';
import { DrillError } from '../../lib/errors.ts';
import { retryWithin } from '../../lib/wait.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import { outOfMemory } from '../../record/journal/recorded-run.ts';
import type { Guardian } from '../guardian.ts';
import { readHealth } from '../health.ts';
import { listUndos } from '../leases/undo-scripts.ts';
import { type MemberLog, outputOf } from '../member-log.ts';
import type { Member, MemberChange, MemberState } from '../member.ts';
import { accessFolder } from '../tls-flags.ts';
import { type AccessFiles, putAccess, serialOf } from './access-files.ts';
import { withMemberFiles } from './member-files.ts';
import type { Sandbox } from './sandbox.ts';
import type { Security } from './security.ts';
import { replaceContainer } from './replace-container.ts';
import { runTool } from './run-tool.ts';

export interface MemberContext {
  readonly engine: Engine;
  readonly nowMs: () => number;
  readonly write: (event: JournalEventOf<'member.state' | 'observation'>) => void;
  readonly log: MemberLog;
  /** Only for members that go on when drill ends. */
  readonly guardian?: Guardian;
  /** Only for members of an external cluster, which may start slowly. */
  readonly starts?: { add(member: Member): void; answered(): Promise<void> };
  readonly security: Pick<Security, 'root' | 'application'>;
  /** New files for the member's `accessFolder`. */
  readonly newAccess: () => Promise<AccessFiles>;
  /**
   * Prepares the etcd container for an image and returns the function that creates it. Throws before
   * anything is changed if this version of etcd does not know a flag.
   */
  readonly plan: (
    image: EtcdImage,
    change?: Omit<MemberChange, 'image'>,
  ) => Promise<() => Promise<Docker.Container>>;
}

const stopGraceS = 10;
const lookEveryMs = 500;
const exitNoticedMs = 1000;
const freezesWithinMs = 2000;
const renewed = 'renewed';

/** An etcd container that exists already. */
export interface ExistingEtcd {
  readonly container: Docker.Container;
  readonly state: MemberState;
}

/** Creates the member of a sandbox, with a new etcd container unless `existing` is given. */
export async function createMember(
  sandbox: Sandbox,
  image: EtcdImage,
  context: MemberContext,
  existing?: ExistingEtcd,
): Promise<Member> {
  const { engine, nowMs, write, log, security } = context;
  const endpoint = { member: sandbox.name, address: sandbox.clientAddress };
  const client = openClient({ ...endpoint, ...security.root });
  let container = existing?.container ?? (await (await context.plan(image))());
  let current = image;
  let state: Member['state'] = existing?.state ?? 'created';
  let released = false;
  /** Every action on the process waits for this, so that events are recorded in order. */
  let exitRecorded: Promise<void> = Promise.resolve();

  const become = (
    next: MemberState,
    more: { detail?: string; t?: number; sinceMs?: number } = {},
  ): void => {
    if (state === 'removed') return; // a start may have been under way
    state = next;
    write({ type: 'member.state', t: nowMs(), member: sandbox.name, state: next, ...more });
  };
  /** Records when etcd exits by itself; `kill` and `stop` record their own state first. */
  const watchExit = async (watched: Docker.Container, ended = exitOf(watched)): Promise<void> => {
    const exit = await ended;
    // Others may restart an external member that is paused. `restart` kills one of drill's own.
    const wasUp = state === 'running' || (state === 'paused' && sandbox.rejoin !== undefined);
    const byItself = watched === container && wasUp && !released;
    if (exit && byItself) exitRecorded = recordExit(exit.StatusCode, nowMs());
  };
  /** Uses the time of the exit, although the log arrives later. */
  const recordExit = async (code: number, endedMs: number): Promise<void> => {
    const isStarved =
      sandbox.rejoin && code === 137 && (await ranOutOfMemory(engine, container.id));
    const said = isStarved ? outOfMemory : await log.lastWords();
    become('exited', { detail: `exit code ${code}: ${said ?? 'no log'}`, t: endedMs });
    if (sandbox.rejoin) void awaitReturn(sandbox.rejoin, endedMs).catch(() => undefined); // the run has ended
  };
  const isUp = async (): Promise<boolean> =>
    (await act('inspect', () => container.inspect())).State.Running;
  /** A restart policy or its owner may start a member again that drill did not start. */
  const awaitReturn = async (rejoin: () => Promise<void>, endedMs: number): Promise<void> => {
    const isAwaited = () => state === 'exited' && !released;
    while (isAwaited()) {
      await pause(lookEveryMs);
      const { State } = await act('inspect', () => container.inspect());
      // drill may have started it meanwhile.
      if (!State.Running || !isAwaited()) continue;
      // It may have voted since then.
      const ageMs = Math.max(0, engineNowMs(engine) - Date.parse(State.StartedAt));
      const startedMs = Math.max(endedMs + 1, nowMs() - ageMs);
      await log.follow(outputOf(container));
      await rejoin();
      become('running', {
        detail: 'started again, without the faults in its network',
        t: startedMs,
      });
      context.starts?.add(member);
      void watchExit(container);
    }
  };
  const act = <T>(verb: string, call: () => Promise<T>): Promise<T> =>
    docker(engine, `${verb} ${sandbox.name}`, call);

  const refuseIfRemoved = (): void => {
    if (state === 'removed')
      throw new DrillError(
        `${sandbox.name} cannot start, because it was removed. Add a new member.`,
      );
  };
  const start = async (): Promise<void> => {
    await exitRecorded;
    refuseIfRemoved();
    if (state === 'running' && (await isUp())) return;
    become('starting');
    await act('start', async () => {
      await log.follow(outputOf(container));
      await unlessDone(container.start()).catch(async (error: unknown) => {
        // A restart policy waits longer and longer before it tries again, unless somebody stops it.
        if (!isConflict(error)) throw error;
        await unlessDone(container.stop({ t: 0 }));
        await unlessDone(container.start());
      });
    });
    // etcd may crash before the sidecar has joined, and a restart policy would hide that.
    const ended = exitOf(container);
    await sandbox.rejoin?.().catch(async (error: unknown) => {
      if (!(await Promise.race([ended, pause(exitNoticedMs)]))) throw error;
    });
    become('running');
    context.guardian?.release(container.id);
    void watchExit(container, ended);
    context.starts?.add(member);
    await context.starts?.answered();
  };
  const recordEnd = (): void =>
    write({ type: 'observation', t: nowMs(), name: 'ended', member: sandbox.name, data: {} });
  const stop = async (): Promise<void> => {
    await exitRecorded;
    if (state === 'removed') return;
    await context.guardian?.hold(container.id);
    become('stopped');
    await act('stop', () => unlessDone(container.stop({ t: stopGraceS })));
    recordEnd();
  };

  const addAccess = (folder: string, files: AccessFiles): Promise<void> =>
    act('write the certificates of', () => putAccess(container, files, folder));

  if (state === 'running') void watchExit(container);

  const release = async (): Promise<void> => {
    released = true;
    context.guardian?.release(container.id);
    await exitRecorded;
    await client[Symbol.asyncDispose]();
  };

  const hasFaults = async (): Promise<boolean> => (await sandbox.session.must(listUndos)) !== '';
  /** Waits for faults that began before, such as a partition: they are reverted there. */
  const removeSidecar = async (): Promise<void> => {
    while (await hasFaults()) await pause(lookEveryMs);
    await sandbox[Symbol.asyncDispose]();
    await act('remove the sidecar of', () => sandbox.sidecar.remove({ force: true }));
    await log[Symbol.asyncDispose]();
  };

  const member: Member = {
    name: sandbox.name,
    ...(existing === undefined && { isRemovable: true }),
    get address() {
      return sandbox.address;
    },
    get container() {
      return sandbox.sidecarName;
    },
    get session() {
      return sandbox.session;
    },
    ...(sandbox.rejoin && { isUp }),
    ...(sandbox.disk === undefined ? {} : { disk: sandbox.disk }),
    ...(sandbox.walDisk === undefined ? {} : { walDisk: sandbox.walDisk }),
    ...(sandbox.zone === undefined ? {} : { zone: sandbox.zone }),
    etcdContainer: sandbox.etcdName,
    tools: sandbox.tools,
    clientAddress: sandbox.clientAddress,
    ...sandbox.foreign,
    hasTls: client.target.tls !== undefined,
    peerUrl: sandbox.peerUrl,
    client,
    application: { ...endpoint, ...security.application },
    admin: openAdmin(client),
    get image() {
      return current;
    },
    get state() {
      return state;
    },
    async process() {
      const { Id, State } = await act('inspect', () => container.inspect());
      if (State.Pid > 0) return { hostPid: State.Pid, containerId: Id };
      throw new DrillError(
        `${sandbox.name} has no etcd process: its container is ${State.Status}. Start the member first.`,
      );
    },
    health: () => readHealth(client),
    logExcerpt: () => log.excerpt(),
    onLog: (listener) => log.listen(listener),
    start,
    stop,
    async kill() {
      await exitRecorded;
      if (state === 'removed') return;
      await context.guardian?.hold(container.id);
      become('killed');
      await act('kill', () => unlessDone(container.kill({ signal: 'SIGKILL' })));
      await act('wait for', () => container.wait());
      recordEnd();
    },
    async pause() {
      const sinceMs = nowMs();
      // On a busy host with cgroup v1, runc sometimes gives up and leaves it to its caller to try again.
      await act('pause', () => retryWithin(freezesWithinMs, () => unlessDone(container.pause())));
      if (await isUp()) become('paused', { sinceMs });
    },
    async resume() {
      // It answers before Docker does.
      if (state === 'paused' && (await isUp())) become('running');
      await act('resume', () => unlessDone(container.unpause()));
    },
    record: (next) => become(next),
    async ending() {
      const { State } = await act('inspect', () => container.inspect());
      if (!State.Running) return { exitCode: State.ExitCode, outOfMemory: State.OOMKilled };
      throw new DrillError(`${sandbox.name} has not exited: its container is ${State.Status}.`);
    },
    addAccess,
    async renewCertificates() {
      const files = await context.newAccess();
      // First beside the old ones: etcd may read them at any moment.
      await addAccess(renewed, files);
      await withMemberFiles(engine, sandbox, (shell) =>
        shell.must(`mv -f ${accessFolder}/${renewed}/* ${accessFolder}/`),
      );
      return serialOf(files);
    },
    files: (use) => withMemberFiles(engine, sandbox, use),
    tool: (run) => runTool(engine, sandbox, current, run),
    async restart({ image: next = current, ...change } = {}) {
      refuseIfRemoved();
      const create = await context.plan(next, change);
      await exitRecorded;
      if (state === 'running') await stop();
      container = await replaceContainer(engine, container, create);
      const data = { from: current.version, to: next.version };
      if (data.from !== data.to)
        write({ type: 'observation', t: nowMs(), name: 'version', member: sandbox.name, data });
      current = next;
      await start();
    },
    async discard() {
      await exitRecorded;
      become('removed');
      await release();
      await act('remove', () => container.remove({ force: true }));
      recordEnd();
      const isInUse = await hasFaults();
      const removed = removeSidecar();
      if (isInUse) void removed.catch(() => undefined); // the run has ended, and removes it
      else await removed;
    },
    /** Stops recording what happens to the member. */
    [Symbol.asyncDispose]: release,
  };
  return member;
}

/** Resolves when the process of a container ends; undefined if Docker does not tell. */
const exitOf = (container: Docker.Container): Promise<{ StatusCode: number } | undefined> =>
  container.wait().catch(() => undefined);

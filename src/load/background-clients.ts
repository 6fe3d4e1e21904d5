import type { EtcdClient } from '../etcd/client.ts';
import type { HistorySink } from '../record/history/history.ts';
import { openConnections } from './connections.ts';
import type { Gate } from './gate.ts';
import { liveLeases } from './lease-clients.ts';
import type { LoadTarget } from './load-target.ts';
import { useLock } from './lock-clients.ts';
import { recordedClient, type RecordedClient } from './recorded-client.ts';
import { runSlowWatcher } from './slow-watcher.ts';
import type { LoadSpec } from './spec.ts';
import { tryPermissions, type UserCall } from './user-clients.ts';
import type { LoadUser } from './users.ts';
import { openWatches, type WatchedMember } from './watch-clients.ts';
import { sleep } from '../lib/wait.ts';
import { messageOf } from '../lib/errors.ts';
import { openAdmin } from '../etcd/admin.ts';

/** A member with its etcd version, which decides what it supports. */
export interface VersionedTarget extends LoadTarget {
  readonly version: string;
}

/** What a load runs besides its mix. */
export interface BackgroundClients {
  /** Sets the members to use; pending operations on others finish. */
  moveTo(members: readonly VersionedTarget[]): void;
  /** Waits for pending operations, at most until their deadline. */
  stop(): Promise<void>;
}

/** Starts the load's leases, lock, watches, compaction and defragmentation. */
export function startBackgroundClients(options: {
  readonly members: readonly VersionedTarget[];
  readonly spec: LoadSpec;
  readonly seed: number;
  readonly nowMs: () => number;
  readonly sink: HistorySink;
  readonly gate?: Gate;
  readonly onDefragmented: (done: Defragmented) => void;
  /** Only with authentication. */
  readonly users?: { readonly all: readonly LoadUser[]; readonly onCall: (call: UserCall) => void };
}): BackgroundClients {
  const { members, spec, seed, nowMs, sink, gate, onDefragmented, users } = options;
  const { leases, lock, watches, slowWatcher, compaction, defrag, prefix, deadlineMs } = spec;
  const stopping = new AbortController();
  const { signal } = stopping;
  const connections = openConnections();
  const administration = openConnections(({ root }) => root);
  const ofUsers = (users?.all ?? []).map((user) => ({
    user,
    connections: openConnections(({ application }) => ({
      ...(application?.tls && { tls: application.tls }),
      ...(user.credentials && { credentials: user.credentials }),
    })),
    clients: [] as EtcdClient[],
  }));
  // Updated in place by `moveTo`, so that running loops use the new members.
  const clients: EtcdClient[] = [];
  const administrators: EtcdClient[] = [];
  const compacting: RecordedClient[] = [];
  const recorded: RecordedClient[] = [];
  const watched: WatchedMember[] = [];
  const recording = { nowMs, sink, deadlineMs, ...(gate === undefined ? {} : { gate }) };
  const moveTo = (targets: readonly VersionedTarget[]): void => {
    if (targets.length === 0) return;
    const places = connections.to(targets).map((client, index) => ({
      client,
      version: targets[index]?.version ?? '',
    }));
    clients.splice(0, Infinity, ...places.map(({ client }) => client));
    recorded.splice(0, Infinity, ...clients.map((client) => recordedClient(client, recording)));
    watched.splice(0, Infinity, ...places);
    administrators.splice(0, Infinity, ...administration.to(targets));
    for (const each of ofUsers) each.clients.splice(0, Infinity, ...each.connections.to(targets));
    compacting.splice(
      0,
      Infinity,
      ...administrators.map((client) => recordedClient(client, recording)),
    );
  };
  moveTo(members);

  const loops = [
    ...times(leases, (index, { maxTtlSeconds }) =>
      liveLeases(recorded, { index, maxTtlSeconds, prefix, seed, signal }),
    ),
    ...times(lock, (index) => useLock(clients, { ...recording, index, prefix, seed, signal })),
    ...times(watches, (index, { clients: count }) =>
      openWatches(watched, { index, clients: count, spec, seed, nowMs, sink, signal }),
    ),
  ];
  if (users !== undefined) {
    const { onCall } = users;
    loops.push(tryPermissions(ofUsers, { ...recording, seed, signal, onCall }));
  }
  if (slowWatcher !== false)
    loops.push(runSlowWatcher(clients, { ...slowWatcher, spec, nowMs, sink, signal }));
  if (compaction !== false)
    loops.push(compactRegularly(compacting, { ...compaction, prefix, signal }));
  if (defrag !== false) {
    const { everyMs } = defrag;
    loops.push(
      defragmentRegularly(administrators, { everyMs, nowMs, onDone: onDefragmented, signal }),
    );
  }
  return {
    moveTo,
    async stop() {
      stopping.abort();
      await Promise.all(loops);
      const opened = [connections, administration, ...ofUsers.map((each) => each.connections)];
      for (const each of opened) await each.close();
    },
  };
}

function times<T extends { readonly clients: number }>(
  part: T | false,
  start: (index: number, part: T) => Promise<void>,
): Promise<void>[] {
  if (part === false) return [];
  return Array.from({ length: part.clients }, (_, index) => start(index, part));
}

/**
 * Compacts regularly until `signal`, through each member in turn, and keeps the last `keepRevisions` or half of
 * all. Recorded like other operations.
 */
async function compactRegularly(
  clients: readonly RecordedClient[],
  {
    everyMs,
    keepRevisions,
    prefix,
    signal,
  }: Exclude<LoadSpec['compaction'], false> & {
    readonly prefix: string;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  for (let turn = 0; !signal.aborted; turn += 1) {
    await sleep(everyMs, signal);
    const client = clients[turn % clients.length];
    if (client === undefined || signal.aborted) return;
    const outcome = await client.perform({ kind: 'range', key: `${prefix}final` });
    if (outcome.status !== 'ok') continue;
    const last = outcome.result.revision;
    const revision = Math.floor(Math.max(last / 2, last - keepRevisions));
    if (revision > 0) await client.perform({ kind: 'compact', revision });
  }
}

/** Not part of the history, because it changes no key. */
export interface Defragmented {
  readonly member: string;
  readonly startedMs: number;
  readonly durationMs: number;
  /** The size of the database, which may have peaked since the last metrics. */
  readonly beforeBytes?: number;
  /** Set if it failed. */
  readonly error?: string;
}

/** Defragments regularly until `signal`, one member after the other. */
async function defragmentRegularly(
  clients: readonly EtcdClient[],
  options: {
    readonly everyMs: number;
    readonly nowMs: () => number;
    readonly onDone: (done: Defragmented) => void;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  const { everyMs, nowMs, onDone, signal } = options;
  for (let turn = 0; !signal.aborted; turn += 1) {
    await sleep(everyMs, signal);
    const client = clients[turn % clients.length];
    if (client === undefined || signal.aborted) return;
    const admin = openAdmin(client);
    const status = await admin.status(1000).catch(() => undefined);
    if (signal.aborted) return;
    const begun = {
      member: client.target.member,
      startedMs: nowMs(),
      ...(status && { beforeBytes: status.dbSizeBytes }),
    };
    const failure = await admin.defragment(deadlineMs).then(
      () => ({}),
      (error: unknown) => ({ error: messageOf(error) }),
    );
    onDone({ ...begun, durationMs: nowMs() - begun.startedMs, ...failure });
  }
}

const deadlineMs = 10_000;

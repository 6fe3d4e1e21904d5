import type { EtcdClient } from '../etcd/client.ts';
import { whyRejected } from '../facts/is-served.ts';
import { sleep } from '../lib/wait.ts';
import type { HistorySink } from '../record/history/history.ts';
import { type Operation, acknowledgedWrite } from '../record/history/operation.ts';
import { openConnections } from './connections.ts';
import type { Gate } from './gate.ts';
import { requestSource } from './requests.ts';
import type { LoadSpec } from './spec.ts';
import type { LoadTarget } from './load-target.ts';

/** Number of operations by outcome. */
export interface LoadCounts {
  readonly operations: number;
  readonly ok: number;
  readonly failed: number;
  readonly neverSent: number;
  readonly unknown: number;
  /** Unknown outcomes of operations that may have changed the keyspace. */
  readonly unknownWrites: number;
  /** Acknowledged operations that changed the keyspace. */
  readonly acknowledgedWrites: number;
}

export interface Load {
  /** The first request waits for this: etcd takes its time over passwords, which would look like a pause of writes. */
  readonly loggedIn: Promise<unknown>;
  counts(): LoadCounts;
  /** The first error with which the settings or permissions of the cluster rejected a request. */
  rejected(): string | undefined;
  /**
   * Sets the members to use: clients of other members move once their pending operation has finished.
   * An empty list changes nothing.
   */
  moveTo(members: readonly LoadTarget[]): void;
  /** Waits until a write that is sent from now on is acknowledged, at most for this time. */
  nextWrite(withinMs: number): Promise<void>;
  /** Waits for pending operations, at most until their deadline. */
  stop(): Promise<LoadCounts>;
}

/** Delay after a failure, to avoid a busy loop. */
const afterFailureMs = 50;
const pollMs = 10;
const loginWithinMs = 5000;

/**
 * Starts seeded clients, spread evenly over the members. Each has one request pending at a time, and all
 * together keep the rate. Process ids start at 0; after an `unknown` outcome a client gets a new one.
 */
export function startLoad(options: {
  readonly members: readonly LoadTarget[];
  readonly spec: LoadSpec;
  readonly seed: number;
  readonly nowMs: () => number;
  readonly sink: HistorySink;
  readonly gate?: Gate;
}): Load {
  const { members, spec, seed, nowMs, sink, gate } = options;
  const connections = openConnections();
  let places: EtcdClient[] = [];
  const moveTo = (targets: readonly LoadTarget[]): void => {
    const [first, ...others] = connections.to(targets);
    if (first) places = spread(spec.clients, [first, ...others], places);
  };
  moveTo(members);
  // If a login is refused, the first request tries again and says why.
  const loggedIn = Promise.all(
    [...new Set(places)].map(async ({ authorization }) => authorization?.headers(loginWithinMs)),
  );
  const stopping = new AbortController();
  const counts = {
    operations: 0,
    ok: 0,
    failed: 0,
    neverSent: 0,
    unknown: 0,
    unknownWrites: 0,
    acknowledgedWrites: 0,
  };
  let nextProcess = spec.clients;
  let lastWriteSentMs = -Infinity;
  let rejected: string | undefined;

  const run = async (index: number): Promise<void> => {
    const source = requestSource(spec, seed, index);
    const intervalMs = (1000 * spec.clients) / spec.ratePerSecond;
    let process = index;
    await loggedIn;
    // Staggered, so that the clients do not send at the same time.
    let dueMs = nowMs() + (intervalMs * index) / spec.clients;
    let retryMs = 0;
    while (true) {
      await until(Math.max(dueMs, retryMs), nowMs, stopping.signal);
      await gate?.passed(stopping.signal);
      const client = places[index];
      if (stopping.signal.aborted || client === undefined) return;
      const request = source.next();
      const invokedMs = nowMs();
      const outcome = await client.perform(request, { deadlineMs: spec.deadlineMs });
      const returnedMs = nowMs();
      const member = client.target.member;
      const operation = { client: process, member, invokedMs, returnedMs, request, outcome };
      sink.operation(operation);
      count(operation);
      source.learn(request, outcome);
      if (outcome.status === 'unknown') process = nextProcess++;
      dueMs = nextTurn(dueMs, intervalMs, operation);
      if (outcome.status !== 'ok') retryMs = returnedMs + afterFailureMs;
    }
  };
  const count = (operation: Operation): void => {
    counts.operations += 1;
    rejected ??= whyRejected(operation);
    counts[countNames[operation.outcome.status]] += 1;
    const { outcome, request, invokedMs } = operation;
    if (acknowledgedWrite(operation)) {
      counts.acknowledgedWrites += 1;
      lastWriteSentMs = Math.max(lastWriteSentMs, invokedMs);
    }
    if (outcome.status === 'unknown' && request.kind !== 'range') counts.unknownWrites += 1;
  };

  const loops = places.map((_, index) => run(index));
  let stopped: Promise<LoadCounts> | undefined;
  const stop = async (): Promise<LoadCounts> => {
    stopping.abort();
    await Promise.all(loops);
    await connections.close();
    return { ...counts };
  };
  return {
    loggedIn,
    counts: () => ({ ...counts }),
    rejected: () => rejected,
    moveTo,
    async nextWrite(withinMs) {
      const sinceMs = nowMs();
      const isWaiting = (): boolean =>
        lastWriteSentMs < sinceMs && nowMs() < sinceMs + withinMs && !stopping.signal.aborted;
      while (isWaiting()) await sleep(pollMs, stopping.signal);
    },
    stop: () => (stopped ??= stop()),
  };
}

const countNames = {
  ok: 'ok',
  failed: 'failed',
  'never-sent': 'neverSent',
  unknown: 'unknown',
} as const;

/** Turns that were missed are not made up for. A client keeps its rhythm, or all would send in bursts after an outage. */
export function nextTurn(
  dueMs: number,
  intervalMs: number,
  { invokedMs, returnedMs }: Pick<Operation, 'invokedMs' | 'returnedMs'>,
): number {
  const turnAt = (atMs: number): number => Math.floor((atMs - dueMs) / intervalMs);
  return dueMs + intervalMs * Math.max(1, turnAt(invokedMs) + 1, turnAt(returnedMs));
}

async function until(dueMs: number, nowMs: () => number, signal: AbortSignal): Promise<void> {
  const leftMs = dueMs - nowMs();
  if (leftMs <= 0) return;
  await sleep(leftMs, signal); // stopping ends the wait
}

/**
 * Spreads the clients evenly over `targets`. A client keeps its current target if that is still there and
 * not overloaded.
 */
export function spread<T>(
  clients: number,
  targets: readonly [T, ...T[]],
  current: readonly T[] = [],
): T[] {
  const counts = new Map<T, number>(targets.map((target) => [target, 0]));
  const add = (target: T, amount: number): void =>
    void counts.set(target, (counts.get(target) ?? 0) + amount);
  const fewest = (): T => targets.reduce((a, b) => (countOf(b) < countOf(a) ? b : a));
  const most = (): T => targets.reduce((a, b) => (countOf(b) > countOf(a) ? b : a));
  const countOf = (target: T): number => counts.get(target) ?? 0;

  const places = Array.from({ length: clients }, (_, client) => current[client]);
  for (const place of places) if (place !== undefined && counts.has(place)) add(place, 1);
  const spreadOut = places.map((place) => {
    if (place !== undefined && counts.has(place)) return place;
    const target = fewest();
    add(target, 1);
    return target;
  });
  while (countOf(most()) - countOf(fewest()) > 1) {
    const [from, to] = [most(), fewest()];
    spreadOut[spreadOut.lastIndexOf(from)] = to;
    add(from, -1);
    add(to, 1);
  }
  return spreadOut;
}

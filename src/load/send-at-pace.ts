import { cpus } from 'node:os';
import { setImmediate as handleAnswers, setTimeout as pause } from 'node:timers/promises';
import { isServed, whyRejected } from '../facts/is-served.ts';
import { bytesIn } from '../record/history/bytes-in.ts';
import { notAllowed } from './not-allowed.ts';
import type { RecordedClient } from './recorded-client.ts';
import type { RequestSource } from './requests.ts';

/** What happened to requests that were sent at a fixed pace. */
export interface Pace {
  readonly sent: number;
  readonly answered: number;
  /** Size of the keys and values that acknowledged requests wrote. */
  readonly putBytes: number;
  /** From the moment at which a request was due. Infinity if more than 1% had no answer. */
  readonly p99Ms: number;
  /** How late drill sent them, as 99th percentile. */
  readonly lateMs: number;
  /** Share of this machine's processor time that was used. */
  readonly busy: number;
}

/** More than a cluster can answer in any useful time. */
const mostPending = 10_000;

/**
 * Sends requests on a fixed schedule, to all clients in turn, without waiting for answers: otherwise a stall would pause
 * the load and go unmeasured. Resolves when all are answered or timed out. Throws (inconclusive) if the cluster's
 * settings reject a request.
 */
export async function sendAtPace(options: {
  readonly clients: readonly RecordedClient[];
  /** A source sends one request at a time, because the next one builds on its answer. */
  readonly newSource: () => RequestSource;
  readonly perSecond: number;
  readonly forMs: number;
  readonly nowMs: () => number;
}): Promise<Pace> {
  const { clients, newSource, perSecond, forMs, nowMs } = options;
  const total = Math.max(1, Math.round((perSecond * forMs) / 1000));
  const took: number[] = [];
  const late: number[] = [];
  const all = new Set<Promise<void>>();
  const idle: RequestSource[] = [];
  let answered = 0;
  let putBytes = 0;
  let rejected: string | undefined;
  const send = async (client: RecordedClient, dueMs: number): Promise<void> => {
    late.push(nowMs() - dueMs);
    const source = idle.pop() ?? newSource();
    const request = source.next();
    const outcome = await client.perform(request);
    source.learn(request, outcome);
    idle.push(source);
    rejected ??= whyRejected({ outcome });
    took.push(isServed(outcome) ? nowMs() - dueMs : Infinity);
    if (isServed(outcome)) answered += 1;
    if (outcome.status === 'ok') putBytes += bytesIn(request, outcome.result);
  };
  const before = processorTimes();
  const startMs = nowMs();
  while (late.length < total && all.size < mostPending) {
    const dueMs = startMs + (1000 * late.length) / perSecond;
    const client = clients[late.length % clients.length];
    if (client === undefined) break;
    if (nowMs() < dueMs) {
      await pause(1);
      continue;
    }
    const sending = send(client, dueMs).finally(() => all.delete(sending));
    all.add(sending);
    // Answers that wait for drill would look late. If it cannot keep up, its requests are late instead.
    await handleAnswers();
  }
  const busy = shareSince(before);
  await Promise.all(all);
  if (rejected !== undefined) throw notAllowed(rejected);
  return {
    sent: late.length,
    answered,
    putBytes,
    // What was not sent in time was not answered in time either.
    p99Ms: late.length < total ? Infinity : mostOf(took),
    lateMs: mostOf(late),
    busy,
  };
}

/** 99 of 100 values are not larger. */
const mostOf = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.ceil(0.99 * values.length) - 1] ?? 0;

/** The share of this machine's processor time that is used within `forMs`. */
export async function processorShare(forMs: number): Promise<number> {
  const before = processorTimes();
  await pause(forMs);
  return shareSince(before);
}

function shareSince(before: ReturnType<typeof processorTimes>): number {
  const after = processorTimes();
  return Math.min(1, (after.usedMs - before.usedMs) / Math.max(1, after.allMs - before.allMs));
}

/** By the clock: Linux counts the time that a processor waits for a disk neither as used nor as idle. */
function processorTimes(): { readonly usedMs: number; readonly allMs: number } {
  const times = cpus().map(({ times: each }) => each);
  const usedMs = times.reduce((sum, { user, nice, sys, irq }) => sum + user + nice + sys + irq, 0);
  return { usedMs, allMs: times.length * performance.now() };
}

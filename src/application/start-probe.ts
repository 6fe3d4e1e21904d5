import { setTimeout as pause } from 'node:timers/promises';
import { probeOutages } from '../facts/probe-outages.ts';
import { sleep } from '../lib/wait.ts';
import {
  type ProbeAnswer,
  type KeyWrite,
  type ProbeLog,
  type probeObservations,
  type ReadBack,
  succeeded,
} from '../record/probes.ts';
import type { Probe } from './application.ts';
import { attempt } from './attempt.ts';
import type { ProbeTarget } from './place.ts';
import { nextValue, valuesIn } from './values.ts';
import { keepWriting, type KeyContext } from './write-key.ts';

export interface ProbeContext extends KeyContext {
  readonly nowMs: () => number;
  /** Gets every entry of the log as it is made. */
  readonly record: (name: keyof typeof probeObservations, entry: { readonly t: number }) => void;
}

/** A probe that asks all its places until it is disposed. */
export interface RunningProbe extends AsyncDisposable {
  readonly probe: Probe;
  /** Empty before `beginLog`. */
  readonly log: ProbeLog;
  /** Why the application is not ready for a fault; undefined if it is. */
  whyNotReady(): string | undefined;
  /** What comes before is the start of the application, and no outage. */
  beginLog(): void;
  /** Whether it has succeeded since this time, and is not down. */
  isUpSince(sinceMs: number): boolean;
  /** The place of its last success. */
  holder(): string | undefined;
  /** Ends the attempts, and leaves out those that are under way. */
  stop(): void;
  /** Runs `readBack` at the place of the last success, and logs which values are missing. */
  readBack(signal: AbortSignal): Promise<void>;
}

/** The output may have every value of a long run. */
const readsWithinMs = 30_000;

export async function startProbe(
  probe: Probe,
  places: readonly ProbeTarget[],
  context: ProbeContext,
): Promise<RunningProbe> {
  const { name, everyMs, timeoutMs, method, readBack, shows } = probe;
  const { nowMs, record, gate } = context;
  const answers: ProbeAnswer[] = [];
  const keyWrites: KeyWrite[] = [];
  const readBacks: ReadBack[] = [];
  const log = { name, everyMs, answers, keyWrites, readBacks };
  const stopping = new AbortController();
  const { signal } = stopping;
  /** The last answer of each place. */
  const latest = new Map<ProbeTarget, ProbeAnswer>();
  /** The quickest success of each place. */
  const tookMs = new Map<ProbeTarget, number>();
  let holder: ProbeTarget | undefined;
  let isLogging = false;

  const onWritten = (value: number): void => {
    if (!isLogging || signal.aborted) return;
    const write = { probe: name, value, t: nowMs() };
    keyWrites.push(write);
    record('probe-key', write);
  };
  const writer = shows && (await keepWriting(shows.key, everyMs, context, onWritten));

  const askOnce = async (place: ProbeTarget): Promise<void> => {
    const [startMs, value] = [nowMs(), nextValue()];
    const question = { request: place.request, method, value, timeoutMs, signal };
    const { error, output } = await attempt(place, question);
    if (signal.aborted) return;
    const showed = writer?.newestIn(output);
    const result =
      error === undefined
        ? { ...(readBack !== undefined && { wrote: value }), ...(showed && { showed }) }
        : { error };
    const answer = { probe: name, place: place.name, startMs, ...result, t: nowMs() };
    latest.set(place, answer);
    if (error === undefined) {
      holder = place;
      tookMs.set(place, Math.min(answer.t - startMs, tookMs.get(place) ?? Infinity));
    }
    if (!isLogging) return;
    answers.push(answer);
    record('probe-answer', answer);
  };

  const keepAsking = async (place: ProbeTarget): Promise<void> => {
    while (!signal.aborted) {
      // Commands on this machine may write to etcd, and nothing else keeps them out.
      if (place.canOverlap && probe.kind === 'command') await gate.passed(signal);
      // Waiting for an attempt that hangs would hide the end of an outage.
      const hangsMs = 2 * (tookMs.get(place) ?? timeoutMs);
      const overdue = place.canOverlap ? [pause(hangsMs, undefined, { ref: false })] : [];
      await Promise.all([sleep(everyMs, signal), Promise.race([askOnce(place), ...overdue])]);
    }
  };
  for (const place of places) void keepAsking(place);

  return {
    probe,
    log,
    whyNotReady: () => whyNotReady(probe, [...latest.values()]),
    beginLog: () => void (isLogging = true),
    isUpSince: (sinceMs) =>
      (answers.findLast(succeeded)?.startMs ?? -Infinity) >= sinceMs &&
      probeOutages(log).at(-1)?.isOpen !== true,
    holder: () => holder?.name,
    stop: () => stopping.abort(),
    async readBack(aborted) {
      if (readBack === undefined || holder === undefined) return;
      const startMs = nowMs();
      const written = answers.flatMap(({ wrote }) => wrote ?? []);
      const question = { request: readBack, method: 'GET', value: 0, timeoutMs: readsWithinMs };
      const { error, output } = await attempt(holder, { ...question, signal: aborted });
      const found = new Set(valuesIn(output));
      const missing = error === undefined ? written.filter((value) => !found.has(value)) : [];
      const read = { probe: name, startMs, missing, ...(error && { error }), t: nowMs() };
      readBacks.push(read);
      record('probe-read-back', read);
    },
    async [Symbol.asyncDispose]() {
      stopping.abort();
      await writer?.[Symbol.asyncDispose]();
    },
  };
}

function whyNotReady({ shows }: Probe, latest: readonly ProbeAnswer[]): string | undefined {
  const successes = latest.filter(succeeded);
  if (successes.length === 0) return latest[0]?.error ?? 'no attempt has ended';
  const behind = shows && successes.find(({ showed }) => showed === undefined);
  return behind ? `${behind.place} shows no value that drill wrote to its key` : undefined;
}

import type { Probe } from '../application/application.ts';
import { readApplication } from '../application/read-application.ts';
import type { RunningProbe } from '../application/start-probe.ts';
import { startProbes } from '../application/start-probes.ts';
import { watchOwnStalls } from '../cluster/stalls.ts';
import { type EtcdTarget, openClient } from '../etcd/client.ts';
import type { Span } from '../facts/span.ts';
import { durationMs } from '../lib/duration.ts';
import { DrillError } from '../lib/errors.ts';
import { sleep } from '../lib/wait.ts';
import { openGate } from '../load/gate.ts';
import { judgeProbe } from './judge-probe.ts';
import { type Condition, defaultMaxGap, type Plan } from './plan.ts';
import { noData, type Reading } from './reading.ts';

/** The probes that the conditions of a plan name, which ask all day. */
export interface DayProbes extends AsyncDisposable {
  read(condition: Condition, fromMs: number): Reading;
  /** A probe that has not succeeded since this time, or whose writes have not been read back since. */
  awaited(sinceMs: number): string | undefined;
}

const readBackEveryMs = 5000;

/** Resolves once every probe succeeds, and throws if one does not. Undefined if no condition names a probe. */
export async function startDayProbes(
  { application: file, hypothesis, stopConditions }: Plan,
  targets: readonly EtcdTarget[],
  nowMs: () => number,
  signal: AbortSignal,
): Promise<DayProbes | undefined> {
  const named = new Set([...hypothesis, ...stopConditions].flatMap(({ probe }) => probe ?? []));
  if (file === undefined || named.size === 0) return undefined;
  const application = readApplication(file);
  await using starting = new AsyncDisposableStack();
  const clients = targets.map((target) => starting.use(openClient(target)));
  const stalls: Span[] = [];
  starting.use(
    watchOwnStalls(nowMs, (t, lastedMs) => stalls.push({ startMs: t - lastedMs, endMs: t })),
  );
  const endpoints = targets.map(({ address, tls }) => `${tls ? 'https' : 'http'}://${address}`);
  const asked = {
    ...application,
    probes: application.probes.filter(({ name }) => named.has(name)),
  };
  const probes = starting.use(
    await startProbes(asked, {
      containers: [],
      variables: { DRILL_ENDPOINTS: endpoints.join(',') },
      clients: () => clients,
      isShared: true,
      gate: openGate(),
      nowMs,
      record: () => undefined,
    }),
  );
  await probes.ready(signal).catch((error: unknown) => {
    throw signal.aborted ? new DrillError(String(signal.reason)) : error;
  });
  const ended = starting.adopt(new AbortController(), (controller) => controller.abort());
  for (const running of probes.all) void keepReadingBack(running, ended.signal);
  const started = starting.move();
  return {
    read({ probe: name, maxGap }, fromMs) {
      const running = probes.all.find(({ probe }) => probe.name === name);
      if (running === undefined) return noData('there is no such probe');
      const maxGapMs = maxGap === undefined ? limitOf(running.probe) : durationMs(maxGap);
      return judgeProbe(running.log, { ...running.probe, maxGapMs }, fromMs, stalls);
    },
    awaited: (sinceMs) => probes.all.find((running) => !isSettled(running, sinceMs))?.probe.name,
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

/** A condition that expects nothing could never break. */
const limitOf = ({ maxGapMs, atMostOne, readBack, shows }: Probe): number =>
  maxGapMs ?? (atMostOne || readBack || shows ? Infinity : durationMs(defaultMaxGap));

async function keepReadingBack(running: RunningProbe, end: AbortSignal): Promise<void> {
  while (running.probe.readBack !== undefined && !end.aborted) {
    await running.readBack(end);
    await sleep(readBackEveryMs, end);
  }
}

const isSettled = (running: RunningProbe, sinceMs: number): boolean =>
  running.isUpSince(sinceMs) &&
  (running.probe.readBack === undefined ||
    running.log.readBacks.some(({ startMs, error }) => startMs >= sinceMs && error === undefined));

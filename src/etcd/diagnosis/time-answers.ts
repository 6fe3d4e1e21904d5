import { setTimeout as pause } from 'node:timers/promises';
import { call, type CallEnd } from '../call.ts';
import { type EtcdTarget, openClient } from '../client.ts';
import { frame } from '../frames.ts';
import { outageMs } from './compare-members.ts';
import type { MemberState } from './state.ts';
import { needsLogin } from '../error.ts';

const askEveryMs = 250;
/** `Status` would wait for the disk: it reads the database. */
const fromMemory = '/grpc.health.v1.Health/Check';
/** One probe without an answer must show an outage, because the watch may end with it. */
const deadlineMs = outageMs + 1000;
/** With this metadata, a member refuses at once while it has no leader. */
const options = { deadlineMs, metadata: ['hasleader', 'true'] };

export interface Probe {
  readonly askedMs: number;
  readonly endedMs: number;
  /** When it was asked and when it ended, by `awakeClock`. */
  readonly awakeMs: readonly [asked: number, ended: number];
  /** `hung`: no answer on an open connection. `silent`: no new connection, and no refusal either. */
  readonly outcome: 'answered' | 'leaderless' | 'hung' | 'silent' | 'closed' | 'lost';
}

/** A clock that stops while drill's own machine is busy or asleep. */
export function awakeClock() {
  let [awakeMs, tickedMs] = [0, performance.now()];
  const read = (): number => awakeMs + Math.min(2 * askEveryMs, performance.now() - tickedMs);
  const ticker = setInterval(() => ([awakeMs, tickedMs] = [read(), performance.now()]), askEveryMs);
  return { read, [Symbol.dispose]: () => clearInterval(ticker) };
}

/** A CPU limit stops a member in cycles of 100 ms. At a fixed pace, drill would always ask at the same point in them. */
const untilNext = (endMs: number): Promise<void> =>
  pause(Math.min(askEveryMs + 100 * (Math.random() - 0.5), Math.max(0, endMs - performance.now())));

/** A member that went down shortly before the end gets this long to return, so that its restart is counted. */
const returnsWithinMs = 8000;

/**
 * Asks what a member answers from memory, until `endMs` and then while any member is `awaited`: another one may go down
 * before that is back.
 */
export async function timeAnswers(
  target: EtcdTarget,
  endMs: number,
  awaited = new Set<EtcdTarget>(),
): Promise<Probe[]> {
  await using client = openClient(target);
  const nothing = frame(Buffer.alloc(0));
  const probes: Probe[] = [];
  using awake = awakeClock();
  let answeredMs = -Infinity;
  while (performance.now() < endMs || awaited.size > 0) {
    const [askedMs, before] = [performance.now(), awake.read()];
    const outcome = outcomeOf(await call(client.connection, fromMemory, nothing, options));
    const endedMs = performance.now();
    probes.push({ askedMs, endedMs, awakeMs: [before, awake.read()], outcome });
    if (outcome === 'answered' || outcome === 'leaderless') answeredMs = Math.min(endedMs, endMs);
    const isDown = outcome === 'closed' || outcome === 'lost';
    if (isDown && endedMs < answeredMs + returnsWithinMs) awaited.add(target);
    else awaited.delete(target);
    await untilNext(awaited.size > 0 ? Infinity : endMs);
  }
  return probes;
}

export interface TimedRead {
  readonly ms: number;
  readonly isAnswered: boolean;
}

/** Times reads until `endMs`. Each waits for the leader and a majority, like those of clients. */
export async function timeQuorumReads(target: EtcdTarget, endMs: number): Promise<TimedRead[]> {
  await using client = openClient(target);
  const reads: TimedRead[] = [];
  using awake = awakeClock();
  while (performance.now() < endMs) {
    const askedMs = awake.read();
    const read = await client.perform({ kind: 'range', key: 'health' }, { deadlineMs: outageMs });
    // etcd asks the leader before it looks at permissions.
    const isAnswered = read.status === 'ok' || needsLogin(read.error.message);
    reads.push({ ms: awake.read() - askedMs, isAnswered });
    await untilNext(endMs);
  }
  return reads;
}

function outcomeOf(end: CallEnd): Probe['outcome'] {
  if (end.kind === 'answer') return 'answered';
  const { kind, message } = end.failure;
  if (kind === 'status') return message.includes('no leader') ? 'leaderless' : 'answered';
  if (kind === 'deadline') return 'hung';
  if (message.startsWith('no connection within')) return 'silent';
  // A proxy, such as that of Docker for a published port, accepts the connection and closes it.
  return kind === 'never-sent' && /ECONNRE|EPIPE|closed before|disconnected before/.test(message)
    ? 'closed'
    : 'lost';
}

/** Extends a wait at the start of the watch back to `sinceMs`, when drill looked for the member in vain. */
export function withEarlierWait(probes: readonly Probe[], sinceMs = Infinity): readonly Probe[] {
  const [first, ...later] = probes;
  if (!first || sinceMs > first.askedMs || first.endedMs - first.askedMs < askEveryMs)
    return probes;
  const [asked, ended] = first.awakeMs;
  return [
    { ...first, askedMs: sinceMs, awakeMs: [asked - first.askedMs + sinceMs, ended] },
    ...later,
  ];
}

/** For how long a member did not serve, and why. */
export function outagesIn(probes: readonly Probe[]) {
  const silences = runsOf(probes, ['hung', 'silent']);
  const downs = runsOf(probes, ['hung', 'silent', 'closed', 'lost']);
  const leaderless = runsOf(probes, ['leaderless']);
  // Slow answers, except those that end an outage: its span already includes them.
  const late = probes.filter(
    (one) =>
      ['answered', 'leaderless'].includes(one.outcome) &&
      one.endedMs - one.askedMs >= 1000 &&
      !downs.some(({ next }) => next === one),
  );
  const refused = downs.filter(({ wasClosed, next }) => wasClosed && next);
  const longest = (runs: readonly Run[]): number =>
    Math.max(0, ...runs.map(({ first, last }) => Math.round(last.awakeMs[1] - first.awakeMs[0])));
  // It waited for the answer that follows a silence, too.
  const waits = (runs: readonly Run[]): number =>
    longest(runs.map((run) => ({ ...run, last: run.next ?? run.last })));
  return {
    silentMs: Math.max(waits(silences), longest(probes.map((one) => ({ first: one, last: one })))),
    unreachedMs: longest(downs),
    hungMs: waits(silences.filter(({ first }) => first.outcome === 'hung' || first === probes[0])),
    leaderlessMs: longest(leaderless),
    allLeaderlessMs: leaderless.reduce((ms, run) => ms + longest([run]), 0),
    starts: refused.length,
    refusedMs: refused.map(spanOf),
    downMs: downs.map(spanOf),
    absentMs: [...downs, ...late.map((one) => ({ first: one, last: one }))].map(spanOf),
  } satisfies Partial<MemberState>;
}

const spanOf = ({ first, last, next = last }: Run): [number, number] => [
  Math.round(first.askedMs),
  Math.round(next.endedMs),
];

interface Run {
  readonly first: Probe;
  last: Probe;
  next?: Probe;
  wasClosed?: boolean;
}

/** Probes in a row with one of these outcomes. */
function runsOf(probes: readonly Probe[], outcomes: readonly Probe['outcome'][]): Run[] {
  const runs: Run[] = [];
  for (const probe of probes) {
    const open = runs.find(({ next }) => next === undefined);
    const wasClosed = probe.outcome === 'closed';
    if (!outcomes.includes(probe.outcome)) {
      if (open) open.next = probe;
    } else if (open) [open.last, open.wasClosed] = [probe, open.wasClosed === true || wasClosed];
    else runs.push({ first: probe, last: probe, wasClosed });
  }
  return runs;
}

import { setTimeout as pause } from 'node:timers/promises';
import { call, type CallEnd } from '../etcd/call.ts';
import { type EtcdTarget, openClient } from '../etcd/client.ts';
import { needsLogin } from '../etcd/error.ts';
import { frame } from '../etcd/frames.ts';
import { outageMs } from './outages.ts';
import type { Probe } from './state.ts';

const askEveryMs = 250;
/** `Status` would wait for the disk: it reads the database. */
const fromMemory = '/grpc.health.v1.Health/Check';
/** One probe without an answer must show an outage, because the watch may end with it. */
const deadlineMs = outageMs + 1000;
/** With this metadata, a member refuses at once while it has no leader. */
const options = { deadlineMs, metadata: ['hasleader', 'true'] };

export interface AwakeClock extends Disposable {
  read(): number;
}

/** A clock that stops while drill's own machine is busy or asleep. */
export function awakeClock(): AwakeClock {
  let [awakeMs, tickedMs] = [0, performance.now()];
  const read = (): number => awakeMs + Math.min(2 * askEveryMs, performance.now() - tickedMs);
  const ticker = setInterval(() => ([awakeMs, tickedMs] = [read(), performance.now()]), askEveryMs);
  return { read, [Symbol.dispose]: () => clearInterval(ticker) };
}

/** Asks what a member answers from memory, until `endMs` by `performance.now()`. */
export async function probeUntil(
  target: EtcdTarget,
  endMs: number,
  clock: AwakeClock,
): Promise<Probe[]> {
  await using client = openClient(target);
  const nothing = frame(Buffer.alloc(0));
  const probes: Probe[] = [];
  while (performance.now() < endMs) {
    const atMs = clock.read();
    const outcome = outcomeOf(await call(client.connection, fromMemory, nothing, options));
    probes.push({ atMs: Math.round(atMs), ms: Number((clock.read() - atMs).toFixed(2)), outcome });
    await untilNext(endMs);
  }
  return probes;
}

function outcomeOf(end: CallEnd): Probe['outcome'] {
  if (end.kind === 'answer') return 'answered';
  const { kind, message, unsent } = end.failure;
  if (kind === 'status') return message.includes('no leader') ? 'leaderless' : 'answered';
  if (kind === 'deadline') return 'hung';
  if (unsent === 'silent') return 'silent';
  // A proxy, such as that of Docker for a published port, accepts the connection and closes it.
  return unsent === 'closed' ? 'refused' : 'lost';
}

export interface TimedRead {
  readonly ms: number;
  readonly isAnswered: boolean;
}

/** Times reads until `endMs`. Each waits for the leader and a majority, like those of clients. */
export async function timeQuorumReads(
  target: EtcdTarget,
  endMs: number,
  clock: AwakeClock,
): Promise<TimedRead[]> {
  await using client = openClient(target);
  const reads: TimedRead[] = [];
  while (performance.now() < endMs) {
    const askedMs = clock.read();
    const read = await client.perform({ kind: 'range', key: 'health' }, { deadlineMs: outageMs });
    // etcd asks the leader before it looks at permissions.
    const isAnswered = read.status === 'ok' || needsLogin(read.error.message);
    reads.push({ ms: clock.read() - askedMs, isAnswered });
    await untilNext(endMs);
  }
  return reads;
}

/** A CPU limit stops a member in cycles of 100 ms. At a fixed pace, drill would always ask at the same point in them. */
const untilNext = (endMs: number): Promise<void> =>
  pause(Math.min(askEveryMs + 100 * (Math.random() - 0.5), Math.max(0, endMs - performance.now())));

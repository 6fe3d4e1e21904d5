import { readFileSync } from 'node:fs';
import type { FaultTarget } from '../../cluster/fault.ts';
import { upperMedian } from '../../lib/upper-median.ts';

/** How a link is measured. The peer's kernel answers pings, whether etcd runs or not. */
export interface PingPlan {
  readonly count: number;
  readonly spacingMs: number;
  readonly payloadBytes: number;
  /** How long to wait for answers after the last ping. */
  readonly waitMs: number;
}

/** The pings sent over one link, and their answers. */
export interface Pings {
  readonly sent: number;
  /** Pings with at least one answer. */
  readonly answered: number;
  readonly duplicates: number;
  /** Pings that were answered after a later one. */
  readonly overtaken: number;
  /** Round trips, shortest first. */
  readonly rttsMs: readonly number[];
  /** From the first ping to the last answer. */
  readonly tookMs: number;
}

const program = readFileSync(new URL('./ping.pl', import.meta.url), 'utf8');

/** Starting a program takes a while on a busy machine. */
const startsWithinMs = 10_000;

/** Pings every address from a member, all at the same time. */
export async function ping(
  from: FaultTarget,
  addresses: readonly string[],
  { count, spacingMs, payloadBytes, waitMs }: PingPlan,
): Promise<ReadonlyMap<string, Pings>> {
  const words = [count, spacingMs, payloadBytes, waitMs, ...addresses].join(' ');
  const printed = await from.session.must(
    `perl - ${words} <<'PING'\n${program}\nPING`,
    count * spacingMs + waitMs + startsWithinMs,
  );
  return new Map(printed.trim().split('\n').map(parsePings));
}

/** `10.0.0.2 3 0:100:250 1:5100:5260`: address, pings sent, then sequence, sent at, answered at. */
export function parsePings(line: string): [address: string, Pings] {
  const [address = '', sent = '0', ...printed] = line.split(' ');
  const answers = printed.map((answer) => answer.split(':').map(Number));
  const first = new Map<number, number>();
  let latest = -1;
  let overtaken = 0;
  for (const [sequence = 0, sentUs = 0, answeredUs = 0] of answers) {
    if (first.has(sequence)) continue;
    first.set(sequence, (answeredUs - sentUs) / 1000);
    if (sequence < latest) overtaken += 1;
    latest = Math.max(latest, sequence);
  }
  const lastUs = Math.max(...answers.map(([, , answeredUs = 0]) => answeredUs));
  const firstUs = Math.min(...answers.map(([, sentUs = 0]) => sentUs));
  return [
    address,
    {
      sent: Number(sent),
      answered: first.size,
      duplicates: answers.length - first.size,
      overtaken,
      rttsMs: [...first.values()].toSorted((a, b) => a - b),
      tookMs: answers.length === 0 ? 0 : (lastUs - firstUs) / 1000,
    },
  ];
}

/** Undefined if no ping was answered. */
export const medianRttMs = ({ rttsMs }: Pings): number | undefined => upperMedian(rttsMs);

/** Enough pings to see a fault that affects `percent` of the packets. */
export const pingsFor = (percent: number): PingPlan => ({
  count: Math.min(200, Math.max(20, Math.ceil(400 / percent))),
  spacingMs: 2,
  payloadBytes: 56,
  waitMs: 300,
});

import { formatDuration } from '../../lib/duration.ts';
import { DrillError } from '../../lib/errors.ts';
import { choice, duration } from '../../lib/parameters.ts';
import { defineFault, along } from '../define-fault.ts';
import { passAll } from './packet-queue.ts';
import { type PingPlan, type Pings, medianRttMs } from './ping.ts';
import { linksTowards, shapeTraffic } from './shape-traffic.ts';
import type { Shape } from './shape.ts';

interface Delay {
  /** One way, so the round trip grows by the same time. */
  readonly delayMs: number;
  /** The limit of a uniform distribution, or the standard deviation of any other. */
  readonly jitterMs: number;
  readonly distribution: 'uniform' | 'normal' | 'pareto' | 'paretonormal';
}

/** A longer delay would block the member's shell while its links are measured. */
export const delayRangeMs = { min: 1, max: 2000 };

export const delay = defineFault({
  name: 'delay',
  summary: 'Delay packets from the targets to their peers.',
  undo: 'leased',
  needs: 'a container with NET_ADMIN; netem or NFQUEUE in the kernel',
  external: ['address', 'network', 'perl', 'tc'],
  on: 'links',
  parameters: {
    delay: duration('50ms', 'delay of each packet, one way', delayRangeMs),
    jitter: duration('0ms', 'random variation of the delay'),
    distribution: choice(
      ['uniform', 'normal', 'pareto', 'paretonormal'],
      'uniform',
      'distribution of the jitter; the last two need netem',
    ),
  },
  create(targets, towards, { delay: delayMs, jitter: jitterMs, distribution }) {
    if (jitterMs > delayMs)
      throw new DrillError(
        `A jitter of ${jitterMs} ms is out of range: use 0 ms to the delay of ${delayMs} ms.`,
      );
    const links = linksTowards(targets, towards);
    const jitter = jitterMs === 0 ? '' : ` ± ${formatDuration(jitterMs)}`;
    return {
      title: `Delay packets ${along(links)} by ${formatDuration(delayMs)}${jitter}`,
      effect: `packets ${along(links)} were delayed by ${formatDuration(delayMs)}${jitter}`,
      atTimes: { delays: links.map(({ from, to }) => ({ from: from.name, to: to.name, delayMs })) },
      ...shapeTraffic(
        links,
        () => delayShape({ delayMs, jitterMs, distribution }),
        pingsForRtt(delayMs + 3 * jitterMs),
      ),
    };
  },
});

/** Enough time for pings with this round trip. */
export const pingsForRtt = (longestRttMs: number): PingPlan => ({
  count: 10,
  spacingMs: 5,
  payloadBytes: 56,
  waitMs: 300 + 2 * longestRttMs,
});

/** `riseMs` is how much the round trip grows: twice the delay if both directions are delayed. */
export function delayShape({ delayMs, jitterMs, distribution }: Delay, riseMs = delayMs): Shape {
  const jitter = jitterMs === 0 ? '' : ` ${jitterMs}ms distribution ${distribution}`;
  return {
    // By default netem drops packets if more than 1000 wait.
    qdisc: `netem limit 65536 delay ${delayMs}ms${jitter.replace(' distribution uniform', '')}`,
    ...(distribution === 'uniform' || distribution === 'normal'
      ? { queue: { ...passAll, delayMs, jitterMs, distribution } }
      : {}),
    evidence: (now, before) => longerRtt(now, before, riseMs),
  };
}

/** Half of the expected rise is more than the usual variation on a busy machine. */
function longerRtt(now: Pings, before: Pings, riseMs: number): string | undefined {
  const [rttMs, beforeMs] = [medianRttMs(now), medianRttMs(before)];
  if (rttMs === undefined || beforeMs === undefined || rttMs - beforeMs < riseMs / 2)
    return undefined;
  return `round trip ${rttMs.toFixed(1)} ms (before: ${beforeMs.toFixed(1)} ms)`;
}

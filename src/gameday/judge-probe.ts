import type { Probe } from '../application/application.ts';
import { overlapsOf } from '../facts/probe-holders.ts';
import { probeLags } from '../facts/probe-lags.ts';
import { probeOutages } from '../facts/probe-outages.ts';
import { lengthOf, longestOf, overlapMs, type Span } from '../facts/span.ts';
import { amount, duration } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import { type ProbeLog, succeeded } from '../record/probes.ts';
import { noData, type Reading } from './reading.ts';

export type Expected = Pick<Probe, 'maxGapMs' | 'atMostOne' | 'shows' | 'timeoutMs'>;

/** What the expectations of a probe say since `fromMs`. While this machine `stalls`, every application seems late. */
export function judgeProbe(
  whole: ProbeLog,
  expected: Expected,
  fromMs: number,
  stalls: readonly Span[],
): Reading {
  const { maxGapMs = Infinity, atMostOne, shows } = expected;
  const log = recentPart(whole, expected, fromMs);
  // A span shows only once the attempt that ends it has ended.
  const sinceMs = fromMs - expected.timeoutMs - whole.everyMs;
  const outage = longestOf(probeOutages(log).filter(({ endMs }) => endMs >= fromMs));
  const lag = longestOf(probeLags(log).filter(({ endMs }) => endMs >= sinceMs));
  const both = atMostOne
    ? overlapsOf(log.answers).find(({ endMs }) => endMs >= sinceMs)
    : undefined;
  const late = (
    span: Span,
    limitMs: number,
    value: string,
    isOver = false,
  ): Reading | undefined => {
    if (lengthOf(span) <= limitMs) return undefined;
    const stalledMs = stalls.reduce((sum, stall) => sum + overlapMs(span, stall), 0);
    if (lengthOf(span) - stalledMs <= limitMs)
      return noData(`${value}, and this machine stalled for ${duration(stalledMs)} of it`);
    const over = { fromMs: span.startMs + limitMs, toMs: span.endMs };
    return { state: 'broken', value, pausedMs: lengthOf(span), ...(isOver && { over }) };
  };
  const down = outage ? `down for ${duration(lengthOf(outage))}` : 'up';
  const readings: (Reading | undefined)[] = [
    both && { state: 'broken', value: `on ${listed(both.places.toSorted())} at once` },
    lostWrites(whole),
    outage && late(outage, maxGapMs, down, !outage.isOpen),
    lag && shows && late(lag, shows.withinMs, `${duration(lengthOf(lag))} behind etcd`),
  ];
  const worst = (state: Reading['state']) => readings.find((each) => each?.state === state);
  return worst('broken') ?? worst('no data') ?? { state: 'holds', value: down };
}

/** A day lasts for hours, and is read every second. */
function recentPart(log: ProbeLog, { shows, timeoutMs }: Expected, fromMs: number): ProbeLog {
  const sinceMs = fromMs - (shows?.withinMs ?? 0) - 3 * (timeoutMs + log.everyMs);
  const first = log.answers.findLastIndex((answer) => answer.t <= sinceMs && succeeded(answer));
  const answers = log.answers.slice(Math.max(0, first));
  const startMs = answers[0]?.startMs ?? 0;
  const keyWrites = log.keyWrites.slice(log.keyWrites.findLastIndex(({ t }) => t < startMs) + 1);
  return { ...log, answers, keyWrites };
}

function lostWrites({ readBacks, answers }: ProbeLog): Reading | undefined {
  const read = readBacks.findLast(({ error }) => error === undefined);
  if (read === undefined || read.missing.length === 0) return undefined;
  const written = answers.filter(({ wrote, t }) => wrote !== undefined && t <= read.startMs);
  return read.missing.length === written.length
    ? noData('`readBack` prints none of the values')
    : { state: 'broken', value: `${amount(read.missing.length, 'acknowledged write')} lost` };
}

import type { EtcdTarget } from './client.ts';
import { getHttp } from './get-http.ts';
import type { Metrics } from '../lib/histogram.ts';

/** What a member's metrics say, and its clock. */
export interface Reading {
  /** By `performance.now()`. */
  readonly atMs: number;
  readonly metrics: Metrics;
  readonly clockAheadMs?: number;
}

const answersWithinMs = 5000;

/** Undefined if the member does not answer, or serves its metrics where drill cannot read them. */
export async function readMetrics(
  target: Pick<EtcdTarget, 'address' | 'tls' | 'askMetrics'>,
): Promise<Reading | undefined> {
  const askedAtMs = Date.now();
  try {
    const { status, headers, body } = await (target.askMetrics?.() ??
      getHttp(target, '/metrics', answersWithinMs));
    if (status !== 200) return undefined;
    const clockAheadMs = clockAhead(headers.date, askedAtMs, Date.now());
    return {
      atMs: performance.now(),
      metrics: parse(body),
      ...(clockAheadMs !== undefined && { clockAheadMs }),
    };
  } catch {
    return undefined; // what depends on it counts as not looked at
  }
}

/** A server wrote `date` between the question and the answer. If these are far apart, it says nothing about its clock. */
export function clockAhead(
  date: string | undefined,
  askedAtMs: number,
  answeredAtMs: number,
): number | undefined {
  // The header is cut to the second.
  const aheadMs = Date.parse(date ?? '') + 500 - (askedAtMs + answeredAtMs) / 2;
  return answeredAtMs - askedAtMs < 2000 && Number.isFinite(aheadMs) ? aheadMs : undefined;
}

/** `Date` and the time of the boot are both cut to the second. */
const ageErrorMs = 2000;

/** etcd cannot read it in a unit with `ProcSubset=pid`. */
export const tellsStart = ({ metrics }: Reading): boolean =>
  'process_start_time_seconds' in metrics;

/** These only grow while a process runs. */
const countsOf = ({ metrics }: Reading) =>
  Object.entries(metrics).filter(([key]) => key.endsWith('_seconds_count'));

/** A step of the host's clock moves the start time, too, but leaves the age of the process and its processor time. */
export function restartedBetween(first: Reading, last: Reading): boolean {
  const grown = (name: string): number => sumOf(last.metrics, name) - sumOf(first.metrics, name);
  if (!tellsStart(first) || !tellsStart(last))
    return countsOf(first).some(([key, count]) => (last.metrics[key] ?? count) < count);
  if (grown('process_start_time_seconds') === 0) return false;
  return grown('process_cpu_seconds_total') < 0 || !startedBefore(last, first.atMs);
}

/** Whether the process is clearly older than a time by `performance.now()`. */
export function startedBefore(reading: Reading, sinceMs: number): boolean {
  const { atMs, metrics, clockAheadMs } = reading;
  if (clockAheadMs === undefined || !tellsStart(reading)) return false;
  const readAtMs = Date.now() - (performance.now() - atMs) + clockAheadMs;
  const ageMs = readAtMs - 1000 * sumOf(metrics, 'process_start_time_seconds');
  return ageMs >= atMs - sinceMs + ageErrorMs + answersWithinMs;
}

function parse(text: string): Metrics {
  const metrics: Record<string, number> = {};
  for (const line of text.split('\n')) {
    const space = line.lastIndexOf(' ');
    if (/^(etcd|process|grpc_server_(handled|msg_sent|msg_received))_/.test(line))
      metrics[line.slice(0, space)] = Number(line.slice(space + 1));
  }
  return metrics;
}

/** A metric, summed over its labels; 0 if there is none. `label` must be part of them. */
export const sumOf = (metrics: Metrics, name: string, label = ''): number =>
  Object.entries(metrics).reduce(
    (sum, [key, value]) =>
      key === name || (key.startsWith(`${name}{`) && key.includes(label)) ? sum + value : sum,
    0,
  );

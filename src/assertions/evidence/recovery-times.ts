import type { CutEffect } from '../../facts/quorum.ts';
import type { Fault } from '../../facts/faults.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Measurement } from '../../record/verdict.ts';
import { measurement, worst } from '../assertion.ts';
import { cutWindows } from './cut-windows.ts';
import type { Recovery } from './recovery.ts';

/** If the quorum was lost, the limit applies after the revert, because an outage before it is expected. */
export function clusterTimes(
  value: number,
  afterRevertMs: number | undefined,
  bound: number | undefined,
): Measurement[] {
  const rto = ['rto.cluster', 'RTO of the cluster', value, 'ms'] as const;
  if (afterRevertMs === undefined) return [measurement(...rto, bound)];
  const label = 'Recovery of the cluster after the revert';
  return [
    measurement(...rto),
    measurement('rto.cluster.after-heal', label, afterRevertMs, 'ms', bound),
  ];
}

/** Smaller differences are noise on a busy machine. */
export const notableMs = 500;

/** The slowest recovery, if the figures of a lost quorum would hide it: its RTO is longer, and its recovery shorter. */
export function hiddenMs(
  found: readonly { readonly tookMs: number; readonly measurements: readonly Measurement[] }[],
): number {
  const limited = worst(found.flatMap(({ measurements }) => measurements)).filter(
    ({ bound }) => bound !== undefined,
  );
  const slowestMs = Math.max(...found.map(({ tookMs }) => tookMs));
  return limited.length > 0 && limited.every(({ value }) => value + notableMs < slowestMs)
    ? slowestMs
    : 0;
}

/** It counts as the RTO only if it is the longest: a shorter one would lower the mean, which `drill compare` uses. */
export function otherOutage(
  tookMs: number,
  measured: readonly Measurement[],
  boundMs: number,
): Measurement[] {
  if (tookMs === 0) return [];
  return measured.some(({ name, value }) => name === 'rto.cluster' && value >= tookMs)
    ? [measurement('outage', 'Longest other outage', tookMs, 'ms', boundMs)]
    : clusterTimes(tookMs, undefined, boundMs);
}

const isCutOff = (member: string, { isolated, stranded, down }: CutEffect): boolean =>
  [...isolated, ...stranded, ...down].includes(member);

/** The time until a member is back says nothing about `window` if another fault goes on keeping it away. */
const staysCutOff = (run: RecordedRun, window: Fault, member: string, untilMs: number): boolean =>
  cutWindows(run).some(
    ({ injectingMs, endsMs, effect }) =>
      injectingMs < untilMs && endsMs > window.endsMs && isCutOff(member, effect),
  );

export const endpointTimes = (
  run: RecordedRun,
  window: Fault,
  { endpoints, gapsAt }: Recovery,
  effect: CutEffect | undefined,
): Measurement[] =>
  [...endpoints].toSorted(byName).flatMap(([member, seen]) => {
    const name = `rto.endpoint.${member}`;
    const cutOff = effect !== undefined && isCutOff(member, effect);
    const { lastBeforeMs, firstAfterMs, firstAfterRevertMs } = seen;
    const times: Measurement[] = [];
    const gap = gapsAt.get(member);
    if (lastBeforeMs !== undefined && firstAfterMs !== undefined && gap && !gap.outage)
      times.push(measurement(name, `RTO of ${member}`, gap.longestMs));
    if (
      cutOff &&
      firstAfterRevertMs !== undefined &&
      !staysCutOff(run, window, member, firstAfterRevertMs)
    ) {
      const label = `Recovery of ${member} after the revert`;
      times.push(measurement(`${name}.after-heal`, label, firstAfterRevertMs - window.endsMs));
    }
    return times;
  });

const byName = ([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number =>
  one.localeCompare(other);

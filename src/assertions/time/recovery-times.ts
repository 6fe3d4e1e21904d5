import type { Deadline } from '../../facts/deadline.ts';
import { type Fault, spanOf } from '../../facts/faults.ts';
import { lengthOf, type Span } from '../../facts/span.ts';
import { isHeld, jointEffect, type Segment, segmentsIn } from '../../facts/timeline.ts';
import { writeGaps } from '../../facts/write-gaps.ts';
import type { Write } from '../../facts/writes.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Measurement } from '../../record/verdict.ts';
import { measurement, worst } from '../assertion.ts';

/** A pause of the writes, and how it compares with the limit. */
export interface TimedPause extends Span {
  readonly timed: Deadline;
}

/** The RTO is the whole pause. If drill had taken the quorum, the limit applies only after the revert. */
export function clusterTimes(pause: TimedPause, fault?: Fault): Measurement[] {
  const { last, limitMs } = pause.timed;
  const rto = ['rto.cluster', 'RTO of the cluster', lengthOf(pause), 'ms'] as const;
  if (last.startMs === pause.startMs) return [measurement(...rto, limitMs)];
  if (!fault?.isLasting || last.startMs !== fault.endsMs) return [measurement(...rto)];
  const label = 'Recovery of the cluster after the revert';
  return [
    measurement(...rto),
    measurement('rto.cluster.after-heal', label, lengthOf(last), 'ms', limitMs),
  ];
}

/** Smaller differences are noise on a busy machine. */
export const notableMs = 500;

/**
 * The slowest recovery of the run, unless the figures with a limit show it already. It counts as the RTO only if it is
 * the longest: a shorter one would lower the mean, which `drill compare` uses.
 */
export function otherOutage(
  tookMs: number,
  limitMs: number,
  measured: readonly Measurement[],
): Measurement[] {
  const limited = worst(measured).filter(({ bound }) => bound !== undefined);
  const isShown = ({ value }: Measurement): boolean =>
    tookMs > limitMs ? value > limitMs : value + notableMs >= tookMs;
  if (limited.some(isShown) || (limited.length === 0 && tookMs <= limitMs)) return [];
  return measured.some(({ name, value }) => name === 'rto.cluster' && value >= tookMs)
    ? [measurement('outage', 'Longest other outage', tookMs, 'ms', limitMs)]
    : [measurement('rto.cluster', 'RTO of the cluster', tookMs, 'ms', limitMs)];
}

/** For each member and fault, its longest pause and, if it was cut off or down, its time from the revert to its next write. */
export function endpointTimes(
  run: RecordedRun,
  faults: readonly Fault[],
  writes: readonly Write[],
  causeMs: number,
): Measurement[] {
  // Clients may use other members for a while.
  const spans = faults.map((fault) => ({ ...spanOf(fault), mayBeIdle: true, causeMs }));
  const byMember = [...Map.groupBy(writes, ({ member }) => member)];
  return byMember
    .toSorted(([one], [other]) => one.localeCompare(other))
    .flatMap(([member, own]) => {
      const gaps = writeGaps(run, spans, own);
      const name = `rto.endpoint.${member}`;
      return faults.flatMap((fault, nth) => {
        const { before, after } = acknowledgedAround(own, fault);
        const { longestMs = 0, outage } = gaps[nth] ?? {};
        const backMs = recoveryMs(run, member, fault, own);
        const label = `Recovery of ${member} after the revert`;
        return [
          ...(before && after && !outage ? [measurement(name, `RTO of ${member}`, longestMs)] : []),
          ...(backMs === undefined ? [] : [measurement(`${name}.after-heal`, label, backMs)]),
        ];
      });
    });
}

/** Whether a write was acknowledged before a fault, and one that was sent after its injection. */
export const acknowledgedAround = (writes: readonly Write[], { injectedMs }: Fault) => ({
  before: writes.some(({ acknowledged, returnedMs }) => acknowledged && returnedMs <= injectedMs),
  after: writes.some(({ acknowledged, invokedMs }) => acknowledged && invokedMs >= injectedMs),
});

/** The time until a member is back says nothing about a fault if something else goes on keeping it away. */
function recoveryMs(run: RecordedRun, member: string, fault: Fault, writes: readonly Write[]) {
  const { cut, injectedMs, endsMs } = fault;
  const back = writes.find(
    (write) => write.acknowledged && write.invokedMs >= injectedMs && write.returnedMs >= endsMs,
  );
  if (cut === undefined || back === undefined) return undefined;
  const isCutOff = (segment: Segment): boolean => {
    const held = segment.hindrances.filter((hindrance) => isHeld(hindrance, segment));
    const { isolated, stranded, down } = jointEffect(segment, held);
    return [...isolated, ...stranded, ...down].includes(member);
  };
  const atEnd = segmentsIn(run, { startMs: injectedMs, endMs: endsMs }).slice(-1);
  const after = segmentsIn(run, { startMs: endsMs, endMs: back.returnedMs });
  return atEnd.some(isCutOff) && !after.some(isCutOff) ? back.returnedMs - endsMs : undefined;
}

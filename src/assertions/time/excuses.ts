import { electionsOf } from '../../facts/elections.ts';
import { faultsOf } from '../../facts/faults.ts';
import { type ForeignStop, foreignStops } from '../../facts/foreign-stops.ts';
import { loadEndMs } from '../../facts/load-end.ts';
import { withoutQuorum } from '../../facts/service.ts';
import { contains, overlapMs, overlaps } from '../../facts/span.ts';
import { isExplained, stalledMs } from '../../facts/stalled.ts';
import { wasAbandoned } from '../../facts/steps.ts';
import { formatDuration } from '../../lib/duration.ts';
import { nameList } from '../../lib/listed.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict } from '../../record/verdict.ts';
import { type Overdue, waitOf } from './late.ts';
import { assumesTimeouts } from './timeouts.ts';

/** A check that failed only by waiting too long is inconclusive if something other than etcd may explain every wait. */
export function excuse(run: RecordedRun, verdict: Verdict): Verdict {
  if (verdict.status !== 'violated') return verdict;
  const { violations, gaps: _, ...rest } = verdict;
  const excuses: string[] = [];
  for (const wait of violations.map(waitOf)) {
    const found = wait && excuseFor(run, wait);
    if (!found) return verdict;
    excuses.push(found);
  }
  return { ...rest, status: 'inconclusive', summary: `${verdict.summary}${excuses[0]}` };
}

const excuseFor = (run: RecordedRun, wait: Overdue): string | false =>
  brokeOff(run, wait) ||
  stoppedByOthers(run, wait) ||
  machineStalled(run, wait) ||
  timeoutsAssumed(run, wait);

/** The scenario ended before it could bring a majority back. */
function brokeOff(run: RecordedRun, wait: Overdue): string | false {
  if (!wasAbandoned(run)) return false;
  const loss = withoutQuorum(run).find((span) => contains(span, loadEndMs(run)));
  return (
    loss !== undefined &&
    overlapMs(wait, { ...loss, endMs: Infinity }) >= wait.overMs &&
    ', but the scenario broke off while it had a majority down'
  );
}

function stoppedByOthers(run: RecordedRun, wait: Overdue): string | false {
  const stops = foreignStops(run).filter((stop) => overlaps(stop, wait));
  return stops.length > 0 && butStopped(stops);
}

export const butStopped = (stops: readonly ForeignStop[]): string =>
  `, but somebody else ${stops.every(({ isCertain }) => isCertain) ? '' : 'may have '}stopped ${nameList(stops)} at that time`;

const machineStalled = (run: RecordedRun, wait: Overdue): string | false =>
  isExplained(run, wait, wait.overMs) && butStalled(stalledMs(run, wait));

export const butStalled = (forMs: number): string =>
  `, but the machine was stalled for ${formatDuration(forMs)} of that time`;

/** Waits around faults and elections grow with the timeouts. */
function timeoutsAssumed(run: RecordedRun, wait: Overdue): string | false {
  if (!assumesTimeouts(run)) return false;
  const { startMs, endMs } = wait;
  const dependsOnTimeouts =
    electionsOf(run).some(({ t }) => startMs <= t && t <= endMs) ||
    faultsOf(run).some(({ injectingMs, endsMs }) => injectingMs <= endMs && startMs <= endsMs);
  return dependsOnTimeouts && butAssumed;
}

export const butAssumed = ', but drill only assumed the timeouts of etcd';

/** An idle cluster with its clients needs a smaller share of the processors. */
export const mostOfOthers = 0.6;

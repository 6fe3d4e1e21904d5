import { sum } from 'simple-statistics';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { type Fault, slowsTargets } from './faults.ts';
import { lengthOf, type TimeSpan } from './write-gaps.ts';

/** A cut is not among these: it keeps a member away whether that runs or not. */
const needsProcess = (fault: Fault): boolean =>
  slowsTargets(fault) ||
  /^(bandwidth|clock-skew|corrupt|delay|disk-.*|duplicate|loss|reorder)$/.test(fault.cause);

/**
 * The times in which a fault had nothing to act on: the scenario had removed all its targets, or all members at one end
 * of its links. For a fault that needs a running etcd, those that it had killed or stopped count, too.
 */
export function absences(run: RecordedRun, fault: Fault): TimeSpan[] {
  const { targets, sides = [], isLasting, injectedMs, cause, cut } = fault;
  // These say that etcd is gone, which stays true.
  if (!isLasting || cause === 'memory-limit' || (cut?.down?.length && cause !== 'pause')) return [];
  const untilMs = Math.min(fault.endsMs, fault.endMs);
  const away = needsProcess(fault) ? ['removed', 'killed', 'stopped'] : ['removed'];
  const groups = [targets, ...sides].filter(({ length }) => length > 0);
  const changes = eventsOf(run, 'member.state').filter(({ t }) => t < untilMs);
  const absent = new Set<string>();
  return changes.flatMap(({ t, member, state }, index) => {
    if (away.includes(state)) absent.add(member);
    else absent.delete(member);
    const span = { startMs: Math.max(t, injectedMs), endMs: changes[index + 1]?.t ?? untilMs };
    const isIdle = groups.some((group) => group.every((each) => absent.has(each)));
    return isIdle && span.startMs < span.endMs ? span : [];
  });
}

export const absentMs = (run: RecordedRun, fault: Fault): number =>
  sum(absences(run, fault).map(lengthOf));

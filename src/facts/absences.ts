import { sum } from 'simple-statistics';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { type Fault, slowsTargets } from './faults.ts';
import { lengthOf, type TimeSpan } from './write-gaps.ts';

/**
 * The times in which a fault had nothing to act on: the scenario had removed all its targets or, if it only slows etcd
 * down, had killed or stopped them.
 */
export function absences(run: RecordedRun, fault: Fault): TimeSpan[] {
  const { targets, isLasting, injectedMs, cause, cut } = fault;
  // These say that etcd is gone, which stays true.
  if (cause === 'memory-limit' || (cut?.down?.length && cause !== 'pause')) return [];
  const untilMs = Math.min(fault.endsMs, fault.endMs);
  const away = slowsTargets(fault) ? ['removed', 'killed', 'stopped'] : ['removed'];
  const changes = eventsOf(run, 'member.state').filter(
    ({ t, member }) => isLasting && injectedMs <= t && t < untilMs && targets.includes(member),
  );
  const absent = new Set<string>();
  return changes.flatMap(({ t, member, state }, index) => {
    if (away.includes(state)) absent.add(member);
    else absent.delete(member);
    const endMs = changes[index + 1]?.t ?? untilMs;
    return targets.every((each) => absent.has(each)) ? { startMs: t, endMs } : [];
  });
}

export const absentMs = (run: RecordedRun, fault: Fault): number =>
  sum(absences(run, fault).map(lengthOf));

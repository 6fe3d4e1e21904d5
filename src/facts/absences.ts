import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { type Fault, faultsOf } from './faults.ts';
import { type Span, totalMs } from './span.ts';

/** A cut is not among these: it keeps a member away whether that runs or not. */
const needsProcess = ({ traits, shaped }: Fault): boolean =>
  shaped !== undefined ||
  traits.has('slows') ||
  traits.has('may-end-etcd') ||
  traits.has('skews-clock');

/** A fault that may have made etcd exit stays active. Exits that another fault was meant to cause do not count. */
const mayHaveEnded = (run: RecordedRun, fault: Fault, member: string, atMs: number): boolean =>
  (fault.traits.has('may-end-etcd') || fault.traits.has('slows')) &&
  fault.injectingMs <= atMs &&
  !faultsOf(run).some(
    ({ cut, injectingMs, endsMs }) =>
      cut?.down?.includes(member) && injectingMs <= atMs && atMs < endsMs,
  );

/** The states of a member in which a fault does nothing to it. */
const awayStates = (fault: Fault): string[] =>
  needsProcess(fault)
    ? ['created', 'removed', 'killed', 'stopped', 'paused', 'exited']
    : ['removed'];

/**
 * The times in which a fault had nothing to act on: the scenario had removed all its targets, or one end of each of its
 * links. For a fault that needs a running etcd, members that were down or paused count, too.
 */
export function absences(run: RecordedRun, fault: Fault): Span[] {
  const { targets, isLasting, injectedMs, traits, cut, flaps, shaped } = fault;
  // These say that etcd is gone, which stays true.
  if (!isLasting || traits.has('kills') || (cut?.down?.length && !traits.has('freezes'))) return [];
  const untilMs = Math.min(fault.endsMs, fault.endMs);
  const away = awayStates(fault);
  const links = shaped ?? (cut ?? flaps)?.links ?? [];
  const parts = links.length > 0 ? links : targets.map((target) => [target]);
  const changes = [...eventsOf(run, 'member.state'), ...eventsOf(run, 'membership')]
    .filter(({ t }) => t < untilMs)
    .toSorted((one, other) => one.t - other.t);
  const [states, standings] = [new Map<string, string>(), new Map<string, string>()];
  // An expelled member exits as soon as it learns of that, which the fault may prevent.
  const isAbsent = (member: string, state = states.get(member) ?? 'running'): boolean =>
    away.includes(state) || (standings.get(member) === 'out' && state !== 'running');
  return changes.flatMap((change, index) => {
    if (change.type === 'membership') standings.set(change.member, change.standing);
    else if (change.state === 'exited' && mayHaveEnded(run, fault, change.member, change.t))
      states.set(change.member, 'ended by it');
    else states.set(change.member, change.state);
    // It was added, and may never start.
    if (standings.get(change.member) !== 'out' && !states.has(change.member))
      states.set(change.member, 'created');
    const startMs = Math.max(change.t, injectedMs);
    const endMs = changes[index + 1]?.t ?? untilMs;
    const isIdle = parts.length > 0 && parts.every((ends) => ends.some((end) => isAbsent(end)));
    return isIdle && startMs < endMs ? { startMs, endMs } : [];
  });
}

export const absentMs = (run: RecordedRun, fault: Fault): number => totalMs(absences(run, fault));

import type { JournalEventOf } from '../record/journal/events.ts';
import type { FaultTrait } from '../record/journal/fault-traits.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { type Fault, faultsOf, mayAct } from './faults.ts';

type StateChange = JournalEventOf<'member.state'>;

/** Whether a fault left etcd no choice but to exit. An exit may be noticed after the revert of the fault. */
export const wasCaused = (run: RecordedRun, exit: StateChange): boolean =>
  !isMistake(exit.detail ?? '') && faultsOf(run).some((fault) => explains(run, fault, exit));

function explains(
  run: RecordedRun,
  fault: Fault,
  { member, t, detail = '' }: StateChange,
): boolean {
  const { traits, targets, injectingMs, overMs } = fault;
  if (!traits.has('may-end-etcd') || !targets.includes(member) || t < injectingMs) return false;
  if ((traits.has('kills') ? isPanic : isKilled).test(detail)) return false;
  const since = statesBetween(run, member, injectingMs, t);
  // After a failed `fsync`, an etcd that starts again may rely on cached entries that never reach the disk.
  const mayLackEntries = traits.has('drops-writes') && since.includes('exited');
  if (lostEntries.test(detail) && !mayLackEntries) return false;
  // A member must not be started without its data.
  if (traits.has('deletes-data') && since.includes('starting')) return false;
  const isActive = t <= overMs && mayAct(fault, t - noticedWithinMs, t);
  return isActive || [...traits].some((trait) => lateErrors[trait]?.test(detail));
}

/** Mistakes in etcd, which no fault explains. */
export const isMistake = (detail: string): boolean =>
  /\bruntime error: |should never fail|: SIG(?:ABRT|FPE|ILL|SEGV): |fatal error: (?:concurrent map|all goroutines|sync: )/.test(
    detail,
  );

const isPanic = /\bpanic: |"level":"d?panic"/;
const isKilled = /^exit code 137\b/;

/** The member lacks log entries that it had acknowledged. */
const lostEntries = /tocommit\(\d+\) is out of range/;

/** What etcd may still exit with after the revert. */
const lateErrors: Partial<Record<FaultTrait, RegExp>> = {
  'deletes-data': /no such file or directory/,
  'fills-disk': /no space left/i,
  'fails-late': /input\/output error|read-only file system/i,
};

/** For an exit at the very end of a cycle of a repeated fault. */
const noticedWithinMs = 1000;

export const statesBetween = (run: RecordedRun, name: string, fromMs: number, toMs: number) =>
  eventsOf(run, 'member.state').flatMap(({ member, state, t }) =>
    member === name && fromMs <= t && t < toMs ? state : [],
  );

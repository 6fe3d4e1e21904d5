import { faultsOf, faultsThatDamageData, mayAct } from '../../facts/faults.ts';
import { wasCutShort } from '../../facts/load-end.ts';
import { whenReplaced } from '../../facts/replaced-files.ts';
import { wasAbandoned } from '../../facts/steps.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { isAboutDamage } from './exit-reason.ts';

type StateChange = JournalEventOf<'member.state'>;

/** Without a disk to write to, without its files or memory, or with a flag that it does not understand, etcd has to exit. */
const faultsThatEndIt = [
  'data-loss',
  'disk-errors',
  'disk-full',
  'disk-read-only',
  'memory-limit',
  'pool-full',
  'wrong-flag',
];

/** A memory limit lets the kernel kill etcd, which then has no time to panic. */
const isPanic = /\bpanic: |"level":"d?panic"/;

/** No other of these faults sends SIGKILL. */
const isKilled = /^exit code 137\b/;

/** Mistakes in etcd, which no fault explains. */
const isMistake =
  /\bruntime error: |should never fail|: SIG(?:ABRT|FPE|ILL|SEGV): |fatal error: (?:concurrent map|all goroutines|sync: )/;

/** The member lacks log entries that it had acknowledged. */
const lostEntries = /tocommit\(\d+\) is out of range/;

/** After a failed `fsync`, an etcd that starts again may rely on cached entries that never reach the disk. */
const faultsThatDropWrites = ['disk-errors', 'pool-full'];

/** What etcd may still exit with after the revert. A write to a full pool fails only when it is synced. */
const lateErrors: Readonly<Record<string, RegExp>> = {
  'data-loss': /no such file or directory/,
  'disk-full': /no space left/i,
  'pool-full': /no space left|input\/output error|read-only file system/i,
};

/** For an exit at the very end of a cycle of a repeated fault. */
const noticedWithinMs = 1000;

const statesBetween = (run: RecordedRun, name: string, fromMs: number, toMs: number) =>
  eventsOf(run, 'member.state').flatMap(({ member, state, t }) =>
    member === name && fromMs <= t && t < toMs ? state : [],
  );

/** Whether a fault left etcd no choice but to exit. An exit may be noticed after the revert of the fault. */
export const wasCaused = (run: RecordedRun, { member, t, detail = '' }: StateChange): boolean =>
  !isMistake.test(detail) &&
  faultsOf(run).some((fault) => {
    const { cause: name, targets, injectingMs, overMs } = fault;
    const since = statesBetween(run, member, injectingMs, t);
    return (
      faultsThatEndIt.includes(name) &&
      !(name === 'memory-limit' ? isPanic : isKilled).test(detail) &&
      (!lostEntries.test(detail) ||
        (faultsThatDropWrites.includes(name) && since.includes('exited'))) &&
      targets.includes(member) &&
      injectingMs <= t &&
      // A member must not be started without its data.
      (name !== 'data-loss' || !since.includes('starting')) &&
      ((t <= overMs && mayAct(fault, t - noticedWithinMs, t)) || lateErrors[name]?.test(detail))
    );
  });

/** Whether etcd exited because of a file that a fault had damaged. */
export const noticedDamage = (run: RecordedRun, { member, t, detail = '' }: StateChange): boolean =>
  isAboutDamage(detail) &&
  !isMistake.test(detail) &&
  faultsOf(run).some(
    ({ name, targets, injectingMs }) =>
      ['bit-flip', 'truncate'].includes(name) &&
      targets.includes(member) &&
      injectingMs <= t &&
      t <= whenReplaced(run, member, injectingMs),
  );

/** A member that learns of its removal during startup exits with `listener failed`. */
const endsAsRemoved =
  /^exit code 0|failed to find local ID in cluster members|listener failed\W+(?:error\W+)?server is stopping/;

/** How long drill may wait for etcd to acknowledge a removal. */
const toldWithinMs = 15_000;

/**
 * etcd ends by itself once its member is removed, perhaps before anybody is told of the removal. If it is asked for its
 * status just then, it ends with a panic (etcd issue 21966).
 */
export function wasRemoved(run: RecordedRun, { member, t, detail = '' }: StateChange): boolean {
  if (!endsAsRemoved.test(detail)) return false;
  const own = eventsOf(run, 'membership').filter((change) => change.member === member);
  const before = own.findLast((change) => change.t <= t);
  const after = own.find((change) => change.t > t && change.t <= t + toldWithinMs);
  // A run that broke off may never have heard of the removal, and cannot pass anyway.
  return (
    [before?.standing, after?.standing].includes('out') || wasCutShort(run) || wasAbandoned(run)
  );
}

/** A member that is added again keeps its name, but is new: it exits if it finds no peer. */
export const couldNotRejoin = (
  run: RecordedRun,
  { member, t, detail = '' }: StateChange,
): boolean =>
  detail.includes('cannot fetch cluster info from peer urls') &&
  eventsOf(run, 'membership').some(
    (change) => change.member === member && change.standing === 'out' && change.t < t,
  );

/** Whether the member is down because of drill: it was stopped or removed, a fault ended it, or it has damaged files. */
export const wasBroughtDown = (run: RecordedRun, change: StateChange): boolean =>
  change.state !== 'exited' ||
  wasRemoved(run, change) ||
  wasCaused(run, change) ||
  faultsOf(run).some(
    ({ name, targets, injectedMs }) =>
      faultsThatDamageData.includes(name) &&
      targets.includes(change.member) &&
      injectedMs <= change.t &&
      !statesBetween(
        run,
        change.member,
        whenReplaced(run, change.member, injectedMs),
        change.t,
      ).includes('starting'),
  );

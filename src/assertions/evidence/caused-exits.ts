import { damagesData, faultsOf } from '../../facts/faults.ts';
import { isMistake, statesBetween, wasCaused } from '../../facts/forced-exits.ts';
import { wasCutShort } from '../../facts/load-end.ts';
import { whenReplaced } from '../../facts/replaced-files.ts';
import { wasAbandoned } from '../../facts/steps.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { isAboutDamage } from './exit-reason.ts';

type StateChange = JournalEventOf<'member.state'>;

/** Whether etcd exited because of a file that a fault had damaged. */
export const noticedDamage = (run: RecordedRun, { member, t, detail = '' }: StateChange): boolean =>
  isAboutDamage(detail) &&
  !isMistake(detail) &&
  faultsOf(run).some(
    ({ traits, targets, injectingMs }) =>
      traits.has('corrupts-data') &&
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
  faultsOf(run)
    .filter(damagesData)
    .some(
      ({ targets, injectedMs }) =>
        targets.includes(change.member) &&
        injectedMs <= change.t &&
        !statesBetween(
          run,
          change.member,
          whenReplaced(run, change.member, injectedMs),
          change.t,
        ).includes('starting'),
    );

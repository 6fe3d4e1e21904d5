import { eventsOf, memoized, type RecordedRun } from '../record/journal/recorded-run.ts';
import { isExternal } from './external.ts';

/**
 * The members of the cluster at time `t`, sorted by name. An added member counts from the moment etcd
 * acknowledged it or its etcd was seen starting. One that was removed does not, even if it is started again.
 */
export function membersAt(run: RecordedRun, t: number): string[] {
  const present = new Set<string>();
  const out = new Set<string>();
  for (const event of memberEvents(run)) {
    if (event.t > t) break;
    if (event.type === 'cluster.started') event.members.forEach(({ name }) => present.add(name));
    if (event.type === 'membership') {
      const [to, from] = event.standing === 'out' ? [out, present] : [present, out];
      to.add(event.member);
      from.delete(event.member);
    }
    if (event.type === 'member.state' && event.state === 'starting' && !out.has(event.member))
      present.add(event.member);
  }
  return [...present].toSorted();
}

/**
 * The members at time `t` that are not learners, by the last membership change that etcd acknowledged or,
 * without one, by the member's own status.
 */
export function votersAt(run: RecordedRun, t: number): string[] {
  const learners = new Map<string, boolean>();
  for (const view of eventsOf(run, 'view'))
    if (view.t <= t && view.reachable) learners.set(view.member, view.learner === true);
  for (const change of eventsOf(run, 'membership'))
    if (change.t <= t) learners.set(change.member, change.standing === 'learner');
  return membersAt(run, t).filter((member) => learners.get(member) !== true);
}

/** Voters of an external cluster that were added, but have no data yet. They count for the quorum. */
export function neverStarted(run: RecordedRun): string[] {
  if (!isExternal(run)) return [];
  const started = eventsOf(run, 'cluster.started').flatMap(({ members }) => members);
  return votersAt(run, Infinity).filter((voter) => !started.some(({ name }) => name === voter));
}

/** The members that were starting or running just before `t`. */
export function upAt(run: RecordedRun, t: number): ReadonlySet<string> {
  const up = new Set<string>();
  for (const event of memberEvents(run)) {
    if (event.t >= t) break;
    if (event.type === 'cluster.started') event.members.forEach(({ name }) => up.add(name));
    if (event.type !== 'member.state') continue;
    if (event.state === 'starting' || event.state === 'running') up.add(event.member);
    else up.delete(event.member);
  }
  return up;
}

const memberEvents = memoized(({ events }: RecordedRun) =>
  events.filter(
    ({ type }) => type === 'cluster.started' || type === 'membership' || type === 'member.state',
  ),
);

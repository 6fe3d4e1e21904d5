import { observed, eventsOf, memoized, type RecordedRun } from '../record/journal/recorded-run.ts';

/** The changes of members to another etcd version, in order; a restart with the same one is none. */
export const versionChanges = memoized((run: RecordedRun) =>
  observed(run, 'version').filter(({ from, to }) => from !== to),
);

/** The etcd version of a member at a moment of the run. */
export function versionAt(run: RecordedRun, member: string, t: number): string | undefined {
  const isKnown = (event: { readonly member: string; readonly t: number }): boolean =>
    event.member === member && event.t <= t;
  const changed = versionChanges(run).findLast(isKnown);
  if (changed !== undefined) return changed.to;
  const [started] = eventsOf(run, 'cluster.started');
  return (
    started?.members.find(({ name }) => name === member)?.version ??
    eventsOf(run, 'membership').findLast(isKnown)?.version
  );
}

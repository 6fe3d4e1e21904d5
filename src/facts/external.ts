import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';

/** Whether drill did not start the cluster. API servers and applications also write beside its clients on its own clusters. */
export function isExternal(run: RecordedRun): boolean {
  const [started] = eventsOf(run, 'run.started');
  if (started?.application) return started.versions.etcdSource === 'running cluster';
  return run.history.began !== undefined && started?.spec['kubernetes'] !== true;
}

/** How many times less than usual clients sent: to be modest guests, or while alert rules were evaluated. */
export function reducedLoad(run: RecordedRun): number {
  if (observed(run, 'alert-rule').length > 0) return 60;
  return isExternal(run) ? 12 : 1;
}

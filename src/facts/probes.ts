import { acknowledgedWrite, isLinearizableRead } from '../record/history/operation.ts';
import {
  eventsOf,
  memoized,
  observed,
  perRun,
  type RecordedRun,
} from '../record/journal/recorded-run.ts';
import type { ProbeLog } from '../record/probes.ts';
import { type Fault, faultsOf, spanOf } from './faults.ts';
import { type Lag, probeLags } from './probe-lags.ts';

/** The probes of a run with what they recorded; none without an application. */
export const probesOf = memoized((run: Pick<RecordedRun, 'events'>) => {
  const declared = eventsOf(run, 'run.started')[0]?.application?.probes ?? [];
  if (declared.length === 0) return [];
  const answers = observed(run, 'probe-answer');
  const keyWrites = observed(run, 'probe-key');
  const readBacks = observed(run, 'probe-read-back');
  return declared.map((declaration) => {
    const isOwn = ({ probe }: { readonly probe: string }): boolean => probe === declaration.name;
    return {
      ...declaration,
      answers: answers.filter(isOwn),
      keyWrites: keyWrites.filter(isOwn),
      readBacks: readBacks.filter(isOwn),
    } satisfies ProbeLog;
  });
});

/** What a probe recorded. Undefined if it never started, because the application did not become ready. */
export const probeNamed = (run: RecordedRun, name: string): ProbeLog | undefined =>
  probesOf(run).find((each) => each.name === name && each.answers.length > 0);

/** When the drill last changed something under load: injected or reverted a fault, started a member or restored the cluster. */
export function lastChangeMs(run: RecordedRun): number | undefined {
  const loadMs = eventsOf(run, 'load.started')[0]?.t ?? 0;
  const endMs = eventsOf(run, 'load.ended')[0]?.t ?? Infinity;
  const changes = [
    ...faultsOf(run).flatMap(({ startMs, endsMs }) => [startMs, endsMs]),
    ...eventsOf(run, 'member.state').flatMap(({ t }) => (t > loadMs ? t : [])),
    ...eventsOf(run, 'observation').flatMap(({ t, name }) => (name === 'epoch' ? t : [])),
  ].filter((t) => t < endMs);
  return changes.length === 0 ? undefined : Math.max(...changes);
}

/** When a quorum first answered drill's own clients after the last change; undefined if it never did. */
export const etcdBackMs = perRun((run): number | undefined => {
  const sinceMs = lastChangeMs(run) ?? 0;
  const served = Iterator.from(run.history.operations()).find(
    (operation) =>
      operation.returnedMs >= sinceMs &&
      (acknowledgedWrite(operation) ||
        (operation.outcome.status === 'ok' && isLinearizableRead(operation.request))),
  );
  return served?.returnedMs;
});

/** How far the places of a probe fell behind etcd, apart from the time in which drill itself kept a client from it. */
export function lagsIn(run: RecordedRun, log: ProbeLog): Lag[] {
  const onClients = faultsOf(run).filter(({ client }) => client !== undefined);
  const clients = new Set(observed(run, 'client').map(({ name }) => name));
  // Nobody knows which client answers a probe from outside.
  const reaches = ({ client }: Fault, place: string): boolean =>
    place === client || !clients.has(place);
  return probeLags(log, (place) => onClients.filter((fault) => reaches(fault, place)).map(spanOf));
}

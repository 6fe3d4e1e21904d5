import type { Epoch } from '../../record/history/epochs.ts';
import {
  type Executed,
  executedRequests,
  type KeyValue,
  revisionOf,
  type SingleRequest,
  singleRequests,
  type WatchEvent,
  wrote,
} from '../../record/history/operation.ts';
import { inRange } from './effects.ts';
import { covers, type EventLog, keyOf } from './event-log.ts';
import type { FinalRead } from './final-read.ts';
import { identity } from './unacknowledged.ts';

/**
 * An acknowledged write without an event was lost, or the watches have dropped its event. This returns the log as it
 * would be in the second case, and the number of such writes.
 */
export function withDroppedEvents(epoch: Epoch, log: EventLog, final: FinalRead) {
  const silent = new Map<number, readonly Executed[]>();
  const unsure: SingleRequest[] = [];
  const isSilent = (revision: number): boolean =>
    !log.events.has(revision) && covers(log, revision);
  for (const { request, outcome } of epoch.operations()) {
    if (outcome.status === 'unknown') unsure.push(...singleRequests(request));
    if (outcome.status !== 'ok' || !wrote(outcome.result)) continue;
    const { revision } = outcome.result;
    if (isSilent(revision)) silent.set(revision, executedRequests(request, outcome.result));
  }
  if (silent.size === 0) return undefined;
  const events = new Map(log.events);
  const live: Live = new Map(Array.from(epoch.start?.state() ?? [], (kv) => [kv.key, kv]));
  const applied = (event: WatchEvent): WatchEvent => {
    if (event.type === 'put') live.set(event.kv.key, event.kv);
    else live.delete(keyOf(event));
    return event;
  };
  for (const revision of [...events.keys(), ...silent.keys()].toSorted((a, b) => a - b)) {
    if (revision > final.revision && !silent.has(revision)) continue;
    const replayed = silent
      .get(revision)
      ?.flatMap((each) => eventsOf(each, revision, live).map(applied));
    events.set(revision, replayed ?? events.get(revision)?.map(applied) ?? []);
  }
  // A deletion needs a revision that nothing else has.
  let free = final.revision;
  while (events.has(free)) free -= 1;
  const isPossible = (event: WatchEvent): boolean =>
    event.type === 'put'
      ? isSilent(event.kv.modRevision)
      : (live.get(event.key)?.modRevision ?? 0) < free;
  for (const event of alsoDropped(unsure, live, final))
    if (isPossible(event))
      events.set(revisionOf(event), [...(events.get(revisionOf(event)) ?? []), event]);
  return { log: { ...log, events }, dropped: silent.size };
}

type Live = Map<string, KeyValue>;

/** What else such watches may have dropped: the ends of leases, and writes whose outcome is unknown. */
function* alsoDropped(
  unsure: readonly SingleRequest[],
  live: Live,
  { values, revision }: FinalRead,
): Generator<WatchEvent> {
  const puts = new Set(
    unsure.flatMap((one) => (one.kind === 'put' ? identity(one.key, one.value) : [])),
  );
  for (const kv of values.values())
    if (puts.has(identity(kv.key, kv.value))) yield { type: 'put', kv };
  // The end of a lease deletes all its keys at once.
  const alive = new Set([undefined, ...values.values().map(({ lease }) => lease)]);
  for (const { key, lease } of live.values()) {
    if (values.has(key)) continue;
    if (
      !alive.has(lease) ||
      unsure.some((one) => one.kind === 'delete' && inRange(key, one.key, one.end))
    )
      yield { type: 'delete', key, modRevision: revision };
  }
}

function eventsOf({ request, result }: Executed, modRevision: number, live: Live): WatchEvent[] {
  const { key } = request;
  if (request.kind === 'range' || result === undefined || !wrote(result)) return [];
  if (request.kind === 'delete') {
    const { end } = request;
    const keys = end ? [...live.keys()].filter((each) => inRange(each, key, end)) : [key];
    return keys.map((each) => ({ type: 'delete', key: each, modRevision }));
  }
  const before = live.get(key);
  const { lease } = request.ignoreLease ? { lease: before?.lease } : request;
  const kv = {
    key,
    value: request.ignoreValue ? (before?.value ?? '') : request.value,
    createRevision: before?.createRevision ?? modRevision,
    modRevision,
    version: (before?.version ?? 0) + 1,
    ...(lease !== undefined && { lease }),
  };
  return [{ type: 'put', kv }];
}

import type { Epoch } from '../../record/history/epoch.ts';
import {
  type Executed,
  executedRequests,
  type KeyValue,
  type WatchEvent,
  wrote,
} from '../../record/history/operation.ts';
import { inRange } from './effects.ts';
import { covers, type EventLog, keyOf } from './event-log.ts';
import type { FinalRead } from './final-read.ts';

/**
 * An acknowledged write without an event was lost, or the watches have dropped its event. This returns the log as it
 * would be in the second case, and the number of such writes.
 */
export function withDroppedEvents(epoch: Epoch, log: EventLog, final: FinalRead) {
  const silent = new Map<number, readonly Executed[]>();
  for (const { request, outcome } of epoch.operations()) {
    if (outcome.status !== 'ok' || !wrote(outcome.result)) continue;
    const { revision } = outcome.result;
    if (!log.events.has(revision) && covers(log, revision))
      silent.set(revision, executedRequests(request, outcome.result));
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
  // Such watches may also have dropped the end of a lease.
  const ended = [...live.values()]
    .filter(({ key, lease }) => lease !== undefined && !final.values.has(key))
    .map(({ key }) => ({ type: 'delete', key, modRevision: final.revision }) as const);
  if (ended.length > 0)
    events.set(final.revision, [...(events.get(final.revision) ?? []), ...ended]);
  return { log: { ...log, events }, dropped: silent.size };
}

type Live = Map<string, KeyValue>;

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

import type { RecordedEpochStart } from '../../record/history/epoch.ts';
import type { History } from '../../record/history/history.ts';
import type {
  Operation,
  Outcome,
  Request,
  Result,
  WatchEvent,
  WatchRecord,
} from '../../record/history/operation.ts';

/**
 * A history as flat objects in order of time: operations by their end, watch events by their
 * arrival. `docs/generate/history.md` describes the fields for the reference.
 */
export function* historyLines(history: History): Generator<object> {
  const sources = [
    timed(history.epochStarts ?? [], ({ startedMs }) => startedMs, epochLines),
    timed(history.operations(), ({ returnedMs }) => returnedMs, operationLines),
    timed(history.watchRecords(), ({ receivedMs }) => receivedMs, watchLines),
  ];
  const heads = sources.map((source) => source.next().value);
  while (true) {
    const known = heads.filter((head) => head !== undefined);
    const first = known.toSorted((one, other) => one.atMs - other.atMs)[0];
    if (first === undefined) return;
    yield* first.lines;
    const from = heads.indexOf(first);
    heads[from] = sources[from]?.next().value;
  }
}

interface Timed {
  readonly atMs: number;
  readonly lines: readonly object[];
}

function* timed<T>(
  records: Iterable<T>,
  timeOf: (record: T) => number,
  linesOf: (record: T) => readonly object[],
): Generator<Timed, undefined> {
  for (const record of records) yield { atMs: timeOf(record), lines: linesOf(record) };
}

function operationLines({ request, outcome, ...operation }: Operation): object[] {
  const { client, member, user, invokedMs, returnedMs } = operation;
  const { kind, ...asked } = request as Request & { revision?: number; ttlSeconds?: number };
  // The answer has fields of the same names.
  const { revision: atRevision, ttlSeconds: askedTtlSeconds, ...sent } = asked;
  return [
    {
      type: 'operation',
      operation: kind,
      outcome: outcome.status,
      client,
      member,
      user,
      startMs: toMicrosecond(invokedMs),
      endMs: toMicrosecond(returnedMs),
      ...sent,
      atRevision,
      askedTtlSeconds,
      ...outcomeFields(outcome),
    },
  ];
}

function outcomeFields(outcome: Outcome): object {
  if (outcome.status !== 'ok') return { error: outcome.error.message, code: outcome.error.code };
  const { kind: _, ...result }: Result = outcome.result;
  return result;
}

/** A line for each event, or one for a response that has none. */
function watchLines({ events, ...record }: WatchRecord): object[] {
  const { kind, stream, member, receivedMs, request, revision, ...others } = record;
  const head = { type: 'watch', stream, member, receivedMs: toMicrosecond(receivedMs) };
  if (kind !== 'events') return [{ ...head, event: kind, ...request, revision, ...others }];
  return events.map((event) => ({ ...head, event: event.type, ...changeFields(event) }));
}

function changeFields(event: WatchEvent): object {
  const { prev: previous } = event;
  if (event.type === 'delete') return { key: event.key, revision: event.modRevision, previous };
  const { modRevision: revision, ...kv } = event.kv;
  return { ...kv, revision, previous };
}

function epochLines(epoch: RecordedEpochStart): object[] {
  const { state: _, ...start } = epoch;
  return [{ type: 'epoch', ...start }];
}

const toMicrosecond = (ms: number): number => Math.round(ms * 1000) / 1000;

import type { Epoch } from '../../record/history/epochs.ts';
import {
  type KeyValue,
  type Operation,
  type Request,
  type WatchEvent,
  singleRequests,
  isWrite,
} from '../../record/history/operation.ts';
import { effectsOf, inRange, putsOf } from './effects.ts';
import type { EventLog } from './event-log.ts';
import type { FinalRead } from './final-read.ts';
import { identity } from './unacknowledged.ts';

/** A log extended to the revision of the next epoch's initial state. */
export interface CompletedLog {
  readonly log: EventLog;
  /** Whether a missing key may have been deleted at an unwatched revision. Call it once per key. */
  readonly mayBeDeleted: (kv: KeyValue) => boolean;
  /** Missing keys that were either lost or deleted by an operation without an acknowledgement. */
  readonly doubtful: readonly string[];
}

/**
 * When a cluster dies, watchers miss the events of its last milliseconds. This extends the log to these
 * revisions, if an acknowledgement, the kept state or a write in flight can explain each of them, or if others write,
 * too.
 */
export function withUnwatchedTail(
  log: EventLog,
  kept: FinalRead | undefined,
  epoch: Epoch,
): CompletedLog {
  const complete: CompletedLog = { log, mayBeDeleted: () => false, doubtful: [] };
  const last = log.covered.at(-1);
  if (kept === undefined || last === undefined || last.through >= kept.revision) return complete;
  const tail = { from: last.through + 1, through: kept.revision };
  const events = new Map<number, readonly WatchEvent[]>(log.events);
  const writers = writersOf(epoch.operations());
  for (const kv of kept.values.values()) {
    if (kv.modRevision < tail.from || kv.modRevision > tail.through) continue;
    // Otherwise the kept state differs from all that is known.
    const isWritten = epoch.isShared || mayHaveWritten(writers, kv);
    const event = isWritten ? [{ type: 'put', kv } as const] : [];
    events.set(kv.modRevision, [...(events.get(kv.modRevision) ?? []), ...event]);
  }
  const account = accountOf(tail, events, writers.acknowledged, epoch.operations());
  if (!epoch.isShared && account.unexplained > account.suspects.length) return complete;
  const doubtful: string[] = [];
  const covered = [...log.covered.slice(0, -1), { from: last.from, through: kept.revision }];
  return {
    log: { ...log, events, covered },
    mayBeDeleted: deletionsBy(account, doubtful),
    doubtful,
  };
}

interface Writers {
  /** The revisions of acknowledged writes. */
  readonly acknowledged: ReadonlySet<number>;
  /** What writes of unknown outcome may have put, and the keys of which they may have kept the value. */
  readonly unknown: ReadonlySet<string>;
}

function writersOf(operations: Iterable<Operation>): Writers {
  const acknowledged = new Set<number>();
  const unknown = new Set<string>();
  for (const operation of operations) {
    const { request, outcome } = operation;
    if (outcome.status === 'ok' && effectsOf(operation).length > 0)
      acknowledged.add(outcome.result.revision);
    if (outcome.status !== 'unknown') continue;
    for (const put of singleRequests(request))
      if (put.kind === 'put') unknown.add(put.ignoreValue ? put.key : identity(put.key, put.value));
  }
  return { acknowledged, unknown };
}

/** What an acknowledged write put is compared with the kept state anyway. */
const mayHaveWritten = (
  { acknowledged, unknown }: Writers,
  { key, value, modRevision }: KeyValue,
) => acknowledged.has(modRevision) || unknown.has(identity(key, value)) || unknown.has(key);

/** What is known about the writers of the unwatched revisions. */
interface Account {
  /** Number of revisions that no acknowledgement and no value explains. */
  readonly unexplained: number;
  /** Key ranges that may have been deleted at the explained revisions. */
  readonly deletes: readonly DeletedRange[];
  /** Operations that may each have written one unexplained revision. */
  readonly suspects: readonly Operation[];
}

interface DeletedRange {
  readonly key: string;
  readonly end?: string | undefined;
}

function accountOf(
  tail: { readonly from: number; readonly through: number },
  events: ReadonlyMap<number, readonly WatchEvent[]>,
  acknowledged: ReadonlySet<number>,
  operations: Iterable<Operation>,
): Account {
  const inTail = (revision: number): boolean => revision >= tail.from && revision <= tail.through;
  const explained = new Set([...events.keys()].filter(inTail));
  const seenAt = revisionsOfPuts(events, acknowledged);
  const deletes: DeletedRange[] = [];
  const suspects: Operation[] = [];
  for (const operation of operations) {
    const { request, outcome } = operation;
    if (outcome.status === 'ok') {
      if (!inTail(outcome.result.revision)) continue;
      const effects = effectsOf(operation);
      if (effects.length > 0) explained.add(outcome.result.revision);
      deletes.push(...effects.filter((effect) => effect.kind === 'delete'));
      // The lease may have had no keys, so that revoking it wrote no revision.
      if (request.kind === 'lease-revoke') suspects.push(operation);
    } else if (outcome.status === 'unknown' && mayChangeKeys(request)) {
      const seen = putsOf(operation).flatMap(
        (put) => seenAt.get(identity(put.key, put.value)) ?? [],
      );
      if (seen.some(inTail)) deletes.push(...deletesOf(operation));
      else if (seen.length === 0) suspects.push(operation);
    }
  }
  return { unexplained: tail.through - tail.from + 1 - explained.size, deletes, suspects };
}

const mayChangeKeys = (request: Request): boolean =>
  isWrite(request) && request.kind !== 'lease-grant' && request.kind !== 'compact';

/** The revision of each put that no acknowledged write made. */
function revisionsOfPuts(
  events: ReadonlyMap<number, readonly WatchEvent[]>,
  acknowledged: ReadonlySet<number>,
): Map<string, number> {
  const seenAt = new Map<string, number>();
  for (const [revision, changes] of events) {
    if (acknowledged.has(revision)) continue;
    for (const event of changes)
      if (event.type === 'put') seenAt.set(identity(event.kv.key, event.kv.value), revision);
  }
  return seenAt;
}

/**
 * A missing key may have been deleted at an explained revision, or at an unexplained one by an operation in
 * flight or the expiry of its lease. Keys that cannot have been deleted together need one unexplained revision
 * each. When these are used up, the next such key is lost.
 */
function deletionsBy(
  { unexplained, deletes, suspects }: Account,
  doubtful: string[],
): (kv: KeyValue) => boolean {
  const suspected = new Set<Operation | string>();
  let needed = 0;
  return ({ key, lease = '0' }) => {
    const covers = (range: DeletedRange): boolean => inRange(key, range.key, range.end);
    if (deletes.some(covers)) return true;
    const causes: (Operation | string)[] = suspects.filter((each) => deletesOf(each).some(covers));
    if (lease !== '0') causes.push(lease);
    if (!causes.some((cause) => suspected.has(cause))) {
      if (causes.length === 0 || needed === unexplained) return false;
      needed += 1;
      for (const cause of causes) suspected.add(cause);
    }
    doubtful.push(key);
    return true;
  };
}

const deletesOf = ({ request }: Operation): DeletedRange[] =>
  singleRequests(request).filter(({ kind }) => kind === 'delete');

import { kvWords, opKind, opStatus, type Columns } from '../../columns/columns.ts';
import type { Known } from '../known.ts';

/** What operations say about one lease. */
export type LeaseFacts = ReturnType<typeof noFacts>;

const noFacts = () => ({
  /** Grants sent, whatever came of them; two grants of one id cannot be told apart. */
  grants: 0,
  /** Earliest a grant was sent; Infinity where none is recorded. */
  grantSentMs: Infinity,
  /** No expiry before this: when the last acknowledged renewal was sent, plus its TTL. */
  protectedUntilMs: -Infinity,
  renewedBy: -1,
  /** Latest possible end: when the last renewal returned, acknowledged or not, plus its TTL. */
  lapsesAtMs: -Infinity,
  ttlMs: 0,
  /** Lowest header revision of an acknowledged revoke, and its row. */
  revokedAt: 0,
  revokedBy: -1,
  /** Earliest a revoke was sent that may have been executed; Infinity if none was. */
  revokeSentMs: Infinity,
});

export function collectLeases(columns: Columns): LeaseFacts[] {
  const facts = columns.leases.map(noFacts);
  for (let op = 0; op < columns.count; op += 1) {
    const kind = columns.kind[op]!;
    if (kind < opKind.grant || kind > opKind.keepalive) continue;
    const lease = facts[columns.words[columns.offset[op]!]!]!;
    if (kind === opKind.revoke) noteRevoke(columns, op, lease);
    else noteRenewal(columns, op, lease);
  }
  if (!isWhole(columns)) noteEarlierGrants(columns, facts);
  return facts;
}

/** Whether the history begins with an empty cluster, so that it has the grant of every lease. */
export const isWhole = ({ initial, baseRevision }: Columns): boolean =>
  initial.length === 0 && baseRevision === 0;

/** Clients may choose the id of a lease, and use one again that was granted before the history. */
function noteEarlierGrants(columns: Columns, facts: readonly LeaseFacts[]): void {
  const { initial, kind, status, words, offset, returnedMs } = columns;
  const attached = new Set(initial.filter((_, at) => at % kvWords === 5));
  for (let op = 0; op < columns.count; op += 1) {
    if (kind[op] !== opKind.put || status[op] !== opStatus.ok) continue;
    const id = words[offset[op]! + 4]!;
    if (returnedMs[op]! < (facts[id]?.grantSentMs ?? 0)) attached.add(id);
  }
  for (const [id, lease] of facts.entries()) {
    if (lease.grants === 0 || !(attached.has(id) || lease.revokeSentMs < lease.grantSentMs))
      continue;
    lease.grants += 1;
    lease.grantSentMs = -Infinity;
  }
}

/** Tells whether a lease was still protected when a revision was first seen. */
export function earlyExpiries(judgement: Known['judgement']) {
  const leases = collectLeases(judgement.columns);
  const seenMs = firstSeenMs(judgement);
  return (lease: number, revision: number): boolean =>
    leases[lease]!.grants <= 1 && seenMs[revision]! < leases[lease]!.protectedUntilMs;
}

/** When each revision was first known to exist, by an answer or an event; Infinity if never. */
export function firstSeenMs({ columns, lastRevision }: Known['judgement']): Float64Array {
  const seen = new Float64Array(lastRevision + 2).fill(Infinity);
  const note = (revision: number, atMs: number) => {
    if (revision > 0 && revision <= lastRevision) seen[revision] = Math.min(seen[revision]!, atMs);
  };
  for (let op = 0; op < columns.count; op += 1)
    if (columns.status[op] === opStatus.ok) note(columns.revision[op]!, columns.returnedMs[op]!);
  const { records, events } = columns;
  for (let record = 0; record < records.count; record += 1) {
    const end = records.firstEvent[record + 1]!;
    for (let event = records.firstEvent[record]!; event < end; event += 1)
      note(events.revision[event]!, records.receivedMs[record]!);
  }
  for (let revision = lastRevision - 1; revision > 0; revision -= 1)
    seen[revision] = Math.min(seen[revision]!, seen[revision + 1]!);
  return seen;
}

/** How much more time may have passed between two moments than the history shows. */
export const suspendedMs = ({ suspensions }: Known, sinceMs: number, untilMs: number): number =>
  suspensions
    .filter(({ fromMs, t }) => sinceMs <= t && fromMs <= untilMs)
    .reduce((total, { lastedMs }) => total + lastedMs, 0);

function noteRevoke(columns: Columns, op: number, lease: LeaseFacts): void {
  const { status, revision, invokedMs } = columns;
  if (status[op] === opStatus.failed) return;
  lease.revokeSentMs = Math.min(lease.revokeSentMs, invokedMs[op]!);
  if (status[op] !== opStatus.ok) return;
  if (lease.revokedBy !== -1 && lease.revokedAt <= revision[op]!) return;
  lease.revokedAt = revision[op]!;
  lease.revokedBy = op;
}

/** A keep-alive that says 0 seconds found no lease. */
function noteRenewal(columns: Columns, op: number, lease: LeaseFacts): void {
  const { kind, status, words, offset, invokedMs, returnedMs } = columns;
  if (status[op] === opStatus.failed) return;
  if (kind[op] === opKind.grant) {
    lease.grants += 1;
    lease.grantSentMs = Math.min(lease.grantSentMs, invokedMs[op]!);
  }
  const ttlMs = words[offset[op]! + 1]! * 1000;
  lease.ttlMs = Math.max(lease.ttlMs, ttlMs);
  lease.lapsesAtMs = Math.max(lease.lapsesAtMs, returnedMs[op]! + Math.max(0, ttlMs));
  // Each member has its own least TTL, so a renewal may be shorter than the grant that it replaces.
  const replaces = invokedMs[op]! > (returnedMs[lease.renewedBy] ?? Infinity);
  if (ttlMs <= 0 || (!replaces && invokedMs[op]! + ttlMs <= lease.protectedUntilMs)) return;
  lease.protectedUntilMs = invokedMs[op]! + ttlMs;
  lease.renewedBy = op;
}

/** For how long after its end a lease may still exist, because elections extend it. */
export const overdueAfterMs = (ttlMs: number): number => 2 * ttlMs + 10_000;

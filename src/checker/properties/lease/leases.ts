import { kvWords, opKind, opStatus } from '../../columns/columns.ts';
import { describe, textOf, describeResult } from '../../describe.ts';
import { tell } from '../../judgement.ts';
import { report } from '../../result.ts';
import { revokesByRevision } from '../../revision/credit.ts';
import { entriesOf } from '../../revision/event-log.ts';
import type { Known, Outcome } from '../known.ts';
import {
  collectLeases,
  firstSeenMs,
  isWhole,
  type LeaseFacts,
  overdueAfterMs,
  suspendedMs,
} from './lease-facts.ts';
import { checkTimeToLive } from './time-to-live.ts';

type LeaseProperty =
  | `lease.${'no-early-expiry' | 'revoke-complete' | 'attach-valid' | 'eventual-expiry'}`
  | 'lease.time-to-live';

/** etcd's promises about leases, judged by the TTL that was granted. */
export function checkLeases(known: Known): Record<LeaseProperty, Outcome> {
  if (known.judgement.columns.leases.length === 1) return noLeases;
  const leases = collectLeases(known.judgement.columns);
  const expiries = checkExpiries(known, leases);
  const attached = checkAttachments(known, leases);
  const revokes = checkRevokes(known) + checkRevived(known, leases);
  const lapsed = expiries + checkLapsed(known, leases) + checkRevokedLate(known, leases);
  const answers = checkTimeToLive(known, leases);
  const counts = { leases: leases.length - 1, expiries, attached, revokes, lapsed, answers };
  const outcome = (notExercised: string | false): Outcome =>
    notExercised === false ? untilHole(known, counts) : { counts, notExercised };
  return {
    'lease.no-early-expiry': outcome(attached === 0 && 'No key was attached to a lease'),
    'lease.revoke-complete': outcome(revokes === 0 && 'No lease with keys was revoked'),
    'lease.attach-valid': outcome(attached === 0 && 'No key was attached to a lease'),
    'lease.eventual-expiry': outcome(lapsed === 0 && 'No lease with keys was seen to expire'),
    'lease.time-to-live': outcome(answers === 0 && 'No client asked a steady leader for a lease'),
  };
}

const none: Outcome = { counts: {}, notExercised: 'No lease was used' };
const noLeases: Record<LeaseProperty, Outcome> = {
  'lease.no-early-expiry': none,
  'lease.revoke-complete': none,
  'lease.attach-valid': none,
  'lease.eventual-expiry': none,
  'lease.time-to-live': none,
};

/** Returns the number of expiries: deletions that only the end of a lease explains. */
function checkExpiries(known: Known, leases: readonly LeaseFacts[]): number {
  const { judgement, byRevision } = known;
  const { columns, findings } = judgement;
  const seenMs = firstSeenMs(judgement);
  const expiries = byRevision.unowned.filter(
    ({ expiry, candidates }) => expiry !== 0 && candidates.length === 0,
  );
  for (const [revision, filling] of byRevision.fillings)
    if ('lease' in filling) expiries.push({ revision, candidates: [], expiry: filling.lease });
  for (const { revision, expiry } of expiries) {
    const { grants, protectedUntilMs, renewedBy } = leases[expiry]!;
    const atMs = seenMs[revision]!;
    const earlyMs =
      protectedUntilMs - atMs - suspendedMs(known, columns.invokedMs[renewedBy]!, atMs);
    if (grants > 1 || earlyMs <= 0) continue;
    report(findings['lease.no-early-expiry'], 'early-expiry', [renewedBy], atMs, () => {
      const at = revision + columns.baseRevision;
      const name = columns.leases[expiry];
      return `the keys of lease ${name} were deleted at revision ${at}, at least ${Math.round(earlyMs)} ms early, as ${describe(columns, renewedBy, 'pluperfect')}`;
    });
  }
  return expiries.length;
}

/** Returns the number of puts with a lease. */
function checkAttachments({ judgement, byRevision }: Known, leases: readonly LeaseFacts[]): number {
  const { columns, slot } = judgement;
  const expiredAt = new Map<number, number>();
  for (const { revision, candidates, expiry } of byRevision.unowned)
    if (expiry !== 0 && candidates.length === 0) expiredAt.set(expiry, revision);
  let attached = 0;
  for (const { revision, lease, value } of entriesOf(byRevision)) {
    if (lease === 0 || value === -1) continue;
    attached += 1;
    const op = slot[revision] ?? -1;
    if (op === -1) continue;
    const why = invalidBecause(
      columns,
      op,
      revision,
      leases[lease]!,
      expiredAt.get(lease) ?? Infinity,
    );
    if (why === undefined) continue;
    tell(
      judgement,
      'lease.attach-valid',
      why.kind,
      [leases[lease]!.revokedBy, op],
      () => `${describeResult(columns, op)} with lease ${columns.leases[lease]}, ${why.reason}`,
    );
  }
  return attached;
}

function invalidBecause(
  columns: Known['judgement']['columns'],
  op: number,
  revision: number,
  lease: LeaseFacts,
  expiredAt: number,
): { readonly kind: string; readonly reason: string } | undefined {
  if (lease.grants === 0) {
    if (!isWhole(columns)) return undefined;
    return { kind: 'never-granted', reason: 'which was never granted' };
  }
  if (columns.returnedMs[op]! < lease.grantSentMs)
    return { kind: 'before-grant', reason: 'which was granted only later' };
  if (lease.grants > 1) return undefined;
  if (lease.revokedBy !== -1 && lease.revokedAt < revision) {
    const at = lease.revokedAt + columns.baseRevision;
    return { kind: 'after-revoke', reason: `which had been revoked by revision ${at}` };
  }
  if (expiredAt >= revision) return undefined;
  const at = expiredAt + columns.baseRevision;
  return { kind: 'after-expiry', reason: `which had expired by revision ${at}` };
}

/** At the revision in a revoke's header no attached key lives. Returns the number of revokes of leases with keys. */
function checkRevokes({ judgement, byRevision }: Known): number {
  const { columns } = judgement;
  const { revision: headers, words, offset } = columns;
  const revokes = [...revokesByRevision(judgement).values()].flat();
  const due = revokes.toSorted((a, b) => headers[a]! - headers[b]!);
  const keysOf = columns.leases.map(() => new Set<number>());
  /** The last revision at which each lease lost a key. */
  const lostAt = new Int32Array(columns.leases.length);
  let withKeys = 0;
  for (let at = 0; at < columns.initial.length; at += kvWords)
    keysOf[columns.initial[at + 5]!]!.add(columns.initial[at]!);
  const settle = (before: number) => {
    while (due[0] !== undefined && headers[due[0]]! < before) {
      const op = due.shift()!;
      const lease = words[offset[op]!]!;
      const [key] = keysOf[lease]!;
      if (key !== undefined || lostAt[lease] === headers[op]) withKeys += 1;
      if (key === undefined) continue;
      const remark = `, but ${textOf(columns.keys[key])} attached to it was still there`;
      tell(judgement, 'lease.revoke-complete', 'key-survived', [op], () =>
        describeResult(columns, op, remark),
      );
    }
  };
  if (revokes.length === 0) return 0;
  for (const { revision, key, value, lease, before } of entriesOf(byRevision)) {
    settle(revision);
    if (before.lease !== 0) {
      keysOf[before.lease]!.delete(key);
      lostAt[before.lease] = revision;
    }
    if (value !== -1 && lease !== 0) keysOf[lease]!.add(key);
  }
  settle(byRevision.knownTo + 1);
  return withKeys;
}

/** Returns the number of leases that are overdue. Advisory: etcd guarantees no deadline. */
function checkLapsed({ judgement, byRevision }: Known, leases: readonly LeaseFacts[]): number {
  const { columns, findings, lastRevision } = judgement;
  if (byRevision.knownTo < lastRevision) return 0;
  const { attached } = byRevision.replay.machine;
  const endMs = lastMoment(columns);
  let lapsed = 0;
  for (let lease = 1; lease < leases.length; lease += 1) {
    const { lapsesAtMs, ttlMs, grants } = leases[lease]!;
    if (grants === 0 || endMs <= lapsesAtMs + overdueAfterMs(ttlMs)) continue;
    if (attached[lease] === 0) continue;
    lapsed += 1;
    report(
      findings['lease.eventual-expiry'],
      'still-there',
      [leases[lease]!.renewedBy],
      endMs,
      () => {
        const overdueMs = Math.round(endMs - lapsesAtMs);
        return `lease ${columns.leases[lease]} should have expired ${overdueMs} ms before the end, but ${attached[lease]} of its keys are still there`;
      },
    );
  }
  return lapsed;
}

/** The same for leases that a client could still revoke, although one leader had served writes since they lapsed. */
function checkRevokedLate({ judgement, followers }: Known, leases: readonly LeaseFacts[]): number {
  const { columns, findings } = judgement;
  const overdue = [...leases.entries()].filter(
    ([, { grants, revokedBy, revokeSentMs, lapsesAtMs, ttlMs }]) =>
      grants === 1 && revokedBy !== -1 && revokeSentMs > lapsesAtMs + overdueAfterMs(ttlMs),
  );
  if (overdue.length === 0) return 0;
  const seenMs = firstSeenMs(judgement);
  const late = overdue.filter(
    ([, { lapsesAtMs, revokeSentMs }]) =>
      (followers.findLast(({ atMs }) => atMs < revokeSentMs)?.atMs ?? Infinity) < lapsesAtMs &&
      seenMs.some((t) => t > revokeSentMs - 5000 && t < revokeSentMs - 3000),
  );
  for (const [lease, { renewedBy, revokedBy, revokeSentMs, lapsesAtMs }] of late)
    report(
      findings['lease.eventual-expiry'],
      'still-there',
      [renewedBy, revokedBy],
      revokeSentMs,
      () =>
        `lease ${columns.leases[lease]} should have expired ${Math.round(revokeSentMs - lapsesAtMs)} ms before it was revoked`,
    );
  return late.length;
}

function lastMoment({ returnedMs, records }: Known['judgement']['columns']): number {
  let lastMs = 0;
  for (const eachMs of returnedMs) if (eachMs !== Infinity) lastMs = Math.max(lastMs, eachMs);
  for (const eachMs of records.receivedMs) lastMs = Math.max(lastMs, eachMs);
  return lastMs;
}

function untilHole({ byRevision, judgement }: Known, counts: Outcome['counts']): Outcome {
  if (byRevision.knownTo >= judgement.lastRevision) return { counts };
  const knownTo = byRevision.knownTo + judgement.columns.baseRevision;
  return { counts, unknown: `Writes after revision ${knownTo} are unknown` };
}

/**
 * A keep-alive that is sent after a revoke was acknowledged must find no lease. etcd up to 3.5.22 and 3.6.4
 * may still renew it. Returns the number of such keep-alives.
 */
function checkRevived({ judgement }: Known, leases: readonly LeaseFacts[]): number {
  const { columns } = judgement;
  const { count, kind, status, words, offset, invokedMs, returnedMs } = columns;
  let sent = 0;
  for (let op = 0; op < count; op += 1) {
    if (kind[op] !== opKind.keepalive || status[op] !== opStatus.ok) continue;
    const { revokedBy, grants, grantSentMs } = leases[words[offset[op]!]!]!;
    if (revokedBy === -1 || invokedMs[op]! <= returnedMs[revokedBy]!) continue;
    const grantedAgain = grants > 1 || (grants === 1 && grantSentMs >= invokedMs[revokedBy]!);
    if (grantedAgain) continue;
    sent += 1;
    if (words[offset[op]! + 1]! <= 0) continue;
    tell(judgement, 'lease.revoke-complete', 'renewed-after-revoke', [revokedBy, op], () => {
      const revoked = describe(columns, revokedBy, 'pluperfect');
      return `${describeResult(columns, op)}, although ${revoked}`;
    });
  }
  return sent;
}

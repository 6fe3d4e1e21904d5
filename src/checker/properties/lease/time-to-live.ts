import { opKind, opStatus, kvWords } from '../../columns/columns.ts';
import { describeResult, textOf } from '../../describe.ts';
import { tell } from '../../judgement.ts';
import { entriesOf } from '../../revision/event-log.ts';
import type { Known } from '../known.ts';
import { type LeaseFacts, suspendedMs } from './lease-facts.ts';

/** The clocks of the client and the leader may differ by this much while a lease lives. */
const driftMs = 100;
/** A new leader extends leases by its election timeout, at most 50 s, and more if thousands would expire at once. */
const extensionMs = 60_000;

/** What etcd reports about a lease must agree with what it acknowledged. Returns how many answers were checked. */
export function checkTimeToLive(known: Known, leases: readonly LeaseFacts[]): number {
  const { count, kind, status, words, offset } = known.judgement.columns;
  const renewedBy = new Int32Array(leases.length).fill(-1);
  const asked: number[] = [];
  let answers = 0;
  for (let op = 0; op < count; op += 1) {
    if (status[op] !== opStatus.ok || kind[op]! < opKind.grant) continue;
    const lease = words[offset[op]!]!;
    const hasTime = words[offset[op]! + 1]! > 0;
    const asks = kind[op] === opKind.timeToLive;
    const findsNone = kind[op] === opKind.keepalive && !hasTime;
    if ((asks || findsNone) && leases[lease]!.grants === 1) {
      if (asks) asked.push(op);
      if (judgeTime(known, op, leases[lease]!, renewedBy[lease]!)) answers += 1;
    }
    const renews = kind[op] === opKind.grant || kind[op] === opKind.keepalive;
    if (renews && hasTime) renewedBy[lease] = op;
  }
  judgeKeys(known, asked);
  return answers;
}

/** Returns whether an earlier operation says anything about the answer. */
function judgeTime(known: Known, op: number, lease: LeaseFacts, renewal: number): boolean {
  const { columns } = known.judgement;
  const { words, offset, invokedMs, returnedMs } = columns;
  const { ttlMs, revokedBy, revokeSentMs } = lease;
  const wrong = (kind: string, evidence: number, why: string): void =>
    tell(known.judgement, 'lease.time-to-live', kind, [evidence, op], () =>
      describeResult(columns, op, `, ${why}`),
    );
  const exists = columns.kind[op] === opKind.timeToLive && words[offset[op]! + 2] !== 0;
  const answeredMs = words[offset[op]! + 1]! * 1000;
  const renewed = leaderKnows(known, renewal, op);
  const revoked = leaderKnows(known, revokedBy, op);
  const [sinceMs, untilMs] = [invokedMs[renewal]!, returnedMs[op]!];
  // Each member has its own least TTL, so the leader's may differ from that of the grant.
  const longestMs = Math.max(ttlMs, words[offset[op]! + 2]! * 1000);
  const renewedForMs = words[offset[renewal]! + 1]! * 1000;
  const leastMs = sinceMs + renewedForMs - untilMs - suspendedMs(known, sinceMs, untilMs);
  // etcd rounds down.
  const mostMs = exists ? answeredMs + 1000 : 0;
  if (revoked && exists) {
    wrong('revoked-lease', revokedBy, 'which had been revoked');
  } else if (answeredMs > longestMs + (renewed ? 0 : extensionMs)) {
    const kind = answeredMs >= endlessMs ? 'endless' : 'too-long';
    wrong(kind, renewal, `but it was granted for ${longestMs / 1000} s`);
  } else if (renewed && revokeSentMs > returnedMs[op]! && mostMs < leastMs - driftMs) {
    wrong('too-short', renewal, `but it had at least ${(leastMs / 1000).toFixed(1)} s left`);
  }
  return renewed || revoked;
}

/** A former leader answers with centuries; numbers here end at 32 bits. */
const endlessMs = (2 ** 31 - 1) * 1000;

/** How late a change of leader may be noticed, with room to spare. */
const noticedWithinMs = 3000;

/**
 * Whether the leader that answered `op` must know `earlier` (-1 is no operation). It answers questions about
 * leases from memory, without asking a quorum, so it may be a former leader, or a new one that has not caught
 * up. It must know what was acknowledged since it began to lead.
 */
function leaderKnows({ judgement, followers }: Known, earlier: number, op: number): boolean {
  const { invokedMs, returnedMs, member, members } = judgement.columns;
  if (earlier === -1 || returnedMs[earlier]! >= invokedMs[op]!) return false;
  const last = followers.findLast(({ atMs }) => atMs <= returnedMs[op]! + noticedWithinMs);
  if (last === undefined || last.atMs >= invokedMs[earlier]!) return false;
  return [earlier, op].every((each) => last.members.includes(members[member[each]!]!));
}

/** The time of a key on a lease: the rows of the writes that attached and detached it; -1 where unknown. */
interface Attachment {
  readonly key: number;
  readonly attachedBy: number;
  detachedBy: number;
  /** The last revision at which it is known to be attached. */
  through: number;
}

/**
 * Answers about leases (`asked`) may list only keys that were attached at some moment of the call, and must list those
 * that were attached all the time.
 */
function judgeKeys(known: Known, asked: readonly number[]): void {
  if (asked.length === 0) return;
  const { columns } = known.judgement;
  const { words, offset, invokedMs, returnedMs } = columns;
  const attachments = collectAttachments(known);
  const sentMs = lastWriteSentMs(known);
  for (const op of asked) {
    if (returnedMs[op]! >= sentMs.at(-1)!) continue;
    const at = offset[op]!;
    const ofLease = attachments.get(words[at]!) ?? [];
    const listed = new Set(words.subarray(at + 4, at + 4 + words[at + 3]!));
    const wrong = (kind: string, evidence: number, remark: (name: string) => string, key: number) =>
      tell(known.judgement, 'lease.time-to-live', kind, [evidence, op], () =>
        describeResult(columns, op, remark(textOf(columns.keys[key]))),
      );
    const foreign = new Set(listed);
    for (const { key, attachedBy, detachedBy, through } of ofLease) {
      if (listed.has(key)) {
        const wasSent = attachedBy === -1 || invokedMs[attachedBy]! <= returnedMs[op]!;
        if (wasSent && !leaderKnows(known, detachedBy, op)) foreign.delete(key);
        continue;
      }
      // A lease that is about to expire is reported as gone, without keys.
      const isLive = words[at + 1]! > 0;
      if (isLive && returnedMs[op]! < sentMs[through]! && leaderKnows(known, attachedBy, op))
        wrong('missing-key', attachedBy, (name) => `, but without its key ${name}`, key);
    }
    for (const key of foreign)
      wrong('foreign-key', -1, (name) => ` and the key ${name}, which was not attached to it`, key);
  }
}

/** By lease. */
function collectAttachments({ judgement, byRevision }: Known): Map<number, Attachment[]> {
  const { slot, columns } = judgement;
  const { initial } = columns;
  const found = new Map<number, Attachment[]>();
  const byKey = new Map<number, Attachment>();
  const attach = (lease: number, key: number, attachedBy: number): void => {
    const attachment = { key, attachedBy, detachedBy: -1, through: byRevision.knownTo };
    const all = found.get(lease) ?? [];
    found.set(lease, all);
    all.push(attachment);
    byKey.set(key, attachment);
  };
  for (let at = 0; at < initial.length; at += kvWords)
    if (initial[at + 5] !== 0) attach(initial[at + 5]!, initial[at]!, -1);
  for (const { revision, key, value, lease, before } of entriesOf(byRevision)) {
    const owner = slot[revision] ?? -1;
    // Even a put with the same lease detaches its key for a moment.
    const last = before.lease === 0 ? undefined : byKey.get(key);
    if (last !== undefined) Object.assign(last, { detachedBy: owner, through: revision - 1 });
    if (value !== -1 && lease !== 0) attach(lease, key, owner);
  }
  return found;
}

/** Per revision of the log, when the last acknowledged write up to it was sent. Later revisions were made after that. */
function lastWriteSentMs({ judgement: { slot, columns }, byRevision }: Known): Float64Array {
  const sentMs = new Float64Array(byRevision.knownTo + 1).fill(-Infinity);
  for (let revision = 1; revision < sentMs.length; revision += 1) {
    const op = slot[revision]!;
    const ownMs = columns.effective[op] === 1 ? columns.invokedMs[op]! : -Infinity;
    sentMs[revision] = Math.max(sentMs[revision - 1]!, ownMs);
  }
  return sentMs;
}

import { setTimeout as pause } from 'node:timers/promises';
import { allowWrites } from '../cluster/external/lock-cluster.ts';
import { watchOwnStalls } from '../cluster/stalls.ts';
import { openAdmin } from '../etcd/admin.ts';
import { whyWritesDiverge } from '../etcd/auth-revisions.ts';
import { type EtcdClient, type EtcdTarget, openClient } from '../etcd/client.ts';
import { DrillError } from '../lib/errors.ts';
import { shownMs, trackGaps, type WriteGaps } from '../load/write-gaps.ts';
import { needsLogin } from '../etcd/error.ts';
import type { Period } from '../lib/period.ts';

/** Outside the keys that a drill records, whose names begin with a letter. */
const key = 'drill/!heartbeat';
const everyMs = 200;
const deadlineMs = 1000;
/** With its default settings, etcd gives up on a write after this time. */
const slowestWriteMs = 7000;
const leadsWithinMs = 3000;
/** A healthy cluster answers at once; one that does not has no heartbeat. */
const beginsWithinMs = 3000;

/** A time without an acknowledged write; infinite if there never was one. */
export interface WritePause {
  readonly lengthMs: number;
  /** How much of it this machine stalled. */
  readonly stalledMs: number;
  /** Absent while it lasts. */
  readonly endedMs?: number;
}

/** Writes to a cluster all day, through every member, to see whether it works for its clients. */
export interface Heartbeat extends AsyncDisposable {
  /** The pauses that ended after `sinceMs`, and the current one. */
  pausesSince(sinceMs: number): WritePause[];
  lastWriteMs(): number;
  longestGapMs(): number;
  /** Pauses of a second or more, with the current one. */
  gaps(): WriteGaps['long'];
  writesPerSecond(): number;
  /** Undefined if no member has led in the last 3 s. */
  leader(): string | undefined;
  /** What to do, if etcd has denied the user every write. */
  refusal(): string | undefined;
}

/** Resolves after the first acknowledged write, or after 3 s without one. Throws if writes would do harm. */
export async function startHeartbeat(
  targets: readonly EtcdTarget[],
  nowMs: () => number = () => performance.now(),
): Promise<Heartbeat> {
  const harm = await whyWritesDiverge(targets);
  if (harm) throw new DrillError(harm);
  const stopping = new AbortController();
  const first = Promise.withResolvers<void>();
  const clients = targets.map((target) => openClient(target));
  // Shorter pauses are only the rhythm of this loop.
  const gaps = trackGaps(nowMs, everyMs);
  const stalls: Period[] = [];
  const stallWatch = watchOwnStalls(nowMs, (t, lastedMs) =>
    stalls.push({ fromMs: t - lastedMs, toMs: t }),
  );
  let isAlive = false;
  let isDenied = false;
  let recent: number[] = [];
  let leader: { readonly name: string; readonly seenMs: number } | undefined;
  const write = async (client: EtcdClient): Promise<void> => {
    const put = { kind: 'put', key, value: '' } as const;
    const outcome = await client.perform(put, { deadlineMs: slowestWriteMs });
    if (outcome.status !== 'ok') {
      isDenied ||= needsLogin(outcome.error.message);
      return;
    }
    const t = nowMs();
    gaps.acknowledged();
    isAlive = true;
    recent = [...recent.filter((each) => t - each < 1000), t];
    first.resolve();
  };
  const beat = async (client: EtcdClient): Promise<void> => {
    const admin = openAdmin(client);
    while (!stopping.signal.aborted) {
      // Waiting for a write that is lost would add to the pause; one that is slow still counts.
      void write(client);
      // Its short deadline also replaces a dead connection.
      const seen = await admin.status(deadlineMs).catch(() => undefined);
      if (seen?.leader !== undefined && seen.leader === seen.memberId)
        leader = { name: client.target.member, seenMs: nowMs() };
      await pause(everyMs);
    }
  };
  const currentPause = (): Period => ({ fromMs: nowMs() - gaps.sinceLastMs(), toMs: nowMs() });
  const beating = clients.map(beat);
  await Promise.race([first.promise, pause(beginsWithinMs, undefined, { ref: false })]);
  return {
    pausesSince(sinceMs) {
      if (!isAlive) return [{ lengthMs: Number.POSITIVE_INFINITY, stalledMs: 0 }];
      const ended = gaps.long.slice(gaps.long.findLastIndex(({ toMs }) => toMs <= sinceMs) + 1);
      const current = currentPause();
      return [...ended, current].map((span) => ({
        lengthMs: span.toMs - span.fromMs,
        stalledMs: stalls.reduce((sum, stall) => sum + overlapMs(span, stall), 0),
        ...(span !== current && { endedMs: span.toMs }),
      }));
    },
    lastWriteMs: () => nowMs() - gaps.sinceLastMs(),
    longestGapMs: gaps.longestMs,
    gaps: () =>
      [...gaps.long, currentPause()].filter(({ fromMs, toMs }) => toMs - fromMs >= shownMs),
    writesPerSecond: () => recent.filter((t) => nowMs() - t < 1000).length,
    leader: () => (leader && nowMs() - leader.seenMs < leadsWithinMs ? leader.name : undefined),
    refusal: () =>
      isDenied && !isAlive
        ? `drill may not write to the cluster. ${targets.some(({ credentials }) => credentials) ? '' : 'Name a `user` in the cluster file, unless the certificate names one. '}${allowWrites}`
        : undefined,
    async [Symbol.asyncDispose]() {
      stopping.abort();
      stallWatch[Symbol.dispose]();
      await Promise.all(beating);
      for (const client of clients) {
        await client.perform({ kind: 'delete', key }, { deadlineMs });
        await client[Symbol.asyncDispose]();
      }
    },
  };
}

const overlapMs = (one: Period, other: Period): number =>
  Math.max(0, Math.min(one.toMs, other.toMs) - Math.max(one.fromMs, other.fromMs));

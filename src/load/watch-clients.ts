import type { EtcdClient } from '../etcd/client.ts';
import type { HistorySink } from '../record/history/history.ts';
import { seededRandom } from '../lib/random.ts';
import { supports } from '../etcd/releases/features.ts';
import type { LoadSpec } from './spec.ts';
import { watchKinds, watchKindsOf, watchRequests, type WatchKind } from './watch-kinds.ts';
import { openWatchStream, type WatchStream } from './watch-stream.ts';
import { sleep } from '../lib/wait.ts';

const shortestMs = 500;
const longestMs = 3000;
const tickMs = 250;

/** A member with its etcd version, which decides the kinds of watches. */
export interface WatchedMember {
  readonly client: EtcdClient;
  readonly version: string;
}

/**
 * Opens streams of watches until `signal`, one after the other, for a few seconds each. Kinds and revisions
 * depend on the seed, the member's version and the revisions seen. Every response is recorded.
 */
export async function openWatches(
  members: readonly WatchedMember[],
  options: {
    readonly index: number;
    /** Number of clients. */
    readonly clients: number;
    readonly spec: LoadSpec;
    readonly seed: number;
    readonly nowMs: () => number;
    readonly sink: HistorySink;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  const { index, spec, nowMs, sink, signal } = options;
  const random = seededRandom(options.seed + Math.imul(index + 1, 0xc2b2ae35));
  let lastRevision = 0;

  const open = (
    client: EtcdClient,
    ...[first, ...others]: ReturnType<typeof watchRequests>
  ): WatchStream => {
    const stream = openWatchStream(client, first, { nowMs, sink, label: `watch${index}` });
    for (const other of others) stream.add(other);
    return stream;
  };
  const hold = async (stream: WatchStream, kind: WatchKind, version: string): Promise<void> => {
    const untilMs = nowMs() + shortestMs + random.integer(longestMs - shortestMs);
    while (nowMs() < untilMs && !signal.aborted) {
      // Without a last notification, events missing at the end would go unnoticed.
      const isClosing = untilMs - nowMs() <= 2 * tickMs;
      const canAsk = supports(version, 'watch progress requests');
      if (kind === 'progress' || (isClosing && canAsk)) stream.progress();
      await sleep(Math.max(1, Math.min(tickMs, untilMs - nowMs())), signal);
    }
    stream[Symbol.dispose]();
    lastRevision = Math.max(lastRevision, stream.headerRevision());
  };
  // The clients start with kinds far from each other, so that a short run covers all of them.
  const { clients } = options;
  const first = Math.floor((index * watchKinds.length) / clients);
  for (let turn = first; !signal.aborted; turn += 1) {
    const member = members[index % members.length];
    if (member === undefined) throw new Error('a load needs at least one member');
    const kinds = watchKindsOf(member.version);
    const kind = kinds[turn % kinds.length] ?? 'prefix';
    const requests = watchRequests(kind, spec, lastRevision, random);
    const stream = open(member.client, ...requests);
    await hold(stream, kind, member.version);
    const startRevision = stream.resumeRevision();
    const resumes = kind === 'resumed' || kind === 'compacted';
    if (!resumes || startRevision === undefined || signal.aborted) continue;
    const resumed = open(member.client, { ...requests[0], startRevision });
    await hold(resumed, kind, member.version);
  }
}

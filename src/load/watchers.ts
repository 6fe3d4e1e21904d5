import { openClient } from '../etcd/client.ts';
import { exitCode } from '../lib/errors.ts';
import { eventually, sleep } from '../lib/wait.ts';
import type { HistorySink } from '../record/history/history.ts';
import { type WatchRecord, revisionOf } from '../record/history/operation.ts';
import { wholeRange, ownWatchPrefix } from '../record/history/whole-range.ts';
import type { LoadTarget } from './load-target.ts';

/** One watcher on each member, of every key that the history can contain. */
export interface Watchers {
  /**
   * Sets the members to watch. New ones, and those that were removed and came back, are watched from
   * the start revision on.
   */
  follow(members: readonly LoadTarget[]): void;
  /** Waits until every member has sent an event of `revision` or later; returns those that did not. */
  caughtUpTo(revision: number, withinMs: number): Promise<WatcherBehind[]>;
  stop(): Promise<void>;
}

export interface WatcherBehind {
  readonly member: string;
  /** Revision of its last event. */
  readonly seenRevision: number;
}

/** Between attempts to watch a member that does not answer. */
const retryMs = 100;
/** After this silence the connection is pinged; etcd forbids pings more often than every 5 s. */
const silentMs = 6000;
const pingMs = 2000;
const checkEveryMs = 1000;
const pollMs = 20;

/**
 * Watches every key on every member from `startRevision` (default: 1). A broken stream is resumed after
 * the last revision seen, or from the compacted revision, as a new stream `member#n` (in later epochs
 * `member#epoch.n`). Each stream is recorded as it is; nothing is merged.
 */
export function startWatchers(options: {
  readonly members: readonly LoadTarget[];
  readonly nowMs: () => number;
  readonly sink: HistorySink;
  readonly startRevision?: number;
  /** Watches only the keys of drill. */
  readonly isShared?: boolean;
  /** Number of the epoch; the first is 1. */
  readonly epoch?: number;
  /** Also record the value that each event replaced. */
  readonly prevKv?: boolean;
}): Watchers {
  const watchers = new Map<string, Watcher>();
  const ending: Promise<void>[] = [];
  let stopped = false;
  const streams = new Map<string, number>();
  /** Numbers the streams of a member, so that their names are unique. */
  const nextStream = (member: string): number => {
    const number = (streams.get(member) ?? 0) + 1;
    streams.set(member, number);
    return number;
  };
  const follow = (members: readonly LoadTarget[]): void => {
    if (stopped) return;
    for (const [name, watcher] of watchers) {
      if (members.some((member) => member.name === name)) continue;
      watchers.delete(name);
      ending.push(watcher.stop());
    }
    for (const member of members) {
      if (watchers.has(member.name)) continue;
      watchers.set(member.name, startWatcher(member, nextStream, options));
    }
  };
  const behind = (revision: number): WatcherBehind[] =>
    [...watchers]
      .map(([member, { seen }]) => ({ member, seenRevision: seen() }))
      .filter(({ seenRevision }) => seenRevision < revision);
  follow(options.members);
  return {
    follow,
    async caughtUpTo(revision, withinMs) {
      const subject = `every watcher to reach revision ${revision}`;
      const wait = { subject, withinMs, everyMs: pollMs, code: exitCode.inconclusive };
      const caughtUp = () => {
        const late = behind(revision);
        // The last revisions may be those of others, which no event shows.
        if (options.isShared) for (const { member } of late) watchers.get(member)?.askProgress();
        return late.length === 0 || undefined;
      };
      await eventually(wait, caughtUp).catch(() => undefined); // the result names those behind
      return behind(revision);
    },
    async stop() {
      stopped = true;
      await Promise.all([...ending, ...[...watchers.values()].map(({ stop }) => stop())]);
    },
  };
}

interface Watcher {
  /** The revision up to which it has received everything. */
  seen(): number;
  askProgress(): void;
  stop(): Promise<void>;
}

function startWatcher(
  { name, address, root }: LoadTarget,
  nextStream: (member: string) => number,
  options: Parameters<typeof startWatchers>[0],
): Watcher {
  const { nowMs, sink, startRevision = 1, epoch = 1, prevKv = false, isShared = false } = options;
  const prefix = `${ownWatchPrefix(name)}${epoch === 1 ? '' : `${epoch}.`}`;
  const client = openClient({ member: name, address, ...root });
  const stopping = new AbortController();
  let seenRevision = 0;
  let nextRevision = startRevision;
  let askProgress = (): void => undefined;
  let heardMs = nowMs();

  const onRecord = (record: WatchRecord): void => {
    heardMs = record.receivedMs;
    for (const event of record.events) {
      const revision = revisionOf(event);
      seenRevision = Math.max(seenRevision, revision);
      nextRevision = Math.max(nextRevision, revision + 1);
    }
    // Not for `nextRevision`: some releases announce progress before the last events.
    if (record.kind === 'progress') seenRevision = Math.max(seenRevision, record.revision);
    if (record.compactRevision !== undefined) nextRevision = record.compactRevision;
    sink.watch(record);
  };

  const loop = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      heardMs = nowMs();
      const request = { ...wholeRange(isShared), startRevision: nextRevision, prevKv };
      const ended = Promise.withResolvers<void>();
      const finish = (): void => ended.resolve();
      const watch = client.watch(request, {
        stream: `${prefix}${nextStream(name)}`,
        nowMs,
        onEnd: finish,
        onRecord(record) {
          onRecord(record);
          if (record.kind === 'canceled') finish();
        },
      });
      askProgress = () => watch.progress();
      stopping.signal.addEventListener('abort', finish, { once: true });
      const checking = setInterval(() => {
        if (nowMs() - heardMs < silentMs) return;
        heardMs = nowMs();
        void watch.alive(pingMs).then((alive) => alive || finish());
      }, checkEveryMs);
      await ended.promise;
      clearInterval(checking);
      watch.close();
      stopping.signal.removeEventListener('abort', finish);
      await sleep(retryMs, stopping.signal);
    }
  };

  const running = loop();
  return {
    seen: () => seenRevision,
    askProgress: () => askProgress(),
    async stop() {
      stopping.abort();
      await running;
      await client[Symbol.asyncDispose]();
    },
  };
}

import { openAdmin } from '../../etcd/admin.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import { isProxy } from '../../etcd/is-proxy.ts';
import { countKeys, endOf } from '../../etcd/read-keys.ts';
import { supports } from '../../etcd/releases/features.ts';
import { hasFlaw } from '../../etcd/releases/releases.ts';
import { resourceExhausted, watchEvents } from '../../etcd/watch-events.ts';
import { spanOf, startsWith } from '../../lib/span.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { type ChangeLog, changeLog } from './change-log.ts';

export interface Changes {
  readonly clusterId: string;
  /** Older revisions were compacted, or not asked for; above `to` if every revision was compacted. */
  readonly from: number;
  readonly to: number;
  /** Changes before `from` were compacted, so they are unknown. */
  readonly isCompacted: boolean;
  readonly log: Omit<ChangeLog, 'add'>;
}

/** A busy member needs more than a minute for an answer with a million events. */
const silentWithinMs = 300_000;
const askEveryMs = 200;

/** etcd reads all keys of these revisions again, which slows a member down that many clients use. */
const usualRevisions = 100_000;

/** Reads the deletions and overwrites below `prefix` since `since` that were not compacted, with a watch. */
export async function readChanges(
  client: EtcdClient,
  prefix: string,
  since?: number,
): Promise<Changes> {
  await refuseProxy(client);
  const isTold = await tellsProgress(client);
  // A linearizable read, because the member may lag.
  const { revision: to, clusterId } = await countKeys(client, 0, Buffer.from(prefix));
  const span = { prefix, to, isTold };
  let fragment = false;
  let isCompacted = false;
  let repeatedFrom: number | undefined;
  let from = since ?? Math.max(1, to - usualRevisions);
  // The first revision has no event.
  if (to <= 1) return { clusterId, from: 2, to, isCompacted, log: changeLog() };
  while (from <= to) {
    const end = await watchUntil(client, { ...span, from, fragment });
    if ('log' in end) {
      // A compaction during the watch takes the previous values away, and only the next watch is told.
      if (!end.lacksPrevious || from === repeatedFrom)
        return { clusterId, from, to, isCompacted, log: end.log };
      repeatedFrom = from;
    } else if ('compacted' in end) {
      from = end.compacted + 1;
      isCompacted = true;
    } else fragment = true;
  }
  return { clusterId, from, to, isCompacted, log: changeLog() };
}

/** It passes on no requests for progress: before 3.4.19, it panics. */
async function refuseProxy(client: EtcdClient): Promise<void> {
  // Not every user may list members. Then the silence of a proxy tells.
  if (await isProxy(client))
    throw new DrillError(
      `${client.target.address} is an \`etcd grpc-proxy\`, which does not tell when it has sent all changes. ${nameMember}`,
    );
}

const nameMember = 'Name a member in `--endpoints` instead.';

/** Older members announce progress before they send all older events (etcd issue 15220), and 3.3 never does. */
async function tellsProgress(client: EtcdClient): Promise<boolean> {
  try {
    const { version } = await openAdmin(client).status();
    return supports(version, 'watch progress requests') && !hasFlaw(version, '15220');
  } catch (error) {
    // Only later releases keep their status from users without the role root.
    if (messageOf(error).includes('permission denied')) return true;
    throw error;
  }
}

interface WatchedRange {
  readonly prefix: string;
  readonly from: number;
  readonly to: number;
  /** Whether a progress notification tells the end. */
  readonly isTold: boolean;
  /** Splits large answers. Only as a last resort: it takes etcd up to 16 times as long. */
  readonly fragment: boolean;
}

/** `compacted`: the watch has to begin after this revision. */
type WatchResult =
  | { readonly log: ChangeLog; readonly lacksPrevious: boolean }
  | { readonly compacted: number }
  | { readonly tooLarge: true };

function watchUntil(
  client: EtcdClient,
  { prefix, from, to, isTold, fragment }: WatchedRange,
): Promise<WatchResult> {
  const { member } = client.target;
  const log = changeLog();
  const { promise, resolve, reject } = Promise.withResolvers<WatchResult>();
  let newest = 0;
  let lacksPrevious = false;
  // Every revision has an event in the whole keyspace, so there the last one tells the end.
  const watched = Buffer.from(isTold ? prefix : '');
  const listed = Buffer.from(prefix);
  const value = {
    key: watched.length === 0 ? Buffer.of(0) : watched,
    rangeEnd: endOf(watched),
    // etcd accepts the compacted revision itself, although its deletions or the keys before them are gone.
    startRevision: BigInt(Math.max(1, from - 1)),
    prevKv: true,
    fragment,
  };
  const silent = setTimeout(
    () =>
      reject(
        new DrillError(
          `${member} did not send all changes: it was silent for 5 minutes. List fewer, with a longer \`--prefix\` or with \`--since\`. If it is a proxy: ${nameMember}`,
        ),
      ),
    silentWithinMs,
  );
  const handle = watchEvents(
    client,
    { case: 'createRequest', value },
    {
      onEvent(event) {
        newest = event.kv.modRevision;
        if (newest < from || newest > to || !startsWith(spanOf(event.kv.key), listed)) return;
        log.add(event);
        lacksPrevious ||= !event.isPut && event.prev === undefined;
      },
      onAnswer(answer, hadEvents) {
        silent.refresh();
        const isEnd = isTold
          ? !hadEvents && !answer.created && Number(answer.header?.revision) >= to
          : newest >= to && !answer.fragment;
        if (answer.compactRevision > 0n) resolve({ compacted: Number(answer.compactRevision) });
        else if (answer.canceled) reject(refused(member, answer.cancelReason, isTold));
        else if (isEnd) resolve({ log, lacksPrevious });
      },
      onEnd: (failure) =>
        failure?.kind === 'status' && failure.code === resourceExhausted && !fragment
          ? resolve({ tooLarge: true })
          : reject(
              new DrillError(`${member} ended the watch: ${failure?.message ?? 'no reason given'}`),
            ),
    },
  );
  const ask = (): void => handle.send({ case: 'progressRequest', value: {} });
  const asking = isTold ? setInterval(ask, askEveryMs) : undefined;
  return promise.finally(() => {
    clearInterval(asking);
    clearTimeout(silent);
    handle.close();
  });
}

function refused(member: string, reason: string, isTold: boolean): DrillError {
  const advice = isTold
    ? ''
    : ' This version tells only in the whole keyspace when all changes were sent, so log in as a user who may read every key.';
  return new DrillError(`${member} refused to watch: ${reason || 'no reason given'}.${advice}`);
}

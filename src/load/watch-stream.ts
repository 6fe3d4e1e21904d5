import type { EtcdClient } from '../etcd/client.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';
import type { HistorySink } from '../record/history/history.ts';
import { type WatchRecord, type WatchRequest, revisionOf } from '../record/history/operation.ts';

/** A stream of watches on one member; every response is recorded. It is never resumed. */
export interface WatchStream extends Disposable {
  /** Its name in the history. */
  readonly name: string;
  /** The highest revision of its events; 0 before the first. */
  seenRevision(): number;
  /** Where a client resumes: after the last event, or at the oldest revision if its own was compacted. */
  resumeRevision(): number | undefined;
  /** The highest revision in a response header. */
  headerRevision(): number;
  /** Adds a watch to the stream. */
  add(request: WatchRequest): void;
  /** Requests a progress notification (etcd 3.4 and later). */
  progress(): void;
  /** Stops reading until `resume`. */
  pause(): void;
  resume(): void;
  /** Waits until etcd has created every watch so far; throws if the stream ends before. */
  created(options: { readonly withinMs: number; readonly signal?: AbortSignal }): Promise<void>;
  /** Waits for an event of `revision` or later; throws if the stream ends before. */
  reaches(
    revision: number,
    options: { readonly withinMs: number; readonly signal?: AbortSignal },
  ): Promise<void>;
  /** Why the stream ended; undefined while it is open. */
  endedBy(): string | undefined;
}

export interface WatchStreamOptions {
  readonly nowMs: () => number;
  readonly sink: HistorySink;
  /** Prefix of its name, without spaces: `timeline` for `timeline-1`. */
  readonly label: string;
  /** See `WatchOptions`. */
  readonly isSlow?: boolean | undefined;
  /** Called once, when it ends or is closed. */
  readonly onEnd?: (name: string) => void;
}

let opened = 0;

export function openWatchStream(
  client: EtcdClient,
  request: WatchRequest,
  { nowMs, sink, label, isSlow, onEnd }: WatchStreamOptions,
): WatchStream {
  const name = `${label}-${++opened}`;
  const { member } = client.target;
  let seenRevision = 0;
  let headerRevision = 0;
  let compactRevision: number | undefined;
  let uncreated = 1;
  let ended: string | undefined;

  let tellEnd = onEnd;
  const finish = (): void => {
    tellEnd?.(name);
    tellEnd = undefined;
  };
  const onRecord = (record: WatchRecord): void => {
    sink.watch(record);
    if (record.kind === 'created') uncreated -= 1;
    if (record.kind === 'canceled') ended = whyCanceled(record);
    compactRevision ??= record.compactRevision;
    headerRevision = Math.max(headerRevision, record.revision);
    for (const event of record.events) seenRevision = Math.max(seenRevision, revisionOf(event));
  };
  const handle = client.watch(request, {
    stream: name,
    nowMs,
    isSlow,
    onRecord,
    onEnd(end) {
      ended = end?.message ?? 'ended by etcd';
      finish();
    },
  });
  const until = async (
    subject: string,
    options: { readonly withinMs: number; readonly signal?: AbortSignal },
    reached: () => boolean,
  ): Promise<void> => {
    await eventually({ subject, code: exitCode.inconclusive, everyMs: 20, ...options }, () => {
      if (reached()) return true;
      if (ended === undefined) return undefined;
      throw new DrillError(
        `The stream ended while waiting for ${subject}: ${ended}`,
        exitCode.inconclusive,
      );
    });
  };
  return {
    name,
    seenRevision: () => seenRevision,
    resumeRevision: () => compactRevision ?? (seenRevision > 0 ? seenRevision + 1 : undefined),
    headerRevision: () => headerRevision,
    add(added) {
      uncreated += 1;
      handle.add(added);
    },
    progress: () => handle.progress(),
    pause: () => handle.pause(),
    resume: () => handle.resume(),
    created: (options) => until(`the watch ${name} on ${member}`, options, () => uncreated === 0),
    reaches: (revision, options) =>
      until(
        `an event of revision ${revision} on the watch ${name} on ${member}`,
        options,
        () => seenRevision >= revision,
      ),
    endedBy: () => ended,
    [Symbol.dispose]() {
      handle.close();
      finish();
    },
  };
}

/** etcd gives no reason for a compacted revision; this is the text of its own client. */
function whyCanceled({ compactRevision, reason }: WatchRecord): string {
  if (compactRevision !== undefined)
    return `required revision has been compacted, up to ${compactRevision}`;
  return reason ?? 'canceled by etcd';
}

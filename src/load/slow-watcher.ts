import type { HistorySink } from '../record/history/history.ts';
import type { WatchRequest } from '../record/history/operation.ts';
import type { EtcdClient } from '../etcd/client.ts';
import { DrillError } from '../lib/errors.ts';
import { sleep } from '../lib/wait.ts';
import { keyName } from './requests.ts';
import type { LoadSpec } from './spec.ts';
import { openWatchStream, type WatchStream } from './watch-stream.ts';

const opensWithinMs = 5000;
const afterFailureMs = 100;
/** Also long enough for a new event on most keys, which shows whether earlier ones are missing. */
const catchesUpWithinMs = 1000;

/** Watches slowly on each member in turn, until `signal`. Every response is recorded. */
export async function runSlowWatcher(
  clients: readonly EtcdClient[],
  options: Exclude<LoadSpec['slowWatcher'], false> & {
    readonly spec: LoadSpec;
    readonly nowMs: () => number;
    readonly sink: HistorySink;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  const { spec, watches, pauseMs, nowMs, sink, signal } = options;
  const wait = (ms: number) => sleep(ms, signal);
  for (let turn = 0; !signal.aborted; turn += 1) {
    const client = clients[turn % clients.length];
    if (client === undefined) throw new Error('a load needs at least one member');
    const open = (first: WatchRequest) => {
      const stream = openWatchStream(client, first, { nowMs, sink, label: 'slow', isSlow: true });
      return { ...stream, created: () => stream.created({ withinMs: opensWithinMs, signal }) };
    };
    await watchSlowly({ spec, watches, open, wait }, () => wait(pauseMs)).catch(
      (error: unknown) => {
        // The member is down or cut off, or the load has ended.
        if (error instanceof DrillError || signal.aborted) return wait(afterFailureMs);
        throw error;
      },
    );
  }
}

interface SlowStream extends Disposable, Pick<WatchStream, 'add' | 'pause' | 'resume'> {
  created(): Promise<void>;
}

/**
 * Opens many watches on one stream, each for one key of the load. Reads nothing until `meanwhile` has ended, and then
 * catches up. The more watches share the stream, the sooner etcd's buffers are full.
 */
export async function watchSlowly<T>(
  options: {
    readonly spec: LoadSpec;
    readonly watches: number;
    readonly open: (first: WatchRequest) => SlowStream;
    readonly wait: (ms: number) => Promise<unknown>;
  },
  meanwhile: () => Promise<T>,
): Promise<T> {
  const { spec, watches, open, wait } = options;
  const request = (index: number) => ({ key: keyName(spec, index % spec.keys), prevKv: true });
  using stream = open(request(0));
  for (let index = 1; index < watches; index += 1) stream.add(request(index));
  await stream.created();
  stream.pause();
  const result = await meanwhile();
  stream.resume();
  await wait(catchesUpWithinMs);
  return result;
}

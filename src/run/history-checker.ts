import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { allUnknown } from '../checker/judge.ts';
import type { PropertyResult } from '../checker/result.ts';
import { messageOf } from '../lib/errors.ts';
import type { JournalEvent } from '../record/journal/events.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';

const threadFile = new URL(
  `./history-checker-thread${import.meta.url.endsWith('.ts') ? '.ts' : '.js'}`,
  import.meta.url,
);

/** Checks one recorded history in a worker thread, so that the command stays responsive. */
export interface HistoryChecker extends AsyncDisposable {
  /** Loads the checker, which takes half a second of CPU; `check` does it if `start` was not called. */
  start(): void;
  /**
   * Checks the history in `folder`. If the thread fails (out
   * of memory, unreadable history), every property is unknown, with the reason.
   */
  check(
    run: RecordedRun,
    folder: string,
    onProgress?: OnProgress,
  ): Promise<readonly PropertyResult[]>;
}

/** Called every second while the history is checked. */
export type OnProgress = (doing: string, elapsedMs: number) => void;

/** Sent to the worker thread. */
export interface CheckRequest {
  /** Has the history. */
  readonly folder: string;
  readonly events: readonly JournalEvent[];
}

/** Sent by the worker thread. */
export type CheckMessage =
  | { readonly kind: 'doing'; readonly what: string }
  | { readonly kind: 'found'; readonly results: readonly PropertyResult[] };

const progressEveryMs = 1000;

/** The checker of one run. Its thread starts with `start`, ideally while the drill only waits. */
export function historyChecker(): HistoryChecker {
  let thread: { readonly worker: Worker; readonly crashed: Promise<never> } | undefined;
  const start = () => (thread ??= startThread());
  return {
    start: () => void start(),
    async check(run, folder, onProgress = () => undefined) {
      try {
        const { worker, crashed } = start();
        return await Promise.race([
          resultsOf(worker, { folder, events: run.events }, onProgress),
          crashed,
        ]);
      } catch (error) {
        return allUnknown(`The checker crashed: ${messageOf(error)}`);
      }
    },
    async [Symbol.asyncDispose]() {
      await thread?.worker.terminate();
    },
  };
}

function startThread() {
  // By default, short-lived objects alone take 200 MB.
  const worker = new Worker(threadFile, { resourceLimits: { maxYoungGenerationSizeMb: 16 } });
  const crashed = once(worker, 'exit').then(([code]) => {
    throw new Error(`its thread exited with code ${String(code)}`);
  });
  crashed.catch(() => undefined); // reported by `check`, if it runs
  return { worker, crashed };
}

async function resultsOf(
  worker: Worker,
  request: CheckRequest,
  onProgress: OnProgress,
): Promise<readonly PropertyResult[]> {
  const startedMs = performance.now();
  let doing = 'read the history';
  const ticking = setInterval(
    () => onProgress(doing, performance.now() - startedMs),
    progressEveryMs,
  );
  try {
    return await new Promise((resolve) => {
      worker.on('message', (message: CheckMessage) => {
        if (message.kind === 'doing') doing = message.what;
        else resolve(message.results);
      });
      worker.postMessage(request);
    });
  } finally {
    clearInterval(ticking);
  }
}

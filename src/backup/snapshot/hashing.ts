import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { fileHasher } from './hash-file.ts';

/** The SHA-256 of an open file, computed on another core. Dispose of it before the file is closed. */
export interface Hashing extends AsyncDisposable {
  /** Begins with a file that is still being written. */
  hashUpTo(end: number): void;
  /** Undefined if the file ends before `end`. */
  digest(end: number): Promise<string | undefined>;
}

/** Sent to the thread. */
export interface HashRequest {
  readonly end: number;
  readonly isLast: boolean;
}

const threadFile = new URL(
  `./hash-thread${import.meta.url.endsWith('.ts') ? '.ts' : '.js'}`,
  import.meta.url,
);

/** Less is hashed before a thread has started. */
const leastThreadBytes = 16 << 20;

export function startHashing(handle: number): Hashing {
  let thread: ReturnType<typeof startThread> | undefined;
  const send = (request: HashRequest): void => {
    if (request.end >= leastThreadBytes) thread ??= startThread(handle);
    thread?.worker.postMessage(request);
  };
  return {
    hashUpTo: (end) => send({ end, isLast: false }),
    async digest(end) {
      send({ end, isLast: true });
      return thread ? await thread.digest : fileHasher(handle).digest(end);
    },
    async [Symbol.asyncDispose]() {
      await thread?.worker.terminate();
    },
  };
}

function startThread(handle: number) {
  const worker = new Worker(threadFile, { workerData: handle });
  const digest = once(worker, 'message').then(([hex]) => hex as string | undefined);
  digest.catch(() => undefined); // thrown by `digest`
  return { worker, digest };
}

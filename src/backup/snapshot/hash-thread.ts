import { parentPort, workerData } from 'node:worker_threads';
import { fileHasher } from './hash-file.ts';
import type { HashRequest } from './hashing.ts';

const hasher = fileHasher(workerData as number);

parentPort?.on('message', ({ end, isLast }: HashRequest) => {
  if (isLast) parentPort?.postMessage(hasher.digest(end));
  else hasher.hashUpTo(end);
});

import pRetry from 'p-retry';
import { ApiError } from './api.ts';

/** The API server is busy, restarts, or is out of reach, so the same request may succeed later. */
export const isTransient = (error: unknown): error is ApiError =>
  error instanceof ApiError &&
  (error.status === undefined || error.status === 429 || error.status >= 500);

/** Repeats a request for about two minutes while it fails in that way. It must be harmless to perform it twice. */
export const retried = <T>(request: () => Promise<T>, signal?: AbortSignal): Promise<T> =>
  pRetry(request, {
    retries: 16,
    minTimeout: 200,
    maxTimeout: 10_000,
    shouldRetry: ({ error }) => isTransient(error) && !signal?.aborted,
  });

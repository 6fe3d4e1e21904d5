import type { Request, Result } from './operation.ts';

/** Size of the keys and values that a request has put. */
export function bytesIn(request: Request, result: Result | undefined): number {
  if (request.kind === 'put')
    return Buffer.byteLength(request.key) + Buffer.byteLength(request.value);
  if (request.kind !== 'txn' || result?.kind !== 'txn') return 0;
  return (result.succeeded ? request.success : request.failure).reduce(
    (sum, each, index) => sum + bytesIn(each, result.results[index]),
    0,
  );
}

import type { Request } from './operation.ts';

/** Size of the keys and values that a request puts. */
export function bytesIn(request: Request): number {
  const requests = request.kind === 'txn' ? request.success : [request];
  return requests
    .filter((each) => each.kind === 'put')
    .reduce((sum, { key, value }) => sum + Buffer.byteLength(key) + Buffer.byteLength(value), 0);
}

import { expect, test } from 'vitest';
import { awaitExpiry } from '../../src/load/lease-clients.ts';
import type { RecordedClient } from '../../src/load/recorded-client.ts';

test.for([
  ['until they are gone', [1, 1, 0]],
  ['until a read fails', [1, undefined]],
] as const)('reads the keys of a lapsed lease %s', async ([, counts]) => {
  let reads = 0;
  const perform = async () => {
    const count = counts[reads++];
    return count === undefined
      ? { status: 'unknown' }
      : { status: 'ok', result: { kind: 'range', count } };
  };
  const client = { perform } as unknown as RecordedClient;
  await awaitExpiry(() => client, ['k'], 1000, new AbortController().signal);
  expect(reads).toBe(counts.length);
});

import { expect, test } from 'vitest';
import type { RecordedClient } from '../../src/load/recorded-client.ts';
import { writeEach } from '../../src/steps/write-keys.ts';

test.each([
  [0, [100, 100, 50]],
  [2000, [100, 100, 50]],
  [4096, [64, 64, 64, 58]],
])('writes 250 values of %i bytes in transactions of %j', async (valueBytes, sizes) => {
  const sent: { key: string; value: string }[][] = [];
  const must = async ({ success }: { success: (typeof sent)[number] }) => sent.push(success);
  const keys = Array.from({ length: 250 }, (_, index) => `k${index}`);
  await writeEach({ must } as unknown as RecordedClient, keys, valueBytes);
  expect(sent.map(({ length }) => length)).toEqual(sizes);
  expect(sent.flat().map(({ key }) => key)).toEqual(keys);
  expect(sent[0]?.[0]?.value).toBe('k0#'.padEnd(valueBytes, '.'));
});

import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { openClient } from '../../src/etcd/client.ts';
import { clockAheadMs, shownAt } from '../../src/steps/rotate-certificates.ts';

test('a port that answers without a certificate, or does not listen, shows none', async () => {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  await using client = openClient({ member: 'm1', address });
  expect(await shownAt({ client }, address)).toBe('no certificate');
  await new Promise((closed) => server.close(closed));
  expect(await shownAt({ client }, address)).toBe('no certificate');
});

test('a clock that differs by seconds is measured, and one that differs by minutes is refused', async () => {
  const ahead = (ms: number) =>
    clockAheadMs({ session: { must: async () => `${Date.now() + ms}\n` } } as unknown as Member);
  expect(await ahead(15_000)).toBeCloseTo(15_000, -3);
  await expect(ahead(-100_000)).rejects.toThrow('differ by 100 s');
});

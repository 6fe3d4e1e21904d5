import { setTimeout as pause } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { seededRandom } from '../../src/lib/random.ts';
import { startTraffic } from '../../src/training/traffic.ts';

test('a member that hangs stops no orders through others, but is awaited for a quiet moment', async () => {
  const hanging = Promise.withResolvers<void>();
  const member = (answers: Promise<void>) =>
    ({ client: { perform: () => answers.then(() => ({ status: 'ok' })) } }) as unknown as Member;
  const members = [member(Promise.resolve()), member(hanging.promise)];
  await using traffic = await startTraffic(members, () => performance.now(), seededRandom(1));
  using _ = { [Symbol.dispose]: hanging.resolve };
  const orders = () =>
    [...traffic.written.keys()].filter((key) => key.startsWith('orders/')).length;
  await vi.waitFor(() => expect(orders()).toBeGreaterThan(2), { timeout: 20_000 });

  const quiet = traffic.whileQuiet(async () => {
    const before = orders();
    await pause(300);
    return orders() - before;
  });
  await pause(50);
  hanging.resolve();
  expect(await quiet).toBe(0);
});

test('an outage that begins just before a quiet moment counts', async () => {
  let nowMs = 0;
  const refusal = Promise.withResolvers<{ status: string }>();
  const perform = vi.fn<() => Promise<{ status: string }>>(() => refusal.promise);
  perform.mockResolvedValueOnce({ status: 'ok' });
  const client = {
    perform: (request: { kind: string }) => (request.kind === 'txn' ? { status: 'ok' } : perform()),
  };
  await using traffic = await startTraffic(
    [{ client } as unknown as Member],
    () => nowMs,
    seededRandom(1),
  );
  using _ = { [Symbol.dispose]: () => refusal.resolve({ status: 'unknown' }) };
  await vi.waitFor(() => expect(perform).toHaveBeenCalledTimes(2), { timeout: 20_000 });

  const quiet = traffic.whileQuiet(async () => undefined);
  await pause(10);
  nowMs = 1000;
  refusal.resolve({ status: 'unknown' });
  await quiet;
  expect(traffic.gaps.sinceLastMs()).toBe(1000);
});

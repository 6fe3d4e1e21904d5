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

import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { outageMs } from '../../src/diagnosis/outages.ts';
import { awakeClock, probeUntil } from '../../src/diagnosis/probes.ts';

test('a stall of drill itself adds little to the time of an answer', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  using now = vi.spyOn(performance, 'now').mockReturnValue(0);
  using awake = awakeClock();
  const readings = [3, 250, 10_250, 10_500].map((ms, index) => {
    now.mockReturnValue(ms);
    if (index > 0) vi.advanceTimersToNextTimer();
    return awake.read();
  });
  expect(readings).toEqual([3, 250, 750, 1000]);
});

test('the last probe of a watch waits long enough to show an outage', async () => {
  await using server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const clock = { read: () => performance.now(), [Symbol.dispose]: () => undefined };
  const [only] = await probeUntil({ member: 'm1', address }, performance.now() + 100, clock);
  expect(only?.outcome).toBe('hung');
  expect(only?.ms).toBeGreaterThan(outageMs + 250);
}, 30_000);

test('a closed port refuses', async () => {
  using clock = awakeClock();
  const target = { member: 'm1', address: '127.0.0.1:1' };
  expect(await probeUntil(target, performance.now() + 100, clock)).toContainEqual(
    expect.objectContaining({ outcome: 'refused' }),
  );
});

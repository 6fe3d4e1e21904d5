import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { watchSlowlyOn } from '../../src/chaos/slow-watch.ts';

/** What happens in which order, if the member reports these numbers of slow watches in turn, and then the last one. */
async function stepsWith(...slow: number[]) {
  await using metrics = createServer((_, response) =>
    response.end(
      `etcd_debugging_mvcc_slow_watcher_total ${slow.length > 1 ? slow.shift() : slow[0]}\n`,
    ),
  ).listen(0, '127.0.0.1');
  await once(metrics, 'listening');
  const address = `127.0.0.1:${(metrics.address() as AddressInfo).port}`;
  let nowMs = 0;
  const steps: string[] = [];
  const note = (what: string) => () => void steps.push(`${what} at ${nowMs}`);
  const stream = {
    add: () => undefined,
    created: async () => undefined,
    pause: note('pause'),
    resume: note('resume'),
    [Symbol.dispose]: note('close'),
  };
  const load = { run: async (ms: number) => void (nowMs += ms) };
  const stage = { watch: () => stream, load, nowMs: () => nowMs };
  const member = { name: 'm2', client: { target: { address } } };
  const reason = await watchSlowlyOn(stage as never, member as never, () => {
    note('begin')();
    return nowMs + 2000;
  });
  return { steps, reason };
}

test('begins once the watches are behind, and lasts from then on', async () => {
  expect(await stepsWith(0, 3, 240)).toEqual({
    steps: ['pause at 0', 'begin at 1200', 'resume at 3200', 'close at 4200'],
    reason: undefined,
  });
});

test('has no effect if etcd never has to wait', async () => {
  expect(await stepsWith(3)).toEqual({
    steps: ['pause at 0', 'resume at 8400', 'close at 9400'],
    reason: 'the watches on m2 did not fall behind',
  });
});

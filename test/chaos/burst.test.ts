import { expect, test } from 'vitest';
import { sendBurst } from '../../src/chaos/burst.ts';
import { seededRandom } from '../../src/lib/random.ts';
import type { Request } from '../../src/record/history/operation.ts';

type Stage = Parameters<typeof sendBurst>[0];
type Member = Parameters<typeof sendBurst>[1];

/** What a member receives if it answers the first `answered` requests. */
async function received(answered: number, untilMs = Infinity): Promise<Request[]> {
  const requests: Request[] = [];
  const stage = {
    random: seededRandom(1),
    nowMs: () => 100 * requests.length,
    load: { run: async () => undefined },
    client: () => ({
      perform: async (request: Request) => {
        requests.push(request);
        return { status: requests.length <= answered ? 'ok' : 'failed', result: { revision: 1 } };
      },
    }),
  };
  const member = { name: 'm1' };
  await sendBurst(
    stage as unknown as Stage,
    member as Member,
    {
      requests: 'put',
      keys: 10,
      bytes: 100,
    },
    () => untilMs,
  );
  return requests;
}

test('sends 800 writes, and never the same value twice', async () => {
  const requests = await received(Infinity);
  const values = requests.map((request) => (request.kind === 'put' ? request.value : ''));
  expect(values).toHaveLength(800);
  expect(new Set(values).size).toBe(800);
  expect(new Set(values.map(({ length }) => length))).toEqual(new Set([100]));
});

test('gives up at once if the member does not answer', async () => {
  expect(await received(0)).toHaveLength(32);
});

test('sends no more to a slow member once its time is over', async () => {
  expect((await received(Infinity, 4000)).length).toBeLessThanOrEqual(64);
});

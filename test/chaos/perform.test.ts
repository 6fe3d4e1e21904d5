import { setImmediate } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { performSequence } from '../../src/chaos/perform.ts';
import { seededRandom } from '../../src/lib/random.ts';
import type { Action } from '../../src/record/sequence.ts';
import type { Stage } from '../../src/run/stage.ts';

const step = vi.fn<(name: unknown, work: () => unknown) => unknown>((_name, work) => work());
const observe = vi.fn<Stage['observe']>();

/** Performs operations on three members, each with this answer to a defragmentation. */
async function shareOf(action: Action | Action[], defragment = async () => undefined, client = {}) {
  const voters = ['m1', 'm2', 'm3'].map((name) => ({
    name,
    state: 'running',
    image: { version: '3.7.3' },
    admin: {
      defragment,
      status: async () => ({ revision: 5 }),
      hashKv: async () => ({ hash: name, compactRevision: 0 }),
    },
  }));
  let passedMs = 0;
  const trigger = vi.fn<Stage['trigger']>();
  const stage: Partial<Record<keyof Stage, unknown>> = {
    cluster: {
      voters: () => voters,
      view: () => ({ leader: 'm1', term: 2 }),
      converges: async () => undefined,
    },
    step,
    load: { run: async () => undefined },
    observe,
    nowMs: () => (passedMs += 100),
    trigger,
    client: () => client,
    watch: () => undefined,
    random: seededRandom(1),
  };
  await performSequence(stage as Stage, [action].flat());
  return trigger.mock.calls;
}
const none = [[false, '0 of 1 faults and operations took effect']];
const all = [[true, '1 of 1 faults and operations took effect']];

test('an operation with nothing to do did not take effect', async () => {
  expect(await shareOf({ at: 'recovery', do: 'remove-member', on: 'follower 1' })).toEqual(none);
});

test('an action without a member is recorded as skipped', async () => {
  expect(await shareOf({ at: 'recovery', do: 'defragment', on: 'same' })).toEqual(none);
  expect(observe).toHaveBeenLastCalledWith('skipped', {
    action: 'Choose a member for defragment',
    reason: 'no member is available',
  });
});

test('an operation took effect only if it succeeded at least once', async () => {
  const defragment: Action = { at: 'recovery', do: 'defragment', on: 'leader', for: '1s' };
  const failing = (after: number) => {
    let calls = 0;
    return async () => {
      if (++calls > after) throw new Error('etcdserver: request timed out');
      return undefined;
    };
  };
  expect(await shareOf(defragment, failing(0))).toEqual(none);
  expect(observe).toHaveBeenLastCalledWith('skipped', expect.anything());
  expect(await shareOf(defragment, failing(1))).toEqual(all);
  expect(observe).toHaveBeenLastCalledWith('cut-short', expect.anything());
});

test('the next action waits until an operation has ended its preparations', async () => {
  const order: string[] = [];
  const client = {
    async must() {
      await setImmediate();
      order.push('prepared');
      return { count: Infinity };
    },
    perform: async () => ({ status: 'failed' }),
  };
  const actions: Action[] = [
    { at: 'recovery', do: 'burst', on: 'leader', with: { requests: 'range-txn' } },
    { at: '0ms', do: 'defragment', on: 'same' },
  ];
  await shareOf(actions, async () => void order.push('defragmented'), client);
  expect(order).toEqual(['prepared', 'defragmented']);
});

test('an action without a member has a step, too, by which `shrink` counts actions', async () => {
  step.mockClear();
  expect(await shareOf({ at: 'recovery', do: 'defragment', on: 'same' })).toEqual(none);
  expect(step.mock.calls.map(([name]) => name)).toMatchObject([{ id: 'action' }]);
});

test.each(['burst', 'compact'])('%s took effect only if etcd acknowledged it', async (name) => {
  const action: Action = { at: 'recovery', do: name, on: 'leader', for: '1s' };
  const acknowledging = (times: number) => ({
    must: async () => ({ revision: 5 }),
    perform: async () =>
      times-- > 0 ? { status: 'ok' } : { status: 'unknown', error: { message: 'timed out' } },
  });
  expect(await shareOf(action, undefined, acknowledging(0))).toEqual(none);
  expect(await shareOf(action, undefined, acknowledging(1))).toEqual(all);
});

test('a transfer to the leader did not take effect', async () => {
  expect(await shareOf({ at: 'recovery', do: 'transfer', on: 'leader' })).toEqual(none);
});

test('a sequence that ends early does not pass, even if the members agree at the end', async () => {
  const action: Action = { at: 'recovery', do: 'defragment', on: 'leader' };
  expect(await shareOf([action, action])).toEqual([
    [false, 'The sequence ended early, because the data of members differed'],
    ...all,
  ]);
});

test('an action on a member by name is refused, because it would hit another one', async () => {
  await expect(shareOf({ at: 'recovery', do: 'defragment', on: 'm2' })).rejects.toThrow(
    "The action `defragment` has `on: 'm2'`.",
  );
});

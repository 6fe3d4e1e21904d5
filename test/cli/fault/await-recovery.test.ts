import { expect, test } from 'vitest';
import {
  awaitRecovery,
  withoutStuckLearners,
  healthyOf,
} from '../../../src/cli/fault/await-recovery.ts';

/** A member that is healthy from its answer number `from` on. */
function member(name: string, from: number, state: 'running' | 'exited' = 'running') {
  let asked = 0;
  const health = async () => ({ healthy: ++asked >= from, reason: 'it has no leader' });
  return { name, state, health, admin: { status: async () => ({ raftIndex: 9 }) as never } };
}

async function after(members: ReturnType<typeof member>[], withinMs: number, down: string[] = []) {
  const lines: string[] = [];
  const say = (line: string) => void lines.push(line.trim());
  const { signal } = new AbortController();
  return [
    await awaitRecovery(members, { atTimes: { down }, parameters: {} }, say, signal, withinMs),
    lines.at(-1),
  ];
}

test('waits for a member that takes a while to rejoin', async () => {
  expect(await after([member('m1', 1), member('m2', 2)], 60_000)).toEqual([
    true,
    'healthy: m1 and m2',
  ]);
});

test.for(['running', 'exited'] as const)('fails if a member is %s and unhealthy', async (state) => {
  expect(await after([member('m1', 1), member('m2', Infinity, state)], 0)).toEqual([
    false,
    'not recovered: m2 is unhealthy (it has no leader)',
  ]);
});

test('does not wait for a member that had to exit, but fails if none is left', async () => {
  const exited = member('m2', Infinity, 'exited');
  expect(await after([member('m1', 0), exited], 60_000, ['m2'])).toEqual([true, 'healthy: m1']);
  expect(await after([exited], 60_000, ['m2'])).toEqual([
    false,
    'not recovered: no member is left',
  ]);
});

test('expects nothing of members that were unhealthy before', async () => {
  expect(await healthyOf([member('m1', 1), member('m2', 2)])).toMatchObject([{ name: 'm1' }]);
});

test.for([
  [8, false, 'not recovered: the learner m2 has not caught up'],
  [9, true, 'healthy: m1 and m2'],
] as const)(
  'with a voter at entry 9, a learner at %i has recovered: %s',
  async ([raftIndex, ...end]) => {
    const admin = { status: async () => ({ isLearner: true, raftIndex }) as never };
    const members = [member('m1', 1), { ...member('m2', 1), admin }];
    expect(await after(members, 0)).toEqual(end);
    // If it is behind before the fault, nothing is expected of it.
    expect(await withoutStuckLearners(members, 0)).toHaveLength(end[0] ? 2 : 1);
  },
);

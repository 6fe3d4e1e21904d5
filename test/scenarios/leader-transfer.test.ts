import { afterEach, expect, test, vi } from 'vitest';
import { exitCode } from '../../src/lib/errors.ts';
import leaderTransfer from '../../src/scenarios/leader-transfer.ts';

afterEach(() => vi.useRealTimers());

test.each([
  [false, exitCode.violated],
  [true, exitCode.inconclusive],
])('if MoveLeader never works (external: %s), the exit code is %d', async (isShared, code) => {
  vi.useFakeTimers();
  const members = ['m1', 'm2'].map((name) => ({
    name,
    admin: { status: async () => ({ memberId: name, leader: 'm1' }), moveLeader: async () => {} },
  }));
  const stage = {
    cluster: {
      isShared,
      voters: () => members,
      leader: async () => members[0],
      member: () => members[0],
      view: () => ({ leader: 'm1', term: 2 }),
    },
    step: (_: unknown, body: () => unknown) => body(),
    nowMs: () => 0,
    parameters: { how: 'move', rounds: 1 },
  };
  const ended = expect(leaderTransfer.timeline(stage as never)).rejects.toMatchObject({ code });
  await vi.advanceTimersByTimeAsync(10_000);
  await ended;
});

test('says that a single voter has nobody to hand over to', async () => {
  const only = { name: 'm1' };
  const triggers: unknown[] = [];
  await leaderTransfer.timeline({
    cluster: { voters: () => [only], leader: async () => only },
    step: async () => undefined,
    trigger: (...told: unknown[]) => triggers.push(told),
    parameters: { how: 'move', rounds: 2 },
  } as never);
  expect(triggers).toEqual([[false, 'The cluster has no other voter to take over']]);
});

import { expect, test, vi } from 'vitest';
import { verifyRecovered } from '../../../src/faults/process/restart-recovery.ts';
import { DrillError } from '../../../src/lib/errors.ts';

test('waits for a container that its restart policy starts again after a crash', async () => {
  const member = {
    name: 'm1',
    state: 'exited',
    isUp: async () => true,
    admin: { status: async () => ({}) },
    session: {
      async must() {
        if (member.state === 'exited') throw new DrillError('the shell in the sidecar closed');
        return '1 Ssl';
      },
    },
  };
  setTimeout(() => (member.state = 'running'), 10);
  expect(await verifyRecovered([member as never])).toEqual(['m1 runs (PID 1)']);
});

test('does not say that a member runs if it exited after its start', async () => {
  vi.useFakeTimers();
  const member = {
    name: 'm1',
    state: 'running',
    admin: {
      async status() {
        member.state = 'exited';
        throw new Error('refused');
      },
    },
    session: { must: async () => '1 Ssl' },
  };
  const said = verifyRecovered([member as never]).catch(String);
  await vi.advanceTimersByTimeAsync(20_000);
  vi.useRealTimers();
  expect(await said).toContain('m1 exited soon after its start');
});

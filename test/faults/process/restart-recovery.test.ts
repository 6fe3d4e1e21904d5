import { expect, test } from 'vitest';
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

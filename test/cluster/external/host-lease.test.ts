import { expect, test } from 'vitest';
import { requireNoLease } from '../../../src/cluster/external/host-lease.ts';
import { DrillError } from '../../../src/lib/errors.ts';

test('a lost connection is not taken for another drill', async () => {
  const lost = new DrillError('The SSH connection to h1 has ended');
  const session = { run: () => Promise.reject(lost) };
  await expect(requireNoLease(session as never, 'h1')).rejects.toBe(lost);
});

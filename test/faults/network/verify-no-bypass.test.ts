import { expect, test } from 'vitest';
import type { FaultTarget } from '../../../src/cluster/fault.ts';
import { verifyNoBypass } from '../../../src/faults/network/verify-no-bypass.ts';

/** A member for which `ss` prints these ends of a connection. */
const memberWith = (name: string, ends: string) =>
  ({
    name,
    address: `10.0.0.${name.slice(1)}`,
    session: { run: async () => ({ code: 0, stdout: `0 0 ${ends}\n`, stderr: '' }) },
  }) as unknown as FaultTarget;

test.for([
  ['[fd00::1]:4000 [fd00::2]:2380', '[fd00::2]:2380 [fd00::1]:4000', 'm1 reaches m2 at fd00::2'],
  ['[fd00::1]:2380 [fd00::2]:4000', '[fd00::2]:4000 [fd00::1]:2380', 'm1 reaches m2 at fd00::2'],
  ['10.1.0.1:4000 10.1.0.2:2380', '10.1.0.2:2380 10.1.0.1:4000', 'm1 reaches m2 at 10.1.0.2'],
  ['10.1.0.1:4000 10.0.0.2:2380', '10.0.0.2:2380 10.1.0.1:4000', 'm2 reaches m1 at 10.1.0.1'],
  // Each to a third member.
  ['[fd00::1]:4000 [fd00::3]:2380', '[fd00::2]:2380 [fd00::3]:4000', undefined],
  // The kernel keeps a connection whose packets are dropped.
  ['10.0.0.1:4000 10.0.0.2:2380', '[::ffff:10.0.0.2]:2380 [::ffff:10.0.0.1]:4000', undefined],
] as const)('a cut between members with %s and %s', async ([first, second, bypass]) => {
  const severed = [{ from: memberWith('m1', first), to: memberWith('m2', second) }];
  const reason = await verifyNoBypass(severed).then(() => undefined, String);
  expect(reason).toEqual(bypass && expect.stringContaining(bypass));
});

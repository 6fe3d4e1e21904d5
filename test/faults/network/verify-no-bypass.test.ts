import { expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { reset } from '../../../src/faults/network/reset.ts';
import { verifyNoBypass } from '../../../src/faults/network/verify-no-bypass.ts';

/** A member for which `ss` prints these ends of a connection. */
const memberWith = (name: string, ends: string) =>
  ({
    name,
    address: `10.0.0.${name.slice(1)}`,
    session: {
      run: async () => ({ code: 0, stdout: `0 0 ${ends}\n`, stderr: '' }),
      must: async () => `0 0 ${ends}\n`,
    },
  }) as unknown as Member;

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

test('a reset is not injected if it would miss a peer', async () => {
  const m1 = memberWith('m1', '10.1.0.1:4000 10.1.0.2:2380');
  const m2 = memberWith('m2', '10.1.0.2:2380 10.1.0.1:4000');
  const prepared = await reset([m1], [m2]).prepare('1');
  await expect(prepared.inject()).rejects.toThrow('m1 reaches m2 at 10.1.0.2');
});

import { expect, test } from 'vitest';
import type { FaultTarget } from '../../../src/cluster/fault.ts';
import { canReset } from '../../../src/faults/network/connections.ts';

test.for([
  ['10.0.0.1', true],
  ['127.0.0.1', true],
  ['10.0.0.2', false],
] as const)('with a peer port on %s, a test of `ss -K` at 10.0.0.1 is %s', async ([ip, works]) => {
  const must = async (script: string) =>
    script.includes(`/dev/tcp/${ip}/2380`) ? `ESTAB 0 0 ${ip}:41000 ${ip}:2380\n` : '';
  const member = { address: '10.0.0.1', session: { must } } as unknown as FaultTarget;
  expect(await canReset(member, 2380)).toBe(works);
});

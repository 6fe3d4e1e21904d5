import { expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { cpuQuota } from '../../../src/faults/resources/cpu-quota.ts';
import { prepareFault } from '../../fixtures/fault-phases.ts';

/** Prepares a quota of 50% for a member whose `cpu.max` is `before`. */
function halfACpu(before: string) {
  const session = {
    must: async (script: string) => (script.includes('echo "$cg"') ? '2\n/cg/m1\n' : before),
    run: async () => ({ code: 1 }),
  };
  const member = {
    name: 'm1',
    state: 'running',
    tools: async () => ({ container: 'tools', session }),
    process: async () => ({ containerId: 'm1' }),
  };
  return prepareFault(cpuQuota(member as unknown as Member, { percent: 50 }));
}

test('does not raise the limit that a member has', async () => {
  await expect(halfACpu('25000 100000')).rejects.toThrow('m1 is already limited to 25% of a CPU');
});

test.for(['max 100000', '100000 100000'])('lowers a limit of %s', async (before) => {
  expect((await halfACpu(before)).commands.inject.join()).toContain('echo 50000 100000');
});

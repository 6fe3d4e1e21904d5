import { expect, test } from 'vitest';
import type { EtcdEnding, Member } from '../../../src/cluster/member.ts';
import { memoryLimit } from '../../../src/faults/resources/memory-limit.ts';
import { prepareFault } from '../../fixtures/fault-phases.ts';

/** Verifies the fault on a member that has exited, which Docker describes like this from one call to the next. */
async function verified(kills: number, ...endings: readonly EtcdEnding[]): Promise<string[]> {
  const left = [...endings];
  const counts = [4, 4 + kills];
  const must = async (script: string) => {
    if (script.includes('oom_kill')) return `${counts.shift()}\n`;
    return script.includes('echo "$cg"') ? '2\n/cg/m1\n' : 'max\n';
  };
  const member = {
    name: 'm1',
    state: 'running',
    tools: async () => ({ container: 'tools', session: { must } }),
    process: async () => ({ hostPid: 7, containerId: 'm1' }),
    ending: async () => left.shift() ?? endings.at(-1),
  };
  const phases = await prepareFault(memoryLimit(member as unknown as Member));
  member.state = 'exited';
  return phases.verify();
}

test('waits until Docker reports why etcd was killed', async () => {
  const killed = { exitCode: 137, outOfMemory: false };
  expect(await verified(0, killed, killed, { ...killed, outOfMemory: true })).toEqual([
    'the kernel killed m1: out of memory (exit code 137)',
  ]);
});

test('relies on the counter of the kernel if Docker never reports why', async () => {
  const killed = { exitCode: 137, outOfMemory: false };
  const [counted, uncounted] = await Promise.allSettled([verified(1, killed), verified(0, killed)]);
  expect([counted.status, uncounted.status]).toEqual(['fulfilled', 'rejected']);
}, 30_000); // it waits for Docker first

test('is not verified if etcd exited by itself', async () => {
  await expect(verified(1, { exitCode: 2, outOfMemory: false })).rejects.toThrow(
    'm1 exited with code 2, but neither Docker nor the kernel reports that it ran out of memory',
  );
});

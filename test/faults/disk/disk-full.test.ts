import { expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { diskFull } from '../../../src/faults/disk/disk-full.ts';
import { prepareFault } from '../../fixtures/fault-phases.ts';

test('is not verified if less space is free than it should leave', async () => {
  const session = { must: async () => '4096\n', run: async () => ({ code: 1, stdout: '' }) };
  const member = { name: 'm1', disk: { container: 'h', session, image: '', path: '/data' } };
  const leaving = (free: number) => prepareFault(diskFull(member as unknown as Member, { free }));
  await expect(leaving(8192)).rejects.toThrow('m1 has only 4096 bytes free without the fault');
  await expect(leaving(0)).rejects.toThrow('only 4096 bytes free');
  await expect(leaving(1024)).resolves.toBeDefined();
});

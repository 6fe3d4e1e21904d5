import { afterAll, beforeAll, expect, test } from 'vitest';
import { FaultNotVerified } from '../../../src/cluster/fault.ts';
import { withMount, requireDisk } from '../../../src/cluster/member-disk.ts';
import { smallestDiskBytes } from '../../../src/cluster/spec.ts';
import { poolFull } from '../../../src/faults/disk/pool-full.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';

let started: TestMembers;
beforeAll(async () => {
  started = await startMembers(
    { members: 2, disks: { data: smallestDiskBytes, cloneable: true } },
    { name: 'pool' },
  );
});
afterAll(() => started?.[Symbol.asyncDispose]());

/** Writes 4 MB to the disk of a member, and says what happened. */
async function write(member: string): Promise<string> {
  const disk = requireDisk(started.cluster.member(member));
  const write4MB = 'dd if=/dev/zero of="$at/new" bs=1M count=4 conv=fsync 2>&1; rm -f "$at/new"';
  return disk.session.must(withMount('write', disk, write4MB));
}

test('names the members that share the pool, if some are missing', async () => {
  const fault = poolFull([started.cluster.member('m1')]);
  await expect(fault.prepare('p1')).rejects.toThrow(
    'pool-full got only m1, but m2 would be affected too: name all members, for example with `--target all`.',
  );
});

test('writes fail although the disk has free space, until the fault is reverted', async () => {
  const fault = await poolFull(started.cluster.members).prepare('p2');
  await expect(fault.verify()).rejects.toThrow(FaultNotVerified);
  // Not to m1: there the next write might get the same blocks, which need no more space.
  expect(await write('m2')).toMatch(/4194304 bytes/);
  await fault.inject();
  expect(await fault.verify()).toEqual([expect.stringMatching(/no space left on device$/)]);
  expect(await write('m1')).toMatch(/No space left on device|Input\/output error/);
  await fault.heal();
  expect(await fault.verifyHealed()).toHaveLength(1);
  expect(await write('m1')).toMatch(/4194304 bytes/);
});

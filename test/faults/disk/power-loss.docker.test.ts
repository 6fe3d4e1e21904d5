import { afterAll, beforeAll, expect, test } from 'vitest';
import { FaultNotVerified } from '../../../src/cluster/fault.ts';
import {
  type MemberDisk,
  keepMounted,
  withMount,
  requireDisk,
} from '../../../src/cluster/member-disk.ts';
import type { Member } from '../../../src/cluster/member.ts';
import { smallestDiskBytes } from '../../../src/cluster/spec.ts';
import { powerLoss } from '../../../src/faults/disk/power-loss.ts';
import { syncDisks } from '../../../src/steps/sync-disks.ts';
import { type TestMembers, healthy, startMembers } from '../../fixtures/docker/members.ts';

let started: TestMembers;
let m1: Member;
let m2: Member;
beforeAll(async () => {
  const disks = { data: smallestDiskBytes, cloneable: true };
  started = await startMembers({ members: 2, disks }, { name: 'power' });
  [m1, m2] = [started.cluster.member('m1'), started.cluster.member('m2')];
  await syncDisks(started.cluster.members);
});
afterAll(() => started?.[Symbol.asyncDispose]());

const put = async (value: string): Promise<string> =>
  (await m1.client.perform({ kind: 'put', key: 'k', value }, { deadlineMs: 5000 })).status;

/** Runs `script` with the disk of m1 mounted at `/tmp/look`. */
const onDisk = (script: string): Promise<string> => {
  const disk = requireDisk(m1);
  return disk.session.must(withMount('look', disk, script));
};

test('rejects a member without a separate disk, and says how to add one', () => {
  expect(() => powerLoss([{ name: 'm7' } as Member])).toThrow(
    'm7 has no separate data disk. Add `disks: { data: 400 * 1024 * 1024 }` to the cluster of the drill, or `--disks` to `drill up`.',
  );
  expect(() => powerLoss([])).toThrow('power-loss got no members: name at least one.');
});

test('works on disks that cannot be cloned', async () => {
  await using plain = await startMembers(
    { members: 1, disks: { data: smallestDiskBytes } },
    { name: 'plain' },
  );
  const member = plain.cluster.member('m1');
  await syncDisks([member]);
  const fault = await powerLoss([member]).prepare('p0');
  await fault.inject();
  expect(await fault.verify()).toEqual([
    'the data disk of m1 lost a file that was written right before and not synced',
  ]);
  await member.start();
  await healthy(member);
});

test('loses unsynced files, but no write that etcd acknowledged', async () => {
  await expect.poll(() => put('acknowledged'), { timeout: 30_000 }).toBe('ok');
  await onDisk('echo synced >/tmp/look/synced && sync -f /tmp/look && echo lost >/tmp/look/lost');
  const fault = await powerLoss([m1, m2]).prepare('p1');
  await fault.inject();
  expect([m1.state, m2.state]).toEqual(['killed', 'killed']);
  expect(await fault.verify()).toEqual(
    ['m1', 'm2'].map(
      (name) => `the data disk of ${name} lost a file that was written right before and not synced`,
    ),
  );
  expect(await onDisk('cat /tmp/look/synced /tmp/look/lost 2>/dev/null; true')).toBe('synced\n');
  await Promise.all([m1.start(), m2.start()]);
  await healthy(m1);
  const read = () => m1.client.perform({ kind: 'range', key: 'k' }, { deadlineMs: 5000 });
  await expect
    .poll(read, { timeout: 30_000 })
    .toMatchObject({ status: 'ok', result: { kvs: [{ value: 'acknowledged' }] } });
});

const isMounted = async ({ session, device }: MemberDisk): Promise<boolean> =>
  (await session.run(`[ -e /sys/fs/ext4/$(basename ${device}) ]`)).code === 0;

test('works on disks that stay mounted when etcd dies, as on a real host', async () => {
  const disk = requireDisk(m1);
  await disk.session.must(keepMounted(disk));
  await m1.kill();
  expect(await isMounted(disk)).toBe(true);
  const fault = await powerLoss([m1]).prepare('p4');
  await fault.inject();
  expect(await fault.verify()).toHaveLength(1);
  expect(await isMounted(disk)).toBe(false);
  await m1.start();
  await healthy(m1);
});

test('is not verified if the unsynced file still exists', async () => {
  const fault = await powerLoss([m1]).prepare('p2');
  // The fault overwrites this file without a sync, so the old content comes back.
  await onDisk('echo before >/tmp/look/.drill-p2 && sync -f /tmp/look');
  await fault.inject();
  await expect(fault.verify()).rejects.toThrow(
    new FaultNotVerified('the data disk of m1 still has a file that was not synced'),
  );
  await m1.start();
  await healthy(m1);
});

test('is not verified after a plain kill', async () => {
  const fault = await powerLoss([m1]).prepare('p3');
  await m1.kill();
  // A container that starts at the same moment has a copy of the mount.
  await expect.poll(() => isMounted(requireDisk(m1)), { timeout: 30_000 }).toBe(false);
  await expect(fault.verify()).rejects.toThrow(
    new FaultNotVerified('the data disk of m1 was unmounted cleanly, so nothing was lost'),
  );
  await m1.start();
  await healthy(m1);
});

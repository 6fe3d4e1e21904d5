import { afterAll, beforeAll, expect, test } from 'vitest';
import { FaultNotVerified, type PreparedFault } from '../../../src/cluster/fault.ts';
import { requireDisk, withTimeout, withMount } from '../../../src/cluster/member-disk.ts';
import type { Member } from '../../../src/cluster/member.ts';
import { smallestDiskBytes } from '../../../src/cluster/spec.ts';
import { diskStall } from '../../../src/faults/disk/disk-stall.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';

let started: TestMembers;
let m1: Member;
beforeAll(async () => {
  started = await startMembers(
    { members: 1, disks: { data: smallestDiskBytes } },
    { name: 'stall' },
  );
  m1 = started.cluster.member('m1');
});
afterAll(() => started?.[Symbol.asyncDispose]());

let puts = 0;
const put = async (deadlineMs = 10_000): Promise<string> => {
  const request = { kind: 'put', key: 'k', value: `${++puts}` } as const;
  return (await m1.client.perform(request, { deadlineMs })).status;
};

let id = 0;
async function prepareStall(): Promise<PreparedFault> {
  return diskStall(m1).prepare(`stall${++id}`);
}

test('rejects a member without a separate disk, and says how to add one', () => {
  expect(() => diskStall({ name: 'm7' } as Member)).toThrow(
    'm7 has no separate data disk. Add `disks: { data: 400 * 1024 * 1024 }` to the cluster of the drill, or `--disks` to `drill up`.',
  );
});

test('writes hang during the fault, the process still answers, and the revert leaves no mounts', async () => {
  expect(await put()).toBe('ok');
  const fault = await prepareStall();
  await fault.inject();
  try {
    expect(await fault.verify()).toEqual([
      'the data disk of m1 is frozen: freezing it again fails as "busy"',
    ]);
    expect(await put(1500)).toBe('unknown');
    // Not Status: since 3.6 it reads the storage version, and waits for the backend.
    const signal = AbortSignal.timeout(10_000);
    expect((await fetch(`http://${m1.clientAddress}/metrics`, { signal })).status).toBe(200);
    await fault.verifyActive();
  } finally {
    await fault.heal();
  }
  expect(await fault.verifyHealed()).toEqual([
    'the data disk of m1 is not frozen: thawing it fails as "invalid"',
  ]);
  expect(await put()).toBe('ok');
});

test('a script that hangs on a stalled disk times out, and does nothing more after the revert', async () => {
  const disk = requireDisk(m1);
  const { session } = disk;
  const script = `echo held up >"$at/held-up"; touch /tmp/after-it`;
  const fault = await prepareStall();
  await fault.inject();
  try {
    expect(await session.run(withTimeout('late', withMount('late', disk, script)), 60_000)).toEqual(
      {
        code: 124,
        stdout: '',
        stderr: 'no result after 7 s, it still waits for the disk: does the disk hang?\n',
      },
    );
  } finally {
    await fault.heal();
  }
  // Once this write is done, the blocked one is done too.
  await session.must(
    withMount('next', disk, 'echo >"$at/next" && sync "$at/next" && rm "$at/next"'),
  );
  expect(await session.must('ls /tmp; grep /tmp/late /proc/mounts; true')).not.toMatch(
    /late|after/,
  );
});

test('is not active before the injection or after its undo', async () => {
  const fault = await prepareStall();
  await expect(fault.verify()).rejects.toThrow(FaultNotVerified);
  await fault.inject();
  // The helper runs this script if the runner is gone. Running it twice is harmless.
  const [script = ''] = fault.undoScripts.values();
  await m1.disk?.session.must(script);
  await m1.disk?.session.must(script);
  await expect(fault.verifyActive()).rejects.toThrow(
    /^the data disk of m1 is not frozen: it was thawed$/,
  );
  expect(await put()).toBe('ok');
});

test('checking a disk that was unfrozen externally does not freeze it again', async () => {
  const fault = await prepareStall();
  await fault.inject();
  await m1.disk?.session.must(`fsfreeze -u /tmp/stall${id}`);
  await expect(fault.verifyActive()).rejects.toThrow('the data disk of m1 is not frozen');
  expect(await put()).toBe('ok');
  await fault.heal();
});

test('an undo that cannot unfreeze the disk fails, so that the lease retries it', async () => {
  const fault = await prepareStall();
  const [script = ''] = fault.undoScripts.values();
  const session = m1.disk!.session;
  const refusal = 'fsfreeze: unfreeze failed: Input/output error';
  const failing = `fsfreeze() { echo '${refusal}' >&2; return 1; }`;
  await session.must(`mkdir -p /tmp/stall${id} && mount -t tmpfs none /tmp/stall${id}`);
  try {
    expect(await session.run(`${failing}\n${script}`)).toMatchObject({
      code: 1,
      stderr: `${refusal}\n`,
    });
  } finally {
    await session.must(`umount /tmp/stall${id}`);
  }
});

test('does not count as reverted while it is active', async () => {
  const fault = await prepareStall();
  await fault.inject();
  try {
    await expect(fault.verifyHealed()).rejects.toThrow(/^the data disk of m1 was still frozen/);
  } finally {
    await fault.heal();
  }
  expect(await put()).toBe('ok');
});

test('the manual commands revert it', async () => {
  const fault = await prepareStall();
  await fault.inject();
  const [command = ''] = fault.commands.heal;
  const [, script = ''] = /sh -c '(.*)'$/.exec(command) ?? [];
  await m1.disk?.session.run(script);
  expect(await put()).toBe('ok');
  await fault.heal();
});

import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import type { MemberDisk } from '../../src/cluster/member-disk.ts';
import { fillDisk } from '../../src/faults/disk/disk-full.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test.runIf(process.getuid?.() === 0)("disk-full refills ext4's reserve for root", async () => {
  using folder = temporaryFolder();
  const run = async (script: string) => {
    const own = script.replaceAll('/run/drill', folder.path);
    const ran = spawnSync('sh', ['-c', own], { cwd: folder.path, encoding: 'utf8' });
    return { code: ran.status, stdout: ran.stdout, stderr: ran.stderr };
  };
  const must = async (script: string) => {
    const ran = await run(script);
    expect(ran).toMatchObject({ code: 0 });
    return ran.stdout;
  };
  const target = { name: 'm1', container: 'm1', session: { run, must } };
  const disk = { title: 'disk', target, path: `${folder.path}/at` } as unknown as MemberDisk;
  await using undo = new AsyncDisposableStack();
  await must('truncate -s 256M disk; mkfs.ext4 -q -m 25 disk; mkdir at; mount -o loop disk at');
  undo.defer(async () => void (await must('umount -l at')));
  await must('fallocate -l 20M at/old');
  const prepared = await fillDisk('reserve', disk, 0);
  undo.defer(async () => void (await prepared.heal()));
  await prepared.inject();
  await prepared.verify();
  await must('rm at/old; sync -f at');
  const freeForRoot = async () => Number(await must("echo $(($(stat -f -c '%f * %S' at)))"));
  await expect.poll(freeForRoot, { timeout: 10_000 }).toBeLessThan(15 * 1024 ** 2);
});

import { afterAll, beforeAll, expect, test } from 'vitest';
import { detachDisks, detachStrayDisks } from '../../../src/cluster/started/detach-disks.ts';
import { createDisk, createDiskStore } from '../../../src/cluster/started/disks.ts';
import { findHelper, startHelper } from '../../../src/cluster/started/helper.ts';
import { labelsFor, nameOf } from '../../../src/cluster/started/naming.ts';
import { removeRun } from '../../../src/cluster/started/remove-run.ts';
import { type Session, openSession } from '../../../src/cluster/session.ts';
import { ensureToolbox } from '../../../src/docker/images/ensure-toolbox.ts';
import {
  type TestMembers,
  leftoversOf,
  newRun,
  silently,
  startMembers,
} from '../../fixtures/docker/members.ts';

const dataBytes = 320 * 1024 * 1024;
const walBytes = 400 * 1024 * 1024;

let started: TestMembers;
let helper: Session;
/** An unrelated loop device, on a file with a similar name. */
let foreign: Session;
const foreignRun = newRun('foreign');
let foreignDevice = '';
beforeAll(async () => {
  started = await startMembers(
    { members: 1, disks: { data: dataBytes, wal: walBytes } },
    { name: 'disks' },
  );
  const found = await findHelper(started.engine, started.run);
  if (!found) throw new Error('the run has no helper');
  helper = await openSession(found, 'the helper');
  foreign = await startForeign();
  foreignDevice = (
    await foreign.must(
      `truncate -s 1M /tmp/drill-other-${started.run}-m1-data.img && losetup -f --show /tmp/drill-other-${started.run}-m1-data.img`,
    )
  ).trim();
});
afterAll(async () => {
  await foreign?.run(`losetup -d ${foreignDevice}`);
  await foreign?.[Symbol.asyncDispose]();
  await removeRun(started.engine, foreignRun);
  expect(await leftoversOf(started.engine, foreignRun)).toEqual([]);
  await helper?.[Symbol.asyncDispose]();
  await started?.[Symbol.asyncDispose]();
});

async function startForeign(): Promise<Session> {
  const container = await started.engine.docker.createContainer({
    name: nameOf({ run: foreignRun, drill: 'foreign' }, 'loop'),
    Image: await ensureToolbox({ engine: started.engine, announce: silently }),
    Entrypoint: ['sleep', '300'],
    Labels: labelsFor({ run: foreignRun, drill: 'foreign' }, 'helper'),
    HostConfig: {
      NetworkMode: 'none',
      CapDrop: ['ALL'],
      CapAdd: ['SYS_ADMIN'],
      DeviceCgroupRules: ['b 7:* rwm', 'c 10:237 rwm'],
      Binds: ['/dev:/dev'],
    },
  });
  await container.start();
  return openSession(container, 'the foreign container');
}

/**
 * Loop devices of this run: file name and size. A device that is detached stays for a moment if a container that is about
 * to start has a copy of its mount.
 */
const loops = async (): Promise<string[]> => {
  const listed = await foreign.must(`
for file in /sys/block/loop*/loop/backing_file; do
  [ -e "$file" ] || continue
  grep -q '/drill-${started.run}-' "$file" || continue
  echo "$(basename "$(cat "$file")") $(blockdev --getsize64 "/dev/$(basename "$(dirname "$(dirname "$file")")")")"
done; true`);
  return listed
    .split('\n')
    .filter((line) => line !== '')
    .toSorted();
};

/** The loop device of a run's disk. Devices are known by their files, because other tests reuse a free device at once. */
const deviceOf = async (run: string): Promise<string | undefined> => {
  const files = await foreign.must(
    `grep -l '/drill-${run}-' /sys/block/loop*/loop/backing_file; true`,
  );
  const [name] = /loop\d+/.exec(files) ?? [];
  return name && `/dev/${name}`;
};

test('data and WAL are on separate file systems of the requested size', async () => {
  expect(await loops()).toEqual([
    `drill-${started.run}-m1-data.img ${dataBytes}`,
    `drill-${started.run}-m1-wal.img ${walBytes}`,
  ]);
  const etcd = started.engine.docker.getContainer(`drill-${started.run}-m1`);
  for (const path of ['/data/etcd/member/snap/db', '/wal/etcd/0.tmp'])
    await expect(etcd.infoArchive({ path })).resolves.toBeDefined();
  const { Mounts } = await etcd.inspect();
  expect(Mounts.map(({ Name, Destination }) => `${Name}:${Destination}`).toSorted()).toEqual([
    `drill-${started.run}-m1-data:/data`,
    `drill-${started.run}-m1-wal:/wal`,
  ]);
});

test('creates no volume if the run ended meanwhile', async () => {
  const end = new AbortController();
  const late: Session = {
    ...helper,
    async must() {
      end.abort(new Error('The run is ending.'));
      return '/dev/loop0';
    },
  };
  const identity = { run: foreignRun, drill: 'foreign' };
  const context = { engine: started.engine, identity, helper: late, signal: end.signal };
  await expect(
    createDisk(context, 'm1', 'data', { sizeBytes: dataBytes, mapper: false }),
  ).rejects.toThrow('The run is ending.');
  const { Volumes } = await started.engine.docker.listVolumes();
  expect(Volumes.map(({ Name }) => Name)).not.toContain(nameOf(identity, 'm1-data'));
});

test('a removed run leaves no loop device, and other devices stay', async () => {
  const removed = await removeRun(started.engine, started.run);
  // Docker may refuse to remove something at first, and each attempt detaches what is left.
  expect(new Set(removed.loopDevices).size).toBe(2);
  expect(removed.loopDevices).not.toContain(foreignDevice);
  await expect.poll(loops, { timeout: 30_000 }).toEqual([]);
  expect(await foreign.must(`losetup ${foreignDevice}`)).toContain('drill-other-');
  expect((await removeRun(started.engine, started.run)).loopDevices).toEqual([]);
});

test('finds disks by their backing files if the helper was removed', async () => {
  const lost = await startMembers({ members: 1, disks: { data: dataBytes } }, { name: 'lost' });
  const device = await deviceOf(lost.run);
  const removeByHand = async (part: string): Promise<void> =>
    lost.engine.docker.getContainer(`drill-${lost.run}-${part}`).remove({ force: true });
  for (const part of ['m1', 'helper']) await removeByHand(part);
  const removed = await removeRun(lost.engine, lost.run);
  expect(new Set(removed.loopDevices)).toEqual(new Set([device]));
  await expect.poll(() => deviceOf(lost.run), { timeout: 30_000 }).toBeUndefined();
  // Only the sessions with the removed containers are left to close.
  await lost[Symbol.asyncDispose]();
});

test('detaches a stray disk whose file is gone, but not one of an existing run or another engine', async () => {
  const image = `/tmp/drill-${foreignRun}-m1-data.img`;
  const device = (
    await foreign.must(`truncate -s 1M ${image} && losetup -f --show ${image}`)
  ).trim();
  expect(await detachStrayDisks(started.engine, (run) => run === foreignRun)).toEqual([]);
  await foreign.must(`rm ${image}`);
  expect(await detachStrayDisks(started.engine, () => false)).toEqual([]);
  expect(await detachStrayDisks(started.engine, (run) => run === foreignRun)).toEqual([device]);
  await expect.poll(() => deviceOf(foreignRun), { timeout: 30_000 }).toBeUndefined();
});

test('detaches a disk that the helper itself has mounted and frozen', async () => {
  const { engine } = started;
  const identity = { run: newRun('mounted'), drill: 'mounted' };
  const toolbox = await ensureToolbox({ engine, announce: silently });
  try {
    await createDiskStore(engine, identity);
    const container = await startHelper(engine, identity, toolbox, 'disks');
    await using own = await openSession(container, 'the helper');
    const context = { engine, identity, helper: own, signal: new AbortController().signal };
    const name = await createDisk(context, 'm1', 'data', { sizeBytes: dataBytes, mapper: false });
    const device = (await own.must(`losetup -nO NAME -j /disks/${name}.img`)).trim();
    await own.must(`mkdir /tmp/at && mount -t ext4 ${device} /tmp/at && fsfreeze -f /tmp/at`);
    expect(await detachDisks(engine, identity.run)).toEqual([device]);
    await expect.poll(() => deviceOf(identity.run), { timeout: 30_000 }).toBeUndefined();
  } finally {
    await removeRun(engine, identity.run);
  }
});

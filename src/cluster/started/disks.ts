import type { Engine } from '../../docker/engine.ts';
import { allDisks, diskStore, partOf } from '../disk-store.ts';
import type { DiskTarget } from '../member-disk.ts';
import { docker } from '../../docker/docker-errors.ts';
import { type RunIdentity, labelsFor, nameOf } from './naming.ts';
import type { Session } from '../session.ts';

/** Creates the volume for the run's disk images, which the helper mounts. */
export async function createDiskStore(engine: Engine, identity: RunIdentity): Promise<void> {
  await createVolume(engine, identity, nameOf(identity, 'disks'));
}

/** A normal Docker volume: the data of a member without a separate disk, or its certificates. */
export async function createPlainVolume(
  engine: Engine,
  identity: RunIdentity,
  member: string,
  use: 'data' | 'access',
): Promise<string> {
  const name = nameOf(identity, `${member}-${use}`);
  await createVolume(engine, identity, name, { member });
  return name;
}

interface DiskContext {
  readonly engine: Engine;
  readonly identity: RunIdentity;
  readonly helper: Session;
  readonly signal: AbortSignal;
}

/**
 * Creates an ext4 file system on a loop device, optionally with a device-mapper layer, and a volume for it. Only
 * etcd uses the volume, so Docker unmounts it when etcd stops.
 */
export async function createDisk(
  { engine, identity, helper, signal }: DiskContext,
  member: string,
  use: 'data' | 'wal',
  { sizeBytes, mapper, cloneable }: DiskKind,
): Promise<string> {
  const name = nameOf(identity, `${member}-${use}`);
  const image = diskImage(identity, member, use);
  const plain = `truncate -s ${sizeBytes} ${image} && mkfs.ext4 -q -F -m 0 ${image} && losetup -f --show ${image}`;
  // With direct I/O, a write that finds no space fails at once; otherwise it fails after it was acknowledged.
  const inStore = `device=$(losetup -f --show --direct-io=on -o ${partOf(member, use)} --sizelimit ${sizeBytes} ${allDisks}) &&
mkfs.ext4 -q -F -m 0 "$device" && ln -s "$device" ${image} && echo "$device"`;
  const attached = await helper.must(
    // Only power cuts need to clone them.
    cloneable ? `if ${openStore(identity)}; then ${inStore}; else ${plain}; fi` : plain,
    60_000,
  );
  const device = mapper ? await helper.must(layer(name, attached.trim())) : attached;
  signal.throwIfAborted(); // creating the file system takes a while
  const mount = { type: 'ext4', device: device.trim(), o: 'noatime' };
  await createVolume(engine, identity, name, { member, mount });
  return name;
}

interface DiskKind {
  readonly sizeBytes: number;
  readonly mapper: boolean;
  readonly cloneable?: boolean;
}

/** Sparse, like the file that it contains. It also holds what changes after each clone. */
const storeBytes = 16 * 2 ** 30;

/** Mounts the file system with the file for all disks of the run, unless it is there. Fails on a host without XFS. */
function openStore(identity: RunIdentity): string {
  const file = `/disks/${nameOf(identity, 'store')}.img`;
  return `{ mountpoint -q ${diskStore} || {
  truncate -s ${storeBytes} ${file} && mkfs.xfs -q -m reflink=1 ${file} && mkdir -p ${diskStore} &&
  mount -t xfs -o loop,discard ${file} ${diskStore} && truncate -s 10T ${diskStore}/${nameOf(identity, 'disks')}.img
}; }`;
}

/** Creates a layer that passes all requests on, and prints its device. */
const layer = (name: string, below: string): string =>
  `dmsetup --noudevsync create ${name} --table "0 $(blockdev --getsz ${below}) linear ${below} 0" &&
echo "/dev/$(dmsetup info -c --noheadings -o blkdevname ${name})"`;

const diskImage = (identity: RunIdentity, member: string, use: 'data' | 'wal'): string =>
  `/disks/${nameOf(identity, `${member}-${use}`)}.img`;

/** A member's disk, as faults use it through the helper. */
export const diskOf = (
  identity: RunIdentity,
  session: Session,
  member: string,
  use: 'data' | 'wal',
): DiskTarget => ({
  container: nameOf(identity, 'helper'),
  session,
  image: diskImage(identity, member, use),
});

async function createVolume(
  engine: Engine,
  identity: RunIdentity,
  name: string,
  { member, mount }: { member?: string; mount?: Record<string, string> } = {},
): Promise<void> {
  await docker(engine, `create the volume ${name}`, () =>
    engine.docker.createVolume({
      Name: name,
      Driver: 'local',
      Labels: labelsFor(identity, mount ? 'disk' : 'data', member),
      ...(mount ? { DriverOpts: mount } : {}),
    }),
  );
}

import type Docker from 'dockerode';
import { type Engine, labels } from '../../docker/engine.ts';
import { findImage } from '../../docker/images/find-or-build.ts';
import { toolboxRecipe } from '../../docker/images/toolbox-recipe.ts';
import { quoted } from '../../lib/advice.ts';
import { type Session, openSession } from '../session.ts';
import { confined } from './confined.ts';
import { findMapperMajor } from './device-mapper.ts';
import { diskAccess, findHelper } from './helper.ts';

/**
 * Detaches the loop devices of a run's disks, with their device-mapper layers, and returns their names. Uses the
 * run's helper, or a temporary container if the helper is gone.
 */
export async function detachDisks(engine: Engine, run: string): Promise<string[]> {
  const own: Wanted = (disk) => disk.run === run;
  const helper = await findHelper(engine, run);
  if (!helper) return detachFromOutside(engine, own);
  await using session = await openSession(helper, 'the helper');
  return await detach(session, own);
}

/** A run's disk, as its loop device describes it. */
interface Disk {
  readonly run: string;
  /** Its file was deleted, and so was the volume with it. */
  readonly deleted: boolean;
}

type Wanted = (disk: Disk) => boolean | Promise<boolean>;

/**
 * Detaches loop devices of runs that are `gone`, because they outlive containers, volumes and files. A device whose
 * file still exists belongs to another Docker Engine on this host. Calls `gone` after it has found the disks, so
 * that a run that starts at the same time is known.
 */
export const detachStrayDisks = (
  engine: Engine,
  gone: (run: string) => boolean | Promise<boolean>,
): Promise<string[]> => detachFromOutside(engine, ({ run, deleted }) => deleted && gone(run));

async function detachFromOutside(engine: Engine, wanted: Wanted): Promise<string[]> {
  // Without the toolbox image there cannot be any disks.
  const toolbox = await findImage(engine, (await toolboxRecipe()).key);
  if (toolbox === undefined) return [];
  const mapperMajor = await findMapperMajor(engine, toolbox);
  const container = await engine.docker.createContainer(
    finder(toolbox, diskAccess(mapperMajor === undefined ? 'disks' : { mapperMajor }, [])),
  );
  try {
    await container.start();
    await using session = await openSession(container, 'the container that looks for disks');
    return await detach(session, wanted);
  } finally {
    await container.remove({ force: true });
  }
}

/** Labelled as a probe, so that `drill clean` removes it if drill dies. */
const finder = (image: string, access: Docker.HostConfig): Docker.ContainerCreateOptions => ({
  Image: image,
  Entrypoint: ['sleep', '300'],
  Labels: { [labels.kind]: 'probe' },
  HostConfig: {
    ...confined,
    ...access,
  },
});

/** Docker may be busy. */
const detachWithinMs = 60_000;

const diskFile = /\/(drill-(.+)-(?:m\d+-(?:data|wal)|disks|store))\.img( \(deleted\))?$/;

async function detach(session: Session, wanted: Wanted): Promise<string[]> {
  const attached = await session.must(
    `
for file in /sys/block/loop*/loop/backing_file; do
  [ -e "$file" ] && echo "$(basename "$(dirname "$(dirname "$file")")") $(cat "$file")"
done; true`,
    detachWithinMs,
  );
  const files = attached.split('\n').flatMap((line) => {
    const [, layer = '', run = '', deleted] = diskFile.exec(line) ?? [];
    return run === '' ? [] : [{ line, layer, run, isDeleted: deleted !== undefined }];
  });
  const isStore = ({ layer }: { readonly layer: string }) => layer.endsWith('-store');
  const detached: string[] = [];
  // A store last, because it contains the file of the other disks, which is gone with it.
  for (const { line, layer, run } of files.toSorted((a, b) => +isStore(a) - +isStore(b))) {
    const deleted = files.some((file) => file.run === run && file.isDeleted);
    if (!(await wanted({ run, deleted }))) continue;
    const [name = ''] = line.split(' ', 1);
    const device = `/dev/${name}`;
    const backing = `/sys/block/${name}/loop/backing_file`;
    // Wipes the table first, because a layer that delays or fails requests would block its own removal. Checks
    // the file again before it detaches the device, because another run may use the device by now.
    await session.must(
      `
unmount() {
  while read -r source at rest; do
    [ "$source" = "$1" ] && { fsfreeze -u "$at"; umount "$at" || umount -l "$at"; }
  done </proc/mounts
} 2>/dev/null
if node=$(dmsetup info -c --noheadings -o blkdevname ${layer} 2>/dev/null); then
  dmsetup wipe_table --noflush --nolockfs ${layer}; unmount "/dev/$node"
  dmsetup --noudevsync remove --retry ${layer} || exit 1
fi
unmount ${device}
[ "$(cat ${backing} 2>/dev/null)" = ${quoted(line.slice(name.length + 1))} ] || exit 0
losetup -d ${device} || [ ! -e ${backing} ]`,
      detachWithinMs,
    );
    detached.push(device);
  }
  return detached;
}

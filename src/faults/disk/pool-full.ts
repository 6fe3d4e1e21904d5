import { diskStore, requireCloneable } from '../../cluster/disk-store.ts';
import { type MemberDisk, disksOf } from '../../cluster/member-disk.ts';
import { DrillError } from '../../lib/errors.ts';
import { nameList } from '../../lib/listed.ts';
import { defineFault } from '../define-fault.ts';
import { fillDisk } from './disk-full.ts';

/**
 * The disks still have free space, but a write to a place that was never written fails with an I/O error, as on a thin
 * pool or a storage array without space. etcd exits at its next `fsync`.
 */
export const poolFull = defineFault({
  name: 'pool-full',
  summary: 'Fill the thin-provisioned storage that the disks of all members share.',
  undo: 'leased',
  needs: 'a cluster with `cloneable` `disks` (uses SYS_ADMIN)',
  traits: ['may-end-etcd', 'drops-writes', 'fills-disk', 'fails-late', 'slows'],
  on: 'members',
  parameters: {},
  create(members) {
    const [disk] = members.flatMap(disksOf);
    if (!disk) throw new DrillError('pool-full got no members: name all of them.');
    const names = members.map(({ name }) => name);
    return {
      title: `Fill the storage pool of ${nameList(members)}`,
      effect: `the storage pool of ${nameList(members)} was full`,
      atTimes: { down: names },
      async prepare(id) {
        await requireCloneable(disk);
        const others = (await usersOf(disk)).filter((name) => !names.includes(name));
        if (others.length > 0)
          throw new DrillError(
            `pool-full got only ${nameList(members)}, but ${others.join(' and ')} would be affected too: name all members, for example with \`--target all\`.`,
          );
        return fillDisk(id, { ...disk, path: diskStore, title: 'storage pool' }, 0);
      },
    };
  },
});

/** The names of the members whose disks are mounted. */
async function usersOf({ session }: MemberDisk): Promise<string[]> {
  const images = await session.must(
    'for image in /disks/*-data.img; do [ ! -e "/sys/fs/ext4/$(basename "$(readlink "$image")")" ] || echo "$image"; done',
  );
  return images.split('\n').flatMap((image) => /-(m\d+)-data/.exec(image)?.[1] ?? []);
}

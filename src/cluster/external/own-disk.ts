import { quoted } from '../../lib/advice.ts';
import type { Session } from '../session.ts';
import type { HostEtcd } from './host-process.ts';
import { isK3s } from './host-service.ts';

/** Whoever else would notice a full disk. In containers, Docker's own files are behind `/etc/hosts`. */
const others = '/ /etc/hosts /var /var/lib /var/log /home /tmp /usr';

/**
 * Sets `own` to the inodes of an empty file system. Subvolumes of btrfs and ZFS, and network shares, take their space
 * from a pool.
 */
const ownInodes = `ext[234]:*) own=12 ;; xfs:* | f2fs:* | tmpfs:* | btrfs:/) own=3 ;;`;

/** Where the file system of etcd's data is mounted, or why it cannot be filled. */
export async function findOwnDisk(
  { run }: Pick<Session, 'run'>,
  folder: string,
  processName = 'etcd',
): Promise<{ readonly path: string } | { readonly unfit: string }> {
  const { code, stdout } = await run(`data=${quoted(folder)}
device=$(stat -c %d "$data" 2>/dev/null) || exit 1
for other in ${others}; do
  [ "$(stat -c %d $other 2>/dev/null)" != "$device" ] || { echo $other; exit 2; }
done
mount=$(stat -c %m "$data")
findmnt -n -r -o FSTYPE,FSROOT -T "$data" | tail -n 1 | {
  read -r type root
  case $type:$root in ${ownInodes} *) echo "\${type:-an unknown file system}, whose free space may be shared"; exit 3 ;; esac
  # An unmounted subvolume shows up as a mount point that findmnt does not know, or as a folder with inode 256.
  [ "$type" != btrfs ] || { findmnt "$mount" >/dev/null && [ -z "$(find "$mount" -xdev -mindepth 1 -inum 256)" ]; } ||
    { echo 'btrfs with subvolumes, which share its free space'; exit 3; }
  # A bind mount hides the rest of its file system, but not how many files that has.
  seen=$(($(find "$mount" -xdev | wc -l) + $(echo "$root" | tr -cd / | wc -c) + own))
  [ "$root" = / ] || [ "$(df --output=iused "$mount" | tail -n 1)" -le $seen ] ||
    { echo "a file system that has other files besides $root"; exit 3; }
} || exit 3
# A running etcd locks its database, even if its process is in another container.
find "$mount" -xdev -maxdepth 6 -path '*/member/snap/db' ! -samefile "$data/member/snap/db" 2>/dev/null | while read -r db; do
  flock -n -s -E 9 "$db" true 2>/dev/null; [ $? -ne 9 ] || { echo "$db"; exit 2; }
done || exit 2
# By device, because a program in a container has other paths. A network share that hangs would block this.
files=$(timeout 5 find -L /proc/[0-9]*/fd -maxdepth 1 -type f -printf '%D %p\\n' 2>/dev/null)
[ $? -lt 124 ] || { echo 'a file system whose open files could not be listed in 5 s'; exit 3; }
opens=$(echo "$files" | sed -n "s,^$device ,,p")
# The shell that started etcd may share its log.
inodes=$(for open in $opens; do ! grep -qsxF ${processName} "\${open%/fd/*}/comm" || stat -L -c %i "$open" 2>/dev/null; done)
for open in $opens; do
  case $(readlink "$open") in "$data"/member/*) continue ;; esac
  ! echo "$inodes" | grep -qxF "$(stat -L -c %i "$open" 2>/dev/null)" || continue
  ! grep -qsvxF ${processName} "\${open%/fd/*}/comm" || ! readlink "$open" || exit 2
done
echo "$mount"`);
  const said = stdout.trim();
  if (code === 0) return { path: said };
  const other = said === '/etc/hosts' ? "Docker's own files" : said;
  const where = { 2: `on the same file system as ${other}`, 3: `on ${said}` }[code];
  return { unfit: `its data in ${folder} is ${where ?? 'not in a volume'}` };
}

/** The same on a host. The files that k3s has open beside the data are not those of etcd. */
export async function findHostDisk(
  session: Pick<Session, 'run'>,
  etcd: Pick<HostEtcd, 'pid' | 'folder' | 'processName'>,
): ReturnType<typeof findOwnDisk> {
  const { pid, folder, processName } = etcd;
  const device = (root: string) => `"$(stat -c %d ${root}${quoted(folder)} 2>/dev/null)"`;
  const { code } = await session.run(`[ ${device('')} = ${device(`/proc/${pid}/root`)} ]`);
  if (code !== 0)
    return { unfit: `its data in ${folder} is on another file system than that path of its host` };
  return await findOwnDisk(session, folder, isK3s(etcd) ? 'etcd' : processName);
}

import { basename } from 'node:path';
import { quoted } from '../lib/advice.ts';
import { DrillError } from '../lib/errors.ts';
import { choice } from '../lib/parameters.ts';
import type { FaultTarget } from './fault.ts';
import type { Session } from './session.ts';

/** A member's separate disk, as its run's helper container sees it. */
export interface DiskTarget {
  /** The helper container, for commands by hand. */
  readonly container: string;
  /** A shell in the helper, with SYS_ADMIN. */
  readonly session: Session;
  /** The file behind the loop device. */
  readonly image: string;
  /** The host instead of a container, if it was reached through SSH. */
  readonly host?: string;
  /** Where the disk is mounted for etcd, if drill did not create it. */
  readonly path?: string;
}

export interface DiskOwner {
  readonly name: string;
  readonly address: string;
  readonly disk?: DiskTarget;
  /** The disk of its write-ahead log; by default the log is on the data disk. */
  readonly walDisk?: DiskTarget;
}

export type DiskUse = 'data' | 'wal';

export const diskChoice = choice(
  ['data', 'wal'],
  'data',
  'data disk, or disk of the write-ahead log',
);

/** A member's disk with everything that scripts need. */
export interface MemberDisk extends DiskTarget {
  /** For sentences: `data disk of m1`. */
  readonly title: string;
  readonly target: FaultTarget;
  /** A shell word that expands to the device of the file system. */
  readonly device: string;
  /** The name of its device-mapper layer, if the cluster's disks have one. */
  readonly layer: string;
}

/** The member's disk; throws if it has no separate one. */
export function requireDisk(owner: DiskOwner, use: DiskUse = 'data'): MemberDisk {
  const { name, address } = owner;
  const disk = use === 'data' ? owner.disk : owner.walDisk;
  if (use === 'wal' && owner.disk?.path !== undefined)
    throw new DrillError(
      `On an external cluster, drill can fill only the data disk of ${name}. Use \`disk=data\`.`,
    );
  if (disk === undefined) {
    // `--disks` adds only data disks.
    const flag = use === 'data' ? '--disks' : `--set 'disks={"data":419430400,"wal":419430400}'`;
    throw new DrillError(
      `${name} has no separate ${use} disk. Add \`disks: { ${use}: 400 * 1024 * 1024 }\` to the cluster of the drill, or \`${flag}\` to \`drill up\`.`,
    );
  }
  const { container, session, image, host } = disk;
  const layer = basename(image, '.img');
  return {
    ...disk,
    title: `${use} disk of ${name}`,
    target: { name, address, container, session, ...(host !== undefined && { host }) },
    device: deviceOf(image, layer),
    layer,
  };
}

/** All disks of a member; throws if it has no separate one. */
export const disksOf = (owner: DiskOwner): MemberDisk[] => [
  requireDisk(owner),
  ...(owner.walDisk === undefined ? [] : [requireDisk(owner, 'wal')]),
];

/**
 * A shell word that expands to the device-mapper layer of a disk, or else to its loop device. The image of a cloneable
 * disk is a link to that.
 */
export const deviceOf = (image: string, layer: string): string =>
  `"$(node=$(dmsetup info -c --noheadings -o blkdevname ${layer} 2>/dev/null) && echo "/dev/$node" || readlink ${image} || losetup -j ${image} | cut -d: -f1)"`;

/** Shell script that runs `body` with the disk mounted at `$at`. */
export function withMount(id: string, { device, path }: MemberDisk, body: string): string {
  if (path !== undefined) return `at=${quoted(path)}\n(\n${body}\n)`;
  return `at=/tmp/${id}
mkdir -p "$at" && mount -t ext4 -o noatime ${device} "$at" || exit 1
(
${body}
)
code=$?
umount "$at" && rmdir "$at"
exit $code`;
}

/**
 * Shell command that keeps a disk mounted while etcd is down, as a real host does. Docker unmounts the disk of a member
 * that exits, and so syncs what etcd has not.
 */
export const keepMounted = ({ device, layer }: MemberDisk): string =>
  `{ mountpoint -q /tmp/kept/${layer} || { mkdir -p /tmp/kept/${layer} && mount -t ext4 -o noatime ${device} /tmp/kept/${layer}; }; }`;

/** Shell command that undoes `keepMounted`, if it was used. */
export const unmountKept = ({ layer }: Pick<MemberDisk, 'layer'>): string =>
  `{ ! mountpoint -q /tmp/kept/${layer} || umount /tmp/kept/${layer}; }`;

/** Less than the 10 s of a session's command; measured by uptime, because sleeps take longer on a slow machine. */
const timeoutS = 7;

/**
 * Shell script that runs `script` with a time limit, because a process that waits for a frozen disk cannot
 * be killed and would block the session and every heal. It kills all processes that `script` has started;
 * those that wait for the disk end as soon as the disk responds.
 */
export function withTimeout(id: string, script: string): string {
  const end = `/tmp/${id}.end`;
  const body = `(
${script}
); echo $? >${end}.new; mv ${end}.new ${end}`;
  // Errors quote the first line. The script has its own process group, so that it can be killed as a whole.
  return `: disk access
rm -f ${end}
setsid sh -c ${quoted(body)} &
group=$!
passOn() { if [ -e ${end} ]; then read -r code <${end}; rm ${end}; exit $code; fi; }
read -r begun idle </proc/uptime; set -- 0.02 0.05 0.1
while read -r now idle </proc/uptime; [ $((\${now%.*} - \${begun%.*})) -lt ${timeoutS} ]; do
  passOn
  sleep \${1:-0.2}; [ $# -eq 0 ] || shift
done
lives() {
  for stat in /proc/[0-9]*/stat; do
    { read -r line <"$stat"; } 2>/dev/null || continue
    set -- \${line##*) }
    [ "$3" != $group ] || [ "$1" = Z ] || return 0
  done
  return 1
}
left='it still waits for the disk'
for signal in TERM KILL; do
  kill -s $signal -- -$group 2>/dev/null
  for try in 1 2 3; do
    lives || { left='it was killed'; break 2; }
    sleep 0.1
  done
done
passOn
umount -l /tmp/${id} 2>/dev/null && rmdir /tmp/${id}
echo "no result after ${timeoutS} s, $left: does the disk hang?" >&2
exit 124`;
}

import { FaultNotVerified, type PreparedFault } from '../../cluster/fault.ts';
import {
  withMount,
  withTimeout,
  type MemberDisk,
  diskChoice,
  requireDisk,
} from '../../cluster/member-disk.ts';
import { flag, integer } from '../../lib/parameters.ts';
import { retryWithin } from '../../lib/wait.ts';
import { verifySameContainer } from '../cgroup.ts';
import { defineFault, byHand, shellPhases } from '../define-fault.ts';
import { blockLimits } from './block-limits.ts';
import { markUndo, refuseConflict } from './disk-conflicts.ts';

const fileBytes = 8 * 1024 * 1024;

/** A noisy neighbour: etcd's syncs wait for those of other processes on the same file system. */
export const diskNoisy = defineFault({
  name: 'disk-noisy',
  summary: "Run other processes that write and sync on a member's disk.",
  undo: 'leased',
  needs: 'a cluster with `disks` (uses SYS_ADMIN)',
  traits: ['slows', 'loads-disk'],
  on: 'member',
  parameters: {
    disk: diskChoice,
    writers: integer({ min: 1, max: 16 }, 2, 'number of other processes'),
    limited: flag(false, "apply etcd's limits on this disk to them, too"),
  },
  create(member, { disk: use, writers, limited }) {
    const disk = requireDisk(member, use);
    const others = `${writers} other ${writers === 1 ? 'process' : 'processes'}`;
    return {
      title: `Write to the ${disk.title} from ${others}`,
      effect: `${others} wrote to the ${disk.title}`,
      loadsHost: true,
      async prepare(id) {
        await refuseConflict(disk, 'writes');
        if (!limited) return prepare(id, disk, writers, '');
        const { containerId } = await member.process();
        const phases = prepare(id, disk, writers, blockLimits(disk.device, containerId));
        return {
          ...phases,
          verifyActive: (check) =>
            Promise.all([phases.verifyActive(check), verifySameContainer(member, containerId)]),
        };
      },
    };
  },
});

/** Each writer counts its syncs in a file. */
const writer = `use IO::Handle; my ($file, $count, $bytes) = @ARGV;
open(my $out, "+<", $file) or die "$file: $!"; open(my $counter, ">", $count) or die "$count: $!";
my $block = "x" x 262144; my $syncs = 0;
while (1) {
  sysseek($out, ($syncs * 262144) % $bytes, 0);
  syswrite($out, $block) == 262144 && $out->sync or die "$file: $!";
  sysseek($counter, 0, 0); syswrite($counter, ++$syncs);
}`;

/** `findCgroup` sets `$cg`, the cgroup that the writers join; if empty, they stay in the helper's. */
function prepare(id: string, disk: MemberDisk, writers: number, findCgroup: string): PreparedFault {
  const { title, target, device } = disk;
  const { session } = target;
  const at = `/tmp/${id}.noisy`;
  const each = Array.from({ length: writers }, (_, index) => index + 1).join(' ');
  const phases = shellPhases({
    target,
    inject: withTimeout(
      id,
      `${findCgroup}
mkdir -p ${at} && mount -t ext4 -o noatime ${device} ${at} || exit 1
for n in ${each}; do fallocate -l ${fileBytes} ${at}/.drill-${id}-$n || exit 1; done
for n in ${each}; do
  ( [ -z "$cg" ] || sh -c 'echo $PPID >"$0/cgroup.procs"' "$cg" || exit 1
  exec perl -e '${writer}' ${at}/.drill-${id}-$n /tmp/${id}.count-$n ${fileBytes} ) >/dev/null 2>&1 </dev/null & echo $! >>/tmp/${id}.pids
done`,
    ),
    undo: markUndo(
      disk,
      'writes',
      // Without the sync, the files would be back after a crash.
      withTimeout(
        `${id}-undo`,
        `[ -e /tmp/${id}.pids ] && kill -9 $(cat /tmp/${id}.pids) 2>/dev/null
rm -f /tmp/${id}.pids /tmp/${id}.count-*
for try in $(seq 100); do
  grep -q ' ${at} ' /proc/mounts || break
  rm -f ${at}/.drill-${id}-*; sync -f ${at} 2>/dev/null; umount ${at} 2>/dev/null || sleep 0.05
done
[ ! -e ${at} ] || rmdir ${at}`,
      ),
    ),
  });

  let syncs = 0;
  const verifyWriting = async (atLeast: number): Promise<void> => {
    const { stdout } = await session.run(
      `for n in ${each}; do kill -0 "$(sed -n "$n"p /tmp/${id}.pids)" && echo "0$(cat /tmp/${id}.count-$n)"; done`,
    );
    const counts = stdout.split('\n').filter(Boolean).map(Number);
    if (counts.length < writers)
      throw new FaultNotVerified(`${counts.length} of ${writers} writers run on the ${title}`);
    const now = counts.reduce((sum, count) => sum + count, 0);
    if (now < atLeast)
      throw new FaultNotVerified(`the writers on the ${title} have not synced in 5 s`);
    syncs = now;
  };
  const verifyProgress = (atLeast: number): Promise<void> =>
    retryWithin(5000, () => verifyWriting(atLeast));
  return {
    ...phases,
    async verify() {
      await verifyProgress(1);
      return [`${writers} writers synced 256 kB to the ${title} ${syncs} times`];
    },
    // The last check may follow immediately after the previous one.
    verifyActive: (check) => verifyProgress(check === 'last' ? syncs : syncs + 1),
    async verifyHealed() {
      const left = await session.must(
        `grep ' ${at} ' /proc/mounts; ls /tmp/${id}.pids 2>/dev/null; cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' ' | grep -o '${at}/[.]drill-${id}-[0-9]*'; true`,
      );
      if (left !== '') throw new Error(`the writers on the ${title} left ${left.trim()}`);
      return [`the writers on the ${title} have ended`];
    },
    commands: {
      ...phases.commands,
      heal: [
        ...phases.commands.heal,
        byHand(target, withMount(id, disk, `rm -f "$at"/.drill-${id}-* && sync -f "$at"`)),
      ],
    },
  };
}

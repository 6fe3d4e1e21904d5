import { FaultNotVerified, type PreparedFault } from '../../cluster/fault.ts';
import {
  withMount,
  withTimeout,
  type MemberDisk,
  diskChoice,
  requireDisk,
} from '../../cluster/member-disk.ts';
import type { CommandResult } from '../../cluster/session.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { integer } from '../../lib/parameters.ts';
import { defineFault, shellPhases } from '../define-fault.ts';
import { type BlockLimits, blockLimits } from './block-limits.ts';

/** Limits etcd through its cgroup. A restarted container has no limits, which the fault reports. */
export const diskThrottle = defineFault({
  name: 'disk-throttle',
  summary: "Limit a member's disk throughput.",
  undo: 'leased',
  needs: 'a cluster with `disks` (uses SYS_ADMIN); block throttling in the kernel',
  traits: ['slows'],
  on: 'member',
  parameters: {
    disk: diskChoice,
    bytes: integer({ min: 0, max: 1e9 }, 0, 'limit in bytes/s; 0 means no limit'),
    iops: integer({ min: 0, max: 10_000 }, 20, 'limit in requests/s; 0 means no limit'),
  },
  create(member, { disk: use, bytes: bytesPerSecond, iops }) {
    const disk = requireDisk(member, use);
    if (bytesPerSecond === 0 && iops === 0)
      throw new DrillError('disk-throttle needs a limit: set `bytes`, `iops`, or both.');
    const limits = { bytesPerSecond, iops };
    return {
      title: `Throttle the ${disk.title} to ${describe(limits)}`,
      effect: `the ${disk.title} was throttled to ${describe(limits)}`,
      prepare: async (id) => prepare(id, disk, (await member.process()).containerId, limits),
    };
  },
});

const blockBytes = 4096;
/** Test writes queue behind those of etcd. No further one begins after this time. */
const longestMs = 3000;
const diskAnswers = 'a write without the limit succeeded';

async function prepare(
  id: string,
  disk: MemberDisk,
  containerId: string,
  limits: BlockLimits,
): Promise<PreparedFault> {
  const { title, target, device } = disk;
  const { session } = target;
  const functions = blockLimits(device, containerId);
  const readLimits = (): Promise<CommandResult> => session.run(`${functions}\nlimits`);
  requireNoLimits(await readLimits(), title);

  const writesPerSecond = Math.min(
    limits.iops || Infinity,
    limits.bytesPerSecond / blockBytes || Infinity,
  );
  // After a pause, the kernel lets two requests pass at once.
  const writes = Math.min(2000, Math.max(2, Math.ceil(writesPerSecond / 2)) + 2);
  const expectedMs = (1000 * writes) / writesPerSecond;
  const leastMs = Math.min(expectedMs / 3, longestMs / 2);
  const measureMs = async (): Promise<number> =>
    parseDuration(
      await session.must(
        withTimeout(id, `${functions}\n${withMount(id, disk, timedWrites(id, writes))}`),
      ),
    );
  let beforeMs = await measureMs();
  // A machine that stalls for a moment has no slow disk.
  for (let again = 0; beforeMs > leastMs && again < 3; again += 1) beforeMs = await measureMs();
  if (beforeMs > leastMs)
    throw new DrillError(
      `The ${title} is too slow to throttle it to ${describe(limits)}: ${writes} writes take ${beforeMs} ms without a limit. Use a lower limit.`,
    );
  const verifyLimits = async (): Promise<void> => {
    if (!isSet((await readLimits()).stdout, limits))
      throw new FaultNotVerified(`the limits on the ${title} are missing from etcd's cgroup`);
  };
  return {
    ...shellPhases({
      target,
      inject: `${functions}\nlimit ${limits.bytesPerSecond} ${limits.iops}`,
      // A cgroup that is gone has no limits.
      undo: `(${functions}\nlimit 0 0); code=$?; [ $code -eq 3 ] || exit $code`,
    }),
    async verify() {
      await verifyLimits();
      const tookMs = await measureMs().catch(ifStillQueued);
      if (tookMs >= leastMs)
        return [
          `${writes} writes to the ${title} took ${tookMs >= longestMs ? 'at least ' : ''}${tookMs} ms (before: ${beforeMs} ms)`,
        ];
      throw new FaultNotVerified(
        `${writes} writes to the ${title} took only ${tookMs} ms, but the limit is ${describe(limits)}`,
      );
    },
    verifyActive: verifyLimits,
    async verifyHealed() {
      const { code, stdout } = await readLimits();
      if (code === 3) return [`etcd's cgroup is gone, and its limits on the ${title} with it`];
      if (code === 0 && stdout === '') return [`etcd has no limits on the ${title}`];
      throw new Error(`etcd still has limits on the ${title}: ${stdout.trim()}`);
    },
  };
}

/** A write that waits for the limit cannot be interrupted, so it may outlast the time limit for a disk that hangs. */
function ifStillQueued(error: unknown): number {
  const message = messageOf(error);
  if (message.includes(diskAnswers) && message.includes('no result after')) return longestMs;
  throw error;
}

function requireNoLimits({ code, stdout, stderr }: CommandResult, title: string): void {
  if (code === 4)
    throw new DrillError(
      `The kernel of the Docker host cannot throttle the ${title}: it needs CONFIG_BLK_DEV_THROTTLING, and with cgroup version 2 the \`io\` controller for containers.`,
    );
  if (code !== 0)
    throw new DrillError(`Cannot find the cgroup that uses the ${title}: ${stderr.trim()}`);
  if (stdout.trim() !== '')
    throw new DrillError(
      `The ${title} is already throttled (\`${stdout.trim()}\`): remove that limit first.`,
    );
}

/** Bypasses the page cache, from within etcd's cgroup, and excludes the start of the program. The file has no name, so a kill leaves nothing. */
const timedWrites = (id: string, writes: number): string => `
exec 8>"$at/.drill-${id}" && rm "$at/.drill-${id}" || exit 1
file=/proc/self/fd/8
dd if=/dev/zero of="$file" bs=${blockBytes} count=1 oflag=direct 2>/dev/null || exit 1
echo '${diskAnswers}' >&2
sh -c 'echo 0 >"$0/cgroup.procs" && LC_ALL=C timeout --foreground -s INT ${longestMs / 1000} dd if=/dev/zero of="$1" bs=${blockBytes} count=${writes} oflag=direct conv=notrunc 2>&1' "$cg" "$file" || [ $? -eq 124 ]`;

/** The last line of `dd`: `12288 bytes (12 kB, 12 KiB) copied, 0.0105 s, 1.2 MB/s`. */
function parseDuration(printed: string): number {
  const seconds = /copied, (\S+) s/.exec(printed)?.[1];
  if (seconds === undefined)
    throw new FaultNotVerified(`cannot read the duration of test writes: "${printed.trim()}"`);
  return Math.round(Number(seconds) * 1000);
}

function isSet(printed: string, { bytesPerSecond, iops }: BlockLimits): boolean {
  const has = (v1: string, v2: string, value: number): boolean =>
    value === 0 || new RegExp(`${v1}:\\S+ ${value}$|io\\.max:.* ${v2}=${value}( |$)`, 'm').test(printed); // oxfmt-ignore
  return has('write_bps_device', 'wbps', bytesPerSecond) && has('write_iops_device', 'wiops', iops);
}

const describe = ({ bytesPerSecond, iops }: BlockLimits): string =>
  [
    ...(bytesPerSecond === 0 ? [] : [`${bytesPerSecond} bytes/s`]),
    ...(iops === 0 ? [] : [`${iops} requests/s`]),
  ].join(' and ');

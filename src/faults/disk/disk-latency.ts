import { FaultNotVerified, type PreparedFault } from '../../cluster/fault.ts';
import {
  withTimeout,
  type MemberDisk,
  diskChoice,
  requireDisk,
} from '../../cluster/member-disk.ts';
import { formatDuration } from '../../lib/duration.ts';
import { duration } from '../../lib/parameters.ts';
import { defineFault, shellPhases } from '../define-fault.ts';
import {
  loadTable,
  passThrough,
  readTable,
  requireMapper,
  verifyTableRestored,
} from './mapper-table.ts';

/** Unlike a throttle, it also delays short bursts, and delays concurrent requests at the same time. */
export const diskLatency = defineFault({
  name: 'disk-latency',
  summary: "Delay every request to a member's disk.",
  undo: 'leased',
  needs: 'a cluster with `disks: { …, mapper: true }` (uses SYS_ADMIN); dm-delay in the kernel',
  traits: ['slows'],
  on: 'member',
  parameters: { disk: diskChoice, delay: duration('50ms', 'delay of each request') },
  create(member, { disk: use, delay }) {
    const disk = requireDisk(member, use);
    const delayMs = Math.round(delay);
    return {
      title: `Delay requests to the ${disk.title} by ${formatDuration(delayMs)}`,
      effect: `requests to the ${disk.title} were delayed by ${formatDuration(delayMs)}`,
      prepare: (id) => prepare(id, disk, delayMs),
    };
  },
});

async function prepare(id: string, disk: MemberDisk, delayMs: number): Promise<PreparedFault> {
  const { title, target, device } = disk;
  const before = await requireMapper(disk);
  const verifyActive = async (): Promise<void> => {
    const table = await readTable(disk);
    if (!table.includes(' delay '))
      throw new FaultNotVerified(`the ${title} does not delay requests: \`${table}\``);
  };
  return {
    ...shellPhases({
      target,
      inject: loadTable(disk, `0 $sectors delay $below 0 ${delayMs}`),
      undo: loadTable(disk, passThrough),
    }),
    async verify() {
      await verifyActive();
      const tookMs = Number(await target.session.must(withTimeout(id, timedRead(device))));
      if (tookMs >= delayMs) return [`a read from the ${title} took ${tookMs} ms`];
      throw new FaultNotVerified(
        `a read from the ${title} took only ${tookMs} ms, but the delay is ${delayMs} ms`,
      );
    },
    verifyActive,
    verifyHealed: () => verifyTableRestored(disk, before),
  };
}

/** Bypasses the page cache. */
const timedRead = (device: string): string => `start=$(date +%s%N)
dd if=${device} of=/dev/null bs=4096 count=1 iflag=direct 2>/dev/null || exit 1
echo $((($(date +%s%N) - start) / 1000000))`;

import { DrillError } from '../lib/errors.ts';
import { didYouMean, suggest } from '../lib/suggest.ts';
import type { FaultFamily, FaultKind } from './define-fault.ts';
import { bitFlip } from './disk/bit-flip.ts';
import { dataLoss } from './disk/data-loss.ts';
import { diskErrors } from './disk/disk-errors.ts';
import { diskFull } from './disk/disk-full.ts';
import { diskLatency } from './disk/disk-latency.ts';
import { diskNoisy } from './disk/disk-noisy.ts';
import { diskReadOnly } from './disk/disk-read-only.ts';
import { diskStall } from './disk/disk-stall.ts';
import { diskThrottle } from './disk/disk-throttle.ts';
import { poolFull } from './disk/pool-full.ts';
import { powerLoss } from './disk/power-loss.ts';
import { truncate } from './disk/truncate.ts';
import { bandwidth } from './network/bandwidth.ts';
import { corrupt } from './network/corrupt.ts';
import { delay } from './network/delay.ts';
import { duplicate } from './network/duplicate.ts';
import { flapping } from './network/flapping.ts';
import { loss } from './network/loss.ts';
import { partition } from './network/partition.ts';
import { reorder } from './network/reorder.ts';
import { reset } from './network/reset.ts';
import { zones } from './network/zones.ts';
import { crashLoop } from './process/crash-loop.ts';
import { evict } from './process/evict.ts';
import { kill } from './process/kill.ts';
import { pause } from './process/pause.ts';
import { slowStart } from './process/slow-start.ts';
import { stop } from './process/stop.ts';
import { wrongFlag } from './process/wrong-flag.ts';
import { cpuBurn } from './resources/cpu-burn.ts';
import { cpuQuota } from './resources/cpu-quota.ts';
import { fileDescriptors } from './resources/file-descriptors.ts';
import { memoryLimit } from './resources/memory-limit.ts';
import { clockSkew } from './time/clock-skew.ts';

/** Every fault of the library by its folder, in the order of `drill fault list` and the reference. */
// oxfmt-ignore
const families = {
  network: [partition, delay, loss, duplicate, reorder, corrupt, bandwidth, zones, reset, flapping],
  disk: [diskErrors, diskFull, diskLatency, diskNoisy, diskReadOnly, diskStall, diskThrottle,
    poolFull, powerLoss, bitFlip, truncate, dataLoss],
  process: [crashLoop, evict, kill, pause, slowStart, stop, wrongFlag],
  resources: [cpuBurn, cpuQuota, fileDescriptors, memoryLimit],
  time: [clockSkew],
} satisfies Record<FaultFamily, unknown>;

export const faultKinds: readonly FaultKind[] = Object.entries(families).flatMap(
  ([family, faults]) => faults.map(({ kind }) => ({ ...kind, family: family as FaultFamily })),
);

/** The fault with this name; throws and suggests the nearest if there is none. */
export function faultNamed(name: string): FaultKind {
  const found = faultKinds.find((kind) => kind.name === name);
  if (found) return found;
  const names = faultKinds.map((kind) => kind.name);
  throw new DrillError(
    `There is no fault \`${name}\`${didYouMean(suggest(name, names))} See \`drill fault list\`.`,
  );
}

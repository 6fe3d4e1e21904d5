import type { FaultTarget } from '../../cluster/fault.ts';
import { DrillError } from '../../lib/errors.ts';
import { packetQueue } from './packet-queue.ts';
import { trafficControl } from './traffic-control.ts';
import type { ShapedLink, Shaper } from './shape.ts';

/**
 * Uses the kernel's queueing disciplines, or else a packet queue. Tries both on the member, because a
 * version number does not tell what a kernel was built with.
 */
export async function shaperFor(
  fault: string,
  from: FaultTarget,
  links: readonly ShapedLink[],
): Promise<Shaper> {
  const byKernel = await trafficControl(fault, from, links);
  if (!('why' in byKernel)) return byKernel;
  const byQueue = await packetQueue(fault, from, links);
  if (!('why' in byQueue)) return byQueue;
  const [kind = ''] = links[0]?.qdisc.split(' ') ?? [];
  throw new DrillError(
    `The kernel under ${from.name} has no ${kind} (${byKernel.why}), and ${byQueue.why}. ` +
      `Load it on the Docker host with \`modprobe sch_${kind}\`, or use a host whose kernel has it.`,
  );
}

import { FaultNotVerified, type FaultTarget } from '../cluster/fault.ts';
import type { Member } from '../cluster/member.ts';
import { DrillError } from '../lib/errors.ts';
import { requireRunning } from './process/require-running.ts';

/** The cgroup of a member's etcd, as seen from the `cgroups` tools container. */
export interface Cgroup {
  /** A shell that can write the cgroup's files. */
  readonly target: FaultTarget;
  readonly version: 1 | 2;
  /** Folder of the controller (version 1), or of all controllers (version 2). */
  readonly folder: string;
  readonly containerId: string;
}

/** Shell script that sets `$version` and `$cg`, the folder of a container's cgroup, or an empty string. */
export const findCgroup = (controller: string, containerId: string): string =>
  `version=1 root=/cg/${controller}; [ -e /cg/cgroup.controllers ] && version=2 root=/cg
cg=$(find "$root" -maxdepth 6 -type d \\( -name ${containerId} -o -name docker-${containerId}.scope \\) -print -quit)`;

/** The cgroup of a running member; found by the container's id, wherever Docker's cgroup driver puts it. */
export async function cgroupOf(member: Member, controller: string): Promise<Cgroup> {
  requireRunning(member);
  const [{ container, session }, { containerId }] = await Promise.all([
    member.tools('cgroups'),
    member.process(),
  ]);
  const printed = await session.must(
    `${findCgroup(controller, containerId)}\necho "$version"; echo "$cg"`,
  );
  const [version, folder] = printed.trim().split('\n');
  if (folder === undefined)
    throw new DrillError(
      `Cannot find the ${controller} cgroup of ${member.name} in /sys/fs/cgroup of the Docker host. Check that the controller is mounted there.`,
    );
  const target = { name: member.name, address: member.address, container, session };
  return { target, version: version === '2' ? 2 : 1, folder, containerId };
}

/** Processes that a fault puts into a cgroup keep it alive, even after `restart` has moved etcd to a new container. */
export async function verifySameContainer(member: Member, containerId: string): Promise<void> {
  const now = await member.process().catch(() => undefined); // it may be down, and start in the same one
  if (now !== undefined && now.containerId !== containerId)
    throw new FaultNotVerified(
      `${member.name} was restarted, and has left the cgroup of the fault`,
    );
}

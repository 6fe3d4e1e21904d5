import type { Logger } from 'pino';
import { DrillError } from '../../../lib/errors.ts';
import { guestLeaseHolder } from '../../leases/lease-holder.ts';
import type { Session } from '../../session.ts';
import { openChildShell } from '../child-shell.ts';
import { findPod, type PodName } from './api.ts';
import { type Ephemeral, runInPod, runningIn, toolboxOf, unprivileged } from './ephemeral.ts';

/** Changes the network of its pod, and reverts that if drill dies. It outlives restarts of etcd, and ends by itself. */
export const networkContainer = (pod: PodName): Ephemeral => ({
  purpose: 'network',
  image: toolboxOf(pod),
  command: ['sh', '-c', guestLeaseHolder],
  securityContext: {
    ...unprivileged,
    // A capability has no effect for another user.
    runAsUser: 0,
    runAsNonRoot: false,
    // Delay and loss are verified with pings, which many runtimes allow only with NET_RAW.
    capabilities: { drop: ['ALL'], add: ['NET_ADMIN', 'NET_RAW'] },
  },
});

export const openPodShell = (pod: PodName, container: string, log?: Logger): Promise<Session> =>
  openChildShell(runInPod(pod, container, 'sh'), pod.name, log, {
    unstarted: (reason) => new DrillError(`Cannot start kubectl: ${reason}. Install it.`),
    ended: (said) =>
      new DrillError(`The shell in the pod ${pod.name} has ended: ${said.trim() || 'no reason'}.`),
  });

/** Runs a script in each network container that a pod has, and returns what they printed. */
export async function inNetworkContainers<T>(
  pod: PodName,
  use: (shell: Session) => Promise<T>,
): Promise<T[]> {
  const results: T[] = [];
  for (const container of runningIn(await findPod(pod), 'network')) {
    await using shell = await openPodShell(pod, container);
    results.push(await use(shell));
  }
  return results;
}

import { faultsIn, type RegisteredFault } from '../../leases/revert-faults.ts';
import { listUndos } from '../../leases/undo-scripts.ts';
import { revertAll } from '../host-lease.ts';
import { findPod, type PodName } from './api.ts';
import { runningIn } from './ephemeral.ts';
import { allowStart, isStoppedByDrill } from './lifecycle.ts';
import { inNetworkContainers } from './network-container.ts';

/** Reverts every fault in a pod, and starts an etcd that drill has stopped. Returns what it did. */
export async function healPod(pod: PodName): Promise<string> {
  if (runningIn(await findPod(pod), 'join').length > 0)
    return `${pod.name}: it is being replaced. If that was interrupted, run \`drill replace\` again`;
  const wasStopped = await allowStart(pod);
  await inNetworkContainers(pod, revertAll);
  return `${pod.name}: ${wasStopped ? 'started' : 'no fault of drill is left'}`;
}

/** What `healPod` would revert. */
export async function faultsInPod(where: PodName): Promise<RegisteredFault[]> {
  const pod = await findPod(where);
  const printed = await inNetworkContainers(where, (shell) => shell.must(listUndos));
  const stop = { fault: 'stop', title: `Stop ${where.name}`, owner: 'runner' };
  return [...printed.flatMap(faultsIn), ...(pod && isStoppedByDrill(pod) ? [stop] : [])];
}

import { faultsIn, type RegisteredFault } from '../../leases/revert-faults.ts';
import { listUndos } from '../../leases/undo-scripts.ts';
import { revertAll } from '../host-lease.ts';
import { findPod, type PodName } from './api.ts';
import { runningIn } from './ephemeral.ts';
import { allowStart, stopperOf } from './lifecycle.ts';
import { inNetworkContainers } from './network-container.ts';

/** Reverts every fault in a pod, and starts an etcd that a fault has stopped. Returns what it did. */
export async function healPod(where: PodName): Promise<string> {
  const { name } = where;
  const pod = await findPod(where);
  if (runningIn(pod, 'join').length > 0)
    return `${name}: it is being replaced. If that was interrupted, run \`drill replace\` again`;
  const wasStopped = await allowStart(where, 'fault');
  await inNetworkContainers(where, revertAll);
  if (pod && stopperOf(pod) === 'repair')
    return `${name}: \`drill restore\` or \`drill replace\` has stopped it. If that was interrupted, run it again`;
  return `${name}: ${wasStopped ? 'started' : 'no fault of drill is left'}`;
}

/** What `healPod` would revert. */
export async function faultsInPod(where: PodName): Promise<RegisteredFault[]> {
  const pod = await findPod(where);
  const printed = await inNetworkContainers(where, (shell) => shell.must(listUndos));
  const stop = { fault: 'stop', title: `Stop ${where.name}`, owner: 'runner' };
  return [...printed.flatMap(faultsIn), ...(pod && stopperOf(pod) === 'fault' ? [stop] : [])];
}

import type { Machine } from '../../../diagnosis/machine.ts';
import { etcdStatusOf } from './etcd-container.ts';
import type { EtcdPod } from './read-pod.ts';
import { whyDataIsLost } from './would-lose.ts';

/** What a diagnosis knows about a pod besides its settings. */
export function machineOfPod(etcd: EtcdPod): Omit<Machine, 'settings' | 'flags'> {
  const { nodeName, hostNetwork } = etcd.pod.spec;
  const startedAt = etcdStatusOf(etcd.pod)?.state.running?.startedAt;
  const lost = whyDataIsLost(etcd);
  return {
    host: nodeName,
    hasOwnNetwork: !hostNetwork,
    hidesFiles: true,
    ...(startedAt && { startedAtMs: Date.parse(startedAt) }),
    ...(lost !== undefined && { lost }),
    readCpu: async () => undefined,
    [Symbol.asyncDispose]: async () => undefined,
  };
}

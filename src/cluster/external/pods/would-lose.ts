import { dataFolderOf, knowsDataFolder, logFolderOf } from '../../../etcd/settings.ts';
import { controllerOf } from './etcd-container.ts';
import { mountOf } from './pod-files.ts';
import { type ForRepair, whyHookMayRemove } from './pre-stop-hook.ts';
import type { EtcdPod } from './read-pod.ts';

/** Why the data or the membership of a member may not survive if its pod is deleted, evicted or stopped. */
export async function whyNotSurvive(
  etcd: EtcdPod,
  repair?: ForRepair,
): Promise<string | undefined> {
  if (controllerOf(etcd.pod)?.kind !== 'StatefulSet')
    return 'no StatefulSet would bring its pod back with the same name and volume';
  if (!knowsDataFolder(etcd.invocation))
    return 'a script chooses its data folder, so drill cannot tell whether a claim keeps it. Set ETCD_DATA_DIR in its pod while all members are healthy';
  if (/^(?:yes|true|1)$/i.test(etcd.variables.get('ETCD_DISASTER_RECOVERY') ?? ''))
    return 'with ETCD_DISASTER_RECOVERY, its start script replaces its data whenever it finds no quorum. Turn `disasterRecovery` off in its chart while all members are healthy';
  return whyDataIsLost(etcd) ?? (await whyHookMayRemove(etcd, repair));
}

/** Undefined if claims have its data, or if drill cannot tell where that is. */
export function whyDataIsLost(etcd: EtcdPod): string | undefined {
  const { pod, container, invocation } = etcd;
  if (!knowsDataFolder(invocation)) return undefined;
  const unclaimed = [dataFolderOf(invocation), logFolderOf(invocation)].find(
    (folder) => !mountOf(pod, container, folder)?.volume?.persistentVolumeClaim,
  );
  return (
    unclaimed &&
    `its data in ${unclaimed} is in no persistent volume claim, so a new pod would lack it`
  );
}

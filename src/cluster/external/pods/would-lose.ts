import { dataFolderOf, logFolderOf, settingOf } from '../../../etcd/settings.ts';
import { controllerOf } from './etcd-container.ts';
import { mountOf } from './pod-files.ts';
import type { EtcdPod } from './read-pod.ts';

/** Why the data or the membership of a member may not survive if its pod is deleted, evicted or stopped. */
export function whyNotSurvive(etcd: EtcdPod): string | undefined {
  if (controllerOf(etcd.pod)?.kind !== 'StatefulSet')
    return 'no StatefulSet would bring its pod back with the same name and volume';
  if (!knowsDataFolder(etcd))
    return 'a script chooses its data folder, so drill cannot tell whether a claim keeps it. Set ETCD_DATA_DIR in its pod';
  if (/^(?:yes|true|1)$/i.test(etcd.variables.get('ETCD_DISASTER_RECOVERY') ?? ''))
    return 'with ETCD_DISASTER_RECOVERY, its start script replaces its data whenever it finds no quorum. Turn `disasterRecovery` off in its chart first';
  return whyDataIsLost(etcd) ?? whyHookMayRemove(etcd);
}

/** Undefined if claims have its data, or if drill cannot tell where that is. */
export function whyDataIsLost(etcd: EtcdPod): string | undefined {
  const { pod, container, invocation } = etcd;
  if (!knowsDataFolder(etcd)) return undefined;
  const unclaimed = [dataFolderOf(invocation), logFolderOf(invocation)].find(
    (folder) => !mountOf(pod, container, folder)?.volume?.persistentVolumeClaim,
  );
  return (
    unclaimed &&
    `its data in ${unclaimed} is in no persistent volume claim, so a new pod would lack it`
  );
}

const knowsDataFolder = ({ invocation }: EtcdPod): boolean =>
  !invocation.isGuess || /^\/[^$`]*$/.test(settingOf(invocation, 'data-dir') ?? '');

/** The script of a hook is usually in the image, where drill does not see it. */
function whyHookMayRemove({ container }: EtcdPod): string | undefined {
  const hook = container.lifecycle?.preStop;
  const command = hook?.exec?.command.join(' ') ?? '';
  if (hook === undefined || hook.sleep || /^(?:\S*sh -\w*c )?\S*sleep [\d.]+s?\s*$/.test(command))
    return undefined;
  return "its `preStop` hook may remove it from the cluster. Take that hook out, in Bitnami's chart with `removeMemberOnContainerTermination=false`";
}

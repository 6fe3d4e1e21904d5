import { type Namespace, readStatefulSet } from './api.ts';
import { controllerOf } from './etcd-container.ts';
import type { Pod, StatefulSet } from './objects.ts';

export const statefulSetOf = (where: Namespace, pod: Pod): Promise<StatefulSet> =>
  readStatefulSet(where, controllerOf(pod)?.name ?? '');

/** Then it creates a pod only while all before it are ready. */
export const hasOrderedPods = ({ spec }: StatefulSet): boolean =>
  spec.podManagementPolicy !== 'Parallel';

/** Whether the successor of a pod would come from a changed template. */
export function hasPendingUpdate({ spec, status }: StatefulSet, pod: Pod): boolean {
  const isHeldBack = ordinalOf(pod) < (spec.updateStrategy.rollingUpdate?.partition ?? 0);
  return !isHeldBack && pod.metadata.labels?.['controller-revision-hash'] !== status.updateRevision;
}

export const ordinalOf = ({ metadata }: Pod): number => Number(metadata.name.split('-').at(-1));

import { DrillError } from '../../../lib/errors.ts';
import { ask, ifStatus, type Namespace, pathIn, readStatefulSet } from './api.ts';
import { findEtcdContainer } from './etcd-container.ts';
import type { Pod } from './objects.ts';

/** The names of all pods of a StatefulSet, also of those that do not exist at the moment. */
export async function podsOfStatefulSet(where: Namespace, name: string): Promise<string[]> {
  const found = await readStatefulSet(where, name).catch(ifStatus(404));
  if (found === undefined)
    throw new DrillError(
      `The namespace ${where.namespace} has no StatefulSet ${name}. \`kubectl get statefulsets -A\` lists all.`,
    );
  const { replicas, ordinals: { start = 0 } = {} } = found.spec;
  if (replicas === 0) throw new DrillError(`The StatefulSet ${name} has no replicas. Scale it up.`);
  return Array.from({ length: replicas }, (_, index) => `${name}-${start + index}`);
}

/** Jobs that take backups or defragment often have the labels and the image of the members. */
export async function podsWithLabel(where: Namespace, label: string): Promise<string[]> {
  const path = pathIn(where, `pods?labelSelector=${encodeURIComponent(label)}`);
  const { items } = await ask<{ items: Pod[] }>(where, path);
  const isJob = ({ metadata }: Pod) => metadata.ownerReferences?.some(({ kind }) => kind === 'Job');
  const members = items.filter((pod) => findEtcdContainer(pod) && !isJob(pod));
  if (members.length > 0) return members.map(({ metadata }) => metadata.name);
  throw new DrillError(
    `No pod with the label ${label} runs etcd in the namespace ${where.namespace}. \`kubectl get pods --show-labels\` lists the labels.`,
  );
}

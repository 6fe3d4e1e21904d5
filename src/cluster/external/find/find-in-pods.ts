import type { Access } from '../../../etcd/client.ts';
import { DrillError } from '../../../lib/errors.ts';
import { placesOfPods } from '../cluster-file.ts';
import type { MemberLocation } from '../identify-members.ts';
import { currentContext } from '../pods/api-server.ts';
import { ask, ifStatus, type Namespace, pathIn, readStatefulSet } from '../pods/api.ts';
import { findEtcdContainer } from '../pods/etcd-container.ts';
import type { Pod } from '../pods/objects.ts';

/** Finds the members in the pods of a StatefulSet, or in those with a label. Their places always name the context. */
export async function findInPods(
  namespace: Namespace,
  pods: { readonly statefulSet: string } | { readonly label: string },
  given: Access,
): Promise<MemberLocation[]> {
  const where = { ...namespace, context: namespace.context ?? (await currentContext()) };
  const names = await ('label' in pods
    ? podsWithLabel(where, pods.label)
    : podsOfStatefulSet(where, pods.statefulSet));
  return placesOfPods(where, names, given);
}

/** The names of all pods of a StatefulSet, also of those that do not exist at the moment. */
async function podsOfStatefulSet(where: Namespace, name: string): Promise<string[]> {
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
async function podsWithLabel(where: Namespace, label: string): Promise<string[]> {
  const path = pathIn(where, `pods?labelSelector=${encodeURIComponent(label)}`);
  const { items } = await ask<{ items: Pod[] }>(where, path);
  const isJob = ({ metadata }: Pod) => metadata.ownerReferences?.some(({ kind }) => kind === 'Job');
  const members = items.filter((pod) => findEtcdContainer(pod) && !isJob(pod));
  if (members.length > 0) return members.map(({ metadata }) => metadata.name);
  throw new DrillError(
    `No pod with the label ${label} runs etcd in the namespace ${where.namespace}. \`kubectl get pods --show-labels\` lists the labels.`,
  );
}

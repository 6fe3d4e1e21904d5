import { posix } from 'node:path';
import { DrillError } from '../../../lib/errors.ts';
import { namesEtcd } from '../etcd-settings.ts';
import { ifStatus, pathOf, type PodName, readAnswer, send } from './api.ts';
import type { Container, ContainerStatus, Owner, Pod } from './objects.ts';

/** Other containers of a pod export metrics or take backups, and often have etcd in their names, too. */
const signs: readonly ((container: Container) => boolean)[] = [
  ({ name }) => name === 'etcd',
  ({ command = [], args = [] }) => namesEtcd([...command, ...args]),
  ({ ports = [] }) => ports.some(({ containerPort }) => containerPort === 2380),
  ({ image }) => /(?:^|\/)etcd(?:[:@]|$)/.test(image),
];

export const findEtcdContainer = ({ spec }: Pod): Container | undefined =>
  signs.map((fits) => spec.containers.find(fits)).find(Boolean);

export function etcdContainerOf(pod: Pod): Container {
  const found = findEtcdContainer(pod);
  if (found) return found;
  throw new DrillError(
    `drill finds no etcd in the pod ${pod.metadata.name}: no container is called etcd, starts it, or has the port 2380. Name the StatefulSet of etcd.`,
  );
}

/** Without a command, the image decides, and may have a script. */
export const mayHaveScript = ({ command = [], args = [] }: Container): boolean =>
  posix.basename([...command, ...args][0] ?? '') !== 'etcd';

/** Undefined until a kubelet has the pod. */
export const etcdStatusOf = (pod: Pod | undefined): ContainerStatus | undefined =>
  pod?.status.containerStatuses?.find(({ name }) => name === etcdContainerOf(pod).name);

export const controllerOf = ({ metadata }: Pick<Pod, 'metadata'>): Owner | undefined =>
  metadata.ownerReferences?.find(({ controller }) => controller);

/** The log of a container; with `options` of Kubernetes, such as `tailLines`. Empty if there is none, or drill may not read it. Throws an `ApiError` if its node is down. */
export async function readLog(
  pod: PodName,
  container: string,
  options: Readonly<Record<string, string>> = {},
): Promise<string[]> {
  const query = new URLSearchParams({ container, ...options });
  const log = await send(pod, `${pathOf(pod)}/log?${query.toString()}`, {
    withinMs: 10_000,
  }).catch(ifStatus(400, 403));
  return log === undefined ? [] : (await readAnswer(log)).split('\n');
}

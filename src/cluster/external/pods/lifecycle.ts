import type { Stopper } from '../control/stopper.ts';
import { ask, findPod, ifStatus, kubectlText, pathOf, type PodName, asTrial } from './api.ts';
import { etcdContainerOf, etcdStatusOf } from './etcd-container.ts';
import type { Pod } from './objects.ts';
import { retried } from './retry.ts';
import { hasOrderedPods, statefulSetOf } from './stateful-set.ts';
import { waitOnPod } from './wait-on-pod.ts';

/**
 * A container has no switch, but its image may be changed. With this suffix it names no image, so the kubelet stops etcd and
 * pulls nothing, while address and volumes stay. And the pod itself says what to undo.
 */
const stopMarks = { fault: '#stopped-by-drill', repair: '#stopped-by-drill-repair' } as const;

export const imageOf = (pod: Pod): string => etcdContainerOf(pod).image.replace(/#.*/, '');

/** Undefined unless drill has stopped it. */
export const stopperOf = (pod: Pod): Stopper | undefined =>
  (['fault', 'repair'] as const).find((by) => etcdContainerOf(pod).image.endsWith(stopMarks[by]));

/** With 0, Kubernetes would start the next pod while etcd may still run in this one. */
export const shortestGraceSeconds = 1;

/** The commands that do the same by hand. */
export function podCommands(where: PodName, pod: Pod) {
  const withImage = (image: string): string =>
    kubectlText(
      where,
      'set',
      'image',
      `pod/${where.name}`,
      `${etcdContainerOf(pod).name}=${image}`,
    );
  return {
    start: withImage(imageOf(pod)),
    stop: withImage(imageOf(pod) + stopMarks.fault),
    kill: kubectlText(where, 'delete', 'pod', where.name, `--grace-period=${shortestGraceSeconds}`),
  };
}

/** With `isTrial`, Kubernetes only says whether its policies would allow that. */
export const forbidStart = (
  where: PodName,
  pod: Pod,
  by: Stopper,
  isTrial = false,
): Promise<void> => setImage(where, pod, imageOf(pod) + stopMarks[by], isTrial);

/** Ends when etcd is gone, and the kubelet knows that it must not start it. A pod that replaces this one is stopped, too. */
export const awaitStopped = (where: PodName, by: Stopper): Promise<void> =>
  untilPod(where, 'to stop', async (pod) => {
    if (pod === undefined || stopperOf(pod) === by || stopperOf(pod) === 'repair')
      return etcdStatusOf(pod)?.state.waiting?.reason === 'InvalidImageName';
    await forbidStart(where, pod, by);
    return false;
  });

/** Takes back a stop, if there is one. Only a repair takes back that of a repair. */
export async function allowStart(where: PodName, by: Stopper): Promise<boolean> {
  const pod = await findPod(where);
  if (pod === undefined || (stopperOf(pod) !== by && stopperOf(pod) !== 'fault')) return false;
  await setImage(where, pod, imageOf(pod));
  return true;
}

/** For repairs: starts a stopped etcd at once, even if it had crashed before. */
export async function startEtcd(where: PodName): Promise<void> {
  await retried(() => allowStart(where, 'repair'));
  let isRenewed = false;
  await untilPod(where, 'to start', async (pod) => {
    const { running, waiting } = etcdStatusOf(pod)?.state ?? {};
    if (pod === undefined || pod.metadata.deletionTimestamp) return false;
    if (waiting?.reason !== 'CrashLoopBackOff') return running !== undefined;
    if (isRenewed) return true;
    // Only a new pod starts without the delay of its earlier crashes.
    if (hasOrderedPods(await statefulSetOf(where, pod))) return false;
    await deletePod(where, pod);
    isRenewed = true;
    return false;
  });
}

/** Deletes this instance of a pod, and never its successor. */
export async function deletePod(where: PodName, { metadata: { uid } }: Pod): Promise<void> {
  const body = { gracePeriodSeconds: shortestGraceSeconds, preconditions: { uid } };
  await ask(where, pathOf(where), { method: 'DELETE', body }).catch(ifStatus(404, 409));
}

/** False while its disruption budget forbids it. */
export async function evictPod(where: PodName, { metadata: { uid } }: Pod): Promise<boolean> {
  const body = {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name: where.name },
    deleteOptions: { preconditions: { uid } },
  };
  const request = { method: 'POST', body } as const;
  return (
    (await ask(where, `${pathOf(where)}/eviction`, request).catch(ifStatus(429))) !== undefined
  );
}

export const awaitGone = (where: PodName, { metadata: { uid } }: Pod): Promise<void> =>
  untilPod(where, 'to end', (pod) => pod?.metadata.uid !== uid);

export const awaitSuccessor = (where: PodName, { metadata: { uid } }: Pod): Promise<void> =>
  untilPod(
    where,
    'to return',
    (pod) => pod?.metadata.uid !== uid && etcdStatusOf(pod) !== undefined,
  );

async function setImage(where: PodName, pod: Pod, image: string, isTrial = false): Promise<void> {
  const body = { spec: { containers: [{ name: etcdContainerOf(pod).name, image }] } };
  await ask(where, pathOf(where) + (isTrial ? asTrial : ''), { method: 'PATCH', body });
}

async function untilPod(
  where: PodName,
  what: string,
  isDone: (pod: Pod | undefined) => boolean | Promise<boolean>,
): Promise<void> {
  await waitOnPod(`etcd in the pod ${where.name} ${what}`, async () =>
    isDone(await findPod(where)),
  );
}

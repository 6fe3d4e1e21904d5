import { hasOnlyServiceAccount } from './api-server.ts';
import { isAccepted, kubectlText, type PodName } from './api.ts';
import { forbidStart } from './lifecycle.ts';
import type { StatefulSet } from './objects.ts';
import type { ForRepair } from './pre-stop-hook.ts';
import type { EtcdPod } from './read-pod.ts';
import { lacksRight, type Right } from './rights.ts';
import { hasOrderedPods, hasPendingUpdate, ordinalOf, statefulSetOf } from './stateful-set.ts';
import { whyNotSurvive } from './would-lose.ts';

/** Why neither a fault nor a repair may stop, delete or evict a pod. `Need` describes the fields. */
export async function lacksOfStop(etcd: EtcdPod, missing: readonly Right[], repair?: ForRepair) {
  const without = (right: Right) => (missing.includes(right) ? lacksRight(right) : undefined);
  const stop = await whyNotSurvive(etcd, repair);
  const { changed, together } = stop === undefined ? await flawsOfSuccessor(etcd) : {};
  return {
    access: whyUnsureOfCluster(etcd.where),
    stop,
    together,
    deletion: without('deletion') ?? changed,
    eviction: without('eviction') ?? changed,
    hold: without('image') ?? (await whyNoStop(etcd)),
  };
}

/** Staging and production often have the same namespace and the same pods. */
function whyUnsureOfCluster({ context }: PodName): string | undefined {
  if (context !== undefined || hasOnlyServiceAccount()) return undefined;
  return 'the cluster file names no context, and the current one may lead to another cluster. Add `context: NAME` below `kubernetes` in that file; `kubectl config get-contexts` lists the names';
}

async function flawsOfSuccessor(etcd: EtcdPod) {
  const { where, pod, container } = etcd;
  const owner = await statefulSetOf(where, pod);
  const changed = `its StatefulSet has changed, so a new pod would differ. ${howToSettle(etcd, owner)}`;
  const together =
    'its StatefulSet creates a pod only while the one before is ready, which may need a quorum. Choose one member at a time';
  return {
    ...(hasPendingUpdate(owner, pod) && { changed }),
    ...(hasOrderedPods(owner) && container.readinessProbe && { together }),
  };
}

/** Neither step restarts a member that runs, because the cluster may not be able to spare one. */
function howToSettle({ where, pod }: EtcdPod, { metadata, spec, status }: StatefulSet): string {
  if (spec.updateStrategy.type === 'OnDelete')
    return `Take the change back with \`${kubectlText(where, 'rollout', 'undo', 'statefulset', metadata.name)}\`, or delete the pod if its member is down`;
  // A rollout begins with the last pod.
  const partition = Math.max(spec.replicas - (status.updatedReplicas ?? 0), ordinalOf(pod) + 1);
  const patch = JSON.stringify({ spec: { updateStrategy: { rollingUpdate: { partition } } } });
  return `Wait for that rollout, or pause it with \`${kubectlText(where, 'patch', 'statefulset', metadata.name, '-p', patch)}\``;
}

async function whyNoStop({ where, pod }: EtcdPod): Promise<string | undefined> {
  if (await isAccepted(forbidStart(where, pod, 'fault', true))) return undefined;
  const refusal = `a policy in ${where.namespace} refuses the invalid image with which drill stops etcd`;
  const hadNetworkFaults = pod.spec.ephemeralContainers?.some(({ securityContext }) =>
    securityContext?.capabilities?.add?.includes('NET_ADMIN'),
  );
  return hadNetworkFaults
    ? `${refusal}. Pod Security does that while a pod lists the container of a network fault: relax it again, or evict the pod`
    : refusal;
}

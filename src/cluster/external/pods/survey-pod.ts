import type { Lacks } from '../limits.ts';
import { isAccepted, type PodName } from './api.ts';
import { addEphemeral, withoutToolbox } from './ephemeral.ts';
import { forbidStart } from './lifecycle.ts';
import { networkContainer } from './network-container.ts';
import { type EtcdPod, readEtcdPod } from './read-pod.ts';
import { lacksRight, missingRights, type Right } from './rights.ts';
import { hasOrderedPods, hasPendingUpdate, statefulSetOf } from './stateful-set.ts';
import { whyNotSurvive } from './would-lose.ts';

const never: Lacks = {
  name: 'etcd is the first process of its container, so no signal from inside the pod reaches it',
  cgroup: 'a pod cannot freeze its own containers',
  disk: 'drill does not fill the volume of a pod',
  clients: "drill's own clients come through a forward, which no rule in the pod can cut",
};

/** What drill can do to a member in a pod. Adds no container. */
export async function surveyPod(where: PodName) {
  const [etcd, missing] = await Promise.all([readEtcdPod(where), missingRights(where, where.name)]);
  const without = (right: Right) => (missing.includes(right) ? lacksRight(right) : undefined);
  const network = without('ephemeral') ?? without('exec') ?? (await whyNoNetworkFaults(etcd));
  const stop = whyNotSurvive(etcd);
  const { changed, together } = stop === undefined ? await flawsOfSuccessor(etcd) : {};
  const lacks = {
    ...never,
    network,
    ss: network,
    stop,
    together,
    deletion: without('deletion') ?? changed,
    eviction: without('eviction') ?? changed,
    hold: without('image') ?? (await whyNoStop(etcd)),
  };
  const unread = `Not checked: the settings that a script or a file gives etcd in ${where.name}. drill assumes those in the pod, and otherwise etcd's defaults.`;
  return {
    runsAs: `pod on ${etcd.pod.spec.nodeName}`,
    invocation: etcd.invocation,
    lacks: Object.fromEntries(Object.entries(lacks).filter(([, why]) => why)) as Lacks,
    missingRights: missing,
    warnings: etcd.invocation.isGuess ? [unread] : [],
  };
}

async function whyNoNetworkFaults({ where, pod }: EtcdPod): Promise<string | undefined> {
  if (pod.spec.hostNetwork)
    return 'it uses the network of its node, where the fault would hit others';
  if (where.toolbox === undefined) return withoutToolbox;
  if (await isAccepted(addEphemeral(where, networkContainer(where), true))) return undefined;
  return `Pod Security or another policy refuses a container with NET_ADMIN in ${where.namespace}. Pod Security allows it with the label \`pod-security.kubernetes.io/enforce=privileged\` on the namespace`;
}

export async function whyNoStop({ where, pod }: EtcdPod): Promise<string | undefined> {
  if (await isAccepted(forbidStart(where, pod, true))) return undefined;
  const refusal = `a policy in ${where.namespace} refuses the invalid image with which drill stops etcd`;
  const hadNetworkFaults = pod.spec.ephemeralContainers?.some(({ securityContext }) =>
    securityContext?.capabilities?.add?.includes('NET_ADMIN'),
  );
  return hadNetworkFaults
    ? `${refusal}. Pod Security does that while a pod lists the container of a network fault: relax it again, or evict the pod`
    : refusal;
}

async function flawsOfSuccessor({ where, pod, container }: EtcdPod) {
  const owner = await statefulSetOf(where, pod);
  const changed =
    'its StatefulSet has changed, so a new pod would differ. Finish that rollout first';
  const together =
    'its StatefulSet creates a pod only while the one before is ready, which may need a quorum. Choose one member at a time';
  return {
    ...(hasPendingUpdate(owner, pod) && { changed }),
    ...(hasOrderedPods(owner) && container.readinessProbe && { together }),
  };
}

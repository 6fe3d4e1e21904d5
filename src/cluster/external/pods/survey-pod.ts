import type { Lacks } from '../limits.ts';
import { isAccepted, type PodName } from './api.ts';
import { addEphemeral, withoutToolbox } from './ephemeral.ts';
import { lacksOfStop } from './lacks-of-stop.ts';
import { networkContainer } from './network-container.ts';
import { type EtcdPod, readEtcdPod } from './read-pod.ts';
import { lacksRight, missingRights, type Right } from './rights.ts';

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
  const lacks = { ...never, network, ss: network, ...(await lacksOfStop(etcd, missing)) };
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

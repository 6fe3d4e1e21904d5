import { ifForUser } from '../../../lib/errors.ts';
import { kubectlText, type PodName } from '../pods/api.ts';
import { etcdStatusOf, readLog } from '../pods/etcd-container.ts';
import { locate, userOf } from '../pods/files-container.ts';
import { imageOf, podCommands, stopperOf } from '../pods/lifecycle.ts';
import { hasNoData } from '../pods/logged-start.ts';
import { PodAway, readEtcdPod } from '../pods/read-pod.ts';
import { whyNotSurvive } from '../pods/would-lose.ts';
import { describeSettings, type MemberDescription, type StatefulPod } from './description.ts';

/** The member that a pod starts. Throws `PodAway` unless a node has the pod. */
export async function describeStatefulPod(where: PodName): Promise<MemberDescription> {
  const etcd = await readEtcdPod(where);
  const { pod, invocation } = etcd;
  const status = etcdStatusOf(pod);
  if (status === undefined) {
    const why = pod.status.conditions?.find(({ message }) => message)?.message ?? 'it is pending';
    throw new PodAway(`No node runs the pod ${where.name}: ${why.replace(/\.$/, '')}.`);
  }
  // The status of a pod stays as it was when its node died.
  await readLog(where, status.name, { limitBytes: '1' }).catch((error: unknown) => {
    const { message } = ifForUser(error);
    throw new PodAway(
      `The node ${pod.spec.nodeName} of the pod ${where.name} is out of reach. ${message}`,
    );
  });
  const settings = describeSettings(invocation, (path) => locate(etcd, path));
  const user = userOf(etcd);
  return {
    ...settings,
    // A script usually takes it from the pod.
    ...(invocation.isGuess && /^default$|[$`]/.test(settings.name) && { name: where.name }),
    owner: user ? `${user.runAsUser}:${user.runAsGroup}` : '',
    isRunning: status.state.running !== undefined,
    runner: { kind: 'stateful-pod', etcd, image: imageOf(pod) },
  };
}

/** How the last start of etcd in a pod ended. Only its log tells whether it found data. */
export async function tracesOfPod({ etcd }: StatefulPod, tail: number) {
  const { where, pod, container } = etcd;
  const { state = {}, lastState } = etcdStatusOf(pod) ?? {};
  const ended = state.terminated ?? lastState?.terminated;
  const lines = await readLog(where, container.name, { tailLines: String(tail) });
  const stopper = stopperOf(pod);
  // An unfinished repair may have moved its data.
  const mayStart = stopper !== 'repair' && whyNotSurvive(etcd) === undefined;
  const { start, kill } = podCommands(where, pod);
  return {
    isRunning: state.running !== undefined,
    // A container that never started has only the reason of the kubelet, such as an image that it cannot pull.
    lines: ended ? lines : [state.waiting?.message ?? state.waiting?.reason ?? ''],
    code: ended?.exitCode ?? 1,
    isOutOfMemory: ended?.reason === 'OOMKilled',
    hasData: !hasNoData(lines),
    // A new pod starts without the delay of earlier crashes.
    ...(mayStart && { start: stopper ? start : kill }),
    showLog: kubectlText(where, 'logs', where.name, '-c', container.name, '--tail', '100'),
  };
}

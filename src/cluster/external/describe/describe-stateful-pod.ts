import { knowsDataFolder, logFolderOf } from '../../../etcd/settings.ts';
import { ifForUser } from '../../../lib/errors.ts';
import { kubectlText, type PodName } from '../pods/api.ts';
import { askContainer } from '../pods/ephemeral.ts';
import { etcdStatusOf, readLog } from '../pods/etcd-container.ts';
import { filesContainer, locate, userOf } from '../pods/files-container.ts';
import { imageOf, podCommands, stopperOf } from '../pods/lifecycle.ts';
import { hasNoData } from '../pods/logged-start.ts';
import { type EtcdPod, PodAway, readEtcdPod } from '../pods/read-pod.ts';
import { isInScript } from '../pods/start-script.ts';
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

/** How the last start of etcd in a pod ended. */
export async function tracesOfPod({ etcd }: StatefulPod, tail: number) {
  const { where, pod, container } = etcd;
  const { state = {}, lastState } = etcdStatusOf(pod) ?? {};
  const ended = state.terminated ?? lastState?.terminated;
  const { lines, hasData, hangs } = await readLastStart(etcd, tail);
  const stopper = stopperOf(pod);
  // An unfinished repair may have moved its data.
  const mayStart = stopper !== 'repair' && (await whyNotSurvive(etcd)) === undefined;
  const { start, kill } = podCommands(where, pod);
  return {
    isRunning: state.running !== undefined && !hangs,
    // A container that never started has only the reason of the kubelet, such as an image that it cannot pull.
    lines: ended ? lines : [state.waiting?.message ?? state.waiting?.reason ?? ''],
    code: ended?.exitCode ?? (hangs ? undefined : 1),
    isOutOfMemory: ended?.reason === 'OOMKilled',
    hasData,
    // A new pod starts without the delay of earlier crashes.
    ...(mayStart && { start: stopper ? start : kill }),
    showLog: kubectlText(where, 'logs', where.name, '-c', container.name, '--tail', '100'),
  };
}

/** A start script may hang on data that etcd cannot start with. Its container then runs, and only the one before has logged why. */
async function readLastStart(etcd: EtcdPod, tail: number) {
  const { where, pod, container } = etcd;
  const { state, lastState } = etcdStatusOf(pod) ?? {};
  const isScript = await isInScript(etcd);
  const busySince = isScript ? state?.running?.startedAt : undefined;
  const before = busySince ? lastState?.terminated : undefined;
  const options = { tailLines: String(tail), ...(before && { previous: 'true' }) };
  const lines = await readLog(where, container.name, options);
  const hasData = (isScript ? await hasLog(etcd) : undefined) ?? !hasNoData(lines);
  const isLate = busySince !== undefined && Date.now() - Date.parse(busySince) > usualScriptMs;
  const hangs = hasData ? isLate && isError(before?.exitCode) : isLate || before !== undefined;
  return { lines, hasData, hangs };
}

/** Until then, a script may be adding its member, or the cause of the last exit may be gone. */
const usualScriptMs = 60_000;

/** Higher codes are those of signals. */
const isError = (code = 0): boolean => code > 0 && code < 128;

/** Looks for the write-ahead log, because etcd has not said whether it found one. Undefined if drill cannot look. */
async function hasLog(etcd: EtcdPod): Promise<boolean | undefined> {
  const { where, pod, container, invocation } = etcd;
  if (!knowsDataFolder(invocation)) return undefined;
  const folder = logFolderOf(invocation);
  const [name, path] = etcdStatusOf(pod)?.state.running
    ? [container.name, folder]
    : [await filesContainer(etcd).catch(ifForUser), locate(etcd, folder)];
  if (typeof name !== 'string') return undefined;
  const listed = await askContainer(where, name, ['sh', '-c', '[ ! -e "$0" ] || ls "$0"', path]);
  return listed === undefined ? undefined : /\.wal$/m.test(listed);
}

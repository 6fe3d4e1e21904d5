import type {
  MemberDescription,
  StatefulPod,
} from '../../cluster/external/describe/description.ts';
import type { PodName } from '../../cluster/external/pods/api.ts';
import { startEphemeral, stateOfEphemeral } from '../../cluster/external/pods/ephemeral.ts';
import {
  controllerOf,
  mayHaveScript,
  readLog,
} from '../../cluster/external/pods/etcd-container.ts';
import { like } from '../../cluster/external/pods/files-container.ts';
import { lacksOfStop } from '../../cluster/external/pods/lacks-of-stop.ts';
import { awaitStopped, startEtcd } from '../../cluster/external/pods/lifecycle.ts';
import type { ForRepair } from '../../cluster/external/pods/pre-stop-hook.ts';
import type { EtcdPod } from '../../cluster/external/pods/read-pod.ts';
import { retried } from '../../cluster/external/pods/retry.ts';
import { lacksRight, missingRights } from '../../cluster/external/pods/rights.ts';
import { awaitScript } from '../../cluster/external/pods/start-script.ts';
import { statefulSetOf } from '../../cluster/external/pods/stateful-set.ts';
import { waitOnPod } from '../../cluster/external/pods/wait-on-pod.ts';
import { DrillError, ifForUser } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { outputOf, type Shell } from '../shell.ts';
import type { Command } from '../step.ts';
import { withWorkFolder } from '../work-folder.ts';
import { type Host, toolWithinMs } from './host.ts';
import { runBesidePod } from './pod-files-shell.ts';

/** A member in a pod of a StatefulSet. Throws a `DrillError` if drill must not, or cannot, stop it. */
export async function statefulPodHost(
  member: MemberDescription,
  runner: StatefulPod,
  isOperatorPaused: boolean,
): Promise<Host> {
  const { etcd } = runner;
  const { where } = etcd;
  const runInImage: ForRepair['runInImage'] = (words) =>
    runTool(runner, words).catch((error: unknown) => void ifForUser(error));
  const why = await whyNotRepair(etcd, isOperatorPaused, { runInImage });
  if (why !== undefined) throw new DrillError(`Cannot repair ${where.name}: ${why}.`);
  const files = { run: runBesidePod(etcd), print: refuseScript };
  return {
    member: mayHaveScript(etcd.container) ? await withWorkFolder(member, files) : member,
    files,
    checks: [],
    stop: byApi(() => awaitStopped(where, 'repair')),
    start: byApi(async () => {
      await startEtcd(where);
      await awaitScript(etcd);
    }),
    tool: (words) => byApi(() => runTool(runner, words)),
  };
}

/** Why drill must not, or cannot, stop a pod for a repair. It only reads, apart from what `repair` does. */
export async function whyNotRepair(etcd: EtcdPod, isOperatorPaused: boolean, repair: ForRepair) {
  const { where, pod } = etcd;
  const missing = (await missingRights(where, where.name)).filter((right) => right !== 'eviction');
  const { access, stop, deletion, hold } = await lacksOfStop(etcd, missing, repair);
  if ((access ?? stop) !== undefined) return access ?? stop;
  const operator = controllerOf(await statefulSetOf(where, pod));
  if (operator && !isOperatorPaused)
    return `the ${operator.kind} ${operator.name} owns its StatefulSet, and its operator may act in between. Pause that operator, and add \`--operator-paused\``;
  // A repair may delete a pod to start it again.
  if (missing.length === 0) return deletion ?? hold;
  return `${listed(missing.map(lacksRight))}. Ask for these rights in the namespace ${where.namespace}`;
}

/** What drill does as a client of Kubernetes. */
export const byApi = (act: () => Promise<string | void>): Command => ({
  script: '',
  shell: { run: async () => (await act()) ?? '', print: refuseScript } satisfies Shell,
});

function refuseScript(): never {
  throw new DrillError(
    'drill prints no script for pods. Leave out `--script` for the plan, and add `--yes` to perform it.',
  );
}

/** The image may have no shell, so each call starts a new container. */
export async function runTool(
  { etcd, image }: Pick<StatefulPod, 'etcd' | 'image'>,
  command: readonly string[],
): Promise<string> {
  const { where } = etcd;
  const name = await startEphemeral(where, { ...like(etcd), purpose: 'tool', image, command });
  const { exitCode: code, message = '' } = await waitOnPod(
    `\`${command[0]}\` in ${where.name}`,
    async () => (await stateOfEphemeral(where, name)).terminated,
    toolWithinMs,
  );
  return outputOf(where.name, { code, stdout: await printedBy(where, name), stderr: message });
}

export const printedBy = async (pod: PodName, container: string): Promise<string> =>
  (await retried(() => readLog(pod, container, { tailLines: '3000' }))).join('\n');

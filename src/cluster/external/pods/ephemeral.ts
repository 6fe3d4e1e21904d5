import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { execa } from 'execa';
import { DrillError } from '../../../lib/errors.ts';
import { ask, asTrial, findPod, kubectl, pathOf, type PodName } from './api.ts';
import type { Container, ContainerState, Pod, SecurityContext } from './objects.ts';
import { retried } from './retry.ts';
import { waitOnPod } from './wait-on-pod.ts';

/** A container that drill adds to a running pod. It cannot be removed, only end. */
export interface Ephemeral extends Omit<Container, 'name'> {
  /** Part of its name: `drill-PURPOSE-ID`. */
  readonly purpose: 'network' | 'files' | 'tool' | 'join';
}

/** Enough for the strictest level of Pod Security, apart from the user. */
export const unprivileged: SecurityContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
};

export const withoutToolbox =
  'it needs an image for ephemeral containers. Build one with `drill setup --toolbox IMAGE`, push it, and attach with `--toolbox IMAGE`';

export function toolboxOf({ name, toolbox }: PodName): string {
  if (toolbox !== undefined) return toolbox;
  throw new DrillError(`drill cannot work in the pod ${name}: ${withoutToolbox}.`);
}

const hopeless = /Image|ConfigError/;

/** Returns the name of the container once it has started. It may have ended by then. */
export async function startEphemeral(pod: PodName, spec: Ephemeral): Promise<string> {
  const name = await addEphemeral(pod, spec);
  await waitOnPod(`the container ${name} in ${pod.name}`, async () => {
    const { running, terminated, waiting } = await stateOfEphemeral(pod, name);
    if (!hopeless.test(waiting?.reason ?? '')) return running ?? terminated;
    throw new DrillError(
      `The node of ${pod.name} cannot start ${spec.image}: ${waiting?.message ?? waiting?.reason}. Push that image where the node can pull it.`,
    );
  });
  return name;
}

/** With `isTrial`, Kubernetes only says whether it would accept the container. */
export async function addEphemeral(
  pod: PodName,
  { purpose, command = [], env = [], ...spec }: Ephemeral,
  isTrial = false,
): Promise<string> {
  const name = `drill-${purpose}-${randomUUID().slice(0, 5)}`;
  const container = {
    imagePullPolicy: 'IfNotPresent',
    ...spec,
    name,
    command: command.map(literal),
    env: env.map((each) => ({ ...each, value: literal(each.value ?? '') })),
  };
  const body = { spec: { ephemeralContainers: [container] } };
  const path = `${pathOf(pod)}/ephemeralcontainers${isTrial ? asTrial : ''}`;
  // With the same name, a second request adds no second container.
  await retried(() => ask(pod, path, { method: 'PATCH', body }));
  return name;
}

/** The kubelet expands `$(NAME)`, and turns `$$` into `$`. */
const literal = (text: string): string => text.replaceAll('$', () => '$$');

/** Empty until the kubelet has seen it. */
export async function stateOfEphemeral(where: PodName, name: string): Promise<ContainerState> {
  const pod = await findPod(where);
  if (!pod?.spec.ephemeralContainers?.some((each) => each.name === name))
    throw new DrillError(`The pod ${where.name} was replaced while drill worked in it.`);
  const status = pod.status.ephemeralContainerStatuses?.find((each) => each.name === name);
  // One whose program could not start shows as waiting, although it is never started again.
  return status?.lastState?.terminated ? status.lastState : (status?.state ?? {});
}

/** The names of drill's containers for this purpose that run in a pod, whichever run added them. */
export const runningIn = (pod: Pod | undefined, purpose: Ephemeral['purpose']): string[] =>
  (pod?.status.ephemeralContainerStatuses ?? [])
    .filter(({ name, state }) => name.startsWith(`drill-${purpose}-`) && state.running)
    .map(({ name }) => name);

/** The words that run a program in a container, with input. */
export const execWords = (pod: PodName, container: string, ...command: readonly string[]) =>
  kubectl(pod, 'exec', '-i', pod.name, '-c', container, '--', ...command);

/** What a program prints in a running container. Undefined if it fails, or if drill may not run it. */
export async function askContainer(
  pod: PodName,
  container: string,
  command: readonly string[],
): Promise<string | undefined> {
  const [program, ...words] = execWords(pod, container, ...command);
  const { failed, stdout } = await execa(program, words, {
    stdin: 'ignore',
    reject: false,
    stripFinalNewline: false,
    timeout: 20_000,
  });
  return failed ? undefined : stdout;
}

/** Its input closes when drill exits. It runs detached, so that Ctrl-C does not reach it. */
export function runInPod(pod: PodName, container: string, ...command: string[]): ChildProcess {
  const [program, ...words] = execWords(pod, container, ...command);
  return spawn(program, words, { detached: true });
}

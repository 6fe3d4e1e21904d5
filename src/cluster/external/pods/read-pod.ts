import { type EtcdInvocation, settingOf } from '../../../etcd/settings.ts';
import { DrillError, explained } from '../../../lib/errors.ts';
import { parseSettings } from '../parse-settings.ts';
import { findPod, kubectlText, type PodName } from './api.ts';
import { etcdContainerOf, mayHaveScript } from './etcd-container.ts';
import { readLoggedStart } from './logged-start.ts';
import type { Container, Pod } from './objects.ts';
import { filesOf, type ReadFile } from './pod-files.ts';
import { expanded, type PodVariables, readVariables, type Variables } from './pod-variables.ts';
import { keysIn } from './read-keys.ts';

/** A member's pod, and how it starts etcd. */
export interface EtcdPod {
  readonly where: PodName;
  readonly pod: Pod;
  readonly container: Container;
  readonly variables: Variables;
  readonly readFile: ReadFile;
  readonly invocation: EtcdInvocation;
}

/** The pod does not exist, or no node runs it. */
export class PodAway extends DrillError {}

/** Reads the pod, the objects that it refers to, and its log. Adds no container. */
export async function readEtcdPod(where: PodName): Promise<EtcdPod> {
  const pod = await findPod(where);
  if (pod !== undefined) return etcdIn(where, pod);
  throw new PodAway(
    `The pod ${where.name} does not exist. \`${kubectlText(where, 'get', 'statefulsets,pods')}\` shows whether it waits for another one to become ready. Then delete the StatefulSet with \`--cascade=orphan\`, and create it again with \`podManagementPolicy: Parallel\`.`,
  );
}

export async function etcdIn(where: PodName, pod: Pod): Promise<EtcdPod> {
  const container = etcdContainerOf(pod);
  const readKeys = keysIn(where);
  const variables = await readVariables(pod, container, readKeys);
  const readFile = filesOf(pod, container, variables.values, readKeys);
  const declared = await declaredStart(container, variables, readFile);
  const logged = declared.isGuess ? await readLoggedStart(where, container.name) : undefined;
  const invocation = await withConfigFile(logged ?? declared, readFile);
  return { where, pod, container, variables: variables.values, readFile, invocation };
}

/** What the pod says. If a script starts etcd, that is a guess from the text of the script. */
async function declaredStart(
  container: Container,
  { values, isPartial }: PodVariables,
  readFile: ReadFile,
): Promise<EtcdInvocation> {
  const { command = [], args = [] } = container;
  const words = [...command, ...args].map((word) => expanded(word, values));
  const environment = [...values].map(([name, value]) => `${name}=${value}`);
  if (!mayHaveScript(container))
    return { command: words, environment, isLiteral: true, isGuess: isPartial };
  const withScripts = words.map(async (word) => (await readFile(word))?.toString() ?? word);
  return { command: await Promise.all(withScripts), environment, isGuess: true };
}

async function withConfigFile(start: EtcdInvocation, readFile: ReadFile): Promise<EtcdInvocation> {
  const path = settingOf(start, 'config-file');
  if (!path) return start;
  const content = await readFile(path);
  if (content === undefined) return { ...start, isGuess: true };
  const file = explained(
    () => parseSettings(content.toString()),
    (reason) => `Cannot read ${path}, the configuration file of etcd: ${reason}. Repair it.`,
  );
  return { ...start, file };
}

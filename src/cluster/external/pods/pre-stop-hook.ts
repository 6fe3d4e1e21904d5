import { posix } from 'node:path';
import { askContainer } from './ephemeral.ts';
import type { EtcdPod } from './read-pod.ts';
import { statefulSetOf } from './stateful-set.ts';

/** Only a repair may add a container to read a hook, and only for a repair may the user allow any hook. */
export interface ForRepair {
  /** Runs a program of etcd's image, and returns its output. Undefined if that fails. */
  readonly runInImage: (command: readonly string[]) => Promise<string | undefined>;
}

/** Why the `preStop` hook of a pod forbids stopping it. Undefined if there is no hook, or if the hook only sleeps. */
export async function whyHookMayRemove(
  etcd: EtcdPod,
  repair?: ForRepair,
): Promise<string | undefined> {
  const { where, pod, container } = etcd;
  const hook = container.lifecycle?.preStop;
  if (hook === undefined || hook.sleep || (repair && where.allowPreStop)) return undefined;
  const script = hook.exec && (await scriptOf(hook.exec.command, etcd, repair));
  if (script !== undefined && onlyWaits(script)) return undefined;
  const { spec, status } = await statefulSetOf(where, pod);
  const why = script === undefined ? 'drill cannot read what it does' : 'it does more than sleep';
  return [
    `its \`preStop\` hook may remove it from the cluster: ${why}`,
    status.readyReplicas === spec.replicas ? takeOut : leaveIn,
    ...(repair ? [allow] : []),
  ].join('. ');
}

const takeOut =
  "Take the hook out while all members are healthy, in Bitnami's chart with `removeMemberOnContainerTermination=false`";
const leaveIn =
  'Do not change the StatefulSet while a member is down, because that restarts the others';
const allow =
  'To repair it anyway, add `allowPreStop: true` below `kubernetes` in the cluster file; a restore cannot be undone if the hook does remove members';

/** In bytes. One that only waits is much shorter. */
const longestScript = 3000;

/** The text of `sh -c TEXT`, or of the file in `FILE`, `sh FILE` or `sh -c FILE`. */
async function scriptOf(command: readonly string[], etcd: EtcdPod, repair?: ForRepair) {
  const text = command.join(' ').replace(/^(?:\S*\/)?(?:ba|da)?sh (?:-\w+ )?/, '');
  const path = text.trim();
  if (!/^\S+$/.test(path) || !posix.isAbsolute(path) || onlyWaits(text)) return text;
  const read = ['head', '-c', String(longestScript), path];
  const script =
    (await etcd.readFile(path))?.toString() ??
    (await askContainer(etcd.where, etcd.container.name, read)) ??
    (await repair?.runInImage(read));
  return script !== undefined && Buffer.byteLength(script) < longestScript ? script : undefined;
}

const harmless = /^(?:|#.*|:|(?:[\w/]*\/)?(?:true|sleep [\d.]+s?)|exit(?: 0)?|set [-+][\w -]+)$/;

const onlyWaits = (script: string): boolean =>
  script.split('\n').every((line) => harmless.test(line.trim()));

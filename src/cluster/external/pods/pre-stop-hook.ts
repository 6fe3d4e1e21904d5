import { posix } from 'node:path';
import { askContainer } from './ephemeral.ts';
import type { EtcdPod } from './read-pod.ts';
import { statefulSetOf } from './stateful-set.ts';

/** Runs a program of etcd's image, and returns its output. Undefined if that fails. */
export type RunInImage = (command: readonly string[]) => Promise<string | undefined>;

/**
 * Why the `preStop` hook of a pod forbids stopping it. Undefined if it has none, or one that at most sleeps. drill reads a
 * script of the image in the running container, and otherwise with `inImage`.
 */
export async function whyHookMayRemove(
  etcd: EtcdPod,
  inImage?: RunInImage,
): Promise<string | undefined> {
  const { where, pod, container } = etcd;
  const hook = container.lifecycle?.preStop;
  if (hook === undefined || hook.sleep || where.allowPreStop) return undefined;
  const script = hook.exec && (await scriptOf(hook.exec.command, etcd, inImage));
  if (script !== undefined && onlyWaits(script)) return undefined;
  const { spec, status } = await statefulSetOf(where, pod);
  const why = script === undefined ? 'drill cannot read what it does' : 'it does more than sleep';
  const lasting =
    status.readyReplicas === spec.replicas
      ? "Or take the hook out while all members are healthy, in Bitnami's chart with `removeMemberOnContainerTermination=false`"
      : 'Do not change the StatefulSet while a member is down, because that restarts the others';
  return `its \`preStop\` hook may remove it from the cluster: ${why}. To go on anyway, add \`allowPreStop: true\` below \`kubernetes\` in the cluster file; a restore cannot be undone if the hook does remove members. ${lasting}`;
}

/** In bytes. One that only waits is much shorter. */
const longestScript = 3000;

/** The text of `sh -c TEXT`, or of the file in `FILE`, `sh FILE` or `sh -c FILE`. */
async function scriptOf(command: readonly string[], etcd: EtcdPod, inImage?: RunInImage) {
  const text = command.join(' ').replace(/^(?:\S*\/)?(?:ba|da)?sh (?:-\w+ )?/, '');
  const path = text.trim();
  if (!/^\S+$/.test(path) || !posix.isAbsolute(path) || onlyWaits(text)) return text;
  const read = ['head', '-c', String(longestScript), path];
  const script =
    (await etcd.readFile(path))?.toString() ??
    (await askContainer(etcd.where, etcd.container.name, read)) ??
    (await inImage?.(read));
  return script !== undefined && Buffer.byteLength(script) < longestScript ? script : undefined;
}

const harmless = /^(?:|#.*|:|(?:[\w/]*\/)?(?:true|sleep [\d.]+s?)|exit(?: 0)?|set [-+][\w -]+)$/;

const onlyWaits = (script: string): boolean =>
  script.split('\n').every((line) => harmless.test(line.trim()));

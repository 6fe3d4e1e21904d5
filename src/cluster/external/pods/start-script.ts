import { setTimeout as pause } from 'node:timers/promises';
import { settingOf } from '../../../etcd/settings.ts';
import { findPod } from './api.ts';
import { etcdStatusOf, mayHaveScript, readLog } from './etcd-container.ts';
import { showsEtcd, startBytes } from './logged-start.ts';
import type { EtcdPod } from './read-pod.ts';
import { retried } from './retry.ts';

type Started = Pick<EtcdPod, 'where' | 'container' | 'invocation'>;

/**
 * Whether the latest container of a pod has not got past its start script. Such a script may run a temporary etcd, which
 * answers clients, but does not log there. False if the log cannot tell.
 */
export async function isInScript({ where, container, invocation }: Started): Promise<boolean> {
  const logsItsStart =
    /^(?:info|debug)$/.test(settingOf(invocation, 'log-level') ?? 'info') &&
    /default|stdout|stderr/.test(settingOf(invocation, 'log-outputs') ?? 'default');
  if (!mayHaveScript(container) || !logsItsStart) return false;
  const lines = await readLog(where, container.name, { limitBytes: startBytes });
  return lines.length > 0 && !showsEtcd(lines);
}

/** Bitnami's takes up to two minutes on the first pod. */
const scriptWithinMs = 180_000;
const everyMs = 500;

/** Waits until the etcd that stays has started, or its container has ended. A script that hangs is left to the caller's next wait. */
export async function awaitScript(etcd: Started, signal?: AbortSignal): Promise<void> {
  const isBusy = async (): Promise<boolean> =>
    !signal?.aborted &&
    (await isInScript(etcd)) &&
    etcdStatusOf(await findPod(etcd.where))?.state.running !== undefined;
  const endMs = performance.now() + scriptWithinMs;
  while (performance.now() < endMs && (await retried(isBusy))) await pause(everyMs);
}

import { setTimeout as pause } from 'node:timers/promises';
import { DrillError, exitCode, ifForUser, messageOf } from '../../../lib/errors.ts';
import { sleep } from '../../../lib/wait.ts';
import type { Output } from '../../member-log.ts';
import { findPod, pathOf, type PodName, send } from './api.ts';
import { etcdStatusOf } from './etcd-container.ts';
import { onForwardFailure, pingPod } from './forward.ts';
import type { Pod } from './objects.ts';

const lookEveryMs = 500;
const pingsWithinMs = 2000;
/** The kubelet reports the end of a pod a moment after its connections broke. */
const reportedWithinMs = 3000;

export interface PodWatch {
  /** Gets the pod twice a second. */
  readonly look: (pod: Pod | undefined) => Promise<void>;
  /** Whether a start script may still end a temporary etcd, and with it the forwards. */
  readonly isInScript: () => Promise<boolean>;
  /** The way that every request to etcd takes has been slow or away for this long. */
  readonly stalled: (lastedMs: number) => void;
  /** Ends the run, because drill cannot tell any more what etcd does. */
  readonly fail: (error: DrillError) => void;
}

/** Watches a pod, and the forwards to it. */
export function watchPod(
  where: PodName,
  { look, isInScript, stalled, fail }: PodWatch,
): AsyncDisposable {
  const ended = new AbortController();
  const { signal } = ended;
  /** Since when requests may have failed on their way. */
  let blindMs = Infinity;
  const excuse = (): void => {
    if (blindMs < Infinity) stalled(performance.now() - blindMs + lookEveryMs);
  };
  const giveUp = (reason: string, sinceMs: number): void => {
    blindMs = Math.min(blindMs, sinceMs);
    excuse();
    const message = `drill lost its way to the pod ${where.name}, which says nothing about etcd: ${reason.replace(/\.$/, '')}. Check the connection to Kubernetes, and run again.`;
    if (!signal.aborted) fail(new DrillError(message, exitCode.inconclusive));
  };
  const judge = async (reason: string): Promise<void> => {
    const sinceMs = performance.now();
    const isBroken = await keepsRunning(where, isInScript).catch(ifForUser);
    if (isBroken) giveUp(reason, sinceMs);
  };
  let judging: Promise<void> | undefined;
  const forwards = onForwardFailure(where, (reason) => {
    judging ??= judge(reason).finally(() => (judging = undefined));
  });
  let askedMs = 0;
  const watch = async (): Promise<void> => {
    while (!signal.aborted) {
      askedMs = performance.now();
      // The node of a pod may die, too, and never answer.
      await Promise.race([pingPod(where), pause(pingsWithinMs, undefined, { ref: false })]);
      const pod = await findPod(where);
      const tookMs = performance.now() - askedMs;
      if (tookMs > lookEveryMs) stalled(tookMs + lookEveryMs);
      await look(pod);
      await sleep(lookEveryMs, signal);
    }
  };
  const watching = watch().catch((error: unknown) => giveUp(messageOf(error), askedMs));
  return {
    async [Symbol.asyncDispose]() {
      forwards[Symbol.dispose]();
      await judging;
      ended.abort();
      await watching;
      excuse();
    },
  };
}

/** A forward also fails while there is no pod, or no etcd in it. */
async function keepsRunning(where: PodName, isInScript: PodWatch['isInScript']): Promise<boolean> {
  const before = runningId(await findPod(where));
  if (before === undefined || (await isInScript())) return false;
  await pause(reportedWithinMs);
  return runningId(await findPod(where)) === before;
}

/** The id of the running etcd container, unless the pod is being deleted. */
function runningId(pod: Pod | undefined): string | undefined {
  const status = etcdStatusOf(pod);
  return status?.state.running && !pod?.metadata.deletionTimestamp ? status.containerID : undefined;
}

/** The log of the current container: from its start, or only what it prints from now on. */
export const logOfPod =
  (where: PodName, container: string, from: 'start' | 'now', signal: AbortSignal): Output =>
  async (stdout) => {
    const query = `container=${container}&follow=true${from === 'now' ? '&tailLines=0' : ''}`;
    const log = await send(where, `${pathOf(where)}/log?${query}`, { until: signal });
    // It breaks when the run ends, or together with the forwards.
    log.on('error', () => undefined).pipe(stdout, { end: false });
    return log;
  };

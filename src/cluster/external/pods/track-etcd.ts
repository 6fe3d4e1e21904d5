import { beginDisposable } from '../../../lib/begin.ts';
import { outOfMemory } from '../../../record/journal/recorded-run.ts';
import { type MemberLog, openMemberLog } from '../../member-log.ts';
import type { MemberState } from '../../member.ts';
import type { MemberAttachment } from '../attachment.ts';
import type { SurveyedMember } from '../survey.ts';
import { withoutRequests } from '../without-requests.ts';
import { ask, ifStatus, pathOf, type PodName } from './api.ts';
import { etcdContainerOf, etcdStatusOf } from './etcd-container.ts';
import type { Pod } from './objects.ts';
import { retried } from './retry.ts';
import { awaitScript, isInScript } from './start-script.ts';
import { logOfPod, watchPod } from './watch-pod.ts';

/** The etcd in a pod, through all its restarts and all instances of the pod. */
export interface TrackedEtcd {
  /** The latest that existed. */
  pod(): Pod;
  state(): MemberState;
  /** Records what drill does. After `starting`, the next container counts as `running`. */
  become(state: 'stopped' | 'starting', sinceMs?: number): void;
  /** Waits for the etcd that a start script starts last, and records that start. */
  awaitScript(signal: AbortSignal): Promise<void>;
  readonly hasLog: boolean;
  readonly log: Pick<MemberLog, 'excerpt' | 'listen'>;
}

/** The kubelet reports a start this late, and etcd may have voted since. */
const reportedAfterMs = 2000;

/** Records the exits, the starts and the log of a member, until the run ends. */
export async function trackEtcd(
  { name, invocation }: Pick<SurveyedMember, 'name' | 'invocation'>,
  where: PodName,
  { undo, logFolder, nowMs, write, fail }: MemberAttachment,
  onStart: () => void,
): Promise<TrackedEtcd> {
  let pod = await ask<Pod>(where, pathOf(where));
  const released = new AbortController();
  undo.defer(`stop reading the log of ${name}`, async () => released.abort());
  const log = await beginDisposable(undo, `close the log of ${name}`, () =>
    openMemberLog(name, logFolder, nowMs, write, withoutRequests),
  );
  const follow = (from: 'start' | 'now'): Promise<true | undefined> =>
    log
      .follow(logOfPod(where, etcdContainerOf(pod).name, from, released.signal))
      .then(() => true, ifStatus(400, 403, 404));
  const hasLog = (await follow('now')) ?? false;

  let state: MemberState = 'running';
  let changedMs = nowMs();
  let container = etcdStatusOf(pod)?.containerID;
  const become = (next: MemberState, t = nowMs(), detail?: string): void => {
    [state, changedMs] = [next, t];
    write({ type: 'member.state', t, member: name, state, ...(detail && { detail }) });
  };
  const recordExit = async (now: Pod | undefined): Promise<void> => {
    const endedMs = nowMs();
    const detail = exitOf(now, container, await log.lastWords());
    if (state === 'running') become('exited', endedMs, detail);
  };
  const recordStart = async (id: string): Promise<void> => {
    container = id;
    const startedMs = Math.max(changedMs + 1, nowMs() - reportedAfterMs);
    become('running', startedMs, state === 'exited' ? 'started again' : undefined);
    onStart();
    await follow('start');
  };
  const look = async (now: Pod | undefined): Promise<void> => {
    pod = now ?? pod;
    const { containerID, state: { running } = {} } = etcdStatusOf(now) ?? {};
    const isNext = containerID !== undefined && containerID !== container;
    if (state === 'running' && (isNext || !running)) await recordExit(now);
    else if (isNext && (state === 'exited' || state === 'starting')) await recordStart(containerID);
  };
  const stalled = (lastedMs: number): void =>
    write({ type: 'stall', t: nowMs(), where: 'Kubernetes', lastedMs });
  const started = invocation && { where, container: etcdContainerOf(pod), invocation };
  const isStillInScript = async (): Promise<boolean> =>
    started !== undefined && isInScript(started);
  const awaitLastStart = async (signal: AbortSignal): Promise<void> => {
    if (started === undefined || !(await retried(isStillInScript))) return;
    await awaitScript(started, signal);
    // Otherwise, its new counters would look like a crash of the temporary etcd.
    if (state === 'running') become('running', nowMs(), 'after its start script');
  };
  await beginDisposable(undo, `stop watching ${name}`, () =>
    watchPod(where, { look, isInScript: isStillInScript, stalled, fail }),
  );
  return { pod: () => pod, state: () => state, become, awaitScript: awaitLastStart, hasLog, log };
}

/** In the words that checks know from containers. A pod that is gone has no exit code, and may have been deleted. */
function exitOf(pod: Pod | undefined, id: string | undefined, lastWords?: string): string {
  const { state, lastState } = etcdStatusOf(pod) ?? {};
  const ended = [state?.terminated, lastState?.terminated].find((each) => each?.containerID === id);
  if (ended === undefined) return 'no log';
  const said = ended.reason === 'OOMKilled' ? outOfMemory : (lastWords ?? 'no log');
  return `exit code ${ended.exitCode}: ${said}`;
}

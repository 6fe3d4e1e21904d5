import { hostname } from 'node:os';
import type { FollowEvent } from '../../backup/continuous/follow/follow-event.ts';
import { timeText } from '../../backup/continuous/moment/spans.ts';
import { exitCode, ifForUser } from '../../lib/errors.ts';
import { warnings } from '../screen.ts';
import { notify, readWebhook, type UnattendedFlags, writeMetrics } from './unattended.ts';

type Saved = Omit<Extract<FollowEvent, { event: 'saved' }>, 'event'>;

const lookEveryMs = 5000;
/** Longer than an election, a restart or a change of member takes. */
const behindAfterMs = 60_000;

/** Tells the log, the metrics file and the webhook how a follower is doing. A failure of these never stops it. */
export function openMonitor(flags: UnattendedFlags, isOnce: boolean) {
  const startedMs = Date.now();
  let saved: Saved | undefined;
  let isBehind = false;
  let metricsProblem: string | undefined;
  let sending = Promise.resolve();
  const warn = (message: string): void => void warnings.write(`drill: ${message}\n`);
  const alarm = (message: string): void => {
    warn(message);
    const text = `The continuous backup of etcd on ${hostname()}: ${message}`;
    sending = sending
      .then(() => notify(flags, text))
      .catch((error) => warn(ifForUser(error).message));
  };
  const look = (): void => {
    if (saved === undefined) return;
    const { currentMs } = saved.position;
    const wasBehind = isBehind;
    isBehind = Date.now() - Math.max(currentMs, startedMs) > behindAfterMs;
    if (isBehind && !wasBehind && !isOnce)
      alarm(`The folder is behind: it has every write only up to ${timeText(currentMs)}.`);
    if (wasBehind && !isBehind && !isOnce) alarm('The folder is current again.');
    const problem = tryMetrics(flags, saved);
    if (problem !== undefined && problem !== metricsProblem && !isOnce) alarm(problem);
    metricsProblem = problem;
  };
  try {
    // Otherwise a mistake would show only at the first alarm.
    if (!isOnce) readWebhook(flags, process.env);
  } catch (error) {
    warn(ifForUser(error).message);
  }
  const looking = setInterval(look, lookEveryMs);
  return {
    warn,
    alarm,
    look,
    note: (latest: Saved): void => void (saved = latest),
    async [Symbol.asyncDispose](): Promise<void> {
      clearInterval(looking);
      look();
      await sending;
    },
  };
}

/** Returns why they could not be written. The last success is that of the newest full backup. */
function tryMetrics({ 'metrics-file': file }: UnattendedFlags, { position, base }: Saved) {
  if (file === undefined) return undefined;
  const endedMs = Date.parse(base.verifiedAt);
  const success = { ...base, endedMs, durationMs: endedMs - Date.parse(base.takenAt) };
  try {
    writeMetrics(file, {
      job: 'backup',
      exitCode: exitCode.held,
      success,
      currentMs: position.currentMs,
    });
    return undefined;
  } catch (error) {
    // Without the name of the temporary file, which differs each time.
    return ifForUser(error).message.replaceAll(/\.prom\.[\da-f-]+/g, '.prom');
  }
}

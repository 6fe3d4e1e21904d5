import { hostname } from 'node:os';
import type { Position } from '../../backup/continuous/files/header.ts';
import { timeText } from '../../backup/continuous/moment/spans.ts';
import type { Manifest } from '../../backup/take/manifest.ts';
import { exitCode, ifForUser } from '../../lib/errors.ts';
import { warnings } from '../screen.ts';
import { notify, readWebhook, type UnattendedFlags, writeMetrics } from './unattended.ts';

/** How the full backups went. */
interface Outcome {
  /** Of the last one. */
  readonly exitCode: number;
  /** The last one that succeeded. */
  readonly good?: Manifest;
}

const lookEveryMs = 5000;
/** Longer than an election, a restart or a change of member takes. */
const behindAfterMs = 60_000;

/** Tells the log, the metrics file and the webhook how a follower is doing. A failure of these never stops it. */
export function openMonitor(flags: UnattendedFlags, isOnce: boolean) {
  const startedMs = Date.now();
  let saved: Position | undefined;
  let outcome: Outcome = { exitCode: exitCode.held };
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
    const { currentMs } = saved;
    const wasBehind = isBehind;
    isBehind = Date.now() - Math.max(currentMs, startedMs) > behindAfterMs;
    if (isBehind && !wasBehind && !isOnce)
      alarm(`The folder is behind: it has every write only up to ${timeText(currentMs)}.`);
    if (wasBehind && !isBehind && !isOnce) alarm('The folder is current again.');
    const problem = tryMetrics(flags, outcome, currentMs);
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
    note: (latest: Position): void => void (saved = latest),
    succeeded: (good: Manifest): void => void (outcome = { exitCode: exitCode.held, good }),
    failed: (code: number): void => void (outcome = { ...outcome, exitCode: code }),
    async [Symbol.asyncDispose](): Promise<void> {
      clearInterval(looking);
      look();
      await sending;
    },
  };
}

/** Returns why they could not be written. */
function tryMetrics(
  { 'metrics-file': file }: UnattendedFlags,
  outcome: Outcome,
  currentMs: number,
) {
  if (file === undefined) return undefined;
  const success = outcome.good && successOf(outcome.good);
  try {
    writeMetrics(file, { job: 'backup', exitCode: outcome.exitCode, success, currentMs });
    return undefined;
  } catch (error) {
    // Without the name of the temporary file, which differs each time.
    return ifForUser(error).message.replaceAll(/\.prom\.[\da-f-]+/g, '.prom');
  }
}

function successOf({ takenAt, verifiedAt, sizeBytes, revision }: Manifest) {
  const endedMs = Date.parse(verifiedAt);
  return { sizeBytes, revision, endedMs, durationMs: endedMs - Date.parse(takenAt) };
}

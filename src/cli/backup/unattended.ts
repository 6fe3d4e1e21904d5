import { randomUUID } from 'node:crypto';
import { chmodSync, existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { type Job, type JobEnd, jobMetrics, type JobSuccess } from '../../alerts/job-metrics.ts';
import { DrillError, exitCode, explained, gravestCode, messageOf } from '../../lib/errors.ts';
import { readText } from '../../lib/read-text.ts';
import { sendText } from '../../lib/webhook.ts';
import { flag } from '../flag.ts';
import { type FlagTable, type FlagValues, inGroup } from '../flags.ts';
import { beforeInterruptSignal } from '../interrupt.ts';
import { warnings } from '../screen.ts';

export const unattendedFlags = inGroup('Unattended', {
  'metrics-file': flag.text('FILE', 'Write metrics for the node exporter to FILE, a .prom file', {
    reproduce: false,
  }),
  'webhook-file': flag.text('FILE', 'Report a failure to the webhook whose URL is in FILE', {
    otherwise: 'DRILL_WEBHOOK',
    reproduce: false,
  }),
} as const satisfies FlagTable);

export type UnattendedFlags = FlagValues<typeof unattendedFlags>;

export interface JobResult {
  readonly exitCode: number;
  /** Why the code is not 0. */
  readonly cause?: string | undefined;
  readonly snapshot?: Pick<JobSuccess, 'sizeBytes' | 'revision'>;
}

/**
 * Runs a job, writes its metrics, and reports a failure. Returns its exit code, or throws its error. A mistake in these
 * flags fails the command only afterwards, so that it costs no backup.
 */
export async function unattended(
  job: Job,
  flags: UnattendedFlags,
  work: () => Promise<JobResult>,
  env = process.env,
): Promise<number> {
  const startedMs = performance.now();
  const [end] = await Promise.allSettled([beforeInterruptSignal(work)]);
  const result = end.status === 'fulfilled' ? end.value : failureOf(end.reason);
  const problems: string[] = [];
  const attempt = async (act: () => unknown): Promise<void> => {
    try {
      await act();
    } catch (error) {
      problems.push(messageOf(error));
      warnings.write(`drill: ${messageOf(error)}\n`);
    }
  };
  const code = (): number =>
    problems.length > 0 ? gravestCode([result.exitCode, exitCode.couldNotRun]) : result.exitCode;

  const { 'metrics-file': file } = flags;
  const success = successOf(result, performance.now() - startedMs);
  if (file !== undefined)
    await attempt(() => writeMetrics(file, { job, exitCode: result.exitCode, success }));
  await attempt(async () => {
    if (readWebhook(flags, env) === undefined || code() === exitCode.held) return;
    const causes = [result.cause ?? [], problems].flat().join('\n');
    const text = `The ${job} of etcd on ${hostname()} ended with exit code ${code()}: ${causes}`;
    await notify(flags, text, env);
  });
  if (end.status === 'rejected') throw end.reason;
  return code();
}

/** Tells the webhook, if there is one. Throws a `DrillError`. */
export async function notify(flags: UnattendedFlags, text: string, env = process.env) {
  const webhook = readWebhook(flags, env);
  const problem = webhook && (await sendText(webhook, 'the webhook', inOneLine(text), env));
  if (problem) throw new DrillError(`The failure was not reported: ${problem}.`);
}

/** Reports a mistake in other flags as a failure of the job, because nobody reads the output of a timer. */
export function reportBadFlags(
  job: Job,
  words: readonly string[],
  error: unknown,
): Promise<number> {
  const options = {
    'metrics-file': { type: 'string' },
    'webhook-file': { type: 'string' },
  } as const;
  const { values } = parseArgs({ args: [...words], options, strict: false });
  const named = Object.entries(values).filter(
    ([name, value]) => name in options && typeof value === 'string',
  );
  return unattended(job, Object.fromEntries(named), () => Promise.reject(error));
}

/** Each line ends as a sentence. */
const inOneLine = (text: string): string =>
  text.replaceAll(/(?<![.:?\s])\n/g, '. ').replaceAll(/\s+/g, ' ');

const failureOf = (error: unknown): JobResult => ({
  exitCode: error instanceof DrillError ? error.code : exitCode.couldNotRun,
  cause: messageOf(error),
});

const successOf = ({ exitCode: code, snapshot }: JobResult, durationMs: number) =>
  code === exitCode.held && snapshot ? { ...snapshot, endedMs: Date.now(), durationMs } : undefined;

/** The collector may read at any moment, and as another user. */
export function writeMetrics(path: string, end: Omit<JobEnd, 'name'>): void {
  if (!path.endsWith('.prom'))
    throw new DrillError(
      `\`--metrics-file ${path}\`: expected a name that ends with .prom, because the node exporter reads no others.`,
    );
  const write = (): void => {
    const before = existsSync(path) ? readText(path) : '';
    const text = jobMetrics({ ...end, name: basename(path, '.prom') }, before);
    const part = `${path}.${randomUUID()}`;
    try {
      writeFileSync(part, text, { flag: 'wx', flush: true });
      chmodSync(part, 0o644);
      renameSync(part, path);
    } finally {
      rmSync(part, { force: true });
    }
  };
  explained(
    write,
    (reason) =>
      `Could not write the metrics to ${path}: ${reason}. Create its folder, and let this user write to it.`,
  );
}

/** No message quotes the address, nor the value of the flag, which may be the address by mistake. */
export function readWebhook({ 'webhook-file': file }: UnattendedFlags, env: NodeJS.ProcessEnv) {
  if (file === undefined && !env['DRILL_WEBHOOK']) return undefined;
  if (file !== undefined && !existsSync(file))
    throw new DrillError('`--webhook-file` names no file. Save the address in one, and name that.');
  const address = (file === undefined ? (env['DRILL_WEBHOOK'] ?? '') : readText(file)).trim();
  if (/^https?:\/\/\S+$/i.test(address) && URL.canParse(address)) return address;
  throw new DrillError(
    `${file ?? 'DRILL_WEBHOOK'} has no address of a webhook: expected one line that begins with https:// or http://.`,
  );
}

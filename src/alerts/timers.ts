import { type Job, jobMetrics } from './job-metrics.ts';
import { metricOf, operationsAround, selectorsOf } from './promql.ts';

/** What can be wrong with the timers of backups and rehearsals. */
export const timerFaults = ['stopped', 'missing'] as const;
export type TimerFault = (typeof timerFaults)[number];

const dayMs = 86_400_000;

/** No test can wait for days, so the ages are made up. */
const stoppedForMs: Readonly<Record<Job, number>> = { backup: 8 * dayMs, rehearsal: 100 * dayMs };
const usualAgeMs = 600_000;

/** What the node exporter has from the files of `--metrics-file`. */
export function timerMetrics(fault: TimerFault | undefined, nowMs: number): string {
  if (fault === 'missing') return '';
  const textOf = (job: Job): string => {
    const endedMs = nowMs - (fault === 'stopped' ? stoppedForMs[job] : usualAgeMs);
    const success = { endedMs, durationMs: 5000, sizeBytes: 2 ** 26, revision: 1000 };
    const changes = job === 'backup' && { currentMs: fault === 'stopped' ? endedMs : nowMs };
    return jobMetrics({ job, name: job, exitCode: 0, success, ...changes });
  };
  return textOf('backup') + textOf('rehearsal');
}

export const ofTimers = /^drill_(?:backup|rehearsal)_/;

export const watchesTimers = (expr: string): boolean =>
  selectorsOf(expr).some((selector) => ofTimers.test(metricOf(selector)));

export const lastSuccess =
  /^drill_(?:backup|rehearsal)_(?:last_success|current)_timestamp_seconds$/;

/** The metrics of timers whose absence an expression reports, as `absent(NAME)`. */
export const absentTimers = (expr: string): string[] =>
  operationsAround(expr)
    .filter(({ operations }) => operations.some((name) => name.startsWith('absent')))
    .map(({ selector }) => metricOf(selector))
    .filter((metric) => ofTimers.test(metric))
    .map((metric) => `absent(${metric})`);

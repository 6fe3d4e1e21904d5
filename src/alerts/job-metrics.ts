/** What a timer runs: `drill backup` or `drill rehearse`. */
export type Job = 'backup' | 'rehearsal';

export interface JobSuccess {
  readonly endedMs: number;
  readonly durationMs: number;
  readonly sizeBytes: number;
  readonly revision: number;
}

export interface JobEnd {
  readonly job: Job;
  /** Tells the jobs of one host apart. */
  readonly name: string;
  readonly exitCode: number;
  readonly success?: JobSuccess | undefined;
  /** With saved changes: the folder has every write that was acknowledged before this time. */
  readonly currentMs?: number;
}

/** The text of a metrics file after a job. It keeps the lines of `before` that the job has no new value for. */
export function jobMetrics(end: JobEnd, before = ''): string {
  const lines = before.split('\n').filter((line) => line.trim() !== '');
  const gauges = gaugesOf(end, new Set(lines.map(metricIn)));
  const replaced = new Set(gauges.map(({ metric }) => metric));
  // After a return to plain backups, the last time of a follower would keep its alert firing.
  if (end.success) replaced.add(`drill_${end.job}_${currentName}`);
  const kept = lines.filter((line) => !replaced.has(metricIn(line)));
  const fresh = gauges.flatMap(({ metric, help, value }) => [
    `# HELP ${metric} ${help}`,
    `# TYPE ${metric} gauge`,
    `${metric}{name="${escaped(end.name)}"} ${value}`,
  ]);
  return [...kept, ...fresh, ''].join('\n');
}

const currentName = 'current_timestamp_seconds';

const metricIn = (line: string): string => /^(?:# \w+ )?(\w+)/.exec(line)?.[1] ?? '';

function gaugesOf({ job, exitCode, success, currentMs }: JobEnd, known: ReadonlySet<string>) {
  const gauge = (name: string, help: string, value: number) => ({
    metric: `drill_${job}_${name}`,
    help,
    value,
  });
  const code = gauge('exit_code', `Exit code of the last ${job}.`, exitCode);
  const time = gauge(
    'last_success_timestamp_seconds',
    `When the last successful ${job} ended; 0 if there was none.`,
    Math.floor((success?.endedMs ?? 0) / 1000),
  );
  const help = 'The saved changes have every write that was acknowledged before this time.';
  const current =
    currentMs === undefined ? [] : [gauge(currentName, help, Math.floor(currentMs / 1000))];
  // Without the 0, a job that never worked would hide behind the jobs of other clusters.
  if (success === undefined) return [...(known.has(time.metric) ? [] : [time]), ...current, code];
  const seconds = Math.round(success.durationMs) / 1000;
  return [
    time,
    ...current,
    gauge('duration_seconds', `How long the last successful ${job} took.`, seconds),
    gauge('size_bytes', 'Size of its snapshot.', success.sizeBytes),
    gauge('revision', 'Revision of its snapshot.', success.revision),
    code,
  ];
}

const escaped = (value: string): string =>
  value.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n');

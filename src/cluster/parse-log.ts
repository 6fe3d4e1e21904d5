import { stripVTControlCharacters } from 'node:util';
import { etcdCaller } from '../explain/read/entry.ts';
import { repairedWal } from '../facts/faults.ts';

/** What drill reads from a line of an etcd log. */
export interface LogLine {
  readonly level: 'info' | 'warn' | 'error' | 'fatal';
  readonly message: string;
  /** Set if the member became leader. */
  readonly electedAtTerm?: number;
  /** Set if an etcd starts. k3s first runs one on a copy of the data, which elects itself and logs to the same journal. */
  readonly starts?: 'member' | 'copy';
}

/** What etcd logs when it is asked to stop. */
export const signalled = /\breceived (?:\w+ )?signal[;,] shutting down/;

/** Parses JSON (etcd 3.4 and later) or capnslog (3.3). */
export function parseLogLine(line: string): LogLine {
  const parsed = line.startsWith('{') ? parseJson(line) : parseCapnslog(line);
  const elected = / became leader at term (\d+)/.exec(parsed.message);
  // Only warnings reach the journal, and etcd mentions this only in passing.
  if (repairedWal.test(parsed.message)) return { ...parsed, level: 'warn' };
  return { ...parsed, ...(elected ? { electedAtTerm: Number(elected[1]) } : {}) };
}

const consoleLine = /^\d\S+\t([a-z]+)\t(?:\S+\t)?(\S+\.go:\d+)\t([^\t]*)(?:\t\{(".*)\})?$/;

/** Removes the colour codes of start scripts, and gives a line of `--log-format=console` the usual format, JSON. */
export function inUsualFormat(printed: string): string {
  const line = stripVTControlCharacters(printed);
  const [, level, caller, msg, fields] = consoleLine.exec(line) ?? [];
  if (level === undefined) return line;
  const usual = JSON.stringify({ level, caller, msg });
  if (fields === undefined) return usual;
  try {
    return JSON.stringify({ level, caller, msg, ...JSON.parse(`{${fields}}`) });
  } catch {
    return usual; // The fields are no JSON.
  }
}

function parseJson(line: string): Omit<LogLine, 'electedAtTerm'> {
  let fields: Record<string, unknown>;
  try {
    fields = JSON.parse(line) as Record<string, unknown>;
  } catch {
    // Truncated because the process was killed.
    return { level: 'info', message: line };
  }
  if (typeof fields['msg'] !== 'string') return { level: 'info', message: line };
  if (fields['msg'] === 'starting an etcd server') {
    const isCopy =
      fields['force-new-cluster'] === true && String(fields['data-dir']).endsWith('-tmp');
    return { level: 'info', message: fields['msg'], starts: isCopy ? 'copy' : 'member' };
  }
  const why = [fields['error'], fields['panic'], fields['determined-cluster-version']].filter(
    (field) => typeof field === 'string',
  );
  return { level: levelOf(fields), message: [fields['msg'], ...why].join(': ') };
}

function levelOf({ level, stacktrace, caller }: Record<string, unknown>): LogLine['level'] {
  if (level === 'warn' || level === 'error') return level;
  if (level !== 'fatal' && level !== 'panic' && level !== 'dpanic') return 'info';
  // Other programs in the container or the unit write to the same log.
  const isOfEtcd =
    typeof stacktrace === 'string'
      ? stacktrace.includes('go.etcd.io/')
      : etcdCaller.test(String(caller));
  return isOfEtcd ? 'fatal' : 'error';
}

const capnslog = /^\S+ \S+ ([DINWEC]) \| (.*)$/;

function parseCapnslog(line: string): Omit<LogLine, 'electedAtTerm'> {
  const match = capnslog.exec(line);
  if (!match)
    return {
      level: /^(?:panic|fatal error|SIG(?:ABRT|BUS|FPE|ILL|SEGV)):/.test(line) ? 'fatal' : 'info',
      message: line,
    };
  const levels: Record<string, LogLine['level']> = { W: 'warn', E: 'error', C: 'fatal' };
  return { level: levels[match[1] ?? ''] ?? 'info', message: match[2] ?? '' };
}

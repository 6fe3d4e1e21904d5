import { stripVTControlCharacters } from 'node:util';
import { parseJson } from '../../lib/parse-json.ts';

/** What a program printed, and what the tools that collected it have added. */
export interface Unwrapped {
  readonly text: string;
  /** The host, pod or service. */
  readonly origin?: string | undefined;
  /** The name of the program in the journal. */
  readonly program?: string | undefined;
  readonly time?: string | undefined;
}

const iso = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)`;
const syslog = String.raw`[^\s\d{[]{3,6} [ \d]?\d \d\d:\d\d:\d\d(?:\.\d+)?`;

const isBare = /^\{"level"/;

const prefixes = [
  // journald and syslog
  new RegExp(
    String.raw`^(?<time>${iso}|${syslog}) (?<origin>[\w.-]+) (?<program>[\w./@-]+)(?:\[\d+\])?: `,
  ),
  // kubectl logs --prefix
  /^\[pod\/(?<origin>[^/\s]+)\/[^\]\s]+\] /,
  // docker compose logs
  /^(?<origin>[\w.-]+) +\| /,
  // --timestamps of both, and the files of CRI
  new RegExp(String.raw`^(?<time>${iso}) (?:std(?:out|err) [FP] )?`),
];

/** Removes every prefix and envelope from a line. */
export function unwrap(line: string): Unwrapped {
  if (isBare.test(line)) return { text: line };
  let text = (line.includes('\u001B') ? stripVTControlCharacters(line) : line).trimStart();
  let origin, program, time;
  for (const prefix of prefixes) {
    const match = text.startsWith('{') ? null : prefix.exec(text);
    if (match?.groups === undefined) continue;
    text = text.slice(match[0].length);
    origin = match.groups['origin'] ?? origin;
    program = match.groups['program'] ?? program;
    time = match.groups['time'] ?? time;
  }
  return { text, origin, program, time, ...opened(text) };
}

const ofK0s = /^time="[^"]*" level=\w+ msg=("(?:[^"\\]|\\.)*") component=etcd\b/;

/** The content of a record of k0s, of Docker's log files, or of `journalctl -o json`. */
function opened(text: string): Unwrapped | undefined {
  if (isBare.test(text)) return undefined;
  const [, escaped] = ofK0s.exec(text) ?? [];
  if (escaped !== undefined) return { text: String(parseJson(escaped)) };
  if (!text.startsWith('{"log":') && !text.includes('"__REALTIME_TIMESTAMP"')) return undefined;
  const record = (parseJson(text) ?? {}) as Record<string, unknown>;
  const textOf = (name: string): string | undefined =>
    typeof record[name] === 'string' ? record[name] : undefined;
  const microseconds = textOf('__REALTIME_TIMESTAMP');
  return {
    text: (textOf('log') ?? textOf('MESSAGE') ?? '').trimEnd(),
    origin: textOf('_HOSTNAME'),
    program: textOf('SYSLOG_IDENTIFIER'),
    time: microseconds ?? textOf('time'),
  };
}

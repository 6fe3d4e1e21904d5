import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PassThrough, type Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type Docker from 'dockerode';
import { rejectsSnapshot, repairedWal } from '../facts/faults.ts';
import { isCrash } from '../facts/stops.ts';
import type { JournalEvent } from '../record/journal/events.ts';
import { patientTimers } from '../lib/wait.ts';
import { inUsualFormat, parseLogLine, signalled } from './parse-log.ts';
import pTimeout from 'p-timeout';

/** Maximum number of warnings per member in the journal; the log file has all of them. */
const journaledPerMember = 200;
const headLines = 4;
const tailLines = 12;

/** Writes a member's log to a file, if there is a folder for it, and its warnings and elections to the journal. */
export interface MemberLog extends AsyncDisposable {
  /** Follows the output of a process; call it before each start. */
  follow(output: Output): Promise<void>;
  /** The first and last lines since its last start: etcd reports an invalid flag first, and then prints pages of usage. */
  excerpt(): string[];
  /** Passes on each new line, until the result is disposed. */
  listen(listener: (line: string) => void): Disposable;
  /** Why etcd exited: the first fatal line since its last start, or else the last line. */
  lastWords(): Promise<string | undefined>;
}

/** Passes on what a process prints, and returns a stream that ends with it. */
export type Output = (stdout: Writable, stderr: Writable) => Promise<NodeJS.ReadableStream>;

export const outputOf =
  (container: Docker.Container): Output =>
  async (...sinks) => {
    const stream = await container.attach({ stream: true, stdout: true, stderr: true });
    container.modem.demuxStream(stream, ...sinks);
    return stream;
  };

/** Usually the log is complete milliseconds after the process exits. */
const wholeWithinMs = 1000;
/** After a crash, a script may still stop other programs. */
const diesWithinMs = 5000;

/** Only the file gets a line that has not passed through `redact`. */
export function openMemberLog(
  member: string,
  folder: string | undefined,
  nowMs: () => number,
  write: (event: JournalEvent) => void,
  redact = (line: string): string => line,
): MemberLog {
  const fileName = `${member.replaceAll('/', '_')}.log`;
  const file =
    folder === undefined ? undefined : createWriteStream(join(folder, fileName), { flags: 'a' });
  file?.on('error', (error) =>
    write({
      type: 'warning',
      t: nowMs(),
      message: `Cannot write the log of ${member}: ${error.message}`,
    }),
  );
  let head: string[] = [];
  let tail: string[] = [];
  let lines = 0;
  let journaled = 0;
  let fatal: string | undefined;
  let fatalMs = 0;
  let running: 'member' | 'copy' = 'member';
  let last: string | undefined;
  let election: string | undefined;
  let whole: Promise<unknown> = Promise.resolve();

  const listeners = new Set<(line: string) => void>();

  const onLine = (printed: string): void => {
    file?.write(`${withoutUnknownValue(printed)}\n`);
    const line = redact(inUsualFormat(printed));
    for (const listener of listeners) listener(line);
    lines += 1;
    if (head.length < headLines) head.push(line);
    else tail.push(line);
    if (tail.length > tailLines) tail.shift();
    const { level, message, electedAtTerm, starts } = parseLogLine(line);
    running = starts ?? running;
    // With `--log-outputs=stdout,stderr`, each line comes twice.
    if (electedAtTerm !== undefined && running === 'member' && printed !== election) {
      election = printed;
      write({ type: 'elected', t: nowMs(), member, term: electedAtTerm });
    }
    // etcd has outlived that line, so it was of another program in its container.
    if (signalled.test(message) && nowMs() > fatalMs + diesWithinMs) fatal = undefined;
    if (level === 'fatal' && fatal === undefined) [fatal, fatalMs] = [line, nowMs()];
    last = asLastWords(line, message) ?? last;
    if (level === 'info') return;
    // Checks need panics, and the lines about damaged files.
    const isNeeded =
      level === 'fatal' || repairedWal.test(message) || rejectsSnapshot.test(message);
    if (!isNeeded) journaled += 1;
    if (isNeeded || journaled <= journaledPerMember)
      write({ type: 'log', t: nowMs(), member, level, message });
  };

  const streams = new Set<NodeJS.ReadableStream>();
  return {
    async follow(output) {
      [fatal, last, head, tail, lines, running] = [undefined, undefined, [], [], 0, 'member'];
      const sinks = [new PassThrough(), new PassThrough()] as const;
      whole = Promise.all(
        sinks.map((input) => once(createInterface({ input }).on('line', onLine), 'close')),
      );
      const stream = await output(...sinks);
      streams.add(stream);
      stream.once('end', () => {
        streams.delete(stream);
        for (const sink of sinks) sink.end();
      });
    },
    excerpt() {
      const cut = lines - head.length - tail.length;
      const isCut = fatal !== undefined && ![...head, ...tail].includes(fatal);
      return [
        ...head,
        ...(cut > 0 ? [`… ${cut} more lines${file ? ` in logs/${fileName}` : ''} …`] : []),
        ...(isCut ? [fatal ?? ''] : []),
        ...tail,
      ];
    },
    listen(listener) {
      listeners.add(listener);
      return { [Symbol.dispose]: () => void listeners.delete(listener) };
    },
    async lastWords() {
      const limit = { milliseconds: wholeWithinMs, customTimers: patientTimers };
      await pTimeout(whole, { ...limit, message: false });
      return withoutTrace(fatal ?? last);
    },
    async [Symbol.asyncDispose]() {
      for (const stream of streams) (stream as unknown as Writable).destroy();
      const more = journaled - journaledPerMember;
      if (more > 0) {
        const message = `${member} logged ${more} more ${more === 1 ? 'warning' : 'warnings'}: see logs/${fileName}`;
        write({ type: 'warning', t: nowMs(), message });
      }
      if (!file) return;
      file.end();
      await finished(file).catch(() => undefined); // reported by the listener above
    },
  };
}

/** etcd logs every variable with its prefix that it does not know, such as ETCD_ROOT_PASSWORD. */
const withoutUnknownValue = (line: string): string =>
  line.replace(/("environment-variable": ?"\w+=)(?:[^"\\]|\\.)*/, '$1…');

/** The fatal JSON line of another program may explain an exit, but must not read like a crash of etcd. */
function asLastWords(line: string, message: string): string | undefined {
  if (!line.startsWith('{') || line.includes('go.etcd.io/')) return line;
  return [line, message].find((detail) => !isCrash({ detail }));
}

export const withoutTrace = (line?: string): string | undefined =>
  line?.replace(/,"stacktrace":"(?:[^"\\]|\\.)*"/, '');

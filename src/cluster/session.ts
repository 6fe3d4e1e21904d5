import { PassThrough, type Writable } from 'node:stream';
import type Docker from 'dockerode';
import type { Logger } from 'pino';
import { quoted } from '../lib/advice.ts';
import { DrillError } from '../lib/errors.ts';
import { patientTimers } from '../lib/wait.ts';
import {
  RevertedMeanwhile,
  type Change,
  changeBy,
  revertedStatus,
  withFaultLock,
} from './leases/injection-lock.ts';

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * A shell that stays open in a container or on a host, so that a command takes milliseconds. Commands run one after
 * another, each in a subshell without input. It is dash: for bash features, call `bash -c`.
 */
export interface Session extends AsyncDisposable {
  /** Runs `script` and returns its exit code and output. */
  run(script: string, deadlineMs?: number): Promise<CommandResult>;
  /** Runs `script` and returns its output; throws if it fails. */
  must(script: string, deadlineMs?: number): Promise<string>;
  /** Whether the network and the processes that it could change have ended, and all faults in them. Default: no. */
  isVoid?(): Promise<boolean>;
}

const defaultDeadlineMs = 10_000;
const startsWithinMs = 180_000;

/** Faster commands, such as the renewal of a lease, are not logged. */
const quickMs = 5;

/** A running shell that reads commands from its input. */
export interface Shell {
  write(text: string): void;
  /** Passes on what it prints. */
  connect(stdout: Writable, stderr: Writable): void;
  /** Why it ended, if somebody else than drill ended it. */
  readonly ended: Promise<Error>;
  end(): void;
}

/** Opens a shell in a running container; `name` is for messages. */
export async function openSession(
  container: Docker.Container,
  name: string,
  log?: Logger,
  withinMs?: number,
): Promise<Session> {
  const exec = await container.exec({
    Cmd: ['sh'],
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
  });
  const stream = await exec.start({ hijack: true, stdin: true });
  const ended = new Promise<Error>((resolve) => {
    const closed = () =>
      resolve(new DrillError(`the shell in ${name} closed: is the Docker Engine still running?`));
    stream.on('error', (error: Error) =>
      resolve(new DrillError(`the shell in ${name} broke: ${error.message}`)),
    );
    stream.on('close', closed);
    stream.on('end', closed);
  });
  const shell: Shell = {
    write: (text) => void stream.write(text),
    connect: (stdout, stderr) => container.modem.demuxStream(stream, stdout, stderr),
    ended,
    end: () => stream.destroy(),
  };
  return openShell(shell, name, log, withinMs);
}

/** Waits until a shell answers; `name` is for messages. */
export async function openShell(
  shell: Shell,
  name: string,
  log?: Logger,
  withinMs = startsWithinMs,
): Promise<Session> {
  const stdout = new MarkedOutput();
  const stderr = new MarkedOutput();
  shell.connect(stdout.sink, stderr.sink);

  let broken: Error | undefined;
  const breakWith = (error: Error) => {
    broken ??= error;
    stdout.fail(broken);
    stderr.fail(broken);
    shell.end();
  };
  void shell.ended.then(breakWith);

  let sequence = 0;
  let queue: Promise<unknown> = Promise.resolve();

  const runNow = async (
    script: string,
    deadlineMs: number,
    change: Change | undefined,
  ): Promise<CommandResult> => {
    if (broken) throw broken;
    const startedAt = performance.now();
    const marker = `\u0001${++sequence}`;
    const timer = patientTimers.setTimeout(
      () =>
        breakWith(
          new DrillError(`${name} did not finish \`${firstLine(script)}\` in ${deadlineMs} ms`),
        ),
      deadlineMs,
    );
    const ends = Promise.all([stdout.until(marker), stderr.until(marker)]);
    const sent = change === undefined ? script : withFaultLock(change, script, deadlineMs);
    // With `eval`, because a syntax error would otherwise end the whole shell.
    shell.write(
      `( eval ${quoted(sent)} ) </dev/null; printf '${marker} %s\\n' $?; printf '${marker} 0\\n' >&2\n`,
    );
    try {
      const [out, err] = await ends;
      const tookMs = performance.now() - startedAt;
      if (tookMs > quickMs) log?.debug({ in: name, script, code: out.code, tookMs }, 'command');
      return { code: out.code, stdout: out.text, stderr: err.text };
    } finally {
      patientTimers.clearTimeout(timer);
    }
  };

  const runNext = (script: string, deadlineMs: number, change?: Change): Promise<CommandResult> => {
    const result = queue.then(() => runNow(script, deadlineMs, change));
    queue = result.catch(() => undefined);
    return result;
  };
  const run = async (script: string, deadlineMs = defaultDeadlineMs): Promise<CommandResult> => {
    const change = changeBy(session);
    const result = await runNext(script, deadlineMs, change);
    if (change?.kind !== 'injection' || result.code !== revertedStatus) return result;
    throw new RevertedMeanwhile(`${name} reverted ${change.fault} during its injection`);
  };

  // Waits for the shell here, because on a busy host its start may take longer than a command's deadline.
  await runNext('true', withinMs);
  const session: Session = {
    run,
    async must(script, deadlineMs) {
      const result = await run(script, deadlineMs);
      if (result.code === 0) return result.stdout;
      const said = (result.stderr || result.stdout).trim();
      throw new DrillError(`\`${firstLine(script)}\` failed in ${name} (${result.code}): ${said}`);
    },
    async [Symbol.asyncDispose]() {
      breakWith(new DrillError(`the shell in ${name} is closed`));
    },
  };
  return session;
}

const firstLine = (script: string): string => script.trim().split('\n', 1)[0] ?? '';

/** Collects the output of a command up to a marker line with its exit code. */
class MarkedOutput {
  readonly sink = new PassThrough({ encoding: 'utf8' });
  #text = '';
  #waiting:
    | {
        marker: string;
        resolve: (end: { text: string; code: number }) => void;
        reject: (e: Error) => void;
      }
    | undefined;

  constructor() {
    this.sink.on('data', (chunk: string) => {
      this.#text += chunk;
      this.#settle();
    });
  }

  until(marker: string): Promise<{ text: string; code: number }> {
    return new Promise((resolve, reject) => {
      this.#waiting = { marker, resolve, reject };
      this.#settle();
    });
  }

  fail(error: Error): void {
    this.#waiting?.reject(error);
    this.#waiting = undefined;
  }

  #settle(): void {
    if (!this.#waiting) return;
    const start = this.#text.indexOf(`${this.#waiting.marker} `);
    const end = start < 0 ? -1 : this.#text.indexOf('\n', start);
    if (end < 0) return;
    const code = Number(this.#text.slice(start + this.#waiting.marker.length + 1, end));
    const text = this.#text.slice(0, start);
    this.#text = this.#text.slice(end + 1);
    this.#waiting.resolve({ text, code });
    this.#waiting = undefined;
  }
}

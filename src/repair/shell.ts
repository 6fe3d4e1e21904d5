import { spawn } from 'node:child_process';
import { Readable } from 'node:stream';
import { openChildShell } from '../cluster/external/child-shell.ts';
import { runOnHost } from '../cluster/external/ssh.ts';
import type { CommandResult, Session } from '../cluster/session.ts';
import { quoted } from '../lib/advice.ts';
import { DrillError } from '../lib/errors.ts';
import { reasonIn } from './reason-in.ts';
import { cannotStart, type Input, type Limits, runChild } from './run-child.ts';

/** A way to run scripts somewhere: by SSH, in a container, or on this machine. */
export interface Shell {
  /** Returns the output. Throws a `DrillError` with what the script said. */
  run(request: Request & Limits): Promise<string>;
  /** The same as a command of this machine. */
  print(request: Request): string;
}

interface Request {
  readonly script: string;
  readonly input?: Input;
}

/** Root on a host. Without a session, its scripts can only be printed. */
export function sshShell(host: string, session?: Session): Shell {
  return {
    async run({ script, input, ...limits }) {
      if (session === undefined) throw new Error(`There is no connection to ${host}`);
      if (input === undefined) return runIn(session, host, { script, ...limits });
      const start = (stdin: number | 'pipe') => runOnHost(host, `sh -ec ${quoted(script)}`, stdin);
      return outputOf(host, await runChild(host, start, input, limits));
    },
    print: ({ script, input }) =>
      input === undefined
        ? withHereDocument(`ssh ${quoted(host)} $SUDO sh -e`, script)
        : // The script passes through two shells.
          withInput(`ssh ${quoted(host)} $SUDO sh -ec ${quoted(quoted(script))}`, input),
  };
}

/** The shell that a command of this machine starts, such as `['sh']` or `['kubectl', 'exec', '-i', pod, '--', 'sh']`. */
export function programShell(name: string, words: readonly [string, ...string[]]): Shell {
  const start = words.map(quoted).join(' ');
  return {
    run: async (request) => outputOf(name, await runProgram(name, words, request)),
    print({ script, input }) {
      if (input !== undefined) return withInput(`${start} -ec ${quoted(script)}`, input);
      return start === 'sh' ? script : withHereDocument(`${start} -e`, script);
    },
  };
}

/** Runs one script in such a shell. */
export function runProgram(
  name: string,
  [program, ...rest]: readonly [string, ...string[]],
  { script, input, ...limits }: Request & Limits,
): Promise<CommandResult> {
  // A script may contain secrets, which must not reach the list of processes.
  const [flags, source] =
    input === undefined
      ? [['-e'], Readable.from([`{\n${script}\n} </dev/null\n`])]
      : [['-ec', script], input];
  // In a session of its own, so that Ctrl-C does not end it between two renames.
  const start = (stdin: number | 'pipe') =>
    spawn(program, [...rest, ...flags], { detached: true, stdio: [stdin, 'pipe', 'pipe'] });
  return runChild(name, start, source, limits);
}

/** Like `programShell`, but commands without input share one shell. That saves the half second that a container takes to start. */
export async function openProgramShell(
  name: string,
  words: readonly [string, ...string[]],
  opened: AsyncDisposableStack,
): Promise<Shell> {
  const [program, ...rest] = words;
  const session = opened.use(
    await openChildShell(spawn(program, rest, { detached: true }), name, undefined, {
      unstarted: (reason) => new DrillError(cannotStart(program, reason)),
      ended: (said) => new DrillError(`${name}: the shell has ended. ${said.trim()}`.trim()),
    }),
  );
  const shell = programShell(name, words);
  return {
    ...shell,
    run: (request) =>
      request.input === undefined ? runIn(session, name, request) : shell.run(request),
  };
}

const runIn = async (session: Session, name: string, { script, withinMs }: Request & Limits) =>
  outputOf(name, await session.run(`set -e; ${script}`, withinMs));

function withInput(line: string, input: Input): string {
  if (input instanceof Readable) throw new Error('A stream cannot be part of a script');
  const unpack = input.copy?.command;
  return unpack ? `${unpack.map(quoted).join(' ')} | ${line}` : `${line} <${quoted(input.path)}`;
}

/** Shell code that ends a script with a message. */
export const refuse = (message: string): string => `{ echo ${quoted(message)} >&2; exit 1; }`;

function withHereDocument(start: string, script: string): string {
  let end = 'END';
  while (script.split('\n').includes(end)) end += '_';
  return `${start} <<'${end}'\n${script}\n${end}`;
}

/** Throws a `DrillError` with what a command said, if it failed. */
export function outputOf(name: string, { code, stdout, stderr }: CommandResult): string {
  if (code === 0) return stdout;
  const said = stderr.trim() || stdout.trim();
  throw new DrillError(
    `${name}: ${said ? reasonIn(said, 3) : `a command ended with exit code ${code}.`}`,
  );
}

import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import type { Session } from '../cluster/session.ts';
import { quoted } from '../lib/advice.ts';
import { messageOf } from '../lib/errors.ts';
import type { TrainingRecord } from './record.ts';
import { askedCommands, requests } from './trainee-container.ts';

/** Answers a command of the trainee: prints lines with `say`, and returns the exit code. */
export type Responder = (words: readonly string[], say: (line: string) => void) => Promise<number>;
export type Responders = Readonly<Record<(typeof askedCommands)[number], Responder>>;

/** Begins a line that ends an answer, with its exit code. */
const end = '\u0004';

/** Answers what is asked in the trainee's container, and records what is typed there. */
export async function openDesk(
  container: Docker.Container,
  session: Session,
  answers: Responders,
  { commands }: Pick<TrainingRecord, 'commands'>,
  nowMs: () => number,
  fail: (error: unknown) => void,
): Promise<AsyncDisposable> {
  const exec = await container.exec({
    Cmd: ['sh', '-c', `exec 3<>${requests}; exec cat <&3`],
    AttachStdout: true,
  });
  const stream = await exec.start({});
  const input = new PassThrough();
  container.modem.demuxStream(stream, input, input);

  const reply = async (to: string, lines: readonly string[]): Promise<void> => {
    const pipe = `/run/exercise/${to}`;
    const text = quoted(lines.map((line) => `${line}\n`).join(''));
    // Whoever asked may have gone.
    await session
      .run(`[ -p ${pipe} ] && printf %s ${text} | timeout 2 sh -c 'cat >${pipe}'`)
      .catch(fail);
  };
  const answer = async (to: string, name: keyof Responders, words: string[]): Promise<void> => {
    const saying: Promise<void>[] = [];
    const say = (line: string): void => void saying.push(reply(to, [line]));
    const code = await answers[name](words, say).catch((error: unknown) => {
      say(messageOf(error));
      return 3;
    });
    await Promise.all(saying);
    await reply(to, [`${end}${code}`]);
  };
  createInterface({ input }).on('line', (line) => {
    const [, from = '', name = '', rest = ''] = /^(\d+) (\w+) ?(.*)$/.exec(line) ?? [];
    const asked = askedCommands.find((each) => each === name);
    const t = nowMs();
    const open = commands.findLast(({ terminal }) => terminal === from);
    if (name === 'typed') {
      // The shell shows no prompt between pasted commands.
      if (open && open.endedMs === undefined) Object.assign(open, { endedMs: t });
      commands.push({ t, text: rest.trim(), terminal: from });
    } else if (name === 'ended') {
      if (open && open.code === undefined) Object.assign(open, { endedMs: t, code: Number(rest) });
    } else if (asked) void answer(from, asked, rest.split(' ').filter(Boolean));
  });
  return {
    async [Symbol.asyncDispose]() {
      stream.destroy();
    },
  };
}

/** The last lines of a file. */
export const tailOf = (path: string, lines: number): string[] =>
  readFileSync(path, 'utf8').trimEnd().split('\n').slice(-lines);

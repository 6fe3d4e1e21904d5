import { visible } from '../lib/format.ts';
import type { Screen } from '../report/formats/reporter.ts';

/** How drill was started, for commands that people paste: the wrapper and the package set it. */
export const program = (): string => process.env['DRILL_COMMAND'] ?? 'drill';

/** Text for people: a command in it, such as `drill clean`, begins in the way in which drill was started. */
export const asStarted = (text: string): string =>
  text.replaceAll(/`drill(?=\s+[a-zA-Z-])/g, () => `\`${program()}`);

/** The same for a whole command. */
export const commandAsStarted = (command: string): string =>
  command.replace(/^drill(?= )/, () => program());

/** Messages quote names and files of users, which must not control the terminal. */
const plain = (text: string): string => asStarted(text.replaceAll(/[^\P{Cc}\n\t]/gu, visible));

const screenOf = (stream: NodeJS.WriteStream, shown: (text: string) => string): Screen => ({
  write: (text) => stream.write(shown(text)),
  get isTTY() {
    return stream.isTTY;
  },
  get columns() {
    return stream.columns;
  },
});

/** For results with colors and progress; not for JSON and other data. */
export const screen = screenOf(process.stdout, asStarted);
/** For warnings and errors. */
export const warnings = screenOf(process.stderr, plain);

/** Prints lines of plain text for people. */
export function say(...lines: readonly string[]): void {
  for (const line of lines) process.stdout.write(plain(`${line}\n`));
}

/** Prints data and lines that must not change. */
export const print = (lines: string | readonly string[]): void =>
  void process.stdout.write(`${[lines].flat().join('\n')}\n`);

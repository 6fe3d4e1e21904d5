import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { didYouMean, suggest } from '../lib/suggest.ts';
import { drillVersion } from '../lib/version.ts';
import type { Command } from './command.ts';
import { commands } from './commands.ts';
import { commandHelp, commandList, overview } from './help.ts';
import { say, warnings } from './screen.ts';

/** Performs the command line after `drill`, prints its output or error, and returns the exit code. */
export async function drill(words: readonly string[]): Promise<number> {
  try {
    return await perform(withHelpFlag(words));
  } catch (error) {
    return report(error);
  }
}

/** `help COMMAND` and `-h` mean `--help`. Elsewhere, `-h` may be the value of a flag. */
function withHelpFlag(words: readonly string[]): readonly string[] {
  const [first, ...rest] = words;
  if (first === 'help') return [...rest.filter((word) => word !== 'help'), '--help'];
  const isShortHelp = words.at(-1) === '-h' && !words.at(-2)?.startsWith('--');
  return isShortHelp ? [...words.slice(0, -1), '--help'] : words;
}

async function perform(words: readonly string[]): Promise<number> {
  const found = await findCommand(words);
  if (found === undefined) {
    const [first = '--help', second = '--help'] = words;
    say(withoutCommand(first, second));
    return exitCode.held;
  }
  const { name, command, rest } = found;
  if (rest.includes('--help')) {
    say(commandHelp(name, command));
    return exitCode.held;
  }
  return command.start(name, rest);
}

/** The command that the first words name, and the words that follow. */
export async function findCommand(
  words: readonly string[],
): Promise<{ name: string; command: Command; rest: readonly string[] } | undefined> {
  const name = [words.slice(0, 2).join(' '), words[0] ?? ''].find((each) =>
    Object.hasOwn(commands, each),
  );
  if (name === undefined) return undefined;
  const { default: command } = (await commands[name]?.load()) ?? {};
  return command && { name, command, rest: words.slice(name.split(' ').length) };
}

/** What is printed without a command, or for a group of commands such as `drill fault`. */
function withoutCommand(first: string, second: string): string {
  if (first === '--help') return overview();
  if (first === '--version') return drillVersion;
  const names = Object.keys(commands);
  const group = names.filter((name) => name.startsWith(`${first} `));
  if (group.length > 0 && second === '--help') return commandList(group);
  const given = group.length > 0 ? `${first} ${second}` : first;
  const meant = group.length > 0 ? commandsLike(second, group) : commandsLike(first, names);
  const hint = didYouMean(meant.join('` or `') || undefined);
  throw new DrillError(`There is no command \`${given}\`${hint} See \`drill --help\`.`);
}

/** The commands that end with this word or a similar one, such as `backup verify`; or else a group, such as `fault`. */
function commandsLike(word: string, names: readonly string[]): string[] {
  const meant = suggest(
    word,
    names.flatMap((name) => name.split(' ')),
  );
  if (meant === undefined) return [];
  const ending = names.filter((name) => name.endsWith(` ${meant}`));
  return names.includes(meant) || ending.length === 0 ? [meant] : ending;
}

function report(error: unknown): number {
  // Errors of the system, such as a full disk, are no bugs either.
  if (error instanceof DrillError || (error instanceof Error && 'syscall' in error)) {
    warnings.write(`drill: ${error.message}\n`);
    return error instanceof DrillError ? error.code : exitCode.couldNotRun;
  }
  const stack = error instanceof Error ? error.stack : undefined;
  process.stderr.write(`drill: this is a bug in drill: ${stack ?? messageOf(error)}\n`);
  return exitCode.couldNotRun;
}

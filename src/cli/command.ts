import { exitCode } from '../lib/errors.ts';
import { type FlagTable, type FlagValues, readFlags } from './flags.ts';
import { flag } from './flag.ts';

/** A command of `drill`; its name and summary stand in `commands.ts`. */
export interface Command extends Described {
  readonly flags: FlagTable;
  /** Performs the command with the words after its name, and returns the exit code. */
  start(name: string, words: readonly string[]): Promise<number>;
}

interface Described {
  /** Words after `drill`, and what they do. */
  readonly examples?: Readonly<Record<string, string>>;
  /** Paragraphs at the end of the help. */
  readonly notes?: readonly string[];
  /** What the exit codes mean, where the command has its own. */
  readonly exitCodes?: Readonly<Record<number, string>>;
}

export function command<const T extends FlagTable>({
  run,
  onBadFlags,
  checkWords,
  ...described
}: Described & {
  readonly flags: T;
  /** Ends with 0 unless it returns another code or throws. */
  readonly run: (flags: FlagValues<T>) => Promise<number | void> | void;
  /** May refuse the words with a better message than their flags would get. */
  readonly checkWords?: (name: string, flags: FlagTable, words: readonly string[]) => void;
  /** Hears of words that cannot be read as flags, before the command ends with that error. */
  readonly onBadFlags?: (words: readonly string[], error: unknown) => Promise<unknown>;
}): Command {
  const read = async (name: string, words: readonly string[]): Promise<FlagValues<T>> => {
    try {
      checkWords?.(name, described.flags, words);
      return readFlags(name, described.flags, words);
    } catch (error) {
      await onBadFlags?.(words, error);
      throw error;
    }
  };
  const start = async (name: string, words: readonly string[]) =>
    (await run(await read(name, words))) ?? exitCode.held;
  return { ...described, start };
}

/** The same flag of every command that can print JSON. */
export const json = flag.switch('Print JSON');

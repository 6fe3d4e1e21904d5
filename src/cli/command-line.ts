import { quoted } from '../lib/advice.ts';
import { durationText } from '../lib/duration.ts';
import { type Flag, type FlagTable, type FlagValues, isArgument } from './flags.ts';
import { program } from './screen.ts';

/**
 * The command line that gives a command the same values again, ready for a shell. Defaults are left
 * out, and so are flags that change no outcome.
 */
export function commandLine<T extends FlagTable>(
  command: string,
  table: T,
  values: Partial<FlagValues<T>>,
  start = program(),
): string {
  const shown = Object.entries(values).map(([name, value]) => [
    name,
    table[name]?.secret
      ? secretNames(name, [value].flat().length).map((each) => `<${each}>`)
      : value,
  ]);
  const words = wordsFor(table, Object.fromEntries(shown));
  return [start, ...[...command.split(' '), ...words].map(quoted)].join(' ');
}

/** What reports call the values of a secret flag: `probe`, or `probe-1` and `probe-2`. */
export const secretNames = (flag: string, count: number): string[] =>
  count === 1 ? [flag] : Array.from({ length: count }, (_, index) => `${flag}-${index + 1}`);

/** The words after the name of the command. */
export function wordsFor<T extends FlagTable>(table: T, values: Partial<FlagValues<T>>): string[] {
  const given: Readonly<Record<string, unknown>> = values;
  return Object.entries(table).flatMap(([name, flag]) =>
    flag.reproduce === false ? [] : wordsOf(name, flag, given[name]),
  );
}

function wordsOf(name: string, flag: Flag, value: unknown): string[] {
  if (value === undefined || value === false) return [];
  if (value === true) return [`--${name}`];
  return [value].flat().flatMap((each) => {
    const text = textOf(flag, each);
    if (text === flag.default || text === flag.otherwise) return [];
    return isArgument(flag) ? [text] : [`--${name}`, text];
  });
}

function textOf({ kind }: Flag, value: unknown): string {
  if (kind === 'duration') return durationText(Number(value));
  if (kind === 'size') return sizeText(Number(value));
  return String(value);
}

function sizeText(bytes: number): string {
  const [unit, size] = Object.entries({ GiB: 2 ** 30, MiB: 2 ** 20 }).find(
    ([, each]) => bytes % each === 0,
  ) ?? ['', 1];
  return `${bytes / size}${unit}`;
}

import yargs from 'yargs';
import { fromHome } from '../docker/home-folder.ts';
import { DrillError } from '../lib/errors.ts';
import { readValue, type ValueKind } from '../lib/parameters.ts';
import { didYouMean, suggest } from '../lib/suggest.ts';

/**
 * What a command takes, by name. The parser, the types, the help, the reference and the line that
 * reproduces a run all come from this table.
 */
export type FlagTable = Readonly<Record<string, Flag>>;

export type Flag = {
  /** An imperative verb and its object, under 70 characters; for an argument a noun. */
  readonly help: string;
  /** Stands for the value in the help: `FILE`. */
  readonly value?: string;
  /** Used where the flag is not given, as it is written on the command line. */
  readonly default?: string;
  /** Like `default`, but only shown: the command works the value out. */
  readonly otherwise?: string;
  readonly required?: true;
  /** An empty text has a meaning: `--prefix ''`. */
  readonly mayBeEmpty?: true;
  /** Heading in the help. */
  readonly group?: string;
  /** Leaves the flag out of the line that reproduces a run, because it changes no outcome. */
  readonly reproduce?: false;
  /** Its values may hold secrets, so that line has only their names. */
  readonly secret?: true;
} & (
  | { readonly kind: 'argument' }
  | { readonly kind: 'arguments' }
  | { readonly kind: 'switch' }
  | { readonly kind: 'text' }
  /** Text that may be given several times. */
  | { readonly kind: 'list' }
  /** Integers that may be given several times. */
  | { readonly kind: 'integers'; readonly min: number; readonly max: number }
  | { readonly kind: 'size' }
  | Exclude<ValueKind, { kind: 'flag' }>
);

/** The values of a table: durations in milliseconds, sizes in bytes, choices as their own union. */
export type FlagValues<T extends FlagTable> = {
  readonly [K in keyof T as T[K] extends AlwaysSet ? K : never]: ValueOf<T[K]>;
} & {
  readonly [K in keyof T as T[K] extends AlwaysSet ? never : K]?: ValueOf<T[K]>;
};

/** Flags under a heading of their own in the help. */
export const inGroup = <const T extends FlagTable>(group: string, flags: T): T =>
  Object.fromEntries(
    Object.entries(flags).map(([name, flag]) => [name, { ...flag, group }]),
  ) as unknown as T;

type AlwaysSet =
  | { readonly kind: 'switch' | 'list' | 'integers' | 'arguments' }
  | { readonly default: string }
  | { readonly required: true };

type ValueOf<F> = F extends { kind: 'list' | 'arguments' }
  ? string[]
  : F extends { kind: 'integers' }
    ? number[]
    : F extends { kind: 'switch' }
      ? boolean
      : F extends { kind: 'integer' | 'duration' | 'size' }
        ? number
        : F extends { kind: 'choice'; choices: readonly (infer C)[] }
          ? C
          : string;

type Value = string | number | boolean | string[] | number[];

/** Reads the words after a command's name; whatever the table does not allow is a `DrillError`. */
export function readFlags<T extends FlagTable>(
  command: string,
  table: T,
  words: readonly string[],
): FlagValues<T> {
  const given = givenWords(command, table, words);
  const values = Object.entries(table).flatMap(([name, flag]) => {
    const value = valueOf(name, flag, given.get(name) ?? []);
    if (value === undefined && flag.required) throw missing(command, name, flag);
    return value === undefined ? [] : [[name, value]];
  });
  return Object.fromEntries(values) as FlagValues<T>;
}

export const isArgument = ({ kind }: Flag): boolean => kind === 'argument' || kind === 'arguments';

/** How a flag is written in the help: `--members N`. */
export function flagUsage(name: string, flag: Flag): string {
  if (flag.kind === 'argument') return valueName(flag);
  if (flag.kind === 'arguments') return `${valueName(flag)}...`;
  return flag.kind === 'switch' ? `--${name}` : `--${name} ${valueName(flag)}`;
}

function valueName(flag: Flag): string {
  if (flag.value !== undefined) return flag.value;
  return flag.kind === 'choice' ? flag.choices.join('|') : (valueNames[flag.kind] ?? 'TEXT');
}

const valueNames: Readonly<Partial<Record<Flag['kind'], string>>> = {
  argument: 'FILE',
  duration: 'TIME',
  integer: 'N',
  integers: 'N',
  size: 'SIZE',
  version: 'VERSION',
};

/** The values given for each name; a switch that is on has an empty one. */
function givenWords(
  command: string,
  table: FlagTable,
  words: readonly string[],
): ReadonlyMap<string, string[]> {
  const see = `See \`drill ${command} --help\`.`;
  const flags = Object.keys(table).filter((name) => !isArgument(table[name] as Flag));
  const isSwitch = (name: string): boolean => table[name]?.kind === 'switch';
  const options = flags.map((name) => [name, { type: isSwitch(name) ? 'boolean' : 'string' }]);
  // There are no short flags, so `-a.yaml` after `--on` is its value.
  const isValue = (word: string, before = ''): boolean =>
    /^-(?!-)/.test(word) && flags.some((name) => before === `--${name}` && !isSwitch(name));
  const marked = words.map((word, index) => {
    if (isText(word) || isValue(word, words[index - 1])) return `${textMark}${word}`;
    const negated = /^--no-(.+)/.exec(word)?.[1] ?? '';
    return isSwitch(negated) ? `--${negated}=false` : word;
  });
  const {
    _,
    $0: _program,
    ...found
  } = yargs(marked)
    .parserConfiguration(asWritten)
    .options(Object.fromEntries(options))
    .help(false)
    .version(false)
    .parseSync() as Readonly<Record<string, unknown>>;

  const given = new Map<string, string[]>();
  const arguments_ = textsOf(_);
  const argument = Object.keys(table).find((name) => isArgument(table[name] as Flag));
  if (argument !== undefined) given.set(argument, arguments_);
  else if (arguments_[0] !== undefined)
    throw new DrillError(`\`drill ${command}\` takes no argument \`${arguments_[0]}\`. ${see}`);
  for (const [name, value] of Object.entries(found)) {
    if (!flags.includes(name)) throw unknownFlag(name, flags, see);
    const texts = isSwitch(name) ? [''] : textsOf(value);
    const withValue = words.find(
      (word) =>
        isSwitch(name) && word.startsWith(`--${name}=`) && !/^[^=]+=(true|false)$/.test(word),
    );
    if (withValue !== undefined)
      throw new DrillError(`\`--${name}\` takes only true or false, but got \`${withValue}\`.`);
    if (isSwitch(name) && value === false) continue;
    const isEmpty = words.some(
      (word, index) => word === `--${name}=` || (word === '' && words[index - 1] === `--${name}`),
    );
    if (!isSwitch(name) && texts.includes('') && !(table[name]?.mayBeEmpty && isEmpty))
      throw new DrillError(`\`--${name}\` needs a value. ${see}`);
    given.set(name, texts);
  }
  return given;
}

/** No command line can contain it. */
const textMark = '\0';
/** `- a dash`: yargs would take it for a flag. */
const isText = (word: string): boolean => /^-+[^\w-]/.test(word);
const textsOf = (value: unknown): string[] =>
  [value].flat().map((each) => String(each).replace(textMark, ''));

/** Keeps yargs from changing names and values: `--set 010` stays text. */
const asWritten = {
  'boolean-negation': false,
  'camel-case-expansion': false,
  'dot-notation': false,
  'parse-numbers': false,
  'parse-positional-numbers': false,
  'short-option-groups': false,
};

function unknownFlag(name: string, flags: readonly string[], see: string): DrillError {
  const meant = suggest(name, flags);
  const hint = didYouMean(meant && `--${meant}`);
  return new DrillError(
    `There is no flag \`${name.length === 1 ? '-' : '--'}${name}\`${hint} ${see}`,
  );
}

function valueOf(name: string, flag: Flag, words: string[]): Value | undefined {
  if (flag.kind === 'list' || flag.kind === 'arguments') return words;
  if (flag.kind === 'integers')
    return words.map((word) =>
      Number(readValue(`--${name} ${word}`, { ...flag, kind: 'integer' }, word)),
    );
  if (words.length > 1) {
    const what = flag.kind === 'argument' ? valueName(flag) : `\`--${name}\``;
    throw new DrillError(`${what} is given ${words.length} times: give one value.`);
  }
  if (flag.kind === 'switch') return words.length > 0;
  const text = words[0] ?? flag.default;
  if (text === undefined || flag.kind === 'argument') return text;
  if (flag.kind === 'text') return isPath(flag) ? fromHome(text) : text;
  const given = `--${name} ${text}`;
  return flag.kind === 'size' ? readSize(given, text) : readValue(given, flag, text);
}

function missing(command: string, name: string, flag: Flag): DrillError {
  const usage = flagUsage(name, flag);
  return new DrillError(
    `\`drill ${command}\` needs \`${usage}\`. See \`drill ${command} --help\`.`,
  );
}

const isPath = ({ value }: Flag): boolean => ['FILE', 'DIR', 'CLUSTER'].includes(value ?? '');

const unitBytes: Readonly<Record<string, number>> = {
  '': 1,
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
};

function readSize(given: string, text: string): number {
  const [, amount, unit = ''] = /^(\d+(?:\.\d+)?) ?([KMG]iB)?$/.exec(text) ?? [];
  const bytes = Math.round(Number(amount) * (unitBytes[unit] ?? Number.NaN));
  if (bytes > 0) return bytes;
  throw new DrillError(
    `\`${given}\`: expected bytes, or a number with KiB, MiB or GiB, for example 8GiB.`,
  );
}

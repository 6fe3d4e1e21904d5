import { type Duration, durationMs, formatDuration } from './duration.ts';
import { DrillError } from './errors.ts';
import { didYouMean, suggest } from './suggest.ts';

export interface Range {
  readonly min: number;
  readonly max: number;
}

/** A parameter of a drill or fault, which `--set name=value` sets. */
export type Parameter =
  | {
      readonly kind: 'choice';
      readonly choices: readonly string[];
      readonly default: string;
      readonly help: string;
    }
  | {
      readonly kind: 'duration';
      readonly rangeMs?: Range;
      readonly default: string;
      readonly help: string;
    }
  | {
      readonly kind: 'integer';
      readonly min: number;
      readonly max: number;
      readonly default: number;
      readonly help: string;
    }
  | {
      /** Some of these, separated by commas, or `all`. */
      readonly kind: 'names';
      readonly choices: readonly string[];
      readonly default: string;
      readonly help: string;
    }
  | { readonly kind: 'version'; readonly default: string; readonly help: string }
  | { readonly kind: 'name'; readonly default: string; readonly help: string }
  | { readonly kind: 'flag'; readonly default: boolean; readonly help: string };

type KindOf<P> = P extends Parameter ? Omit<P, 'default' | 'help'> : never;
/** What a value may be: a parameter without its default and help. */
export type ValueKind = KindOf<Parameter>;

export type ParameterTable = Readonly<Record<string, Parameter>>;

/** Parsed values: durations are in milliseconds, choices have their union type. */
export type ParameterValues<T extends ParameterTable> = {
  readonly [K in keyof T]: T[K] extends { kind: 'choice'; choices: readonly (infer C)[] }
    ? C
    : T[K] extends { kind: 'flag' }
      ? boolean
      : T[K] extends { kind: 'version' | 'names' | 'name' }
        ? string
        : number;
};

/** Options of a function with these parameters; what is left out has its default. */
export type OptionsOf<T extends ParameterTable> = {
  readonly [K in keyof T]?: T[K] extends { kind: 'duration' } ? Duration : ParameterValues<T>[K];
};

/** A parameter that takes one of `choices`. */
export const choice = <const C extends readonly [string, ...string[]]>(
  choices: C,
  fallback: C[number],
  help: string,
) => ({ kind: 'choice', choices, default: fallback, help }) as const;

/** The names in a value of the parameter: `all` stands for every one. */
export const namesIn = (text: string, all: readonly string[]): readonly string[] =>
  text === 'all' ? all : text.split(',');

export const someOf = (choices: readonly string[], help: string) =>
  ({ kind: 'names', choices, default: 'all', help }) as const;

/** A parameter such as `10s`. Its value is in milliseconds. */
export const duration = (fallback: string, help: string, rangeMs?: Range) =>
  ({ kind: 'duration', ...(rangeMs && { rangeMs }), default: fallback, help }) as const;

/** A parameter that takes a whole number within `{ min, max }`. */
export const integer = (range: Range, fallback: number, help: string) =>
  ({ kind: 'integer', ...range, default: fallback, help }) as const;

/** A parameter that is `true` or `false`. */
export const flag = (fallback: boolean, help: string) =>
  ({ kind: 'flag', default: fallback, help }) as const;

/** A parameter that takes a full etcd version, such as `3.6.16`. */
export const version = (fallback: string, help: string) =>
  ({ kind: 'version', default: fallback, help }) as const;

/** A parameter that takes the name of something that drill does not know beforehand, such as a service. */
export const anyName = (fallback: string, help: string) =>
  ({ kind: 'name', default: fallback, help }) as const;

/** Every way to take one of the values that `--set` has for each parameter. */
export function combinations(settings: readonly string[]): string[][] {
  const byName = Map.groupBy(new Set(settings), (setting) => setting.split('=', 1)[0]);
  return [...byName.values()].reduce<string[][]>(
    (chosen, values) => chosen.flatMap((others) => values.map((value) => [...others, value])),
    [[]],
  );
}

/**
 * Parses `--set name=value` arguments; errors suggest the nearest valid name. `presets` override the
 * defaults in the table.
 */
export function readParameters(
  drill: string,
  table: ParameterTable,
  settings: readonly string[],
  presets: Readonly<Record<string, string | undefined>> = {},
): Record<string, string | number | boolean> {
  const given = new Map<string, string>();
  for (const setting of settings) {
    const equals = setting.indexOf('=');
    const name = equals < 0 ? setting : setting.slice(0, equals);
    if (!Object.hasOwn(table, name)) throw unknownParameter(drill, table, name);
    if (equals < 0)
      throw new DrillError(`\`--set ${setting}\` has no value. Use \`--set ${name}=…\`.`);
    if (given.has(name)) throw new DrillError(`\`--set ${name}\` is given twice. Use it once.`);
    given.set(name, setting.slice(equals + 1));
  }
  return Object.fromEntries(
    Object.entries(table).map(([name, parameter]) => {
      const text = given.get(name) ?? presets[name] ?? String(parameter.default);
      return [name, readValue(`--set ${name}=${text}`, parameter, text)];
    }),
  );
}

/** The options of a function, checked as on the command line; `of` is its name in errors. */
export function readOptions<T extends ParameterTable>(
  of: string,
  table: T,
  given: OptionsOf<T> = {},
): ParameterValues<T> {
  const options = given as Readonly<Record<string, string | number | boolean | undefined>>;
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(table, name));
  if (unknown !== undefined) throw unknownParameter(of, table, unknown);
  const values = Object.entries(table).map(([name, parameter]) => {
    const value: string | number | boolean = options[name] ?? parameter.default;
    const unit = parameter.kind === 'duration' && typeof value === 'number' ? 'ms' : '';
    const text = `${value}${unit}`;
    return [name, readValue(`${of} ${name}=${text}`, parameter, text)];
  });
  return Object.fromEntries(values) as ParameterValues<T>;
}

function unknownParameter(of: string, table: ParameterTable, name: string): DrillError {
  const names = Object.keys(table);
  if (names.length === 0) return new DrillError(`${of} has no parameters: remove \`${name}\`.`);
  return new DrillError(
    `${of} has no parameter \`${name}\`${didYouMean(suggest(name, names))} Available: ${names.join(', ')}.`,
  );
}

/** Reads `text` as its kind says; an error quotes `given`, the words of the command line. */
export function readValue(given: string, kind: ValueKind, text: string): string | number | boolean {
  const wrong = (expected: string) => new DrillError(`\`${given}\`: expected ${expected}.`);
  switch (kind.kind) {
    case 'choice':
      if (kind.choices.includes(text)) return text;
      throw wrong(`one of ${choicesFor(text, kind.choices)}`);
    case 'names': {
      const unknown = namesIn(text, kind.choices).find((name) => !kind.choices.includes(name));
      if (unknown === undefined) return text;
      throw wrong(`\`all\`, or some of ${choicesFor(unknown, kind.choices)}`);
    }
    case 'duration':
      return readDuration(text, kind.rangeMs, wrong);
    case 'integer': {
      const value = Number(text);
      if (/^-?\d+$/.test(text) && value >= kind.min && value <= kind.max) return value;
      throw wrong(`a whole number from ${kind.min} to ${kind.max}`);
    }
    case 'version':
      if (/^v?\d{1,9}\.\d{1,9}\.\d{1,9}$/.test(text) && !/(?<!\d)0\d/.test(text))
        return text.replace('v', '');
      throw wrong('a full etcd version, for example 3.6.16');
    case 'name':
      if (/^\w[\w.:-]*$/.test(text)) return text;
      throw wrong('a name of letters, digits, `.`, `:`, `-` and `_`');
    case 'flag':
      if (text === 'true' || text === 'false') return text === 'true';
      throw wrong('true or false');
  }
}

function choicesFor(word: string, choices: readonly string[]): string {
  const meant = suggest(word, choices);
  return `${choices.join(', ')}${meant === undefined ? '' : `; the nearest is \`${meant}\``}`;
}

function readDuration(
  text: string,
  rangeMs: Range | undefined,
  wrong: (expected: string) => DrillError,
): number {
  const { min, max } = rangeMs ?? { min: 0, max: Infinity };
  let ms: number;
  try {
    ms = durationMs(text);
  } catch {
    throw wrong('a number with `ms`, `s`, `m` or `h`, for example 10s');
  }
  if (ms >= min && ms <= max) return ms;
  throw wrong(`${formatDuration(min)} to ${formatDuration(max)}`);
}

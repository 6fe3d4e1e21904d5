import { hanging, wrapped } from '../report/formats/terminal/layout.ts';
import type { Command } from './command.ts';
import { commandGroups, commands } from './commands.ts';
import { type Flag, type FlagTable, flagUsage, isArgument } from './flags.ts';
import { program } from './screen.ts';

const columns = 80;

export function overview(): string {
  const groups = Object.entries(commandGroups).map(([title, group]) =>
    section(title, commandRows(Object.keys(group))),
  );
  return [
    'drill breaks etcd on purpose and checks what survives.',
    `Start here:
  My cluster is down!       ${program()} diagnose --on ssh:HOST,HOST,HOST
  Does my cluster survive?  ${program()} run partition
  Does my backup restore?   ${program()} rehearse backup.db
  Is this upgrade safe?     ${program()} upgrade check --endpoints HOST:PORT --to 3.7.5`,
    ...groups,
    'Flags and examples of a command: `drill help COMMAND`',
  ].join('\n\n');
}

export const commandList = (names: readonly string[]): string =>
  section('Commands', commandRows(names));

export function commandHelp(name: string, command: Command): string {
  const { flags, examples = {}, notes = [], exitCodes = {} } = command;
  const groups = Map.groupBy(Object.entries(flags), ([, flag]) => groupOf(flag));
  const width = columnFor(Object.entries(flags).map((entry) => flagUsage(...entry)));
  return [
    `${commands[name]?.summary}`,
    `Usage: ${program()} ${usage(name, flags)}`,
    ...[...groups].map(([title, entries]) => section(title, entries.map(flagRow), width)),
    ...(Object.keys(examples).length === 0 ? [] : [`Examples:\n${exampleText(examples)}`]),
    ...notes.map((note) => wrapped(note, '', columns).join('\n')),
    ...(Object.keys(exitCodes).length === 0
      ? []
      : [section('Exit codes', Object.entries(exitCodes))]),
  ].join('\n\n');
}

/** `restore FILE --member NAME=URL [flags]`: what must be given, by name. */
export function usage(name: string, flags: FlagTable): string {
  const entries = Object.entries(flags);
  const words = entries
    .filter(([, flag]) => flag.required || isArgument(flag))
    .map(([key, flag]) => (flag.required ? flagUsage(key, flag) : `[${flagUsage(key, flag)}]`));
  const more = entries.some(([, flag]) => !flag.required && !isArgument(flag)) ? ['[flags]'] : [];
  return [name, ...words, ...more].join(' ');
}

const exampleText = (examples: NonNullable<Command['examples']>): string =>
  Object.entries(examples)
    .map(([words, does]) => `  # ${does}\n  ${program()} ${words}`)
    .join('\n');

const groupOf = (flag: Flag): string => (isArgument(flag) ? 'Arguments' : (flag.group ?? 'Flags'));

type Row = readonly [head: string, text: string];

const commandRows = (names: readonly string[]): Row[] =>
  names.map((name) => [name, commands[name]?.summary ?? '']);

function flagRow([name, flag]: readonly [string, Flag]): Row {
  const usual = flag.default ?? flag.otherwise;
  const notes = [
    ...(flag.kind === 'list' || flag.kind === 'integers' ? ['repeatable'] : []),
    ...(usual === undefined ? [] : [`default ${usual}`]),
  ];
  return [flagUsage(name, flag), `${flag.help}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`];
}

/** Width of the first column; a head that is wider than 24 has a line of its own. */
const columnFor = (heads: readonly string[]): number =>
  Math.max(0, ...heads.map(({ length }) => length).filter((length) => length <= 24));

function section(
  title: string,
  rows: readonly Row[],
  width = columnFor(rows.map(([head]) => head)),
): string {
  const lines = rows.flatMap(([head, text]) =>
    head.length > width
      ? [`  ${head}`, ...wrapped(text, ' '.repeat(width + 4), columns)]
      : hanging(`  ${head.padEnd(width)}  `, text, columns),
  );
  return [`${title}:`, ...lines].join('\n');
}

import type { Command } from '../../src/cli/command.ts';
import { commandGroups, commands } from '../../src/cli/commands.ts';
import { flagUsage } from '../../src/cli/flags.ts';
import { usage } from '../../src/cli/help.ts';
import { linkTo, table } from './markdown.ts';

/** Every command with its flags, defaults and exit codes. */
export async function commandsPage(): Promise<string[]> {
  const sections = await Promise.all(
    Object.entries(commands).map(async ([name, { summary, load }]) =>
      commandSection(name, summary, (await load()).default),
    ),
  );
  return [
    '# Commands',
    '`drill help COMMAND` and `drill COMMAND --help` print the same.',
    ...Object.entries(commandGroups).flatMap(([title, group]) => [
      `**${title}**`,
      table(
        ['command', ''],
        Object.entries(group).map(([name, { summary }]) => [linkTo(`drill ${name}`), summary]),
      ),
    ]),
    'Exit codes are 0 for success and 3 if the command could not run, unless listed below.',
    ...sections.flat(),
  ];
}

function commandSection(name: string, summary: string, command: Command): string[] {
  const { flags, examples = {}, notes = [], exitCodes = {} } = command;
  const rows = Object.entries(flags).map(([key, flag]) => [
    `\`${flagUsage(key, flag)}\``,
    flag.help,
    flag.default ?? flag.otherwise ?? (flag.required ? 'required' : ''),
  ]);
  const codes = Object.entries(exitCodes);
  const lines = Object.entries(examples).map(([words, does]) => `# ${does}\ndrill ${words}`);
  return [
    `## drill ${name}`,
    `${summary}.`,
    `\`\`\`sh\n${[`drill ${usage(name, flags)}`, ...lines].join('\n\n')}\n\`\`\``,
    ...(rows.length === 0 ? [] : [table(['', 'what it does', 'default'], rows)]),
    ...notes,
    ...(codes.length === 0 ? [] : [table(['exit code', 'meaning'], codes)]),
  ];
}

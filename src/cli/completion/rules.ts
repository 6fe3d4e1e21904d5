import { roles } from '../../cluster/targets.ts';
import { faultKinds } from '../../faults/registry.ts';
import { builtInNames } from '../../run/load-scenarios.ts';
import { exercises } from '../../training/exercises.ts';
import { commands } from '../commands.ts';
import { type Flag, type FlagTable, isArgument } from '../flags.ts';
import { type Choice, type Offer, type Rule, shells } from './script.ts';

/** What the shell offers at each place of a command line, from the tables of commands and flags. */
export async function completionRules(): Promise<Rule[]> {
  const ofCommands = Object.entries(commands).map(async ([name, { load }]) =>
    flagRules(name, (await load()).default.flags),
  );
  return [...commandRules(), ...(await Promise.all(ofCommands)).flat()];
}

/** The first word is a command or a group such as `fault`, and the second may be a subcommand. */
function commandRules(): Rule[] {
  const names = Object.keys(commands);
  const families = Map.groupBy(names, (name) => name.replace(/ .*/, ''));
  const subcommandsOf = (first: string): Choice[] =>
    names
      .filter((name) => name.startsWith(`${first} `))
      .map((name) => ({ word: name.slice(first.length + 1), help: commands[name]?.summary }));
  const firstWords = [...families].map(([word, family]) => ({
    word,
    help: commands[word]?.summary ?? family.join(', '),
  }));
  const secondWords = [...families.keys()]
    .map((first) => ({ place: `command ${first}`, choices: subcommandsOf(first) }))
    .filter(({ choices }) => choices.length > 0);
  return [
    { place: 'command ', choices: [...firstWords, { ...help, word: 'help' }] },
    { place: 'command help', choices: firstWords },
    { place: 'flag ', choices: [help, { word: '--version', help: 'Print the version' }] },
    ...secondWords,
  ];
}

const help: Choice = { word: '--help', help: 'Print the help' };

function flagRules(command: string, table: FlagTable): Rule[] {
  const entries = Object.entries(table);
  const flags = entries
    .filter(([, flag]) => !isArgument(flag))
    .map(([name, flag]) => ({ word: `--${name}`, help: flag.help }));
  const values = entries
    .filter(([, flag]) => flag.kind !== 'switch')
    .map(([name, flag]) => ({
      place: isArgument(flag) ? `argument ${command}` : `value ${command} --${name}`,
      ...offerFor(flag),
    }));
  return [{ place: `flag ${command}`, choices: [...flags, help] }, ...values];
}

function offerFor(flag: Flag): Offer {
  if ('choices' in flag) return offerOf(flag.choices);
  const isText = isArgument(flag) || flag.kind === 'text' || flag.kind === 'list';
  return knownValues[flag.value ?? ''] ?? { choices: [], files: isText };
}

const offerOf = (words: readonly string[]): Offer => ({ choices: words.map((word) => ({ word })) });

/** By the word that stands for the value in the help. */
const knownValues: Readonly<Record<string, Offer>> = {
  DRILL: { ...offerOf(builtInNames()), files: true },
  EXERCISE: offerOf(Object.keys(exercises)),
  FAULT: offerOf(faultKinds.map(({ name }) => name)),
  MEMBERS: offerOf(roles),
  SHELL: offerOf(shells),
};

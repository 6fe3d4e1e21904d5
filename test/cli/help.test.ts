import { expect, test } from 'vitest';
import { commandGroups, commands } from '../../src/cli/commands.ts';
import { commandHelp, overview } from '../../src/cli/help.ts';
import { drill, drillHere } from '../fixtures/drill.ts';

const longest = (text: string): number => Math.max(...text.split('\n').map((line) => line.length));

test.each(Object.keys(commands))('the help of `drill %s` fits a terminal', async (name) => {
  const command = (await commands[name]?.load())?.default;
  if (command === undefined) throw new Error(`${name} has no command`);
  for (const [flag, { help }] of Object.entries(command.flags))
    expect(help.length, `--${flag}`).toBeLessThan(70);
  const [withoutExamples = ''] = commandHelp(name, command).split('\n\nExamples:');
  expect(longest(withoutExamples)).toBeLessThanOrEqual(80);
});

test('`drill` without arguments shows where to start, and every command', async () => {
  const { exitCode, stdout } = await drill([]);
  expect(exitCode).toBe(0);
  expect(stdout).toBe(overview());
  expect(longest(stdout)).toBeLessThanOrEqual(80);
  for (const question of ['my cluster survive', 'my backup restore', 'this upgrade safe'])
    expect(stdout).toContain(question);
  for (const title of Object.keys(commandGroups)) expect(stdout).toContain(`\n${title}:\n`);
});

test('a command group lists its commands', async () => {
  expect((await drillHere(['fault'])).stdout).toMatch(
    /^Commands:\n {2}fault inject .*\n {2}fault list/,
  );
});

test.for([
  ['help', '--help'],
  ['-h', '--help'],
  ['help help', '--help'],
  ['help fault', 'fault'],
  ['help backup verify', 'backup verify --help'],
  ['restore -h', 'restore --help'],
])('`%s` is `%s`', async ([words = '', same = '']) => {
  const expected = await drillHere(same.split(' '));
  expect(await drillHere(words.split(' '))).toEqual({ ...expected, exitCode: 0 });
});

test.for([
  ['diagnos', 'command `diagnos`: did you mean `diagnose`?'],
  ['diag', 'command `diag`: did you mean `diagnose`?'],
  ['lsit', 'command `lsit`: did you mean `list`?'],
  ['help bakup', 'command `bakup`: did you mean `backup`?'],
  ['fualt', 'command `fualt`: did you mean `fault`?'],
  ['fault hael', 'command `fault hael`: did you mean `fault heal`?'],
  [
    'verify',
    'command `verify`: did you mean `train verify` or `backup verify` or `restore verify`?',
  ],
  ['status', 'command `status`. See'],
  ['fault undo', 'command `fault undo`. See'],
  ['run --endpoints a:1', 'flag `--endpoints`. See'],
  ['diagnose --endpoint a:1', 'flag `--endpoint`: did you mean `--endpoints`?'],
])('`%s` gets a suggestion only if one is close', async ([words = '', message]) => {
  const { exitCode, stderr } = await drillHere(words.split(' '));
  expect(stderr).toContain(`There is no ${message}`);
  expect(exitCode).toBe(3);
});

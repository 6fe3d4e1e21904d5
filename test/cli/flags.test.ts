import { expect, test } from 'vitest';
import { commandLine } from '../../src/cli/command-line.ts';
import { type FlagTable, readFlags } from '../../src/cli/flags.ts';
import { rehearseFlags } from '../../src/cli/settle-rehearsal.ts';

const table = {
  files: { kind: 'arguments', help: 'Files' },
  set: { kind: 'list', help: 'Set a parameter' },
  keep: { kind: 'switch', help: 'Keep it' },
  name: { kind: 'text', help: 'Name it' },
  mode: { kind: 'choice', choices: ['fast', 'slow'], default: 'fast', help: 'Choose a mode' },
  members: { kind: 'integer', min: 1, max: 9, help: 'Set the size' },
  timeout: { kind: 'duration', default: '10m', help: 'Give up' },
  quota: { kind: 'size', help: 'Limit it' },
  to: { kind: 'version', help: 'Choose a version' },
  bail: { kind: 'switch', help: 'Stop early', reproduce: false },
  output: { kind: 'text', value: 'DIR', help: 'Write to DIR' },
} as const satisfies FlagTable;
const read = (line: string) => readFlags('try', table, line.split(' ').filter(Boolean));

test('uses the default of each flag, or omits it', () => {
  expect(read('')).toStrictEqual({
    files: [],
    set: [],
    keep: false,
    mode: 'fast',
    timeout: 600_000,
    bail: false,
  });
});

test('reads `~` in a path as the shell does, which leaves it in `--output=~/backups`', () => {
  const home = process.env['HOME'];
  process.env['HOME'] = '/home/$&';
  try {
    expect(read('--output=~/backups')).toMatchObject({ output: '/home/$&/backups' });
    expect(read('--output=a~/b --name=~/c')).toMatchObject({ output: 'a~/b', name: '~/c' });
  } finally {
    process.env['HOME'] = home;
  }
});

const line =
  'a.db b.db --set x=1 --set y=2 --keep --name n --mode slow --members 5 --timeout 90s --quota 8GiB --to 3.6.16';

test('parses each kind of flag, with or without `=`', () => {
  const values = {
    files: ['a.db', 'b.db'],
    set: ['x=1', 'y=2'],
    keep: true,
    name: 'n',
    mode: 'slow',
    members: 5,
    timeout: 90_000,
    quota: 2 ** 33,
    to: '3.6.16',
    bail: false,
  };
  expect(read(line)).toEqual(values);
  expect(read(line.replaceAll(/(--\w+) (?!-)/g, '$1='))).toEqual(values);
});

test('a text may begin with a dash, if it cannot be a flag', () => {
  const words = ['- dash', '--name', '-> here', '--keep', '-- x'];
  expect(readFlags('try', table, words)).toMatchObject({
    files: ['- dash', '-- x'],
    name: '-> here',
    keep: true,
  });
  expect(() => readFlags('try', table, ['-dash'])).toThrow(/no flag/);
});

test('a text is empty only where that has a meaning, and if it was written', () => {
  const flags = { prefix: { kind: 'text', help: 'Choose keys', mayBeEmpty: true } } as const;
  expect(readFlags('try', flags, ['--prefix', ''])).toEqual({ prefix: '' });
  expect(readFlags('try', flags, ['--prefix='])).toEqual({ prefix: '' });
  expect(commandLine('try', flags, { prefix: '' }, 'drill')).toBe("drill try --prefix ''");
  expect(() => readFlags('try', flags, ['--prefix'])).toThrow('`--prefix` needs a value');
  expect(() => readFlags('try', table, ['--name', ''])).toThrow('`--name` needs a value');
});

test('formats the command line with the same values, without defaults', () => {
  expect(commandLine('try', table, read(line), 'drill')).toBe(`drill try ${line}`);
  expect(commandLine('try', table, read('--timeout 600s --bail'), 'drill')).toBe('drill try');
});

test.each([
  ['--membrs 3', 'There is no flag `--membrs`: did you mean `--members`? See `drill try --help`.'],
  ['-x', 'There is no flag `-x`. See `drill try --help`.'],
  ['--name', '`--name` needs a value. See `drill try --help`.'],
  ['--keep=no', '`--keep` takes only true or false, but got `--keep=no`.'],
  ['--name a --name b', '`--name` is given 2 times: give one value.'],
  ['--members 10', '`--members 10`: expected a whole number from 1 to 9.'],
  ['--mode fats', '`--mode fats`: expected one of fast, slow; the nearest is `fast`.'],
  ['--timeout 8', '`--timeout 8`: expected a number with `ms`, `s`, `m` or `h`, for example 10s.'],
  [
    '--quota 8GB',
    '`--quota 8GB`: expected bytes, or a number with KiB, MiB or GiB, for example 8GiB.',
  ],
  ['--to 3.6', '`--to 3.6`: expected a full etcd version, for example 3.6.16.'],
])('rejects %s', (words, message) => {
  expect(() => read(words)).toThrow(message);
});

test('names missing and unexpected arguments', () => {
  const one = { file: { kind: 'argument', required: true, help: 'The backup' } } as const;
  expect(() => readFlags('verify', one, [])).toThrow(
    '`drill verify` needs `FILE`. See `drill verify --help`.',
  );
  expect(() => readFlags('verify', one, ['a', 'b'])).toThrow(
    'FILE is given 2 times: give one value.',
  );
  expect(() => readFlags('list', {}, ['a'])).toThrow(
    '`drill list` takes no argument `a`. See `drill list --help`.',
  );
});

test('a value may begin with one dash, as in the commands that drill prints', () => {
  const printed = commandLine('try', table, { name: '-a.yaml', set: ['-b'] }, 'drill');
  expect(readFlags('try', table, printed.split(' ').slice(2))).toMatchObject({
    name: '-a.yaml',
    set: ['-b'],
  });
  expect(() => readFlags('try', table, ['--keep', '-a'])).toThrow(/no flag/);
});

test.each([
  ['--keep', true],
  ['--keep=true', true],
  ['--keep false --keep', true],
  ['--keep false', false],
  ['--keep=false', false],
  ['--no-keep', false],
  ['--keep --no-keep', false],
])('`%s` means %s', (typed, keep) => {
  expect(read(typed).keep).toBe(keep);
});

test('the command of a rehearsal keeps a quota that equals the usual one', () => {
  const values = readFlags('rehearse', rehearseFlags, ['a.db', '--quota', '2GiB']);
  expect(commandLine('rehearse', rehearseFlags, values, 'drill')).toContain('--quota 2GiB');
});

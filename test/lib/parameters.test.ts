import { describe, expect, test } from 'vitest';
import {
  choice,
  duration,
  flag,
  integer,
  readOptions,
  readParameters,
  version,
} from '../../src/lib/parameters.ts';

const table = {
  target: choice(['leader', 'follower', 'minority'], 'leader', 'who'),
  hold: duration('10s', 'how long'),
  rounds: integer({ min: 1, max: 5 }, 2, 'how often'),
  strict: flag(false, 'how hard'),
  to: version('3.7.3', 'where to'),
};
const read = (...settings: string[]) => readParameters('partition', table, settings);

test('uses defaults without settings, with durations in milliseconds', () => {
  expect(read()).toEqual({ target: 'leader', hold: 10_000, rounds: 2, strict: false, to: '3.7.3' });
});

test('parses each setting by its kind', () => {
  expect(read('target=minority', 'hold=1.5m', 'rounds=5', 'strict=true', 'to=3.6.16')).toEqual({
    target: 'minority',
    hold: 90_000,
    rounds: 5,
    strict: true,
    to: '3.6.16',
  });
});

test('a value may contain an equals sign', () => {
  expect(() => read('target=leader=m1')).toThrow(
    '`--set target=leader=m1`: expected one of leader, follower, minority; the nearest is `leader`.',
  );
});

describe('rejects', () => {
  test.each([
    [
      'traget=leader',
      'partition has no parameter `traget`: did you mean `target`? Available: target, hold, rounds, strict, to.',
    ],
    [
      'constructor=x',
      'partition has no parameter `constructor`. Available: target, hold, rounds, strict, to.',
    ],
    ['hold', '`--set hold` has no value. Use `--set hold=…`.'],
    [
      'target=folower',
      '`--set target=folower`: expected one of leader, follower, minority; the nearest is `follower`.',
    ],
    ['target=all', '`--set target=all`: expected one of leader, follower, minority.'],
    ['hold=10', '`--set hold=10`: expected a number with `ms`, `s`, `m` or `h`, for example 10s.'],
    ['rounds=0', '`--set rounds=0`: expected a whole number from 1 to 5.'],
    ['rounds=6', '`--set rounds=6`: expected a whole number from 1 to 5.'],
    ['rounds=2.5', '`--set rounds=2.5`: expected a whole number from 1 to 5.'],
    ['rounds=', '`--set rounds=`: expected a whole number from 1 to 5.'],
    ['rounds=0x2', '`--set rounds=0x2`: expected a whole number from 1 to 5.'],
    ['to=3.6', '`--set to=3.6`: expected a full etcd version, for example 3.6.16.'],
    [
      'to=3.6.12345678901234567',
      '`--set to=3.6.12345678901234567`: expected a full etcd version, for example 3.6.16.',
    ],
    ['to=3.06.1', '`--set to=3.06.1`: expected a full etcd version, for example 3.6.16.'],
    ['strict=yes', '`--set strict=yes`: expected true or false.'],
  ])('%s', (setting, message) => {
    expect(() => read(setting)).toThrow(expect.objectContaining({ name: 'DrillError', message }));
  });

  test('a parameter that is given twice', () => {
    expect(() => read('rounds=1', 'rounds=2')).toThrow(
      '`--set rounds` is given twice. Use it once.',
    );
  });

  test('any setting of a drill without parameters', () => {
    expect(() => readParameters('smoke', {}, ['hold=1s'])).toThrow(
      'smoke has no parameters: remove `hold`.',
    );
  });
});

test('rejects a misspelt option of a function', () => {
  const options: object = { rouds: 2 };
  expect(() => readOptions('smoke', table, options)).toThrow(
    'smoke has no parameter `rouds`: did you mean `rounds`?',
  );
});

import { describe, expect, test } from 'vitest';
import { operationsAround, partsOf, rangesOf, syntaxError } from '../../src/alerts/promql.ts';

const expressions = (expr: string, kind: string): string[] =>
  partsOf(expr)
    .filter((part) => part.kind === kind)
    .map((part) => part.expr);

describe('the parts of an expression', () => {
  test('each operand of `and` and `or` is a condition in its place', () => {
    expect(expressions('max((a > 1) or sum(b)) > 0', 'condition')).toEqual([
      'max(((a > 1))) > 0',
      'max((sum(b))) > 0',
    ]);
  });

  test.each(['a or b or c', 'a or (b or c)', 'absent(x) or a or b or c'])(
    '%s has three conditions',
    (expr) => {
      expect(expressions(expr, 'condition')).toEqual(['(a)', '(b)', '(c)']);
    },
  );

  test('a replacement for missing series is no condition', () => {
    for (const zero of ['0 * b', '(b * 0)'])
      expect(expressions(`a or ${zero}`, 'condition')).toEqual(['(a)']);
    expect(expressions('(a or 0 * absent(a)) > 0', 'condition')).toEqual(['((a)) > 0']);
  });

  test('both sides of a comparison, but not of one with `bool`', () => {
    expect(expressions('sum(up == bool 0) / 2 > 3', 'value')).toEqual(['sum(up == bool 0) / 2']);
    expect(expressions('a > b * 2 # more', 'limit')).toEqual(['b * 2']);
  });

  test('metrics with and without their labels', () => {
    expect(expressions('up{job="x"} == 0', 'metric')).toEqual(['up']);
    expect(expressions('up{job="x"} == 0', 'selector')).toEqual(['up{job="x"}']);
  });
});

test('the operations around metrics, and their ranges', () => {
  const expr = 'increase(x{a="b"}[1h]) > 3 and max_over_time(y[15m:1m]) > 1';
  expect(operationsAround(expr)).toEqual([
    { selector: 'x{a="b"}', operations: ['increase', '>', 'and'] },
    { selector: 'y', operations: ['max_over_time', '>', 'and'] },
  ]);
  expect(rangesOf(expr)).toEqual(['1h', '15m']);
});

test('names the place of a mistake', () => {
  expect(syntaxError('rate(x[5m]) > 1')).toBeUndefined();
  expect(syntaxError('rate(x[5m] > 1')).toContain('near `');
});

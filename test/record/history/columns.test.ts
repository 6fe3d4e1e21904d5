import { expect, test } from 'vitest';
import { ColumnReader, ColumnWriter } from '../../../src/record/history/columns.ts';

test('keeps integers whose difference is not a safe one', () => {
  const most = Number.MAX_SAFE_INTEGER;
  const values = [-2, most, -2, 7, -most, most, -most, 2, -1, most, 0];
  const writer = new ColumnWriter(1);
  for (const value of values) writer.int(0, value);
  const reader = new ColumnReader(1, writer.take());
  expect(values.map(() => reader.int(0))).toEqual(values);
});

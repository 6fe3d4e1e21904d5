import { expect, test } from 'vitest';
import { recurringText } from '../../../src/backup/snapshot/recurring-text.ts';

test('decodes like `toString`, whatever it has decoded before', () => {
  // So many share slots, and the invalid byte 0xe9 has the number of the character é.
  const pairs = Array.from({ length: 1 << 16 }, (_, pair) => Buffer.of(pair >> 8, pair & 0xff));
  const wrong = [...pairs, Buffer.of(0xe9), Buffer.of(), ...pairs].filter((text) => {
    const bytes = Buffer.concat([Buffer.from('/'), text, Buffer.from('/')]);
    return recurringText({ bytes, start: 1, end: 1 + text.length }) !== text.toString();
  });
  expect(wrong).toEqual([]);
});

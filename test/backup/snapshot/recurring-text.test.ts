import { expect, test } from 'vitest';
import { recurringText } from '../../../src/backup/snapshot/recurring-text.ts';
import { spanAt, spanOf } from '../../../src/lib/span.ts';

test('decodes like `toString`, whatever it has decoded before', () => {
  // Many of them share a slot, and some are not valid UTF-8.
  const pairs = Array.from({ length: 1 << 16 }, (_, pair) => Buffer.of(pair >> 8, pair & 0xff));
  const wrong = [...pairs, Buffer.of(), ...pairs].filter((text) => {
    const bytes = Buffer.concat([Buffer.from('/'), text, Buffer.from('/')]);
    return recurringText(spanAt(spanOf(bytes), 1, 1 + text.length)) !== text.toString();
  });
  expect(wrong).toEqual([]);
});

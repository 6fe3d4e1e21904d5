import { expect, test } from 'vitest';
import { downgradeIn } from '../../../src/backup/snapshot/cluster-state.ts';

const read = (text: string) => downgradeIn('a.db', Buffer.from(text));

test('reads the version of a downgrade only if it is enabled', () => {
  expect(read('{"target-version":"3.6.0","enabled":true}')).toBe('3.6.0');
  expect(read('{"target-version":"","enabled":false}')).toBeUndefined();
});

test.for(['{"target-version":"","enabled":falsd}', '{"target-version":"3/6.0","enabled":true}'])(
  'rejects %s',
  (text) => expect(() => read(text)).toThrow('its downgrade is unreadable'),
);

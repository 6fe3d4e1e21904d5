import { expect, test } from 'vitest';
import { pathOf } from '../../../src/etcd/releases/upgrade-path.ts';

test.each([
  ['3.5.35', '3.6.16', ['3.5.35', '3.6.16']],
  ['3.6.15', '3.6.16', ['3.6.15', '3.6.16']],
  ['3.3.25', '3.7.3', ['3.3.25', '3.4.23', '3.5.35', '3.6.16', '3.7.3']],
  ['3.5.16', '3.6.16', ['3.5.16', '3.5.35', '3.6.16']],
  ['3.5.16', '3.5.26', ['3.5.16', '3.5.26']],
  ['3.6.10', '3.7.3', ['3.6.10', '3.6.16', '3.7.3']],
  ['3.6.11', '3.7.3', ['3.6.11', '3.7.3']],
  ['3.7.3', '3.5.35', ['3.7.3', '3.6.16', '3.5.35']],
])('the safe path from %s to %s', (from, to, path) => {
  expect(pathOf(from, to, 'safe')).toEqual(path);
});

test('the straight path has no intermediate versions', () => {
  expect(pathOf('3.5.16', '3.7.3', 'straight')).toEqual(['3.5.16', '3.7.3']);
});

import { expect, test } from 'vitest';
import { confirmedV2Keys } from '../../../src/etcd/upgrade/rules/v2-data.ts';

test.each([
  ['some', '3.6.16', 'some'],
  ['unknown', '3.6.16', 'none'],
  ['some', '3.4.45', 'none'],
] as const)('with `--v2store-checked`, %s keys before %s count as %s', (seen, to, counted) => {
  expect(confirmedV2Keys(seen, to)).toBe(counted);
});

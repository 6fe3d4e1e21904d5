import { expect, test } from 'vitest';
import { down, firing, minute, silentTests, tested, worst } from '../fixtures/alert-tests.ts';

const size = 'etcd_mvcc_db_total_size_in_bytes';
const share = `${size} / etcd_server_quota_backend_bytes > 0.8`;

test.for([
  [share, ['full', 'one-full'], 'right', /its end$/],
  [share, ['third', 'one-third', 'full', 'one-full'], 'right', /its end$/],
  [share, ['full'], 'right', /a single full member needs another rule$/],
  [share, ['earlier'], 'right', /almost full needs another rule$/],
  [share, [], 'open', /silent up to 99.5%/],
  [share, ['quarter', 'third', 'one-third', 'full', 'one-full'], 'open', /at a quarter/],
  [share, ['third', 'full', 'one-full'], 'open', /their sum/],
  [`${size} > 1e8`, ['quarter', 'third', 'one-third', 'full', 'one-full'], 'right', /its end$/],
] as const)('%s that fires at %j is %s', ([expr, fillings, state, text]) => {
  const rule = { ...down, expr };
  const fired = tested('space-full', rule, [firing(2 * minute, 12 * minute)], { fillings });
  const found = worst(rule, fired, tested('space-unused', rule, []), ...silentTests(rule));
  expect(found).toMatchObject({ state, text: expect.stringMatching(text) });
});

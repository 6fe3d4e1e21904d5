import { expect, test } from 'vitest';
import { withFlags } from '../../src/etcd/settings.ts';
import { compactsLater } from '../../src/training/exercises/writes-refused.ts';

const settingsOf = (flags: object) =>
  withFlags(Object.entries(flags).map(([name, value]) => `--${name}=${value}`));

test.for([
  ['revision', '1000', true],
  ['revision', '100000', true],
  ['revision', '1000000000', false],
  ['revision', '1h', false],
  ['periodic', '1', true],
  ['periodic', '5000m', true],
  ['periodic', '168h', true],
  ['periodic', '0', false],
  ['periodic', '8760h', false],
  ['periodic', '8760', false],
  ['periodic', '525600m', false],
] as const)('the mode %s with a retention of %s compacts in time: %s', ([mode, kept, isInTime]) => {
  const flags = { 'auto-compaction-mode': mode, 'auto-compaction-retention': kept };
  expect(compactsLater(settingsOf(flags))).toBe(isInTime);
});

test('without a quota, there is room for the revisions that are kept', () => {
  const flags = {
    'auto-compaction-mode': 'revision',
    'auto-compaction-retention': '100',
    'quota-backend-bytes': '-1',
  };
  expect(compactsLater(settingsOf(flags))).toBe(true);
});

import { expect, test } from 'vitest';
import { figureKinds, figuresOf } from '../../../src/report/matrix/figures.ts';
import { resultOf, verdictOf } from '../../fixtures/results.ts';

test.each([
  [5, 'etcdserver: requested lease not found', 100],
  [3, 'etcdserver: too many operations in txn request', 90],
  [7, 'etcdserver: permission denied', 90],
])('if every tenth request fails with %i, "%s", %i in 100 are served', (code, message, served) => {
  const { json } = resultOf('');
  const where = { members: ['m1'], firstMs: 0, lastMs: 0 };
  const operations = {
    ...json.operations,
    total: { ok: 90, unknown: 0, failed: 10 },
    errors: [{ status: 'failed' as const, code, message, count: 10, ...where }],
  };
  const kind = figureKinds.find(({ label }) => label === 'Requests served');
  expect(kind?.of({ ...json, operations })).toBe(served);
});

test('a request that tests a permission is served if it is denied', () => {
  const verdicts = [{ ...verdictOf('access', 'held'), counts: { refused: 8 } }];
  const { json } = resultOf('', { verdicts });
  const denied = { code: 7, message: 'etcdserver: permission denied', count: 10 };
  const operations = {
    ...json.operations,
    total: { ok: 90, unknown: 0, failed: 10 },
    errors: [{ status: 'failed' as const, ...denied, members: ['m1'], firstMs: 0, lastMs: 0 }],
  };
  expect(figuresOf({ ...json, operations })['served']).toBe(98);
});

test.each([
  ['held', 1300],
  ['violated', undefined],
] as const)('a write gap within the limit of a check that is %s counts as %s', (status, value) => {
  const rto = { name: 'rto.cluster', label: 'RTO', value: 1300, unit: 'ms', bound: 5000 } as const;
  const verdicts = [{ ...verdictOf('recovers-within', status), measurements: [rto] }];
  expect(figuresOf(resultOf('', { verdicts }).json)['write-gap']).toBe(value);
});

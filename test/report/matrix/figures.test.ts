import { expect, test } from 'vitest';
import { measurement } from '../../../src/assertions/assertion.ts';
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
  ['held', [100, 300], 1000, 200],
  ['violated', [100, 300], 1000, undefined],
  ['violated', [100, 1300], 1000, 700],
  ['violated', [100, 300], undefined, 200],
] as const)(
  'a check is %s with write gaps of %j and the limit %s: %s',
  (status, gaps, bound, mean) => {
    const measurements = gaps.map((value, index) =>
      measurement(`write-gap.${index}`, 'Gap', value, 'ms', bound),
    );
    const verdicts = [{ ...verdictOf('write-gap-within', status), measurements }];
    expect(figuresOf(resultOf('', { verdicts }).json)['write-gap']).toBe(mean);
  },
);

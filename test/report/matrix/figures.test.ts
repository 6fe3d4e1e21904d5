import { expect, test } from 'vitest';
import { figureKinds } from '../../../src/report/matrix/figures.ts';
import { resultOf } from '../../fixtures/results.ts';

test.each([
  [5, 'etcdserver: requested lease not found', 100],
  [3, 'etcdserver: too many operations in txn request', 90],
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

import { expect, test } from 'vitest';
import { exitCode } from '../../src/lib/errors.ts';
import { neverRefused } from '../../src/scenarios/nospace.ts';

test('etcd need not reject a put while compactions keep it within its quota', () => {
  expect(neverRefused(512, 256, 256).code).toBe(exitCode.inconclusive);
  expect(neverRefused(512, 257, 256).code).toBe(exitCode.violated);
});

import { expect, test } from 'vitest';
import { withControl } from '../../src/record/control.ts';
import type { Verdict } from '../../src/record/verdict.ts';
import { end } from '../../src/run/outcome.ts';
import powerLoss from '../../src/scenarios/power-loss.ts';

test('the control fails as expected if lost writes also break watches and leases', () => {
  const { violates = [], alongside = [] } = powerLoss.definition.control ?? {};
  const mustFail = { violates: [...violates], alongside: [...alongside] };
  const verdicts = ['durable', 'watch.atomic', 'watch.prevkv', 'lease.revoke-complete'].map(
    (assertion) => ({ assertion, status: 'violated' }) as Verdict,
  );
  const { outcome } = withControl(end('violated'), verdicts, { control: 'no fsync', mustFail });
  expect(outcome).toBe('violated');
});

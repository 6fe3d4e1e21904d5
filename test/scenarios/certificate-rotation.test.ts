import { expect, test } from 'vitest';
import { settled } from '../../src/run/cells.ts';
import rotation from '../../src/scenarios/certificate-rotation.ts';

test.for([
  ['replace', true],
  ['keep', false],
] as const)('with authority=%s, restarts are checked: %s', ([authority, isChecked]) => {
  const parameters = { authority, overlap: 'yes', rest: 0 };
  const checks = settled(rotation.definition.assertions, { parameters });
  expect(checks.some(({ options }) => options?.['during'] === 'change-version')).toBe(isChecked);
});

import { expect, test } from 'vitest';
import { canRun } from '../../src/cli/doctor.ts';
import { type KernelFeature, kernelFeatures } from '../../src/cli/doctor/kernel-features.ts';

const ok = { state: 'ok', subject: 'cgroups', detail: '' } as const;
const unchecked = { ...ok, state: 'attention', remedy: '', isUnchecked: true } as const;
const missing = { ...ok, state: 'missing', remedy: '', affects: '', blocks: true } as const;

test('does not claim what was not checked', () => {
  expect(canRun([ok, { ...ok, state: 'attention', remedy: '' }])).toBe(true);
  expect(canRun([ok, unchecked])).toBeNull();
  expect(canRun([missing, unchecked])).toBe(false);
});

test('`drill run partition` needs a kernel that can reset connections', () => {
  const reset: KernelFeature = kernelFeatures[1];
  expect([reset.subject, reset.blocks]).toEqual(['connection reset', true]);
});

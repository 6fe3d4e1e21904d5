import { expect, test, vi } from 'vitest';
import { canRun } from '../../src/doctor/doctor-line.ts';
import { hostFindings, loadFinding } from '../../src/doctor/examine.ts';
import { type KernelFeature, kernelFeatures } from '../../src/doctor/kernel-features.ts';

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

test.for([
  ['0.52 0.40 0.31 1/212 9', 'ok', '0.52 in the last minute, on 2 processors'],
  ['42.97 19.01 11.77 40/900 9', 'attention', '42.97 in the last minute, on 2 processors'],
  ['500 server error', 'attention', 'not checked: 500 server error'],
] as const)('the load %s is %s', ([loadavg, state, detail]) => {
  expect(loadFinding(loadavg, 2)).toMatchObject({ state, detail });
});

test('a probe that takes too long does not show that anything is missing', async () => {
  using _late = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(AbortSignal.abort());
  const container = {
    start: async ({ abortSignal }: { abortSignal: AbortSignal }) => abortSignal.throwIfAborted(),
    remove: async () => {},
  };
  const engine = { docker: { createContainer: async () => container } } as never;
  const lines = await hostFindings(engine, 'toolbox');
  expect(lines.filter(({ detail }) => !detail.startsWith('not checked'))).toEqual([]);
  expect(canRun(lines)).toBeNull();
});

test('an engine that runs no container is not said to lack features', async () => {
  const docker = { createContainer: () => Promise.reject(new Error('runc is missing')) };
  expect(await hostFindings({ docker } as never, 'toolbox')).toMatchObject([
    { subject: 'containers', detail: expect.stringContaining('runc is missing'), blocks: true },
  ]);
});

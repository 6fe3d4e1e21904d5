import { expect, test } from 'vitest';
import { repeatedly } from '../../../src/faults/network/flapping.ts';

test('refuses a cycle without its times in milliseconds', () => {
  const [fault, duty] = [{}, { on: '3s', off: '1s' }] as unknown as Parameters<typeof repeatedly>;
  expect(() => repeatedly(fault, duty)).toThrow('`onMs` of `repeatedly` is missing');
});

test.each([true, undefined])('loads the host if its fault does: %s', (loadsHost) => {
  const fault = { loadsHost } as Parameters<typeof repeatedly>[0];
  expect(repeatedly(fault, { onMs: 1000, offMs: 1000 }).loadsHost).toBe(loadsHost);
});

test.each([
  [{ down: ['m1'] }, true],
  [{ atTimes: { down: ['m1'] } }, undefined],
])('has a certain effect in each cycle only if its fault has: %j', (reach, flaps) => {
  const fault = reach as unknown as Parameters<typeof repeatedly>[0];
  expect(repeatedly(fault, { onMs: 1000, offMs: 1000 }).flaps).toBe(flaps);
});

test('notices in the middle of a phase that its fault is gone', async () => {
  const nothing = async () => [];
  const phases = { inject: nothing, verify: nothing, heal: nothing, verifyHealed: nothing };
  const verifyActive = () => Promise.reject(new Error('the quota is gone'));
  const prepare = async () => ({ ...phases, verifyActive, undoScripts: new Map() });
  const fault = { prepare } as unknown as Parameters<typeof repeatedly>[0];
  const prepared = await repeatedly(fault, { onMs: 600_000, offMs: 1000 }).prepare('f1');
  await prepared.inject();
  await expect(prepared.verify()).rejects.toThrow('the quota is gone');
  await prepared.heal();
});

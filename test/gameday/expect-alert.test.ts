import { expect, test } from 'vitest';
import type { StageEnd } from '../../src/gameday/judge-stage.ts';
import type { Blindness, Reading } from '../../src/gameday/reading.ts';
import { broken, holds, lost, pending, prometheus, virtualDay } from '../fixtures/virtual-day.ts';

const readings: Record<string, Reading> = { '.': holds, p: pending, F: broken, '?': lost };

/** A stage of 10 s with a fault at 2 s, after which the alert may take 4 s. `seconds` has a reading for each second. */
async function stageWith(seconds: string, end: Partial<StageEnd> = {}, code?: Blindness['code']) {
  const { stages } = await virtualDay({
    stages: [{ fault: 'stop', expectAlert: { prometheus, name: 'Down', within: '4s' } }],
    alertSays: (t) => readings[seconds[Math.floor(t / 1000)] ?? '.'] ?? holds,
    blindness: ({ alert }) => (alert === 'Down' ? code : undefined),
    end: () => ({ injectedMs: 2000, ...end }),
  });
  return stages[0];
}

test.for([
  ['...pF', 'passed', 'alert-in-time', 'The alert Down fired after 2 s.'],
  ['.......F', 'failed', 'alert-late', 'The alert Down fired after 5 s (limit 4 s).'],
  ['...ppppppppp', 'failed', 'alert-silent', 'The alert Down did not fire.'],
  ['.ppF', 'inconclusive', 'alert-early', 'The alert Down was pending or firing before the fault.'],
  ['...??', 'inconclusive', 'alert-unknown', 'Whether Down fires in time is unknown: lost.'],
] as const)('an alert with the seconds %s is %s', async ([seconds, state, code, result]) => {
  expect(await stageWith(seconds)).toMatchObject({ state, findings: [code], result });
});

test.for<[string, string, Partial<StageEnd>, string]>([
  ['fires at the limit', '......F', {}, 'alert-in-time'],
  ['was pending, but cleared before the fault', 'p...F', {}, 'alert-in-time'],
  ['fires after a time without answers', '...??F', {}, 'alert-in-time'],
  ['fires from the start', 'F', {}, 'alert-early'],
  ['fires at the first answer', '????F', {}, 'alert-early'],
  ['fires before the fault', '.F', {}, 'alert-early'],
  ['is silent, with one lost answer', '...?', {}, 'alert-silent'],
  ['is silent under a fault as long as the limit', '', { faultMs: 4000 }, 'alert-silent'],
  ['is silent under a shorter fault', '', { faultMs: 3999 }, 'alert-unknown'],
  ['is silent in a stage that ends too early', '', { injectedMs: 7000 }, 'alert-unknown'],
  ['is late by less than the member took to stop', '.......F', { onsetMs: 2000 }, 'alert-unknown'],
  ['is late, but in time for a later fault', '........F', { causesMs: [6000] }, 'alert-unknown'],
  ['is late for a later fault, too', '.........F', { causesMs: [3000] }, 'alert-late'],
  ['is silent under a fault without effect', '', { state: 'inconclusive' }, 'alert-unknown'],
])('an alert that %s', async ([, seconds, end, code]) => {
  expect((await stageWith(seconds, end))?.findings).toEqual([code]);
});

test.for([
  ['....F', 'restart', 'inconclusive'],
  ['....F', 'gap', 'inconclusive'],
  ['....F', 'no-rule', 'passed'],
  ['', 'no-rule', 'inconclusive'],
  ['', 'gap', 'inconclusive'],
  ['', 'target-down', 'failed'],
] as const)('an alert with the seconds "%s" during %s is %s', async ([seconds, code, state]) => {
  expect((await stageWith(seconds, {}, code))?.state).toBe(state);
});

test('an alert that fires in time does not make up for a drill that failed', async () => {
  expect((await stageWith('....F', { state: 'failed' }))?.state).toBe('failed');
});

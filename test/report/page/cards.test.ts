import { expect, test } from 'vitest';
import { conclude } from '../../../src/assertions/assertion.ts';
import { rehearsalAssertions } from '../../../src/assertions/rehearsal-checks.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import { reportModel } from '../../../src/report/model.ts';
import { faultsSection } from '../../../src/report/page/sections/faults.ts';
import { proofsSection } from '../../../src/report/page/sections/proofs.ts';
import { recoveriesSection } from '../../../src/report/page/sections/recoveries.ts';
import { runWith } from '../../fixtures/rehearsal.ts';
import { faultEvents, load, memberState, put, runOf } from '../../fixtures/run-builder.ts';

const modelOf = (events: readonly JournalEvent[]) =>
  reportModel(runOf({ events, operations: [put('k', 2, { at: 100 })] }));

test.each([
  ['10 s, from 10.000 s to 20.000 s', faultEvents()],
  [
    '(9 s of it with its members down or removed)',
    [...faultEvents(), memberState('m1', 'removed', 11_000)],
  ],
  ['not fully injected', faultEvents().slice(0, 1)],
  [
    '</span> at 10.000 s',
    faultEvents().map((event) =>
      event.type === 'fault.injecting' ? { ...event, momentary: true as const } : event,
    ),
  ],
])('the card of a fault says "%s"', (said, events) => {
  expect(String(faultsSection(modelOf(events)))).toContain(said);
});

const recovery = (step: string, t: number, outcome: 'done' | 'failed'): JournalEvent[] => [
  { type: 'step.started', t, step, role: { kind: 'recovery', sinceMs: t } },
  { type: 'step.ended', t: t + 3000, step, outcome },
];

test('a recovery that no client saw is not called full service', () => {
  const idle = { type: 'observation', name: 'idle', t: 20_000, data: { beganMs: 9000 } } as const;
  const events = [...load({ endMs: 30_000 }), ...recovery('Restore', 10_000, 'done'), idle];
  expect(String(recoveriesSection(modelOf(events)))).toContain('ended without a write');
});

test('the headline names the recovery that succeeded if another one failed', () => {
  const events = [...recovery('First', 10_000, 'done'), ...recovery('Second', 20_000, 'failed')];
  expect(modelOf(events).headline).toContain('was back after 3 s with “First”');
});

test('a rehearsal whose write failed has no full service and no RTO', () => {
  const rtoOf = (run: ReturnType<typeof runWith>) =>
    rehearsalAssertions
      .flatMap((make) => make().judge(run).measurements)
      .find(({ name }) => name === 'rto.full-service')?.value;
  const refused = runWith({ write: { kind: 'unknown', reason: 'permission denied' } });
  expect([runWith({}), refused].map(rtoOf)).toEqual([5000, undefined]);
  expect(reportModel(refused).headline).not.toContain('ull service');
});

test('a failure is headed by its own verdict, if one check is used twice', () => {
  const check = { name: 'gap', title: 'Writes continue' };
  const verdicts = [
    { held: 'All is well' },
    { violations: ['No write'], consequence: 'Writes stopped' },
  ].map((found): JournalEvent => ({ type: 'verdict', t: 1000, verdict: conclude(check, found) }));
  expect(String(proofsSection(modelOf(verdicts)))).toMatch(/<h3 class="broken">Writes stopped/);
});

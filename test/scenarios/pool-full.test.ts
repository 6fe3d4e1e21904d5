import { expect, test } from 'vitest';
import { withControl } from '../../src/record/control.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { settled } from '../../src/run/cells.ts';
import { end } from '../../src/run/outcome.ts';
import poolFull from '../../src/scenarios/pool-full.ts';
import { load, runOf } from '../fixtures/run-builder.ts';

test('the control fails as expected if a member crashes after its reboot', () => {
  const { control, assertions } = poolFull.definition;
  const step = 'Reboot the host of m1';
  const detail = 'exit code 2: panic: tocommit(437) is out of range [lastIndex(148)]';
  const events: JournalEvent[] = [
    { type: 'step.started', t: 20_000, step },
    { type: 'member.state', t: 21_000, member: 'm1', state: 'exited', detail },
    { type: 'step.ended', t: 51_000, step, outcome: 'failed', exitCode: 1 },
    ...load({ endMs: 52_000 }),
  ];
  const run = runOf({ events });
  const verdicts = settled(assertions, { parameters: {} }).map(({ judge }) => judge(run));
  const { violates = [], alongside = [] } = control ?? {};
  const mustFail = { violates: [...violates], alongside: [...alongside] };
  const ended = end('violated', ['m1 is unhealthy: etcd exited']);
  expect(withControl(ended, verdicts, { control: 'at once', mustFail }).outcome).toBe('violated');
});

import { expect, test } from 'vitest';
import { conclude } from '../../../src/assertions/assertion.ts';
import { excuse } from '../../../src/assertions/time/excuses.ts';
import { tooLate } from '../../../src/assertions/time/late.ts';
import { electionBound } from '../../../src/assertions/time/timeouts.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import { elected, faultEvents, runOf } from '../../fixtures/run-builder.ts';

const timeouts = { electionMs: 1000, heartbeatMs: 100 };

function bound(etcd: string, spec: object = timeouts) {
  const run = runOf({ events: [] });
  const events = run.events.map((event): JournalEvent =>
    event.type === 'run.started'
      ? { ...event, spec: { ...spec }, versions: { ...event.versions, etcd } }
      : event,
  );
  return electionBound({ ...run, events });
}

test('allows two election rounds with pre-vote', () => {
  expect(bound('3.7.3')).toBe(4200);
  expect(bound('3.5.16')).toBe(4200);
  expect(bound('3.4.23', { ...timeouts, preVote: true })).toBe(4200);
});

test('allows four election rounds without pre-vote: old version, mixed cluster or disabled', () => {
  expect(bound('3.4.23')).toBe(8200);
  expect(bound('3.3.25')).toBe(8200);
  expect(bound('3.5.16, 3.4.23')).toBe(8200);
  expect(bound('3.7.3', { ...timeouts, preVote: false })).toBe(8200);
});

test('has no limit if the timeouts of the run are unknown', () => {
  expect(bound('3.7.3', {})).toBeUndefined();
});

test.for([
  [true, 12_000, 'inconclusive'],
  [true, 25_000, 'violated'],
  [false, 12_000, 'violated'],
] as const)(
  'with assumed timeouts (%s), an election at %i makes a delay %s',
  ([isAssumed, t, status]) => {
    const late = tooLate('Late', { startMs: 10_000, endMs: 21_000 }, 10_000);
    const verdict = conclude({ name: 'x', title: 'X' }, { violations: [late] });
    const run = runOf({ events: [elected('m2', 3, t)], spec: isAssumed ? { assumed: [] } : {} });
    expect(excuse(run, verdict).status).toBe(status);
    const struck = runOf({ events: faultEvents(), spec: { assumed: [] } });
    expect(excuse(struck, verdict).status).toBe('inconclusive');
  },
);

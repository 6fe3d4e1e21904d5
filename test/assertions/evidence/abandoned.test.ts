import { expect, test } from 'vitest';
import { conclude } from '../../../src/assertions/assertion.ts';
import { excuseAbandoned } from '../../../src/assertions/evidence/abandoned.ts';
import { leaderlessSpans } from '../../../src/assertions/evidence/leaderless.ts';
import { tooLate } from '../../../src/assertions/evidence/stalls.ts';
import { exitCode } from '../../../src/lib/errors.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import type { Violation } from '../../../src/record/verdict.ts';
import {
  faultEvents,
  leaderSeen,
  load,
  memberState,
  onlyLinks,
  runOf,
  three,
  view,
} from '../../fixtures/run-builder.ts';

const down = [memberState('m2', 'killed', 10_000), memberState('m3', 'killed', 10_000)];
const split = faultEvents({ cut: onlyLinks([]), healingMs: 31_000 });
const back = [memberState('m2', 'starting', 10_500)];
const brokenOff = (code: number): JournalEvent => ({
  type: 'observation',
  t: 11_000,
  name: 'broken-off',
  data: { exitCode: code },
});
const abandoned = brokenOff(exitCode.inconclusive);
const waitFrom = (sinceMs: number) =>
  tooLate('late', { sinceMs, tookMs: 30_000 - sinceMs, limitMs: 4000 });

test.each<[string, JournalEvent[], Violation, string]>([
  ['a majority that stays down', [...down, abandoned], waitFrom(10_000), 'inconclusive'],
  ['a cut that leaves no majority', [...split, abandoned], waitFrom(10_000), 'inconclusive'],
  ['a wait that was too long before', [...down, abandoned], waitFrom(5000), 'violated'],
  ['a majority that came back', [...down, ...back, abandoned], waitFrom(10_000), 'violated'],
  ['a scenario that ended', down, waitFrom(10_000), 'violated'],
  [
    'a step that etcd failed',
    [...down, brokenOff(exitCode.violated)],
    waitFrom(10_000),
    'violated',
  ],
  ['a lost write', [...down, abandoned], { message: 'lost' }, 'violated'],
])('after %s', (_, events, violation, status) => {
  const run = runOf({ events: [...load({ endMs: 30_000 }), ...events] });
  const verdict = conclude({ name: 'check', title: 'Check' }, { violations: [violation] });
  expect(excuseAbandoned(run, verdict).status).toBe(status);
});

test.each([
  [down, 0],
  [[], 1],
])('a time without a leader after the load counts only with a majority up', (stops, spans) => {
  const led = [...three.map((name) => view(name, 'm1', 2, 100)), leaderSeen('m1', 2, 100)];
  const lost = [...three.map((name) => view(name, null, 2, 11_000)), leaderSeen(null, 2, 11_000)];
  const last: JournalEvent = { type: 'observation', t: 40_000, name: 'end', data: {} };
  const events = [...led, ...load({ endMs: 12_000 }), ...stops, ...lost, last];
  const { proven, unknown } = leaderlessSpans(runOf({ events }), [], 4000);
  expect([...proven, ...unknown]).toHaveLength(spans);
});

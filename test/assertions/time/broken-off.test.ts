import { expect, test } from 'vitest';
import { conclude } from '../../../src/assertions/assertion.ts';
import { excuse } from '../../../src/assertions/time/excuses.ts';
import { tooLate } from '../../../src/assertions/time/late.ts';
import { exitCode } from '../../../src/lib/errors.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import type { Violation } from '../../../src/record/verdict.ts';
import { faultEvents, load, memberState, onlyLinks, runOf } from '../../fixtures/run-builder.ts';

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
const waitFrom = (sinceMs: number) => tooLate('late', { startMs: sinceMs, endMs: 30_000 }, 4000);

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
  expect(excuse(run, verdict).status).toBe(status);
});

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { probesOf } from '../../src/facts/probes.ts';
import type { Span } from '../../src/facts/span.ts';
import { startDayProbes } from '../../src/gameday/day-probes.ts';
import { type Expected, judgeProbe } from '../../src/gameday/judge-probe.ts';
import { readPlan } from '../../src/gameday/read-plan.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  attempts,
  downBetween,
  observation,
  probedRun,
  upBetween,
} from '../fixtures/probed-run.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());

describe('a condition on a probe', () => {
  const read = (
    events: JournalEvent[],
    fromMs: number,
    more: Partial<Expected> = {},
    stalls: Span[] = [],
  ) => {
    const [log] = probesOf(probedRun(events));
    const expected = { maxGapMs: 3000, atMostOne: false, timeoutMs: 1000, ...more };
    return log && judgeProbe(log, expected, fromMs, stalls);
  };
  const outage = attempts('a', downBetween(2000, 20_000));

  test('counts an outage in full, until it is over', () => {
    expect(read(outage, 19_000)).toMatchObject({
      state: 'broken',
      value: 'down for 18 s',
      over: { fromMs: 5000, toMs: 20_010 },
    });
    expect(read(outage, 21_000)).toEqual({ state: 'holds', value: 'up' });
  });

  test('has no data if a stall explains the outage', () => {
    expect(read(outage, 19_000, {}, [{ startMs: 3000, endMs: 19_000 }])?.state).toBe('no data');
  });

  test('breaks with two holders', () => {
    const events = [
      ...attempts('a', upBetween(0, 18_000)),
      ...attempts('b', downBetween(0, 12_000)),
    ];
    expect(read(events, 17_000, { atMostOne: true })?.value).toBe('on a and b at once');
    expect(read(events, 25_000, { atMostOne: true })?.state).toBe('holds');
  });

  test('breaks with a lost write', () => {
    const readBack = observation('probe-read-back', 9100, {
      probe: 'db',
      startMs: 9000,
      missing: [200],
    });
    expect(read([...attempts('a', (wrote) => ({ wrote })), readBack], 29_000)?.value).toBe(
      '1 acknowledged write lost',
    );
  });

  test('breaks with a silent watch', () => {
    const writes = Array.from({ length: 150 }, (_, index) =>
      observation('probe-key', 200 * index, { probe: 'db', value: index }),
    );
    const events = [...writes, ...attempts('a', () => ({ showed: 1 }))];
    expect(read(events, 29_000, { shows: { key: 'k', withinMs: 2000 } })?.state).toBe('broken');
  });
});

function planWith(application: string, probe: string) {
  written(folder.path, application, 'app.yaml');
  const plan = `name: a\ncluster: { members: 1 }\napplication: app.yaml\nhypothesis: [{ probe: ${probe} }]\nstages: [{ pause: b }]`;
  return readPlan(written(folder.path, plan, 'plan.yaml')).plan;
}

test('a plan names only probes that exist, of an application that runs already', () => {
  const probes = 'probes: { web: { run: a } }';
  expect(() => planWith(probes, 'wbe')).toThrow(
    'plan.yaml:4:23: there is no probe `wbe`. Name one of web.',
  );
  expect(() => planWith(`compose: app.yaml\n${probes}`, 'web')).toThrow(
    'Name a file without `compose`.',
  );
});

test('the probes of a day notice that the application is gone', async () => {
  written(folder.path, '', 'up');
  const plan = planWith('probes: { web: { run: test -e up, every: 20ms, maxGap: 100ms } }', 'web');
  const never = new AbortController().signal;
  await using probes = await startDayProbes(plan, [], () => performance.now(), never);
  expect(probes?.awaited(0)).toBeUndefined();
  rmSync(join(folder.path, 'up'));
  const isBroken = () => probes?.read({ probe: 'web' }, 0).state === 'broken' || undefined;
  await until('a broken condition', 30_000, isBroken);
  expect(probes?.awaited(0)).toBe('web');
});

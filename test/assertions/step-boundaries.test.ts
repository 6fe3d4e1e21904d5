import { describe, expect, test } from 'vitest';
import { stableLeader } from '../../src/assertions/stable-leader.ts';
import { throughput } from '../../src/assertions/throughput.ts';
import { writeGapWithin } from '../../src/assertions/write-gap-within.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { election, memberState, notOk, put, runOf, three, view } from '../fixtures/run-builder.ts';

const during = 'calm';
/** A cluster led by m1, with a load of 100 writes per second and one step. */
const calm = (startMs: number, endMs: number): JournalEvent[] => [
  ...three.map((member) => view(member, 'm1', 2, 100)),
  ...election('m1', 2, 50),
  { type: 'load.started', t: 0, clients: 9, description: 'writes', writesPerSecond: 100 },
  { type: 'step.started', t: startMs, step: during, id: during },
  { type: 'step.ended', t: endMs, step: during, outcome: 'done' },
  { type: 'load.ended', t: 20_000, counts: {} },
];
const leaderKilled = [memberState('m1', 'killed', 10_000), ...election('m2', 3, 11_500)];
const aPut = { kind: 'put', key: 'k', value: 'v' } as const;

/** The writes that are under way at `lostMs` hang for 3 s, and with them all clients. */
const writes = (lostMs: number, tookMs = 5) =>
  Array.from({ length: 1980 }, (_, nth) => ({ at: 10.1 * nth, member: three[nth % 3] ?? '' }))
    .filter(({ at }) => at < lostMs + 30 || at >= lostMs + 3000)
    .map((when) =>
      when.at + tookMs > lostMs && when.at < lostMs + 30
        ? notOk('unknown', aPut, { ...when, tookMs: 3000 })
        : put('k', 2, { ...when, tookMs }),
    );

describe('a step that follows a kill of the leader', () => {
  test('is not blamed for the election, but for a second one', () => {
    const judged = (...events: JournalEvent[]) =>
      stableLeader({ during }).judge(runOf({ events: [...calm(10_010, 19_000), ...events] }));
    expect(judged(...leaderKilled)).toMatchObject({
      status: 'inconclusive',
      summary:
        'Leader changed at 11.5 s during "calm": m2, term 3, but the leader was lost just before it',
    });
    expect(judged(...leaderKilled, ...election('m3', 4, 15_000))).toMatchObject({
      status: 'violated',
      summary: 'Leader changed at 15 s during "calm": m3, term 4',
    });
    const shortPause = [memberState('m1', 'paused', 9000), memberState('m1', 'running', 9300)];
    expect(judged(...shortPause, ...election('m3', 3, 18_000)).status).toBe('violated');
  });

  test('is not blamed for clients that wait for lost writes, but for its own', () => {
    const judged = (lostMs: number) =>
      throughput({ atLeast: 90, during }).judge(
        runOf({ events: [...calm(11_700, 16_700), ...leaderKilled], operations: writes(lostMs) }),
      );
    expect(judged(10_000)).toMatchObject({
      status: 'inconclusive',
      summary: expect.stringContaining('requests that were lost before "calm"'),
    });
    expect(judged(12_000).status).toBe('violated');
  });
});

describe('a step that a kill of the leader follows', () => {
  const run = (lostMs: number, next: JournalEvent[], tookMs?: number) =>
    runOf({ events: [...calm(1000, 9999), ...next], operations: writes(lostMs, tookMs) });

  test('is not blamed for the gap in writes, unless that was too long already', () => {
    const { judge } = writeGapWithin('900ms', { during });
    expect(judge(run(10_000, leaderKilled))).toMatchObject({
      status: 'inconclusive',
      summary: expect.stringContaining('but a fault or stop followed it at once'),
    });
    expect(judge(run(9000, leaderKilled)).status).toBe('violated');
    expect(judge(run(10_000, [])).status).toBe('violated');
  });

  test('is not blamed for its last writes', () => {
    const judged = (atLeast: number, lostMs: number) =>
      throughput({ atLeast, during }).judge(run(lostMs, leaderKilled, 120)).status;
    expect(judged(100, 10_000)).toBe('inconclusive');
    expect(judged(90, 8000)).toBe('violated');
  });
});

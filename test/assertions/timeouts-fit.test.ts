import { describe, expect, test } from 'vitest';
import { timeoutsFit } from '../../src/assertions/timeouts-fit.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { runOf } from '../fixtures/run-builder.ts';

const measured = (longestMs: number, t = 12_000): JournalEvent => ({
  type: 'observation',
  t,
  name: 'round-trips',
  data: { longestMs },
});

describe('timeouts-fit', () => {
  test('passes if the timeouts suit the round trip, and recommends values', () => {
    expect(timeoutsFit().judge(runOf({ events: [measured(40)] }))).toMatchObject({
      status: 'held',
      summary: 'Timeouts suit a round trip of 40 ms: heartbeat 100 ms, election timeout 1 s',
      measurements: [
        { name: 'rtt.longest', value: 40 },
        { name: 'timeouts.heartbeat', value: 100 },
        { name: 'timeouts.election', value: 1000 },
      ],
    });
  });

  test.each([40, 350])('does not judge assumed timeouts by a round trip of %i ms', (ms) => {
    const spec = { heartbeatMs: 100, electionMs: 1000, assumed: [] };
    expect(timeoutsFit().judge(runOf({ events: [measured(ms)], spec })).status).toBe(
      'inconclusive',
    );
  });

  test('rejects timeouts that are too short for the longest round trip', () => {
    expect(timeoutsFit().judge(runOf({ events: [measured(40), measured(350)] }))).toMatchObject({
      status: 'violated',
      summary:
        'Timeouts do not suit a round trip of 350 ms: heartbeat 100 ms, election timeout 1 s. Use `--heartbeat-interval=350 --election-timeout=3500`',
    });
  });

  test.each([
    [103.3, 'held', 'Timeouts suit a round trip of 103 ms'],
    [103.6, 'violated', 'Timeouts do not suit a round trip of 104 ms'],
  ])('allows the hosts 3 ms of a round trip of %s ms', (ms, status, summary) => {
    expect(timeoutsFit().judge(runOf({ events: [measured(ms)] }))).toMatchObject({
      status,
      summary: expect.stringContaining(summary) as string,
    });
  });

  test('is inconclusive without a measurement or without the timeouts', () => {
    expect(timeoutsFit().judge(runOf({}))).toMatchObject({
      status: 'inconclusive',
      summary: 'No round trip between members was measured',
    });
    expect(timeoutsFit().judge(runOf({ spec: {}, events: [measured(40)] }))).toMatchObject({
      status: 'inconclusive',
      summary: 'The timeouts of this run are unknown',
    });
  });
});

test('judges the member with the shortest timeout', () => {
  const spec = { heartbeatMs: 300, electionMs: 5000 };
  const judged = (more: object) =>
    timeoutsFit().judge(runOf({ events: [measured(300)], spec: { ...spec, ...more } })).status;
  expect([judged({}), judged({ shortestElectionMs: 1000 })]).toEqual(['held', 'violated']);
});

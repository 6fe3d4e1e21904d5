import { describe, expect, test } from 'vitest';
import { oneLeaderPerTerm } from '../../src/assertions/one-leader-per-term.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { elected, leaderSeen, runOf, view } from '../fixtures/run-builder.ts';

const judge = oneLeaderPerTerm().judge;

test('passes if every term has one leader', () => {
  const events = [elected('m1', 2, 1000), view('m2', 'm1', 2, 1100), elected('m2', 3, 9000)];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'held',
    summary: 'One leader per term: 2 elections in 2 terms',
    counts: { elections: 2, terms: 2 },
  });
});

test('passes if a member reports the new leader with the old term', () => {
  const events = [elected('m1', 2, 1000), elected('m2', 3, 9000), view('m3', 'm2', 2, 9001)];
  expect(judge(runOf({ events })).status).toBe('held');
});

test('fails if a term has two leaders', () => {
  const events = [elected('m1', 4, 12_300), elected('m3', 4, 12_500), elected('m1', 4, 12_600)];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    violations: [{ message: 'm1 and m3 were both elected at term 4 (at 12.3 s and at 12.5 s)' }],
  });
});

test('is inconclusive if no election was recorded', () => {
  expect(judge(runOf({}))).toMatchObject({
    status: 'inconclusive',
    summary: 'No election was recorded',
  });
});

test('is skipped if the logs of an external cluster record no election', () => {
  const run = runOf({ events: [view('m2', 'm1', 7, 900), leaderSeen('m1', 7, 1000)] });
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  expect(judge({ ...run, history: { ...run.history, began } }).status).toBe('not-exercised');
});

test('is inconclusive if a member reports a leader whose election is in no log', () => {
  const events = [
    elected('m1', 2, 1000),
    view('m2', 'm3', 4, 9000),
    leaderSeen('m3', 4, 9100),
    view('m1', null, 4, 9200),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'inconclusive',
    summary: 'm2 reported m3 as leader at term 4, but no log records its election',
  });
});

test('is inconclusive if most members report a leader at a term without a logged election', () => {
  const events = [
    elected('m1', 2, 1000),
    leaderSeen('m1', 2, 1100),
    elected('m2', 3, 5000),
    leaderSeen('m1', 4, 9000),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'inconclusive',
    summary: 'Most members reported m1 as leader at term 4, but no log records its election',
  });
});

test('is inconclusive if the election of a reported leader was logged only later', () => {
  const events = [elected('m1', 2, 1000), leaderSeen('m2', 3, 5000), elected('m2', 4, 9000)];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'inconclusive',
    summary: 'Most members reported m2 as leader at term 3, but no log records its election',
  });
});

test('passes if most members report the new leader before its term', () => {
  const events = [elected('m1', 2, 1000), leaderSeen('m2', 2, 8990), elected('m2', 3, 9000)];
  expect(judge(runOf({ events })).status).toBe('held');
});

describe('a restored cluster, whose terms start again', () => {
  const start = { kind: 'restore', startedMs: 5000, restoredRevision: 4, state: () => [] } as const;
  const judged = (...events: readonly JournalEvent[]) =>
    judge(runOf({ events, epochStarts: [start] }));

  test('passes if a term has another leader than in the old cluster', () => {
    expect(judged(elected('m1', 2, 1000), elected('m2', 2, 6000))).toMatchObject({
      status: 'held',
      summary: 'One leader per term: 2 elections in 2 terms',
    });
  });

  test('fails if a term of the new cluster has two leaders', () => {
    expect(
      judged(elected('m1', 2, 1000), elected('m2', 2, 6000), elected('m3', 2, 6100)),
    ).toMatchObject({
      status: 'violated',
      violations: [
        {
          message:
            'In epoch 2 (restored at revision 4): m2 and m3 were both elected at term 2 (at 6 s and at 6.1 s)',
        },
      ],
    });
  });

  test('is inconclusive if only the old cluster logged the election of a leader', () => {
    expect(judged(elected('m1', 2, 1000), leaderSeen('m1', 2, 6000))).toMatchObject({
      status: 'inconclusive',
      summary: 'Most members reported m1 as leader at term 2, but no log records its election',
    });
  });
});

test('does not compare terms across a restore during which drill was killed', () => {
  const role = { kind: 'recovery', sinceMs: 9000 } as const;
  const restore = { type: 'step.started', t: 10_000, step: 'Restore', role } as const;
  const statusIf = (electedMs: number) => {
    const run = runOf({ events: [elected('m1', 2, 1000), restore, elected('m3', 2, electedMs)] });
    return judge({ ...run, history: { ...run.history, cut: 'The history has no end' } }).status;
  };
  expect([12_000, 2000].map(statusIf)).toEqual(['inconclusive', 'violated']);
});

test('nor across one that the scenario did not measure as a recovery', () => {
  const next = { type: 'observation', t: 10_000, name: 'next-epoch', data: { number: 2 } } as const;
  const statusIf = (electedMs: number) => {
    const run = runOf({ events: [elected('m1', 2, 1000), next, elected('m3', 2, electedMs)] });
    return judge({ ...run, history: { ...run.history, cut: 'The history has no end' } }).status;
  };
  expect([12_000, 2000].map(statusIf)).toEqual(['inconclusive', 'violated']);
});

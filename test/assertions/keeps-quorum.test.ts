import { describe, expect, test } from 'vitest';
import { keepsQuorum } from '../../src/assertions/keeps-quorum.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  learnerFromStart,
  membership,
  memberState,
  noAnswer,
  runOf,
  view,
} from '../fixtures/run-builder.ts';

const ended: JournalEvent = { type: 'load.ended', t: 30_000, counts: {} };
const judged = (...events: JournalEvent[]) =>
  keepsQuorum().judge(runOf({ events: [...events, ended] }));

test('passes if one of three members is down, and ignores the teardown after the load', () => {
  const teardown = ['m1', 'm2', 'm3'].map((member) => memberState(member, 'stopped', 31_000));
  expect(judged(memberState('m3', 'killed', 9000), ...teardown)).toEqual({
    assertion: 'keeps-quorum',
    title: 'A quorum of voters is always up',
    status: 'held',
    summary: 'At least 2 of 3 voters up (quorum 2), lowest at 9 s',
    counts: { voters: 3 },
    measurements: [
      {
        name: 'quorum.spare',
        label: 'Voters up beyond the quorum, at the lowest point',
        value: 0,
        unit: 'count',
      },
    ],
  });
});

describe('with one of three members down', () => {
  const down = memberState('m3', 'killed', 9000);

  test('fails if a voter is added before it runs', () => {
    const started = memberState('m4', 'running', 17_500);
    expect(judged(down, membership('m4', 'voter', 12_000), started)).toMatchObject({
      status: 'violated',
      summary: 'Only 2 of 4 voters up for 5.5 s from 12 s on (quorum 3)',
      violations: [{ moments: [{ t: 12_000, text: '2 of 4 voters up' }] }],
    });
  });

  test('passes if a learner is added and promoted once it runs', () => {
    const learner = [membership('m4', 'learner', 12_000), memberState('m4', 'running', 17_500)];
    const promoted = membership('m4', 'voter', 20_000);
    expect(judged(down, ...learner, promoted)).toMatchObject({
      status: 'held',
      counts: { voters: 4 },
    });
  });

  test('ignores a removed member', () => {
    expect(judged(down, membership('m3', 'out', 10_000)).status).toBe('held');
    expect(judged(down, memberState('m2', 'stopped', 10_000)).status).toBe('violated');
  });
});

describe('a member that has just started', () => {
  const restart = [memberState('m3', 'stopped', 9000), noAnswer('m3', 9050)];
  const next = memberState('m2', 'stopped', 14_000);

  test('is not up before it runs', () => {
    const late = [memberState('m3', 'starting', 10_000), memberState('m3', 'running', 15_000)];
    expect(judged(...restart, ...late, next)).toMatchObject({
      status: 'violated',
      summary: 'Only 1 of 3 voters up for 1 s from 14 s on (quorum 2)',
    });
  });

  test('may not be up before it answers', () => {
    const running = memberState('m3', 'running', 10_000);
    const answering = (t: number) => judged(...restart, running, next, view('m3', 'm1', 2, t));
    expect(answering(15_000).status).toBe('held');
    expect(answering(18_100)).toMatchObject({
      status: 'inconclusive',
      summary:
        'Only 1 of 3 voters answered for 3 s from 14 s on (quorum 2), because one had just started, or was stopping',
    });
  });

  test('is up if it was promoted, even if drill noticed it late', () => {
    const added = [membership('m4', 'learner', 9000), memberState('m4', 'running', 10_000)];
    const promoted = [membership('m4', 'voter', 12_000), view('m4', 'm1', 2, 18_000)];
    expect(judged(...added, ...promoted, next).status).toBe('held');
  });
});

test('is skipped if no member changed', () => {
  expect(judged()).toMatchObject({
    status: 'not-exercised',
    summary: 'No voter joined, left or went down',
  });
});

test('fails if a voter of an external cluster is missing, whatever its learner does', () => {
  const down = [memberState('m2', 'stopped', 9000), memberState('m2', 'running', 12_000)];
  expect(judged(learnerFromStart('m3'), ...down)).toMatchObject({
    status: 'violated',
    summary: 'Only 1 of 2 voters up for 3 s from 9 s on (quorum 2)',
  });
});

test('passes if a removed member exits before drill hears of its removal', () => {
  const exited = (detail: string): JournalEvent[] => [
    membership('m3', 'out', 5000),
    { type: 'member.state', t: 9000, member: 'm2', state: 'exited', detail },
    membership('m2', 'out', 9100),
  ];
  expect(judged(...exited('exit code 0: no log')).status).toBe('held');
  expect(judged(...exited('exit code 2: panic: x')).status).toBe('violated');
});

test.for([
  [16_000, 'inconclusive'],
  [11_000, 'violated'],
] as const)(
  'one member is down from 10 s to 12 s, and another one stops from 9 s to %d: %s',
  ([t, status]) => {
    const verdict = judged(
      memberState('m2', 'stopped', 9000),
      { type: 'observation', t, name: 'ended', member: 'm2', data: {} },
      memberState('m3', 'killed', 10_000),
      memberState('m3', 'running', 12_000),
    );
    expect(verdict.status).toBe(status);
  },
);

test('gives no excuse for a quorum that was certainly lost', () => {
  const verdict = judged(memberState('m2', 'killed', 9000), memberState('m3', 'killed', 9000));
  expect(verdict.status).toBe('violated');
  expect(verdict).not.toHaveProperty('gaps');
});

test('a certain loss of the quorum does not hide a doubtful one', () => {
  const verdict = judged(
    memberState('m2', 'killed', 3000),
    memberState('m3', 'killed', 3000),
    memberState('m2', 'running', 4000),
    memberState('m3', 'running', 4000),
    memberState('m2', 'stopped', 9000),
    { type: 'observation', t: 16_000, name: 'ended', member: 'm2', data: {} },
    memberState('m3', 'killed', 10_000),
    memberState('m3', 'running', 12_000),
  );
  expect(verdict).toMatchObject({
    status: 'violated',
    gaps: [expect.stringContaining('from 10 s')],
  });
});

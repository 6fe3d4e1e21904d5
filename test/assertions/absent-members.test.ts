import { expect, test } from 'vitest';
import { keepsQuorum } from '../../src/assertions/keeps-quorum.ts';
import { membersServe } from '../../src/assertions/members-serve.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  election,
  load,
  membership,
  memberState,
  notOk,
  put,
  runOf,
  stillRunning,
  three,
} from '../fixtures/run-builder.ts';

const healthy = [...election('m1', 2, 50), ...load({ endMs: 40_000 }), stillRunning(41_000)];

test('`keepsQuorum` does not count a member that is added again until it runs', () => {
  const expelled = (member: string, t: number): JournalEvent[] => [
    membership(member, 'out', t),
    { type: 'member.state', t: t + 1000, member, state: 'exited', detail: 'exit code 0: removed' },
  ];
  const events = [
    ...healthy,
    ...expelled('m3', 5000),
    ...expelled('m2', 10_000),
    membership('m2', 'voter', 20_000),
    memberState('m2', 'running', 21_000),
  ];
  expect(keepsQuorum().judge(runOf({ events })).summary).toBe(
    'Only 1 of 2 voters up for 1 s from 20 s on (quorum 2)',
  );
});

test('`membersServe` does not count the time in which a member was out of the cluster', () => {
  const step = { step: 'Replace m3', id: 'replace' };
  const operations = Array.from({ length: 400 }, (_, nth) => 100 * nth).flatMap((at) =>
    three.flatMap((member) => {
      if (member !== 'm3' || at < 10_000 || at > 30_000) return put('k', 2, { at, member });
      const isEdge = at === 10_000 || at === 30_000;
      return isEdge ? notOk('unknown', { kind: 'put', key: 'k', value: 'v' }, { at, member }) : [];
    }),
  );
  const judged = (...changes: JournalEvent[]) => {
    const events: JournalEvent[] = [
      { type: 'step.started', t: 0, ...step },
      { type: 'step.ended', t: 40_000, ...step, outcome: 'done' },
      ...changes,
    ];
    return membersServe({ within: '3s', during: 'replace' }).judge(runOf({ events, operations }));
  };
  expect(judged(membership('m3', 'out', 10_000), membership('m3', 'voter', 29_900)).status).toBe(
    'held',
  );
  expect(judged().status).toBe('violated');
});

import { expect, test } from 'vitest';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import { membershipOf } from '../../../src/report/model/membership.ts';
import { membership, runOf } from '../../fixtures/run-builder.ts';

const told = (...events: JournalEvent[]) => membershipOf(runOf({ events }));

test('does not mention a cluster without membership changes', () => {
  expect(told()).toBeUndefined();
});

test('describes how the number of voters changed', () => {
  const joins = ['m4', 'm5'].flatMap((member, index) => [
    membership(member, 'learner', 1000 + 10 * index),
    membership(member, 'voter', 1005 + 10 * index),
  ]);
  const leaves = ['m1', 'm4'].map((member, index) => membership(member, 'out', 2000 + index));
  expect(told(...joins, ...leaves)).toBe(
    'the cluster went from 3 to 5 to 3 voters: m4 and m5 joined, m1 and m4 left',
  );
  expect(told(...joins)).toBe('the cluster went from 3 to 5 voters: m4 and m5 joined');
});

test('gives the range if the number of voters went up and down several times', () => {
  const swaps = [1, 2, 3].flatMap((nth) => [
    membership(`m${nth + 3}`, 'voter', 1000 * nth),
    membership(`m${nth}`, 'out', 1000 * nth + 500),
  ]);
  expect(told(...swaps)).toBe(
    'the cluster had between 3 and 4 voters, and 3 at the end: m4, m5 and m6 joined, m1, m2 and m3 left',
  );
});

test('describes a rebuilt member, and does not count a learner as a voter', () => {
  const out = membership('m3', 'out', 1000);
  expect(told(out, membership('m3', 'learner', 1100), membership('m3', 'voter', 1200))).toBe(
    'the cluster went from 3 to 2 to 3 voters: m3 left and joined again',
  );
  expect(told(membership('m4', 'learner', 1000))).toBe(
    'the cluster kept 3 voters: m4 joined as a learner',
  );
});

test('a voter of an external cluster that was never reached has not joined', () => {
  const run = runOf({ events: [membership('7d80', 'voter', 0)] });
  const events = run.events.map((event) =>
    event.type === 'run.started'
      ? { ...event, versions: { ...event.versions, etcdSource: 'running cluster' } }
      : event,
  );
  expect(membershipOf({ ...run, events })).toBeUndefined();
});

test('changes at one moment have no size between them', () => {
  const first = [membership('m2', 'out', 1000), membership('m3', 'out', 1001)];
  expect(told(...first, membership('m2', 'voter', 2000), membership('m1', 'out', 2000))).toBe(
    'the cluster went from 3 to 1 voters: m2 left and joined again, m3 and m1 left',
  );
});

import { expect, test } from 'vitest';
import { type Certainty, segmentAt, timelineOf } from '../../src/facts/timeline.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { down, fault, flapping, observation } from '../assertions/support/cases.ts';
import {
  election,
  isolate,
  learnerFromStart,
  membership,
  membersDown,
  memberState,
  onlyLinks,
  runOf,
  three,
  view,
} from '../fixtures/run-builder.ts';

const usual = [10_000, 20_000] as const;
const runWith = (...events: JournalEvent[]) =>
  runOf({ events: [...election('m1', 2, 0), ...events] });

/** Each answer of `canCommit`, with the time from which it holds. */
const answersOf = (run: ReturnType<typeof runOf>): [number, Certainty][] =>
  timelineOf(run)
    .filter(({ canCommit }, nth, all) => canCommit !== all[nth - 1]?.canCommit)
    .map(({ startMs, canCommit }) => [startMs, canCommit]);

const cutM3 = fault('cut m3 off', [5000, 50_000], { cut: isolate(['m3']) });

test.for<[string, JournalEvent[], [number, Certainty][]]>([
  ['a cut of a minority', cutM3, []],
  [
    'a cut is unknown while it is injected and reverted',
    fault('cut', usual, { cut: onlyLinks([]) }),
    [
      [9950, 'unknown'],
      [10_000, 'no'],
      [20_000, 'unknown'],
      [20_100, 'yes'],
    ],
  ],
  [
    'one that was not verified is never certain',
    fault('cut', usual, { cut: onlyLinks([]) }, { without: ['fault.proved'] }),
    [
      [9950, 'unknown'],
      [20_100, 'yes'],
    ],
  ],
  [
    'the backoff of TCP outlasts a natural revert',
    fault('cut', usual, { cut: onlyLinks([]) }, { heal: 'natural' }),
    [
      [9950, 'unknown'],
      [10_000, 'no'],
      [20_000, 'unknown'],
      [30_250, 'yes'],
    ],
  ],
  [
    'a member that is stopped votes until its process ends, and again once it has a leader',
    [
      ...cutM3,
      ...down('stopped', ['m2'], usual),
      observation('ended', 12_000, {}, 'm2'),
      view('m2', 'm1', 2, 21_000),
    ],
    [
      [10_000, 'unknown'],
      [12_000, 'no'],
      [20_000, 'unknown'],
      [21_000, 'yes'],
    ],
  ],
  [
    'without a leader it counts after 5 s',
    [...cutM3, ...down('exited', ['m2'], usual)],
    [
      [10_000, 'no'],
      [20_000, 'unknown'],
      [25_000, 'yes'],
    ],
  ],
  [
    'a voter counts before it starts',
    [
      ...cutM3,
      membership('m4', 'voter', 10_000),
      memberState('m4', 'running', 20_000),
      view('m4', null, 0, 22_000),
    ],
    [
      [10_000, 'no'],
      [20_000, 'unknown'],
      [22_000, 'yes'],
    ],
  ],
  [
    'a member that has left does not',
    [
      ...down('killed', ['m2', 'm3'], [10_000]),
      membership('m3', 'out', 15_000),
      membership('m2', 'out', 20_000),
    ],
    [
      [10_000, 'no'],
      [20_000, 'yes'],
    ],
  ],
  [
    'a flapping cut is unknown while it is on',
    [...cutM3, ...flapping(isolate(['m2']), [12_000, 25_000])],
    [
      [8950, 'unknown'],
      [12_000, 'yes'],
      [25_000, 'unknown'],
      [30_000, 'yes'],
    ],
  ],
  [
    'so is a stalled disk',
    [...cutM3, ...fault('stall', usual, { traits: ['stalls-disk'] })],
    [
      [9950, 'unknown'],
      [20_000, 'yes'],
    ],
  ],
])('whether the cluster can commit: %s', ([, events, changes]) => {
  expect(answersOf(runWith(...events))).toEqual([[0, 'yes'], ...changes]);
});

test('a learner has no vote', () => {
  const members = [...three, 'm4'];
  const cut = fault('cut', usual, { cut: isolate(['m1', 'm2'], { members }) });
  const canCommit = (...events: JournalEvent[]) =>
    segmentAt(runOf({ members, events }), 15_000)?.canCommit;
  expect([canCommit(...cut), canCommit(...cut, learnerFromStart('m4'))]).toEqual(['no', 'yes']);
});

test('nothing is certain while a new cluster replaces the old one', () => {
  const events = [...down('killed', ['m2', 'm3'], [10_100]), observation('epoch', 15_000)];
  const epochStarts = [
    { kind: 'force-new-cluster', startedMs: 10_000, restoredRevision: 4, state: () => [] } as const,
  ];
  expect(segmentAt(runOf({ events, epochStarts }), 12_000)?.canCommit).toBe('unknown');
});

test.for([
  ['paused', 'yes'],
  ['killed', 'no'],
] as const)('can a leader that was %s lead again in its term? %s', ([state, answer]) => {
  const run = runWith(...down(state, ['m1'], usual));
  expect(segmentAt(run, 15_000)).toMatchObject({ reign: { member: 'm1', term: 2 }, canLead: 'no' });
  expect(segmentAt(run, 30_000)?.canLead).toBe(answer);
});

test.for<[string, JournalEvent[]]>([
  [
    'fault',
    [...fault('kill', usual, { cut: membersDown(['m1']) }), ...down('killed', ['m1'], [9990])],
  ],
  ['step', down('killed', ['m1'], [9990])],
  [
    'damage',
    [...fault('wipe', usual, { traits: ['deletes-data'] }), ...down('killed', ['m1'], [9990])],
  ],
  [
    'forced',
    [...fault('fill', usual, { traits: ['may-end-etcd'] }), ...down('exited', ['m1'], [11_000])],
  ],
  ['exit', [...fault('slow', usual, { traits: ['slows'] }), ...down('exited', ['m1'], [11_000])]],
])('says why a member is down: %s', ([cause, events]) => {
  expect(segmentAt(runWith(...events), 15_000)?.hindrances).toMatchObject([
    { cause, down: ['m1'] },
  ]);
});

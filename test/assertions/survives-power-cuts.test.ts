import { expect, test } from 'vitest';
import { durable } from '../../src/assertions/durable.ts';
import { survivesPowerCuts } from '../../src/assertions/survives-power-cuts.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  faultEvents,
  finalRead,
  keyValue,
  memberState,
  put,
  putEvent,
  runOf,
  stream,
  view,
} from '../fixtures/run-builder.ts';

const { judge } = survivesPowerCuts();

/** The power was cut at 1 s, when clients had seen revision 9. */
const cut = (data: Readonly<Record<string, string | number | boolean>>): JournalEvent => ({
  type: 'observation',
  t: 5000,
  name: 'power-cut',
  data: { atMs: 1000, revision: 9, ...data },
});
const equal = cut({ reached: 9, keys: 2, lost: '', returned: '' });

test('passes if every cluster has the same data as the one that went on', () => {
  expect(judge(runOf({ events: [equal, equal] }))).toMatchObject({
    status: 'held',
    summary: '2 power cuts checked, no acknowledged write lost',
  });
});

test('names a lost write, and how long before the cut it was acknowledged', () => {
  const events = [equal, cut({ reached: 8, keys: 2, lost: '9', returned: '' })];
  const operations = [
    put('a', 8, { at: 10 }),
    put('k/3', 9, { at: 990, tookMs: 7 }),
    // After a restore, which goes back.
    put('k/4', 9, { at: 3000 }),
  ];
  const verdict = judge(runOf({ events, operations }));
  expect(verdict).toMatchObject({
    status: 'violated',
    violations: [
      {
        operations: [1],
        moments: [
          { t: 997, text: 'lost write acknowledged' },
          { t: 1000, text: 'power cut 2' },
        ],
      },
    ],
  });
  expect(verdict.summary).toMatch(
    /^After power cut 2, put #1 .*"k\/3".* acknowledged 3 ms before$/,
  );
});

test.each([
  [
    {
      failure: 'm1 exited: {"level":"fatal","msg":"discovery failed","error":"wal: crc mismatch"}',
    },
    'After power cut 1 the cluster did not start: m1 exited: discovery failed: wal: crc mismatch',
  ],
  [{ lost: '2 3 4 5' }, '4 acknowledged writes were lost in power cut 1'],
  [{ returned: 'b' }, 'After power cut 1, deleted keys are back: b'],
  [
    { hashes: 'm1 7, m2 8' },
    'After power cut 1, the members have different data (hashes: m1 7, m2 8)',
  ],
])('rejects %j', (data, summary) => {
  expect(judge(runOf({ events: [cut(data)] }))).toMatchObject({ status: 'violated', summary });
});

test.for([
  [
    [{ lost: '2 3' }, { failure: 'm1 exited: panic: x' }, {}, { lost: '4' }, { returned: 'b' }],
    '3 acknowledged writes were lost in power cuts 1 and 4; the cluster did not start after power cut 2; the data differed after power cut 5',
    [3],
  ],
  [[{ lost: '8 9', reached: 2 }], 'At least 2 acknowledged writes were lost in power cut 1', [2]],
  [
    Array.from({ length: 4 }, () => ({ failure: 'm1 exited: panic: x' })),
    'The cluster did not start after 4 power cuts',
    [],
  ],
] as const)('sums up all cuts that failed: %j', ([cuts, summary, lost]) => {
  const verdict = judge(runOf({ events: cuts.map(cut) }));
  expect(verdict).toMatchObject({ status: 'violated', summary });
  expect(verdict.measurements.map(({ value }) => value)).toEqual(lost);
});

test('cannot tell whether a cluster starts while the machine is stalled', () => {
  const stall: JournalEvent = { type: 'stall', t: 51_000, where: 'drill', lastedMs: 40_000 };
  const judged = (failure: string, events: JournalEvent[], hasExited = false) => {
    const failed = cut({ failure, hasExited, startedMs: 10_000 });
    const run = runOf({ events: [...events, { ...failed, t: 52_000 }] });
    return excuse(run, judge(run));
  };
  const silent = 'm1 did not answer: no answer within 1 s';
  expect(judged(silent, [])).toMatchObject({ status: 'violated' });
  expect(judged(silent, [stall])).toMatchObject({
    status: 'inconclusive',
    summary: `After power cut 1 the cluster did not start: ${silent}, but the machine was stalled for 40 s of that time`,
  });
  expect(judged('m1 exited: wal: crc mismatch', [stall], true)).toMatchObject({
    status: 'violated',
  });
});

test('cannot tell without the data of the running cluster, or without a cut', () => {
  expect(
    judge(runOf({ events: [equal, cut({ unknown: 'm1 answered compacted' })] })),
  ).toMatchObject({
    status: 'inconclusive',
    summary: '1 power cut could not be checked: m1 answered compacted',
  });
  expect(judge(runOf({}))).toMatchObject({ status: 'not-exercised' });
});

test('finds a revision that goes back, even if no key is lost', () => {
  const events = [cut({ reached: 8, keys: 2, lost: '', returned: '' })];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    violations: [
      { message: 'After power cut 1 the revision is 8, but a client had seen 9 before' },
    ],
  });
});

test('is inconclusive if a cut was expected, and there was none', () => {
  expect(survivesPowerCuts({ expected: true }).judge(runOf({}))).toMatchObject({
    status: 'inconclusive',
  });
});

test('`durable` judges the power cuts of a scenario that lacks this check', () => {
  const verdictOf = (found: JournalEvent, names: readonly string[]) => {
    const run = runOf({
      events: [found],
      operations: [put('a', 2, { at: 10 }), finalRead([keyValue('a', 2)], 2)],
      watch: stream('m1', [putEvent('a', 2)]),
    });
    const assertions = names.map((name) => ({ name, options: {} }));
    const events = run.events.map((event) =>
      event.type === 'run.started' ? { ...event, assertions } : event,
    );
    return durable().judge({ ...run, events });
  };
  const statusOf = (found: JournalEvent, names: readonly string[]) =>
    verdictOf(found, names).status;
  const lost = cut({ reached: 8, keys: 2, lost: '9', returned: '' });
  expect(statusOf(lost, [])).toBe('violated');
  expect(statusOf(cut({ unknown: 'no answer' }), [])).toBe('inconclusive');
  expect(verdictOf(cut({ unknown: 'no answer' }), ['survives-power-cuts']).measurements).toEqual(
    [],
  );
  expect(statusOf(equal, [])).toBe('held');
  expect(verdictOf(equal, []).measurements).toMatchObject([{ name: 'rpo.writes', value: 0 }]);
  expect(verdictOf(lost, ['survives-power-cuts'])).toMatchObject({
    status: 'held',
    summary: expect.stringContaining('apart from the power cuts that failed'),
    measurements: [],
  });
});

test('cannot tell if the machine kept the cluster from starting', () => {
  const failure = 'm1 exited: listen tcp 127.0.0.1:2381: bind: address already in use';
  expect(judge(runOf({ events: [cut({ failure })] }))).toMatchObject({
    status: 'inconclusive',
    summary: `1 power cut could not be checked: ${failure}`,
  });
});

test.for([
  ['data-loss', 5000, [], 'violated'],
  ['data-loss', 9500, [], 'not-exercised'],
  ['data-loss', 12_000, [], 'not-exercised'],
  ['data-loss', 12_000, ['m1 paused'], 'not-exercised'],
  ['data-loss', 12_000, ['m1 killed'], 'violated'],
  ['data-loss', 12_000, ['m1 killed', 'm2 killed'], 'not-exercised'],
  ['data-loss', 12_000, ['m1 stopped'], 'violated'],
  ['data-loss', 12_000, ['m1 killed', 'm2 starting'], 'not-exercised'],
  ['data-loss', 12_000, ['m1 starting', 'm1 running'], 'not-exercised'],
  ['data-loss', 12_000, ['m1 starting', 'm1 running', 'm1 answers'], 'violated'],
  ['bit-flip', 12_000, ['m1 starting', 'm1 running'], 'not-exercised'],
  ['bit-flip', 12_000, ['m1 removed', 'm1 running'], 'violated'],
  ['partition', 12_000, [], 'violated'],
] as const)('after %s on m1 at 10 s, a bad cut at %i with %j is %s', ([name, atMs, then, is]) => {
  const changes = then.map((each, nth) => {
    const [member, state] = each.split(' ') as [
      string,
      Parameters<typeof memberState>[1] | 'answers',
    ];
    return state === 'answers'
      ? view(member, 'm2', 2, 11_000 + nth)
      : memberState(member, state, 11_000 + nth);
  });
  const events = [...faultEvents({ name }), ...changes, cut({ atMs, lost: '9' })];
  expect(judge(runOf({ events })).status).toBe(is);
});

test('is inconclusive if the load had seen no write', () => {
  const empty = cut({ revision: 1, reached: 1, keys: 0, lost: '', returned: '' });
  expect(judge(runOf({ events: [empty] })).status).toBe('inconclusive');
  expect(judge(runOf({ events: [empty, equal] })).status).toBe('held');
});

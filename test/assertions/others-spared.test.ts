import { expect, test } from 'vitest';
import { othersSpared } from '../../src/assertions/others-spared.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  faultEvents,
  isolate,
  memberState,
  notOk,
  put,
  runOf as runWith,
} from '../fixtures/run-builder.ts';

const assertion = othersSpared({ by: '100ms' });
const spared: JournalEvent = {
  type: 'observation',
  t: 9000,
  name: 'spared',
  member: 'm3',
  data: { beforeFromMs: 1000, beforeToMs: 3000, fromMs: 5000, toMs: 7000 },
};
/** 200 operations, `slow` of them 500 ms slower. */
const answers = (fromMs: number, tookMs: number, slow = 0, member = 'm1') =>
  Array.from({ length: 200 }, (_, nth) =>
    put('k', fromMs + nth, {
      at: fromMs + nth * 10,
      tookMs: nth < slow ? tookMs + 500 : tookMs,
      member,
    }),
  );
/** m2 gets the last five requests to m1 in the compared time, unless it has one that hangs until then. */
function runOf({ operations = [], ...parts }: Parameters<typeof runWith>[0]) {
  const hangs = operations.some(
    ({ member, invokedMs, returnedMs }) =>
      member === 'm2' && invokedMs < 7000 && returnedMs >= 7000,
  );
  const isGiven = ({ member, invokedMs }: Operation) =>
    !hangs && member === 'm1' && invokedMs >= 6950 && invokedMs < 7000;
  return runWith({
    ...parts,
    operations: operations.map((each) => (isGiven(each) ? { ...each, member: 'm2' } : each)),
  });
}
const judged = (...operations: ReturnType<typeof answers>) =>
  assertion.judge(runOf({ events: [spared], operations }));

test('passes if other members answer about as fast as before, and ignores the affected member', () => {
  const own = answers(5000, 2000, 0, 'm3');
  expect(judged(...answers(1000, 5), ...answers(5000, 80, 2), ...own)).toMatchObject({
    status: 'held',
    summary: 'Other members answered in 80 ms at p99, 5 ms before (limit: 100 ms more)',
    measurements: [
      { name: 'others.before', value: 5 },
      { name: 'others.during', value: 80, bound: 105 },
    ],
  });
});

test('rejects other members that slow down, but ignores slowness outside the compared periods', () => {
  expect(judged(...answers(1000, 5), ...answers(5000, 5, 3))).toMatchObject({
    status: 'violated',
    violations: [{ moments: [{ t: 5000, member: 'm3', text: 'other members slow down' }] }],
  });
  const between = answers(3000, 900);
  expect(judged(...answers(1000, 5), ...between, ...answers(5000, 5)).status).toBe('held');
});

test('a stall of the machine excuses only slow answers near it', () => {
  const long: JournalEvent = {
    ...spared,
    data: { beforeFromMs: 1000, beforeToMs: 3000, fromMs: 5000, toMs: 15_000 },
  };
  const operations = [...answers(1000, 5), ...answers(5000, 5, 10), ...answers(10_000, 5)];
  const judgedWith = (t: number) => {
    const stall: JournalEvent = { type: 'stall', t, where: 'drill', lastedMs: 600 };
    const run = runOf({ events: [long, stall], operations });
    return excuse(run, assertion.judge(run)).status;
  };
  expect(judgedWith(5400)).toBe('inconclusive');
  expect(judgedWith(12_000)).toBe('violated');
});

test.each(['unknown', 'failed'] as const)(
  'rejects requests to other members that end late as %s',
  (status) => {
    const slow = Array.from({ length: 100 }, (_, nth) =>
      notOk(status, { kind: 'put', key: 'k', value: 'v' }, { at: 5000 + nth, tookMs: 7000 }),
    );
    expect(judged(...answers(1000, 5), ...answers(5000, 5), ...slow)).toMatchObject({
      status: 'violated',
      summary: 'Other members answered in 7 s at p99, 5 ms before (limit: 100 ms more)',
    });
  },
);

test('rejects other members that refuse requests at once', () => {
  const aPut = { kind: 'put', key: 'k', value: 'v' } as const;
  const refusals = (amount: number) =>
    Array.from({ length: amount }, (_, nth) =>
      notOk('failed', aPut, { at: 5000 + nth, tookMs: 1 }),
    );
  expect(judged(...answers(1000, 5), ...answers(5000, 5), ...refusals(3))).toMatchObject({
    status: 'violated',
    summary: 'Other members could not serve 3 of 203 requests',
  });
  expect(judged(...answers(1000, 5), ...answers(5000, 5), ...refusals(2)).status).toBe('held');
});

test('is inconclusive without recorded periods or with too few answers', () => {
  expect(assertion.judge(runOf({}))).toMatchObject({
    status: 'inconclusive',
    summary: 'The run recorded no times to compare',
  });
  const unsent = Array.from({ length: 200 }, (_, nth) =>
    notOk('never-sent', { kind: 'put', key: 'k', value: 'v' }, { at: 5000 + nth }),
  );
  expect(judged(...answers(1000, 5), ...unsent)).toMatchObject({
    status: 'inconclusive',
    summary: 'Only 0 requests to other members during the trouble on m3 at 5 s (100 required)',
  });
});

test('is inconclusive if clients could not connect to another member', () => {
  const unsent = (amount: number) =>
    Array.from({ length: amount }, (_, nth) =>
      notOk('never-sent', { kind: 'put', key: 'k', value: 'v' }, { at: 5000 + nth, member: 'm2' }),
    );
  expect(judged(...answers(1000, 5), ...answers(5000, 5), ...unsent(50))).toMatchObject({
    status: 'inconclusive',
    summary: '50 requests to other members could not be sent during the trouble on m3 at 5 s',
  });
  expect(judged(...answers(1000, 5), ...answers(5000, 5), ...unsent(2)).status).toBe('held');
});

test('does not blame other members for a few slow answers', () => {
  expect(judged(...answers(1000, 5), put('k', 9, { at: 5000, tookMs: 900 }))).toMatchObject({
    status: 'inconclusive',
    summary: 'Only 1 request to other members during the trouble on m3 at 5 s (100 required)',
  });
});

const meanwhile = { injectedMs: 4000, healingMs: 8000 };
const delayTo = (member: string): JournalEvent[] =>
  faultEvents({ name: 'delay', ...meanwhile }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, shaped: [['m1', member]] } : event,
  );

test.each([
  [
    'a slow disk on one of them',
    'inconclusive',
    faultEvents({ name: 'disk-throttle', ...meanwhile }),
  ],
  ['a delay between them', 'inconclusive', delayTo('m2')],
  ['a stop of one of them', 'inconclusive', [memberState('m2', 'stopped', 5000)]],
  ['a crash of one of them', 'violated', [memberState('m2', 'exited', 5000)]],
  ['a delay to the member', 'violated', delayTo('m3')],
  ['a cut of the member', 'violated', faultEvents({ cut: isolate(['m3']), ...meanwhile })],
  ['a stop of the member', 'violated', [memberState('m3', 'stopped', 5000)]],
  ['a wrong clock', 'violated', faultEvents({ name: 'clock-skew', ...meanwhile })],
  ['a later fault', 'violated', faultEvents({ name: 'disk-throttle' })],
])('other members slow down with %s: %s', (_, status, other) => {
  const statusAt = (tookMs: number) => {
    const operations = [...answers(1000, 5), ...answers(5000, tookMs)];
    return assertion.judge(runOf({ events: [spared, ...other], operations })).status;
  };
  expect([statusAt(500), statusAt(5)]).toEqual([status, 'held']);
});

test.each([
  [3000, 500, 'inconclusive'],
  [3000, 50, 'held'],
  [8000, 500, 'held'],
])(
  'a fault slows the time before, ends at %i, and answers take %i ms: %s',
  (healingMs, tookMs, status) => {
    const events = [spared, ...faultEvents({ name: 'disk-throttle', injectedMs: 900, healingMs })];
    const operations = [...answers(1000, 500), ...answers(5000, tookMs)];
    expect(assertion.judge(runOf({ events, operations })).status).toBe(status);
  },
);

test('a member that left the cluster before excuses nothing', () => {
  const out = { type: 'membership', t: 200, member: 'm2', standing: 'out' } as const;
  const events = [memberState('m2', 'removed', 100), out, spared];
  const operations = [...answers(1000, 5), ...answers(5000, 500)];
  expect(assertion.judge(runOf({ events, operations })).status).toBe('violated');
});

test.each([995, 1005])('a kill at %i raises the limit, even if the member stays down', (atMs) => {
  const events = [memberState('m2', 'killed', atMs), spared];
  const operations = [...answers(1000, 500), ...answers(5000, 500)];
  expect(assertion.judge(runOf({ events, operations })).status).toBe('inconclusive');
});

test('a fault that covers both times does not explain a slowdown', () => {
  const throughout = faultEvents({ name: 'disk-throttle', injectedMs: 900, healingMs: 8000 });
  const operations = [...answers(1000, 25), ...answers(5000, 500)];
  expect(assertion.judge(runOf({ events: [spared, ...throughout], operations })).status).toBe(
    'violated',
  );
});

test.for([
  ['hangs', [[5000, 3000]], 'violated'],
  [
    'answers slowly, one request at a time',
    [
      [5000, 250],
      [5251, 250],
    ],
    'violated',
  ],
  [
    'had a hiccup before, and hangs',
    [
      [1000, 500],
      [5000, 3000],
    ],
    'violated',
  ],
  ['hangs briefly', [[5000, 300]], 'held'],
  ['hangs only at the end', [[6850, 3000]], 'held'],
  [
    'hung before, too',
    [
      [1000, 3000],
      [5000, 3000],
    ],
    'held',
  ],
] as const)('a member that %s gets too few requests for the percentile', ([, waits, status]) => {
  const own = waits.map(([at, tookMs]) => put('k', at, { at, tookMs, member: 'm2' }));
  const verdict = judged(...answers(1000, 5), ...answers(5000, 5), ...own);
  expect(verdict.status).toBe(status);
  expect(verdict.summary.startsWith('m2 served no request for')).toBe(status === 'violated');
});

test('a member hangs although each request gives up before the limit', () => {
  const request = { kind: 'put', key: 'k', value: 'v' } as const;
  const lost = [5000, 6000].map((at) =>
    notOk('unknown', request, { at, tookMs: 1000, member: 'm2' }),
  );
  const operations = [...answers(1000, 5), ...answers(5000, 5), ...lost];
  expect(othersSpared({ by: '1s' }).judge(runOf({ events: [spared], operations }))).toMatchObject({
    status: 'violated',
    summary: 'm2 served no request for 2 s',
  });
});

test.for([
  ['links', { cut: isolate(['m1']) }, ['m3']],
  ['members', { name: 'pause' }, ['m3', 'm1']],
] as const)('a fault that also hits other %s may explain slow answers', ([, shape, targets]) => {
  const fault = faultEvents({ ...shape, injectedMs: 4000, healingMs: 8000 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: [...targets] } : event,
  );
  const operations = [...answers(1000, 5), ...answers(5000, 500)];
  expect(assertion.judge(runOf({ events: [...fault, spared], operations })).status).toBe(
    'inconclusive',
  );
});

const hang = (at: number, tookMs: number) => put('k', at, { at, tookMs, member: 'm2' });
const calm = [...answers(1000, 5), ...answers(5000, 5)];

test('a hang counts in full even if the limit is as long as the compared time', () => {
  const run = runOf({ events: [spared], operations: [...calm, hang(5500, 3000)] });
  expect(othersSpared({ by: '2s' }).judge(run).summary).toBe('m2 served no request for 3 s');
});

test('does not pass a member whose clients waited since before', () => {
  expect(judged(...calm, hang(4900, 3000))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('but its clients waited since before'),
  });
});

test('does not pass a member that got hardly any request', () => {
  const operations = [...calm, hang(6900, 5)];
  expect(assertion.judge(runWith({ events: [spared], operations }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringMatching(/^Too few requests were sent to m2 during/),
  });
});

test.for<[string, JournalEvent, string]>([
  [
    'its defragmentation',
    {
      type: 'observation',
      t: 5600,
      name: 'defragmented',
      member: 'm2',
      data: { startedMs: 5000, durationMs: 600 },
    },
    'held',
  ],
  ['a stall', { type: 'stall', t: 5500, where: 'drill', lastedMs: 450 }, 'inconclusive'],
  ['a later stall', { type: 'stall', t: 6900, where: 'drill', lastedMs: 450 }, 'violated'],
])('a member is silent during %s', ([, event, status]) => {
  const run = runOf({ events: [spared, event], operations: [...calm, hang(5000, 600)] });
  expect(excuse(run, assertion.judge(run)).status).toBe(status);
});

const aPut = { kind: 'put', key: 'k', value: 'v' } as const;

test('a hang goes on after a request has given up', () => {
  const lost = notOk('unknown', aPut, { at: 5000, tookMs: 900, member: 'm2' });
  const run = runOf({ events: [spared], operations: [...calm, lost, hang(5950, 900)] });
  expect(othersSpared({ by: '1s' }).judge(run).summary).toBe('m2 served no request for 1.85 s');
});

test('a member that drill cannot connect to does not count as hanging', () => {
  const unsent = [5000, 5500, 6000, 6500].map((at) =>
    notOk('never-sent', aPut, { at, member: 'm2' }),
  );
  expect(judged(...calm, ...unsent).summary).toMatch(/^4 requests .* could not be sent/);
});

test('a fault just after the compared time is not blamed on the member', () => {
  const later = faultEvents({ name: 'pause', injectedMs: 7110 });
  const run = runOf({
    events: [spared, ...later],
    operations: [...calm, ...answers(4500, 5, 0, 'm2'), hang(6700, 3000)],
  });
  expect(othersSpared({ by: '1s' }).judge(run).status).toBe('held');
});

test('a wait from before does not excuse a later hang', () => {
  expect(judged(...calm, hang(4900, 400), hang(5500, 1000)).status).toBe('violated');
});

test.for([
  ['m2', 600, 'inconclusive'],
  ['m2', 50, 'violated'],
  ['m3', 600, 'violated'],
] as const)(
  'answers are slow while %s is defragmented for %i ms: %s',
  ([member, durationMs, status]) => {
    const data = { startedMs: 5000, durationMs };
    const done: JournalEvent = { type: 'observation', t: 5600, name: 'defragmented', member, data };
    const operations = [...answers(1000, 5), ...answers(5000, 5, 10)];
    expect(assertion.judge(runOf({ events: [spared, done], operations })).status).toBe(status);
  },
);

test('a member hangs although its clients wait to connect', () => {
  const unsent = [5000, 6000].map((at) =>
    notOk('never-sent', aPut, { at, tookMs: 1000, member: 'm2' }),
  );
  expect(judged(...calm, ...unsent).summary).toBe('m2 served no request for 2 s');
});

test('requests that could not be sent do not show that a member serves', () => {
  const unsent = [1, 2, 3, 4, 5].map((nth) =>
    notOk('never-sent', aPut, { at: 5000 + nth, member: 'm2' }),
  );
  const operations = [...calm, ...answers(5001, 5), ...answers(5002, 5), ...unsent];
  expect(assertion.judge(runWith({ events: [spared], operations })).status).toBe('inconclusive');
});

test('a defragmentation before does not make silence usual', () => {
  const data = { startedMs: 1000, durationMs: 1500 };
  const done: JournalEvent = {
    type: 'observation',
    t: 2500,
    name: 'defragmented',
    member: 'm2',
    data,
  };
  const operations = [...calm, hang(1000, 1500), hang(5000, 1000)];
  expect(assertion.judge(runOf({ events: [spared, done], operations })).status).toBe('violated');
});

test('a quick error does not lengthen the wait that follows', () => {
  const failed = notOk('failed', aPut, { at: 5000, tookMs: 2, member: 'm2' });
  expect(judged(...calm, failed, hang(5190, 850)).summary).toBe('m2 served no request for 850 ms');
});

test('a member that joined long before hangs like any other', () => {
  const joined = { type: 'membership', t: 200, member: 'm2', standing: 'voter' } as const;
  const lost = [5000, 6000].map((at) => notOk('unknown', aPut, { at, tookMs: 1000, member: 'm2' }));
  const run = runOf({ events: [joined, spared], operations: [...calm, ...lost] });
  expect(othersSpared({ by: '1s' }).judge(run).summary).toBe('m2 served no request for 2 s');
});

test('names the percentile if members are slow and one also hangs', () => {
  const { summary } = judged(...answers(1000, 5), ...answers(5000, 500), hang(4900, 3000));
  expect(summary).toMatch(
    /^Other members answered in 500 ms at p99, 5 ms before \(limit: 100 ms more\)$/,
  );
});

test('a long compaction does not show that a member answers', () => {
  const slow = notOk(
    'unknown',
    { kind: 'compact', revision: 5 },
    { at: 5000, tookMs: 3000, member: 'm2' },
  );
  const operations = [...answers(1000, 5), ...answers(5000, 5), slow];
  expect(assertion.judge(runWith({ events: [spared], operations }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringMatching(/m2/),
  });
});

test.for([
  [2, 'held'],
  [3, 'inconclusive'],
] as const)(
  'with %i of 200 requests rejected for lack of credentials, it is %s',
  ([count, status]) => {
    const error = { code: 3, message: 'etcdserver: user name is empty' };
    const during = answers(5000, 5).map((each, nth) =>
      nth < count ? notOk('failed', each.request, { at: each.invokedMs }, error) : each,
    );
    expect(judged(...answers(1000, 5), ...during).status).toBe(status);
  },
);

import { expect, test } from 'vitest';
import { faultsOf } from '../../src/facts/faults.ts';
import type { Reading } from '../../src/gameday/conditions.ts';
import { expectAlert, longestFaultMs, withAlert } from '../../src/gameday/expect-alert.ts';
import type { StageEnd } from '../../src/gameday/judge-day.ts';
import type { ScrapeGap } from '../../src/gameday/scrape-gap.ts';
import { faultEvents, isolate, runOf } from '../fixtures/run-builder.ts';
import { virtualClock } from '../fixtures/virtual-clock.ts';

const expected = { prometheus: 'http://p', name: 'Down', within: '5s' };
const reset = { name: 'reset', momentary: true };
const silent: Reading = { state: 'holds', value: 'silent' };
const firing: Reading = { state: 'broken', value: 'firing' };

async function stage(
  readAt: (t: number, isAboutPast: boolean) => Reading,
  lastsMs = 10_000,
  injectedMs?: number,
  faultMs = Infinity,
  answerMs = 0,
  onsetMs = 0,
  causesMs?: number[],
  {
    offsetMs = 0,
    rangeMs = 0,
    gapAgeMs = 0,
    expr = '',
    gap = undefined as ScrapeGap | undefined,
  } = {},
): Promise<StageEnd> {
  const clock = virtualClock();
  const run = expectAlert(
    expected,
    {
      clock,
      scrapeGap: async (_, lastedMs, mayStayDown) =>
        mayStayDown && lastedMs >= gapAgeMs ? gap : undefined,
      rangeMs: async () => rangeMs,
      offsetsMs: async () => [offsetMs, 86_400_000],
      expressionsOf: async () => (expr ? expr.split('; ') : []),
      comparesTimes: async () => offsetMs > 0,
      async read({ query }) {
        const reading = readAt(clock.nowMs(), query !== undefined);
        if (answerMs > 0) await clock.sleep(answerMs, new AbortController().signal);
        return reading;
      },
    },
    async () => {
      await clock.sleep(lastsMs, new AbortController().signal);
      return {
        state: 'passed',
        result: 'Reverted.',
        ...(injectedMs && { injectedMs }),
        ...(causesMs && { causesMs }),
        ...(onsetMs > 0 && { onsetMs }),
        ...(faultMs < Infinity && { faultMs }),
      };
    },
  );
  await clock.during(run);
  return run;
}

test.each<[string, (t: number) => Reading, StageEnd]>([
  [
    'in time',
    (t) => (t < 3000 ? silent : firing),
    { state: 'passed', result: 'Reverted. The alert Down fired after 3 s.' },
  ],
  [
    'too late',
    (t) => (t < 8000 ? silent : firing),
    { state: 'failed', result: 'Reverted. The alert Down fired after 8 s, later than 5 s.' },
  ],
  ['never', () => silent, { state: 'failed', result: 'Reverted. The alert Down did not fire.' }],
  [
    'before',
    () => firing,
    {
      state: 'inconclusive',
      result:
        'Reverted. The alert Down was pending or firing at the first answer, perhaps before the stage.',
    },
  ],
  [
    'nobody knows',
    () => ({ state: 'no data', value: 'lost' }),
    { state: 'inconclusive', result: 'Reverted. Whether Down fired in time is unknown: lost.' },
  ],
])('an alert that fires %s', async (_when, readAt, end) => {
  expect(await stage(readAt)).toEqual(end);
});

test('the time of an alert counts from the injection', async () => {
  const firesAt = (ms: number, injectedMs: number): Promise<StageEnd> =>
    stage((t) => (t < ms ? silent : firing), undefined, injectedMs);
  expect(await firesAt(8000, 4000)).toMatchObject({
    state: 'passed',
    result: 'Reverted. The alert Down fired after 4 s.',
  });
  expect(await firesAt(3000, 4000)).toMatchObject({
    state: 'inconclusive',
    result: 'Reverted. The alert Down fired before the fault was injected.',
  });
  expect(await firesAt(Infinity, 7000)).toMatchObject({
    state: 'inconclusive',
    result: 'Reverted. The alert Down did not fire, but had only 3 s of the 5 s that it may take.',
  });
});

test('a stage that ends before the alert had to fire proves nothing', () => {
  const end = { state: 'passed' } as const;
  expect(withAlert(end, expected, { ...silent, afterMs: 3000, isFirst: false })).toEqual({
    state: 'inconclusive',
    result: 'The alert Down did not fire, but had only 3 s of the 5 s that it may take.',
  });
});

test.each([0, 5000])('an alert that fires after exactly %i ms is in time', (afterMs) => {
  const alert = { ...firing, afterMs, isFirst: false };
  expect(withAlert({ state: 'passed' }, expected, alert).state).toBe('passed');
});

test('one lost answer at the end does not hide that the alert was silent', async () => {
  let isLost = false;
  const end = await stage((t) => {
    if (t < 10_000 || isLost) return silent;
    isLost = true;
    return { state: 'no data', value: 'lost' };
  });
  expect(end.state).toBe('failed');
});

test('an alert may have fired while Prometheus did not answer', async () => {
  const lost: Reading = { state: 'no data', value: 'no answer within 3 s' };
  const during = (fromMs: number, toMs: number): Promise<StageEnd> =>
    stage((t) => (t >= fromMs && t < toMs ? lost : silent), 30_000);
  expect(await during(2000, 20_000)).toEqual({
    state: 'inconclusive',
    result:
      'Reverted. Whether Down fired in time is unknown: there was no answer for 18 s (no answer within 3 s).',
  });
  expect((await during(2000, 5000)).state).toBe('failed');
  // The last answer comes exactly at the limit, and the next one is missed for exactly 10 s.
  expect((await during(6000, 16_000)).state).toBe('inconclusive');
  const firesUnseen = await stage((t) => (t < 2000 ? silent : t < 20_000 ? lost : firing), 30_000);
  expect(firesUnseen.state).toBe('inconclusive');
});

test('an alert that was never seen silent may be of an earlier stage', async () => {
  const lost: Reading = { state: 'no data', value: 'lost' };
  expect(await stage((t) => (t < 3000 ? lost : firing))).toEqual({
    state: 'inconclusive',
    result:
      'Reverted. The alert Down was pending or firing at the first answer, perhaps before the stage.',
  });
});

test('an alert without a rule does not count as silent', async () => {
  const noRule: Reading = { state: 'no data', value: 'Prometheus has no rule for the alert Down' };
  const end = await stage(() => noRule);
  expect(end).toEqual({
    state: 'inconclusive',
    result:
      'Reverted. Whether Down fired in time is unknown: Prometheus has no rule for the alert Down.',
  });
});

test('an alert is not blamed for a fault that had no effect', () => {
  const end = { state: 'inconclusive', result: 'The fault had no effect.' } as const;
  expect(withAlert(end, expected, { ...silent, afterMs: 10_000, isFirst: false })).toEqual({
    state: 'inconclusive',
    result: 'The fault had no effect. The alert Down did not fire.',
  });
});

test.for([
  ['only after the limit', 10_000, 25_000, silent, 'failed'],
  ['briefly at the limit', 3000, 8000, firing, 'inconclusive'],
] as const)('Prometheus does not answer %s', async ([, fromMs, toMs, after, state]) => {
  const lost: Reading = { state: 'no data', value: 'lost' };
  const end = await stage((t) => (t < fromMs ? silent : t < toMs ? lost : after), 30_000);
  expect(end.state).toBe(state);
});

test('an alert whose rule cannot be evaluated during the fault did not fire', async () => {
  const failing: Reading = { state: 'no data', value: 'The rule fails', isSilent: true };
  expect(await stage((t) => (t > 1000 && t < 20_000 ? failing : silent), 30_000)).toEqual({
    state: 'failed',
    result: 'Reverted. The alert Down did not fire. The rule fails.',
  });
});

const fault = (injectedMs: number, healingMs: number, more = {}) =>
  faultEvents({ id: `f${injectedMs}`, injectedMs: injectedMs + 50, healingMs }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, ...more } : event,
  );
const cuts = { name: 'flapping', flaps: isolate(['m1']), parameters: { on: 4000, off: 1000 } };

test.for([
  ['one fault', fault(1000, 4000), 3000],
  ['faults in turn', [...fault(1000, 3000), ...fault(5000, 8000), ...fault(9000, 9500)], 3000],
  ['faults that overlap', [...fault(1000, 5000), ...fault(2000, 3000), ...fault(4000, 8000)], 7000],
  ['faults without a break', [...fault(1000, 3000), ...fault(3000, 5000)], 4000],
  ['one cut of a flapping fault', fault(0, 25_000, cuts), 4000],
  ['damage', fault(1000, 2000, { undo: 'irreversible' }), Infinity],
  [
    'damage and a fault',
    [...fault(0, 500), ...fault(1000, 2000, { undo: 'irreversible' })],
    Infinity,
  ],
  ['a reset', fault(1000, 1100, reset), Infinity],
  ['a reset and a fault', [...fault(0, 500), ...fault(1000, 1100, reset)], 500],
  ['no fault', [], Infinity],
] as const)('measures how long an alert could see %s', ([, events, ms]) => {
  expect(longestFaultMs(faultsOf(runOf({ events })))).toBe(ms);
});

test.for([
  [4000, 'inconclusive'],
  [5000, 'failed'],
] as const)('silence after a fault of %d ms makes a long stage %s', async ([faultMs, state]) => {
  expect((await stage(() => silent, 30_000, 0, faultMs)).state).toBe(state);
});

test.for([
  [0, 'inconclusive'],
  [1000, 'passed'],
] as const)(
  'an alert that is pending from %d ms on makes the stage %s',
  async ([fromMs, state]) => {
    const pending: Reading = { ...silent, isPending: true };
    const end = await stage((t) => (t < fromMs ? silent : t < 3000 ? pending : firing));
    expect(end.state).toBe(state);
  },
);

test.for([
  [
    '..pppp',
    'inconclusive',
    'The alert Down or its cause was active before the fault was injected.',
  ],
  [
    'rrrr..',
    'inconclusive',
    'The alert Down or its cause was active before the fault was injected.',
  ],
  ['....r.', 'passed', 'The alert Down fired after 2.5 s.'],
  [
    'ffffff',
    'inconclusive',
    'The alert Down or its cause was active before the fault was injected.',
  ],
  ['.p..pp', 'passed', 'The alert Down fired after 2.5 s.'],
  ['....pp', 'passed', 'The alert Down fired after 2.5 s.'],
] as const)(
  'a fault at 3.5 s, and an alert that is pending in the seconds %s: %s',
  async ([seconds, state, text]) => {
    const readAt = (t: number): Reading =>
      ({
        '.': silent,
        p: { ...silent, isPending: true as const },
        r: { ...silent, readsPending: true as const },
        f: { ...silent, readsFiring: true as const },
      })[seconds.charAt(t / 1000)] ?? firing;
    expect(await stage(readAt, undefined, 3500)).toMatchObject({
      state,
      result: `Reverted. ${text}`,
    });
  },
);

test.for([
  [4500, 'inconclusive', 'fired after 3 s to 8 s, perhaps later than 5 s'],
  [7500, 'failed', 'fired after 6 s to 11 s, later than 5 s'],
] as const)('answers take 2 s, and the alert fires at %i ms: %s', async ([ms, state, text]) => {
  const { result, ...end } = await stage(
    (t) => (t < ms ? silent : firing),
    20_000,
    0,
    Infinity,
    2000,
  );
  expect([end.state, result]).toEqual([state, expect.stringContaining(text)]);
});

test('silence between answers that are far apart proves nothing', async () => {
  expect((await stage(() => silent, 60_000, 0, Infinity, 20_000)).state).toBe('inconclusive');
});

test.each([
  [firing, 'inconclusive'],
  [silent, 'failed'],
])(
  'an alert that is silent in answers 7 s apart, and was %j in between: %s',
  async (past, state) => {
    const readAt = (_: number, isAboutPast: boolean) => (isAboutPast ? past : silent);
    expect((await stage(readAt, 10_000, undefined, Infinity, 6000)).state).toBe(state);
  },
);

test('an alert that was still silent at the limit is late', () => {
  const alert = { ...firing, afterMs: 6000, silentForMs: 5000, isFirst: false };
  expect(withAlert({ state: 'passed' }, expected, alert).state).toBe('failed');
});

test('a lost answer does not replace the last one, in which the alert fires', async () => {
  const atEnd: Reading[] = [firing];
  const lost: Reading = { state: 'no data', value: 'lost' };
  const end = await stage((t) => (t < 4500 ? silent : (atEnd.pop() ?? lost)), 4500);
  expect(end.state).toBe('passed');
});

test.for([
  ['fires at the limit', 2000, 5000, 5000, 'passed', 'fired after 1 s to 5 s.'],
  ['fires late', 2000, 9000, 9000, 'inconclusive', 'there was no answer for 7 s'],
  ['is silent again, and fires late', 1000, 3000, 9000, 'failed', 'fired after 9 s'],
] as const)(
  'after a time without answers, the alert %s',
  async ([, fromMs, toMs, firesMs, state, text]) => {
    const lost: Reading = { state: 'no data', value: 'lost' };
    const end = await stage((t) =>
      t >= firesMs ? firing : t >= fromMs && t < toMs ? lost : silent,
    );
    expect(end).toEqual({ state, result: expect.stringContaining(text) as string });
  },
);

test('an alert may become pending at the moment of the injection', async () => {
  const pending: Reading = { ...silent, isPending: true };
  const readAt = (t: number): Reading => (t < 2000 ? silent : t < 4000 ? pending : firing);
  expect((await stage(readAt, undefined, 2000)).state).toBe('passed');
});

test('looks that are 2 s apart give one time', () => {
  const alert = { ...firing, afterMs: 4000, silentForMs: 2000, isFirst: false };
  expect(withAlert({ state: 'passed' }, expected, alert).result).toContain('fired after 4 s');
});

test.for([
  [6999, 'failed'],
  [7000, 'inconclusive'],
] as const)('silent answers that take %i ms each: %s', async ([answerMs, state]) => {
  const end = await stage(() => silent, 40_000, 16_000, Infinity, answerMs);
  expect(end.state).toBe(state);
});

test.for([
  [14_000, 22_000, 'inconclusive'],
  [18_000, 22_000, 'failed'],
  [Infinity, 12_000, 'inconclusive'],
  [Infinity, 22_000, 'failed'],
] as const)(
  'a member takes 10 s to stop: an alert at %d ms, under a fault of %d ms, is %s',
  async ([firesMs, faultMs, state]) => {
    const end = await stage((t) => (t < firesMs ? silent : firing), 30_000, 0, faultMs, 0, 10_000);
    expect(end.state).toBe(state);
  },
);

test.for([
  [14_000, 'failed'],
  [14_001, 'inconclusive'],
  [19_999, 'inconclusive'],
  [20_000, 'failed'],
] as const)('an alert at 20 s, with another cause at %d ms, is %s', async ([atMs, state]) => {
  const readAt = (t: number) => (t < 20_000 ? silent : firing);
  expect((await stage(readAt, 30_000, 0, 1000, 0, 0, [atMs])).state).toBe(state);
});

test('without a fault, drill does not know how long a silent alert had', () => {
  const alert = { ...silent, afterMs: 1000, isFirst: false };
  const { result } = withAlert({ state: 'passed', actedMs: 0 }, expected, alert);
  expect(result).toContain('may have had only 1 s');
});

test.for([
  ['..f', 'inconclusive'],
  ['..ppf', 'inconclusive'],
  ['...pf', 'passed'],
  ['...f', 'passed'],
  ['..rrf', 'passed'],
] as const)(
  'a fault at 1 s, and an alert with an offset of 2 s whose seconds are %s: %s',
  async ([seconds, state]) => {
    const readings: Record<string, Reading> = {
      '.': silent,
      p: { ...silent, isPending: true },
      r: { ...silent, readsPending: true },
    };
    const readAt = (t: number) => readings[seconds[Math.floor(t / 1000)] ?? 'f'] ?? firing;
    expect((await stage(readAt, 10_000, 1000, Infinity, 0, 0, [], { offsetMs: 2000 })).state).toBe(
      state,
    );
  },
);

test.for([
  ['blind', 3000, 'inconclusive', 'Whether Down fired in time is unknown: A gap.'],
  ['blind', 3001, 'passed', 'The alert Down fired after 3 s.'],
  ['job', 3000, 'passed', 'The alert Down fired after 3 s. A gap.'],
] as const)(
  'an alert fires at 3 s, and a gap of the kind %s hides series from %i ms on: %s',
  async ([kind, fromMs, state, text]) => {
    const gap = { kind, text: 'A gap', unreached: [{ fromMs: fromMs - 10_000, toMs: 0 }] };
    const end = await stage((t) => (t < 3000 ? silent : firing), 10_000, 0, Infinity, 0, 0, [], {
      gap,
    });
    expect(end).toMatchObject({ state, result: `Reverted. ${text}` });
  },
);

test.for([
  [370_000, 'Whether Down fired in time is unknown: A gap.'],
  [370_001, 'The alert Down fired after 1 min 02 s, later than 5 s.'],
] as const)('a baseline of 5 min, and a gap %i ms before the end', async ([ageMs, text]) => {
  const gap = { kind: 'blind', text: 'A gap' } as const;
  const options = { offsetMs: 300_000, gap, gapAgeMs: ageMs };
  const end = await stage(
    (t) => (t < 62_000 ? silent : firing),
    70_000,
    0,
    Infinity,
    0,
    0,
    [],
    options,
  );
  expect(end.result).toBe(`Reverted. ${text}`);
});

test.for([
  [130_000, 'inconclusive'],
  [130_001, 'failed'],
] as const)(
  'a silent alert with an offset of 2 min, and a start %i ms before the end: %s',
  async ([gapAgeMs, state]) => {
    const options = { offsetMs: 120_000, gap: { kind: 'blind', text: 'A gap' } as const, gapAgeMs };
    expect((await stage(() => silent, 10_000, 0, Infinity, 0, 0, [], options)).state).toBe(state);
  },
);

test.for([
  [Infinity, 70_000, 'inconclusive'],
  [Infinity, 70_001, 'failed'],
  [3000, 67_000, 'inconclusive'],
  [3000, 67_001, 'passed'],
] as const)(
  'an alert with a range of 1 min fires at %d ms, and a start was %i ms before the end: %s',
  async ([firesMs, gapAgeMs, state]) => {
    const options = { rangeMs: 60_000, gap: { kind: 'blind', text: 'A gap' } as const, gapAgeMs };
    const end = await stage(
      (t) => (t < firesMs ? silent : firing),
      10_000,
      0,
      Infinity,
      0,
      0,
      [],
      options,
    );
    expect(end.state).toBe(state);
  },
);

test.for([
  [1000, 15_000, 'inconclusive'],
  [999, 15_000, 'passed'],
  [1000, 0, 'passed'],
] as const)(
  'a fault at 1 s, and series that are missing from before the stage until %i ms, with a lead of %i: %s',
  async ([toMs, leadMs, state]) => {
    const unreached = [{ fromMs: -20_000, toMs: toMs - 10_000, leadMs }];
    const gap = { kind: 'some', text: 'A gap', unreached } as const;
    const readAt = (t: number) => (t < 3000 ? silent : firing);
    expect((await stage(readAt, 10_000, 1000, Infinity, 0, 0, [], { gap })).state).toBe(state);
  },
);

test.for([
  [3000, 60_000, 1000, 'inconclusive'],
  [3000, 60_000, 4000, 'passed'],
  [3000, 0, 1000, 'passed'],
  [7000, 0, 1000, 'inconclusive'],
  [8000, 0, 1000, 'failed'],
  [6000, 0, 5500, 'failed'],
  [Infinity, 60_000, 1000, 'failed'],
] as const)(
  'an alert fires at %d ms, has a range of %i ms, and a scrape is 2 s late from %i ms on: %s',
  async ([firesMs, rangeMs, dueMs, state]) => {
    const untried = [{ fromMs: dueMs - 10_000, toMs: dueMs - 8000 }];
    const gap = { kind: 'some', text: 'Prometheus skipped a scrape', untried } as const;
    const readAt = (t: number) => (t < firesMs ? silent : firing);
    const end = await stage(readAt, 10_000, undefined, Infinity, 0, 0, [], { rangeMs, gap });
    expect([end.state, end.result?.includes(gap.text)]).toEqual([state, dueMs < firesMs]);
  },
);

test.for([
  ['increase(x[1m]) > 0', 'passed'],
  ['sum by (job) (changes(x[1m])) >= 2', 'passed'],
  ['stalled > 0; rate(x[1m]) == bool 0', 'inconclusive'],
  ['changes(x[1m]) == 0', 'inconclusive'],
  ['rate(x[1m]) / rate(y[1m]) > 0.1', 'inconclusive'],
  ['absent(y) or rate(x[1m]) > 0', 'inconclusive'],
] as const)('%s fires in time after a skipped scrape: %s', async ([expr, state]) => {
  const gap = { kind: 'some', text: 'A skip', untried: [{ fromMs: -9000, toMs: -8000 }] } as const;
  const readAt = (t: number) => (t < 3000 ? silent : firing);
  const given = { rangeMs: 60_000, expr, gap };
  expect((await stage(readAt, 10_000, undefined, Infinity, 0, 0, [], given)).state).toBe(state);
});

test.for([
  [[[1000, 7000]], 'inconclusive'],
  [
    [
      [1000, 4000],
      [2000, 5000],
    ],
    'failed',
  ],
  [
    [
      [7000, 10_000],
      [1000, 4000],
    ],
    'inconclusive',
  ],
  [[[-9000, 1000]], 'failed'],
  [[[5000, 11_000]], 'inconclusive'],
] as const)(
  'an alert is silent for 10 s, with scrapes skipped at %j: %s',
  async ([spans, state]) => {
    const untried = spans.map(([from, to]) => ({ fromMs: from - 10_000, toMs: to - 10_000 }));
    const gap = { kind: 'some', text: 'A skip', untried } as const;
    expect((await stage(() => silent, 10_000, undefined, Infinity, 0, 0, [], { gap })).state).toBe(
      state,
    );
  },
);

test.for([
  [-8000, 'inconclusive'],
  [-10_000, 'passed'],
] as const)(
  'a skip from before the fault until %i ms may hide earlier events: %s',
  async ([toMs, state]) => {
    const gap = { kind: 'some', text: 'A skip', untried: [{ fromMs: -12_000, toMs }] } as const;
    const readAt = (t: number) => (t < 3000 ? silent : firing);
    const given = { rangeMs: 60_000, expr: 'increase(x[1m]) > 0', gap };
    expect((await stage(readAt, 10_000, undefined, Infinity, 0, 0, [], given)).state).toBe(state);
  },
);

test.for([
  [0, 6500, 'inconclusive'],
  [0, 7500, 'failed'],
  [60_000, 7500, 'inconclusive'],
] as const)(
  'after a skip from 3 to 6 s, a rule with a range of %i ms fires at %i ms: %s',
  async ([rangeMs, firesMs, state]) => {
    const untried = [{ fromMs: -7000, toMs: -4000 }];
    const given = {
      rangeMs,
      expr: 'x == 0',
      gap: { kind: 'some', text: 'A skip', untried },
    } as const;
    const readAt = (t: number) => (t < firesMs ? silent : firing);
    expect((await stage(readAt, 10_000, undefined, Infinity, 0, 0, [], given)).state).toBe(state);
  },
);

test.for([
  [3000, 'passed'],
  [8000, 'inconclusive'],
] as const)(
  'an alert fires at %i ms, and the scrapes cannot be checked: %s',
  async ([firesMs, state]) => {
    const gap = { kind: 'unknown', text: 'the scrapes could not be checked' } as const;
    const readAt = (t: number) => (t < firesMs ? silent : firing);
    const end = await stage(readAt, 10_000, undefined, Infinity, 0, 0, [], { gap });
    expect(end).toMatchObject({ state, result: expect.stringContaining(gap.text) });
  },
);

test('a gap before the alert counts, although another follows it', async () => {
  const unreached = [
    { fromMs: -9000, toMs: -8000 },
    { fromMs: -2000, toMs: -1000 },
  ];
  const stateWith = async (spans: typeof unreached) => {
    const gap = { kind: 'blind', text: 'A gap', unreached: spans } as const;
    const readAt = (t: number) => (t < 3000 ? silent : firing);
    return (await stage(readAt, 10_000, undefined, Infinity, 0, 0, [], { gap })).state;
  };
  expect(await stateWith(unreached)).toBe('inconclusive');
  expect(await stateWith(unreached.slice(1))).toBe('passed');
});

test.for([
  [[[0, 2000]], 'passed'],
  [
    [
      [-2000, 500],
      [1000, 2000],
    ],
    'inconclusive',
  ],
] as const)(
  'only a skip that spans the injection hides earlier events: %j is %s',
  async ([spans, state]) => {
    const untried = spans.map(([from, to]) => ({ fromMs: from - 10_000, toMs: to - 10_000 }));
    const gap = { kind: 'some', text: 'A skip', untried } as const;
    const readAt = (t: number) => (t < 3000 ? silent : firing);
    const given = { rangeMs: 60_000, expr: 'increase(x[1m]) > 0', gap };
    expect((await stage(readAt, 10_000, undefined, Infinity, 0, 0, [], given)).state).toBe(state);
  },
);

test('a skip that begins when the alert is seen is named', async () => {
  const gap = { kind: 'some', text: 'A skip', untried: [{ fromMs: -7000, toMs: -6000 }] } as const;
  const readAt = (t: number) => (t < 3000 ? silent : firing);
  const end = await stage(readAt, 10_000, undefined, Infinity, 0, 0, [], { gap });
  expect(end.result).toContain('A skip');
});

test('a skip excuses silence in a fault that lasts exactly as long as the limit', async () => {
  const gap = { kind: 'some', text: 'A skip', untried: [{ fromMs: -9000, toMs: -8000 }] } as const;
  const end = await stage(() => silent, 10_000, undefined, 5000, 0, 0, [], { gap });
  expect(end.state).toBe('inconclusive');
});

test.for([
  [2000, 'passed'],
  [2001, 'inconclusive'],
] as const)(
  'an alert that it reads is pending at 2 s, and the fault is injected at %i ms: %s',
  async ([injectedMs, state]) => {
    const readAt = (t: number) =>
      t < 4000 ? { ...silent, ...(t >= 2000 && { readsPending: true as const }) } : firing;
    expect((await stage(readAt, undefined, injectedMs)).state).toBe(state);
  },
);

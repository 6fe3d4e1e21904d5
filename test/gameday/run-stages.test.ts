import { expect, test } from 'vitest';
import type { Reading } from '../../src/gameday/conditions.ts';
import type { Day } from '../../src/gameday/day.ts';
import type { StageEnd } from '../../src/gameday/judge-day.ts';
import type { Condition, Stage } from '../../src/gameday/plan.ts';
import { runStages } from '../../src/gameday/run-stages.ts';
import type { ScrapeGap } from '../../src/gameday/scrape-gap.ts';
import { virtualClock } from '../fixtures/virtual-clock.ts';

const holds: Reading = { state: 'holds', value: '' };
const broken: Reading = { state: 'broken', value: 'bad' };
const noData: Reading = { state: 'no data', value: 'lost' };
const hypothesis: Condition = { check: 'writes' };
const stopCondition: Condition = { alert: 'Down' };

/** A day with one fault from 0 to 10 s; `read` says what the conditions say at each time. */
async function hold(
  read: (condition: Condition, t: number, sinceMs: number) => Reading,
  end: StageEnd = { state: 'passed' },
  lastWriteMs = (t: number) => t,
  first: Stage = { fault: 'stop' },
  scrapedMs: (t: number, condition: Condition) => number = (t) => t,
  conditions = [hypothesis],
  next: Stage = { backup: 'x' },
  gapAt: (
    t: number,
    condition: Condition,
    lastedMs: number,
  ) => ScrapeGap['kind'] | undefined = () => undefined,
): Promise<{ day: Day; t: number }> {
  const clock = virtualClock();
  const stop = new AbortController();
  const day: Day = {
    plan: 'x',
    startedAt: '2026-12-20T10:00:00.000Z',
    drillVersion: '1.0.0',
    state: 'running',
    roles: {},
    notices: [],
    stages: [
      { title: 'Fault stop', state: 'planned' },
      { title: 'Next', state: 'planned' },
    ],
    hypothesis: [{ title: 'writes', ...noData, broken: [], missing: [] }],
    notes: [],
    longestGapMs: 0,
    gaps: [],
  };
  const context = {
    plan: {
      hypothesis: conditions,
      stopConditions: [stopCondition],
      stages: [first, next],
    },
    day,
    stop,
    clock,
    read: async (condition: Condition, sinceMs: number) => read(condition, clock.nowMs(), sinceMs),
    dataAgeMs: async (condition: Condition) => clock.nowMs() - scrapedMs(clock.nowMs(), condition),
    async rangeMs({ query = '', alert }: Condition) {
      if (alert === 'Unlisted') {
        stop.abort('Ctrl-C');
        await clock.sleep(120_000, new AbortController().signal);
      }
      return query.includes('[1m]') || alert === 'Flaky' ? 60_000 : 0;
    },
    lagMs: async () => 0,
    lingersMs: async () => 0,
    offsetsMs: async () => [0],
    comparesTimes: async () => false,
    expressionsOf: async () => [],
    async scrapeGap(
      condition: Condition,
      lastedMs: number,
      mayStayDown: boolean,
    ): Promise<ScrapeGap | undefined> {
      const kind = gapAt(clock.nowMs(), condition, lastedMs);
      if (kind === 'blind')
        return { kind, text: 'a gap', untried: [{ fromMs: -lastedMs, toMs: 0 }] };
      return kind && { kind: mayStayDown && kind === 'ongoing' ? 'some' : kind, text: 'a gap' };
    },
    whyBlind: async ({ query }: Condition) => (query === 'typo' ? 'no series' : undefined),
    lastWriteMs: () => lastWriteMs(clock.nowMs()),
    isRisky: async ({ fault }: Stage) => fault === 'kill',
    async perform({ backup }: Stage): Promise<StageEnd> {
      if (backup !== undefined) return { state: 'passed' };
      await clock.sleep(10_000, stop.signal);
      return stop.signal.aborted ? { state: 'stopped' } : end;
    },
    continued: () => new Promise<void>(() => undefined),
    print: () => undefined,
  };
  await clock.during(runStages(context));
  return { day, t: clock.nowMs() };
}

test('a day on which everything holds passes', async () => {
  const { day } = await hold(() => holds);
  expect(day).toMatchObject({
    state: 'passed',
    stages: [{ state: 'passed' }, { state: 'passed' }],
  });
});

test('does not start while something does not hold, but asks a second time for missing data', async () => {
  const { day } = await hold(() => broken);
  expect(day).toMatchObject({ state: 'not-started', stages: [{ state: 'planned' }, {}] });
  expect((await hold((_, t) => (t === 0 ? noData : holds))).day.state).toBe('passed');
  expect((await hold(() => noData)).day).toMatchObject({
    state: 'not-started',
    reason: expect.stringContaining('this had no data'),
  });
});

test.for([
  ['broken', broken],
  ['without data', noData],
] as const)('a stop condition that is %s stops the day at once', async ([, reading]) => {
  const { day, t } = await hold((condition, now) =>
    condition === stopCondition && now >= 3000 ? reading : holds,
  );
  expect(day).toMatchObject({
    state: 'stopped',
    reason: `Stop condition: no alert Down (${reading.value})`,
    stages: [{ state: 'stopped' }, { state: 'planned' }],
  });
  expect(t).toBeLessThanOrEqual(5000);
});

test('a stage that drill cannot start stops the day, which keeps its result', async () => {
  const next = {
    get backup(): string {
      throw new Error('spawn ENOMEM');
    },
  };
  const { day } = await hold(
    () => holds,
    undefined,
    undefined,
    undefined,
    undefined,
    undefined,
    next,
  );
  expect(day).toMatchObject({
    state: 'stopped',
    reason: 'Next: drill failed: spawn ENOMEM',
    stages: [{ state: 'passed' }, { state: 'stopped' }],
  });
});

test('one lost answer neither stops nor fails a day', async () => {
  const lost = new Set<Condition>();
  const { day } = await hold((condition, t) => {
    if (t < 9000 || lost.has(condition)) return holds;
    lost.add(condition);
    return noData;
  });
  expect(lost.size).toBe(2);
  expect(day.state).toBe('passed');
});

test('one lost answer does not end the wait for a scrape', async () => {
  let asked = 0;
  // Without its oldest series, the data looks half a second old.
  const scrapedMs = (t: number) => (++asked === 3 ? t - 500 : t < 60_000 ? 0 : t);
  const { t } = await hold(() => holds, undefined, undefined, undefined, scrapedMs, []);
  expect(t).toBeGreaterThanOrEqual(60_000);
});

test('nor does a Prometheus that is away for a moment', async () => {
  const scrapedMs = (t: number) => (t < 11_000 ? NaN : t < 60_000 ? 0 : t);
  const { t } = await hold(() => holds, undefined, undefined, undefined, scrapedMs, []);
  expect(t).toBeGreaterThanOrEqual(60_000);
});

test('every moment is looked at, until the last one', async () => {
  const seen: [number, number][] = [];
  const { day, t: end } = await hold((condition, t, sinceMs) => {
    if (condition === hypothesis && sinceMs < t) seen.push([sinceMs, t]);
    return holds;
  });
  for (const [index, [fromMs]] of seen.entries())
    expect(fromMs).toBeLessThanOrEqual(seen[index - 1]?.[1] ?? 0);
  expect(seen.at(-1)?.[1]).toBe(end);
  expect(day.state).toBe('passed');
});

test('a stage fails if the hypothesis does not hold again', async () => {
  const { day } = await hold((condition, t) =>
    condition === hypothesis && t >= 5000 ? broken : holds,
  );
  expect(day).toMatchObject({ state: 'failed', stages: [{ state: 'failed' }, {}] });
  expect(day.stages[0]?.result).toMatch(/did not hold again within 60 s/);
});

test.for([
  [broken, 'failed', 'The hypothesis did not hold: writes pause for at most 2s (bad).'],
  [noData, 'inconclusive', 'The hypothesis had no data: writes pause for at most 2s (lost).'],
] as const)(
  'a stage during which the hypothesis says %j for a while is %s, and the next one is not',
  async ([reading, state, result]) => {
    const { day } = await hold((condition, t) =>
      condition === hypothesis && t >= 3000 && t < 7000 ? reading : holds,
    );
    expect(day).toMatchObject({ state, stages: [{ state, result }, { state: 'passed' }] });
  },
);

test.for<[Stage, Stage, string[]]>([
  [{ fault: 'stop' }, { backup: 'x' }, ['failed', 'passed']],
  [{ backup: 'x' }, { fault: 'stop' }, ['passed', 'failed']],
])(
  'a pause of writes that ends with the fault has ended: %j, %j',
  async ([first, next, states]) => {
    const { day } = await hold(
      (condition, t, sinceMs) =>
        condition === hypothesis && t >= 9500 && sinceMs < 9900 ? broken : holds,
      undefined,
      undefined,
      first,
      undefined,
      undefined,
      next,
    );
    expect(day.stages.map(({ state }) => state)).toEqual(states);
    expect(day.hypothesis).toMatchObject([{ state: 'holds', broken: [{ toMs: 10_000 }] }]);
  },
);

test('a stage has not passed if the first scrape after its fault stops the day', async () => {
  const { day } = await hold(
    (condition, t) => (condition === stopCondition && t >= 20_000 ? broken : holds),
    undefined,
    undefined,
    undefined,
    (t) => (t < 25_000 ? 0 : t),
  );
  expect(day.stages.map(({ state }) => state)).toEqual(['stopped', 'planned']);
  expect(day.stages[0]?.result).toBe('The day was stopped before its effects were known.');
});

test.for<[Stage, Reading, Day['state']]>([
  [{ pause: 'Pull the plug', for: '6s' }, broken, 'failed'],
  [{ pause: 'Pull the plug', for: '6s' }, holds, 'passed'],
  [{ backup: 'x' }, broken, 'failed'],
])('a day that ends with %j waits for a scrape, which says %j: %s', async ([last, says, state]) => {
  const { day } = await hold(
    (condition, t) => (condition === hypothesis && t >= 15_000 ? says : holds),
    undefined,
    undefined,
    { pause: 'Get ready', for: '1s' },
    (t) => (t < 15_000 ? 0 : t),
    undefined,
    last,
  );
  expect(day.stages.map((stage) => stage.state)).toEqual(['passed', state]);
});

test('a fault that could not be reverted ends the day', async () => {
  const { day } = await hold(() => holds, { state: 'cleanup-failed' });
  expect(day).toMatchObject({
    state: 'failed',
    reason: 'Fault stop: something could not be reverted or removed',
    stages: [{ state: 'cleanup-failed' }, { state: 'planned' }],
  });
});

test.for([
  [Infinity, 'failed'],
  [20_000, 'passed'],
] as const)('writes stop at 5 s, may pause for 30 s, and resume at %d: %s', async ([at, state]) => {
  const lastWriteMs = (t: number) => (t < at ? Math.min(t, 5000) : t);
  const { day } = await hold(
    ({ check }, t) => (t - lastWriteMs(t) > 30_000 && check ? broken : holds),
    undefined,
    lastWriteMs,
  );
  expect(day).toMatchObject({ state, stages: [{ state }, {}] });
});

test('a stage is not credited with an alert of the stage before, which was scraped late', async () => {
  const expectAlert = { prometheus: 'http://p', name: 'Late', within: '8s' };
  const { day } = await hold(
    ({ alert }, now) => (alert === 'Late' && now >= 15_000 ? broken : holds),
    undefined,
    undefined,
    undefined,
    (now, { alert }) => (alert === 'Late' && now < 15_000 ? 0 : now),
    undefined,
    { fault: 'stop', expectAlert },
  );
  expect(day.stages.map(({ state }) => state)).toEqual(['passed', 'inconclusive']);
});

test('nor with an alert whose data was not scraped between the stages', async () => {
  const expectAlert = { prometheus: 'http://p', name: 'Late', within: '8s' };
  const { day } = await hold(
    ({ alert }, now) => (alert === 'Late' && now >= 385_000 ? broken : holds),
    undefined,
    undefined,
    undefined,
    (now, { alert }) => (alert === 'Late' && now < 385_000 ? 0 : now),
    undefined,
    { fault: 'stop', expectAlert },
  );
  expect(day.stages[1]).toMatchObject({
    state: 'inconclusive',
    result: expect.stringContaining('It may belong to an earlier fault: the newest sample'),
  });
});

test.for([
  [15_000, holds, 'passed'],
  [120_000, holds, 'passed'],
  [60_000, broken, 'failed'],
  [400_000, holds, 'inconclusive'],
] as const)(
  'if the first scrape after a fault is at %d ms and says %j, the day is %s',
  async ([atMs, reading, state]) => {
    const { day, t } = await hold(
      (condition, now) => (condition === hypothesis && now >= atMs ? reading : holds),
      undefined,
      undefined,
      undefined,
      (now) => (now < atMs ? 0 : now),
    );
    expect(day.state).toBe(state);
    if (state === 'passed') expect(t - atMs).toBeOneOf([0, 1000]);
    if (state === 'inconclusive')
      expect(day.stages[0]?.result).toContain('the newest sample of a series is');
  },
);

test.for([
  [0, 'the newest sample of a series is'],
  [-Infinity, 'scrapes nothing for it'],
] as const)(
  'a day whose stop condition was last scraped at %d is inconclusive',
  async ([atMs, why]) => {
    const { day } = await hold(
      () => holds,
      undefined,
      undefined,
      undefined,
      (now, condition) => (condition === stopCondition ? atMs : now),
    );
    expect(day.state).toBe('inconclusive');
    expect(day.stages[0]?.result).toContain('Whether a stop condition is met was not known');
    expect(day.stages[0]?.result).toContain(why);
  },
);

test.for([
  [100_000, holds, 'passed', 'isPending'],
  [100_000, broken, 'failed', 'isPending'],
  [100_000, broken, 'failed', 'readsPending'],
  [900_000, holds, 'inconclusive', 'isPending'],
] as const)(
  'if an alert is pending until %d ms, with one lost answer, and then says %j, the day is %s (%s)',
  async ([untilMs, reading, state, how]) => {
    const alert = { alert: 'Slow' };
    const pending: Reading = { ...holds, [how]: true };
    const { day } = await hold(
      (condition, now) =>
        condition !== alert || now < 5000
          ? holds
          : now === 20_000
            ? noData
            : now < untilMs
              ? pending
              : reading,
      undefined,
      undefined,
      undefined,
      undefined,
      [alert],
    );
    expect(day.state).toBe(state);
  },
);

test.for([
  ['job', hypothesis, 0, 'inconclusive'],
  ['job', stopCondition, 0, 'passed'],
  ['blind', hypothesis, 0, 'inconclusive'],
  ['some', hypothesis, 0, 'passed'],
  ['unknown', hypothesis, 0, 'passed'],
  ['some', hypothesis, 60_000, 'passed'],
  ['some', stopCondition, Infinity, 'inconclusive'],
] as const)(
  'a gap in the scrapes of kind %s behind %j, with a target down until %d: %s',
  async ([kind, behind, backMs, state]) => {
    const usual = [undefined, undefined, undefined, undefined, undefined, undefined] as const;
    const { day } = await hold(
      () => holds,
      ...usual,
      (t, condition) => (condition === behind ? (t < backMs ? 'ongoing' : kind) : undefined),
    );
    expect(day.state).toBe(state);
    expect(day.stages[0]?.result).toMatch(/^Data .*: a gap\.$/);
  },
);

test.for([
  ['job', { pause: 'Stop m1', for: '5s' }, 'inconclusive'],
  ['job', { backup: 'x' }, 'inconclusive'],
  ['ongoing', { pause: 'Stop m1', for: '5s' }, 'passed'],
] as const)(
  'a gap of kind %s in %j, which is not the last stage: %s',
  async ([kind, stage, state]) => {
    const gaps = [kind];
    const { day, t } = await hold(
      () => holds,
      undefined,
      undefined,
      stage,
      ...([undefined, undefined, undefined] as const),
      (nowMs, _, lastedMs) => (lastedMs <= nowMs ? gaps.shift() : undefined),
    );
    expect(day.stages[0]).toMatchObject({ state, result: expect.stringMatching(/: a gap\.$/) });
    expect(t).toBeLessThan(60_000);
  },
);

test('a stage is inconclusive if no new sample follows the return of a target', async () => {
  const { day } = await hold(
    () => holds,
    undefined,
    undefined,
    undefined,
    (t) => Math.min(t, 20_000),
    undefined,
    undefined,
    (t) => (t < 60_000 ? 'ongoing' : undefined),
  );
  expect(day.stages[0]).toMatchObject({
    state: 'inconclusive',
    result: expect.stringMatching(/^Data is missing for .*: the newest sample of a series is /),
  });
});

test.for([
  [50_000, broken, 'failed'],
  [50_000, holds, 'passed'],
  [8000, broken, 'failed'],
] as const)(
  'if an alert fires at %d ms, and the rule that reads it then says %j, the day is %s',
  async ([firesMs, reading, state]) => {
    const alert = { alert: 'Page' };
    const evaluatedMs = (now: number): number => now - (now % 20_000);
    const { day } = await hold(
      (condition, now) => {
        if (condition !== alert || now < 5000) return holds;
        if (now < firesMs) return { ...holds, readsPending: true };
        return evaluatedMs(now) < firesMs ? holds : reading;
      },
      undefined,
      undefined,
      { backup: 'x' },
      evaluatedMs,
      [alert],
      { fault: 'stop' },
    );
    expect(day.state).toBe(state);
  },
);

test('a condition is asked for its data while another one still waits', async () => {
  const asked: number[] = [];
  const scrapedMs = (t: number, condition: Condition): number => {
    if (condition === stopCondition) asked.push(t);
    return t < 60_000 ? 0 : t;
  };
  await hold(() => holds, undefined, undefined, undefined, scrapedMs);
  expect(asked.slice(0, 3)).toEqual([0, 10_000, 11_000]);
});

test.for([
  [undefined, 'passed'],
  ['some', 'failed'],
] as const)(
  'after the gap %s, a day whose rule fires one evaluation later has %s',
  async ([gap, state]) => {
    const everyHalfMinute = (t: number) => t - (t % 30_000) - 1000;
    const { day } = await hold(
      (condition, t) => (condition === hypothesis && t >= 90_000 ? broken : holds),
      undefined,
      undefined,
      undefined,
      everyHalfMinute,
      undefined,
      undefined,
      (t) => (t < 50_000 ? gap : undefined),
    );
    expect(day.state).toBe(state);
  },
);

const slowAlert = { alert: 'Slow' };
/** The alert is pending from the first time, and fires from the second to the third. */
const alerting =
  (pendingMs: number, firesMs: number, endsMs: number) =>
  (condition: Condition, t: number): Reading => {
    if (condition !== slowAlert || t < pendingMs || t >= endsMs) return holds;
    return t < firesMs ? { ...holds, isPending: true } : broken;
  };
const usualDay = [undefined, undefined, undefined, undefined] as const;

test('an alert that one fault leaves pending is not blamed on the next', async () => {
  const { day } = await hold(alerting(5000, 15_000, 30_000), ...usualDay, [slowAlert], {
    fault: 'delay',
  });
  expect(day.stages.map(({ state }) => state)).toEqual(['failed', 'passed']);
});

test.for([
  [2000, 30_000, 'not-started'],
  [2000, 2000, 'passed'],
] as const)(
  'an alert is pending before the day, and fires from %i to %i: %s',
  async ([firesMs, endsMs, state]) => {
    const { day } = await hold(alerting(0, firesMs, endsMs), ...usualDay, [slowAlert]);
    expect(day.state).toBe(state);
  },
);

test('a lost answer does not end the wait for a target that is down', async () => {
  const { day } = await hold(
    () => holds,
    ...usualDay,
    undefined,
    undefined,
    (t) => (t === 15_000 ? 'unknown' : t < 400_000 ? 'ongoing' : undefined),
  );
  expect(day.stages[0]).toMatchObject({
    state: 'inconclusive',
    result: expect.not.stringContaining('incomplete'),
  });
});

test.for([
  [{ fault: 'stop' }, true],
  [{ pause: 'Briefing', for: '5s' }, false],
] as const)('after %j, a stage waits for the range of its alert: %s', async ([first, waits]) => {
  const next = { fault: 'stop', expectAlert: { prometheus: 'p', name: 'Flaky', within: '5s' } };
  const { day } = await hold(() => holds, undefined, undefined, first, undefined, undefined, next);
  const [{ endedMs = NaN } = {}, { startedMs = NaN } = {}] = day.stages;
  expect(startedMs - endedMs).toBe(waits ? 60_000 : 0);
});

test('a stage that expects an alert waits for the samples of a pause before it', async () => {
  const next = { fault: 'delay', expectAlert: { prometheus: 'p', name: 'Slow', within: '1m' } };
  const scrapedMs = (t: number): number => t - (t % 60_000);
  const { day } = await hold(
    () => holds,
    undefined,
    undefined,
    { pause: 'Restart m1', for: '5s' },
    scrapedMs,
    undefined,
    next,
  );
  expect(day.stages[1]?.startedMs).toBeGreaterThanOrEqual(60_000);
});

test.for([
  [2000, 'not-started'],
  [Infinity, 'passed'],
] as const)(
  'a stop condition is pending before the day, and fires at %d: %s',
  async ([firesMs, state]) => {
    const { day } = await hold((condition, t) => {
      if (condition !== stopCondition) return holds;
      return t < firesMs ? { ...holds, isPending: true } : broken;
    });
    expect(day.state).toBe(state);
  },
);

test('an alert that is silent only until the first scrape keeps the day from starting', async () => {
  const { day } = await hold(
    (condition, t) => (condition === slowAlert && t >= 5000 ? broken : holds),
    undefined,
    undefined,
    undefined,
    (t) => (t < 5000 ? -Infinity : t),
    [slowAlert],
  );
  expect(day.state).toBe('not-started');
});

test('missing data does not end the wait for a pending alert', async () => {
  const { day } = await hold(
    (condition, t) =>
      condition === slowAlert && t >= 12_000 && t < 16_000
        ? noData
        : alerting(5000, 20_000, 35_000)(condition, t),
    ...usualDay,
    [slowAlert],
    { fault: 'delay' },
  );
  expect(day.stages.map(({ state }) => state)).toEqual(['failed', 'passed']);
});

test.for([
  [Infinity, 'inconclusive'],
  [3000, 'passed'],
] as const)(
  'Prometheus does not look for a while, and the expected alert fires at %d: %s',
  async ([firesMs, state]) => {
    const first = { fault: 'stop', expectAlert: { prometheus: 'p', name: 'Slow', within: '5s' } };
    const { day } = await hold(
      ({ alert }, t) => (alert === 'Slow' && t >= firesMs ? broken : holds),
      undefined,
      undefined,
      first,
      undefined,
      undefined,
      undefined,
      (_, { alert }) => (alert === 'Slow' ? 'blind' : undefined),
    );
    expect(day.stages[0]?.state).toBe(state);
  },
);

test.for(['blind', 'job'] as const)(
  'a pending alert ends during a gap of the kind %s',
  async (kind) => {
    const { day } = await hold(
      alerting(5000, 40_000, 40_000),
      ...usualDay,
      [slowAlert],
      undefined,
      (t) => (t > 20_000 ? kind : undefined),
    );
    expect(day.stages[0]?.state).toBe('inconclusive');
  },
);

test.for([
  [20_000, 'inconclusive'],
  [Infinity, 'passed'],
] as const)(
  'Prometheus restarts at %d, while drill waits for a target that is back: %s',
  async ([restartMs, state]) => {
    const { day } = await hold(
      () => holds,
      undefined,
      undefined,
      undefined,
      (t) => t - (t % 15_000) - 100,
      [slowAlert],
      undefined,
      (t, _, lastedMs) => (t - lastedMs <= restartMs && restartMs < t ? 'blind' : 'some'),
    );
    expect(day.stages[0]?.state).toBe(state);
  },
);

test('Prometheus restarts while drill waits for a target that only a stop condition reads', async () => {
  const { day } = await hold(
    () => holds,
    undefined,
    undefined,
    undefined,
    undefined,
    [slowAlert],
    undefined,
    (t, condition) => (t > 20_000 ? 'blind' : condition === stopCondition ? 'ongoing' : undefined),
  );
  expect(day.stages[0]?.state).toBe('inconclusive');
  expect(day.stages[0]?.result?.match(/a gap/g)).toHaveLength(2);
});

test.for([
  [65_000, 'failed'],
  [Infinity, 'passed'],
] as const)('a day whose range of a minute shows a fault at %d ms has %s', async ([ms, state]) => {
  const rate: Condition = { query: 'rate(orders[1m])', is: '> 0' };
  const read = (condition: Condition, t: number) =>
    condition === rate && t >= ms ? broken : holds;
  const { day } = await hold(read, undefined, undefined, undefined, undefined, [rate]);
  expect(day.state).toBe(state);
});

test('a range must also pass after a pause, in which people may break something', async () => {
  const rate: Condition = { query: 'rate(orders[1m])', is: '> 0' };
  const read = (condition: Condition, t: number) =>
    condition === rate && t >= 180_000 ? broken : holds;
  const pause = { pause: 'Pull the plug', for: '2m' };
  const { day } = await hold(read, undefined, undefined, undefined, undefined, [rate], pause);
  expect(day.state).toBe('failed');
});

test('a day that is stopped does not wait for Prometheus to list its rules', async () => {
  const slow = [{ alert: 'Unlisted' }];
  const { t } = await hold(() => holds, undefined, undefined, undefined, undefined, slow);
  expect(t).toBeLessThan(120_000);
});

test.for([
  ['blind', 'inconclusive'],
  [undefined, 'failed'],
] as const)('a rate that stays low after the fault, with the gap %s: %s', async ([gap, state]) => {
  const rate: Condition = { prometheus: 'p', query: 'rate(orders[1m])', is: '> 0' };
  const read = (condition: Condition, t: number) =>
    condition === rate && t >= 10_000 ? broken : holds;
  const gapAt = (t: number) => (t > 60_000 ? gap : undefined);
  const { day } = await hold(read, ...usualDay, [rate], undefined, gapAt);
  expect(day.stages[0]?.state).toBe(state);
});

test.for([
  ['blind', 'inconclusive', 'is unknown: a gap'],
  ['job', 'passed', 'fired after 3 s. a gap.'],
  [undefined, 'passed', 'fired after 3 s.'],
] as const)(
  'an expected alert with a range fires in time, with the gap %s',
  async ([gap, state, text]) => {
    const first = { fault: 'stop', expectAlert: { prometheus: 'p', name: 'Flaky', within: '5s' } };
    const { day } = await hold(
      ({ alert }, t) => (alert === 'Flaky' && t >= 3000 ? broken : holds),
      undefined,
      undefined,
      first,
      undefined,
      undefined,
      undefined,
      (_, { alert }) => (alert === 'Flaky' ? gap : undefined),
    );
    expect(day.stages[0]).toMatchObject({ state, result: expect.stringContaining(text) });
  },
);

test.for([
  [['b'], 'inconclusive'],
  [['a', 'b'], 'failed'],
] as const)(
  'one query on two servers stays broken on %j, and only b has a gap: %s',
  async ([servers, state]) => {
    const pair = ['b', 'a'].map((prometheus) => ({
      prometheus,
      query: 'rate(orders[1m])',
      is: '> 0',
    }));
    const read = ({ prometheus }: Condition, t: number) =>
      t >= 10_000 && servers.some((each) => each === prometheus) ? broken : holds;
    const gapAt = (t: number, { prometheus }: Condition) =>
      t > 60_000 && prometheus === 'b' ? 'blind' : undefined;
    for (const conditions of [pair, pair.toReversed()]) {
      const { day } = await hold(read, ...usualDay, conditions, undefined, gapAt);
      expect(day.stages[0]?.state).toBe(state);
    }
  },
);

test('a day is inconclusive if its hypothesis never had a series', async () => {
  const blind = [{ query: 'typo' }];
  const { day } = await hold(() => holds, undefined, undefined, undefined, undefined, blind);
  expect(day).toMatchObject({
    state: 'inconclusive',
    reason: 'The hypothesis had no data: writes (no series)',
  });
});

test.for([
  [{ drill: 'kill' }, { fault: 'kill' }, 'skipped'],
  [{ rehearse: 'x' }, { fault: 'kill' }, 'skipped'],
  [{ drill: 'kill' }, { backup: 'x' }, 'passed'],
  [{ exercise: 'x' }, { fault: 'kill' }, 'failed'],
] as const)('after %j has failed, %j is %s', async ([first, next, state]) => {
  const failed = { state: 'failed' } as const;
  const { day } = await hold(() => holds, failed, undefined, first, undefined, undefined, next);
  expect(day).toMatchObject({ state: 'failed', stages: [failed, { state }] });
});

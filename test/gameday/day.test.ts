import { expect, test } from 'vitest';
import {
  checklist,
  type Day,
  daySchema,
  followUps,
  kindOf,
  reactions,
} from '../../src/gameday/day.ts';
import { renderDay } from '../../src/gameday/page.ts';
import { virtualDay } from '../fixtures/virtual-day.ts';

const day: Day = {
  plan: 'Lose <the> leader',
  startedAt: '2026-12-20T10:00:00.000Z',
  drillVersion: '1.0.0',
  state: 'failed',
  endedMs: 100_000,
  roles: { owner: 'everyone' },
  notices: [],
  stages: [
    { title: 'Take a backup', state: 'passed', startedMs: 0, endedMs: 5000 },
    {
      title: 'Drill kill',
      state: 'failed',
      startedMs: 10_000,
      endedMs: 40_000,
      result: 'Writes stopped.',
    },
  ],
  hypothesis: [
    {
      title: 'writes',
      state: 'holds',
      value: '',
      broken: [{ fromMs: 12_000, toMs: 20_000 }],
      missing: [],
    },
  ],
  notes: [
    { t: 2000, kind: 'noticed', text: 'too early' },
    { t: 15_000, kind: 'noticed', text: '<script>alert(1)</script>' },
    { t: 30_000, kind: 'question', text: 'Why did\nnobody call?', by: 'Bo' },
  ],
  longestGapMs: 8000,
  gaps: [{ fromMs: 12_000, toMs: 20_000 }],
};

test('times count from the first fault', () => {
  expect(reactions(day)).toEqual({ 'Time until noticed': 5000, 'Time until recovered': 10_000 });
  expect(reactions({ ...day, stages: day.stages.slice(0, 1) })).toEqual({});
});

test('times count from the injection, not from the start of its stage', () => {
  const [backup, kill] = day.stages;
  if (backup === undefined || kill === undefined) throw new Error('no stages');
  const later = { ...kill, startedMs: 14_000, injectedMs: 19_000 };
  const quiet = { ...backup, title: 'Drill steady-state' };
  const timed = { ...day, stages: [quiet, { ...kill, injectedMs: 13_000 }, later] };
  expect(reactions(timed)).toEqual({ 'Time until noticed': 2000, 'Time until recovered': 7000 });
});

test('what a later fault broke does not count for the first one', () => {
  const [hypothesis] = day.hypothesis;
  if (hypothesis === undefined) throw new Error('no hypothesis');
  const later: Day = {
    ...day,
    stages: [
      ...day.stages,
      { title: 'Fault pause on leader', state: 'passed', startedMs: 60_000, endedMs: 90_000 },
    ],
    hypothesis: [
      { ...hypothesis, broken: [...hypothesis.broken, { fromMs: 61_000, toMs: 70_000 }] },
    ],
    notes: [...day.notes, { t: 65_000, kind: 'diagnosed', text: 'It is paused' }],
  };
  expect(reactions(later)).toEqual(reactions(day));
  // Only the first stage has a time of injection, as before a rolling restart.
  const stages = later.stages.map((each, index) =>
    index === 1 ? { ...each, injectedMs: each.startedMs } : each,
  );
  expect(reactions({ ...later, stages })).toEqual(reactions(day));
});

test.for([
  ['Pause: stop one by hand', { 'Time until diagnosed': 55_000 }],
  ['Exercise lost-quorum', {}],
] as const)('what breaks during `%s` does not prolong the recovery', ([title, more]) => {
  const later: Day = {
    ...day,
    stages: [...day.stages, { title, state: 'passed', startedMs: 60_000 }],
    hypothesis: day.hypothesis.map((each) => ({
      ...each,
      broken: [...each.broken, { fromMs: 61_000, toMs: 70_000 }],
    })),
    notes: [...day.notes, { t: 65_000, kind: 'diagnosed', text: 'It was killed' }],
  };
  expect(reactions(later)).toEqual({ ...reactions(day), ...more });
});

test('what is still broken, or was only broken before the first fault, has not recovered', () => {
  const broken = (...spans: Day['hypothesis'][number]['broken']): Day => ({
    ...day,
    hypothesis: day.hypothesis.flatMap((each) => [each, { ...each, broken: spans }]),
  });
  expect(reactions(broken({ fromMs: 12_000 }))).toEqual({ 'Time until noticed': 5000 });
  const before = broken({ fromMs: 1000, toMs: 5000 });
  expect(reactions(before)).toMatchObject({ 'Time until recovered': 10_000 });
  const only = { ...before, hypothesis: before.hypothesis.slice(1) };
  expect(reactions(only)).toEqual({ 'Time until noticed': 5000 });
});

test('what failed and what is open is left to do', () => {
  expect(followUps(day)).toEqual([
    'Drill kill: Writes stopped.',
    'Did not hold once: writes',
    'Open question: Why did\nnobody call?',
  ]);
});

test('what drill did not see is left to do, too', () => {
  const expected = 'Nobody is paged';
  const unseen: Day = {
    ...day,
    state: 'stopped',
    notices: ['plan.yaml:5:7: `for` has no effect'],
    stages: [
      { title: 'Pause', state: 'passed', expected, startedMs: 50_000, endedMs: 60_000 },
      { title: 'Noted', state: 'passed', expected, startedMs: 10_000, endedMs: 40_000 },
      { title: 'Late', state: 'planned' },
    ],
    hypothesis: day.hypothesis.map((one) => ({ ...one, broken: [], missing: one.broken })),
    notes: day.notes.slice(0, 2),
  };
  expect(followUps({ ...unseen, state: 'stopped', reason: 'Ctrl-C' }).at(-1)).toBe(
    'The day was stopped: Ctrl-C',
  );
  expect(followUps(unseen)).toEqual([
    'plan.yaml:5:7: `for` has no effect',
    'Pause: nobody noted whether this happened: Nobody is paged',
    'Late: it did not run',
    'Had no data once: writes',
  ]);
});

test('the checklist is Markdown in which text stays text', () => {
  const text = '<b>bold</b> [l](http://x) @everyone\n# a\u001B[31m';
  const written = checklist({
    ...day,
    stages: [],
    hypothesis: [],
    notes: [{ t: 1, kind: 'question', text }],
  });
  expect(written.split('\n')).toHaveLength(2);
  expect(written).toMatch(/^- \[ \] Open question: /);
  expect(written.slice(5)).not.toMatch(/[<>[\]@]|\p{Cc}.|(?<!&)#/u);
});

test('the checklist keeps URLs and queries readable', () => {
  const url = 'http://grafana/d/etcd?from=now-1h&var_job=etcd#top';
  const text = `Why is max(etcd_server_has_leader) >= 1 at ${url}? _Really_`;
  const notes = [{ t: 1, kind: 'question' as const, text }];
  expect(checklist({ ...day, stages: [], hypothesis: [], roles: {}, notes })).toBe(
    `- [ ] Open question: Why is max(etcd_server_has_leader) >= 1 at <${url}>? &#95;Really&#95;\n`,
  );
});

test('a pause that was stopped or never began is no follow-up', async () => {
  const stages = [{ pause: 'Look' }, { pause: 'Talk' }];
  const stopped = await virtualDay({ stages, stoppedAtMs: 5000 });
  expect(followUps(stopped)).toEqual(['The day was stopped: Ctrl-C']);
});

test('the page escapes what people write', () => {
  for (const live of [undefined, { token: 't', leader: 'm1', writesPerSecond: 9 }]) {
    const page = renderDay(day, { nowMs: 50_000, ...(live && { live }) });
    expect(page).not.toContain('<script>alert');
    expect(page).toContain('Lose &#60;the&#62; leader');
  }
});

test('the live page links to reports with the token that opens them', () => {
  const stages = [{ title: 'x', state: 'passed' as const, report: 'stages/a b#1/report.html' }];
  const live = { token: 't', leader: 'm1', writesPerSecond: 9 };
  const link = 'href="stages/a%20b%231/report.html';
  expect(renderDay({ ...day, stages }, { nowMs: 1, live })).toContain(`${link}?token=t"`);
  expect(renderDay({ ...day, stages }, { nowMs: 1 })).toContain(`${link}"`);
});

test('the live page does not prepare the cluster between two stages', () => {
  const headline = (state: 'planned' | 'passed') =>
    renderDay(
      { ...day, state: 'running', reason: undefined, stages: [{ title: 'x', state }] },
      { nowMs: 1, live: { token: 't', leader: 'm1', writesPerSecond: 9 } },
    );
  expect(headline('planned')).toContain('Preparing the cluster');
  expect(headline('passed')).not.toContain('Preparing the cluster');
});

test('the end of the data is no recovery', () => {
  const until = (...missing: Day['hypothesis'][number]['missing']): number | undefined =>
    reactions({ ...day, hypothesis: day.hypothesis.map((each) => ({ ...each, missing })) })[
      'Time until recovered'
    ];
  expect(until({ fromMs: 20_000 })).toBeUndefined();
  expect(until({ fromMs: 20_000, toMs: 50_000 })).toBeUndefined();
  expect(until({ fromMs: 25_000 })).toBe(10_000);
});

test('the second fault of a stage does not prolong the recovery from the first', () => {
  const stages = day.stages
    .slice(1)
    .map((each) => ({ ...each, injectedMs: 11_000, againMs: 25_000 }));
  const hypothesis = day.hypothesis.map((each) => ({
    ...each,
    broken: [...each.broken, { fromMs: 27_000, toMs: 30_000 }],
  }));
  expect(reactions({ ...day, stages, hypothesis })['Time until recovered']).toBe(9000);
});

test('a day without a fault has no times', () => {
  expect(reactions({ ...day, cluster: [] })).toEqual({});
  const stages = day.stages.map((each) => ({ ...each, title: 'Drill steady-state' }));
  expect(reactions({ ...day, stages })).toEqual({});
});

test('there is no time until recovered beside a doubtful break', () => {
  const withDoubt = (fromMs: number, toMs: number): Day => ({
    ...day,
    hypothesis: day.hypothesis.map((each) => ({ ...each, doubtful: [{ fromMs, toMs }] })),
  });
  expect(reactions(withDoubt(21_000, 50_000))).toEqual({ 'Time until noticed': 5000 });
  expect(reactions(withDoubt(1000, 2000))).toEqual(reactions(day));
});

test.for([
  [14_000, 1],
  [16_000, 0],
] as const)('with a fault at 15 s, a note at %d ms leaves %d expectations open', ([t, open]) => {
  const stage = { title: 'x', state: 'passed', expected: 'A page', startedMs: 10_000 } as const;
  const stages = [{ ...stage, injectedMs: 15_000 }];
  const notes = [{ t, kind: 'noticed', text: 'Paged' } as const];
  expect(followUps({ ...day, stages, notes, hypothesis: [] })).toHaveLength(open);
});

test('a day that was saved with the times of its alert, and without kinds, opens with its figures', () => {
  const times = { injectedMs: 11_000, actedMs: 11_000, onsetMs: 40, causesMs: [], faultMs: 9000 };
  const stages = day.stages.slice(1).map((stage) => ({ ...stage, ...times }));
  const saved = daySchema.parse({ ...day, cluster: ['staging.yaml'], stages });
  expect(saved.stages.map(kindOf)).toEqual(['breaking']);
  expect(reactions(saved)).toEqual({ 'Time until noticed': 4000, 'Time until recovered': 9000 });
});

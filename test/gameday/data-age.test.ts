import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test, vi } from 'vitest';
import { dataAgeMs } from '../../src/gameday/data-age.ts';
import {
  comparesTimes,
  expressionsOf,
  lagMs,
  lingersMs,
  offsetsMs,
  rangeMs,
} from '../../src/gameday/look-back.ts';
import type { Condition } from '../../src/gameday/plan.ts';
import type { Sightings } from '../../src/gameday/scrape-times.ts';

const now = 1000;
/** The times of the samples of each series of a metric, in seconds. */
const samples: Readonly<Record<string, number[][]>> = {
  fresh: [[930, 990]],
  often: [Array.from({ length: 1001 }, (_, second) => second)],
  two: [[998], [950]],
  'fresh:min': [[980]],
  'fresh:min:max': [[995]],
};
const evaluated = (seconds: number) => ({ lastEvaluation: new Date(1000 * seconds).toISOString() });
const recorded = [
  { type: 'recording', name: 'often:high', query: 'often > 9', ...evaluated(970) },
  { type: 'recording', name: 'often:new', query: 'often > 9', health: 'unknown' },
  { type: 'recording', name: 'often:by', query: 'often', labels: { by: 'a' }, ...evaluated(995) },
  { type: 'recording', name: 'often:by', query: 'often', labels: { by: 'b' }, ...evaluated(950) },
  { type: 'recording', name: 'often:before', query: 'often offset 10m', ...evaluated(995) },
  { type: 'recording', name: 'often:usual', query: 'avg(often:before)', ...evaluated(996) },
  { type: 'recording', name: 'fresh:min', query: 'min(fresh) or fresh:min' },
  { type: 'recording', name: 'fresh:min:max', query: 'max(fresh:min)' },
];

/** Asks a Prometheus with these samples. `others` are its answers to queries that contain a text; a list is times of samples. */
async function ageOf(
  condition: Condition,
  rule = {},
  others: Record<string, number | readonly number[]> = {},
  {
    yaml = '',
    more = [] as object[],
    group = {},
    sightings = undefined as Sightings | undefined,
    ask = dataAgeMs,
  } = {},
) {
  await using server = createServer(({ url = '' }, response) => {
    const { searchParams } = new URL(url, 'http://localhost');
    const asked = `${searchParams.get('query')}$`;
    const at = Number(searchParams.get('time') ?? now);
    const [, pick, metric = ''] = /^(min|max)\(timestamp\(([\w:]+)/.exec(asked) ?? [];
    const times = (samples[metric] ?? []).flatMap((all) => all.findLast((t) => t <= at) ?? []);
    const values = [
      ...(times.length > 0 ? [Math[pick === 'min' ? 'min' : 'max'](...times)] : []),
      ...(asked === 'time()$' ? [now] : []),
      ...Object.entries(others).flatMap(([part, value]) =>
        asked.includes(part)
          ? typeof value === 'number'
            ? value
            : (value.findLast((t) => t <= at) ?? [])
          : [],
      ),
    ];
    const result = values.map((value) => ({ value: [0, `${value}`] }));
    const groups = [
      {
        interval: 60,
        ...group,
        rules: [...recorded, { name: 'Errors', query: 'errors > 0', ...rule }],
      },
      { name: 'more', interval: 60, rules: more },
    ];
    response.end(JSON.stringify({ data: url.includes('rules') ? { groups } : { result, yaml } }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return await ask({ prometheus: `http://127.0.0.1:${port}`, ...condition }, sightings);
}

test.for([
  ['max(max_over_time(fresh{job="etcd"}[5m] offset 1m))', 70_000],
  ['often offset 40', 40_000],
  ['max_over_time((often offset 10s)[5m:1m] offset 20s)', 50_000],
  ['often == 0 and often offset 1m == 0', 60_000],
  ['fresh == 0 and fresh offset 2m == 0', 120_000],
  ['rate(sum(often)[2m:30s])', 41_000],
  ['max_over_time(rate(often[1m])[2m:30s])', 11_000],
  ['often - often offset 5m', 0],
  ['often offset 1m and fresh', 60_000],
  ['fresh > often offset 10m', 10_000],
  ['often offset 10m', 600_000],
  ['fresh > 2 * often:before', 10_000],
  ['fresh > 2 * often:usual', 10_000],
  ['often:before', 605_000],
  ['often:high or vector(0)', 30_000],
  ['often:new', Infinity],
  ['often:by{by="a"}', 5000],
  ['often:by', 50_000],
  ['{__name__=~"often:hi.*"}', 30_000],
  ['{"often:high"}', 30_000],
  ['min(two)', 50_000],
  ['fresh / two or missing', 50_000],
  ['fresh:min{job="etcd"}', 70_000],
  ['fresh:min:max', 70_000],
  ['vector(1)', 0],
] as const)('the data behind %s is %d ms old', async ([query, ageMs]) => {
  expect(await ageOf({ query })).toBe(ageMs);
});

const [anyJob, hadJobs, theirJobs] = [
  'min(timestamp(up) and up == 1)$',
  'last_over_time(up',
  'and up == 1 and',
];

test.for([
  [{}, 10_000],
  [{ [hadJobs]: 1, [theirJobs]: 970 }, 30_000],
  [{ [hadJobs]: 1 }, Infinity],
] as const)(
  'series that have ended are as old as the scrapes of their job: %j',
  async ([others, ageMs]) => {
    expect(await ageOf({ query: 'sum_over_time(ended[5m]) / fresh' }, {}, others)).toBe(ageMs);
  },
);

test.for([
  ['has seen the last scrape', { query: 'fresh == 0', ...evaluated(995) }, {}, 10_000],
  ['has not seen the last scrape', { query: 'fresh == 0', ...evaluated(985) }, {}, 70_000],
  ['has seen a recording rule', { query: 'often:high', ...evaluated(995) }, {}, 30_000],
  ['ran before its recording rule', { query: 'often:high', ...evaluated(965) }, {}, 90_000],
  ['was never evaluated', { query: 'fresh == 0', health: 'unknown' }, {}, Infinity],
  ['has no series, but a target is scraped', {}, { [anyJob]: 998 }, 2000],
  ['has no series, and an old evaluation', evaluated(960), { [anyJob]: 998 }, 40_000],
  ['has no series, and nothing is scraped', {}, {}, Infinity],
  ['lost its series with their job', {}, { [anyJob]: 998, [hadJobs]: 1 }, Infinity],
] as const)('the age of the data of an alert that %s', async ([, rule, others, ageMs]) => {
  expect(await ageOf({ alert: 'Errors' }, rule, others)).toBe(ageMs);
});

test.for([
  ['ALERTS{severity="critical"}', { severity: 'critical' }, 40_000],
  ['ALERTS{severity="critical"}', { severity: '{{ $labels.level }}' }, 40_000],
  ['ALERTS{severity="critical"}', { severity: 'warning' }, 2000],
  ['{__name__="ALERTS", severity="critical"}', { severity: 'critical' }, 40_000],
  ['{"ALERTS", severity="critical"}', { severity: 'critical' }, 40_000],
  ['ALERTS{alertname="Other"}', {}, 2000],
  ['errors', {}, 2000],
] as const)(
  '%s without series waits for scrapes, and for rules with %j',
  async ([selector, labels, ageMs]) => {
    const query = `count(${selector}) or vector(0)`;
    expect(await ageOf({ query }, { labels, ...evaluated(960) }, { [anyJob]: 998 })).toBe(ageMs);
  },
);

const onAlerts = { query: 'count(ALERTS{alertname="Errors"}) or vector(0)' };

test.for([
  ['often offset 1m > 9', 65_000],
  ['often > often:before', 5000],
  ['often:high', 30_000],
  ['often:new', Infinity],
] as const)('a query on `ALERTS` follows the rule %s', async ([query, ageMs]) => {
  expect(await ageOf(onAlerts, { query, ...evaluated(995) }, { [anyJob]: 998 })).toBe(ageMs);
});

test.for([
  ['errors > 0', 10_000],
  ['rate(errors[5m]) > 0', 70_000],
] as const)('a query on `ALERTS` with the rule %s has data of %d ms', async ([query, ageMs]) => {
  const scrapes = { [anyJob]: [690, 990], 'count_over_time(up[5m]) > 2': [930, 990] };
  expect(await ageOf(onAlerts, { query, ...evaluated(995) }, scrapes)).toBe(ageMs);
});

test.for([
  ['before', '.134313Z', 5000],
  ['after', '.134845Z', 65_000],
] as const)('a rule that records %s its alert, within a millisecond', async ([, at, ageMs]) => {
  const second = '1970-01-01T00:16:35';
  const rule = { query: 'quick', lastEvaluation: `${second}.1345Z` };
  const more = [{ type: 'recording', name: 'quick', query: 'often', lastEvaluation: second + at }];
  expect(await ageOf({ alert: 'Errors' }, rule, {}, { more })).toBe(ageMs);
});

test.for([
  [990, 70_000],
  // The reader saw the evaluation before.
  [998, 122_000],
] as const)(
  'an alert on another alert waits for that one, which ran at %d',
  async ([at, ageMs]) => {
    const rule = { query: 'ALERTS{alertname="Other"}', ...evaluated(995) };
    const more = [{ name: 'Other', query: 'often offset 1m', ...evaluated(at) }];
    expect(await ageOf({ alert: 'Errors' }, rule, { [anyJob]: 998 }, { more })).toBe(ageMs);
  },
);

test.for([
  [{ alert: 'Errors' }, 'often > 9', 65_000],
  [onAlerts, 'often > 9', 65_000],
  [{ query: 'often:high or vector(0)' }, '', 90_000],
  // Both rules ask about the same past, so their offsets do not add up.
  [{ alert: 'Errors' }, 'often:high', 90_000],
] as const)('%j waits for `rule_query_offset`: %s', async ([condition, query, ageMs]) => {
  const yaml = 'global:\n  rule_query_offset: 1m\n';
  const rule = { query, ...evaluated(995) };
  expect(await ageOf(condition, rule, { [anyJob]: 998 }, { yaml })).toBe(ageMs);
});

test.for([
  [{ type: 'recording', name: 'beside', health: 'ok' }, 50_000],
  [{ name: 'beside', health: 'ok', alerts: [{ state: 'firing', labels: {}, value: '1' }] }, 50_000],
  // The series of a rule that fails stay as they were.
  [{ type: 'recording', name: 'beside', health: 'err' }, 5000],
] as const)('the `query_offset` of a group shows in the series of %j', async ([beside, ageMs]) => {
  const more = [{ name: 'Late', query: 'often > 9', ...evaluated(995) }, beside];
  expect(await ageOf({ alert: 'Late' }, {}, { '"beside"': 950 }, { more })).toBe(ageMs);
});

test.for([
  [{ alert: 'Errors' }, 'errors{job="etcd"} > 0', 5000],
  [onAlerts, 'errors{job="etcd"} > 0', 5000],
  [{ alert: 'Errors' }, 'errors{job="etcd"} or errors', 290_000],
  [{ alert: 'Errors' }, 'errors{job="dead"} > 0', Infinity],
] as const)('%j without series waits for the jobs of %s', async ([condition, query, ageMs]) => {
  const scrapes = { [anyJob]: 710, 'up == 1 and (up{job="etcd"}': 995 };
  expect(await ageOf(condition, { query, ...evaluated(999) }, scrapes)).toBe(ageMs);
});

test.for([
  [997, 10_000],
  [989, 70_000],
] as const)(
  'a rule sees only what was scraped before its group began, at %d',
  async ([at, ageMs]) => {
    const rule = { query: 'fresh == 0', ...evaluated(998) };
    expect(await ageOf({ alert: 'Errors' }, rule, {}, { group: evaluated(at) })).toBe(ageMs);
  },
);

test.for([
  ['fresh', 10_000],
  ['rate(fresh[1m])', 70_000],
  // No counter has begun by the last scrape.
  ['increase(errors[1m])', 5000],
  // Two evaluations, and before the first of them two scrapes.
  ['rate(often:high[1m])', 91_000],
] as const)('%s needs data of %d ms', async ([query, ageMs]) => {
  expect(await ageOf({ query }, {}, { [anyJob]: [940, 995] })).toBe(ageMs);
});

test('a Prometheus that has scraped only once is waited for, but is not blind', async () => {
  expect(await ageOf({ query: 'rate(two[1m])' })).toBe(350_000);
});

test('a selector without series waits only for the jobs that have its metric', async () => {
  const scrapes = { [anyJob]: 750, 'on (job) {__name__="requests"}': 995 };
  expect(await ageOf({ query: 'rate(requests{code="500"}[5m])' }, {}, scrapes)).toBe(5000);
});

test.for([
  ['had not asked yet', [], 305_000],
  ['still saw the sample before', [{ askedAt: 994, sampledAt: 930 }], 70_000],
  ['saw the last sample only later', [{ askedAt: 996, sampledAt: 990 }], 305_000],
  ['saw the last sample', [{ askedAt: 994, sampledAt: 990 }], 10_000],
] as const)('when an alert ran, drill %s', async ([, earlier, ageMs]) => {
  const sightings: Sightings = new Map();
  const set = vi.spyOn(sightings, 'set');
  vi.spyOn(sightings, 'get').mockReturnValue(earlier);
  const rule = { query: 'fresh == 0', ...evaluated(995) };
  expect(await ageOf({ alert: 'Errors' }, rule, {}, { sightings })).toBe(ageMs);
  expect(set.mock.lastCall?.[1]).toEqual([...earlier, { askedAt: now, sampledAt: 990 }]);
});

test.for([
  ['fresh{job="app",code="500"}', 'up == 1 and up{job="app"})', 40_000],
  ['fresh{code="500"}', 'up == 1 and on (job) {__name__="fresh"})', 40_000],
  ['errors{job="app"} > 10 or fresh == 0', 'up == 1 and (up{job="app"}', 40_000],
  ['errors > 10 or fresh == 0', anyJob, 40_000],
  ['fresh{job="app"}', anyJob, 10_000],
] as const)(
  '%s waits for the targets of its job that lack it: %s',
  async ([query, asked, ageMs]) => {
    expect(await ageOf({ query }, {}, { [asked]: 960 })).toBe(ageMs);
  },
);

test('a query on ALERTS has no age while a Prometheus that has listed its rules fails to', async () => {
  let isLost = false;
  await using server = createServer(({ url = '' }, response) => {
    const data = { groups: [], result: [{ value: [0, `${now}`] }], yaml: '' };
    response
      .writeHead(isLost && url.endsWith('type=alert') ? 502 : 200)
      .end(JSON.stringify({ data }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const condition = { prometheus: `http://127.0.0.1:${port}`, query: 'count(ALERTS)' };
  expect(await dataAgeMs(condition)).not.toBeNaN();
  isLost = true;
  expect(await dataAgeMs(condition)).toBeNaN();
});

test('data has no age while Prometheus does not answer', async () => {
  await using server = createServer((_, response) => response.writeHead(502).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await dataAgeMs({ prometheus: `http://127.0.0.1:${port}`, query: 'up' })).toBeNaN();
});

test.for([
  [{ query: 'often' }, 0],
  [{ query: 'rate(often[1m]) / rate(often[1h] offset 1d)' }, 60_000],
  [{ query: 'avg_over_time(rate(often[2m])[1m:10s]) / rate(often[2m])' }, 180_000],
  [{ alert: 'Errors' }, 150_000],
] as const)('the ranges behind %j keep a sample for %i ms', async ([condition, ms]) => {
  const more = [{ type: 'recording', name: 'errors:rate', query: 'rate(errors[2m])' }];
  const rule = { query: 'min_over_time(errors:rate[30s]) > 0' };
  expect(await ageOf(condition, rule, {}, { more, ask: rangeMs })).toBe(ms);
});

test.for([
  [1, 2000],
  [0, Infinity],
] as const)(
  'without series, and with `up` of its cluster at most %i, data is %d ms old',
  async ([up, ageMs]) => {
    const answers = { [anyJob]: 998, 'max((up{cluster="staging"}': up };
    expect(await ageOf({ query: 'errors{cluster="staging"}' }, {}, answers)).toBe(ageMs);
  },
);

test.for([
  ['often - often offset 10s', true],
  ['time() - max(often)', true],
  ['often:usual', true],
  ['often:high', false],
  ['max_over_time(often{why="no offset"}[1h]) # time()', false],
] as const)('%s compares times: %s', async ([query, compares]) => {
  const ask = async (condition: Condition) => Number(await comparesTimes(condition));
  expect(await ageOf({ query }, {}, {}, { ask })).toBe(Number(compares));
});

const countRules = async (condition: Condition) => (await expressionsOf(condition)).length;

test.for([
  ['often > 0', 1],
  ['often:high > 0', 2],
] as const)('an alert on %s has %i expressions behind it', async ([query, count]) => {
  expect(await ageOf({ alert: 'Errors' }, { query }, {}, { ask: countRules })).toBe(count);
});

/** The lag without the age of the data, which counts only if it is known. */
async function keptMs(condition: Condition) {
  const ageMs = await dataAgeMs(condition);
  return (await lagMs(condition)) - (Number.isFinite(ageMs) ? ageMs : 0);
}

test.for([
  [{ query: 'often' }, 0],
  [{ query: 'often:high + often:before' }, 60_000],
  [{ alert: 'Errors' }, 180_000],
] as const)('the rules behind %j keep a value for %i ms', async ([condition, ms]) => {
  expect(await ageOf(condition, { query: 'often:usual > 0' }, {}, { ask: keptMs })).toBe(ms);
});

test.for([
  [{ query: 'rate(often[5m])' }, 0],
  [{ query: 'min_over_time(rate(often[1m])[10m:1m])' }, 600_000],
  [{ alert: 'Errors' }, 3_720_000],
] as const)('a break of %j may linger for %i ms', async ([condition, ms]) => {
  const rule = { query: 'min_over_time(often[1h]) > 0', keepFiringFor: 90 };
  expect(await ageOf(condition, rule, {}, { ask: lingersMs })).toBe(ms);
});

test('a rule that runs once an hour is a baseline, and does not delay a condition', async () => {
  const options = { ask: keptMs, group: { interval: 3600 } };
  expect(await ageOf({ query: 'often > often:usual' }, {}, {}, options)).toBe(0);
});

test.for([
  ['min_over_time(often[10m]) > 0', 85_000],
  ['min_over_time(often[5m]) > 0', 60_000],
] as const)(
  'an alert on %s with `for: 25s` may fire %i ms after its cause',
  async ([query, ms]) => {
    expect(await ageOf({ alert: 'Errors' }, { query, duration: 25 }, {}, { ask: keptMs })).toBe(ms);
  },
);

test('a break lingers until the next evaluation of a slow rule', async () => {
  const options = { ask: lingersMs, group: { interval: 330 } };
  expect(await ageOf({ alert: 'Errors' }, {}, {}, options)).toBe(330_000);
});

test('an alert may be pending while another one keeps firing', async () => {
  const more = [{ name: 'Page', query: 'ALERTS{alertname="Errors"}', duration: 45 }];
  const rule = { query: 'often > 0', keepFiringFor: 60 };
  expect(await ageOf({ alert: 'Page' }, rule, {}, { ask: keptMs, more })).toBe(165_000);
});

test.for([
  ['often > 0', [0]],
  ['often offset 1m > 0', [60_000]],
  ['often > often offset 1m', [0, 60_000]],
  ['often:usual offset 1m > 0', [660_000]],
  ['vector(1)', [0]],
] as const)('an alert on %s reads with the offsets %j', async ([query, all]) => {
  const ask = async (condition: Condition) => {
    expect(await offsetsMs(condition)).toEqual(all);
    return 0;
  };
  await ageOf({ alert: 'Errors' }, { query }, {}, { ask });
});

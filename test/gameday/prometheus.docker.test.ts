import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findPrometheus } from '../../src/alerts/find-prometheus.ts';
import { query } from '../../src/alerts/prometheus.ts';
import { runPrometheus } from '../../src/alerts/run-prometheus.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { checkConditions, checkSettling } from '../../src/gameday/check-conditions.ts';
import { noticesOf } from '../../src/gameday/find-mistakes.ts';
import { planSchema } from '../../src/gameday/plan.ts';
import { lagOf } from '../../src/gameday/prometheus/lag.ts';
import { read } from '../../src/gameday/prometheus/read.ts';
import { wasBlind } from '../../src/gameday/prometheus/was-blind.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

type Phase = 'before' | 'during' | 'after';
let phase: Phase = 'before';

/** Each job has the targets a and b. A scrape without metrics fails. */
const jobs: Record<string, (target: string) => string | undefined> = {
  healthy: () => 'etcd_server_has_leader 1\netcd_mvcc_put_total 1\nrequests_total{code="200"} 1',
  dips: () => `dips ${phase === 'during' ? 0 : 1}`,
  one_down: (target) => (phase === 'during' && target === 'a' ? undefined : 'one_down 1'),
  all_down: () => (phase === 'during' ? undefined : 'all_down{code="200"} 1'),
  stays_down: (target) => (phase !== 'before' && target === 'a' ? undefined : 'stays_down 1'),
  dropped: () => 'dropped 1',
  gateway: (target) => `pushed{job="batch",instance="${target}"} 1`,
};

const rules = [
  { alert: 'Silent', expr: 'etcd_server_has_leader == 0', for: '3m' },
  { alert: 'Firing', expr: 'etcd_server_has_leader == 1' },
  { alert: 'Pending', expr: 'etcd_server_has_leader == 1', for: '1h' },
  { alert: 'AfterPending', expr: 'ALERTS{alertname="Pending",alertstate="firing"}' },
  { alert: 'Dipped', expr: 'dips == 0' },
  { alert: 'Unscraped', expr: 'job:all_down:min == 0' },
  { alert: 'Deaf', expr: 'job:twice > 1' },
  { alert: 'Removed', expr: 'job:removed > 1' },
  { alert: 'Slow', expr: 'avg_over_time(job:puts:rate[2m]) > 1' },
  { record: 'job:all_down:min', expr: 'min(all_down)' },
  { record: 'job:puts:rate', expr: 'sum(rate(etcd_mvcc_put_total[1m]))' },
  // It fails, because both metrics have the same labels.
  { record: 'job:twice', expr: 'abs({__name__=~"etcd_.+"})' },
];

const stack = new AsyncDisposableStack();
afterAll(() => stack.disposeAsync());
let prometheus = '';
let beganMs = 0;

beforeAll(async () => {
  const server = stack.use(
    createServer(({ url = '' }, response) => {
      const [, job = '', target = ''] = url.split('/');
      const metrics = jobs[job]?.(target);
      response.writeHead(metrics ? 200 : 503, { 'content-type': 'text/plain' }).end(`${metrics}\n`);
    }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const targets = [`127.0.0.1:${(server.address() as AddressInfo).port}`];
  const configOf = (names: readonly string[]) => ({
    scrape_configs: names.map((job_name) => ({
      job_name,
      scrape_interval: '1s',
      honor_labels: true,
      static_configs: ['a', 'b'].map((instance) => ({
        targets,
        labels: { instance, __metrics_path__: `/${job_name}/${instance}` },
      })),
    })),
  });
  const [names, groups] = [Object.keys(jobs), [{ name: 'all', interval: '1s', rules }]];
  const running = stack.use(
    await runPrometheus(
      await findPrometheus(await connectEngine({ env: process.env }), (_, task) => task()),
      join(stack.use(temporaryFolder()).path, 'prometheus'),
      configOf(names),
      groups,
      new AbortController().signal,
    ),
  );
  prometheus = running.url;
  await untilTrue(`sum(min_over_time(up[3s] offset 2s)) == ${2 * names.length}`);
  beganMs = performance.now();
  await untilTrue(`vector(time()) > ${Date.now() / 1000 + 2}`);
  phase = 'during';
  await running.load(configOf(names.filter((name) => name !== 'dropped')), groups);
  await untilTrue(
    'ALERTS{alertname="Dipped"} offset 2s and on () max(up{job="all_down"} offset 2s) == 0',
  );
  phase = 'after';
  await untilTrue(
    'absent(ALERTS{alertname="Dipped"}) and on () min(up{job=~"(one|all)_down"}) == 1',
  );
  await untilTrue('absent(dropped) or time() - max(timestamp(dropped)) > 9');
});

const untilTrue = (promql: string) =>
  until(promql, 60_000, async () => (await query(prometheus, promql)).values[0]);

const sinceBeginning = () => ({ fromMs: beganMs, toMs: performance.now() });
const present = { fromMs: 0, toMs: 0 };

test.for([
  [
    { query: 'etcd_server_has_leader', is: '== 1' },
    { state: 'holds', value: '1' },
  ],
  [
    { query: 'count(etcd_server_has_leader)', is: '> 2' },
    { state: 'broken', value: '2' },
  ],
  [
    { query: 'scalar(min(dips))', is: '== 1' },
    { state: 'holds', value: '1' },
  ],
  [
    { query: 'nothing', is: '== 1' },
    { state: 'no data', value: 'the query returns nothing' },
  ],
  [{ alert: 'Silent' }, { state: 'holds', value: 'silent' }],
  [{ alert: 'Firing' }, { state: 'broken', value: 'firing' }],
  [{ alert: 'Pending' }, { state: 'holds', value: 'pending', isPending: true }],
  [{ alert: 'AfterPending' }, { state: 'holds', value: 'pending', isPending: true }],
  [{ alert: 'Typo' }, { state: 'no data', value: 'Prometheus lists no rule for Typo' }],
  [
    { query: 'count(ALERTS{alertname="Typo"}) or vector(0)', is: '== 0' },
    { state: 'no data', value: 'Prometheus lists no rule for Typo' },
  ],
  [
    { alert: 'Deaf' },
    { state: 'no data', value: expect.stringContaining('cannot evaluate the rule job:twice') },
  ],
] as const)('%j reads %j', async ([condition, reading]) => {
  expect(await read({ prometheus, ...condition }, present)).toEqual(reading);
});

test.for([
  { query: 'dips', is: '== 1' },
  { query: 'scalar(min(dips))', is: '== 1' },
  { alert: 'Dipped' },
])('a reading of %j finds a break that is over', async (condition) => {
  const span = sinceBeginning();
  const { state, over } = await read({ prometheus, ...condition }, span);
  expect(state).toBe('broken');
  expect(over?.fromMs).toBeGreaterThan(span.fromMs);
  expect(over?.toMs).toBeLessThanOrEqual(span.toMs);
});

test.for([
  [{ query: 'etcd_server_has_leader' }, undefined],
  [{ alert: 'Slow' }, undefined],
  [{ query: 'one_down' }, undefined],
  [{ query: 'pushed' }, undefined],
  [{ query: 'sum(requests_total{code="500"}) or vector(0)' }, undefined],
  [{ query: 'etcd_network_peer_sent_failures_total{job="healthy"} or vector(0)' }, undefined],
  [{ query: 'etcd_debugging_mvcc_put_total or etcd_mvcc_put_total' }, undefined],
  [{ query: 'up{job="all_down"}' }, undefined],
  [{ query: 'max_over_time(all_down[5m])' }, 'gap'],
  [{ query: 'all_down{code="500"} or vector(0)' }, 'gap'],
  [{ query: 'one_down{instance="a"}' }, 'gap'],
  [{ query: 'dropped' }, 'gap'],
  [{ alert: 'Unscraped' }, 'gap'],
  [{ query: 'stays_down' }, 'target-down'],
  [{ query: 'count(up{job="etdc"} == 0) or vector(0)' }, 'no-series'],
  [{ query: 'count(etcd_server_has_leadr) or vector(0)' }, 'no-series'],
  [{ query: 'count(etcd_debugging_mvcc_put_total) or vector(0)' }, 'no-series'],
  [{ alert: 'Removed' }, 'no-series'],
  [{ alert: 'Typo' }, 'no-rule'],
  [{ alert: 'Deaf' }, 'no-rule'],
] as const)('%j was blind: %s', async ([condition, code]) => {
  const blindness = await wasBlind({ prometheus, ...condition }, sinceBeginning());
  expect(blindness?.code, blindness?.text).toBe(code);
});

test('a span in which Prometheus started was blind', async () => {
  const span = { fromMs: 0, toMs: 3_600_000 };
  expect(await wasBlind({ prometheus, alert: 'Silent' }, span)).toMatchObject({ code: 'restart' });
});

test.for([
  [{ query: 'dips' }, 0, 0],
  [{ query: 'rate(dips[30s] offset 1m)' }, 60, 30],
  [{ query: 'dips > avg_over_time(dips[1d] offset 1d)' }, 0, 0],
  [{ query: 'max_over_time(rate(dips[30s])[2m:10s])' }, 20, 150],
  [{ alert: 'Slow' }, 3, 180],
] as const)('%j lags by two scrapes and %d s, with ranges of %d s', async (row) => {
  const [condition, delaySeconds, rangeSeconds] = row;
  const { delayMs, rangeMs } = await lagOf({ prometheus, ...condition });
  expect(rangeMs).toBe(1000 * rangeSeconds);
  expect(delayMs / 1000 - delaySeconds).toBeGreaterThan(2);
  expect(delayMs / 1000 - delaySeconds).toBeLessThan(15);
});

const planWith = (fields: object) =>
  planSchema.parse({
    name: 'x',
    cluster: 'staging.yaml',
    hypothesis: [{ check: 'writes' }],
    stages: [{ pause: 'Talk' }],
    ...fields,
  });

test.for([
  ['Silent', '5m', '10m', undefined],
  ['Silent', '3m', '10m', 'Its rule waits 3 min (`for`), so it cannot fire within 3m.'],
  ['Silent', '5m', '1m', 'Raise `for` of the stage.'],
  ['Firing', '5m', '10m', 'It is not met (firing), so its stage would be inconclusive.'],
  ['Pending', '5m', '10m', 'It is not met (pending)'],
  ['Typo', '5m', '10m', 'There is no data: Prometheus lists no rule for Typo.'],
] as const)('checks %s, expected within %s of a fault of %s', async (row) => {
  const [name, within, length, problem] = row;
  const stages = [{ fault: 'stop', for: length, expectAlert: { prometheus, name, within } }];
  expect(await checkConditions(planWith({ stages }))).toMatchObject([
    { problem: problem && expect.stringContaining(problem) },
  ]);
});

test('a range of an hour needs `settle` before the day', async () => {
  const hypothesis = [{ prometheus, query: 'min_over_time(dips[1h])', is: '>= 0' }];
  const stages = [{ fault: 'stop' }, { fault: 'kill', settle: '1m' }];
  expect(await checkSettling(planWith({ hypothesis, stages }))).toMatchObject([
    { at: ['stages', 0], problem: expect.stringContaining('Set `settle: ') },
  ]);
});

test('a day begins with a notice if a condition names a job that does not exist', async () => {
  const hypothesis = [{ prometheus, query: 'count(up{job="etdc"}) or vector(0)', is: '<= 1' }];
  expect(await noticesOf({ plan: planWith({ hypothesis }), placeOf: String })).toEqual([
    'hypothesis,0: Prometheus has no target for up{job="etdc"}.',
  ]);
});

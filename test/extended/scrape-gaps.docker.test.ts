import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findPrometheus } from '../../src/alerts/find-prometheus.ts';
import { query } from '../../src/alerts/prometheus.ts';
import { runPrometheus } from '../../src/alerts/run-prometheus.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { scrapeGap } from '../../src/gameday/scrape-gap.ts';
import { sleep } from '../../src/lib/wait.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** When a target is down, in seconds since the stage began. */
type Down = readonly [from: number, to: number];

const [beforeSeconds, stageSeconds] = [5, 12];
const never: Down = [0, 0];
const within: Down = [3, 7];
const later: Down = [8, 10];
const sinceBefore: Down = [-3, 4];
const forGood: Down = [3, Infinity];

/** For each metric: the kind of its gap, and its jobs, each with its targets. */
const cases: Record<string, readonly [string | undefined, ...Down[][]]> = {
  all_scraped: [undefined, [never, never]],
  one_member_down: ['some', [within, never]],
  members_down_in_turn: ['some', [within, later]],
  one_stays_down: ['ongoing', [forGood, never]],
  job_down: ['job', [within, within]],
  'up{job="job_down-0"}': [undefined],
  shared_job: ['some', [within, within, never]],
  'shared_job{at="3"}': ['job'],
  shared_job_since_before: [undefined, [sinceBefore, sinceBefore, never]],
  'shared_job_since_before{at="-3"}': ['job'],
  'one_member_down{at="3"}': ['some'],
  job_down_since_before: ['job', [sinceBefore, sinceBefore]],
  one_of_two_clusters_down: ['job', [within, within], [never, never]],
  one_of_two_clusters_down_since_before: ['job', [sinceBefore, sinceBefore], [never, never]],
  member_down_since_before: [undefined, [sinceBefore, never]],
  job_per_member_one_down: ['some', [within], [never]],
  job_per_member_all_down: ['job', [within], [within]],
  job_per_member_down_since_before: ['job', [sinceBefore], [sinceBefore]],
  job_per_member_one_down_since_before: [undefined, [sinceBefore], [never]],
  clusters_down_since_before: ['job', [sinceBefore, sinceBefore], [sinceBefore, sinceBefore]],
};

const targets = Object.entries(cases).flatMap(([metric, [, ...jobs]]) =>
  jobs.flatMap((downs, job) => downs.map((down) => ({ metric, job: `${metric}-${job}`, down }))),
);

test('a real Prometheus shows the gaps in the scrapes of a stage', async () => {
  using folder = temporaryFolder();
  let beganMs = Infinity;
  await using server = createServer(({ url = '' }, response) => {
    const { metric, down: [from, to] = never } = targets[Number(url.slice(1))] ?? {};
    const seconds = (performance.now() - beganMs) / 1000;
    response
      .writeHead(from <= seconds && seconds < to ? 503 : 200, { 'content-type': 'text/plain' })
      .end(`${metric} 1\n`);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const static_configs = targets.map(({ job, down }, index) => ({
    targets: [`127.0.0.1:${(server.address() as AddressInfo).port}`],
    labels: { job, at: `${down[0]}`, instance: `m${index}`, __metrics_path__: `/${index}` },
  }));
  const { signal } = new AbortController();
  await using running = await runPrometheus(
    await findPrometheus(await connectEngine({ env: process.env }), (_, task) => task()),
    join(folder.path, 'prometheus'),
    { scrape_configs: [{ job_name: 'all', scrape_interval: '500ms', static_configs }] },
    [],
    signal,
  );
  const prometheus = running.url;
  await expect
    .poll(async () => (await query(prometheus, 'sum(up)')).values, { timeout: 60_000 })
    .toEqual([targets.length]);
  beganMs = performance.now() + 1000 * beforeSeconds;
  // The outages follow the clock, so there is no event to wait for.
  await sleep(1000 * (beforeSeconds + stageSeconds), signal);

  for (const [metric, [kind]] of Object.entries(cases)) {
    const gap = await scrapeGap({ prometheus, query: metric }, performance.now() - beganMs);
    expect.soft(gap?.kind, `${metric}: ${gap?.text}`).toBe(kind);
  }
});

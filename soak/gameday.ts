import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { docker } from '../test/fixtures/docker/docker.ts';
import { startStagingHosts } from '../test/fixtures/docker/staging-hosts.ts';
import { drill, startDrill } from '../test/fixtures/drill.ts';
import { temporaryFolder } from '../test/fixtures/snapshots.ts';
import { until } from '../test/fixtures/until.ts';
import { awaitState, stateOf } from './host-state.ts';
import { openResults } from './results.ts';

/**
 * `npm run soak:gameday [count]`: stops 50 game days on hosts, in each way 10 times, over all kinds of faults, every
 * third one during the injection. The hosts must be as before within 10 s. Run it again to continue.
 */
const count = Number(process.argv[2] ?? 50);
const ways = ['command', 'page', 'Ctrl-C', 'alert', 'killed'] as const;
const faults = ['partition', 'stop', 'pause', 'disk-full', 'delay', 'kill', 'loss'];

interface Stop {
  readonly way: (typeof ways)[number];
  readonly fault: string;
  readonly moment: 'injecting' | 'active';
  readonly revertedMs: number;
  /** What was not as before after 10 s. */
  readonly left: string;
  readonly hasReport: boolean;
}

const { results, add, stopped } = openResults<Stop>('soak-gameday');
using folder = temporaryFolder();
await using hosts = await startStagingHosts('game');
const cluster = join(folder.path, 'staging.yaml');
await until('the cluster to be found', 60_000, async () => {
  const words = ['attach', '--hosts', hosts.names.join(','), '--save', cluster];
  return (await drill(words, { env: hosts.env })).exitCode === 0 || undefined;
});

/** A Prometheus server whose only alert fires when it is told to. */
let isFiring = false;
const prometheus = createServer(({ url: path = '' }, response) => {
  const result = isFiring || path.endsWith('time()') ? [{ value: [0, '1'] }] : [];
  response.end(JSON.stringify({ data: { result } }));
});
await new Promise<void>((resolve) => prometheus.listen(0, '127.0.0.1', resolve));
const url = `http://127.0.0.1:${(prometheus.address() as AddressInfo).port}`;

/** Whether the undo of a fault is registered on a host, as it is before the injection. */
const isInjecting = async (): Promise<true | undefined> => {
  const script = 'ls /run/drill/*/undo 2>/dev/null | grep -v "^up$"; true';
  const found = hosts.names.map((host) => docker(['exec', host, 'sh', '-c', script]));
  return (await Promise.all(found)).some((text) => /^f\d/m.test(text)) || undefined;
};

async function stopOnce(number: number): Promise<Stop> {
  const way = ways[number % ways.length] ?? 'command';
  const fault = faults[number % faults.length] ?? '';
  const moment = number % 3 === 0 ? 'injecting' : 'active';
  isFiring = false;
  const output = join(folder.path, String(number));
  mkdirSync(output);
  const path = join(folder.path, `${number}.yaml`);
  const plan = {
    name: `Stop ${number}`,
    cluster,
    backup: false,
    hypothesis: [{ check: 'writes', maxGap: '5s' }],
    stopConditions: [{ prometheus: url, alert: 'Down' }],
    stages: [{ fault, target: 'follower', for: '60s' }],
  };
  writeFileSync(path, JSON.stringify(plan));
  const before = await stateOf(hosts);
  await using day = startDrill(['gameday', 'run', path, '--output', output], { env: hosts.env });
  // Processes have no undo of their own before they are stopped, so there the effect counts.
  const hasUndo = fault !== 'stop' && fault !== 'kill';
  await until(`${fault} to begin`, 60_000, async () => {
    if (!day.running()) throw new Error((await day.ended).stdout);
    if (moment === 'injecting' && hasUndo) return isInjecting();
    return (await stateOf(hosts)) !== before || undefined;
  });
  const live = join(output, readdirSync(output)[0] ?? '', 'live.json');
  const address = (JSON.parse(readFileSync(live, 'utf8')) as { url: string }).url;
  const stop = {
    command: () => drill(['gameday', 'stop', '--output', output]),
    page: () => fetch(address, { method: 'POST', body: '{"do":"stop"}' }),
    'Ctrl-C': async () => day.signal('SIGINT'),
    alert: async () => (isFiring = true),
    killed: async () => day.signal('SIGKILL'),
  };
  await stop[way]();
  const found = await awaitState(hosts, before);
  await day.ended;
  const hasReport = readdirSync(join(live, '..')).includes('report.html') || way === 'killed';
  return { way, fault, moment, ...found, hasReport };
}

while (!stopped() && results.length < count) {
  const result = await stopOnce(results.length);
  if (stopped()) break;
  add(result);
  const { way, fault, moment, revertedMs, left, hasReport } = result;
  process.stderr.write(
    `${results.length}: ${fault} ${moment}, ${way}: ${left === '' ? 'as before' : `not as before: ${left}`} after ${revertedMs} ms${hasReport ? '' : ', no report'}\n`,
  );
}
prometheus.close();
const failed = results.filter(({ left, hasReport }) => left !== '' || !hasReport).length;
const slowest = Math.max(...results.map(({ revertedMs }) => revertedMs));
process.stdout.write(
  `${results.length} of ${count} stopped, ${failed} failed; the slowest was reverted after ${slowest} ms\n`,
);
process.exitCode = failed > 0 || results.length < count ? 1 : 0;

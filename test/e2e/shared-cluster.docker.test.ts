import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { type EtcdClient, openClient } from '../../src/etcd/client.ts';
import { advisedIn } from '../fixtures/advised-in.ts';
import { docker, onEngine } from '../fixtures/docker/docker.ts';
import { etcdOf } from '../fixtures/docker/members.ts';
import { drill, endingWithReasons, startDrill, startRun } from '../fixtures/drill.ts';
import { startOtherApplication } from '../fixtures/other-application.ts';
import { passedUnlessStalled } from '../fixtures/passed-unless-stalled.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until, untilSlowly } from '../fixtures/until.ts';

const project = `drill-staging-${process.pid}`;
/** 10 s, and as long again for a busy machine. */
const healsWithinMs = 20_000;
const names = ['etcd1', 'etcd2', 'etcd3'];
/** As people name them: Docker accepts no container with such a name. */
const memberName = (name: string): string => name.replace('etcd', 'etcd ');
const containers = names.map((name) => `${project}-${name}-1`);

/** A cluster as Docker Compose starts it, with a restart policy. drill does not know it. */
async function startStaging(): Promise<void> {
  const { reference: image } = await etcdOf(await connectEngine({ env: process.env }), '3.7.5');
  await docker(['network', 'create', project]);
  const peers = names.map((name) => `${memberName(name)}=http://${name}:2380`).join(',');
  for (const [index, name] of names.entries()) {
    const words = [
      `run -d --name ${containers[index]} --restart always --network ${project}`,
      `--network-alias ${name} -p 127.0.0.1::2379 --label com.docker.compose.project=${project}`,
      `${image} etcd --data-dir /tmp/etcd`,
      `--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${name}:2379`,
      `--listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://${name}:2380`,
    ];
    const named = ['--name', memberName(name), '--initial-cluster', peers];
    await docker([...words.join(' ').split(' '), ...named]);
  }
}

const folder = temporaryFolder();
const file = join(folder.path, 'our staging.yaml');
let clients: EtcdClient[] = [];

beforeAll(async () => {
  await startStaging();
  await until('the cluster to be found', 30_000, async () => {
    const { exitCode } = await drill(['attach', `compose:${project}`, '--save', file]);
    return exitCode === 0 || undefined;
  });
  const ports = await Promise.all(containers.map((name) => docker(['port', name, '2379/tcp'])));
  clients = ports.map((address) => openClient({ member: address, address: address.trim() }));
});
afterAll(async () => {
  for (const client of clients) await client[Symbol.asyncDispose]();
  await docker(['rm', '-fv', ...containers]);
  await docker(['network', 'rm', project]);
  folder[Symbol.dispose]();
});

// A container runs before its etcd serves, and drill refuses a cluster with a member that does not.
beforeEach(async () => {
  for (const name of containers)
    await until(`${name} to be healthy`, 30_000, () =>
      docker(['exec', name, 'etcdctl', 'endpoint', 'health']),
    );
});

const running = async (): Promise<number> => {
  const states = await docker(['inspect', '-f', '{{.State.Running}}', ...containers]);
  return states.split('\n').filter((state) => state === 'true').length;
};

test('drills break a running cluster, while another application loses nothing', async () => {
  const found = await drill(['attach', `compose:${project}`, '--save', file]);
  expect(found.exitCode, found.stderr).toBe(0);
  expect(found.stdout).toMatch(
    /etcd 1.* [\d.]+:2379 +etcd 3\.7\.5 +container drill-staging-\d+-etcd1-1/,
  );
  const on = ['--on', file, '--yes'];

  const unsaved = await drill(['run', 'partition', '--short', ...on, '--backup', folder.path]);
  expect(unsaved.exitCode).toBe(3);
  expect(unsaved.stderr).toContain(`There is no complete backup of this cluster in ${folder.path}`);
  const taken = await drill(advisedIn(unsaved.stderr));
  expect(taken.exitCode, taken.stderr).toBe(0);

  const other = startOtherApplication(clients, 10);
  await using run = await startRun(['partition', '--short', ...on, '--backup', folder.path]);
  await run.event('cluster.started', 60_000);
  // etcd logs a request that it cannot apply.
  const failing = { kind: 'put', key: '/sessions/TOKEN', value: '', lease: '1' } as const;
  await clients[0]?.perform(failing, { deadlineMs: 5000 });
  const { exitCode, stdout } = await run.ended;
  const files = readdirSync(run.folder).filter((name) => name !== 'logs');
  expect(run.read('logs/etcd 1.log')).toContain('TOKEN');
  expect(files.filter((name) => run.read(name).includes('TOKEN'))).toEqual([]);
  for (const path of [run.folder, join(run.folder, 'logs')])
    expect(statSync(path).mode & 0o777).toBe(0o700);
  expect(passedUnlessStalled(run.json()), endingWithReasons(stdout)).toBe(true);
  expect(exitCode).toBe(run.json().outcome === 'held' ? 0 : 2);
  const { acknowledged, lost, foreign } = await other.stop();
  expect(acknowledged).toBeGreaterThan(100);
  expect({ lost, foreign }).toEqual({ lost: [], foreign: [] });
  expect((await onEngine(run.name)).filter((line) => line.includes('-net-'))).toEqual([]);
});

test('a cluster behind client ports needs no Docker', { tags: ['long'] }, async () => {
  const env = { DOCKER_HOST: `unix://${join(folder.path, 'no-engine.sock')}` };
  const ports = join(folder.path, 'ports.yaml');
  const endpoints = clients.map(({ target }) => target.address).join(',');
  const attached = await drill(['attach', '--endpoints', endpoints, '--save', ports], { env });
  expect(attached.exitCode, attached.stderr).toBe(0);
  await using run = await startRun(['steady-state', '--short', '--on', ports], { env });
  const { stdout } = await run.ended;
  expect(run.json().versions.engine).toBe('not used');
  expect(stdout).toContain('All members agree');
});

test(
  'faults that take the quorum away, and containers of other members, are refused',
  { tags: ['long'] },
  async () => {
    const words = ['--short', '--on', file, '--yes', '--without-backup'];
    const all = await drill(['run', 'kill', '--set', 'mode=all', ...words]);
    expect(all.exitCode).toBe(3);
    expect(all.stdout).toContain('takes the quorum away: nobody could write.');

    const { stdout: saved } = await drill(['attach', file]);
    expect(saved).toContain('3 members');
    const swapped = join(folder.path, 'swapped.yaml');
    const [first, second, third] = clients.map(({ target }) => `http://${target.address}`);
    const members = [
      { endpoint: first, container: containers[1] },
      { endpoint: second, container: containers[0] },
      { endpoint: third, container: containers[2] },
    ];
    writeFileSync(swapped, JSON.stringify({ members }));
    const wrong = await drill(['run', 'kill', '--on', swapped, '--yes', '--without-backup']);
    expect(wrong.exitCode).toBe(3);
    expect(wrong.stdout).toMatch(
      /The endpoint \S+ is etcd \d, but the container \S+ runs etcd \d\./,
    );
  },
);

test('a killed member starts again after `kill -9` of drill', { tags: ['long'] }, async () => {
  const flags = ['--set', 'hold=60s', '--on', file, '--yes', '--without-backup'];
  await using run = await startRun(['kill', ...flags]);
  await run.event('fault.proved', 60_000);
  expect(await running()).toBe(2);
  // Otherwise a busy machine looks like a slow cluster.
  run.signal('SIGSTOP');
  await pause(500);
  run.signal('SIGCONT');
  await run.event('stall', 10_000);
  run.signal('SIGKILL');
  await untilSlowly(
    'all members to run',
    healsWithinMs,
    async () => (await running()) === 3 || undefined,
  );
  await untilSlowly(
    'the mark of the stop to be removed',
    healsWithinMs,
    async () =>
      (await docker(['volume', 'ls', '-q', '--filter', `name=${run.name}`])) === '' || undefined,
  );
  await drill(['clean', run.name]);
});

test(
  '`fault heal --all` starts the member that drill stopped, and no other',
  { tags: ['long'] },
  async () => {
    const [byDrill = '', byHand = ''] = containers;
    const flags = ['--target', memberName('etcd1'), '--for', '60s', '--yes', '--without-backup'];
    await using fault = startDrill(['fault', 'inject', 'kill', '--on', file, ...flags]);
    await until('the fault', 60_000, () => fault.says('verified') || undefined);
    // As if its machine were out of reach.
    fault.signal('SIGSTOP');
    await docker(['kill', byHand]);
    const { exitCode, stdout, stderr } = await drill(['fault', 'heal', '--all', '--on', file]);
    const count = await running();
    await docker(['start', byHand]);
    expect(exitCode, stderr).toBe(0);
    expect(stdout.split('\n').slice(0, 2)).toEqual([
      `${byDrill}: started`,
      `${byHand}: stopped, but not by drill. If it should run: \`docker start ${byHand}\``,
    ]);
    expect(count).toBe(2);
  },
);

/** A game day that stops a follower for a minute. */
const plan = `name: A follower is down
cluster: our staging.yaml
backup: false
roles: { owner: ada }
hypothesis: [{ check: writes, maxGap: 5s }]
stages: [{ fault: stop, target: follower, for: 60s, expect: Nothing }]
`;

const ends = 'a game day ends by %s, and the fault is reverted';
test.for(['a dead runner', 'drill gameday stop', 'Ctrl-C', 'a stop condition without data'])(
  ends,
  { tags: ['long'] },
  endsBy,
);

async function endsBy(way: string): Promise<void> {
  const path = join(folder.path, 'plan.yaml');
  const output = join(folder.path, 'gamedays', way.replaceAll(/\W/g, ''));
  const hasNoData = way.startsWith('a stop condition');
  let status = 200;
  const alerts = createServer(({ url = '' }, response) => {
    const result = url.endsWith('time()') ? [0, '1000'] : [];
    response.writeHead(status).end(JSON.stringify({ data: { result } }));
  });
  await once(alerts.listen(0, '127.0.0.1'), 'listening');
  await using _ = alerts;
  const { port } = alerts.address() as AddressInfo;
  const condition = `stopConditions: [{ prometheus: "http://127.0.0.1:${port}", alert: Down }]\n`;
  writeFileSync(path, `${plan}${hasNoData ? condition : ''}`);
  await using day = startDrill(['gameday', 'run', path, '--output', output]);
  // The lock of a day that was killed lasts for 10 s.
  await untilSlowly('a member to stop', 90_000, async () => {
    if (!day.running()) throw new Error(JSON.stringify(await day.ended));
    return (await running()) === 2 || undefined;
  });
  if (way === 'drill gameday stop')
    expect((await drill(['gameday', 'stop', '--output', output])).exitCode).toBe(0);
  else if (hasNoData) status = 500;
  else day.signal(way === 'Ctrl-C' ? 'SIGINT' : 'SIGKILL');
  await untilSlowly(
    'all members to run',
    healsWithinMs,
    async () => (await running()) === 3 || undefined,
  );
  const { exitCode, stdout, stderr } = await day.ended;
  if (way === 'a dead runner') return;
  expect(exitCode, stdout + stderr).toBe(1);
  expect(stdout).toContain('the fault begins now: note whether this happens: Nothing');
  expect(stdout).toMatch(hasNoData ? /STOPPED: Stop condition: no alert Down/ : /STOPPED: /);
  const folderName = readdirSync(output).find((name) => name !== '.gitignore') ?? '';
  const report = readFileSync(join(output, folderName, 'report.html'), 'utf8');
  expect(report).toContain('A follower is down');
  expect(await running()).toBe(3);
}

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findPrometheus } from '../../src/alerts/find-prometheus.ts';
import { readRules } from '../../src/alerts/read-rules.ts';
import { activeFromStartMs, recordAlerts } from '../../src/alerts/record-alerts.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { sleep } from '../../src/lib/wait.ts';
import { until } from '../fixtures/until.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const rules = `groups:
- name: etcd
  rules:
  - { alert: Missing, expr: absent(etcd_server_has_leader), keep_firing_for: 1m }
  - { alert: Always, expr: etcd_server_has_leader == 1, labels: { team: '{{ "x" | humanize }}' } }
`;

test('no rule is evaluated before Prometheus has scraped every member', async () => {
  using folder = temporaryFolder();
  const file = join(folder.path, 'rules.yaml');
  writeFileSync(file, rules);
  const engine = await connectEngine({ env: process.env });
  const prometheus = await findPrometheus(engine, (_, task) => task());
  // Longer than Prometheus waits for its first evaluation.
  const readyMs = performance.now() + 20_000;
  await using member = createServer((_, response) =>
    response.writeHead(performance.now() < readyMs ? 503 : 200).end('etcd_server_has_leader 1\n'),
  ).listen(0, '127.0.0.1');
  await once(member, 'listening');
  const address = `127.0.0.1:${(member.address() as AddressInfo).port}`;
  const events: JournalEvent[] = [];
  const { signal } = new AbortController();
  await using recording = await recordAlerts(
    { rules: readRules(file), prometheus, clearWithinMs: 0 },
    new Map([['m1', { address }]]),
    folder.path,
    { nowMs: () => performance.now(), write: (event) => events.push(event) },
    signal,
  );
  // No event shows that a rule stayed silent, so watch it for a while.
  await sleep(22_000, signal);
  const fired = events.flatMap((each) =>
    each.type === 'observation' && each.name === 'alert' ? each.data['rule'] : [],
  );
  expect(new Set(fired)).toEqual(new Set(['etcd#1']));
  expect(events).toContainEqual(
    expect.objectContaining({ data: expect.objectContaining({ unreadable: 'team' }) }),
  );
  // An alert that always fires is not waited for.
  await recording.cleared(Infinity);
});

test('a run waits only for the chosen rules to clear', async () => {
  using folder = temporaryFolder();
  const file = join(folder.path, 'rules.yaml');
  writeFileSync(
    file,
    `groups:
- name: etcd
  interval: 1s
  rules:
  - { alert: Slow, expr: 'min_over_time(etcd_server_has_leader[1h]) == 0' }
  - { alert: NoLeader, expr: etcd_server_has_leader == 0 }
`,
  );
  const engine = await connectEngine({ env: process.env });
  let hasLeader = 1;
  await using member = createServer((_, response) =>
    response.end(`etcd_server_has_leader ${hasLeader}\n`),
  ).listen(0, '127.0.0.1');
  await once(member, 'listening');
  const changes: string[] = [];
  const write = (event: JournalEvent): void => {
    if (event.type === 'observation' && event.name === 'alert')
      changes.push(`${event.data['rule'] as string} ${event.data['state'] as string}`);
  };
  await using recording = await recordAlerts(
    {
      rules: readRules(file, ['NoLeader']),
      prometheus: await findPrometheus(engine, (_, task) => task()),
      clearWithinMs: 0,
    },
    new Map([['m1', { address: `127.0.0.1:${(member.address() as AddressInfo).port}` }]]),
    folder.path,
    { nowMs: () => performance.now(), write },
    new AbortController().signal,
  );
  // An alert that fires from the start is never waited for.
  await sleep(activeFromStartMs, new AbortController().signal);
  hasLeader = 0;
  await until('an alert in each setup', 60_000, () => changes.length >= 2 || undefined);
  hasLeader = 1;
  await recording.cleared(3_600_000);
  expect(changes).toEqual(['etcd#1 firing', 'etcd#1 firing', 'etcd#1 inactive', 'etcd#1 inactive']);
}, 240_000);

test('an alert fires for a member that joined, and clears when it has left', async () => {
  using folder = temporaryFolder();
  const file = join(folder.path, 'rules.yaml');
  writeFileSync(file, 'groups: [{ name: etcd, rules: [{ alert: Down, expr: up == 0 }] }]');
  const prometheus = await findPrometheus(await connectEngine({ env: process.env }), (_, task) =>
    task(),
  );
  await using member = createServer((_, response) =>
    response.end('etcd_server_has_leader 1\n'),
  ).listen(0, '127.0.0.1');
  await using broken = createServer((_, response) => response.writeHead(503).end()).listen(
    0,
    '127.0.0.1',
  );
  await Promise.all([member, broken].map((server) => once(server, 'listening')));
  const targetOf = (server: Server) => ({
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
  });
  const targets = new Map([['m1', targetOf(member)]]);
  const states: unknown[] = [];
  const write = (event: JournalEvent): void => {
    if (event.type === 'observation' && event.name === 'alert') states.push(event.data['state']);
  };
  await using _ = await recordAlerts(
    { rules: readRules(file), prometheus, clearWithinMs: 0 },
    targets,
    folder.path,
    { nowMs: () => performance.now(), write },
    new AbortController().signal,
  );
  targets.set('m2', targetOf(broken));
  await until('an alert in each setup', 60_000, () => states.length === 2 || undefined);
  targets.delete('m2');
  await until('their end', 90_000, () => states.length === 4 || undefined);
  expect(states).toEqual(['firing', 'firing', 'inactive', 'inactive']);
}, 240_000);

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findPrometheus } from '../../src/alerts/find-prometheus.ts';
import { recordSimulations } from '../../src/alerts/record-values.ts';
import { ruleStates } from '../../src/alerts/rule-states.ts';
import { runPrometheus } from '../../src/alerts/run-prometheus.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const { signal } = new AbortController();
const program = await findPrometheus(await connectEngine({ env: process.env }), (_, task) =>
  task(),
);

/** Starts Prometheus, and takes its port the first time. */
const rival = `#!/usr/bin/env node
const { existsSync, writeFileSync } = require('node:fs');
const words = process.argv.slice(2);
if (existsSync(__filename + '.started')) process.execve('/usr/bin/env', ['env', ${JSON.stringify(program)}, ...words], process.env);
writeFileSync(__filename + '.started', '');
const [, port] = /listen-address=127.0.0.1:(\\d+)/.exec(words.join(' '));
require('node:net').createServer().listen(port, '127.0.0.1', () =>
  process.exit(require('node:child_process').spawnSync(${JSON.stringify(program)}, words, { stdio: 'inherit' }).status),
);
`;

test('chooses another port if somebody else takes the first one', async () => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'prometheus.cjs');
  writeFileSync(path, rival, { mode: 0o755 });
  await using prometheus = await runPrometheus(path, join(folder.path, 'data'), {}, [], signal);
  expect((await fetch(`${prometheus.url}/-/ready`)).ok).toBe(true);
});

/** Two series that get the same labels. */
const clash =
  'label_replace(label_replace(vector(1), "a", "1", "", "") or vector(2), "a", "", "", "")';

test('an alert has its own error, or that of a recording rule behind it', async () => {
  using folder = temporaryFolder();
  const rules = [
    { record: 'x:up', expr: clash },
    { record: 'y:up', expr: 'x:up' },
    { alert: 'Own', expr: clash },
    { alert: 'Behind', expr: 'y:up == 0' },
    { alert: 'Fine', expr: 'up == 0' },
  ];
  const groups = [{ name: 'a', interval: '1s', rules }];
  await using prometheus = await runPrometheus(
    program,
    join(folder.path, 'data'),
    {},
    groups,
    signal,
  );
  await expect
    .poll(() => ruleStates(prometheus.url), { timeout: 60_000 })
    .toMatchObject([
      { id: 'a#0', error: expect.stringContaining('same labelset') },
      { id: 'a#1', error: expect.stringMatching(/^`x:up`: .*same labelset/) },
      { id: 'a#2', error: undefined },
    ]);
});

test('a failed query about a made-up case is recorded as an error of its rule', async () => {
  using folder = temporaryFolder();
  await using prometheus = await runPrometheus(program, join(folder.path, 'data'), {}, [], signal);
  const alerts = [
    'etcd_disk_x',
    'up',
    'etcd_mvcc_db_total_size_in_bytes',
    'cert_expiry - time()',
  ].map((value, index) => ({ expr: `${value} > 1 or ${clash}`, group: 'a', index }));
  const errors: object[] = [];
  await recordSimulations(alerts, prometheus.url, { from: 0, to: 1, step: 1 }, (name, data) => {
    if (name === 'alert-error') errors.push(data);
  });
  expect(errors).toMatchObject([
    { rule: 'a#1', reason: expect.stringContaining('a lasting outage') },
    { rule: 'a#2', reason: expect.stringContaining('other sizes') },
    { rule: 'a#3', reason: expect.stringContaining('other certificates') },
  ]);
});

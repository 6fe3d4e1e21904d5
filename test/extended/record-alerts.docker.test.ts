import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { drill, startRun } from '../fixtures/drill.ts';
import { until } from '../fixtures/until.ts';

const folder = mkdtempSync(join(tmpdir(), 'drill-alerts-'));
const rules = join(folder, 'rules.yaml');
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(
  rules,
  `groups:
- name: etcd
  rules:
  - { alert: Down, expr: up == 0, for: 5s }
  - { alert: AllDown, expr: sum(up) == 0, for: 5s }
`,
);

const prometheusIn = (place: string): string[] =>
  readdirSync(place).filter((name) => name.startsWith('prometheus'));

test('a drill records alerts, and Prometheus ends with a killed drill', async () => {
  const words = ['kill', '--set', 'target=follower', '--set', 'hold=3m', '--alerts', rules];
  await using run = await startRun(words);
  await using _ = { [Symbol.asyncDispose]: async () => void (await drill(['clean', run.name])) };
  // Each Prometheus has its own schedule: one can fire before the other has seen the fault.
  const fired = await run.event(
    'observation',
    200_000,
    ({ name, data }) => name === 'alert' && data['setup'] === 'hosts' && data['state'] === 'firing',
  );
  expect(fired.data).toMatchObject({ rule: 'etcd#0' });
  expect(prometheusIn(run.folder)).toHaveLength(2);

  run.signal('SIGKILL');
  await run.ended;
  // It removes its folder after its end.
  await until(
    'the end of Prometheus',
    30_000,
    () => prometheusIn(run.folder).length === 0 || undefined,
  );

  await drill(['report', run.folder]);
  const page = run.read('report.html');
  expect(page).toContain('<td>Down</td>');
  expect(page).toContain('1 more stayed silent');
});

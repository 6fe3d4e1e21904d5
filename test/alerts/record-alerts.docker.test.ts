import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { alertTests } from '../../src/alerts/tests.ts';
import { drill } from '../fixtures/drill.ts';
import { runOf } from '../fixtures/run-builder.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test('rules that Prometheus refuses end the command before a cluster starts', async () => {
  using folder = temporaryFolder();
  const wrong = join(folder.path, 'wrong.yaml');
  writeFileSync(
    wrong,
    `groups: [{ name: a, rules: [{ alert: Down, expr: up == 0, annotations: { summary: '{{ $labels.x' } }] }]`,
  );
  const { exitCode, stderr } = await drill(['run', 'kill', '--alerts', wrong]);
  expect(exitCode).toBe(3);
  expect(stderr).toContain('does not start: group "a", rule 1, "Down": annotation');
});

test('`--resume` refuses them, too, although no test is missing', async () => {
  using folder = temporaryFolder();
  const rule = { rule: 'a#0', name: 'Slow', expr: 'etcd_disk_x > 1', forMs: 0 };
  const { events } = runOf({
    events: [
      { type: 'observation', t: 1000, name: 'alert-rule', data: rule },
      { type: 'step.started', t: 2000, id: 'clear', step: 'Wait' },
      { type: 'step.ended', t: 60_000, step: 'Wait', outcome: 'done' },
      { type: 'observation', t: 60_000, name: 'alert-values', data: { expr: 'up', points: [] } },
    ],
  });
  for (const { id } of alertTests) {
    const run = join(folder.path, id, '1');
    mkdirSync(run, { recursive: true });
    writeFileSync(
      join(run, 'journal.jsonl'),
      events.map((each) => `${JSON.stringify(each)}\n`).join(''),
    );
    writeFileSync(join(run, 'run.json'), '{}');
  }
  const file = join(folder.path, 'rules.yaml');
  writeFileSync(
    file,
    `groups: [{ name: a, rules: [{ alert: Slow, expr: ${rule.expr}, keep_firing: 5m }] }]`,
  );
  const { exitCode, stderr } = await drill(['alerts', file, '--resume', folder.path]);
  expect(exitCode).toBe(3);
  expect(stderr).toContain('keep_firing');
  expect(stderr).not.toContain('drill run');
});

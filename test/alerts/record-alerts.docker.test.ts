import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { drill } from '../fixtures/drill.ts';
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

import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { findResult } from '../../src/alerts/find-result.ts';
import { judgeRule } from '../../src/alerts/judge-rule.ts';
import { readRules } from '../../src/alerts/read-rules.ts';
import { recordedTest } from '../../src/alerts/recorded-test.ts';
import { alertTests } from '../../src/alerts/tests.ts';
import { drillHere } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** Made by `drill alerts rules.yaml --only EtcdMemberDown --only EtcdClusterDown`; without logs and histories. */
const saved = join(import.meta.dirname, '0.3/alerts');

test('a result of `drill alerts` needs no new run, and has the verdicts and times that it had', async () => {
  using folder = temporaryFolder();
  await execa('tar', ['-xzf', join(saved, 'result.tar.gz'), '-C', folder.path]);
  const rules = readRules(join(saved, 'rules.yaml'), ['EtcdMemberDown', 'EtcdClusterDown']).alerts;
  const found = await Promise.all(alertTests.map((each) => findResult(folder.path, each, rules)));
  const results = found.flatMap((result) => result ?? []);
  expect(results).toHaveLength(6);

  const [right, wrong] = rules.map((rule) =>
    judgeRule(
      rule,
      results.flatMap((result) => recordedTest(result, rule)),
    ),
  );
  expect(right?.state).toBe('right');
  expect(right?.findings[0]).toMatchObject({
    firedAfterMs: expect.closeTo(48_400, -2),
    clearedAfterMs: expect.closeTo(16_000, -2),
  });
  expect(wrong?.state).toBe('wrong');
  expect(wrong?.findings[0]).toMatchObject({
    code: 'false-alarm',
    text: expect.stringContaining('after 33.1 s'),
  });

  const [journal = ''] = globSync(join(folder.path, 'member-down/*/journal.jsonl'));
  await drillHere(['report', dirname(journal), '--reporter', 'html']);
  const page = readFileSync(join(dirname(journal), 'report.html'), 'utf8');
  expect(page).toContain('EtcdMemberDown (warning)');
  expect(page).toContain('EtcdClusterDown (critical)');
});

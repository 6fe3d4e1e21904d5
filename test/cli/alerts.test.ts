import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { readRules } from '../../src/alerts/read-rules.ts';
import { alertTests } from '../../src/alerts/tests.ts';
import { holdMs } from '../../src/alerts/hold.ts';
import { drillHere } from '../fixtures/drill.ts';

const folder = mkdtempSync(join(tmpdir(), 'drill-alerts-'));
const file = join(folder, 'rules.yaml');
writeFileSync(file, 'groups: [{ name: a, rules: [{ alert: Odd, expr: my_metric > 1 }] }]');
afterAll(() => rmSync(folder, { recursive: true }));

test('a rule that no fault can move is not decided, and starts no cluster', async () => {
  expect(await drillHere(['alerts', file, '--output', folder])).toMatchObject({
    exitCode: 2,
    stdout: '  ? Odd  drill has no fault for my_metric\n1 rule: 1 not decided',
    stderr: '',
  });
});

test.for([
  ['Od', 'There is no alert `Od`: did you mean `Odd`?'],
  ['NoLeader', 'There is no alert `NoLeader`. Use a name that follows `alert:` in the rules.'],
] as const)('the unknown alert %s is refused', async ([name, message]) => {
  const { exitCode, stderr } = await drillHere(['alerts', file, '--only', name]);
  expect(exitCode).toBe(3);
  expect(stderr).toContain(message);
});

// A group that is evaluated every 10 min notices a fault up to 10 min late, and that it lasted for 5 min as late again.
test('faults last until rules that are evaluated seldom can fire', () => {
  const rules = { alert: 'Down', expr: 'up == 0', for: '5m' };
  const lastsFor = (group: object): number => {
    writeFileSync(file, JSON.stringify({ groups: [{ name: 'a', ...group, rules: [rules] }] }));
    return holdMs(alertTests[0]!, readRules(file).alerts) / 60_000;
  };
  expect(lastsFor({})).toBe(6);
  expect(lastsFor({ interval: '10m' })).toBe(26);
});

test.for(['max_over_time(up[10m]) == 0', 'sum(changes(up[10m])) > 0'])(
  'faults last until they fill the range of %s',
  (expr) => {
    expect(holdMs(alertTests[0]!, [{ name: 'Down', expr, forMs: 0 }]) / 60_000).toBe(11);
  },
);

/** Tests a rule with this script in place of each run. */
function alertsWith(script: string, ...words: string[]) {
  const program = join(folder, 'run.cjs');
  writeFileSync(program, script);
  const { argv } = process;
  process.argv = argv.with(1, program);
  onTestFinished(() => void (process.argv = argv));
  writeFileSync(file, 'groups: [{ name: a, rules: [{ alert: Down, expr: up == 0 }] }]');
  return drillHere(['alerts', file, '--output', folder, '--workers', '1', ...words]);
}

test('says what a run has left behind', async () => {
  const script = "console.log('Could not remove m1'); process.send('x', () => process.exit(4));";
  expect(await alertsWith(script)).toMatchObject({
    exitCode: 4,
    stderr: expect.stringContaining('Could not remove m1'),
  });
});

test('`drill.config.ts` changes neither the size of a test nor its result file', async () => {
  const { stderr } = await alertsWith("console.log(process.argv.join(' '));");
  expect(stderr).toContain('--members 3');
  expect(stderr).toContain('--reporter json');
});

test('each run is told which rules were chosen', async () => {
  const { stderr } = await alertsWith("console.log(process.argv.join(' '));", '--only', 'Down');
  expect(stderr).toContain('--only-alert Down');
});

test('shows each finished run, and the time left', async () => {
  const { stderr } = await alertsWith("process.send('x', () => process.exit(0));");
  expect(stderr.split('\n').filter((line) => !line.includes('drill run'))).toEqual([
    '1 rule, 5 runs, 1 at a time: about 30 min',
    '  quiet: finished (1 of 5, about 17 min left)',
    '  restart: finished (2 of 5, about 10 min left)',
    '  member-down: finished (3 of 5, about 6 min left)',
    '  transfer: finished (4 of 5, about 3 min left)',
    '  defragmentation: finished (5 of 5)',
  ]);
});

test('passes on why a run could not start', async () => {
  const { stderr } = await alertsWith("console.error('drill: Prometheus refuses it');");
  expect(stderr).toMatch(/^drill: Prometheus refuses it$/m);
});

import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { longestElectionMs } from '../../src/etcd/timeouts.ts';
import { readPlan } from '../../src/gameday/read-plan.ts';
import { durationMs } from '../../src/lib/duration.ts';
import { loadScenarios } from '../../src/run/load-scenarios.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());
const path = join(folder.path, 'plan.yaml');
const read = (text: string) => {
  writeFileSync(path, text);
  return readPlan(path);
};

test.for(globSync('gamedays/*.yaml'))('%s is a plan', (example) => {
  expect(readPlan(example).plan.stages.length).toBeGreaterThan(1);
});

const [, documented = ''] =
  /```yaml\n(name: .*?)```/s.exec(readFileSync('docs/gamedays.md', 'utf8')) ?? [];
const examples = globSync('gamedays/*.yaml').map((file) => [file, readFileSync(file, 'utf8')]);

test.for([['docs/gamedays.md', documented], ...examples] as const)(
  'a healthy cluster passes the hypothesis in %s',
  async ([, example = '']) => {
    const { hypothesis, stages } = read(example).plan;
    // A member that is cut off or starts has no leader.
    for (const { query = '' } of hypothesis)
      expect(query).not.toMatch(/^min\(etcd_server_has_leader/);
    const drills = await loadScenarios(stages.flatMap(({ drill }) => drill ?? []));
    if (!drills.some(({ scenario }) => scenario.definition.elects)) return;
    const gaps = hypothesis.filter(({ check }) => check === 'writes').map(({ maxGap }) => maxGap);
    for (const gap of gaps)
      expect(durationMs(gap ?? '2s')).toBeGreaterThan(
        longestElectionMs({ heartbeatMs: 100, electionMs: 1000 }),
      );
  },
);

const rest = 'hypothesis: [{ check: writes }]\n';
test.for([
  [
    'name: x\ncluster: c.yaml\nstages: [{ drill: kill }]\nhypotesis: []\n',
    /:4:1: .*no field `hypotesis`, did you mean `hypothesis`/,
  ],
  [
    `name: x\ncluster: c.yaml\n${rest}stages:\n  - { dril: kill }\n`,
    /:5:7: .*no field `dril`, did you mean `drill`/,
  ],
  [
    `name: x\ncluster: c.yaml\n${rest}stages:\n  - { drill: kill, fault: kill }\n`,
    /:5:5: .*expected one of .* but got drill and fault/,
  ],
  [
    `name: x\ncluster: c.yaml\n${rest}stages: [{ fault: kill, for: soon }]\n`,
    /:4:30: .*soon.* is not a duration/,
  ],
  [
    `name: x\ncluster: c.yaml\n${rest}schedule: { cron: 'every day' }\nstages: [{ drill: kill }]\n`,
    /:4:19: /,
  ],
  [
    'name: x\ncluster: c.yaml\nhypothesis: [{ query: up, is: ">= 1" }]\nstages: [{ drill: kill }]\n',
    /:3:14: .*expected `prometheus`/,
  ],
  [`name: x\n${rest}stages: [{ drill: kill }]\n`, /:1:1: plan\.cluster is missing\.$/],
  ['name: [', /:1:\d+: /],
  ['name: x\nstages:\n\t- { drill: kill }\n', /:3:1: Tabs are not allowed as indentation\.$/],
] as const)('a mistake is reported with line and column: %j', ([text, message]) => {
  expect(() => read(text)).toThrow(message);
});

test('lengths may have several units, or none for milliseconds', () => {
  const stages = ['5 min', '1m30s', 300].map((each) => `{ pause: x, for: ${each} }`).join(', ');
  const { plan } = read(`name: x\ncluster: c.yaml\n${rest}stages: [${stages}]\n`);
  expect(plan.stages.map((stage) => stage.for)).toEqual(['5 min', '1m30s', 300]);
});

test('a place is that of the field, or of what is around it', () => {
  const { placeOf } = read(
    `name: x\ncluster: c.yaml\n${rest}stages:\n  - { drill: kill, target: m9 }\n`,
  );
  expect(placeOf(['stages', 0, 'target'])).toBe(`${path}:5:28`);
  expect(placeOf(['stages', 0, 'for'])).toBe(`${path}:5:5`);
  expect(placeOf([])).toBe(`${path}:1:1`);
});

test('paths are relative to the plan, even if they only exist in the working folder', () => {
  const { plan } = read(`name: x
cluster: package.json
${rest}stages:
  - { drill: src/scenarios/kill.ts }
  - { drill: regression/18089 }
  - { drill: kill }
  - { rehearse: src, etcd: 'dir:src' }
`);
  expect(plan).toMatchObject({
    cluster: join(folder.path, 'package.json'),
    stages: [
      { drill: join(folder.path, 'src/scenarios/kill.ts') },
      { drill: 'regression/18089' },
      { drill: 'kill' },
      { rehearse: join(folder.path, 'src'), etcd: `dir:${join(folder.path, 'src')}` },
    ],
  });
  const own = read(`name: x\ncluster: { etcd: 'dir:bin' }\n${rest}stages: [{ drill: kill }]\n`);
  expect(own.plan.cluster).toMatchObject({ etcd: `dir:${join(folder.path, 'bin')}` });
});

test.for(globSync('gamedays/*.yaml'))('%s uses the cluster file of the README', (example) => {
  expect(readPlan(example).plan.cluster).toBe(resolve('staging.yaml'));
});

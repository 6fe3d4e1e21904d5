import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { clearsWithinMs } from '../../src/alerts/hold.ts';
import { promDurationMs, readRules } from '../../src/alerts/read-rules.ts';

const folder = mkdtempSync(join(tmpdir(), 'drill-rules-'));
afterAll(() => rmSync(folder, { recursive: true }));

const read = (text: string | Buffer) => {
  const path = join(folder, 'rules.yaml');
  writeFileSync(path, text);
  return readRules(path);
};

const groups = `groups:
- name: a
  rules:
  - { record: x, expr: sum(up) }
  - { alert: Down, expr: up == 0, for: 1m, labels: { severity: critical } }
`;

test('reads the alerts of a rule file', () => {
  expect(read(groups).alerts).toEqual([
    {
      name: 'Down',
      group: 'a',
      index: 0,
      expr: 'up == 0',
      forMs: 60_000,
      isDelayed: false,
      limit: 0,
      everyMs: 0,
      severity: 'critical',
      annotations: '{}',
      labels: '{"severity":"critical"}',
    },
  ]);
});

test('refuses a file that is not UTF-8', () => {
  const latin = Buffer.from(groups.replace('Down', 'Störung'), 'latin1');
  expect(() => read(latin)).toThrow('rules.yaml is not UTF-8');
});

test('refuses a file of 500 MiB', () => {
  const { path } = read(groups);
  truncateSync(path, 500 * 2 ** 20);
  expect(() => readRules(path)).toThrow('rules.yaml is too large: 500 MiB (limit 8 MiB)');
});

test('a rule has the `limit` of its group', () => {
  expect(read(`${groups}  limit: 2\n`).alerts).toMatchObject([{ limit: 2 }]);
  expect(read(`${groups}  limit: 1_000\n`).alerts).toMatchObject([{ limit: 1000 }]);
});

test('refuses keys beside `groups` as Prometheus does, but not the namespace of Mimir', () => {
  expect(() => read(`rules: []\n${groups}`)).toThrow('Prometheus refuses the key `rules`');
  expect(() => read(`${groups}interval:\n`)).toThrow('Prometheus refuses the key `interval`');
  expect(read(`namespace: etcd\n${groups}`).alerts).toHaveLength(1);
});

test('alerts inherit the severity of their group', () => {
  const labelled = groups.replace('- name: a', '- name: a\n  labels: { severity: page }');
  const severities = (text: string) => read(text).alerts.map(({ severity }) => severity);
  expect(severities(labelled)).toEqual(['critical']);
  expect(severities(labelled.replace(', labels: { severity: critical }', ''))).toEqual(['page']);
});

test('puts the definitions of recording rules in place of their names', () => {
  const recorded = `groups:
- name: a
  rules:
  - { record: 'etcd:slow', expr: 'rate(etcd_disk_x[5m]) # per second' }
  - { record: 'etcd:worst', expr: 'max(etcd:slow)' }
  - { alert: Slow, expr: 'etcd:worst > 1 and max_over_time(etcd:slow[10m]) > 2' }
`;
  expect(read(recorded).alerts.map(({ expr }) => expr)).toEqual([
    '(max((rate(etcd_disk_x[5m])))) > 1 and max_over_time((rate(etcd_disk_x[5m]))[10m:]) > 2',
  ]);
});

test('reads how long an alert fires after its condition ended', () => {
  const [rule] = read(groups.replace('1m', '1m, keep_firing_for: 10m')).alerts;
  expect(rule).toMatchObject({ forMs: 60_000, keepsMs: 600_000 });
  expect(clearsWithinMs(rule ? [rule] : [])).toBe(720_000);
});

test('reads a PrometheusRule of Kubernetes', () => {
  const rule = `kind: PrometheusRule\nspec:\n  ${groups.replaceAll('\n', '\n  ')}`;
  expect(read(rule).alerts.map(({ name }) => name)).toEqual(['Down']);
});

test.each([
  ['up == 0', 'has no alert rules as Prometheus reads them'],
  ['groups: [', 'rules.yaml: '],
  [groups.replace('up == 0', 'up =='), 'Down: the expression is not valid PromQL'],
  [groups.replace('1m', 'soon'), 'Down: `for`: "soon" is not a duration'],
  [groups.replace(/.*alert.*/, ''), 'has no alerts'],
])('refuses %j', (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test.each([
  ['1d12h', 36 * 3_600_000],
  ['2w', 14 * 86_400_000],
  ['90s', 90_000],
  ['0', 0],
])('the duration %s has %i ms', (text, ms) => {
  expect(promDurationMs(text)).toBe(ms);
});

// github.com/stackhpc/stackhpc-kayobe-config/pull/2437
test.each(['{% raw %}', '{{- if .Values.rules }}'])('says to render a template with %s', (line) => {
  expect(() => read(`${line}\n${groups}`)).toThrow(/rules\.yaml: .*\. It is a template: render it/);
  const broken = `${groups}  - { alert: Up, expr: up, annotations: { text: "{{ $value }}" }`;
  expect(() => read(broken)).toThrow(/, column \d+\. Correct the YAML\.$/);
});

test('reads merge keys, empty labels and `for: 0`, as Prometheus does', () => {
  const { alerts, groups: passed } = read(`groups:
- name: a
  rules:
  - &usual { alert: Down, expr: up == 0, for: 5m, labels: &loud { severity: critical } }
  - { <<: *usual, alert: Same }
  - { alert: Loud, expr: up == 0, labels: { <<: *loud, team: storage } }
  - { alert: Bare, expr: up == 0, for: 0, labels: }
`);
  expect(alerts.map(({ expr, forMs, severity }) => [expr, forMs, severity])).toEqual([
    ['up == 0', 300_000, 'critical'],
    ['up == 0', 300_000, 'critical'],
    ['up == 0', 0, 'critical'],
    ['up == 0', 0, undefined],
  ]);
  expect(JSON.stringify(passed)).not.toContain('<<');
});

const fileOf = (...rules: readonly object[]): string =>
  JSON.stringify({ groups: [{ name: 'a', rules }] });

test('keeps what a rule selects of a recording rule', () => {
  const record = (kind: string) => ({
    record: 'etcd:slow',
    expr: `rate(etcd_disk_${kind}{job="etcd"}[5m]) / etcd_x`,
    labels: { kind },
  });
  const alert = { alert: 'Slow', expr: 'etcd:slow{kind="wal", env="prod"} > 1' };
  expect(read(fileOf(record('wal'), record('commit'), alert)).alerts[0]?.expr).toBe(
    '(rate(etcd_disk_wal{env="prod", job="etcd"}[5m]) / etcd_x{env="prod"}) > 1',
  );
});

test.for([
  [
    ['up{env="prod"} == 0', 'up{env="test"} == 0'],
    'it selects `env="test"`, but members have `env="prod"`',
  ],
  [['probe_x{env="prod"} < 1', 'probe_x{env="test"} < 1'], 'it selects `env="test"`'],
  [['up{pod=~"etcd-[0-9]+"} == 0'], 'drill finds no value for `pod`'],
  [['sum(up{job="etcd"}) < 3', 'sum(up{job="node"}) < 9'], undefined],
  [[String.raw`up{job=~"etcd\\d*", instance="a"} == 0`], undefined],
  [['up{job=~"(?s)etcd"} == 0'], undefined],
] as const)('the last of %j does not fit the cluster of the tests: %s', ([all, reason]) => {
  const { alerts } = read(fileOf(...all.map((expr) => ({ alert: 'A', expr }))));
  expect(alerts.map(({ unfit }) => unfit?.slice(0, reason?.length))).toEqual([
    ...all.slice(1).map(() => undefined),
    reason,
  ]);
});

test.each([
  ['a group without rules', `${groups}- name: b\n  rules:\n`],
  ['a number as a name', groups.replace('name: a', 'name: 2024')],
  ['an empty interval', groups.replace('name: a', 'name: a\n  interval:')],
  ['an empty duration', groups.replace('for: 1m', 'for: , keep_firing_for: 0')],
  ['an empty last document', `---\n${groups}---\n# end\n`],
  ['a number that ends with its point', groups.replace('up == 0', 'up < 1.')],
  ['a function of Prometheus 2', groups.replace('up == 0', "'holt_winters(up[5m], .5, .5) < 1'")],
])('like Prometheus, accepts %s', (_, text) => {
  expect(read(text).alerts).toMatchObject([{ name: 'Down' }]);
});

test('reads an anchor that many rules use, but no bomb of anchors', () => {
  const rule = (labels: string) => `      - { alert: Down, expr: up == 0, labels: ${labels} }\n`;
  const start = `groups:\n  - name: a\n    rules:\n${rule('&a0 { severity: page }')}`;
  expect(read(start + rule('*a0').repeat(101)).alerts).toHaveLength(102);
  const levels = Array.from({ length: 9 }, (_, nth) =>
    rule(`&a${nth + 1} [${`*a${nth},`.repeat(9)}]`),
  );
  expect(() => read(start + levels.join(''))).toThrow('repeats its anchors too often');
});

test('refuses a second document, which Prometheus would ignore', () => {
  expect(() => read(`${groups}---\n${groups}`)).toThrow('Prometheus reads only the first');
});

const manifest = (name: string, rules = groups): string =>
  `---\n# Source: ${name}.yaml\nkind: PrometheusRule\nmetadata: { name: ${name} }\nspec:\n  ${rules.replaceAll('\n', '\n  ')}\n`;

test('reads every PrometheusRule in the output of `helm template`', () => {
  const others = `---\nkind: Service\nmetadata: { name: a, name: b }\n---\n# Source: empty.yaml\n---\nkind: SecurityContextConstraints\ngroups: [admins]\n`;
  const { alerts, groups: passed } = read(
    others + manifest('one') + manifest('empty', 'groups:') + manifest('two') + others,
  );
  // Each becomes a file of its own, so groups may share a name.
  expect(alerts.map(({ group }) => group)).toEqual(['a', 'a (2)']);
  expect(passed).toMatchObject([{ name: 'a' }, { name: 'a (2)' }]);
  expect(read(others + manifest('gke').replace('PrometheusRule', 'Rules')).alerts).toHaveLength(1);
  expect(() => read(others)).toThrow('has no alert rules');
});

test('reads the namespaces of Mimir, and the list that `kubectl get` prints', () => {
  expect(read(`namespace: a\n${groups}---\nnamespace: b\n${groups}`).alerts).toHaveLength(2);
  const item = `{ kind: PrometheusRule, spec: ${fileOf({ alert: 'Down', expr: 'up == 0' })} }`;
  expect(read(`kind: List\nitems: [${item}, ${item}]`).alerts).toHaveLength(2);
});

test.each([
  ['groups: [', 'Correct the YAML'],
  ['groups: [{ rules: [] }]', 'groups.0.name'],
  ['gruops: []', 'has no alert rules'],
])('does not skip a PrometheusRule with `%s`', (rules, message) => {
  expect(() => read(manifest('one') + manifest('two', rules))).toThrow(message);
});

test.each(['{{ $labels.team }}', '[storage, platform]'])(
  'like Prometheus, refuses the label %s without quotes',
  (value) => {
    expect(() => read(groups.replace('critical', value))).toThrow(
      'groups.0.rules.1.labels.severity: expected text',
    );
  },
);

test('a rule is not tested if it, or what it reads, is evaluated with a query offset', () => {
  const { alerts } = read(`groups:
- name: late
  query_offset: 1m
  rules: [{ alert: Late, expr: up == 0 }, { record: 'a:up', expr: up }]
- name: now
  query_offset: 0s
  rules: [{ alert: Reads, expr: 'a:up == 0' }, { alert: Now, expr: up == 0 }]
`);
  const late = expect.stringContaining('`query_offset`') as string;
  expect(alerts.map(({ unfit }) => unfit)).toEqual([late, late, undefined]);
});

test('a rule notices a change only after the recording rules behind it were evaluated', () => {
  const { alerts } = read(`groups:
- name: slow
  interval: 3m
  rules: [{ record: 'a:up', expr: up }, { alert: Beside, expr: 'a:up == 0' }]
- name: between
  interval: 1m
  rules: [{ record: 'b:up', expr: 'a:up' }]
- name: alerts
  rules: [{ alert: Reads, expr: 'b:up == 0' }, { alert: Now, expr: up == 0 }]
`);
  expect(alerts.map(({ everyMs }) => everyMs)).toEqual([180_000, 240_000, 0]);
});

test('a rule reads all recording rules of a name whose labels it accepts', () => {
  const { alerts } = read(`groups:
- name: trouble
  rules:
  - { record: 'a:trouble', expr: etcd_server_has_leader == 0, labels: { kind: leader } }
  - { record: 'a:trouble', expr: up == 0, labels: { kind: down } }
  - { alert: Any, expr: 'a:trouble' }
  - { alert: Down, expr: 'a:trouble{kind="down"}' }
`);
  expect(alerts.map(({ expr }) => expr)).toEqual([
    '((etcd_server_has_leader == 0) or (up == 0))',
    '(up == 0)',
  ]);
});

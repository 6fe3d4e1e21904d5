import { describe, expect, test } from 'vitest';
import type { RuleFinding, State } from '../../src/alerts/finding.ts';
import type { Rule } from '../../src/alerts/read-rules.ts';
import { summaryOf } from '../../src/alerts/summary.ts';
import { type Change, firing, judged, minute, ruleOf, valuesOf } from '../fixtures/alert-tests.ts';

const fsync = 'etcd_disk_wal_fsync_duration_seconds';
const size = 'etcd_mvcc_db_total_size_in_bytes';
const quota = 'etcd_server_quota_backend_bytes';
const changes = 'etcd_server_leader_changes_seen_total';

const down = ruleOf('up{job="etcd"} == 0');
const critical = { ...down, severity: 'critical' };
const quorum = ruleOf('sum(up) < 2', { severity: 'critical' });
const slow = ruleOf(`histogram_quantile(0.99, rate(${fsync}_bucket[5m])) > 0.5`);
const space = ruleOf(`${size} / ${quota} > 0.8`);
const leaders = ruleOf(`increase(${changes}[1h]) > 0`);
const expiry = ruleOf('probe_ssl_earliest_cert_expiry - time() < 30');
const either = ruleOf('up == 0 or up > 1');

const pending = (start: number, end: number) => firing(start, end, { state: 'pending' });
const neighbour = firing(2, 12, { labels: { cluster: 'neighbour' } });
const stallsMs = [4, 4.2, 4.4].map((t) => t * minute);
const stopped = 'fired 1 min after one of three members stopped';
const both = `${stopped}, cleared 1 min after its end`;

test('a rule that fires, clears and stays silent is right', () => {
  const { state, findings } = judged(down);
  expect(state).toBe('right');
  expect(findings.map(({ run, code }) => `${run} ${code}`)).toEqual([
    'member-down fired',
    'quiet silent',
    'restart silent',
    'transfer silent',
    'defragmentation silent',
  ]);
  expect(findings[0]).toMatchObject({ firedAfterMs: minute, clearedAfterMs: minute, text: both });
});

/** The code and state, the rule, the test and how it went, and the message. */
const answers: [RuleFinding['code'], State, Rule, string, Change | null, string][] = [
  [
    'false-alarm',
    'wrong',
    critical,
    'member-down',
    { spans: [firing(2.2, 12)] },
    'fires after 1 min 12 s while one of three members was down, although the cluster works',
  ],
  [
    'never-clears',
    'wrong',
    ruleOf(`${changes} > 0`),
    'leader-changes',
    { spans: [firing(2, Infinity)] },
    'fired 1 min after the leader began to change again and again, but not cleared 2 min after its end: value 1 (limit 0)',
  ],
  [
    'cleared-early',
    'part',
    down,
    'member-down',
    { spans: [firing(2, 6), firing(7, 12)] },
    `${stopped}, but cleared 5 min before its end`,
  ],
  [
    'template-fails',
    'part',
    down,
    'member-down',
    { spans: [firing(2, 12, { unreadable: 'summary' })] },
    `${both}, but the template of its \`summary\` fails`,
  ],
  [
    'condition-unmet',
    'part',
    either,
    'all',
    { values: valuesOf(either, 1, /> 1/) },
    `${both}, but no test met 1 of its 2 conditions`,
  ],
  [
    'silent-in-outage',
    'part',
    down,
    'member-down',
    { silentOutages: ['one'] },
    `${both}, but it is silent once a member stays down`,
  ],
  [
    'false-alarm-in-pods',
    'part',
    down,
    'quiet',
    { pods: [firing(4, 12)] },
    'fires while nothing is wrong, with a `pod` label and a second cluster',
  ],
  [
    'false-alarm-without-quota',
    'part',
    ruleOf(`${size} > ${quota}`),
    'space-unused',
    { spans: [firing(0, Infinity)], values: valuesOf(space, -1) },
    `fires while more than half of the database was unused: value -1 (limit ${quota}); this cluster has no quota`,
  ],
  [
    'missed',
    'open',
    slow,
    'disk-slow',
    { spans: [pending(2, 2.5)], values: valuesOf(slow, 0.6123) },
    'silent while the disk of the leader was slow, and never pending for 1 min at a time: value 0.612 (limit 0.5)',
  ],
  [
    'missed-in-pods',
    'open',
    down,
    'member-down',
    { pods: [neighbour] },
    `${both}, but it is silent with a \`pod\` label and a second cluster`,
  ],
  [
    'fired-for-neighbour',
    'open',
    down,
    'member-down',
    { pods: [firing(2, 12), neighbour] },
    `${both}, but it also fired for a healthy second cluster`,
  ],
  [
    'fired-for-neighbour',
    'open',
    down,
    'quiet',
    { pods: [neighbour] },
    'fires for a healthy second cluster without load while nothing is wrong',
  ],
  [
    'pending-early',
    'open',
    down,
    'member-down',
    { spans: [firing(1.5, 12)] },
    'pending before one of three members stopped',
  ],
  [
    'fired-late',
    'open',
    down,
    'member-down',
    { spans: [firing(11.5, 13)] },
    'silent while one of three members was down, but fired 30 s after its end',
  ],
  [
    'not-cleared',
    'open',
    ruleOf('min_over_time(up[1h]) == 0'),
    'member-down',
    { spans: [firing(2, Infinity)] },
    `${stopped}, but not cleared 2 min after its end; it looks back for 1h, so run again with a longer \`--clear-within\``,
  ],
  [
    'still-pending',
    'open',
    down,
    'quiet',
    { spans: [pending(5, Infinity)] },
    'pending while nothing is wrong, but the run ended before it could fire',
  ],
  [
    'unexplained-alarm',
    'open',
    down,
    'quiet',
    { spans: [firing(5, 6)], stallsMs },
    'fires while nothing is wrong; the machine stalled, too',
  ],
  [
    'unexplained-alarm',
    'open',
    leaders,
    'quiet',
    { spans: [firing(5, 6)], electionsMs: [0, minute] },
    'fires while nothing is wrong: value 1 (limit 0); the cluster had an election that drill did not cause',
  ],
  [
    'unexplained-alarm',
    'open',
    slow,
    'quiet',
    { spans: [firing(5, 6)] },
    'fires while nothing is wrong: value 1 (limit 0.5); it may be meant for a cluster with another size, load, age or labels',
  ],
  [
    'restart-unseen',
    'open',
    { ...down, forMs: 0 },
    'member-down',
    { spans: [firing(1.3, 12)] },
    'silent while members restart one after another, but it may have missed them, and one scrape can fire it; give it a longer `for`',
  ],
  [
    'wrong-expiry',
    'open',
    expiry,
    'certificates',
    { expiries: [-60, 0.1] },
    'fired 1 min after the certificates were about to expire, cleared 1 min after its end, but it is silent an hour before a certificate expires; `time()` counts seconds',
  ],
  [
    'query-failed',
    'open',
    down,
    'quiet',
    { errors: [{ setup: 'hosts', reason: 'found duplicate series' }] },
    'Prometheus could not evaluate it while nothing is wrong, with the labels `job` and `instance`: found duplicate series',
  ],
  ['no-result', 'open', down, 'quiet', null, 'the test `quiet` has no result'],
  [
    'no-result',
    'open',
    critical,
    'member-down',
    { fault: undefined },
    'the drill `kill` did not inject its fault',
  ],
  [
    'no-result',
    'open',
    down,
    'member-down',
    { fault: { startMs: minute, endMs: Infinity } },
    `${stopped}; the fault could not be reverted`,
  ],
  [
    'cannot-tell',
    'open',
    either,
    'all',
    { values: new Map([...valuesOf(either, 1)].filter(([expr]) => expr !== '(up > 1)')) },
    `${both}, but Prometheus cannot evaluate 1 of its 2 conditions alone`,
  ],
];

test.for(answers)('%s is %s', ([code, state, rule, id, change, text]) => {
  const verdict = judged(rule, { [id]: change });
  expect(verdict.findings[0]).toMatchObject({ code, text });
  expect(verdict.state).toBe(state);
});

test.for<[string, Rule, Record<string, Change>]>([
  [
    'fires late, but was pending',
    down,
    { 'member-down': { spans: [pending(10, 11.5), firing(11.5, 13)] } },
  ],
  [
    'hands over to another alert',
    down,
    { 'member-down': { spans: [firing(2, 6), firing(6, 12)] } },
  ],
  ['clears while leaders still change', leaders, { 'leader-changes': { spans: [firing(2, 6)] } }],
  ['fires while the database fills', space, { 'space-full': { spans: [firing(0.5, 12)] } }],
  [
    'is only pending for the second cluster',
    down,
    { quiet: { pods: [{ ...neighbour, state: 'pending' }] } },
  ],
  [
    'pages for one member',
    { ...down, severity: 'page' },
    { 'member-down': { spans: [firing(2, 12)] } },
  ],
  [
    'warns only when two members are down',
    ruleOf('count(up == 0) > 1'),
    { 'member-down': { spans: [] }, 'quorum-lost': { spans: [firing(2, 12)] } },
  ],
  [
    'ignores a restart that it saw',
    { ...down, forMs: 0 },
    { 'member-down': { spans: [firing(1.3, 12)] }, restart: { values: valuesOf(down, 0) } },
  ],
])('a rule is right if it %s', ([, rule, how]) => {
  expect(judged(rule, how).state).toBe('right');
});

describe('a false alarm', () => {
  test.for([
    ['up{job="kube-etcd", env="prod"} == 0', 'wrong'],
    ['count by (cluster) (up == 0) > 0', 'wrong'],
    [`increase((max without (instance) (${changes}{job=~".*etcd.*"}))[15m:1m]) >= 4`, 'wrong'],
    ['up{job="etcd-backup"} == 0', 'open'],
    ['etcd_server_is_leader{site="dr"} == 1', 'open'],
    ['max by (node) (up) == 0', 'open'],
    ['SUM(up) < 5', 'open'],
    ['avg_over_time(up[10m]) < 0.9', 'open'],
    ['up unless up offset 1h', 'open'],
  ] as const)('of %s is %s', ([expr, state]) => {
    expect(judged(ruleOf(expr), { restart: { spans: [firing(2, 3)] } }).state).toBe(state);
  });

  test('before the fault is wrong', () => {
    const [finding] = judged(down, { 'member-down': { spans: [firing(0.5, 12)] } }).findings;
    expect(finding).toMatchObject({
      code: 'false-alarm',
      text: 'fired before one of three members stopped',
    });
  });

  test('that follows a fault at once is not excused by stalls', () => {
    const one = { spans: [firing(2.2, 12)], stallsMs: [1000, 2000, 3000] };
    expect(judged(critical, { 'member-down': one }).state).toBe('wrong');
  });
});

describe('what Prometheus says of other outages, sizes and certificates', () => {
  const guarded = { ...quorum, expr: 'etcd_server_has_leader == 0 and up > 0' };
  const inUse = ruleOf('etcd_mvcc_db_total_size_in_use_in_bytes > 1e8');
  test.for<[Rule, Change, RuleFinding['code'], string]>([
    [quorum, { silentOutages: ['two'] }, 'silent-in-outage', 'once two of three members stay down'],
    [quorum, { silentOutages: ['all'] }, 'silent-in-outage', 'once all members stay down'],
    [guarded, { silentOutages: ['all', 'only-up'] }, 'fired', 'all members down need another rule'],
    [down, { silentOutages: ['two'] }, 'fired', 'two members down need another rule'],
    [space, { fillings: ['full', 'one-full'] }, 'fired', 'value 1 (limit 0.8)'],
    [space, { fillings: ['full'] }, 'fired', 'a single full member needs another rule'],
    [space, { fillings: ['earlier'] }, 'fired', 'is almost full needs another rule'],
    [inUse, { fillings: [] }, 'fired', 'full of unused space needs another rule'],
    [space, { fillings: [] }, 'wrong-size', 'silent up to 99.5% of a quota of 2 GiB'],
    [space, { fillings: ['quarter', 'full'] }, 'wrong-size', 'at a quarter of a quota of 8 GiB'],
    [space, { fillings: ['third', 'full'] }, 'wrong-size', 'their sum with the quota of one'],
    [expiry, { expiries: [-60, 0.1, 3599] }, 'wrong-expiry', 'an hour before'],
    [expiry, { expiries: [] }, 'wrong-expiry', 'an hour before'],
    [expiry, { expiries: [-60, 0.1, 3599, 7199] }, 'fired', 'after its end'],
    [expiry, { expiries: [-60] }, 'fired', 'after its end'],
  ])('case %#', ([rule, all, code, text]) => {
    const finding = judged(rule, { all }).findings.find((each) => each.code !== 'silent');
    expect(finding).toMatchObject({ code, text: expect.stringContaining(text) });
  });
});

describe('a rule that fired, cleared and stayed silent', () => {
  test.for<[string, Partial<Rule>, string]>([
    [
      'up == 0 and on () hour() >= 8',
      {},
      'what it does at another time, because it reads the clock',
    ],
    ['up == 0 and time() - process_start_time_seconds < 1800', {}, 'clock'],
    [`${expiry.expr} and on () vector(time()) % 86400 > 28800`, {}, 'clock'],
    [
      'up == 0 and up offset 1h == 1',
      {},
      'what it does on an older cluster, because it has an `offset`',
    ],
    [
      'up == 0',
      { severity: '{{ $labels.tier }}' },
      'when it must fire, because its severity is a template',
    ],
    ['up == 0', { labels: '{"instance":"etcd"}' }, 'because it replaces the label `instance`'],
  ])('is beyond the tests with %s %j', ([expr, more, text]) => {
    const { state, findings } = judged(ruleOf(expr, more));
    expect(findings[0]).toMatchObject({ code: 'cannot-tell', text: expect.stringContaining(text) });
    expect(state).toBe('open');
  });

  const labels = '{"size":"{{ $value }}"}';
  test.for<[string, Partial<Rule>, string | undefined]>([
    ['sum(etcd_server_proposals_failed_total) > 5', {}, 'counter-without-rate'],
    [`count(histogram_quantile(0.99, ${fsync}_bucket) > 0.5) > 0`, {}, 'counter-without-rate'],
    [`increase(${fsync}_sum[1m]) / ${fsync}_count > 0.05`, {}, 'counter-without-rate'],
    [`sum(rate(${fsync}_sum[1m])) / count(${fsync}_sum) > 0.5`, {}, undefined],
    [`increase((max(${changes}) or 0 * absent(${changes}))[15m:1m]) > 4`, {}, undefined],
    [space.expr, { labels }, 'value-in-label'],
    [space.expr, { labels, forMs: 0 }, undefined],
    [down.expr, { labels }, undefined],
    [down.expr, { labels: '{"instance":"{{ $labels.instance }}"}' }, undefined],
  ])('with %s %j has the hint %s', ([expr, more, code]) => {
    const { state, hints } = judged(ruleOf(expr, more));
    expect(hints.map((hint) => hint.code)).toEqual(code ? [code] : []);
    expect(state).toBe(code ? 'open' : 'right');
  });

  test.for([
    ['planned', /^planned/, '`planned` had no series; check its name'],
    ['up{job="node"}', /node"\}$/, '`up{job="node"}` had no series; check its labels'],
    [
      'grpc_server_handling_seconds',
      /^grpc/,
      '`grpc_server_handling_seconds` had no series; etcd has it only with `--metrics=extensive`',
    ],
  ] as const)('is not decided if %s is missing', ([selector, missing, text]) => {
    const rule = ruleOf(`up == 0 unless ${selector}`);
    const { state, hints } = judged(rule, { all: { values: valuesOf(rule, 1, missing) } });
    expect({ state, hints }).toEqual({ state: 'open', hints: [{ code: 'missing-metric', text }] });
  });
});

test('a value that was sampled within the limit is not shown for an alert that fired', () => {
  const [finding] = judged(slow, { all: { values: valuesOf(slow, 0.4) } }).findings;
  expect(finding?.text).toMatch(/after its end$/);
});

test('the summary has what each rule did, its hints, the totals, and what is left to check', () => {
  const raw = ruleOf(`${fsync}_sum > 0`, { name: 'Raw', labels: '{"v":"{{ $value }}"}' });
  const apart = ruleOf(`sum(${size}) / ${quota} > 0.8`, { name: 'Apart' });
  const summary = summaryOf([
    judged({ ...quorum, name: 'Lost', expr: 'sum(up{env="prod"}) < 2', limit: 2 }),
    judged({ ...down, name: 'Down' }, { quiet: { spans: [firing(2, 3)] } }),
    judged(raw),
    judged(apart, { all: { spans: [], values: valuesOf(apart, 1, /\//) } }),
  ]);
  expect(summary.split('\n')).toEqual([
    '  ✓ Lost (critical)  fired 1 min after the quorum was lost, cleared 1 min after its end: value 1 (limit 2)  [quorum-lost]',
    '  ✗ Down (warning)   fires while nothing is wrong  [quiet]',
    '  ? Raw (warning)    fired 1 min after the disk of the leader became slow, cleared 1 min after its end: value 1 (limit 0)  [disk-slow]',
    `                     hint: \`${fsync}_sum\` counts all events since etcd started; use \`rate()\` or \`increase()\``,
    '                     hint: a label has `$value`, so `for` starts again whenever the value changes; use an annotation',
    `  ? Apart (warning)  silent while the database was full: \`sum(${size}) / ${quota}\` had no value  [space-full]`,
    '4 rules: 1 right, 1 wrong, 2 not decided',
    'Not checked: that your members have the labels that the rules select. `etcd_server_id{env="prod"}` must list them.',
    'Not checked: that `limit: 2` is enough for your members. If a rule has more alerts, Prometheus drops all of them.',
    'Not checked: that the rules that count members are right for 5 or 7 of them. The tests have three.',
    '',
  ]);
});

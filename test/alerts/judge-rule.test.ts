import { describe, expect, test } from 'vitest';
import { judgeRule, type RuleTest } from '../../src/alerts/judge-rule.ts';
import { everySeconds } from '../../src/alerts/setups.ts';
import { durationMs } from '../../src/lib/duration.ts';
import { alertTests } from '../../src/alerts/tests.ts';
import { down, firing, minute, silentTests, tested, worst } from '../fixtures/alert-tests.ts';

describe('a rule', () => {
  test('that fires and clears is right', () => {
    const spans = [firing(2 * minute, 12 * minute)];
    const found = judgeRule(down, [tested('member-down', down, spans), ...silentTests(down)]);
    expect(found.map(({ state }) => state)).toEqual(Array(5).fill('right'));
    expect(found.slice(0, 2)).toEqual([
      {
        state: 'right',
        run: 'member-down',
        text: 'fired 1 min after one of three members stopped, cleared 1 min after its end',
      },
      { state: 'right', run: 'quiet', text: 'silent while nothing is wrong' },
    ]);
  });

  test('that was not seen in quiet times is not decided', () => {
    const fired = tested('member-down', down, [firing(2 * minute, 12 * minute)]);
    expect(worst(down, fired, ...silentTests(down, 'quiet'))).toEqual({
      state: 'open',
      text: 'the test `quiet` has no result',
    });
  });

  test('that compares a counter with a limit never clears', () => {
    const counter = 'etcd_server_leader_changes_seen_total';
    const rule = { ...down, expr: `${counter} > 3` };
    const values = new Map([[counter, { type: 'counter', points: [] }]]);
    const spans = [firing(2 * minute, Infinity)];
    expect(worst(rule, tested('leader-changes', rule, spans, { values }))).toMatchObject({
      state: 'wrong',
      text: expect.stringContaining(`the counter \`${counter}\` never decreases`) as string,
    });
  });

  test('that does not clear is wrong without `rate()`, and not decided with a long range', () => {
    const spans = [firing(7 * minute, Infinity)];
    const raw = { ...down, expr: 'histogram_quantile(0.99, etcd_disk_x_bucket) > 0.5' };
    expect(worst(raw, tested('disk-slow', raw, spans))).toMatchObject({
      state: 'wrong',
      text: expect.stringContaining(
        'but not cleared 2 min after its end: without `rate()`',
      ) as string,
    });
    const long = { ...down, expr: 'increase(etcd_disk_x[1h]) > 5' };
    expect(worst(long, tested('disk-slow', long, spans))).toMatchObject({
      state: 'open',
      text: expect.stringContaining('it looks back for 1h') as string,
    });
  });

  test('that Prometheus could not evaluate says so, and its silence is not right', () => {
    const errors = [{ setup: 'hosts', reason: 'many-to-many matching not allowed' }] as const;
    const why =
      'Prometheus could not evaluate it, with the labels `job` and `instance`: many-to-many';
    const open = { state: 'open', text: expect.stringContaining(why) as string };
    expect(worst(down, { ...tested('member-down', down, []), errors })).toMatchObject(open);
    const fired = tested('member-down', down, [firing(2 * minute, 12 * minute)]);
    const silent = silentTests(down).map((each) => ({ ...each, errors }));
    expect(worst(down, fired, ...silent)).toMatchObject(open);
  });

  test('whose template fails is right only in part', () => {
    const spans = [{ ...firing(2 * minute, 12 * minute), unreadable: 'summary' }];
    expect(worst(down, tested('member-down', down, spans), ...silentTests(down))).toMatchObject({
      state: 'part',
      text: expect.stringContaining('but the template of its `summary` fails') as string,
    });
  });

  test('that fires only for the healthy neighbour is not decided', () => {
    const spans = [firing(2 * minute, 12 * minute)];
    const pods = spans.map((span) => ({ ...span, labels: { cluster: 'neighbour' } }));
    expect(worst(down, tested('member-down', down, spans, { pods }))).toMatchObject({
      state: 'open',
      text: expect.stringContaining('down, with a `pod` label and a second cluster') as string,
    });
  });

  test('is not decided if its fault could not be reverted', () => {
    const wrong = { startMs: minute, endMs: Infinity };
    const spans = [firing(2 * minute, Infinity)];
    expect(worst(down, tested('member-down', down, spans, { wrong }))).toMatchObject({
      state: 'open',
      text: 'fired 1 min after one of three members stopped; the fault could not be reverted',
    });
  });

  test('may fire while the database fills, but not before a fault', () => {
    const space = { ...down, expr: 'etcd_mvcc_db_total_size_in_bytes > 1e8', forMs: 0 };
    const spans = [firing(0.5 * minute, 12 * minute)];
    expect(worst(space, tested('space-full', space, spans), ...silentTests(space))?.state).toBe(
      'right',
    );
    expect(worst(down, tested('member-down', down, spans))).toMatchObject({
      state: 'wrong',
      text: 'fired before one of three members stopped',
    });
  });

  test('that was pending before its fault is not decided', () => {
    const one = tested('member-down', down, [firing(1.5 * minute, 12 * minute)]);
    expect(worst(down, one, ...silentTests(down))).toMatchObject({
      state: 'open',
      text: 'pending before one of three members stopped',
    });
  });

  test('that fires only after its fault is not decided', () => {
    const spans = [firing(12.5 * minute, 13 * minute)];
    expect(worst(down, tested('member-down', down, spans))).toMatchObject({
      state: 'open',
      text: 'silent while one of three members was down, but fired 1 min 30 s after its end',
    });
  });

  test('that fires when the member is back is not decided, unless it was pending', () => {
    const spans = [firing(11 * minute + 20_000, 13 * minute)];
    expect(worst(down, tested('member-down', down, spans), ...silentTests(down))).toMatchObject({
      state: 'open',
      text: 'silent while one of three members was down, but fired 20 s after its end',
    });
    const pending = { ...firing(10 * minute, 11 * minute + 20_000), state: 'pending' } as const;
    const slow = tested('member-down', down, [pending, ...spans]);
    expect(worst(down, slow, ...silentTests(down))?.state).toBe('right');
  });

  test('that fires without a fault is wrong, unless the machine stalled', () => {
    const spans = [firing(5 * minute, Infinity)];
    const quiet = tested('quiet', down, spans, { wrong: undefined });
    expect(worst(down, quiet)).toMatchObject({ state: 'wrong' });
    const stallsMs = [4, 4.2, 4.4].map((t) => t * minute);
    expect(worst(down, { ...quiet, stallsMs })).toMatchObject({ state: 'open' });
    const counts = { ...down, expr: 'sum(up) <= count(up) / 2' };
    const other = tested('quiet', counts, spans, { wrong: undefined, stallsMs });
    expect(worst(counts, other)?.text).toMatch(/the machine stalled, too$/);
  });

  test('that is still pending at the end of a quiet run is not decided', () => {
    const pending = { ...firing(5 * minute, Infinity), state: 'pending' } as const;
    expect(worst(down, tested('quiet', down, [pending], { wrong: undefined }))).toMatchObject({
      state: 'open',
      text: 'pending while nothing is wrong, but the run ended before it could fire',
    });
  });

  test('that compares the space with a quota of −1 is right only in part', () => {
    const quota = 'etcd_server_quota_backend_bytes';
    const space = {
      ...down,
      expr: `predict_linear(etcd_mvcc_db_total_size_in_bytes[4h], 60) > ${quota}`,
    };
    const values = new Map([[quota, { points: [[minute, -1, -1]] as const }]]);
    const spans = [firing(11 * minute, Infinity)];
    expect(worst(space, tested('space-unused', space, spans, { values }))).toMatchObject({
      state: 'part',
      text: expect.stringContaining(
        `\`${quota}\` is -1, because the cluster has no quota`,
      ) as string,
    });
  });

  test.for(['critical', 'CRITICAL', 'crit'])(
    'that is %s must not fire while the cluster works',
    (severity) => {
      const critical = { ...down, severity };
      const one = tested('member-down', critical, [firing(2.2 * minute, 12 * minute)]);
      expect(worst(critical, one)).toMatchObject({
        state: 'wrong',
        text: 'fires after 1 min 12 s while one of three members was down, although the cluster works',
      });
    },
  );

  test('with a severity of the team may fire when one member is down, or only without a quorum', () => {
    const page = { ...down, severity: 'page' };
    const lost = tested('quorum-lost', page, [firing(2 * minute, 12 * minute)]);
    const spans = [firing(2 * minute, 12 * minute)];
    for (const during of [spans, []]) {
      const one = tested('member-down', page, during);
      expect(worst(page, lost, one, ...silentTests(page))?.state).toBe('right');
    }
  });

  test('that takes each pod for a cluster is told so', () => {
    const expr = 'sum without (instance) (up == bool 1) < 2';
    const critical = { ...down, expr, severity: 'critical' };
    const pods = [firing(4 * minute, 12 * minute)];
    expect(worst(critical, tested('member-down', critical, [], { pods }))?.text).toContain(
      'with a `pod` label and a second cluster, although the cluster works: `without (instance)` keeps the label `pod`',
    );
  });

  test('that counts a restart as changes of the leader is wrong, even on a slow machine', () => {
    const expr = 'increase(max(etcd_server_leader_changes_seen_total)[15m:1m]) >= 4';
    const changes = { ...down, expr };
    const spans = [firing(7 * minute, 12 * minute)];
    const stallsMs = [6, 6.2, 6.4].map((t) => t * minute);
    const quiet = tested('restart', changes, spans, { stallsMs, electionsMs: [10, minute] });
    expect(worst(changes, quiet)).toMatchObject({
      state: 'wrong',
      text: expect.stringContaining('the leader changed at most 2 times') as string,
    });
    const electionsMs = [1, 2, 3, 4].map((t) => t * minute);
    expect(worst(changes, { ...quiet, electionsMs })?.state).toBe('open');
  });

  test('that clears while the member is still down is right only in part', () => {
    const one = tested('member-down', down, [firing(2 * minute, 6 * minute)]);
    expect(worst(down, one, ...silentTests(down))).toMatchObject({
      state: 'part',
      text: 'fired 1 min after one of three members stopped, but cleared 5 min before its end',
    });
    // The fault lasts only a minute longer than the range of a rule.
    const late = tested('member-down', down, [firing(2 * minute, 10.5 * minute)]);
    expect(worst(down, late, ...silentTests(down))?.state).toBe('part');
  });

  test.for([
    [7 * minute, 'part'],
    // Another alert of the rule takes over, as when a label changes.
    [6 * minute, 'right'],
  ] as const)('that ends at minute 6 and fires again at %i ms is %s', ([againMs, state]) => {
    const spans = [firing(2 * minute, 6 * minute), firing(againMs, 12 * minute)];
    expect(worst(down, tested('member-down', down, spans), ...silentTests(down))?.state).toBe(
      state,
    );
  });

  test('that clears during another fault is right, and the text says when', () => {
    const rule = { ...down, expr: 'increase(etcd_server_leader_changes_seen_total[1m]) > 3' };
    const one = tested('leader-changes', rule, [firing(2 * minute, 6 * minute)]);
    expect(judgeRule(rule, [one]).at(-1)).toMatchObject({
      state: 'right',
      text: expect.stringContaining('cleared 5 min before its end') as string,
    });
  });

  test('without a test is not decided', () => {
    expect(worst(down)).toMatchObject({ state: 'open' });
    expect(worst({ ...down, expr: 'my_metric > 1' })).toEqual({
      state: 'open',
      text: 'drill has no fault for my_metric',
    });
    const absent = { ...down, expr: 'absent(up{job="etcd"} == 1)', severity: 'critical' };
    expect(worst(absent, tested('quorum-lost', absent, []))).toEqual({
      state: 'open',
      text: 'drill has no fault for this expression',
    });
  });
});

describe('the reason of a silent rule', () => {
  const silent = (expr: string, values: RuleTest['values'], id = 'disk-slow'): string => {
    const rule = { ...down, expr };
    return worst(rule, tested(id, rule, [], { values }))?.text ?? '';
  };
  const seen = (value: number) => ({ points: [[5 * minute, 0, value]] as const });

  test('a quantile without `rate()`', () => {
    const raw = 'histogram_quantile(0.99, etcd_disk_x_seconds_bucket)';
    const rated = 'histogram_quantile(0.99, rate(etcd_disk_x_seconds_bucket[1m]))';
    const values = new Map([
      ['etcd_disk_x_seconds_bucket', seen(9)],
      [raw, seen(0.031)],
      [rated, seen(0.506)],
    ]);
    expect(silent(`${raw} > 0.5`, values)).toBe(
      'silent while the disk of the leader was slow: without `rate()` it sees 31 ms, not 506 ms, and looks at all time since the start',
    );
  });

  test('a metric that does not exist, or only with a flag', () => {
    const values = new Map([['up', seen(1)]]);
    expect(silent('grpc_server_handling_seconds_bucket > 1', values)).toContain(
      'only with `--metrics=extensive`',
    );
    expect(silent('etcd_disk_old > 1', values)).toContain('`etcd_disk_old` has no series here');
  });

  test('labels that match nothing', () => {
    const values = new Map([['etcd_disk_x', seen(9)]]);
    expect(silent('etcd_disk_x{job="kube-etcd"} > 1', values)).toContain(
      '`etcd_disk_x{job="kube-etcd"}` matches nothing',
    );
  });

  test('a limit that is out of reach', () => {
    const rate = 'rate(etcd_server_proposals_failed_total[15m])';
    const values = new Map([
      ['etcd_server_proposals_failed_total', seen(9)],
      [rate, seen(0.4)],
    ]);
    expect(silent(`${rate} > 5`, values, 'quorum-lost')).toContain(
      'it saw 0.4, and its limit is 5 per second, which is 4500 in 15 minutes',
    );
  });
});

test.for([
  ['etcd_server_is_leader - etcd_server_is_leader offset 3m > 1', 'open'],
  ['etcd_server_is_leader offset 10m unless etcd_server_is_leader', 'open'],
  ['etcd_server_is_leader - etcd_server_is_leader offset 1m > 1', 'right'],
  ['up - up offset (3m) > 1', 'open'],
  ['up - max_over_time((up offset 1m)[1m:10s] offset 1m) > 1', 'open'],
] as const)('the silence of %s in a test of 2 minutes is %s', ([expr, state]) => {
  const rule = { ...down, expr };
  const found = judgeRule(rule, [tested('transfer', rule, [], { endMs: 2 * minute })]);
  expect(found.find(({ run }) => run === 'transfer')?.state).toBe(state);
});

test('every leader of the transfer test stays long enough to be scraped', () => {
  const { set = [] } = alertTests.find(({ id }) => id === 'transfer') ?? {};
  const pace = set.find((each) => each.startsWith('pace='))?.slice('pace='.length);
  expect(durationMs(pace ?? 0)).toBeGreaterThan(everySeconds * 1000);
});

test.each([
  ['END - time() < 30', 'open'],
  ['END{job=~".*etcd.*"} - time() < 30', 'open'],
  ['min(END) - time() < 30', 'open'],
  ['END - time() < 30 * 86400', 'right'],
  ['END / 86400 - time() / 86400 < 30', 'right'],
])('the rule for certificates `%s` is %s', (expr, state) => {
  const rule = { ...down, expr: expr.replace('END', 'probe_ssl_earliest_cert_expiry'), forMs: 0 };
  const wrong = { startMs: 66_000, endMs: 125_000 };
  const one = tested('certificates', rule, [firing(100_000, 145_000)], { wrong });
  expect(judgeRule(rule, [one, ...silentTests(rule)])[0]?.state).toBe(state);
});

test('a rule that also fires for the healthy second cluster is not decided', () => {
  const own = firing(2 * minute, 12 * minute);
  const pods = [own, { ...own, labels: { cluster: 'neighbour' } }];
  expect(
    worst(down, tested('member-down', down, [own], { pods }), ...silentTests(down)),
  ).toMatchObject({
    state: 'open',
    text: expect.stringContaining('but also for a healthy second cluster'),
  });
});

test('an error counts even in a test that was run for another rule', () => {
  const fired = tested('member-down', down, [firing(2 * minute, 12 * minute)]);
  const errors = [{ setup: 'hosts', reason: 'found duplicate series' }] as const;
  const other = tested('quorum-lost', down, [], { errors });
  expect(worst(down, fired, other, ...silentTests(down))).toMatchObject({
    state: 'open',
    text: expect.stringMatching(/^while the quorum was lost: .*found duplicate series$/),
  });
});

test('a rule is still right if it is only pending for the second cluster', () => {
  const own = firing(2 * minute, 12 * minute);
  const pods = [own, { ...own, state: 'pending', labels: { cluster: 'neighbour' } } as const];
  const fired = tested('member-down', down, [own], { pods });
  expect(worst(down, fired, ...silentTests(down))?.state).toBe('right');
});

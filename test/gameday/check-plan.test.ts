import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { KeptBackup } from '../../src/backup/take/rotate.ts';
import { type Lacks, lacksOfHost } from '../../src/cluster/attached/limits.ts';
import type { HostEtcd } from '../../src/cluster/attached/host-etcd.ts';
import { identifyMembers } from '../../src/cluster/attached/identify-members.ts';
import { noticesOf } from '../../src/gameday/find-mistakes.ts';
import { whyBlind } from '../../src/gameday/cannot-fire.ts';
import {
  checkOwnCluster,
  checkPlan,
  expiryProblem,
  lockedOut,
} from '../../src/gameday/check-plan.ts';
import { backupNeededAtMs, durationOf } from '../../src/gameday/estimates.ts';
import { planSchema, type Stage } from '../../src/gameday/plan.ts';
import { type FakeMember, startFakeMembers } from '../fixtures/fake-members.ts';
import { manifest } from '../fixtures/rehearsal.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

const planOf = (...stages: Stage[]) =>
  planSchema.parse({ name: 'Day', cluster: {}, hypothesis: [{ check: 'writes' }], stages });

test.for<[Stage[], number | undefined]>([
  [[{ drill: 'kill' }, { backup: 'backups' }], 0],
  [[{ backup: 'weekly' }, { fault: 'pause' }], 10_000],
  [[{ drill: 'steady-state' }, { backup: 'backups' }, { drill: 'kill' }], undefined],
  [[{ backup: 'weekly' }, { rehearse: 'weekly' }], undefined],
  [[{ exercise: 'lost-quorum' }, { fault: 'pause' }], 1_800_000],
  [
    [{ fault: 'stop' }, { pause: 'Talk', for: '1h' }, { drill: 'kill' }, { pause: 'Talk' }],
    3_640_000,
  ],
])('%j needs an earlier backup after %j ms', async ([stages, atMs]) => {
  expect(await backupNeededAtMs(planOf(...stages))).toBe(atMs);
});

test('a backup must not expire before the last stage that needs it', () => {
  const backup = { path: 'a.db', manifest: { takenAt: '2026-12-01T10:30:00Z' } } as KeptBackup;
  const nowMs = Date.parse('2026-12-02T10:00:00Z');
  expect(expiryProblem(backup, 30 * 60_000, nowMs)).toBeUndefined();
  expect(expiryProblem(backup, 31 * 60_000, nowMs)).toContain(
    'a.db, is too old in 30 min, and a stage needs it in about 31 min.',
  );
});

test('the folder of a backup must be writable, but need not exist', async () => {
  const stages = [tmpdir(), import.meta.filename].map((at) => ({
    backup: join(at, 'new/backups'),
  }));
  const [possible, belowFile] = await checkOwnCluster(planOf(...stages), 3);
  expect(possible?.problem).toBeUndefined();
  expect(belowFile?.problem).toContain('Cannot write to');
});

/** What `check` objects to, on members with these limits. */
async function problemsOn(
  fakes: readonly FakeMember[],
  stages: Stage[],
  lacks: Lacks = { access: 'no access' },
): Promise<string[]> {
  await using cluster = await startFakeMembers(fakes);
  const found = await identifyMembers(cluster.at(1, 2, 3).map((target) => ({ target })));
  const members = found.map((each) => ({ ...each, runsAs: '', lacks }));
  const points = await checkPlan({ ...planOf(...stages), hypothesis: [] }, members, {}, 1000);
  return points.flatMap(({ problem }) => problem ?? []);
}

const root = { fails: { Authenticate: 'authentication failed' } };
const other = { fails: { ...root.fails, HashKV: 'permission denied' } };
const denied = { fails: { Put: 'permission denied' } };
const anonymous = { fails: { Put: 'user name is empty' } };
const backup = join(tmpdir(), 'backups');

test.concurrent.for<[string, FakeMember, FakeMember, Stage[]]>([
  ['', {}, {}, [{ drill: 'leader-transfer' }, { backup }, { rehearse: backup }]],
  ['', {}, {}, [{ backup: join(backup, 'today') }, { rehearse: backup }]],
  ['no complete backup', {}, {}, [{ backup: join(backup, 'a/b') }, { rehearse: backup }]],
  ['', root, root, [{ drill: 'leader-transfer' }, { backup }]],
  ['', {}, { leader: 0 }, [{ backup }]],
  ['m3 is unhealthy (it has no leader)', {}, { leader: 0 }, [{ drill: 'steady-state' }]],
  ['m3 is unhealthy', {}, { leader: 0 }, [{ backup }, { drill: 'steady-state' }]],
  ['the role root', other, other, [{ backup }]],
  ['kill is not possible', {}, {}, [{ drill: 'leader-transfer', set: { how: 'kill' } }]],
  ['the role root', other, other, [{ drill: 'leader-transfer' }]],
  ['Name a `user`', anonymous, anonymous, [{ drill: 'steady-state' }]],
  ['may not write', denied, denied, [{ drill: 'steady-state' }]],
  ['needs a password', root, root, [{ backup }, { rehearse: backup }]],
])(
  'finds "%s" with %j and %j for %j',
  { timeout: 60_000 },
  async ([problem, first, last, stages], context) => {
    context
      .expect(await problemsOn([first, first, last], stages))
      .toEqual(problem === '' ? [] : [expect.stringContaining(problem)]);
  },
);

test('the health of learners is left out, and the check says so', async () => {
  await using cluster = await startFakeMembers([{}, { isLearner: true }]);
  const found = await identifyMembers(cluster.at(1, 2).map((target) => ({ target })));
  const members = found.map((each) => ({ ...each, runsAs: '', lacks: {} }));
  const plan = { ...planOf({ drill: 'steady-state' }), hypothesis: [] };
  expect((await checkPlan(plan, members, {}, 1000))[0]?.what).toBe('Health of the voters');
});

test('says that it could not check the links of members without metrics', async () => {
  await using cluster = await startFakeMembers([{}, {}, {}]);
  const found = await identifyMembers(cluster.at(1, 2, 3).map((target) => ({ target })));
  const members = found.map((each) => ({ ...each, runsAs: '', lacks: {} }));
  const plan = { ...planOf({ drill: 'steady-state' }), hypothesis: [] };
  expect((await checkPlan(plan, members, {}, 1000))[0]).toEqual({
    what: expect.stringContaining('(not checked: the connections between members'),
  });
});

test('a single voter needs no root role, because there is nothing to compare', async () => {
  const learner = { ...other, isLearner: true };
  expect(await problemsOn([other, learner, learner], [{ drill: 'steady-state' }])).toEqual([]);
});

test.for(['m1,m2', 'follower,follower', 'random,random'])(
  'a plan that starts a cluster must not kill its majority: %s',
  async (target) => {
    const problemWith = async (members: number) =>
      (await checkOwnCluster(planOf({ fault: 'kill', target }), members))[0]?.problem;
    expect(await problemWith(3)).toContain('takes the quorum away');
    expect(await problemWith(5)).toBeUndefined();
  },
);

test('a random member must not complete a majority, whichever members are named', async () => {
  const [point] = await checkOwnCluster(planOf({ fault: 'pause', target: 'm1,m5,random' }), 5);
  expect(point?.problem).toContain('takes the quorum away');
});

test('the targets of a scenario are not checked, and the plan says so', async () => {
  const drill = `${import.meta.dirname}/../fixtures/no-faults.ts`;
  const [point] = await checkOwnCluster(planOf({ drill }), 3);
  expect(point?.what).toContain('its targets and the quorum are checked when it runs');
});

test('the images of an exercise are not checked, and the plan says so', async () => {
  const [point] = await checkOwnCluster(planOf({ exercise: 'deleted-objects' }), 3);
  expect(point?.what).toContain('its images are built when it runs');
});

test.for([
  ['kill', true],
  ['move', false],
] as const)('says whether `how: %s` is the control of its drill', async ([how, isControl]) => {
  const [point] = await checkOwnCluster(planOf({ drill: 'leader-transfer', set: { how } }), 3);
  expect(point?.what.includes('it is expected to fail')).toBe(isControl);
});

test('knows a control in another spelling', async () => {
  const [point] = await checkOwnCluster(planOf({ drill: 'latency', set: { rtt: '3.2s' } }), 3);
  expect(point?.what).toMatch(/expected to fail; what it needs of the kernel/);
});

test('a drill takes as long as it holds its fault, and some more', async () => {
  expect(await durationOf(planOf({ drill: 'kill', for: '3m' }))).toBe(200_000);
});

test('a plan that starts a cluster may use the backup of another one', async () => {
  using folder = temporaryFolder();
  const [file, bytes] = ['etcd-a-r1.db', goldenSnapshot()];
  written(folder.path, bytes, file);
  const described = { ...manifest, file, sizeBytes: bytes.length };
  written(folder.path, JSON.stringify(described), `${file}.json`);
  const stage = { rehearse: folder.path, etcd: 'go:3.7.3' };
  expect((await checkOwnCluster(planOf(stage), 3))[0]?.problem).toContain('has authentication on');
  const below = { backup: join(folder.path, 'today') };
  const [, afterOwn] = await checkOwnCluster(planOf(below, stage), 3);
  expect(afterOwn?.problem).toContain('has authentication on');
  expect(await problemsOn([{}, {}, {}], [stage])).toEqual([
    expect.stringContaining('no complete backup of this cluster'),
  ]);
});

test('a folder without backups may be rehearsed after a backup into a folder below it', async () => {
  using folder = temporaryFolder();
  const stages = [
    { backup: join(folder.path, 'today') },
    { rehearse: folder.path, etcd: 'go:3.7.3' },
  ];
  const points = await checkOwnCluster(planOf(...stages), 3);
  expect(points.map(({ problem }) => problem)).toEqual([undefined, undefined]);
});

test('a rehearsal needs the role root, which compares the restored members', () => {
  const members = [{ target: { credentials: { user: 'reader' } } }] as never;
  expect(lockedOut({ hasAuth: true }, members)).toBeUndefined();
  expect(lockedOut({ hasAuth: false, lacksRoot: true }, members)).toBeUndefined();
  expect(lockedOut({ hasAuth: true, lacksRoot: true }, members)).toContain('the role root');
});

const host = lacksOfHost({
  unit: 'etcd.service',
  manifests: [],
  missing: ['iptables'],
  processName: 'etcd',
} as unknown as HostEtcd);
const freezer = { means: 'freezer' };

test.concurrent.for<[Stage, Lacks, string]>([
  [{ drill: 'pause' }, host, ''],
  [{ fault: 'kill', target: 'm2' }, { stop: 'no unit' }, 'on m1, m2 and m3: no unit'],
  [{ drill: 'pause', set: freezer }, host, 'cgroup freezer'],
  [{ fault: 'pause', set: freezer }, host, 'cgroup freezer'],
  [{ drill: 'pause', set: freezer }, {}, ''],
  [{ fault: 'pause', set: freezer }, {}, ''],
  [{ drill: 'chaos', set: { actions: 'delay,pause' } }, host, ''],
  [{ drill: 'chaos', set: { actions: 'partition,delay,loss,pause' } }, {}, ''],
  [{ drill: 'chaos', set: { actions: 'delay' } }, { tc: 'no tc' }, 'delay is not possible'],
])('%j with the limits %j', { timeout: 60_000 }, async ([stage, lacks, problem], context) => {
  context
    .expect(await problemsOn([{}, {}, {}], [stage], lacks))
    .toEqual(problem === '' ? [] : [expect.stringContaining(problem)]);
});

test('an expected alert that already fires makes only its stage inconclusive', async () => {
  const firing = '{"data":{"result":[{"value":[0,"1"]}]}}';
  await using server = createServer((_, response) => response.end(firing));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const prometheus = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const expectAlert = { prometheus, name: 'Down', within: '1m' };
  const [, alert] = await checkOwnCluster(planOf({ pause: 'Wait', expectAlert }), 3);
  expect(alert?.problem).toBe('It is not met (firing), so its stage would be inconclusive.');
});

test.for([
  ['timestamp(up)', undefined],
  ['nothing', expect.stringContaining('Prometheus scrapes nothing for it')],
  ['ALERTS', expect.stringContaining('It is not met')],
])(
  'a silent alert counts only if a target is scraped: %s has a value',
  async ([asked, problem]) => {
    const groups = [{ rules: [{ name: 'Down', query: 'has_leader == 0' }] }];
    await using server = createServer(({ url = '' }, response) => {
      const hasValue = url.endsWith('=time()') || url.includes(asked);
      const result = hasValue ? [{ value: [0, '1000'] }] : [];
      response.end(JSON.stringify({ data: { groups, result } }));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const prometheus = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await using cluster = await startFakeMembers([{}]);
    const found = await identifyMembers(cluster.at(1).map((target) => ({ target })));
    const members = found.map((each) => ({ ...each, runsAs: '', lacks: {} }));
    const plan = { ...planOf({ pause: 'Talk' }), hypothesis: [{ prometheus, alert: 'Down' }] };
    expect((await checkPlan(plan, members, {}, 1000)).at(-1)?.problem).toEqual(problem);
  },
);

const tooOld = 'written by etcd 3.7, and etcd 3.6.16 does not start';

test.concurrent.for([
  ['go:3.7.3', [], []],
  ['3.6.16', [], [tooOld]],
  ['dir:', [], ['has no etcd']],
  ['dir:', ['etcd', 'etcdctl'], [tooOld]],
] as const)(
  'the etcd of a rehearsal must exist, and start from the backup: %s %j',
  async ([source, programs, problems]) => {
    using folder = temporaryFolder();
    for (const name of programs)
      writeFileSync(join(folder.path, name), '#!/bin/sh\necho "etcd Version: 3.6.16"', {
        mode: 0o755,
      });
    const etcd = source.replace('dir:', `dir:${folder.path}`);
    expect(await problemsOn([{}, {}, {}], [{ backup }, { rehearse: backup, etcd }])).toEqual(
      problems.map((text) => expect.stringContaining(text) as string),
    );
  },
);

test.for<[Stage, boolean]>([
  [{ fault: 'delay', set: { jitter: '10ms', distribution: 'pareto' } }, true],
  [{ drill: 'packet-loss' }, true],
  [{ drill: 'chaos', set: { actions: 'delay,pause' } }, true],
  [{ fault: 'kill' }, false],
])('%j says that the kernel was not checked: %s', async ([stage, isSaid]) => {
  const [point] = await checkOwnCluster(planOf(stage), 3);
  expect(point?.what.includes('kernel')).toBe(isSaid);
});

/** A Prometheus with one rule for the alert Down, and series of these jobs. */
async function prometheusWith(
  rule: object,
  jobs?: readonly string[],
  warnings?: readonly string[],
) {
  const limit = { type: 'recording', name: 'limit', query: 'vector(0)', labels: { job: 'own' } };
  const groups = [{ rules: [{ name: 'Down', query: 'has_leader == 0', ...rule }, limit] }];
  const server = createServer(({ url = '' }, response) => {
    const { searchParams } = new URL(url, 'http://h');
    const asked = searchParams.get('query') ?? '';
    const hasValue = asked === 'time()' || asked.includes('timestamp(up)');
    const result = hasValue ? [{ value: [0, '1000'] }] : [];
    const hoursBack = (Date.now() / 1000 - Number(searchParams.get('start'))) / 3600;
    const old = ['renamed', 'etcd_debugging_mvcc_put_total', 'etcd_server_was_leader'];
    const values = jobs?.concat(hoursBack > 6 ? old : []);
    response.end(
      JSON.stringify({ data: url.includes('/values') ? values : { groups, result }, warnings }),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const prometheus = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { prometheus, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

test.for([
  ['has_leader{job="etcd"} == 0', ['node'], true],
  ['has_leader{job="etcd",zone="a"} == 0', ['node', 'etcd'], false],
  ['has_leader{job="etcd"} == 0', undefined, false],
  ['a{job="old"} == 0 or a{job=~"et.*"} == 0', ['etcd'], false],
  ['a{job="old"} == 0 or b == 0', [], false],
  ['a{job="old"} == 0 and b == 0', [], true],
  ['changes(a{job="renamed"}[1h]) > 0', ['etcd'], true],
  ['changes(a{job="renamed"}[1d]) > 0', ['etcd'], false],
  ['a{job="renamed"} offset 6h > 0', ['etcd'], false],
  ['a{job="old"} > on () limit', ['etcd'], true],
  ['a > on () limit{job="own"}', ['etcd'], false],
  ['a{job="renamed"} @ 1000 > 0', ['etcd'], false],
  ['a{job=~"[[:alpha:]]+"} == 0', ['etcd'], false],
  ['ALERTS{job="storage"} or a{job="old"}', [], false],
  ['absent(up{job="etcd"}) and on () hour() > 8', [], false],
  ['(sum(errors{job="vector-db"}) or vector(0)) > 5', [], true],
] as const)('the rule %s with the jobs %j cannot fire: %s', async ([query, known, isBlind]) => {
  await using server = await prometheusWith({ query }, known);
  const why = await whyBlind({ prometheus: server.prometheus, alert: 'Down' });
  expect(why !== undefined).toBe(isBlind);
  const counting = 'count(ALERTS{alertname="Down"}) or vector(0)';
  const byQuery = await whyBlind({ prometheus: server.prometheus, query: counting });
  expect(byQuery !== undefined).toBe(isBlind);
});

test.for([
  [
    'kube-etcd',
    [
      'hypothesis,0: Prometheus has no recent series with job="kube-etcd", so the query observes nothing.',
    ],
  ],
  ['etcd', []],
] as const)('a day with a query of the job %s reports %j', async ([job, notices]) => {
  await using server = await prometheusWith({}, ['etcd']);
  const query = `count(up{job="${job}"} == 0) or vector(0)`;
  const hypothesis = [{ prometheus: server.prometheus, query, is: '<= 1' }];
  const plan = { ...planOf({ pause: 'Talk' }), cluster: 'c.yaml', hypothesis };
  expect(await noticesOf({ plan, placeOf: String })).toEqual(notices);
});

test.for([
  [{ fault: 'stop', target: 'follower' }, true],
  [{ pause: 'Stop one', for: '119s' }, true],
  [{ pause: 'Stop one', for: '2m' }, false],
  [{ pause: 'Stop one' }, false],
  [{ drill: 'pause', for: '10s' }, true],
  [{ drill: 'pause', for: '3m' }, false],
  [{ drill: 'kill', for: '10s', set: { times: 2 } }, true],
  [{ drill: 'kill', for: '10s', set: { times: 3 } }, false],
  [{ drill: 'kill', for: '10s', set: { mode: 'rolling' } }, false],
] as const)('%j is too short for a rule that waits 3 min: %s', async ([stage, isShort]) => {
  await using server = await prometheusWith({ duration: 180 });
  const expectAlert = { prometheus: server.prometheus, name: 'Down', within: '5m' };
  const points = await checkOwnCluster(planOf({ ...stage, expectAlert }), 3);
  expect(points.at(-1)?.problem).toEqual(
    isShort ? expect.stringContaining('Raise `for` of the stage') : undefined,
  );
});

test('a query may ask whether a job is absent', async () => {
  await using server = await prometheusWith({}, ['etcd']);
  const query = 'absent(up{job="migration"})';
  expect(await whyBlind({ prometheus: server.prometheus, query })).toBeUndefined();
});

test('a job may exist if Prometheus warns that its list is incomplete', async () => {
  await using server = await prometheusWith(
    { query: 'up{job="far"} == 0' },
    [],
    ['not implemented'],
  );
  expect(await whyBlind({ prometheus: server.prometheus, alert: 'Down' })).toBeUndefined();
});

test('an alert on a missing job can fire if it is pending', async () => {
  const alerts = [{ state: 'pending', labels: {}, value: '1', activeAt: '2026-01-01T00:00:00Z' }];
  await using server = await prometheusWith({ query: 'absent(up{job="etcd"})', alerts }, []);
  expect(await whyBlind({ prometheus: server.prometheus, alert: 'Down' })).toBeUndefined();
});

test('rejects a hypothesis whose alert reads a job that does not exist', async () => {
  await using server = await prometheusWith({ query: 'up{job="etdc"} == 0' }, ['etcd']);
  await using cluster = await startFakeMembers([{}]);
  const found = await identifyMembers(cluster.at(1).map((target) => ({ target })));
  const members = found.map((each) => ({ ...each, runsAs: '', lacks: {} }));
  const hypothesis = [{ prometheus: server.prometheus, alert: 'Down' }];
  const points = await checkPlan({ ...planOf({ pause: 'Talk' }), hypothesis }, members, {}, 1000);
  expect(points.at(-1)?.problem).toContain('no recent series with job="etdc", so Down cannot fire');
});

test.for([
  [{ duration: 59 }, undefined],
  [{ duration: 60 }, /^Its rule waits/],
  [{ duration: 180 }, /^Its rule waits 3 min .* within 1m/],
  [
    { alerts: [{ state: 'pending', labels: {}, value: '0', activeAt: '2026-01-01T00:00:00Z' }] },
    /^It is not met \(pending\)/,
  ],
] as const)('an alert with %j is expected within a minute', async ([rule, problem]) => {
  await using server = await prometheusWith(rule);
  const expectAlert = { prometheus: server.prometheus, name: 'Down', within: '1m' };
  const [, alert] = await checkOwnCluster(planOf({ pause: 'Wait', expectAlert }), 3);
  expect(alert?.problem).toEqual(problem && expect.stringMatching(problem));
});

test.for([
  ['ectd_server_has_leader', 'etcd_server_has_leader'],
  ['etcd_server_has_leadr', 'etcd_server_has_leader'],
  ['etcd_server_proposals_failed', 'etcd_server_proposals_failed_total'],
  ['etcd_server_proposals_failed_totl', 'etcd_server_proposals_failed_total'],
  ['etcd_debugging_mvcc_put_total', 'etcd_mvcc_put_total'],
  ['etcd_server_has_leader', undefined],
  ['etcd_server_was_leader', undefined],
  ['etcd_network_peer_sent_failures_total', undefined],
  ['etcd_server_is_learnr', 'etcd_server_is_learner'],
  ['etcd_gateway_5xx_total', undefined],
  ['etcd_server_has_leadr or etcd_mvcc_put_total', undefined],
] as const)('a query of %s means %s', async ([read, meant]) => {
  await using server = await prometheusWith({}, [
    'etcd_server_has_leader',
    'etcd_server_proposals_failed_total',
    'etcd_mvcc_put_total',
    'etcd_network_peer_sent_bytes_total',
    'etcd_server_is_leader',
    'etcd_server_is_learner',
    'etcd_gateway_2xx_total',
  ]);
  const query = `count(${read}) or vector(0)`;
  expect(await whyBlind({ prometheus: server.prometheus, query })).toBe(
    meant &&
      `Prometheus has no recent series named ${read} (it has ${meant}), so the query observes nothing`,
  );
});

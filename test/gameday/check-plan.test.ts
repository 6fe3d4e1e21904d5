import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { KeptBackup } from '../../src/backup/take/backup-folder.ts';
import { type Lacks, lacksOfHost } from '../../src/cluster/external/limits.ts';
import type { HostEtcd } from '../../src/cluster/external/host-process.ts';
import { identifyMembers } from '../../src/cluster/external/identify-members.ts';
import {
  checkOwnCluster,
  checkPlan,
  checkStagesOn,
  expiryProblem,
} from '../../src/gameday/check-plan.ts';
import { backupNeededAtMs, durationOf } from '../../src/gameday/estimates.ts';
import { planSchema, type Stage } from '../../src/gameday/plan.ts';
import type { Precondition } from '../../src/gameday/precondition.ts';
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

/** Without an acknowledged write, each check would wait for 3 s. */
async function startMembers(fakes: readonly FakeMember[]) {
  const cluster = await startFakeMembers(fakes.map((fake) => ({ ...fake, takesWrites: true })));
  const targets = cluster.at(...fakes.map((_, index) => index + 1));
  const found = await identifyMembers(targets.map((target) => ({ target })));
  return { ...cluster, members: found.map((each) => ({ ...each, runsAs: '', lacks: {} })) };
}

async function pointsOn(fakes: readonly FakeMember[], stages: Stage[]) {
  await using cluster = await startMembers(fakes);
  return await checkPlan({ ...planOf(...stages), hypothesis: [] }, cluster.members, {}, 1000);
}

const problemsIn = (points: readonly Precondition[]): string[] =>
  points.flatMap(({ problem }) => problem ?? []);

const three = await startMembers([{}, {}, {}]);
afterAll(() => three[Symbol.asyncDispose]());

/** What `check` objects to in the stages, on three members with these limits. */
async function problemsOf(stages: Stage[], lacks: Lacks = { access: 'no access' }, access = {}) {
  const members = three.members.map((each) => ({ ...each, lacks }));
  return problemsIn(await checkStagesOn(planOf(...stages), members, access, 1000));
}

const backup = join(tmpdir(), 'backups');
const root = { hasAuth: true };

test.for<[string, object, Stage[]]>([
  ['', {}, [{ drill: 'leader-transfer' }, { backup }, { rehearse: backup }]],
  ['', {}, [{ backup: join(backup, 'today') }, { rehearse: backup }]],
  ['no complete backup', {}, [{ backup: join(backup, 'a/b') }, { rehearse: backup }]],
  ['', root, [{ drill: 'leader-transfer' }, { backup }]],
  ['kill is not possible', {}, [{ drill: 'leader-transfer', set: { how: 'kill' } }]],
  ['the role root', { ...root, lacksRoot: true }, [{ drill: 'leader-transfer' }]],
  ['', root, [{ backup }, { rehearse: backup }]],
])('finds "%s" with %j for %j', async ([problem, access, stages]) => {
  expect(await problemsOf(stages, undefined, access)).toEqual(
    problem === '' ? [] : [expect.stringContaining(problem)],
  );
});

const other = { fails: { Authenticate: 'authentication failed', HashKV: 'permission denied' } };

test.concurrent.for<[string, FakeMember[], Stage[]]>([
  ['', [{}, {}, { leader: 0 }], [{ backup }]],
  [
    'm3 is unhealthy (it has no leader)',
    [{}, {}, { leader: 0 }],
    [{ backup }, { drill: 'steady-state' }],
  ],
  ['the role root', [other], [{ backup }]],
  // A single voter has no data to compare.
  ['', [other, { ...other, isLearner: true }], [{ drill: 'steady-state' }]],
  ['Name a `user`', [{ fails: { Put: 'user name is empty' } }], [{ backup }]],
  ['may not write', [{ fails: { Put: 'permission denied' } }], [{ backup }]],
])('finds "%s" on the members %j for %j', async ([problem, fakes, stages], context) => {
  context
    .expect(problemsIn(await pointsOn(fakes, stages)))
    .toEqual(problem === '' ? [] : [expect.stringContaining(problem)]);
});

test('the health of learners is left out, and the check says so', async () => {
  const [health] = await pointsOn([{}, { isLearner: true }], [{ drill: 'steady-state' }]);
  expect(health?.what).toBe('Health of the voters');
});

test('says that it could not check the links of members without metrics', async () => {
  const [health] = await pointsOn([{}, {}, {}], [{ drill: 'steady-state' }]);
  expect(health).toEqual({
    what: expect.stringContaining('(not checked: the connections of the members'),
  });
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
  expect((await checkOwnCluster(planOf(stage), 3))[0]?.problem).toBeUndefined();
  const below = { backup: join(folder.path, 'today') };
  const [, afterOwn] = await checkOwnCluster(planOf(below, stage), 3);
  expect(afterOwn?.problem).toBeUndefined();
  expect(await problemsOf([stage])).toEqual([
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
    .expect(await problemsOf([stage], lacks))
    .toEqual(problem === '' ? [] : [expect.stringContaining(problem)]);
});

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
    expect(await problemsOf([{ backup }, { rehearse: backup, etcd }])).toEqual(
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

import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test, vi } from 'vitest';
import { checkOwnCluster } from '../../src/gameday/check-plan.ts';
import { findMistakes, zoneProblem } from '../../src/gameday/find-mistakes.ts';
import { identityOf } from '../../src/backup/take/newest-backup.ts';
import type { Venue } from '../../src/gameday/place.ts';
import { wordsOf } from '../../src/gameday/stage-words.ts';
import { type Plan, planSchema } from '../../src/gameday/plan.ts';
import { resolveDrill } from '../../src/gameday/resolve-drill.ts';
import { problemOfStrike, type Voters } from '../../src/gameday/try-strike.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const plan = (fields: object): Plan =>
  planSchema.parse({
    name: 'x',
    cluster: 'c.yaml',
    hypothesis: [{ check: 'writes' }],
    stages: [{ backup: 'b' }],
    ...fields,
  });

test('`target` and `for` are the parameters of a drill that has them', async () => {
  const { settings, mistakes, values } = await resolveDrill({
    drill: 'kill',
    target: 'follower',
    for: '3m',
  });
  expect(settings).toEqual(['target=follower', 'hold=3m']);
  expect(mistakes).toEqual([]);
  expect(values).toMatchObject({ target: 'follower', hold: 180_000 });
});

test.for([
  [{ drill: 'flapping', for: '3m' }, ['for'], 'flapping has no parameter `hold`'],
  [{ drill: 'steady-state', target: 'leader' }, ['target'], 'has no parameter `target`'],
  [{ drill: 'kill', target: 'm1' }, ['target'], 'expected one of leader, follower'],
  [{ drill: 'kill', for: '3m', set: { hold: '1m' } }, ['for'], '`set` contains `hold`'],
  [{ drill: 'kill', set: { hlod: '1m' } }, ['set', 'hlod'], 'did you mean `hold`'],
  [{ drill: 'flapping', set: { preVote: 'off' } }, ['set', 'preVote'], 'has no effect'],
  [{ drill: 'latency', set: { election: '3s', rtt: '9ms' } }, ['set', 'election'], 'has no effect'],
  [{ drill: 'kill', set: { restart: 'never' } }, ['set', 'restart'], 'must fail'],
  [{ drill: 'partition', set: { heal: 'never' } }, ['set', 'heal'], 'must fail'],
  [{ drill: 'chaos', set: { leave: 'one-member-down' } }, ['set', 'leave'], 'must fail'],
  [{ drill: 'partitoin' }, ['drill'], 'Did you mean `partition`'],
  [{ drill: 'p*' }, ['drill'], 'matches several drills'],
  [
    { drill: 'rolling-upgrade', set: { rollback: 'never' } },
    ['drill'],
    'needs a cluster of its own',
  ],
  [{ drill: 'corruption' }, ['drill'], 'needs a cluster of its own'],
  [
    { drill: 'partition', target: 'majority', set: { mode: 'pair' } },
    ['drill'],
    'cannot be combined',
  ],
  [
    { drill: 'chaos', set: { actions: 'pause,defragment,cpu-quota' } },
    ['drill'],
    'cluster: defragment, cpu-quota',
  ],
  [{ fault: 'kil' }, ['fault'], 'did you mean `kill`'],
  [{ fault: 'bit-flip' }, ['fault'], 'is not supported'],
  [{ fault: 'delay', set: { dely: '1ms' } }, ['set', 'dely'], 'did you mean `delay`'],
  [{ backup: 'b', for: '1m' }, ['for'], 'has no effect beside `backup`'],
  [{ backup: 'b', keep: '7' }, ['keep'], '`keep: 7` is not an age'],
  [{ rehearse: 'b', keepLast: 2 }, ['keepLast'], 'has no effect beside `rehearse`'],
  [{ drill: 'kill', keep: '7d' }, ['keep'], 'has no effect beside `drill`'],
  [{ rehearse: 'b', etcd: 'deb:' }, ['etcd'], 'deb:'],
  [{ drill: 'kill', etcd: '3.5.35' }, ['etcd'], 'has no effect'],
  [{ pause: 'x', target: 'leader' }, ['target'], 'has no effect beside `pause`'],
  [{ fault: 'kill', for: 30 }, ['for'], '`for` is 30 ms, and at least 1 s make sense'],
  [
    { fault: 'kill', expectAlert: { prometheus: 'http://p:9090', name: 'X', within: 300 } },
    ['expectAlert', 'within'],
    '`within` is 300 ms',
  ],
  [{ exercise: 'lost-quorm' }, ['exercise'], 'did you mean `lost-quorum`'],
] as const)('%j is a mistake in %j', async ([stage, at, problem]) => {
  const found = await findMistakes(plan({ stages: [stage] }));
  expect(found).toEqual([
    { at: ['stages', 0, ...at], problem: expect.stringContaining(problem) as string },
  ]);
});

test('finds a drill of the configuration by its name, as `drill run` does', async () => {
  using folder = temporaryFolder();
  const own = join(folder.path, 'own.mts');
  const kill = JSON.stringify(resolve('src/scenarios/kill.ts'));
  writeFileSync(own, `export { default } from ${kill};`);
  const config = JSON.stringify({ scenarios: [own] });
  writeFileSync(join(folder.path, 'drill.config.mts'), `export default ${config};`);
  using _ = vi.spyOn(process, 'cwd').mockReturnValue(folder.path);
  expect(await resolveDrill({ drill: 'own', target: 'follower' })).toMatchObject({
    settings: ['target=follower'],
    mistakes: [],
  });
});

test.for([
  { drill: 'flapping', set: { preVote: 'on' } },
  { drill: 'disk-full', set: { hold: '5m', disk: 'wal' } },
])('%j changes no setting of etcd', async (stage) => {
  expect(await findMistakes(plan({ stages: [stage] }))).toEqual([]);
});

test("the day names an etcd setting of a user's drill, whose steps may use the parameter too", async () => {
  using folder = temporaryFolder();
  const drill = join(folder.path, 'own.mts');
  const flapping = JSON.stringify(resolve('src/scenarios/flapping.ts'));
  writeFileSync(drill, `export { default } from ${flapping};`);
  const stage = { drill, set: { preVote: 'off' } };
  expect(await findMistakes(plan({ stages: [stage] }))).toEqual([]);
  const note = vi.fn<Venue['note']>();
  const place = { ...identityOf([]), cluster: 'c.yaml', isOwn: true, backup: false } as const;
  await wordsOf(stage, { ...place, folder: folder.path, nowMs: () => 0, print() {}, note });
  expect(note.mock.calls).toEqual([
    [expect.stringContaining('`preVote=off` does not change the settings of etcd')],
  ]);
});

test('a day that can never pass, or never begin, is a mistake', async () => {
  const prometheus = 'http://p:9090';
  const stages = [{ fault: 'stop', expectAlert: { prometheus, name: 'Down' } }];
  const forbidding = (alert: string) =>
    findMistakes(plan({ stages, stopConditions: [{ prometheus: `${prometheus}/`, alert }] }));
  expect(await forbidding('Down')).toMatchObject([{ at: ['stages', 0, 'expectAlert', 'name'] }]);
  expect(await forbidding('Other')).toEqual([]);
  expect(await findMistakes(plan({ schedule: { cron: '0 10 31 4 *' } }))).toMatchObject([
    { at: ['schedule', 'cron'] },
  ]);
});

test('no write tells a gap of 2 ms', async () => {
  const gap = (maxGap: string | number) =>
    findMistakes(plan({ hypothesis: [{ check: 'writes', maxGap }] }));
  expect(await gap(2)).toMatchObject([
    { at: ['hypothesis', 0, 'maxGap'], problem: expect.stringContaining('is 2 ms') as string },
  ]);
  expect(await gap('2s')).toEqual([]);
});

test('a condition has no fields of another kind, and the time zone exists', async () => {
  const found = await findMistakes(
    plan({
      schedule: { cron: '0 10 * * 2', timeZone: 'CET/Berlin' },
      hypothesis: [{ check: 'writes', is: '>= 1' }],
    }),
  );
  expect(found).toMatchObject(
    [
      { at: ['schedule', 'timeZone'], problem: /did you mean `Europe\/Berlin`/ },
      { at: ['hypothesis', 0, 'is'] },
    ].map((each) => ({
      ...each,
      ...(each.problem && { problem: expect.stringMatching(each.problem) as string }),
    })),
  );
  expect(zoneProblem('Europe/Berlin')).toBeUndefined();
});

test('a cluster for the day has a version that exists in this form', async () => {
  for (const etcd of ['banana', 'dir:/no such folder']) {
    const found = await findMistakes(plan({ cluster: { members: 3, etcd } }));
    expect(found).toMatchObject([{ at: ['cluster', 'etcd'] }]);
  }
  expect(await findMistakes(plan({ cluster: { members: 3, etcd: '3.6.16' } }))).toEqual([]);
});

test('a rehearsal needs a backup, which an earlier stage may take', async () => {
  using folder = temporaryFolder();
  const check = async (...stages: object[]) => {
    const found = await checkOwnCluster(plan({ cluster: { members: 3 }, stages }), 3);
    return found.flatMap(({ problem }) => problem ?? []);
  };
  const [backup, rehearse] = [{ backup: folder.path }, { rehearse: folder.path }];
  expect(await check(rehearse, backup)).toEqual([
    expect.stringContaining(`There is no complete backup of this cluster in ${folder.path}. Take`),
  ]);
  expect(await check(backup, rehearse)).toEqual([]);
});

/** Voters m1, m2 and so on, and a learner. */
const cluster = (voters: number, absent = 0): Voters => ({
  members: [
    ...Array.from({ length: voters }, (_, index) => ({
      name: `m${index + 1}`,
      isLearner: false,
      lacks: {},
    })),
    { name: 'l1', isLearner: true, lacks: {} },
  ],
  absent,
});

const lost = 'takes the quorum away';
test.for([
  [{ fault: 'kill', target: 'm9' }, 3, 'There is no target `m9`. Use '],
  [{ fault: 'kill', target: 'Follower' }, 3, 'did you mean `follower`'],
  [{ fault: 'kill', target: 'zone:a' }, 3, 'The cluster has no `zone:a`'],
  [{ fault: 'kill', target: 'learner' }, 3, undefined],
  [{ fault: 'kill', target: 'm1, l1' }, 3, undefined],
  [{ fault: 'kill', target: 'm1,m2' }, 3, lost],
  [{ fault: 'kill', target: 'm1,leader' }, 3, lost],
  [{ fault: 'kill', target: 'majority' }, 3, lost],
  [{ fault: 'pause', target: 'minority' }, 3, undefined],
  [{ fault: 'kill' }, 3, undefined],
  [{ fault: 'kill' }, 1, lost],
  [{ fault: 'stop', target: 'minority' }, 2, 'The cluster has no `minority`'],
  [{ fault: 'disk-full' }, 3, undefined],
  [{ fault: 'disk-full', target: 'minority' }, 5, 'takes one target'],
  [{ fault: 'disk-full', set: { disk: 'wal' } }, 3, 'only the data disk'],
  [{ fault: 'delay', target: 'all' }, 3, undefined],
  [{ fault: 'loss', target: 'all', set: { percent: 100 } }, 3, lost],
  [{ fault: 'partition', target: 'majority' }, 3, undefined],
  [{ fault: 'partition', target: 'all' }, 3, 'members on both sides'],
  [{ fault: 'partition', target: 'm1,m2' }, 4, lost],
  [{ fault: 'partition', target: 'm1,m2', set: { scope: 'client' } }, 4, undefined],
  [{ fault: 'partition', target: 'all', set: { shape: 'ring' } }, 2, 'A ring needs at least 4'],
  [{ drill: 'partition', set: { scope: 'client', direction: 'inbound' } }, 3, 'no direction'],
  [{ drill: 'partition', set: { scope: 'client' } }, 3, undefined],
  [{ drill: 'kill', set: { mode: 'all' } }, 3, lost],
  [{ drill: 'pause', target: 'majority' }, 3, lost],
  [{ drill: 'disk-full', target: 'majority' }, 3, lost],
  [{ drill: 'disk-full' }, 3, undefined],
  [{ drill: 'disk-full', set: { disk: 'wal' } }, 3, 'only the data disk'],
  [{ drill: 'disk-fu*', set: { disk: 'wal' } }, 3, 'only the data disk'],
  [{ drill: 'rolling-restart' }, 3, undefined],
  [{ drill: 'rolling-restart', set: { order: 'at-once' } }, 3, lost],
  [{ drill: 'partition' }, 3, undefined],
  [{ drill: 'partition', set: { mode: 'bridge' } }, 3, undefined],
  [{ drill: 'partition', set: { mode: 'ring' } }, 3, 'A ring needs at least 4'],
  [{ drill: 'partition', set: { mode: 'pair' } }, 2, lost],
  [{ drill: 'flapping' }, 3, undefined],
  [{ drill: 'flapping', set: { on: '100ms' } }, 3, 'expected 1 s'],
  [{ drill: 'flapping', set: { off: '100ms' } }, 3, 'expected 1 s'],
  [{ drill: 'latency' }, 3, undefined],
  [{ drill: 'latency', set: { rtt: '1ms' } }, 3, 'expected 1 ms'],
  // drill cannot know what the parameters of a user's scenario mean.
  [{ drill: 'src/scenarios/kill.ts', set: { mode: 'all' } }, 3, undefined],
  [{ drill: 'latency', set: { rtt: '900ms' } }, 3, undefined],
  [{ drill: 'latency', set: { rtt: '1s' } }, 3, lost],
  [{ drill: 'packet-loss' }, 3, undefined],
  [{ drill: 'packet-loss', set: { percent: 80 } }, 3, lost],
  [{ fault: 'loss', target: 'all', set: { percent: 1 } }, 3, undefined],
  [{ fault: 'loss', target: 'all', set: { percent: 29 } }, 3, undefined],
  [{ fault: 'loss', target: 'all', set: { percent: 30 } }, 3, lost],
  [{ fault: 'loss', target: 'all', set: { percent: 19, burst: 10 } }, 3, undefined],
  [{ drill: 'packet-loss', set: { percent: 20, burst: 10 } }, 3, lost],
  [{ drill: 'latency', set: { jitter: '20ms' } }, 3, undefined],
  [{ drill: 'latency', set: { jitter: '30ms' } }, 3, 'out of range'],
  [{ fault: 'loss', target: 'leader', set: { percent: 80 } }, 3, undefined],
  [{ fault: 'delay', target: 'all', set: { delay: '50ms' } }, 3, undefined],
  [{ fault: 'delay', target: 'all', set: { delay: '500ms' } }, 3, lost],
  [{ fault: 'delay', target: 'leader', set: { delay: '2s' } }, 3, undefined],
  [{ fault: 'delay', target: 'leader', set: { delay: '900ms' } }, 2, undefined],
  [{ drill: 'leader-transfer' }, 1, 'needs more than one voting member'],
  [{ drill: 'steady-state' }, 1, undefined],
  [{ drill: 'power-loss', set: { target: 'one' } }, 3, undefined],
  [{ drill: 'chaos', set: { actions: 'partition' } }, 3, undefined],
  [{ backup: 'b' }, 3, undefined],
] as const)('%j on %i voters: %s', async ([stage, voters, problem]) => {
  const found = await problemOfStrike(stage, cluster(voters));
  if (problem === undefined) expect(found).toBeUndefined();
  else expect(found).toContain(problem);
});

test.for([
  [{ fault: 'kill', target: 'm2' }, undefined],
  [{ fault: 'kill', target: 'm1' }, 'no way in'],
  [{ fault: 'kill', target: 'm1,m2' }, 'no way in'],
  [{ fault: 'partition', target: 'm1,m2' }, 'no way in'],
  [{ drill: 'disk-full', target: 'm1' }, 'no way in'],
] as const)('%j needs access only to its targets', async ([stage, problem]) => {
  const all = cluster(5);
  const members = all.members.map((each) =>
    each.name === 'm1' ? { ...each, lacks: { access: 'no way in' } } : each,
  );
  const found = await problemOfStrike(stage, { ...all, members });
  expect(found?.match(/no way in/)?.[0] ?? found).toBe(problem);
});

test('a learner may be the bridge of a fault', async () => {
  const stage = { fault: 'partition', target: 'l1', set: { shape: 'bridge' } };
  expect(await problemOfStrike(stage, cluster(3))).toBeUndefined();
});

test('a longer election timeout allows a longer delay', async () => {
  const stage = { fault: 'delay', target: 'all', set: { delay: '2s' } };
  expect(await problemOfStrike(stage, { ...cluster(3), electionMs: 5000 })).toBeUndefined();
});

test('a scenario without faults can run on one voter', async () => {
  const drill = `${import.meta.dirname}/../fixtures/no-faults.ts`;
  expect(await problemOfStrike({ drill }, cluster(1))).toBeUndefined();
});

test.for([
  [{ fault: 'kill' }, 3],
  [{ drill: 'partition', set: { mode: 'ring' } }, 5],
] as const)(
  'a member that has never started counts for the quorum: %j',
  async ([stage, voters]) => {
    const members = cluster(voters).members.filter(({ isLearner }) => !isLearner);
    expect(await problemOfStrike(stage, { members, absent: 0 })).toBeUndefined();
    expect(await problemOfStrike(stage, { members, absent: 1 })).toContain(lost);
  },
);

test('a fault on a learner needs one', async () => {
  const members = cluster(3).members.filter(({ isLearner }) => !isLearner);
  const found = await problemOfStrike({ fault: 'kill', target: 'learner' }, { members, absent: 0 });
  expect(found).toContain('The cluster has no `learner`');
});

test.for([
  ['up{job="etcd"} == 1', '== 1', 1],
  ['sum(up) >= 2', '>=2', 1],
  ['min(up{job="on-and-off"}) >= 1', '>= 1', 1],
  ['min(up) # must stay >= 1', '>= 1', 0],
  ['sum(up) >= 1', '== 1', 0],
  ['sum(up) > 1', '>= 2', 0],
  ['sum(up) > 2', '>= 2', 1],
  ['up == 1', '>= 1', 1],
  ['up > 0', '== 1', 1],
  ['up == 0', '== 1', 0],
  ['up == bool 1', '== 1', 0],
  ['sum(up) == 11', '== 1', 0],
  ['a or up == 1', '== 1', 0],
] as const)('the query %s with %s has %i mistakes', async ([query, is, length]) => {
  const hypothesis = [{ prometheus: 'http://127.0.0.1:1', query, is }];
  expect(await findMistakes(plan({ hypothesis }))).toHaveLength(length);
});

test.for([
  ['s3://bucket/etcd', 2],
  ['~/backups', 2],
  ['${BACKUP_DIR}', 2],
  ['$HOME/backups', 2],
  ['me@nas-1:/backups', 2],
  ['old~/10:30', 0],
] as const)('the backup folder %s makes %i mistakes', async ([name, length]) => {
  const backup = resolve('/plans', name);
  expect(await findMistakes(plan({ backup, stages: [{ backup }] }))).toHaveLength(length);
});

test.for([
  [{ pause: '5m' }, 1],
  [{ pause: '10 min' }, 0],
  [{ pause: '1h 30 min' }, 1],
  [{ pause: '30 seconds' }, 1],
  [{ pause: '5m', for: '5m' }, 0],
  [{ pause: 'Talk for 5m' }, 0],
] as const)('the pause %j has %i mistakes', async ([stage, length]) => {
  expect(await findMistakes(plan({ stages: [stage] }))).toHaveLength(length);
});

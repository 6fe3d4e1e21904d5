import {
  chmodSync,
  mkdirSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { onlyOwnKeys } from '../../src/rehearse/only-own-keys.ts';
import { openSnapshot } from '../../src/backup/snapshot/open-snapshot.ts';
import type { KeptBackup } from '../../src/backup/take/backup-folder.ts';
import { newestOf } from '../../src/backup/take/newest-backup.ts';
import { faultsOf } from '../../src/facts/faults.ts';
import { requireNewest } from '../../src/gameday/choose-backup.ts';
import { afterFault, performStage, resultOf } from '../../src/gameday/perform-stage.ts';
import { current, type Venue } from '../../src/gameday/place.ts';
import type { Stage } from '../../src/gameday/plan.ts';
import { removePractice } from '../../src/gameday/practice-cluster.ts';
import { wordsOf } from '../../src/gameday/stage-words.ts';
import { durationMs } from '../../src/lib/duration.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { startFakeMembers } from '../fixtures/fake-members.ts';
import { manifest, rehearsal } from '../fixtures/rehearsal.ts';
import { resultOf as savedResult } from '../fixtures/results.ts';
import { faultEvents, runOf } from '../fixtures/run-builder.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

const backup = (clusterId: string, day: number, isComplete = true): KeptBackup => ({
  path: `${clusterId}-${day}`,
  manifest: {
    clusterId,
    revision: 100 * day,
    takenAt: `2026-12-0${day}T10:00:00.000Z`,
  } as KeptBackup['manifest'],
  isComplete,
});

test('rehearses the newest complete backup of this cluster', async () => {
  const survivor = backup('own', 3);
  const backups = [
    backup('own', 1),
    backup('own', 2),
    backup('own', 3, false),
    { ...survivor, manifest: { ...survivor.manifest, survivor: true as const } },
    backup('own', 9),
    backup('other', 4),
  ];
  const nowMs = Date.parse('2026-12-08T10:00:00.000Z');
  const own = { clusterId: 'own', revision: 700, askedMs: nowMs, targets: [] };
  expect((await newestOf(backups, own, nowMs))?.path).toBe('own-2');
  const third = { ...own, clusterId: 'third' };
  expect(await newestOf(backups, third, nowMs)).toBeUndefined();
});

test('rehearses no backup from before the cluster lost its data, but one of the same day', async () => {
  const askedMs = Date.parse('2026-12-05T10:00:00.000Z');
  const anew = { clusterId: 'own', revision: 150, askedMs, targets: [] };
  const nowMs = askedMs + 7 * 86_400_000;
  const [old, before] = [backup('own', 1), backup('own', 4)];
  expect(await newestOf([before, old], anew, nowMs)).toBeUndefined();
  expect((await newestOf([before, old, backup('own', 6)], anew, nowMs))?.path).toBe('own-6');
});

const ofFault = { t: 1, fault: 'f1', reason: 'no answer' };

test.for<[code: number, JournalEvent[], output: string, result: string]>([
  [2, [{ type: 'fault.unproved', ...ofFault }], 'reverted', 'No effect: no answer.'],
  [
    2,
    [{ type: 'fault.lease-expired', ...ofFault }],
    'reverted',
    'Its lease or its time expired before drill reverted it.',
  ],
  [
    4,
    [{ type: 'fault.heal-failed', ...ofFault, commands: ['iptables -F own'] }],
    '',
    'Could not be reverted: no answer. Revert it by hand:\niptables -F own',
  ],
  [1, faultEvents(), 'reverted\n  not recovered: m1\n', 'not recovered: m1'],
  [1, [], 'saved a.db\n\n  the data of m3 differs\n', 'saved a.db; the data of m3 differs'],
  [130, [], 'reverted', 'It ended early.'],
])('a stage that ends with exit code %i says why (%#)', ([code, events, output, result]) =>
  expect(resultOf({ folder: undefined, output, code }, undefined, events)).toBe(result),
);

test.for([
  [0, 'FAILED  Lost writes', 'passed'],
  [1, 'PASSED  Repaired', 'failed'],
] as const)('exit code %i decides, although the stage prints "%s"', async ([code, text, state]) => {
  using folder = temporaryFolder();
  const { argv } = process;
  onTestFinished(() => void (process.argv = argv));
  const told = `process.send({ result: { headline: 'Told.' } }, () => process.exit(${code}))`;
  process.argv = argv.with(
    1,
    written(folder.path, `console.log('${text}\\n'); ${told}`, 'drill.cjs'),
  );
  const { signal } = new AbortController();
  expect(await performStage({ exercise: 'x' }, placeIn(folder.path), signal)).toEqual({
    state,
    result: 'Told.',
  });
});

test.for([
  [false, 'DRILL_NO_SETUP=1'],
  [true, 'DRILL_NO_SETUP='],
] as const)(
  'an exercise may set up Docker only on a day with its own cluster (%s)',
  async ([isOwn, result]) => {
    using folder = temporaryFolder();
    withoutDocker(folder.path);
    vi.stubEnv('DRILL_NO_SETUP', '');
    const program = "console.log('DRILL_NO_SETUP=' + process.env.DRILL_NO_SETUP)";
    process.argv = process.argv.with(1, written(folder.path, program, 'drill.cjs'));
    const place = { ...placeIn(folder.path), isOwn };
    const { signal } = new AbortController();
    expect(await performStage({ exercise: 'x' }, place, signal)).toMatchObject({ result });
  },
);

/** Of a cluster with five members. */
function placeIn(folder: string): Venue {
  const cluster = join(folder, 'staging.yaml');
  const members = [1, 2, 3, 4, 5].map((port) => ({ endpoint: `127.0.0.1:${port}` }));
  writeFileSync(cluster, JSON.stringify({ members }));
  const identity = { clusterId: 'own', revision: 100, askedMs: Date.now(), targets: [] };
  return {
    cluster,
    ...identity,
    isOwn: false,
    backup: false,
    folder,
    nowMs: () => 0,
    note() {},
    print() {},
  };
}

test.for<[Stage, string]>([
  [{ drill: 'kill', for: '20m' }, '20m'],
  [{ drill: 'kill', for: '4m', set: { mode: 'rolling' } }, '20m'],
  [{ drill: 'kill', for: '4m', set: { times: 3 } }, '12m'],
  [{ drill: 'chaos', set: { lasts: '15m' } }, '15m'],
  [{ drill: 'rolling-restart', set: { rest: '5m' } }, '25m'],
  [{ drill: 'flapping', set: { on: '1m', off: '1m', cycles: 10 } }, '20m'],
])('%j may take longer than %s', async ([stage, length]) => {
  using folder = temporaryFolder();
  const words = await wordsOf(stage, placeIn(folder.path));
  expect(durationMs(words[words.indexOf('--timeout') + 1] ?? '')).toBeGreaterThan(
    durationMs(length),
  );
});

test.for([
  [2 ** 33, 0, 2 ** 33],
  [Infinity, 0, 2 ** 31],
  [Infinity, 2 ** 32, 2 ** 33],
] as const)('with a quota of %d, rehearses a backup of %d bytes with %d', async (sizes) => {
  const [quotaBytes, sizeBytes, rehearsed] = sizes;
  using folder = temporaryFolder();
  const file = 'etcd-own-r1.db';
  const own = {
    file,
    clusterId: 'own',
    revision: 1,
    sizeBytes,
    takenAt: '2026-01-01T00:00:00Z',
  };
  writeFileSync(join(folder.path, file), '');
  truncateSync(join(folder.path, file), sizeBytes);
  writeFileSync(join(folder.path, `${file}.json`), JSON.stringify({ ...manifest, ...own }));
  const place = { ...placeIn(folder.path), quotaBytes };
  expect(await wordsOf({ rehearse: folder.path }, place)).toEqual(
    expect.arrayContaining([`--quota=${rehearsed}`]),
  );
});

test('a drill has a headline and a report, whatever `drill.config.ts` says', async () => {
  using folder = temporaryFolder();
  const words = (await wordsOf({ drill: 'kill' }, placeIn(folder.path))).join(' ');
  expect(words).toContain('--reporter terminal --reporter html');
});

test('a fault after which a member stays unhealthy fails its stage', async () => {
  await using cluster = await startFakeMembers([{}, { isLearner: true }, { leader: 0 }]);
  const after = (...ids: number[]) =>
    afterFault([], cluster.at(...ids), new AbortController().signal, 0);
  expect(await after(1, 2)).toMatchObject({ state: 'passed' });
  expect(await after(1, 2, 3)).toMatchObject({
    state: 'failed',
    result: expect.stringContaining('is unhealthy 0 s later: it has no leader.') as string,
  });
});

test.for([
  [{}, 'It was verified, lasted 10 s, and was reverted.'],
  [
    { name: 'flapping', parameters: { cycles: 1, on: 3000, off: 3000 } },
    'It was verified, lasted 6 s, and was reverted.',
  ],
  [{ momentary: true }, 'It was verified.'],
] as const)('a stage says how long its fault lasted: %j', async ([more, result]) => {
  const events = faultEvents().map((event) =>
    event.type === 'fault.injecting' ? { ...event, ...more } : event,
  );
  expect(await afterFault(faultsOf(runOf({ events })), [], AbortSignal.abort(), 0)).toMatchObject({
    result,
  });
});

test.for([{ clusterId: 8 }, {}])(
  'a fault stage fails if a member comes back as a separate cluster: %j',
  async (id) => {
    const rest = { leader: 2 };
    await using cluster = await startFakeMembers([rest, rest, { leader: 3, lists: [3], ...id }]);
    const { signal } = new AbortController();
    expect(await afterFault([], cluster.at(1, 2, 3), signal, 0)).toMatchObject({
      state: 'failed',
      result: expect.stringContaining('different clusters') as string,
    });
  },
);

test('a fault stage fails if a member comes back with another member list', async () => {
  await using cluster = await startFakeMembers([{}, {}, { lists: [1, 3] }]);
  const { signal } = new AbortController();
  expect(await afterFault([], cluster.at(1, 2, 3), signal, 0)).toMatchObject({
    state: 'failed',
    result: expect.stringContaining(
      'the member 2 is in the list of m1 and m2, but not in that of m3',
    ) as string,
  });
});

/** An empty backup of the `day` in January 2026. */
function keep(folder: string, day: number, sizeBytes = 0, others = {}): string {
  const file = `etcd-2026010${day}T000000000Z-r1.db`;
  const own = {
    file,
    clusterId: 'own',
    revision: 1,
    sizeBytes,
    takenAt: `2026-01-0${day}T00:00:00Z`,
  };
  writeFileSync(join(folder, `${file}.json`), JSON.stringify({ ...manifest, ...own, ...others }));
  return written(folder, '', file);
}

test.for<[string, string, (folder: string) => unknown]>([
  ['failed', 'is incomplete', (folder) => keep(folder, 3, 4096)],
  ['failed', 'is incomplete', (folder) => rmSync(keep(folder, 3))],
  ['inconclusive', 'has no valid manifest', (folder) => rmSync(`${keep(folder, 3)}.json`)],
  ['inconclusive', 'has no valid manifest', (folder) => truncateSync(`${keep(folder, 3)}.json`)],
  ['failed', 'lacks the lease', (folder) => keep(folder, 3, 0, { orphanedKeys: 1 })],
  ['failed', 'lacks 2 keys', (folder) => keep(folder, 3, 0, { lostKeys: 2 })],
  ['inconclusive', 'is of a survivor', (folder) => keep(folder, 3, 0, { survivor: true })],
  [
    'inconclusive',
    'lies in the future',
    (folder) => keep(folder, 3, 0, { takenAt: '2999-01-01T00:00:00Z' }),
  ],
])('a rehearsal is %s if the newest backup %s', async ([state, why, damage]) => {
  using folder = temporaryFolder();
  withoutDocker(folder.path);
  keep(folder.path, 2);
  damage(folder.path);
  const { signal } = new AbortController();
  expect(await performStage({ rehearse: folder.path }, placeIn(folder.path), signal)).toEqual({
    state,
    result: expect.stringMatching(`20260103.*${why}`) as string,
  });
});

test.for([
  ['is the only file', undefined, 'inconclusive'],
  ['is newer', 1, 'inconclusive'],
  ['is older', -1, 'rehearsed'],
  ['is a newer copy of the backup', 1, 'rehearsed'],
] as const)('a snapshot of etcdctl %s', async ([kind, laterBy, outcome]) => {
  using folder = temporaryFolder();
  const bytes = goldenSnapshot();
  const other = written(
    folder.path,
    kind.includes('copy') ? bytes : Buffer.alloc(bytes.length),
    'snapshot.db',
  );
  if (laterBy !== undefined) {
    const own = keep(folder.path, 2, bytes.length, { sha256: bytes.subarray(-32).toString('hex') });
    writeFileSync(own, bytes);
    utimesSync(own, 100, 100);
    utimesSync(other, 100, 100 + laterBy);
  }
  const words = wordsOf({ rehearse: folder.path }, placeIn(folder.path));
  if (outcome === 'rehearsed')
    expect(await words).toContainEqual(expect.stringContaining('20260102'));
  else
    await expect(words).rejects.toMatchObject({
      code: 2,
      message: expect.stringContaining(`${other} has no valid manifest`) as string,
    });
});

test.for([
  ['etcd-2026-12-31.bak', 'snapshot', true],
  ['on-demand-cp1.example.com-1798675200.zip', 'PK', true],
  ['snapshot.db.gz', 'packed', true],
  ['etcd-backup-20261231.tar.gz', 'packed', true],
  ['2026-12-31/snapshot.db', 'snapshot', true],
  ['etcd-snapshot.db.tbz2', 'packed', true],
  ['prod.db-20261231.gz', 'packed', true],
  ['snapshot.db.part', 'snapshot', false],
  ['backup.log.1.gz', 'packed', false],
  ['logs.tar.gz', 'packed', false],
] as const)('a newer file %s that is %s may be a backup: %s', async ([name, content, counts]) => {
  using folder = temporaryFolder();
  utimesSync(keep(folder.path, 2), 100, 100);
  mkdirSync(dirname(join(folder.path, name)), { recursive: true });
  written(folder.path, content === 'snapshot' ? goldenSnapshot() : Buffer.from(content), name);
  const words = wordsOf({ rehearse: folder.path }, placeIn(folder.path));
  if (counts) await expect(words).rejects.toThrow(`${name} has no valid manifest`);
  else expect(await words).toContainEqual(expect.stringContaining('20260102'));
});

test('a rehearsal fails if the folder is missing, and is inconclusive if it is unreadable', async () => {
  using folder = temporaryFolder();
  const backups = join(folder.path, 'backups');
  const words = () => wordsOf({ rehearse: backups }, placeIn(folder.path));
  await expect(words()).rejects.toMatchObject({ code: 1 });
  // Unlike permissions, a loop also stops root.
  symlinkSync(backups, backups);
  await expect(words()).rejects.toMatchObject({ code: 2 });
  await expect(words()).rejects.toThrow(`Cannot read the backups in ${backups}`);
});

test('a newer backup in a subfolder counts only once it has lost its manifest', async () => {
  using folder = temporaryFolder();
  keep(folder.path, 2);
  mkdirSync(join(folder.path, 'other'));
  const other = keep(join(folder.path, 'other'), 3, 0, { clusterId: 'other' });
  const words = () => wordsOf({ rehearse: folder.path }, placeIn(folder.path));
  expect(await words()).toContainEqual(expect.stringContaining('20260102'));
  writeFileSync(`${other}.json`, '{ "hash": 1, "revision": 2 }');
  await expect(words()).rejects.toThrow(`${other} has no valid manifest`);
});

test('the newest backup of the cluster counts also in a subfolder', async () => {
  using folder = temporaryFolder();
  const dated = join(folder.path, '2026-01');
  mkdirSync(dated);
  keep(folder.path, 1);
  const newest = keep(dated, 2);
  const words = () => wordsOf({ rehearse: folder.path }, placeIn(folder.path));
  expect(await words()).toContain(newest);
  keep(dated, 3, 4096);
  await expect(words()).rejects.toThrow('is incomplete or missing');
});

test.for([
  [{ revision: 1_000_000 }, false],
  [{ clusterId: 'other' }, true],
] as const)('a subfolder of another cluster, with %j, is left alone', async ([other, isOwn]) => {
  using folder = temporaryFolder();
  mkdirSync(join(folder.path, 'other'));
  const own = keep(folder.path, 1);
  keep(join(folder.path, 'other'), 2, 0, other);
  const cluster = {
    clusterId: isOwn ? 'new' : 'own',
    revision: 1,
    askedMs: Date.now(),
    targets: [],
  };
  expect((await requireNewest(folder.path, cluster, isOwn)).path).toBe(own);
  keep(folder.path, 1, 4096);
  await expect(requireNewest(folder.path, cluster, isOwn)).rejects.toMatchObject({
    code: 1,
    message: expect.stringContaining(`${own} is incomplete`) as string,
  });
});

test('a newer backup of a cluster with the same id hides no other subfolder', async () => {
  using folder = temporaryFolder();
  const [daily, twin] = [join(folder.path, 'daily'), join(folder.path, 'twin')];
  for (const each of [daily, twin]) mkdirSync(each);
  const own = keep(daily, 2);
  keep(twin, 4, 0, { revision: 1_000_000 });
  const cluster = { clusterId: 'own', revision: 1, askedMs: Date.now(), targets: [] };
  // These may also be dated folders of a cluster that was restored.
  await expect(requireNewest(folder.path, cluster, false)).rejects.toMatchObject({ code: 2 });
  keep(folder.path, 1);
  expect((await requireNewest(folder.path, cluster, false)).path).toBe(own);
  keep(daily, 2, 4096);
  await expect(requireNewest(folder.path, cluster, false)).rejects.toThrow(`${own} is incomplete`);
  keep(daily, 2);
  keep(twin, 1, 4096);
  keep(twin, 3, 4096, { clusterId: 'other' });
  expect((await requireNewest(folder.path, cluster, false)).path).toBe(own);
  keep(twin, 3, 4096);
  await expect(requireNewest(folder.path, cluster, false)).rejects.toMatchObject({ code: 2 });
  keep(twin, 3);
  await expect(requireNewest(folder.path, cluster, false)).rejects.toMatchObject({ code: 2 });
});

test.for([
  ['is of a survivor', { survivor: true }],
  ['lies in the future', { takenAt: '2999-01-01T00:00:00Z' }],
] as const)('a backup that %s is named if it is alone, or has a new id', async ([why, flaw]) => {
  using folder = temporaryFolder();
  keep(folder.path, 2, 0, { clusterId: 'restored', ...flaw });
  const ofDay = { clusterId: 'day', revision: 1, askedMs: Date.now(), targets: [] };
  await expect(requireNewest(folder.path, ofDay, true)).rejects.toMatchObject({ code: 2 });
  keep(folder.path, 1);
  await expect(requireNewest(folder.path, ofDay, true)).rejects.toThrow(why);
});

test.for(['', 'today'])('an id that changed hides no damaged backup in "%s"', async (below) => {
  using folder = temporaryFolder();
  const [before, since] = [join(folder.path, below && 'earlier'), join(folder.path, below)];
  for (const each of [before, since]) mkdirSync(each, { recursive: true });
  const old = keep(before, 1);
  const damaged = keep(since, 2, 4096, { clusterId: 'restored' });
  const ofDay = { clusterId: 'day', revision: 1, askedMs: Date.now(), targets: [] };
  await expect(requireNewest(folder.path, ofDay, true)).rejects.toThrow(`${damaged} is incomplete`);
  const own = { ...ofDay, clusterId: 'own' };
  expect((await requireNewest(folder.path, own, false)).path).toBe(old);
});

test('an older subfolder does not stand in for the named folder', async () => {
  using folder = temporaryFolder();
  mkdirSync(join(folder.path, 'archive'));
  keep(join(folder.path, 'archive'), 1);
  keep(folder.path, 2, 0, { revision: 1_000_000 });
  const cluster = { clusterId: 'own', revision: 1, askedMs: Date.now(), targets: [] };
  await expect(requireNewest(folder.path, cluster, false)).rejects.toMatchObject({ code: 2 });
  const damaged = keep(folder.path, 3, 4096);
  await expect(requireNewest(folder.path, cluster, false)).rejects.toThrow(
    `${damaged} is incomplete`,
  );
});

test('an unreadable subfolder with a date makes a rehearsal inconclusive', async () => {
  using folder = temporaryFolder();
  const dated = join(folder.path, '2026-01');
  keep(folder.path, 1);
  mkdirSync(dated, { mode: 0 });
  chmodSync(folder.path, 0o755);
  const place = placeIn(folder.path);
  const isRoot = process.geteuid?.() === 0;
  try {
    if (isRoot) process.seteuid?.(65_534);
    await expect(requireNewest(folder.path, place, false)).rejects.toMatchObject({
      code: 2,
      message: expect.stringContaining(`Cannot read the backups in ${dated}`) as string,
    });
  } finally {
    if (isRoot) process.seteuid?.(0);
    chmodSync(dated, 0o700);
  }
});

test('older damage and other clusters do not matter, but the age of the backup does', async () => {
  using folder = temporaryFolder();
  keep(folder.path, 1, 4096);
  rmSync(`${keep(folder.path, 2)}.json`);
  const path = keep(folder.path, 3);
  keep(folder.path, 4, 4096, { clusterId: 'other' });
  const notices: string[] = [];
  const place = { ...placeIn(folder.path), note: (text: string) => void notices.push(text) };
  expect(await wordsOf({ rehearse: folder.path }, place)).toContain(path);
  expect(notices).toEqual([expect.stringMatching(/20260103.* is \d.* old/)]);
});

test('a rehearsal uses the etcd of its stage, or that of the cluster that made the backup', async () => {
  using folder = temporaryFolder();
  const place = { ...placeIn(folder.path), isOwn: true, etcd: 'dir:bin' };
  const flagsOf = async (stage: Stage) =>
    (await wordsOf({ rehearse: folder.path, ...stage }, place)).filter((word) =>
      word.startsWith('--etcd'),
    );
  keep(folder.path, 1, 0, { clusterId: 'other' });
  expect(await flagsOf({})).toEqual([]);
  keep(folder.path, 2);
  expect(await flagsOf({})).toEqual(['--etcd=dir:bin']);
  expect(await flagsOf({ etcd: 'go:3.5.35' })).toEqual(['--etcd=go:3.5.35']);
});

test('a rehearsal with another etcd, or without data of an external cluster, becomes a follow-up', async () => {
  using folder = temporaryFolder();
  keep(folder.path, 2);
  const { json } = savedResult('rehearse', {
    notices: [onlyOwnKeys, 'Kubernetes: 3 pods'],
    backup: { ...rehearsal, manifest: { ...manifest, etcdVersion: '3.5.21' } },
  });
  const used = `The rehearsal used etcd ${json.versions.etcd}, and the backup is of 3.5.21.`;
  written(folder.path, JSON.stringify(json), 'run.json');
  const { argv } = process;
  onTestFinished(() => void (process.argv = argv));
  const program = `process.send(${JSON.stringify(folder.path)}, () => process.disconnect())`;
  process.argv = argv.with(1, written(folder.path, program, 'drill.cjs'));
  const notices: string[] = [];
  const place = { ...placeIn(folder.path), note: (text: string) => void notices.push(text) };
  const noted = async (isOwn: boolean) => {
    await performStage(
      { rehearse: folder.path },
      { ...place, isOwn },
      new AbortController().signal,
    );
    return notices.splice(0).slice(1);
  };
  expect(await noted(true)).toEqual([expect.stringContaining(used)]);
  expect(await noted(false)).toEqual([onlyOwnKeys, expect.stringContaining(used)]);
});

test('a fault began when its process said so, not when the day heard it', async () => {
  using folder = temporaryFolder();
  const { argv } = process;
  onTestFinished(() => void (process.argv = argv));
  const told = JSON.stringify({ event: faultEvents()[0], sentAtMs: Date.now() - 9000 });
  const program = `process.send(${told}, () => process.exit(3))`;
  process.argv = argv.with(1, written(folder.path, program, 'drill.cjs'));
  const place = { ...placeIn(folder.path), nowMs: () => 100_000 };
  const end = await performStage({ drill: 'kill' }, place, new AbortController().signal);
  expect(end.injectedMs).toBeLessThanOrEqual(91_000);
});

test.for([
  [15_000, undefined],
  [30_000, 20_000],
] as const)('a stage whose second fault comes at %i ms', async ([injectedMs, laterMs]) => {
  using folder = temporaryFolder();
  const { argv } = process;
  onTestFinished(() => void (process.argv = argv));
  const events = [...faultEvents(), ...faultEvents({ id: 'f2', injectedMs, healingMs: 40_000 })];
  const program = `for (const event of ${JSON.stringify(events)}) process.send({ event, sentAtMs: Date.now() })`;
  process.argv = argv.with(1, written(folder.path, program, 'drill.cjs'));
  const end = await performStage(
    { drill: 'kill' },
    placeIn(folder.path),
    new AbortController().signal,
  );
  expect(end.againMs).toBe(laterMs && (end.injectedMs ?? NaN) + laterMs);
  expect(end.causesMs).toHaveLength(2);
});

test('a stage without faults allows for its slowest stop, even inside a nested step', async () => {
  using folder = temporaryFolder();
  const { argv } = process;
  onTestFinished(() => void (process.argv = argv));
  const events = [
    { type: 'step.started', t: 3000, step: 'Settle', role: { kind: 'steady' } },
    { type: 'step.ended', t: 4000, step: 'Settle', outcome: 'done' },
    { type: 'step.started', t: 4001, step: 'Maintenance' },
    { type: 'step.started', t: 4002, step: 'Restart m1' },
    { type: 'member.state', t: 5000, member: 'm1', state: 'stopped' },
    { type: 'observation', t: 15_000, name: 'ended', member: 'm1', data: {} },
    { type: 'member.state', t: 38_000, member: 'm1', state: 'running' },
  ];
  const program = `for (const event of ${JSON.stringify(events)}) process.send({ event, sentAtMs: Date.now() })`;
  process.argv = argv.with(1, written(folder.path, program, 'drill.cjs'));
  const stage = { drill: 'rolling-restart' };
  const end = await performStage(stage, placeIn(folder.path), new AbortController().signal);
  expect(end).toMatchObject({ onsetMs: 10_000, faultMs: 33_000 });
});

function withoutDocker(folder: string): void {
  const { argv } = process;
  process.argv = argv.with(1, resolve('src/cli/main.ts'));
  vi.stubEnv('DOCKER_HOST', `unix://${folder}/none.sock`);
  vi.stubEnv('DRILL_PASSWORD', 'secret');
  onTestFinished(() => {
    process.argv = argv;
    vi.unstubAllEnvs();
  });
}

test('says how to remove a cluster of the day that is left', async () => {
  using folder = temporaryFolder();
  withoutDocker(folder.path);
  expect(await removePractice('up-1')).toContain('The cluster up-1 is left');
});

test(
  'without Docker, a rehearsal fails only if the backup is damaged',
  { timeout: 120_000 },
  async () => {
    using folder = temporaryFolder();
    withoutDocker(folder.path);
    const file = 'etcd-own-r1.db';
    const path = join(folder.path, file);
    const bytes = goldenSnapshot();
    writeFileSync(path, bytes);
    const { sizeBytes, sha256, revision, keys, version, members } = await openSnapshot(path);
    const own = {
      file,
      clusterId: 'own',
      takenAt: '2026-01-01T00:00:00Z',
      storageVersion: version,
    };
    const facts = { sizeBytes, sha256, revision, acknowledgedRevision: revision, keys };
    const cluster = {
      member: { id: members[0]?.id, name: '' },
      members: members.map(({ name, peerUrls }) => ({ name, peerUrls })),
    };
    writeFileSync(`${path}.json`, JSON.stringify({ ...manifest, ...own, ...facts, ...cluster }));
    const place = { ...placeIn(folder.path), revision };
    const rehearse = () =>
      performStage({ rehearse: folder.path }, place, new AbortController().signal);
    expect(await rehearse()).toMatchObject({
      state: 'inconclusive',
      result: expect.stringContaining('DOCKER_HOST') as string,
    });
    writeFileSync(path, bytes.fill(0, bytes.length - 32));
    expect(await rehearse()).toMatchObject({
      state: 'failed',
      result: expect.stringContaining('is damaged') as string,
    });
  },
);

test('after a restore during the day, rehearses the backup of the new cluster', async () => {
  using folder = temporaryFolder();
  await using cluster = await startFakeMembers([{}]);
  keep(folder.path, 1);
  const restored = keep(folder.path, 2, 0, { clusterId: '7', takenAt: new Date().toISOString() });
  const atStart = placeIn(folder.path);
  expect(await current(atStart)).toBe(atStart);
  const members = cluster.at(1).map(({ address }) => ({ endpoint: address }));
  writeFileSync(atStart.cluster, JSON.stringify({ members }));
  const place = await current(atStart);
  expect(place.targets).toMatchObject([{ address: members[0]?.endpoint }]);
  expect((await wordsOf({ rehearse: folder.path }, place)).join(' ')).toContain(restored);
});

test('a backup stage removes old backups only if the plan says so', async () => {
  using folder = temporaryFolder();
  const wordsFor = (more: object) => wordsOf({ backup: 'b', ...more }, placeIn(folder.path));
  expect((await wordsFor({})).join(' ')).not.toContain('--keep');
  expect((await wordsFor({ keep: '7d', keepLast: 3 })).slice(-2)).toEqual([
    '--keep=7d',
    '--keep-last=3',
  ]);
});

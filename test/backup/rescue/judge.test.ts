import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { Database, Folder } from '../../../src/backup/rescue/evidence.ts';
import { emptyDatabase, judge, reachOf } from '../../../src/backup/rescue/judge/judge.ts';
import {
  doubtsAboutNewer,
  doubtsAboutOtherFolders,
} from '../../../src/backup/rescue/judge/newer-data.ts';
import { startable } from '../../../src/backup/rescue/judge/startable.ts';
import { forEachEntry } from '../../../src/backup/rescue/replay/entries.ts';
import { hashOfPut, requestOf } from '../../../src/backup/rescue/wal/entry.ts';
import { encode, numbered } from '../../../src/backup/rescue/wal/protobuf.ts';
import { readLog } from '../../../src/backup/rescue/wal/read-log.ts';
import { seededRandom } from '../../../src/lib/random.ts';
import {
  change,
  type Logged,
  type LogWriter,
  logWriter,
  put,
  started,
} from '../../fixtures/rescue/log-writer.ts';

const root = mkdtempSync(join(tmpdir(), 'drill-judge-'));
afterAll(() => rmSync(root, { recursive: true }));

/** The entries of three founders, and then puts up to `last`, unless `special` has another entry. */
const history = (
  last: number,
  special: Record<number, Partial<Logged>> = {},
  tag = 'a',
  term = 2,
): Logged[] =>
  Array.from({ length: last }, (_, at) => at + 1).map((index) =>
    index <= 3
      ? { index, term: 1, ...change('add', index, { requestId: 0 }) }
      : { index, term, data: put(`key/${index}`, tag), ...special[index] },
  );

const usual = history(100);

/** Each put has the revision of its index. */
function databaseAt(
  name: string,
  index: number,
  entries = usual,
  more: Partial<Database> = {},
): Database {
  const puts = entries
    .slice(0, index)
    .toReversed()
    .flatMap((entry) =>
      requestOf({ changesMembers: false, ...entry, data: Buffer.from(entry.data) }).puts.map(
        ({ key, value = key }) => [entry.index, hashOfPut(key, value)],
      ),
    );
  const members = [1, 2, 3].map((id) => ({
    id: `${id}`,
    name: `m${id}`,
    peerUrls: [`http://m:${id}`],
    clientUrls: [],
    isLearner: false,
  }));
  return {
    ...emptyDatabase,
    name,
    index,
    term: entries[index - 1]?.term ?? 0,
    revision: index,
    members,
    puts: {
      revisions: puts.map(([revision = 0]) => revision),
      places: puts.map(() => 0),
      hashes: puts.map(([, hash = 0]) => hash),
    },
    ...more,
  };
}

const backupAt = (index: number, entries = usual, more: Partial<Database> = {}): Database =>
  databaseAt('backup', index, entries, { isBackup: true, ...more });

interface Shape {
  readonly entries?: readonly Logged[];
  /** The log has lost the files up to here, after a snapshot. */
  readonly after?: number;
  readonly to?: number;
  readonly commit?: number;
  /** The term of the first leader that sent it anything. */
  readonly joined?: number;
  /** Its vote in that term. */
  readonly vote?: number;
  readonly database?: Folder['database'] | null;
  /** The entry to damage. */
  readonly damaged?: number;
  readonly clusterId?: number;
  readonly restored?: true;
}

async function member(id: number, shape: Shape = {}): Promise<Folder> {
  const {
    entries = usual,
    after = 0,
    to = entries.length,
    commit = to,
    joined = 2,
    damaged,
  } = shape;
  const writer = logWriter(id, shape.clusterId);
  if (shape.restored) writer.snapshot(3, 1, [1, 2, 3]);
  writer.entries(entries.slice(0, after));
  writer.cut();
  writer.entries(entries.slice(after, Math.min(to, after + 4)));
  if (after > 0) writer.snapshot(after + 1, entries[after]?.term ?? 0, [1, 2, 3]);
  writer.state(joined, Math.min(to, commit, after + 4), shape.vote);
  writer.entries(entries.slice(after + 4, to));
  writer.state(Math.max(joined, entries[to - 1]?.term ?? 0), commit);
  const contents = writer.contents();
  if (damaged) contents[1]?.write('x', contents[1].indexOf(`key/${damaged}`));
  const log = await readLog(
    writer.save(mkdtempSync(join(root, 'm')), contents).slice(after > 0 ? 1 : 0),
  );
  const { database = databaseAt(`m${id}`, Math.min(commit, to), [...entries]) } = shape;
  return { name: `m${id}`, log, ...(database && { database }) };
}

async function judged(folders: readonly (Folder | Promise<Folder>)[], ...backups: Database[]) {
  const judgement = judge({
    folders: await Promise.all(folders.map(async (each) => each)),
    backups,
  });
  const [route] = judgement.routes;
  return {
    base: route?.base.name,
    reach: route && reachOf(route),
    doubts: route?.doubts.map(({ code }) => code),
    standings: [...judgement.standings.values()].join(' '),
  };
}

const starts = (...ids: number[]) =>
  Object.fromEntries(ids.map((id) => [3 + id, { data: started(id) }]));

const rotated = { after: 40, database: null } as const;

describe('a majority of whole logs', () => {
  test('has every write, also those that no member knew to be committed', async () =>
    expect(
      await judged([member(1, { commit: 90 }), member(2, { to: 70 }), { name: 'm3' }]),
    ).toEqual({
      base: 'm1',
      reach: 100,
      doubts: [],
      standings: 'whole whole missing',
    }));

  test('is not one log, nor two copies of it', async () => {
    const copy = { ...(await member(1)), name: 'copy' };
    expect(await judged([member(1), copy])).toMatchObject({ reach: 100, doubts: ['minority'] });
  });

  test('prefers the later term to the longer log', async () => {
    const later = history(81, { 81: { term: 3, data: put('new', 'leader') } });
    expect(
      await judged([member(1, { commit: 80 }), member(2, { entries: later, commit: 80 })]),
    ).toMatchObject({ reach: 81, doubts: [] });
  });

  test.each([
    ['damaged', { damaged: 50 }],
    ['short', { to: 60, commit: 70 }],
    ['short', { to: 60, database: { damage: 'a page', index: 70 } }],
    ['anew', { to: 3, joined: 1 }],
  ] as const)('counts no log that is %s', async (standing, shape) =>
    expect(await judged([member(1), member(2, shape)])).toMatchObject({
      reach: 100,
      doubts: ['minority'],
      standings: `whole ${standing}`,
    }),
  );

  test('counts no log that a leader filled after its member had lost the first one', async () => {
    const entries = history(60, { ...starts(1, 2, 3), 60: { term: 3 } });
    expect(await judged([member(1, { entries }), member(2, { entries, joined: 3 })])).toMatchObject(
      { doubts: ['minority'], standings: 'whole anew' },
    );
    expect((await judged([member(1, { entries }), member(2, { entries })])).doubts).toEqual([]);
  });

  test('counts a log from before the best one only if its database has the same writes', async () => {
    const best = member(1, { after: 40 });
    expect((await judged([best, member(2, { to: 20 })])).doubts).toEqual([]);
    const other = member(2, { entries: history(20, {}, 'b') });
    expect((await judged([best, other])).standings).toBe('whole unrelated');
  });
});

describe('the voters', () => {
  const among = async (
    special: Record<number, Partial<Logged>>,
    commit: number,
    ...ids: number[]
  ) =>
    (await judged(ids.map((id) => member(id, { entries: history(100, special), commit })))).doubts;

  test('include no learner', async () => {
    expect(await among({ 10: change('add-learner', 4) }, 100, 1, 4)).toEqual(['minority']);
    expect(await among({ 10: change('add-learner', 4) }, 100, 1, 2)).toEqual([]);
  });

  test('include a promoted learner, and no removed member', async () => {
    const replaced = {
      10: change('add-learner', 4),
      20: change('promote', 4),
      30: change('remove', 3),
    };
    expect(await among(replaced, 100, 1, 4)).toEqual([]);
    expect(await among(replaced, 100, 1, 3)).toEqual(['minority']);
  });

  test('need only as many whole logs as meet every quorum: one of two, or two of four', async () => {
    expect(await among({ 10: change('remove', 3) }, 100, 1)).toEqual([]);
    expect(await among({ 10: change('remove', 3) }, 100, 3)).toEqual(['minority']);
    expect(await among({ 10: change('add', 4) }, 100, 1, 2)).toEqual([]);
    expect(await among({ 10: change('add', 4) }, 100, 1)).toEqual(['minority']);
  });

  test('need enough logs before and after a change that may not be committed', async () => {
    expect(await among({ 95: change('remove', 3) }, 100, 1)).toEqual([]);
    expect(await among({ 95: change('remove', 3) }, 90, 1)).toEqual(['minority']);
    const grown = { 10: change('add', 4), 95: change('add', 5) };
    expect(await among(grown, 90, 1, 2)).toEqual(['minority']);
  });

  test('include no member that etcd refused for its address', async () =>
    expect(await among({ 10: change('add', 4, { port: 3 }) }, 100, 1, 4)).toEqual(['minority']));

  test('include those that `--force-new-cluster` removed', async () => {
    const removals = (requestId: number) => ({
      90: change('remove', 2, { requestId }),
      91: change('remove', 3, { requestId }),
    });
    expect(await among(removals(0), 100, 1)).toEqual(['minority']);
    expect(await among(removals(7), 100, 1)).toEqual([]);
  });
});

describe('a database', () => {
  const withBackup = (backup: Database) => judged([member(1, rotated), member(2, rotated)], backup);

  test('connects if the log has its last entry, and a backup comes first', async () => {
    expect(await withBackup(backupAt(50))).toMatchObject({
      base: 'backup',
      reach: 100,
      doubts: [],
    });
    expect((await judged([member(1), member(2)], backupAt(50))).base).toBe('backup');
  });

  test.each([
    ['is older than the log', backupAt(30)],
    ['has another term', backupAt(50, usual, { term: 3 })],
    ['has other writes', backupAt(50, history(100, {}, 'b'))],
    ['has one other write', backupAt(90, history(100, { 80: { data: put('key/80', 'flipped') } }))],
  ])('does not connect if it %s', async (_, backup) =>
    expect((await withBackup(backup)).base).toBeUndefined(),
  );

  test('connects through the log of a member that lags', async () =>
    expect(
      await judged(
        [member(1, rotated), member(2, { after: 10, to: 60, database: null })],
        backupAt(20),
      ),
    ).toMatchObject({ base: 'backup', reach: 100, doubts: [] }));

  test('is saved alone if there is a gap, or no log', async () => {
    const old = { ...rotated, database: databaseAt('m1', 30) };
    expect(await judged([member(1, old), member(2, rotated)])).toMatchObject({
      base: 'm1',
      reach: 30,
      doubts: ['gap'],
    });
    expect((await judged([{ name: 'm1', database: old.database }])).doubts).toEqual(['no-log']);
  });

  test('is not needed if the log is complete, unless the cluster began with a restore', async () => {
    const logsOnly = (shape: Shape) =>
      judged([1, 2].map((id) => member(id, { database: null, ...shape })));
    expect(await logsOnly({})).toMatchObject({ base: '', reach: 100, doubts: [] });
    expect((await logsOnly({ restored: true })).base).toBeUndefined();
  });

  test('with a damaged value from before the log is outvoted, or doubted', async () => {
    const flipped = databaseAt('m1', 100, history(100, { 9: { data: put('key/9', 'flipped') } }));
    const [one, two, three] = [
      member(1, { after: 40, database: flipped }),
      member(2, { after: 40, commit: 90 }),
      member(3, { after: 40, commit: 80 }),
    ];
    expect(await judged([one, two, three])).toMatchObject({ base: 'm2', reach: 100, doubts: [] });
    expect((await judged([one, two])).doubts).toEqual(['databases-differ']);
  });

  test('is outvoted only by a majority of the voters, or by a backup', async () => {
    const more = [4, 5].map((id) => ({
      id: `${id}`,
      name: `m${id}`,
      peerUrls: [],
      clientUrls: [],
      isLearner: false,
    }));
    const members = [...databaseAt('', 0).members, ...more];
    const ofFive = (id: number, entries = usual) =>
      member(id, { after: 40, database: databaseAt(`m${id}`, 100, entries, { members }) });
    const folders = [
      ofFive(1, history(100, { 9: { data: put('key/9', 'flipped') } })),
      ofFive(2),
      ofFive(3),
    ];
    expect((await judged(folders)).doubts).toEqual(['databases-differ']);
    expect(await judged(folders, backupAt(20))).toMatchObject({ base: 'm2', doubts: [] });
  });

  test('with a higher revision than the result is named, unless only a restore raised it', async () => {
    const raised = databaseAt('m2', 50, usual, { index: 3, term: 1, revision: 3.2e12 });
    const folders = [
      await member(1),
      await member(2, { to: 3, joined: 1, restored: true, database: raised }),
    ];
    expect(doubtsAboutNewer({ folders, backups: [] }, 100)).toEqual([]);
    expect(doubtsAboutNewer({ folders, backups: [] }, 99)).toEqual([
      { code: 'newer-database', name: 'm1', revision: 100 },
    ]);
    const earlier = backupAt(100, usual, { revision: 101 });
    expect(doubtsAboutNewer({ folders, backups: [], earlier }, 100)).toEqual([
      { code: 'other-backup', path: 'backup', revision: 101 },
    ]);
  });

  test('is applied up to damage in the only log, or from there on', async () => {
    expect(
      await judged([member(1, { damaged: 50, database: databaseAt('m1', 30) })]),
    ).toMatchObject({ reach: 49, doubts: ['unknown-voters', 'gap'] });
    expect(
      await judged([member(1, { damaged: 50, database: databaseAt('m1', 60) })]),
    ).toMatchObject({ reach: 100, doubts: ['minority'] });
  });
});

describe('a second history is named, and the one with the newest data saved', () => {
  test.each([
    ['in the same term', { entries: history(20, {}, 'b') }, {}],
    ['in a later term', { entries: history(20, {}, 'b', 3) }, {}],
    ['before the old log begins', { entries: history(20, {}, 'b', 3) }, { after: 40 }],
    ['with another cluster id', { to: 20, clusterId: 5 }, {}],
  ])('if two members began anew %s', async (_, anew, old) =>
    expect(await judged([member(1, anew), member(2, anew), member(3, old)])).toEqual({
      base: 'm3',
      reach: 100,
      doubts: ['histories', 'minority'],
      standings: 'other-history other-history whole',
    }),
  );

  test('if the new one has a longer log than a cluster that was restored', async () => {
    const [entries, anew] = [history(30), history(100, {}, 'b')];
    const database = databaseAt('m3', 30, entries, { revision: 3.2e12 });
    const pair = [1, 2].map((id) => member(id, { entries: anew }));
    expect(await judged([...pair, member(3, { entries, restored: true, database })])).toMatchObject(
      {
        base: 'm3',
        standings: 'other-history other-history whole',
      },
    );
  });

  test('unless the newer one was founded empty, without a member that has the data', async () => {
    const pair = [1, 2].map((id) => member(id, { entries: history(100, {}, 'b') }));
    const folders = await Promise.all([...pair, member(3, { to: 30 })]);
    const baseOf = (stranded: string[]) =>
      judge({ folders, backups: [], stranded }).routes[0]?.base.name;
    expect([baseOf([]), baseOf(['m3'])]).toEqual(['m1', 'm3']);
  });

  test('if nothing is left of the first, but a member never started in the second', async () => {
    const among = async (...ids: number[]) =>
      (await judged([1, 2].map((id) => member(id, { entries: history(20, starts(...ids)) }))))
        .doubts;
    expect([await among(1, 2), await among(1, 2, 3)]).toEqual([['began-anew'], []]);
  });

  test('if an empty member elected a leader that lacked entries', async () => {
    const entries = history(91, { 91: { term: 3 } });
    const among = async (vote: number) =>
      (
        await judged([
          member(1, { to: 3, joined: 3, vote }),
          member(2, { entries, commit: 90 }),
          member(3, { commit: 90 }),
        ])
      ).doubts;
    expect([await among(2), await among(1)]).toEqual([['blind-vote'], []]);
  });

  test('if only a backup is left of the first', async () => {
    const anew = [1, 2, 3].map((id) => member(id, { entries: history(20, {}, 'b') }));
    expect((await judged(anew, backupAt(50))).doubts).toContain('other-backup');
    expect((await judged(anew, backupAt(10))).doubts).toContain('other-backup');
  });
});

describe('after a restore with the old ids', () => {
  const later = history(30, {}, 'b');
  const restored = (id: number, shape: Shape = {}) =>
    member(id, { entries: later, restored: true, ...shape });

  test('an old folder is another history', async () =>
    expect(
      await judged([member(1, { after: 40 }), restored(2), restored(3)], backupAt(50)),
    ).toMatchObject({
      doubts: ['histories', 'minority'],
      standings: 'whole other-history other-history',
    }));

  test('a backup connects only if the log has its writes', async () => {
    const logs = [1, 2].map((id) => restored(id, { database: null }));
    expect((await judged(logs, backupAt(20, later))).doubts).toEqual([]);
    const compacted = backupAt(20, usual, { compactRevision: 20 });
    expect((await judged(logs, compacted)).doubts).toEqual(['unproven-backup']);
  });

  test('the restored backup raises no doubt', async () => {
    const database = databaseAt('m1', 30, later, { revision: 1000 });
    const backup = backupAt(3, later, { index: 500, revision: 900 });
    expect((await judged([restored(1, { database }), restored(2)], backup)).doubts).toEqual([]);
  });
});

test('a database that was restored into the folder of one member is not replayed again', async () => {
  const database = databaseAt('m1', 50, usual, { index: 3, term: 1 });
  const others = [2, 3].map((id) => member(id, { database: null }));
  expect(
    await judged([member(1, { to: 3, joined: 1, restored: true, database }), ...others]),
  ).toMatchObject({ base: '', doubts: [] });
});

describe('what `--force-new-cluster` dropped is noticed', () => {
  const removal = (index: number, id: number) => ({
    index,
    term: 3,
    ...change('remove', id, { requestId: 0 }),
  });

  test('in the logs of the others', async () => {
    const entries = [...history(90), removal(91, 2), removal(92, 3)];
    const others = [2, 3].map((id) => member(id, { commit: 90 }));
    expect((await judged([member(1, { entries }), ...others])).doubts).toEqual(['histories']);
  });

  test('in its own log', async () => {
    const entries = [...history(100), removal(91, 3), removal(92, 2)];
    const forced = member(1, { entries, commit: 92, database: databaseAt('m1', 80) });
    expect((await judged([forced, member(2, { to: 70 })])).doubts).toEqual(['forced']);
  });
});

test('a backup that is newer than what can be saved is named', async () => {
  const old = member(1, { after: 40, database: databaseAt('m1', 10) });
  expect((await judged([old], backupAt(30))).doubts).toContain('other-backup');
});

test('writes of the v2 API are missing in any backup', async () => {
  const data = encode(numbered(1, Buffer.from('PUT'), Buffer.from('/1/key')));
  const entries = history(100, { 10: { data } });
  expect((await judged([1, 2].map((id) => member(id, { entries })))).doubts).toEqual(['v2-data']);
});

test('a member starts from its files unless its database is behind its snapshot', async () => {
  const behind = databaseAt('m3', 30);
  const folders = await Promise.all([
    member(1),
    member(2),
    member(3, { after: 40, database: behind }),
  ]);
  const evidence = { folders, backups: [] };
  expect(startable({ ...evidence, judgement: judge(evidence) })).toEqual({
    sound: ['m1', 'm2'],
    broken: ['m3'],
    isMajority: true,
  });
});

test('a member whose log has lost its beginning starts only with an intact `*.snap` file', async () => {
  const rotatedLog = await member(1, { after: 40 });
  const soundWith = (folder: Folder, serving?: string[]) => {
    const evidence = { folders: [folder], backups: [] };
    return startable({ ...evidence, judgement: judge(evidence) }, serving).sound;
  };
  expect(soundWith({ ...rotatedLog, snapFiles: [] })).toEqual([]);
  expect(soundWith({ ...rotatedLog, snapFiles: [20] })).toEqual([]);
  expect(soundWith({ ...rotatedLog, snapFiles: [20, 41] })).toEqual(['m1']);
  expect(soundWith(rotatedLog, ['m1'])).toEqual(['m1']);
  expect(soundWith({ ...(await member(1)), snapFiles: [] })).toEqual(['m1']);
});

test('the beginning of the logs is told', async () => {
  const beginOf = async (shape: Shape) =>
    judge({ folders: [await member(1, shape)], backups: [] }).logsBegin;
  expect(await beginOf({})).toEqual({ index: 1, origin: 'empty' });
  expect(await beginOf({ restored: true })).toEqual({ index: 1, origin: 'restored' });
  expect(await beginOf({ after: 40 })).toEqual({ index: 41, origin: undefined });
});

test('a folder that a member overlooked is named if it has more keys than the result', () => {
  const folder = { clusterId: 'aa', beginsEmpty: true };
  const own = { ...folder, path: '/new/member', firstRequestAtMs: 2000, changedAtMs: 3000 };
  const nested = { ...folder, path: '/new/etcd/member', changedAtMs: 1000, keys: 250 };
  const disks = [{ name: 'm1', serves: true, folders: { value: { own, others: [nested] } } }];
  expect(doubtsAboutOtherFolders(disks, 3)).toEqual([
    { code: 'overlooked-data', name: 'm1', path: '/new/etcd/member' },
  ]);
  expect(doubtsAboutOtherFolders(disks, 250)).toEqual([]);
});

test('a disk on which drill could not look for such a folder is a doubt', () => {
  const disks = [{ name: 'm1', serves: true, folders: { unseen: 'm1 took more than 20 s.' } }];
  expect(doubtsAboutOtherFolders(disks, 3)).toEqual([{ code: 'unseen-folders', name: 'm1' }]);
});

/** Leaders come and go, and each reaches some members with some of its entries. */
function simulate(seed: number) {
  const random = seededRandom(seed);
  const nodes = [1, 2, 3].map((id) => ({ writer: logWriter(id), entries: history(3), commit: 3 }));
  for (const { writer, entries } of nodes) writer.entries(entries);
  const rank = ({ entries }: { entries: Logged[] }): number =>
    (entries.at(-1)?.term ?? 0) * 1000 + entries.length;
  let acknowledged: Logged[] = [];
  for (let term = 2; term < 8; term += 1) {
    const [leader] = random.sample(nodes, 2).toSorted((a, b) => rank(b) - rank(a));
    if (leader === undefined) continue;
    for (let round = random.integer(3); round >= 0; round -= 1) {
      const index = leader.entries.length + 1;
      const entries = [...leader.entries, { index, term, data: put('key', `${term}.${index}`) }];
      const reached = new Set([leader, ...random.sample(nodes, random.integer(3))]);
      for (const node of reached) replicate(node, entries, term, leader.commit);
      if (reached.size >= 2) [acknowledged, leader.commit] = [entries, index];
    }
  }
  return { nodes, acknowledged };
}

function replicate(
  node: { writer: LogWriter; entries: Logged[]; commit: number },
  entries: Logged[],
  term: number,
  commit: number,
) {
  node.writer.entries(
    entries.slice(entries.findIndex((entry, at) => entry.term !== node.entries[at]?.term)),
  );
  Object.assign(node, { entries, commit: Math.max(node.commit, commit) });
  node.writer.state(term, node.commit);
}

test('in 150 seeded histories, no route without doubts lacks an acknowledged entry', async () => {
  let certain = 0;
  for (let seed = 0; seed < 150; seed += 1) {
    const { nodes, acknowledged } = simulate(seed);
    const logs = await Promise.all(
      nodes.map(({ writer }, at) => readLog(writer.save(join(root, `${at}`)))),
    );
    const folders = logs.map((log, at) => ({ name: `m${at}`, log })).toSpliced(seed % 3, 1);
    const [route] = judge({ folders, backups: [] }).routes;
    if (route?.doubts.length !== 0) continue;
    const terms: number[] = [];
    await forEachEntry(route.entries, ({ term }) => terms.push(term));
    expect(terms.slice(0, acknowledged.length), `seed ${seed}`).toEqual(
      acknowledged.map(({ term }) => term),
    );
    certain += 1;
  }
  expect(certain).toBeGreaterThan(120);
});

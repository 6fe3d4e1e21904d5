import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import type { KeptBackup } from '../../../src/backup/take/backup-folder.ts';
import type { Manifest } from '../../../src/backup/take/manifest.ts';
import { readRetention } from '../../../src/backup/take/read-retention.ts';
import { exitCode } from '../../../src/lib/errors.ts';
import { expired, rotate } from '../../../src/backup/take/rotate.ts';
import {
  isOfAnother,
  newestBackup,
  newestFinds,
  newestIntactOf,
  newestOf,
} from '../../../src/backup/take/newest-backup.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

const dayMs = 86_400_000;
const nowMs = Date.parse('2026-06-30T12:00:00Z');

function manifest(agedDays: number, over: Partial<Manifest> = {}): Manifest {
  return {
    format: 1,
    drillVersion: '0.1.0',
    file: `etcd-${agedDays}-r9.db`,
    takenAt: new Date(nowMs - agedDays * dayMs).toISOString(),
    verifiedAt: new Date(nowMs - agedDays * dayMs).toISOString(),
    sizeBytes: 4,
    sha256: '0'.repeat(64),
    revision: 9,
    acknowledgedRevision: 8,
    keys: 1,
    clusterId: 'c1',
    member: { id: 'a', name: 'm1' },
    members: [{ name: 'm1', peerUrls: ['http://10.0.0.1:2380'] }],
    etcdVersion: '3.7.3',
    storageVersion: '3.7.0',
    ...over,
  };
}

const kept = (agedDays: number, over: Partial<KeptBackup> = {}): KeptBackup => ({
  path: `${agedDays} days`,
  manifest: manifest(agedDays),
  isComplete: true,
  ...over,
});

test('a point in time is never the newest backup, takes no place of one, and stays', () => {
  const rescued = { logs: ['m1'], lastEntry: 9, doubts: [] };
  const past = kept(1, { manifest: manifest(1, { rescued: { ...rescued, isPointInTime: true } }) });
  const [taken, older, oldest] = [
    kept(0),
    kept(2, { manifest: manifest(2, { rescued }) }),
    kept(3),
  ];
  expect(newestBackup([past, older, oldest], nowMs)).toBe(older);
  expect(expired([taken, past, older, oldest], taken, { last: 2 }, nowMs)).toEqual([oldest]);
});

describe('expired backups', () => {
  /** The first backup is the one just taken. */
  const names = (
    backups: [KeptBackup, ...KeptBackup[]],
    keep: string | undefined,
    last: string | undefined,
  ) => expired(backups, backups[0], readRetention(keep, last), nowMs).map(({ path }) => path);
  const weeks: [KeptBackup, ...KeptBackup[]] = [kept(1), kept(20), kept(10), kept(5)];

  test('there are none without a rule', () =>
    expect(names(weeks, undefined, undefined)).toEqual([]));

  test('are older than `--keep`, beyond `--keep-last`, or both', () => {
    expect(names(weeks, '7d', undefined)).toEqual(['10 days', '20 days']);
    expect(names(weeks, undefined, '1')).toEqual(['5 days', '10 days', '20 days']);
    expect(names(weeks, '7d', '3')).toEqual(['20 days']);
  });

  test('never include the backup just taken, even if clocks disagree', () => {
    const broken = kept(30, { isComplete: false });
    expect(names([kept(40), kept(50), broken], '1d', undefined)).toEqual(['30 days', '50 days']);
    expect(names([kept(50), broken], undefined, '1')).toEqual(['30 days']);
    expect(names([kept(0), kept(-9), kept(3)], undefined, '1')).toEqual(['3 days']);
  });

  test('never include the newest backup from before a survivor, which may lack writes', () => {
    const survivor = (days: number) =>
      kept(days, { manifest: manifest(days, { survivor: true, revision: 4 }) });
    const backups: [KeptBackup, ...KeptBackup[]] = [survivor(0), survivor(1), kept(9), kept(10)];
    expect(names(backups, undefined, '1')).toEqual(['1 days', '10 days']);
    expect(names(backups, '1h', undefined)).toEqual(['1 days', '10 days']);
    expect(names([kept(0), ...backups.slice(1)], undefined, '2')).toEqual(['10 days']);
  });

  test('a backup that lacks keys takes no place of another one', () => {
    const lacking = kept(1, { manifest: manifest(1, { lostKeys: 1 }) });
    expect(names([kept(0), lacking, kept(2), kept(3)], undefined, '2')).toEqual(['3 days']);
  });

  test('never include a survivor with newer data than the one just taken', () => {
    const survivor = (days: number, revision: number) =>
      kept(days, { manifest: manifest(days, { survivor: true, revision }) });
    expect(names([survivor(0, 20), survivor(1, 30), kept(2)], undefined, '5')).toEqual([]);
  });

  test('a wrong clock takes no place of another backup', () =>
    expect(names([kept(0), kept(-900), kept(3), kept(4)], undefined, '2')).toEqual(['4 days']));

  test('never include those from before the cluster lost its data', () => {
    const anew = kept(0, { manifest: manifest(0, { revision: 2 }) });
    expect(names([anew, kept(3), kept(90)], '1h', undefined)).toEqual([]);
  });
});

test('a backup with later revisions is from before the cluster began anew', () => {
  expect([8, 9].map((revision) => isOfAnother(kept(1), revision, nowMs))).toEqual([true, false]);
  // One that was taken just now may have writes that the members did not know yet.
  expect(isOfAnother(kept(0), 8, nowMs)).toBe(false);
});

test('a cluster that began anew has no backup, however small older ones are', async () => {
  const [last, older] = [kept(1), kept(2, { manifest: manifest(2, { revision: 3 }) })];
  const { clusterId } = last.manifest;
  const at = (revision: number) => ({ clusterId, revision, askedMs: nowMs, targets: [] });
  expect(await newestOf([last, older], at(8))).toBeUndefined();
  expect(await newestOf([last, older], at(9))).toBe(last);
});

test('a damaged backup of the right size does not count', async () => {
  using folder = temporaryFolder();
  const snapshot = goldenSnapshot();
  const half = Buffer.from(snapshot).fill(0, snapshot.length / 2);
  const backups = [Buffer.alloc(snapshot.length), half, snapshot].map((bytes, days) =>
    kept(days, { path: written(folder.path, bytes, `${days}.db`) }),
  );
  const cluster = { clusterId: 'c1', revision: 9, askedMs: nowMs, targets: [] };
  expect(await newestIntactOf(backups, cluster)).toBe(backups[2]);
});

test('keeps files that drill did not create', async () => {
  using folder = temporaryFolder();
  const write = (name: string, text: string): void => writeFileSync(join(folder.path, name), text);
  const snapshot = goldenSnapshot();
  for (const days of [1, 10, 20]) {
    written(folder.path, snapshot, `etcd-${days}-r9.db`);
    write(
      `etcd-${days}-r9.db.json`,
      JSON.stringify(manifest(days, { sizeBytes: snapshot.length })),
    );
  }
  const strangers = [
    'etcd-30-r9.db',
    'snapshot.db',
    'etcd-40-r9.db',
    'etcd-50-r9.db',
    'notes.json',
  ];
  for (const name of strangers) write(name, 'hash');
  write('etcd-40-r9.db.json', '{"hello": "world"}');
  // The manifest of another file, copied by hand.
  write('etcd-50-r9.db.json', JSON.stringify(manifest(20)));
  const taken = { path: join(folder.path, 'etcd-1-r9.db'), manifest: manifest(1) };
  const removed = await rotate(folder.path, taken, { withinMs: 5 * dayMs }, nowMs, expect.fail);
  expect(removed).toEqual([10, 20].map((days) => join(folder.path, `etcd-${days}-r9.db`)));
  expect(readdirSync(folder.path).toSorted()).toEqual(
    [
      'etcd-1-r9.db',
      'etcd-1-r9.db.json',
      ...strangers,
      'etcd-40-r9.db.json',
      'etcd-50-r9.db.json',
    ].toSorted(),
  );
});

test('keeps the backups of another node with the same ids, and does not count them', async () => {
  using folder = temporaryFolder();
  const save = (days: number, bytes: Buffer) => {
    const about = manifest(days, { sizeBytes: bytes.length });
    written(folder.path, JSON.stringify(about), `${about.file}.json`);
    return { path: written(folder.path, bytes, about.file), manifest: about };
  };
  const [own, other] = [goldenSnapshot(), goldenSnapshot('3.5.35')];
  const [taken, ofOther, , oldest] = [save(1, own), save(2, other), save(3, own), save(4, own)];
  const warnings: string[] = [];
  const removed = await rotate(folder.path, taken, { last: 2 }, nowMs, (text) =>
    warnings.push(text),
  );
  expect(removed).toEqual([oldest.path]);
  expect(warnings).toEqual([expect.stringContaining(ofOther.path)]);
});

test('keeps a backup that was compressed under its name', async () => {
  using folder = temporaryFolder();
  const bytes = goldenSnapshot();
  const [taken, packed] = [bytes, gzipSync(bytes)].map((content, days) => {
    const about = manifest(days, { sizeBytes: bytes.length });
    written(folder.path, JSON.stringify(about), `${about.file}.json`);
    return { path: written(folder.path, content, about.file), manifest: about };
  });
  const warnings: string[] = [];
  const warn = (text: string) => warnings.push(text);
  expect(await rotate(folder.path, taken ?? expect.fail(), { last: 5 }, nowMs, warn)).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining(`${packed?.path}`)]);
});

test('packed backups rotate with their manifests, unless they are of another node', async () => {
  using folder = temporaryFolder();
  const save = (days: number, suffixes: string[], bytes = goldenSnapshot()) => {
    const about = manifest(days, { sizeBytes: bytes.length });
    written(folder.path, JSON.stringify(about), `${about.file}.json`);
    for (const suffix of suffixes)
      written(folder.path, suffix ? gzipSync(bytes) : bytes, about.file + suffix);
    return { path: join(folder.path, about.file), manifest: about };
  };
  const taken = save(0, ['']);
  const other = save(1, ['.gz'], goldenSnapshot('3.5.35'));
  save(2, ['.gz']);
  const [packed, both, moved] = [save(3, ['.gz']), save(4, ['', '.gz']), save(5, ['.moved'])];
  const warnings: string[] = [];
  const rotated = () =>
    rotate(folder.path, taken, { last: 2 }, nowMs, (text) => warnings.push(text));
  expect(await rotated()).toEqual([`${packed.path}.gz`, both.path, `${moved.path}.json`]);
  expect(warnings).toEqual([expect.stringContaining(`${other.path}.gz`)]);
  expect(await rotated()).toEqual([`${both.path}.gz`]);
  expect(readdirSync(folder.path).toSorted()).toEqual([
    'etcd-0-r9.db',
    'etcd-0-r9.db.json',
    'etcd-1-r9.db.gz',
    'etcd-1-r9.db.json',
    'etcd-2-r9.db.gz',
    'etcd-2-r9.db.json',
    'etcd-5-r9.db.moved',
  ]);
});

test('a damaged backup does not take the place of the last good one', async () => {
  using folder = temporaryFolder();
  const save = (days: number, bytes: Buffer) => {
    const about = manifest(days, { sizeBytes: bytes.length });
    written(folder.path, JSON.stringify(about), `${about.file}.json`);
    return { path: written(folder.path, bytes, about.file), manifest: about };
  };
  const good = goldenSnapshot();
  const bad = Buffer.from(good).fill(0, good.length - 1);
  const [taken, damaged, , oldest] = [save(1, good), save(2, bad), save(3, good), save(4, good)];
  const warnings: string[] = [];
  const removed = await rotate(folder.path, taken, { last: 2 }, nowMs, (text) =>
    warnings.push(text),
  );
  expect(removed).toEqual([oldest.path]);
  expect(warnings).toEqual([expect.stringContaining(`${damaged.path} is damaged`)]);
});

test.each<[number[], number[]]>([
  [[0, 0, 500, 500], [4]],
  [[49, 0, 500, 9], [4]],
  [[0, 0, 3, 500], []],
  [
    [50, 0, 500, 500],
    [3, 4],
  ],
  [
    [0, 500, 500, 500],
    [3, 4],
  ],
  [
    [0, 0, 0, 0],
    [3, 4],
  ],
])('with %j keys, newest first, `--keep-last 2` removes %j', async (keys, gone) => {
  using folder = temporaryFolder();
  const bytes = goldenSnapshot();
  const saved = keys.map((each, index) => {
    const about = manifest(index + 1, { sizeBytes: bytes.length, keys: each });
    written(folder.path, JSON.stringify(about), `${about.file}.json`);
    return { path: written(folder.path, bytes, about.file), manifest: about };
  });
  // From before a restore.
  const former = manifest(9, { sizeBytes: bytes.length, keys: 500, clusterId: 'c0' });
  written(folder.path, JSON.stringify(former), `${former.file}.json`);
  written(folder.path, bytes, former.file);
  const warnings: string[] = [];
  const warn = (text: string) => warnings.push(text);
  const removed = await rotate(folder.path, saved[0] ?? expect.fail(), { last: 2 }, nowMs, warn);
  expect(removed).toEqual(gone.map((days) => saved[days - 1]?.path));
  expect(warnings).toEqual(
    [3, 4]
      .filter((days) => !gone.includes(days))
      .map(
        (days) =>
          expect.stringContaining(`etcd-${days}-r9.db, which has ${keys[days - 1]} keys`) as string,
      ),
  );
});

test('does not say that it removed a backup that was moved away', async () => {
  using folder = temporaryFolder();
  const left = written(folder.path, JSON.stringify(manifest(20)), 'etcd-20-r9.db.json');
  const taken = { path: join(folder.path, 'etcd-1-r9.db'), manifest: manifest(1) };
  const removed = await rotate(folder.path, taken, { withinMs: dayMs }, nowMs, expect.fail);
  expect(removed).toEqual([left]);
});

test('reports old backups that cannot be removed, and the new backup', async () => {
  using folder = temporaryFolder();
  // A folder in place of the backup file.
  mkdirSync(join(folder.path, 'etcd-20-r9.db'));
  writeFileSync(join(folder.path, 'etcd-20-r9.db.json'), JSON.stringify(manifest(20)));
  const taken = { path: join(folder.path, 'etcd-1-r9.db'), manifest: manifest(1) };
  const work = rotate(folder.path, taken, { withinMs: 5 * dayMs }, nowMs, expect.fail);
  await expect(work).rejects.toMatchObject({
    code: exitCode.couldNotRun,
    message: expect.stringMatching(
      /^The new backup \S+etcd-1-r9\.db is complete, but older ones could not be removed: .*etcd-20-r9\.db.*\. Remove them by hand, and let this user write to \S+, or the disk will fill up\.$/,
    ) as string,
  });
});

test.each([
  [
    '7',
    undefined,
    '`--keep 7` is not an age: expected a number with `h`, `d` or `w`, for example 7d.',
  ],
  [
    '0d',
    undefined,
    '`--keep 0d` is not an age: expected a number with `h`, `d` or `w`, for example 7d.',
  ],
  [undefined, '0', '`--keep-last 0` is not a number of backups: expected 1 or more.'],
])('rejects --keep %s, --keep-last %s', (keep, last, message) => {
  expect(() => readRetention(keep, last)).toThrow(message);
});

test('after a wipe, a damaged full backup does not replace the last intact one', async () => {
  using folder = temporaryFolder();
  const good = goldenSnapshot();
  const save = (days: number, keys: number, bytes = good) => {
    const about = manifest(days, { sizeBytes: bytes.length, keys });
    written(folder.path, JSON.stringify(about), `${about.file}.json`);
    return { path: written(folder.path, bytes, about.file), manifest: about };
  };
  const bad = Buffer.from(good).fill(0, good.length - 1);
  const [taken, , , intact, oldest] = [
    save(1, 1),
    save(2, 1),
    save(3, 41, bad),
    save(4, 41),
    save(5, 41),
  ];
  const warnings: string[] = [];
  const removed = await rotate(folder.path, taken, { last: 2 }, nowMs, (text) =>
    warnings.push(text),
  );
  expect(removed).toEqual([oldest.path]);
  expect(warnings.at(-1)).toContain(`kept ${intact.path}`);
});

test('another job may remove an expired backup first', async () => {
  using folder = temporaryFolder();
  const snapshot = goldenSnapshot('3.7.3');
  const pathOf = (days: number): string => join(folder.path, `etcd-${days}-r9.db`);
  for (const days of [1, 5, 10, 20]) {
    writeFileSync(pathOf(days), days === 5 ? Buffer.alloc(snapshot.length) : snapshot);
    writeFileSync(
      `${pathOf(days)}.json`,
      JSON.stringify(manifest(days, { sizeBytes: snapshot.length })),
    );
  }
  // The warning about the damaged backup comes between the listing and the removal.
  const asOtherJob = (): void => {
    for (const path of [pathOf(20), `${pathOf(20)}.json`]) rmSync(path, { force: true });
  };
  const taken = { path: pathOf(1), manifest: manifest(1) };
  const removed = await rotate(folder.path, taken, { last: 2 }, nowMs, asOtherJob);
  expect(removed).toEqual([`${pathOf(20)}.json`]);
});

test('a backup that lacks keys does not count as the newest one, but its finds do', () => {
  const of = (days: number, over: Partial<Manifest>) =>
    kept(days, { manifest: manifest(days, over) });
  const others = [of(-1, {}), of(1, { survivor: true }), of(1, { clusterId: 'c2' }), kept(3)];
  const backups = [...others, of(2, { lostKeys: 5 })];
  const cluster = { clusterId: 'c1', revision: 9, askedMs: nowMs };
  expect(newestBackup(backups, nowMs, 'c1')?.path).toBe('3 days');
  expect(newestFinds(backups, cluster)?.lostKeys).toBe(5);
  expect(newestFinds(backups, { ...cluster, revision: 8 })).toBeUndefined();
});

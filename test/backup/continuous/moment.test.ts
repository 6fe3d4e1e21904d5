import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, test, vi } from 'vitest';
import { listChanges } from '../../../src/backup/continuous/files/change-file.ts';
import { doubtsAbout } from '../../../src/backup/continuous/moment/doubts.ts';
import { findMoment } from '../../../src/backup/continuous/moment/find-moment.ts';
import { countDiffering } from '../../../src/backup/continuous/moment/prove-changes.ts';
import { surveyChanges } from '../../../src/backup/continuous/moment/survey.ts';
import { readUntil } from '../../../src/backup/continuous/moment/until.ts';
import { storedPages } from '../../../src/backup/snapshot/stored-keys.ts';
import { namedMoment } from '../../../src/cli/backup/name-moment.ts';
import { changesFolder, names, noon } from '../../fixtures/changes/folder.ts';
import { drillHere } from '../../fixtures/drill.ts';
import { changed, goldenSnapshot, written } from '../../fixtures/snapshots.ts';

const at = (seconds: number) => ({ timeMs: noon + 1000 * seconds });
const deleted = (keys: readonly string[]): string[] => keys.map((key) => `-${key}`);

test.each([
  ['412903', { revision: 412_903 }],
  ['412,903', { revision: 412_903 }],
  ['2026-01-09T12:00:05Z', at(5)],
  ['2026-01-09 12:00:05 UTC', at(5)],
  ['2026-01-09 13:01 +01:00', at(60)],
  ['2026-01-09T06:30:00.5-0530', at(0.5)],
])('`--until %s`', (text, until) => expect(readUntil(text)).toEqual(until));

test.each(['0', '14:05', '2026-01-09', '2026-01-09 14:05', '2026-02-30T14:05Z', '1e3', '12,34'])(
  '`--until %s` is refused',
  (text) =>
    expect(() => readUntil(text)).toThrow('neither a revision nor a time with a date and a zone'),
);

/** Revisions 101 to 103 by 12:00:20, a gap, and 200 to 201 from 12:01:00 on. */
async function withGap() {
  const place = await changesFolder();
  const first = await place.begin('first', { revision: 100 });
  await place.save(first, 10, ['a'], ['b']);
  await place.save(first, 20, ['c']);
  vi.setSystemTime(at(60).timeMs);
  await place.save(await place.begin('compacted', { revision: 200 }), 70, ['d']);
  return { ...place, read: await place.catalog() };
}

describe('a moment', () => {
  test.each([
    [undefined, 201],
    [{ revision: 100 }, 100],
    [{ revision: 101 }, 101],
    [at(9.999), 100],
    [at(10), 102],
    [at(19), 102],
    [at(60), 200],
    [at(70), 201],
  ])('%j is revision %i', async (until, revision) => {
    expect(findMoment((await withGap()).read, until).position.revision).toBe(revision);
  });

  test.each([{ revision: 99 }, { revision: 104 }, { revision: 202 }, at(-1), at(21), at(71)])(
    '%j is outside, and no other is taken for it',
    async (until) => {
      const { read } = await withGap();
      expect(() => findMoment(read, until)).toThrow(
        '  from revision 100 of 2026-01-09 12:00:00 UTC (`--until 100`) to revision 103 of 2026-01-09 12:00:20 UTC (`--until 103`)',
      );
    },
  );

  test('is never later than its time, although the clock was set back', async () => {
    const { begin, save, catalog } = await changesFolder();
    const writer = await begin('first', { revision: 100 });
    await save(writer, 50, ['a']);
    await save(writer, 10, ['b']);
    expect(findMoment(await catalog(), at(20)).position.revision).toBe(100);
  });

  test('that an emptied cluster has reached twice needs its full backup', async () => {
    const { begin, save, catalog } = await withGap();
    vi.setSystemTime(at(80).timeMs);
    await save(await begin('other-history', { revision: 100 }), 90, ['x']);
    const read = await catalog();
    expect(() => findMoment(read, { revision: 101 })).toThrow(
      'reached revision 101 more than once',
    );
    const backup = read.chains[0]?.bases[0]?.path;
    expect(findMoment(read, { revision: 101 }, backup).chain).toBe(read.chains[0]);
    expect(await doubtsAbout(findMoment(read), read, [])).toMatchObject([
      { code: 'went-back', text: expect.stringContaining('`--until 201`') },
    ]);
  });

  test('at the border of a change of users has the new users', async () => {
    const { begin, catalog } = await withGap();
    vi.setSystemTime(at(80).timeMs);
    await begin('users', { revision: 201 });
    expect(findMoment(await catalog(), { revision: 201 }).chain.gap).toBe('users');
  });

  test.each([
    ['a block', (file: string) => flip(file, -5), 'is wrong. ', 200],
    ['a header', (file: string) => flip(file, 20), 'its header is unreadable. ', 103],
    ['a full backup', (_: string, base: string) => rmSync(base), 'is missing or incomplete', 103],
  ])('behind damage to %s names the newest one that is left', async (_, damage, why, revision) => {
    const { folder, read, catalog } = await withGap();
    damage(listChanges(folder).at(-1)?.path ?? '', read.chains[1]?.bases[0]?.path ?? '');
    const damaged = await catalog();
    expect(() => findMoment(damaged)).toThrow(why);
    expect(() => findMoment(damaged)).toThrow(`(\`--until ${revision}\`). Add that flag`);
  });

  test('after the end of the changes is refused, with the name of a later full backup', async () => {
    const { backUp, catalog } = await withGap();
    vi.setSystemTime(at(9000).timeMs);
    const { path } = backUp({ revision: 300 });
    const read = await catalog();
    expect(() => findMoment(read, at(8000))).toThrow(
      `Full backups go on after them, up to ${path}.`,
    );
  });

  test('is not displaced by a later backup with a lower revision, but in doubt', async () => {
    const { folder, backUp, catalog } = await withGap();
    vi.setSystemTime(at(99).timeMs);
    const { manifest } = backUp({ revision: 200 });
    expect((await namedMoment(folder, {}))?.position.revision).toBe(201);
    const read = await catalog();
    expect(await doubtsAbout(findMoment(read), read, [])).toEqual([
      { code: 'later-backup', text: expect.stringContaining(manifest.file) },
    ]);
  });

  test.each([{ lostKeys: 1 }, { orphanedKeys: 1 }])(
    'whose full backup has %j is in doubt, and meets the other guards',
    async (flaw) => {
      const { begin, catalog } = await changesFolder();
      await begin('first', flaw);
      const read = await catalog();
      const doubts = await doubtsAbout(findMoment(read), read, ['8']);
      expect(doubts.map(({ code }) => code)).toEqual(['not-whole', 'other-cluster']);
    },
  );

  test('of another cluster is in doubt', async () => {
    const { read } = await withGap();
    expect(await doubtsAbout(findMoment(read), read, ['7'])).toEqual([]);
    expect(await doubtsAbout(findMoment(read), read, ['8'])).toEqual([
      { code: 'other-cluster', text: 'Revision 201 is of the cluster 7, not of 8.' },
    ]);
  });
});

function flip(path: string, index: number): void {
  const bytes = readFileSync(path);
  writeFileSync(path, bytes.with(index, (bytes.at(index) ?? 0) ^ 1));
}

describe('the guard against a wiped cluster', () => {
  const keys = names('/pods/', 1000);
  /** No full backup has ever had these keys. */
  async function filled() {
    const place = await changesFolder();
    const writer = await place.begin('first', { revision: 100 });
    await place.save(writer, 1, keys);
    const doubts = async (until?: { revision: number }) => {
      const read = await place.catalog();
      return (await doubtsAbout(findMoment(read, until), read, [])).map(({ text }) => text);
    };
    return { ...place, writer, doubts };
  }

  test('names the revision before the first of several large deletions', async () => {
    const { save, writer, doubts } = await filled();
    await save(writer, 100, ['-/pods/999']);
    await save(writer, 101, deleted(keys.slice(0, 100)), ['lock'], ['-lock']);
    await save(writer, 102, deleted(keys.slice(100, 999)));
    expect(await doubts()).toEqual([
      expect.stringMatching(
        /^Revision 106 has only 191 keys\. The last .* \(`--until 102`\), with 1,190 keys\.$/,
      ),
    ]);
    expect(await doubts({ revision: 105 })).toEqual([]);
  });

  test('names the beginning of a deletion one by one, also behind later full backups', async () => {
    const { save, writer, doubts, backUp } = await filled();
    await save(writer, 50, ['-/pods/999']);
    await save(writer, 3600);
    await save(writer, 3700, ...deleted(keys.slice(0, 999)).map((key) => [key]));
    for (const days of [1, 2, 3]) {
      await save(writer, days * 86_400, ['x=1']);
      await writer.flush(backUp({ revision: writer.saved.revision }).manifest);
    }
    expect(await doubts()).toEqual([expect.stringContaining('(`--until 102`)')]);
  });

  test('sees the end of the chain before an emptied cluster', async () => {
    const { begin, doubts } = await filled();
    vi.setSystemTime(at(5).timeMs);
    await begin('other-history', { revision: 150 });
    expect(await doubts()).toEqual([expect.stringContaining('(`--until 101`), with 1,191 keys')]);
  });
});

test('a replay is split into rounds, and finds a time to live in the next file', async () => {
  const { begin, save, catalog } = await changesFolder();
  const writer = await begin('first', { revision: 100 });
  await save(writer, 3600, ['a'], ['b'], [{ key: 'c', lease: 5n }], ['d']);
  writer.addLease(5n, 90);
  await writer.flush();
  const { rounds, timesToLive } = surveyChanges(
    findMoment(await catalog()).chain,
    { after: 100, last: 103 },
    400,
  );
  expect(rounds.map(({ after, last, leases }) => [after, last, ...leases])).toEqual([
    [100, 102],
    [102, 103, 5n],
  ]);
  expect(timesToLive).toEqual(new Map([[5n, 90]]));
});

test('the proof counts a key whose value differs', async () => {
  const { folder, golden } = await changesFolder();
  const [kv] =
    (await storedPages(golden).next()).value?.filter(({ value }) => value.length > 8) ?? [];
  const other = changed((database) => {
    for (let from = 0; (from = database.indexOf(kv?.value ?? '', from) + 1) > 0;)
      database[from] = 1;
  });
  expect(await countDiffering(golden, { path: written(folder, goldenSnapshot(), 'same') })).toBe(0);
  expect(await countDiffering(golden, { path: written(folder, other, 'other') })).toBeGreaterThan(
    0,
  );
});

describe('the commands', () => {
  async function followed() {
    const place = await changesFolder();
    const writer = await place.begin();
    await place.save(writer, 10, names('/registry/pods/', 12));
    await place.save(writer, 20, deleted(names('/registry/pods/', 12)));
    return { ...place, writer, first: place.golden.revision };
  }

  test('`backup verify` lists spans, gaps and large deletions, and knows the age', async () => {
    const { folder, first, begin, save } = await followed();
    vi.setSystemTime(at(30).timeMs);
    await save(await begin('users'), 40, ['a'], ['b']);
    expect(await drillHere(['backup', 'verify', folder, '--max-age', '1h'])).toEqual({
      exitCode: 0,
      stderr: '',
      stdout: [
        `Restorable from 2026-01-09 12:00:00 UTC to 2026-01-09 12:00:20 UTC, without a gap (revisions ${first} to ${first + 2})`,
        `  2026-01-09 12:00:20 UTC: revision ${first + 2} deleted 12 keys under /registry/pods/`,
        `    drill restore '${folder}' --until ${first + 1} --on FILE`,
        'Gap, because users or roles changed',
        `Restorable from 2026-01-09 12:00:30 UTC to 2026-01-09 12:00:40 UTC, without a gap (revisions ${first} to ${first + 2})`,
      ].join('\n'),
    });
    vi.setSystemTime(at(3641).timeMs);
    expect((await drillHere(['backup', 'verify', folder, '--max-age', '1h'])).exitCode).toBe(1);
  });

  test.each([
    ['damaged', (path: string) => flip(path, -5), 'is wrong.'],
    ['missing', (path: string) => rmSync(path), 'is missing, and'],
  ])('`backup verify` fails for a %s file in the middle', async (_, damage, said) => {
    const { folder, writer, save } = await followed();
    await save(writer, 3600, ['a']);
    await save(writer, 7200, ['b']);
    await save(writer, 7210, ['c']);
    damage(listChanges(folder)[1]?.path ?? '');
    const { exitCode, stderr } = await drillHere(['backup', 'verify', folder, '--json']);
    expect([exitCode, stderr]).toEqual([3, expect.stringContaining(said)]);
  });

  test('without an etcd, the full backup is named, and not taken', async () => {
    const { folder, first } = await followed();
    const words = ['--until', `${first + 1}`, '--etcd-program', '/bin/true'];
    const { exitCode, stdout, stderr } = await drillHere(['backup', 'verify', folder, ...words]);
    expect([exitCode, stdout]).toEqual([3, '']);
    expect(stderr).toContain(
      `Without a replay, the newest moment is revision ${first} of 2026-01-09 12:00:00 UTC. To use it, name etcd-20260109T120000000Z-r${first}.db instead of the folder.`,
    );
  });

  test('a time at which the changes were far behind gets a warning', async () => {
    const { folder, begin, save } = await changesFolder();
    await save(await begin(), 600, ['a']);
    const { stderr } = await drillHere([
      'backup',
      'verify',
      folder,
      '--until',
      '2026-01-09 12:05Z',
    ]);
    expect(stderr).toContain('The saved changes were not current at 2026-01-09 12:05:00 UTC');
  });

  test('a full backup from after the changes is the newest one', async () => {
    const { folder, begin, backUp } = await changesFolder();
    await begin();
    vi.setSystemTime(at(99).timeMs);
    const { path } = backUp();
    const { exitCode, stdout, stderr } = await drillHere(['backup', 'verify', folder]);
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining(`${path} is intact`)]);
    expect(stderr).toContain('is newer than the saved changes');
  });

  test.each([
    [['backup', 'verify', '.', '--until', '5'], 'has no saved changes'],
    [['backup', '--follow', '--incremental', '--to', '.'], 'cannot be combined'],
    [
      ['restore', '.', '--until', '5', '--member', 'm1=http://127.0.0.1:1'],
      'all hosts need the same file',
    ],
    [['recover', '--prefix', '', '--until', '5'], 'Name their folder with `--from`'],
  ])('%j is refused', async (words, said) => {
    expect(await drillHere(words)).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining(said),
    });
  });
});

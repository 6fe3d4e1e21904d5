import { expect, test } from 'vitest';
import type { KeptBackup } from '../../../src/backup/take/backup-folder.ts';
import { textChangeLog } from '../../fixtures/text-change-log.ts';
import { noLosses } from '../../../src/backup/recover/lost-keys.ts';
import { changeLines, datingBackups } from '../../../src/cli/recover/change-lines.ts';
import { lossLines, writtenLines } from '../../../src/cli/recover/loss-lines.ts';

const lines = (from: number, to: number, isCompacted: boolean, deletedAt?: number): string[] => {
  const log = textChangeLog();
  if (deletedAt !== undefined) log.add({ type: 'delete', key: '/a/1', modRevision: deletedAt });
  const commandAt = (revision: number) => `recover --revision ${revision}`;
  return changeLines(
    { clusterId: 'aa', from, to, isCompacted, log },
    { prefix: '/a/' },
    { backups: [], commandAt },
  );
};

/** The line of a deletion at revision 7. `other`: the backup with another history. */
async function dated(all: readonly KeptBackup[], other?: KeptBackup) {
  const log = textChangeLog();
  log.add({ type: 'delete', key: '/a/1', modRevision: 7 });
  const changes = { clusterId: 'aa', from: 1, to: 9, isCompacted: false, log };
  const backups = await datingBackups(changes, all, async (each) => each === other);
  return changeLines(changes, { prefix: '/a/' }, { backups, commandAt: String })[1];
}

const startedEmpty = expect.stringContaining('started without their data') as string;

test('does not say that nothing was deleted where the revisions were compacted', () => {
  const compare =
    'To find older deletions, compare with a backup (`--from FILE`), or search the logs of the members with `drill rescue --deletions`.';
  expect(lines(10, 9, true)).toEqual([
    `All revisions up to 9 were compacted, so it is unknown what was deleted. ${compare}`,
  ]);
  expect(lines(5, 9, true)).toEqual([
    'Below /a/, between revision 5 and 9 (older ones were compacted):',
    '  no key was deleted or overwritten',
    `Before that, it is unknown. ${compare}`,
    startedEmpty,
  ]);
  expect(lines(1, 9, false)).toEqual([
    'Below /a/, between revision 1 and 9:',
    '  no key was deleted or overwritten',
    startedEmpty,
  ]);
});

test('says that an empty cluster may have started without its data', () => {
  expect(lines(2, 1, false)).toEqual([
    'The cluster is at revision 1, and has no changes after it.',
    'If keys are gone, the members may have started without their data, as after a copy into the wrong folder. Delete nothing: `drill diagnose --on FILE` looks for that data.',
  ]);
});

test('does not say that nothing was deleted if keys with a lease were', () => {
  const log = textChangeLog();
  const kv = { key: '/a/1', value: '', createRevision: 2, modRevision: 2, version: 1, lease: '7' };
  log.add({ type: 'delete', key: '/a/1', modRevision: 3, prev: kv });
  const changes = { clusterId: 'aa', from: 1, to: 9, isCompacted: false, log };
  expect(changeLines(changes, { prefix: '/a/' }, { backups: [], commandAt: String })).toEqual([
    'Below /a/, between revision 1 and 9:',
    '  expired or deleted: keys with a lease, 1 time, last at revision 3',
    '  no other key was deleted or overwritten',
    startedEmpty,
    expect.stringMatching(/^If keys with a lease .* and `--without-lease`/),
  ]);
});

test('names the revision before a deletion', () => {
  expect(lines(1, 9, false, 7).at(-1)).toBe('  recover --revision 6');
});

test('lists a mass deletion behind many small ones, and says that the command leaves it out', () => {
  const log = textChangeLog();
  for (const key of ['/a/1', '/a/2']) log.add({ type: 'delete', key, modRevision: 7 });
  for (let modRevision = 2000; modRevision < 2025; modRevision += 1)
    log.add({ type: 'delete', key: '/job', modRevision });
  const changes = { clusterId: 'aa', from: 1, to: 2025, isCompacted: false, log };
  const told = changeLines(changes, { prefix: '' }, { backups: [], commandAt: String });
  expect(told).toContain('  revision 7: 2 keys deleted, /a/1 … /a/2');
  expect(told.slice(-2)).toEqual(['  1999', expect.stringContaining('before revision 2000')]);
});

test('tells the time of a deletion by the backups of the same cluster only', async () => {
  const backup = (clusterId: string, revision: number, takenAt: string) =>
    ({ isComplete: true, manifest: { clusterId, revision, takenAt } }) as KeptBackup;
  const backups = [backup('aa', 3, '03:00'), backup('bb', 5, '17:00'), backup('bb', 8, '18:00')];
  expect(await dated(backups)).toBe('  revision 7: 1 key deleted, /a/1 (after 03:00)');
});

test('tells no time by backups from before the cluster began anew', async () => {
  const backup = (revision: number, takenAt: string) =>
    ({ isComplete: true, manifest: { clusterId: 'aa', revision, takenAt } }) as KeptBackup;
  const backups = [backup(8, '2025-01-01'), backup(900, '2025-01-02'), backup(5, '2026-01-01')];
  expect(await dated(backups)).toBe('  revision 7: 1 key deleted, /a/1 (after 2026-01-01)');
  const passed = backup(8, '2025-01-01');
  expect(await dated([passed], passed)).toBe('  revision 7: 1 key deleted, /a/1');
});

test('tells no time by a manifest without its file, or by a survivor, which may have lagged', async () => {
  const backup = (revision: number, takenAt: string, isComplete = true, survivor = false) =>
    ({ isComplete, manifest: { clusterId: 'aa', revision, takenAt, survivor } }) as KeptBackup;
  const backups = [backup(3, '03:00'), backup(5, '05:00', true, true), backup(8, '01:00', false)];
  expect(await dated(backups)).toBe('  revision 7: 1 key deleted, /a/1 (after 03:00)');
});

test('says that the revision before the last overwrite does not undo earlier ones', () => {
  const log = textChangeLog();
  const linesAfter = (modRevision: number) => {
    const kv = { key: `/a/${modRevision}`, value: '', version: 2, createRevision: 2, modRevision };
    log.add({ type: 'put', kv });
    const changes = { clusterId: 'aa', from: 1, to: 9, isCompacted: false, log };
    return changeLines(changes, { prefix: '/a/' }, { backups: [], commandAt: String });
  };
  expect(linesAfter(7).at(-1)).toBe('  6');
  expect(linesAfter(8).slice(-2)).toEqual(['  7', expect.stringContaining('the last overwrite')]);
});

test('leaves out what Kubernetes would delete again', () => {
  const given = { prefix: '/registry/', changed: false };
  const plan = {
    revision: 33,
    given,
    wanted: 0,
    leased: 0,
    doomed: 1,
  };
  expect(lossLines({ ...noLosses(), deleted: 1 }, plan, '').at(-1)).toBe(
    'Left out: 1 object that Kubernetes was deleting, and would delete again (name an earlier revision or a backup)',
  );
});

test('says so if there were no keys to compare with', () => {
  const given = { prefix: '/ap/', changed: false };
  const plan = {
    revision: 33,
    given,
    wanted: 0,
    leased: 0,
    doomed: 0,
  };
  const hint = expect.stringContaining('There were no keys below /ap/ at revision 33');
  expect(lossLines(noLosses(), plan, '')).toContainEqual(hint);
  expect(writtenLines({ written: 0, skipped: 0, examples: [] }, noLosses(), plan)).toContainEqual(
    hint,
  );
  expect(lossLines({ ...noLosses(), kept: 1 }, plan, '')).not.toContainEqual(hint);
  // Transactions without an answer may still be applied.
  const unfinished = {
    written: 64,
    skipped: 0,
    examples: [],
    failure: new Error('timed out') as never,
  };
  expect(writtenLines(unfinished, noLosses(), plan)[0]).toMatch(/^wrote at least 64 keys back/);
});

test('says that the command leaves out older deletions', () => {
  const lastLine = (...revisions: number[]) => {
    const log = textChangeLog();
    for (const modRevision of revisions) log.add({ type: 'delete', key: '/a/1', modRevision });
    const changes = { clusterId: 'aa', from: 1, to: 2000, isCompacted: false, log };
    return changeLines(changes, { prefix: '/a/' }, { backups: [], commandAt: String }).at(-1);
  };
  expect(lastLine(1990, 2000)).toBe('  1989');
  expect(lastLine(7, 2000)).toMatch(/^That leaves out the deletions before revision 2000/);
});

test('names the revision before all deletions if keys were written between them', () => {
  const log = textChangeLog();
  const remove = (key: string, writtenAt: number, modRevision: number) => {
    const prev = { key, value: '', version: 1, createRevision: writtenAt, modRevision: writtenAt };
    log.add({ type: 'delete', key, modRevision, prev });
  };
  remove('/a/1', 2, 7);
  for (const key of ['/a/2', '/a/3']) remove(key, 8, 9);
  const changes = { clusterId: 'aa', from: 1, to: 9, isCompacted: false, log };
  expect(
    changeLines(changes, { prefix: '' }, { backups: [], commandAt: String }).slice(-2),
  ).toEqual(['  8', expect.stringContaining('Revision 6 is before all of them')]);
});

test.for([true, false])('names both flags if a changed key had a lease: %s', (needsBoth) => {
  const given = { prefix: '', changed: false };
  const plan = { revision: 3, given, wanted: 0, leased: 0, doomed: 0, needsBoth };
  const line = lossLines({ ...noLosses(), changed: 1 }, plan, '').at(-1);
  expect(line).toContain('`--changed` includes them');
  expect(line?.includes('`--without-lease`')).toBe(needsBoth);
});

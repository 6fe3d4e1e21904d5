/** @module-tag long */
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { drill } from '../fixtures/drill.ts';
import { drawCase, members } from '../fixtures/rescue/cases.ts';
import { judgeBackup } from '../fixtures/rescue/judge-backup.ts';
import { crashCluster, tryCase } from '../fixtures/rescue/try-case.ts';

const output = mkdtempSync(join(tmpdir(), 'drill-rescue-'));
let crash = '';

beforeAll(async () => {
  crash = await crashCluster(output, '--auth', '--set', 'lag=true', '--set', 'anew=false');
});
afterAll(() => rmSync(output, { recursive: true }));

// `npm run soak:rescue` runs 200 such cases, on all versions.
test.for([
  // A lost disk, and two zeroed databases without a backup.
  { seed: 2, exitCode: 0 },
  // A lost disk, and a backup instead of any database.
  { seed: 25, exitCode: 0 },
  // A flipped bit in one log, and an old database.
  { seed: 4, exitCode: 0 },
  // Only the log of the member that joined last.
  { seed: 27, exitCode: 2 },
  // A lost disk, and a zeroed sector in another log.
  { seed: 279, exitCode: 2 },
])('case $seed ends with $exitCode', async ({ seed, exitCode }) => {
  const tried = await tryCase(crash, drawCase(seed));
  expect(tried).toMatchObject({ exitCode, problems: [] });
  expect(tried.writes).toBeGreaterThan(500);
});

describe('with authentication, and no release named', () => {
  let ended: Awaited<ReturnType<typeof drill>>;
  beforeAll(async () => {
    const words = ['rescue', ...members, '--to', join(output, 'backups')];
    ended = await drill(words, { cwd: join(crash, 'crashed') });
  });

  test('the backup is in doubt, but members with whole files are to be started', () => {
    expect(ended.exitCode).toBe(2);
    expect(ended.stdout).toContain('may deny what its release allowed');
    expect(ended.stdout).toContain('Next: start them');
  });

  test('the judge of these cases finds writes in it that watchers missed', async () => {
    const [saved = ''] = globSync(join(output, 'backups/*.db'));
    const judged = await judgeBackup(saved, crash, { unwatched: 100 });
    expect(judged).toMatchObject({ lost: 0, wrong: [] });
  });
});

test('the judge of these cases rejects the backup from before the crash', async () => {
  expect((await judgeBackup(join(crash, 'backup.db'), crash)).lost).toBeGreaterThan(300);
});

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { KeptBackup } from '../../src/backup/take/rotate.ts';
import { backupNeededAtMs, checkOwnCluster, expiryProblem } from '../../src/gameday/check-plan.ts';
import { planSchema, type Stage } from '../../src/gameday/plan.ts';

const planOf = (...stages: Stage[]) =>
  planSchema.parse({ name: 'Day', cluster: {}, hypothesis: [{ check: 'writes' }], stages });

test.for<[Stage[], number | undefined]>([
  [[{ drill: 'kill' }, { backup: 'backups' }], 0],
  [[{ backup: 'weekly' }, { fault: 'pause' }], 10_000],
  [[{ drill: 'steady-state' }, { backup: 'backups' }, { drill: 'kill' }], undefined],
  [[{ backup: 'weekly' }, { rehearse: 'weekly' }], undefined],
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

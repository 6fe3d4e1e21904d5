import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkOwnCluster, needsBackup } from '../../src/gameday/check-plan.ts';
import { planSchema, type Stage } from '../../src/gameday/plan.ts';

const planOf = (...stages: Stage[]) =>
  planSchema.parse({ name: 'Day', cluster: {}, hypothesis: [{ check: 'writes' }], stages });

test.for<[Stage[], boolean]>([
  [[{ drill: 'kill' }, { backup: 'backups' }], true],
  [[{ backup: 'weekly' }, { fault: 'pause' }], true],
  [[{ drill: 'steady-state' }, { backup: 'backups' }, { drill: 'kill' }], false],
  [[{ backup: 'weekly' }, { rehearse: 'weekly' }], false],
])('%j needs an earlier backup: %j', async ([stages, isNeeded]) => {
  expect(await needsBackup(planOf(...stages))).toBe(isNeeded);
});

test('the folder of a backup must be writable, but need not exist', async () => {
  const stages = [tmpdir(), import.meta.filename].map((at) => ({
    backup: join(at, 'new/backups'),
  }));
  const [possible, belowFile] = await checkOwnCluster(planOf(...stages), 3);
  expect(possible?.problem).toBeUndefined();
  expect(belowFile?.problem).toContain('Cannot write to');
});

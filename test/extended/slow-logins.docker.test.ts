import { expect, test } from 'vitest';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test('logins that overload a healthy cluster do not fail it', { timeout: 180_000 }, async () => {
  using folder = temporaryFolder();
  const words = 'run steady-state --short --auth --cluster extraFlags=["--bcrypt-cost=13"]';
  const { exitCode, stdout } = await drill([...words.split(' '), '--output', folder.path]);
  // With enough processors, it passes.
  expect([0, 2], stdout).toContain(exitCode);
});

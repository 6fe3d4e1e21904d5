import { expect, onTestFinished, test } from 'vitest';
import { docker } from '../fixtures/docker/docker.ts';
import { keptCluster } from '../fixtures/docker/kept-cluster.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import { until } from '../fixtures/until.ts';

async function startPause() {
  const run = await keptCluster('aftermath', { mapper: false });
  onTestFinished(async () => void (await drill(['clean', run])));
  const started = startDrill(`fault inject pause --on ${run} --target m1 --for 5m`.split(' '));
  await until('a verified fault', 60_000, () => started.says('  verified:') || undefined);
  return { run, ended: started.ended };
}

test('a fault that ended early fails if a member does not recover', async () => {
  const { run, ended } = await startPause();
  await docker(['kill', `drill-${run}-m3`]);
  await docker(['kill', '--signal', 'CONT', `drill-${run}-m1`]);
  const { exitCode, stdout } = await ended;
  expect(stdout).toMatch(/no effect: .*not recovered: m3 is unhealthy/s);
  expect(exitCode).toBe(1);
}, 300_000);

test('a cluster that is removed during a fault is not accused', async () => {
  const { run, ended } = await startPause();
  await drill(['down', run]);
  const { exitCode, stdout, stderr } = await ended;
  expect(stdout + stderr).not.toContain('waiting up to');
  expect(stderr).toContain('Nothing is left to revert');
  expect(exitCode).toBe(2);
}, 300_000);

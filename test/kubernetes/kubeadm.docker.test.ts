import { afterAll, beforeAll, expect, test } from 'vitest';
import { drill, endingWithReasons, startRun } from '../fixtures/drill.ts';
import { type KubeadmCluster, startKubeadmCluster } from '../fixtures/kubeadm/cluster.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
const on = ['--on', 'prod.yaml'];
let cluster: KubeadmCluster;

beforeAll(async () => {
  cluster = await startKubeadmCluster('kubeadm');
  await perform('attach', '--hosts', cluster.names.join(), '--save', 'prod.yaml');
}, 1_800_000);

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
}, 120_000);

const options = () => ({ env: cluster.env, cwd: folder.path });

async function perform(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await drill(words, options());
  expect(exitCode, stdout + stderr).toBe(0);
  return stdout;
}

test.each(['kill', 'partition'])('%s passes, with the elections in the logs', async (name) => {
  await using run = await startRun(
    [name, '--short', ...on, '--yes', '--without-backup'],
    options(),
  );
  const { exitCode, stdout } = await run.ended;
  expect(exitCode, endingWithReasons(stdout)).toBe(0);
  const statuses = run.json().verdicts.map(({ assertion, status }) => [assertion, status]);
  expect(Object.fromEntries(statuses)).toMatchObject({
    'one-leader-per-term': 'held',
    elects: 'held',
  });
  for (const host of cluster.names) expect(run.read(`logs/${host}.log`)).toMatch(/^\{"level":/m);
});

import { expect, test } from 'vitest';
import { startRun } from '../fixtures/drill.ts';
import { scenarioFile } from '../fixtures/scenario-file.ts';

/** Runs `body` with a follower called `m`. */
async function ran(body: string) {
  const text = `import * as drill from 'etcd-drill';

const setup = { cluster: { disks: { data: 400 * 2 ** 20 } }, assertions: drill.sound() };
export default drill.scenario({ summary: 'Ends a broken member.', ...setup }, async (stage) => {
  const { cluster, load } = stage;
  const [m] = cluster.except(await cluster.leader());
  ${body}
  await drill.recover(stage);
});
`;
  await using file = await scenarioFile('ended', text);
  await using run = await startRun([file.path]);
  const { exitCode, stdout, stderr } = await run.ended;
  return { exitCode, said: stdout + stderr };
}

test.each([
  'wrongFlag',
  'slowStart',
  'crashLoop',
  'memoryLimit',
  'fileDescriptors',
  'diskReadOnly',
])('%s ends with the member that it broke', async (fault) => {
  const { exitCode, said } = await ran(
    `{ await using _ = await cluster.inject(drill.${fault}(m)); await load.run('1s'); await cluster.remove(m); await load.run('1s'); }`,
  );
  expect(exitCode, said).toBe(0);
});

test('a pause is reverted, although its member was killed meanwhile', async () => {
  const { exitCode, said } = await ran(
    `{ await using _ = await cluster.inject(drill.pause([m])); await m.kill(); } await m.start();`,
  );
  expect(said).toContain('is not paused');
  expect(exitCode, said).toBe(2);
});

test('a skewed clock is reverted while its member is paused', async () => {
  const { exitCode, said } = await ran(
    `{ await using _ = await cluster.inject(drill.clockSkew(m)); await m.pause(); } await m.resume();`,
  );
  expect(said).toContain('does not tell its time');
  expect(exitCode, said).toBe(0);
});

test('a second limit of open files is refused, and the first is reverted', async () => {
  const { exitCode, said } = await ran(
    `await using _ = await cluster.inject(drill.fileDescriptors(m, { most: 300 })); await cluster.inject(drill.fileDescriptors(m));`,
  );
  expect(said).toContain('already has a limit of open files');
  expect(exitCode, said).toBe(3);
});

test('a member is cut off from one that is stopped, too', async () => {
  const { exitCode, said } = await ran(
    `await m.stop(); const [other] = cluster.except(await cluster.leader(), m);
    { await using _ = await cluster.inject(drill.partition([other], cluster.except(other))); await m.start(); await load.run('3s'); }`,
  );
  expect(exitCode, said).toBe(0);
});

test('a fault on a removed member is refused', async () => {
  const { exitCode, said } = await ran(
    `await cluster.remove(m); await cluster.inject(drill.kill([m]));`,
  );
  expect(said).toContain('names a member that was removed');
  expect(exitCode, said).toBe(3);
});

import { expect, test } from 'vitest';
import { startRun } from '../fixtures/drill.ts';
import { scenarioFile } from '../fixtures/scenario-file.ts';

/** Runs `body` with a follower called `m`. */
async function ran(body: string, options = '') {
  const text = `import * as drill from 'etcd-drill';

const setup = { cluster: { disks: { data: 400 * 2 ** 20 } }, assertions: drill.sound(${options}) };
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

test('a member that replaces another does not inherit the faults of its links', async () => {
  const { exitCode, said } = await ran(
    `await using _reset = await cluster.inject(drill.reset([m], cluster.except(m)));
    await using _loss = await cluster.inject(drill.loss(cluster.except(m), [m], { percent: 100 }));
    await cluster.remove(m); await drill.addLearner(stage, () => load.run('100ms'));`,
  );
  expect(exitCode, said).toBe(0);
});

test('a limit of open files stays active while its member is killed and started', async () => {
  const { exitCode, said } = await ran(
    `{ await using _ = await cluster.inject(drill.fileDescriptors(m, { most: 300 })); await m.kill(); await load.run('3s'); await m.start(); await load.run('2s'); }`,
  );
  expect(exitCode, said).toBe(0);
});

test('a scenario may go on writing while a new cluster is forced', async () => {
  const { exitCode, said } = await ran(
    `const until = new AbortController();
    const writes = (async () => {
      for (let n = 0; !until.signal.aborted; n++) {
        await stage.client(m).perform({ kind: 'put', key: 'drill/app', value: String(n) });
        await load.run('20ms');
      }
    })();
    await stage.recovery('Force', stage.nowMs(), (phase) => drill.forceNewCluster(stage, m, phase));
    await load.run('1s'); until.abort(); await writes;`,
    `{ allowedLoss: 'after-restore' }`,
  );
  expect(exitCode, said).toBe(0);
});

test('waiting for a write before the state of a forced cluster is read is a mistake of the scenario', async () => {
  const { exitCode, said } = await ran(
    `await stage.beginEpoch({ kind: 'force-new-cluster' }, async () => {
      for (const each of cluster.members) await each.kill();
      await m.restart({ flags: ['--force-new-cluster'] });
      for (const other of cluster.except(m)) await cluster.expel(other);
      await drill.firstWrite(stage, m);
    });`,
  );
  expect(said).toContain('Call `firstWrite` after `beginEpoch`');
  expect(exitCode, said).toBe(3);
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

test('a member whose disk hangs is not killed, because its process could not end', async () => {
  const { exitCode, said } = await ran(
    `await using _ = await cluster.inject(drill.diskStall(m)); await cluster.inject(drill.kill([m]));`,
  );
  expect(said).toContain('heal it first');
  expect(exitCode, said).toBe(3);
});

test('a limit of open files is reverted on an expelled member', async () => {
  const { exitCode, said } = await ran(
    `{ await using _ = await cluster.inject(drill.fileDescriptors(m)); await cluster.expel(m); await load.run('2s'); }`,
  );
  expect(exitCode, said).toBe(0);
});

test('a member that comes back onto a read-only disk runs after both reverts', async () => {
  const { exitCode, said } = await ran(
    `const killed = await cluster.inject(drill.kill([m]));
    { await using _ = await cluster.inject(drill.diskReadOnly(m)); await killed.heal(); await load.run('2s'); }`,
  );
  expect(exitCode, said).toBe(0);
});

test('a second cluster can be forced from a member that the first one expelled', async () => {
  const { exitCode, said } = await ran(
    `for (const survivor of [m, cluster.except(m)[0]]) {
      await stage.recovery('Force', stage.nowMs(), (phase) => drill.forceNewCluster(stage, survivor, phase));
      await load.run('2s');
    }`,
    `{ allowedLoss: 'after-restore' }`,
  );
  expect(exitCode, said).toBe(0);
});

test('after a power cut, a member has the files that the scenario gave it', async () => {
  const text = `import * as drill from 'etcd-drill';

const cluster = { tls: true, disks: { data: 400 * 2 ** 20, cloneable: true } };
const assertions = [drill.survivesPowerCuts(), ...drill.sound()];
export default drill.scenario({ summary: 'Needs a key.', cluster, assertions }, async (stage) => {
  const [m] = stage.cluster.except(await stage.cluster.leader());
  await m.addAccess('jwt', { key: Buffer.alloc(32, 'k') });
  await m.restart({ flags: ['--auth-token=jwt,priv-key=/access/jwt/key,sign-method=HS256'] });
  await drill.recover(stage);
  await drill.cutPower(stage, 2);
});
`;
  await using file = await scenarioFile('key', text);
  await using run = await startRun([file.path]);
  const { exitCode, stdout, stderr } = await run.ended;
  expect(exitCode, stdout + stderr).toBe(0);
});

test('a snapshot counts although its receiver restarts, which resets its counter', async () => {
  const text = `import * as drill from 'etcd-drill';

const cluster = { snapshotCount: 100, catchUpEntries: 20 };
const assertions = [drill.triggered(), ...drill.sound()];
export default drill.scenario({ summary: 'Falls behind.', cluster, load: { compaction: false }, assertions }, async (stage) => {
  const behind = { at: 'recovery', do: 'fall-behind', on: 'follower 1' };
  await drill.performSequence(stage, [behind]);
  await stage.load.run('32s'); // the leader keeps its log for 30 s after a snapshot
  await drill.performSequence(stage, [behind, { at: '0ms', do: 'kill', on: 'same', for: '1s' }]);
});
`;
  await using file = await scenarioFile('behind', text);
  await using run = await startRun([file.path]);
  const { exitCode, stdout, stderr } = await run.ended;
  expect(exitCode, stdout + stderr).toBe(0);
}, 180_000);

import { resolve } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { ensurePatroni } from '../fixtures/docker/patroni-image.ts';
import { failedChecks } from '../fixtures/docker/applications.ts';
import { endingWithReasons, startRun } from '../fixtures/drill.ts';
import { passedUnlessStalled } from '../fixtures/passed-unless-stalled.ts';

const patiently = { timeout: 420_000 };
let image: string;

beforeAll(async () => {
  image = await ensurePatroni(await connectEngine({ env: process.env }));
}, 900_000);

async function runPatroni(command: string, env = {}) {
  const words = [...command.split(' '), '--app', resolve('examples/patroni/patroni.yaml')];
  await using run = await startRun(words, { env: { PATRONI_IMAGE: image, ...env } });
  const { stdout, stderr } = await run.ended;
  return { json: run.json(), said: endingWithReasons(stdout + stderr) };
}

test('Postgres takes no writes while etcd has no quorum', patiently, async () => {
  const { json, said } = await runPatroni('quorum-loss --set hold=45s');
  expect(failedChecks(json), said).toEqual(['probe-available']);
});

test('it goes on with failsafe_mode', patiently, async () => {
  const { json, said } = await runPatroni('quorum-loss --set hold=45s', { FAILSAFE_MODE: 'true' });
  expect(passedUnlessStalled(json), said).toBe(true);
});

test('a frozen Patroni leaves two primaries, and loses commits', patiently, async () => {
  const { json, said } = await runPatroni('client-frozen --set process=patroni');
  expect(failedChecks(json), said).toEqual(
    expect.arrayContaining(['probe-exclusive', 'probe-durable']),
  );
});

test(
  'a restore gets a verdict about Postgres, and no false one about etcd',
  patiently,
  async () => {
    const { json, said } = await runPatroni('snapshot-restore');
    const isOfEtcd = (name: string): boolean => !name.startsWith('probe');
    const ofEtcd = json.verdicts.filter(({ assertion }) => isOfEtcd(assertion));
    expect(passedUnlessStalled({ ...json, outcome: 'inconclusive', verdicts: ofEtcd }), said).toBe(
      true,
    );
    expect(failedChecks(json).filter(isOfEtcd), said).toEqual([]);
    expect(
      json.verdicts.find(({ assertion }) => assertion === 'probe-durable')?.counts['written'],
    ).toBeGreaterThan(20);
  },
);

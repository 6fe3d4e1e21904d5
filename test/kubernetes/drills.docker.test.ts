import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { ensureApiServer } from '../../src/docker/images/ensure-api-server.ts';
import { printSteps } from '../../src/docker/setup/print-steps.ts';
import { drill, endingWithReasons, startRun } from '../fixtures/drill.ts';
import { onEngine } from '../fixtures/docker/docker.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const own = ['objects-kept', 'api-servers-current', 'informers-current'];

// The first download may take longer than a test waits for its run to start.
beforeAll(async () => {
  const engine = await connectEngine({ env: process.env });
  await ensureApiServer({ engine, announce: printSteps(process.stderr) });
}, 600_000);

const run = async (...words: string[]) => {
  await using started = await startRun([...words, '--kubernetes', '--short']);
  const { exitCode, stdout } = await started.ended;
  const { verdicts } = started.json();
  const checks = verdicts.filter(({ assertion }) => own.includes(assertion));
  expect(await onEngine(started.name)).toEqual([]);
  return { exitCode, stdout: endingWithReasons(stdout), checks };
};

test.each([
  ['partition', '--tls'],
  ['kill'],
  ['rolling-restart'],
  ['snapshot-restore'],
  ['disaster'],
  ['member-replace'],
  ['restore-one-member'],
])('%s passes', async (...words) => {
  const { exitCode, stdout, checks } = await run(...words);
  expect(exitCode, stdout).toBe(0);
  expect(checks.map(({ assertion, status }) => [assertion, status])).toEqual(
    own.map((name) => [name, 'held']),
  );
});

test('writes of API servers to a forced cluster hide no lost revisions', async () => {
  const set = ['way=force-new-cluster', 'survivor=behind'].flatMap((each) => ['--set', each]);
  await using started = await startRun(['disaster', ...set, '--kubernetes', '--short']);
  const { stdout } = await started.ended;
  // The API server of the survivor may really have seen a write that etcd then discards, so the run may fail.
  const kept = started
    .json()
    .verdicts.filter(({ assertion }) => ['durable', 'objects-kept'].includes(assertion));
  expect(
    kept.map(({ status }) => status),
    stdout,
  ).toEqual(['held', 'held']);
});

test('names the objects that API servers show after a restore without a higher revision', async () => {
  const { exitCode, stdout, checks } = await run('snapshot-restore', '--set', 'bump=off');
  expect(exitCode, stdout).toBe(1);
  const stale = checks.filter(({ status }) => status === 'violated');
  expect(stale.map(({ assertion }) => assertion)).toEqual(own.slice(1));
  expect(stale[0]?.summary).toMatch(
    /^API servers? of m1.*: \d+ objects? shown although gone: m\d-\d+/,
  );
});

test.each([
  ['prepared', 0, ['held', 'held', 'held']],
  ['backup', 1, ['held', 'violated', 'violated']],
])(
  'what running API servers list after a plain restore of the %s file',
  async (file, code, statuses) => {
    const drillFile = join(import.meta.dirname, 'plain-restore.ts');
    const { exitCode, stdout, checks } = await run(drillFile, '--set', `file=${file}`);
    expect(
      checks.map(({ status }) => status),
      stdout,
    ).toEqual(statuses);
    expect(exitCode, stdout).toBe(code);
  },
);

test('solutions of the exercise repair the lists, and wrong fixes do not', async () => {
  using folder = temporaryFolder();
  const words = ['train', 'verify', 'deleted-objects', '--output', folder.path];
  const { exitCode, stdout, stderr } = await drill(words);
  expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
});

import { once } from 'node:events';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { type Images, type Versions, imagesOfAll } from '../../src/cli/prepare-engine.ts';
import { DrillError } from '../../src/lib/errors.ts';
import { readRuns } from '../../src/report/matrix/results.ts';
import { drill, drillHere, startDrill } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

afterEach(() => vi.unstubAllEnvs());

const unreadable = 'Cannot read nowhere.yaml: ENOENT';

test('a run that cannot start leaves the reports that were asked for', async () => {
  using output = temporaryFolder();
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  const reporters = ['terminal', 'json', 'junit', 'github'].flatMap((name) => ['--reporter', name]);
  const words = ['run', 'partition', '--set', 'hold=5s', '--on', 'nowhere.yaml', ...reporters];
  const ended = await drillHere([...words, '--output', output.path]);
  expect(ended.exitCode).toBe(3);
  expect(ended.stderr).toContain(`drill: ${unreadable}`);
  expect(ended.stdout).toMatch(
    /^::error title=partition%3A could not run::The run did not start: /,
  );
  const [junit = ''] = globSync(join(output.path, '*/junit.xml'));
  expect(readFileSync(junit, 'utf8')).toContain(
    `type="error">The run did not start: ${unreadable}`,
  );
  expect(await readRuns([output.path])).toMatchObject([
    {
      cell: 'partition hold=5s members=3 etcd=3.7.5',
      json: { outcome: 'error', exitCode: 3, reasons: [expect.stringContaining(unreadable)] },
    },
  ]);
});

test('so does the rehearsal of a damaged backup', async () => {
  using output = temporaryFolder();
  const file = join(output.path, 'backup.db');
  writeFileSync(file, 'damaged');
  const words = ['rehearse', file, '--reporter', 'junit', '--output', output.path];
  expect((await drillHere(words)).exitCode).toBe(3);
  const [junit = ''] = globSync(join(output.path, 'rehearse-*/junit.xml'));
  expect(readFileSync(junit, 'utf8')).toMatch(/type="error">The run did not start: .*backup\.db/);
});

test('in a pipeline the usual reports are written, and at a terminal none', async () => {
  using output = temporaryFolder();
  const words = ['run', 'partition', '--on', 'nowhere.yaml', '--output', output.path];
  const files = (): string[] =>
    globSync('*/*', { cwd: output.path }).map((path) => path.replace(/.*\//, ''));
  await drillHere(words);
  expect(files()).toEqual([]);
  vi.stubEnv('CI', 'true');
  await drillHere(words);
  expect(files().toSorted()).toEqual(['journal.jsonl', 'junit.xml', 'report.html', 'run.json']);
});

test('a version that cannot be had does not keep the other runs of a matrix from starting', async () => {
  const runs = ['9.9.9', '3.6.16'].map((version) => ({ etcd: [version] as const, later: [] }));
  const getImages = async ({ etcd: [version = ''] }: Versions): Promise<Images> => {
    if (version === '9.9.9') throw new DrillError('there is no etcd 9.9.9');
    return { images: [{ reference: '', version, source: '' }], laterImages: [] };
  };
  const missing: number[] = [];
  const images = await imagesOfAll(runs, getImages, (index) => missing.push(index));
  expect(missing).toEqual([0]);
  expect(images).toMatchObject([{ images: [{ version: '3.6.16' }] }]);
  await expect(imagesOfAll(runs, getImages)).rejects.toThrow('there is no etcd 9.9.9');
});

test.for([
  ['a signal', "process.kill(process.pid, 'SIGTERM')", 130, []],
  ['a stray error', "setTimeout(() => { throw new Error('stray'); })", 3, ['stray']],
] as const)('%s before the start leaves reports', async ([, act, exitCode, reasons]) => {
  using folder = temporaryFolder();
  const waits = 'await new Promise((resolve) => setTimeout(resolve, 60_000));';
  written(folder.path, `${act};\n${waits}`, 'slow.mts');
  const ended = await drill(['run', 'slow.mts', '--reporter', 'json'], { cwd: folder.path });
  expect(ended.exitCode).toBe(exitCode);
  expect(await readRuns([folder.path])).toMatchObject([{ json: { exitCode, reasons } }]);
});

test('a scenario that ends the process does not pass', async () => {
  using folder = temporaryFolder();
  written(folder.path, 'process.exit(0);', 'exits.mts');
  expect(await drill(['run', 'exits.mts'], { cwd: folder.path })).toMatchObject({
    exitCode: 3,
    stderr: 'drill: A scenario or the configuration ended the process.',
  });
});

test('a shard without Docker reports its own cells, which a later run can replace', async () => {
  using output = temporaryFolder();
  const sizes = ['--members', '3', '--members', '5', '--shard', '2/2', '--reporter', 'json'];
  vi.stubEnv('DOCKER_HOST', 'unix:///nowhere.sock');
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  const { stdout } = await drillHere([
    'run',
    'partition',
    ...sizes,
    '--reporter',
    'github',
    '--output',
    output.path,
  ]);
  expect(stdout).toContain('::error title=');
  expect(await readRuns([output.path])).toMatchObject([
    { cell: 'partition members=5 etcd=3.7.5', json: { outcome: 'error', seed: 1 } },
  ]);
});

test('so does a shard that is cancelled while it waits for Docker', async () => {
  using output = temporaryFolder();
  const socket = join(output.path, 'docker.sock');
  await using engine = createServer((connection) => connection.resume());
  await once(engine.listen(socket), 'listening');
  await using shard = startDrill(
    ['run', 'partition', 'kill', '--shard', '1/1', '--reporter', 'json', '--output', output.path],
    { env: { DOCKER_HOST: `unix://${socket}` } },
  );
  await once(engine, 'connection');
  shard.signal('SIGTERM');
  expect((await shard.ended).exitCode).toBe(130);
  expect((await readRuns([output.path])).map(({ cell }) => cell).toSorted()).toEqual([
    'kill members=3 etcd=3.7.5',
    'partition members=3 etcd=3.7.5',
  ]);
});

test('so does a comparison without Docker', async () => {
  using output = temporaryFolder();
  vi.stubEnv('DOCKER_HOST', 'unix:///nowhere.sock');
  const sides = ['--baseline', '3.6.16', '--candidate', '3.7.5'];
  await drillHere(['compare', 'kill', ...sides, '--reporter', 'json', '--output', output.path]);
  expect(await readRuns([output.path])).toMatchObject([
    { cell: expect.stringMatching(/^kill .*members=3 etcd=3\.6\.16$/) },
  ]);
});

test('a run that cannot start has the seed of the configuration, like the one that repeats it', async () => {
  using folder = temporaryFolder();
  written(folder.path, 'export default { seed: 42 };', 'drill.config.mts');
  const env = { DOCKER_HOST: 'unix:///nowhere.sock' };
  await drill(['run', 'kill', '--reporter', 'json'], { cwd: folder.path, env });
  expect(await readRuns([folder.path])).toMatchObject([{ json: { seed: 42 } }]);
});

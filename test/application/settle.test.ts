import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { composeConfig, composeOverride } from '../../src/application/compose-override.ts';
import { readApplication } from '../../src/application/read-application.ts';
import { commandLine, wordsFor } from '../../src/cli/command-line.ts';
import { readFlags } from '../../src/cli/flags.ts';
import { runFlags } from '../../src/cli/run-flags.ts';
import { settleRun } from '../../src/cli/settle-run.ts';
import { assertionsOf } from '../../src/run/judge.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());

written(folder.path, '', 'compose.yaml');
const patroni = written(
  folder.path,
  `compose: compose.yaml
probes:
  writable: { in: [pg1, pg2], run: write, maxGap: 5s, backWithin: 45s, readBack: read }
  primary: { in: [pg1, pg2], http: 'http://localhost:8008/primary', atMostOne: true }`,
  'patroni.yaml',
);
const flagsOf = (...words: string[]) =>
  readFlags('run', runFlags, [...words, '--output', folder.path]);
const cellsOf = async (...words: string[]) => (await settleRun(flagsOf(...words), {})).cells;

test('anchors may stand below `x-` keys, and a method may be in lower case', () => {
  const text = (method: string) =>
    `x-probe: &probe { http: 'http://localhost/a', method: ${method} }\nprobes: { x-ray: *probe }`;
  const read = (method: string) => readApplication(written(folder.path, text(method), 'x.yaml'));
  expect(read('post').probes).toEqual(read('POST').probes);
  expect(read('post').probes).toMatchObject([{ name: 'x-ray' }]);
  expect(() => read('send')).toThrow('application.probes.x-ray.method is "send"');
});

test('each expectation of an application becomes a check', async () => {
  const [only] = await cellsOf('kill', '--app', patroni, '--probe', 'true', '--probe-gap', '1s');
  expect(only?.id).toMatch(/^kill app=patroni members=3/);
  expect(only && assertionsOf(only.cell).slice(0, 6)).toMatchObject([
    { name: 'probe-available', options: { probe: 'writable', maxGap: 5000 } },
    { name: 'probe-durable', options: { probe: 'writable' } },
    { name: 'probe-exclusive', options: { probe: 'primary' } },
    { name: 'probe-available', options: { probe: 'probe', maxGap: 1000 } },
    { name: 'probes-back', options: { within: { writable: 45_000, primary: 30_000 } } },
    { name: 'services-running' },
  ]);
});

test('the command that reproduces a run has only the names of probes', () => {
  const flags = flagsOf('kill', '--probe', 'http://me:secret@db/', '--probe', 'psql secret');
  expect(commandLine('run', runFlags, flags, 'drill')).toBe(
    "drill run kill --probe '<probe-1>' --probe '<probe-2>'",
  );
  expect(wordsFor(runFlags, flags)).toContain('psql secret');
});

test.each([
  [['kill', '--probe', '<probe>'], 'Replace `<probe>` with its URL or command.'],
  [['kill', '--probe', 'http://'], 'Cannot use `--probe`: it has no valid URL.'],
  [['kill', '--probe-gap', '1s'], '`--probe-gap` limits the outages of `--probe`.'],
  [['kill', '--app', patroni, '--on', 'a.yaml'], 'only beside a cluster of its own'],
  [['kill', '--app', 'missing.yaml'], 'Cannot read missing.yaml'],
  [['client-frozen', 'kill'], 'client-frozen breaks a client of etcd, which drill must start.'],
  [['client-*'], 'client-cut-off breaks a client of etcd'],
])('refuses %j', async (words, message) => {
  await expect(cellsOf(...words)).rejects.toThrow(message);
});

test('a pattern has the drills for clients only with an application', async () => {
  const drills = async (...words: string[]) =>
    (await cellsOf('c[lo]*', ...words)).map(({ cell }) => cell.drill);
  expect(await drills()).toEqual(['corruption']);
  expect(await drills('--app', patroni)).toEqual(['client-cut-off', 'client-frozen', 'corruption']);
});

test.each([
  [
    '{ run: a, maxgap: 1s }',
    '2:16: application.probes.a has no field `maxgap`, did you mean `maxGap`.',
  ],
  ['{ run: a, maxGap: 3 }', 'application.probes.a.maxGap is 3: expected a duration such as 3s.'],
  ['{ every: 1s }', '2:6: application.probes.a: it has neither `http` nor `run`.'],
  ['{ run: a, http: b }', 'it has both `http` and `run`.'],
  ...[
    '[python3, check.py]',
    '[sh, ./check.sh]',
    '[pg_isready, -h, db]',
    '[test, ready]',
    '[cat, /no/such/file]',
    '[CMD, pg_isready]',
    "[wget, 'http://db/']",
  ].map((list) => [`{ run: ${list} }`, 'looks like the words of one command']),
  [
    '{ run: [python3, check.py], in: db }',
    'each entry of `run` is a command of its own, but this list looks like the words of one command. Write one command as a text, `run: python3 check.py`, or several in full, `run: [./check.sh a, ./check.sh b]`.',
  ],
  ["{ http: 'http://a/$DRILL_VALUE' }", 'Write `${DRILL_VALUE}`'],
  ["{ http: 'http://a/', readBack: 'http://a/?v=$DRILL_VALUE' }", 'Write `${DRILL_VALUE}`'],
  ['{ run: a, in: db }', '`in` names services, but there is no `compose`.'],
  ['{ run: a, atMostOne: true }', '`atMostOne` needs several places.'],
  ['{ run: a, every: 1ms }', 'must be at least 20ms'],
  ['{ run: a, method: PUT }', '`method` has no effect beside `run`.'],
  ['{ run: a, shows: { key: drill/a, within: 1s } }', 'belong to the load of drill'],
  ["{ http: 'http://a/${NOT_SET_ANYWHERE}' }", 'needs the environment variable NOT_SET_ANYWHERE'],
])('names the mistake in %s', (probe, message) => {
  const path = written(folder.path, `probes:\n  a: ${probe}\n`, 'app.yaml');
  expect(() => readApplication(path)).toThrow(message);
});

test.each([
  '{ run: [python3] }',
  '{ run: [python3 a.py, python3 b.py] }',
  '{ run: [./a.sh, ./b.sh] }',
  '{ run: [check-a, check-b] }',
  "{ run: ['true', 'false'] }",
  "{ run: ['true', 'PGHOST=b pg_isready'] }",
  "{ run: 'echo $DRILL_VALUE' }",
  "{ http: 'http://a/${DRILL_VALUE}?$filter=new' }",
])('accepts %s', (probe) => {
  const path = written(folder.path, `probes:\n  a: ${probe}\n`, 'app.yaml');
  expect(readApplication(path).probes).toHaveLength(1);
});

test('reads a file that was saved on Windows, with paths relative to it', () => {
  written(folder.path, '', 'my stack.yaml');
  const text = '\uFEFFcompose: my stack.yaml\r\nprobes:\r\n  a: { run: x }\r\n';
  expect(readApplication(written(folder.path, text, 'windows.yaml'))).toMatchObject({
    compose: join(folder.path, 'my stack.yaml'),
    probes: [{ folder: folder.path, requests: ['x'] }],
  });
});

test('a scenario has its own application, which `--app` replaces', async () => {
  const source = `import { scenario } from 'etcd-drill';
export default scenario({ summary: 'Own.', application: { probes: { own: { run: 'true' } } }, assertions: [] }, async () => {});`;
  const path = written(folder.path, source, 'own.ts');
  const probes = async (...words: string[]) =>
    (await cellsOf(path, ...words))[0]?.cell.application?.probes;
  expect(await probes()).toMatchObject([{ name: 'own', folder: dirname(path) }]);
  expect(await probes('--app', patroni)).toMatchObject([{ name: 'writable' }, { name: 'primary' }]);
});

test('a parameter that is set twice gives a run for each value', async () => {
  const sets = ['hold=1s', 'target=follower', 'hold=2s', 'hold=2000ms', 'target=leader'];
  const cells = await cellsOf('pause', ...sets.flatMap((set) => ['--set', set]));
  expect(cells.map(({ id }) => id.replace(/ members.*/, ''))).toEqual([
    'pause target=follower hold=1s',
    'pause hold=1s',
    'pause target=follower hold=2s',
    'pause hold=2s',
  ]);
});

test('the services keep their networks, and use no volume of the stack that a developer runs', () => {
  const config = composeConfig.parse({
    services: {
      db: { image: 'db', networks: { back: null } },
      agent: { network_mode: 'service:db' },
    },
    networks: { back: null },
    volumes: { data: { name: 'dev-data' }, seed: { external: true } },
  });
  const identity = { run: 'r1', drill: 'kill' };
  const labels = { 'io.etcd-drill.run': 'r1' };
  const override = composeOverride(config, {
    identity,
    file: 'a',
    variables: [],
    access: undefined,
  });
  expect(override).toMatchObject({
    services: {
      db: { labels, networks: { back: {}, 'drill-cluster': {} } },
      agent: { labels, image: expect.stringMatching(/^etcd-drill\/application:/) },
    },
    networks: { back: { labels }, 'drill-cluster': { external: true, name: 'drill-r1-net' } },
    volumes: { data: { labels, name: 'drill-r1-data-app' } },
  });
  expect(override).not.toHaveProperty('volumes.seed');
  expect(override).not.toHaveProperty('services.agent.networks');
});

import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readFolders } from '../../src/matrix/read-folders.ts';
import { codeOfDay } from '../../src/gameday/judge-day.ts';
import { planSchema } from '../../src/gameday/plan.ts';
import { type GameDayOptions, runGameDay } from '../../src/gameday/run-game-day.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const run = (fields: object, output: string, options: Partial<GameDayOptions> = {}) =>
  runGameDay(
    planSchema.parse({
      name: 'own',
      hypothesis: [{ check: 'writes' }],
      stages: [{ pause: 'Look' }],
      ...fields,
    }),
    {
      output,
      port: 0,
      notices: [],
      interrupt: new AbortController().signal,
      print: () => undefined,
      ...options,
    },
  );

/** These stand in for drill with an engine that stops. */
const afterUp = `
if (process.argv[2] === 'up') process.send({ result: { cluster: 'up-1' } });
else { console.error('Docker does not answer.'); process.exitCode = 3; }
`;
const duringUp = `console.error('The cluster up-1 is left.'); process.exitCode = 4;`;

test.for([afterUp, duringUp])(
  'a cluster of the day that is left is exit code 4, also in a merge (%#)',
  async (program) => {
    using folder = temporaryFolder();
    const [, own = ''] = process.argv;
    onTestFinished(() => void (process.argv[1] = own));
    process.argv[1] = join(folder.path, 'drill.cjs');
    writeFileSync(process.argv[1], program);
    const day = await run({ cluster: {} }, folder.path);
    expect(codeOfDay(day)).toBe(4);
    const saved = join(
      folder.path,
      readdirSync(folder.path).find((name) => name.startsWith('gameday-'))!,
    );
    expect(readFileSync(join(saved, 'report.html'), 'utf8')).toContain('The cluster up-1 is left');
    const { inputs } = await readFolders([saved], join(folder.path, 'merged'));
    expect(inputs.findings).toMatchObject([{ exitCode: 4 }]);
  },
);

test('a day that is killed before its cluster is removed says how to remove it', async () => {
  using folder = temporaryFolder();
  const [, own = ''] = process.argv;
  onTestFinished(() => void (process.argv[1] = own));
  process.argv[1] = join(folder.path, 'drill.cjs');
  const copy = `cp ${folder.path}/gameday-*/follow-ups.md ${folder.path}/meanwhile.md`;
  writeFileSync(
    process.argv[1],
    `if (process.argv[2] === 'down') require('node:child_process').execSync('${copy}'); else {${afterUp}}`,
  );
  await run({ cluster: {} }, folder.path);
  expect(readFileSync(join(folder.path, 'meanwhile.md'), 'utf8')).toContain('down up-1');
  const saved = readdirSync(folder.path).find((name) => name.startsWith('gameday-'))!;
  expect(readFileSync(join(folder.path, saved, 'follow-ups.md'), 'utf8')).not.toContain('up-1');
});

test('a day that is stopped while its cluster starts says who stopped it', async () => {
  using folder = temporaryFolder();
  const [, own = ''] = process.argv;
  onTestFinished(() => void (process.argv[1] = own));
  process.argv[1] = join(folder.path, 'drill.cjs');
  // Stands in for a `drill up` during which somebody clicks Stop.
  writeFileSync(
    process.argv[1],
    `const { globSync, readFileSync } = require('node:fs');
    const { url } = JSON.parse(readFileSync(globSync(__dirname + '/*/live.json')[0]));
    console.error('Starting m1');
    fetch(url, { method: 'POST', body: '{"do":"stop","by":"Ada"}' }).then(() => process.exit(130));`,
  );
  const day = await run({ cluster: {} }, folder.path);
  expect(day).toMatchObject({ state: 'not-started', reason: 'Stopped by Ada' });
});

test('days of one name that begin together have a report each, with who was not told of the end', async () => {
  using folder = temporaryFolder();
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const clusters = ['a.yaml', 'b.yaml'];
  const days = clusters.map((name) => {
    const notify = [
      { webhook: '${DRILL_TEST_NOT_SET}', on: [name === 'a.yaml' ? 'end' : 'failure'] },
    ];
    return run({ cluster: join(folder.path, name), notify }, folder.path);
  });
  await Promise.all(days);
  const { inputs } = await readFolders([folder.path], join(folder.path, 'merged'));
  expect(inputs.findings).toHaveLength(2);
  for (const name of readdirSync(folder.path))
    expect(readFileSync(join(folder.path, name, 'report.html'), 'utf8')).toContain(
      'A receiver was not told',
    );
});

test('a day whose port is taken has a result, and a later signal does not stop it again', async () => {
  using folder = temporaryFolder();
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const serving = new AbortController();
  const lines: string[] = [];
  const options = { port, interrupt: serving.signal, print: (line: string) => lines.push(line) };
  const day = await run({ cluster: join(folder.path, 'a.yaml') }, folder.path, options);
  expect(day).toMatchObject({
    state: 'not-started',
    reason: expect.stringContaining('Cannot listen'),
  });
  serving.abort();
  expect(lines.join('')).not.toContain('reverting faults');
});

test.for([
  ['SIGINT', 'Ctrl-C'],
  ['SIGTERM', 'Interrupted by SIGTERM'],
])('a day that gets %s says: %s', async ([signal, reason]) => {
  using folder = temporaryFolder();
  const interrupt = new AbortController();
  const lines: string[] = [];
  const options = { interrupt: interrupt.signal, print: (line: string) => lines.push(line) };
  const day = run({ cluster: join(folder.path, 'a.yaml') }, folder.path, options);
  interrupt.abort(new Error(`interrupted by ${signal}`));
  await day;
  expect(lines).toContain(`${reason}: reverting faults …`);
});

test('only its user can open the folder of a day on an external cluster', async () => {
  using folder = temporaryFolder();
  await run({ cluster: join(folder.path, 'a.yaml') }, folder.path);
  const [name = ''] = readdirSync(folder.path);
  expect(statSync(join(folder.path, name)).mode & 0o777).toBe(0o700);
});

test.for([
  [{ rehearse: 'backups' }, 'none.sock does not answer'],
  [{ exercise: 'lost-quorum' }, 'none.sock does not answer'],
  [{ pause: 'Look' }, 'missing.yaml'],
] as const)('without an engine, an external day with %j ends at "%s"', async ([stage, reason]) => {
  using folder = temporaryFolder();
  vi.stubEnv('DOCKER_HOST', `unix://${folder.path}/none.sock`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const cluster = join(folder.path, 'missing.yaml');
  const day = await run({ cluster, backup: false, stages: [stage] }, folder.path);
  expect(day.state).toBe('not-started');
  expect(day.reason).toContain(reason);
});

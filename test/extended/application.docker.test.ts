import { afterAll, expect, test } from 'vitest';
import { quoted } from '../../src/lib/advice.ts';
import { docker, faultRules, onEngine } from '../fixtures/docker/docker.ts';
import {
  failedChecks,
  prepareServices,
  runWithHolders,
  runWithWatchers,
} from '../fixtures/docker/applications.ts';
import { drill, endingWithReasons, type Run, startRun } from '../fixtures/drill.ts';
import { passedUnlessStalled } from '../fixtures/passed-unless-stalled.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());

async function expectPass(run: Run): Promise<void> {
  const { stdout, stderr } = await run.ended;
  expect(passedUnlessStalled(run.json()), endingWithReasons(stdout + stderr)).toBe(true);
  expect(await onEngine(run.name)).toEqual([]);
}

test('every fault on a client is verified and reverted', async () => {
  const source = `
    import * as drill from 'etcd-drill';
    export default drill.scenario({ summary: 'All.', load: { ratePerSecond: 50 }, assertions: [] }, async ({ cluster, application, load }) => {
      const [one, two] = application.clients;
      const faults = [
        drill.clientReset(one),
        drill.clientDelay(one, cluster.members, { delay: '50ms' }),
        drill.clientCut(one, [two]),
        drill.clientCut(one, cluster.members),
        drill.clientFreeze(one),
        drill.clientFreeze(two, { process: 'perl' }),
      ];
      for (const fault of faults) {
        await using _ = await cluster.inject(fault);
        await load.run('1500ms');
      }
    });`;
  await using run = await runWithWatchers(written(folder.path, source, 'all.ts'), '--members', '1');
  await expectPass(run);
  expect(run.events().filter(({ type }) => type === 'fault.healed')).toHaveLength(6);
  const warnings = run.events().flatMap((event) => (event.type === 'warning' ? event.message : []));
  expect(warnings.filter((message) => /reverted|lease/.test(message))).toEqual([]);
});

test.each([
  ['client-cut-off', []],
  ['client-frozen', ['--set', 'process=perl']],
])('%s finds two holders if a client waits for etcd to tell it', async (name, more) => {
  const words = [name, '--set', 'hold=8s', '--members', '1', ...more];
  await using run = await runWithHolders('careless', ...words);
  const { stdout } = await run.ended;
  expect(failedChecks(run.json()), endingWithReasons(stdout)).toEqual(['probe-exclusive']);
});

const containerOf = (run: string, service: string): Promise<string> =>
  docker([
    'ps',
    '--quiet',
    `--filter=label=io.etcd-drill.run=${run}`,
    `--filter=label=com.docker.compose.service=${service}`,
  ]);

const isActive = {
  'client-cut-off': async (run: string) => (await faultRules(`drill-${run}-m1-net`)).length > 0,
  'client-frozen': async (run: string) =>
    / T/.test(await docker(['top', await containerOf(run, 'one'), '-o', 'pid,stat'])),
};

test.each(Object.entries(isActive))('%s is reverted after kill -9', async (name, isThere) => {
  await using run = await runWithWatchers(name, '--set', 'client=one', '--members', '1');
  try {
    await run.event('fault.proved', 120_000);
    expect(await isThere(run.name)).toBe(true);
    run.signal('SIGKILL');
    await until('the revert', 20_000, async () => !(await isThere(run.name)) || undefined);
  } finally {
    await run[Symbol.asyncDispose]();
    await drill(['clean', run.name]);
  }
  expect(await onEngine(run.name)).toEqual([]);
});

test('the writes of an application cause no verdict about a forced new cluster', async () => {
  await using run = await runWithWatchers('disaster', '--short');
  const { stdout } = await run.ended;
  const open = run.json().verdicts.filter(({ status }) => status === 'violated');
  expect(
    open.filter(({ assertion }) => assertion !== 'probe-current'),
    stdout,
  ).toEqual([]);
  expect(run.json().reasons).toEqual([]);
});

test('replicas of any user get the certificates, and no record has the command of a probe', async () => {
  const image = await prepareServices();
  const service = { image, command: ['sleep', '600'], user: '1234', deploy: { replicas: 2 } };
  written(folder.path, JSON.stringify({ services: { web: service } }), 'my stack.yaml');
  const run = 'grep -q PRIVATE "$DRILL_KEY" && echo $DRILL_ENDPOINTS | grep -q ^https # hunter2';
  const application = { compose: 'my stack.yaml', probes: { certified: { in: 'web', run } } };
  const file = written(folder.path, JSON.stringify(application), 'app.yaml');
  const words = ['steady-state', '--short', '--members', '1', '--tls'];
  await using started = await startRun([...words, '--app', file, '--probe', 'true hunter2']);
  await expectPass(started);
  expect(started.read('journal.jsonl')).toContain('"place":"web-2"');
  for (const name of ['journal.jsonl', 'run.json', 'report.html'])
    expect(started.read(name)).not.toContain('hunter2');
});

test('services log in with `--auth`, and one that stays down fails the run', async () => {
  const image = await prepareServices();
  const login = `
    use IO::Socket::INET;
    my $body = qq({"name":"$ENV{DRILL_USER}","password":"$ENV{DRILL_PASSWORD}"});
    my $etcd = IO::Socket::INET->new($ENV{DRILL_HOSTS}) or exit 1;
    print $etcd "POST /v3/auth/authenticate HTTP/1.0\\r\\nContent-Length: " . length($body) . "\\r\\n\\r\\n$body";
    exit(join('', <$etcd>) !~ /"token"/);`;
  const quitter = {
    image,
    command: ['sh', '-c', 'until rm /tmp/quit 2>&-; do sleep 0.1; done; exit 7'],
  };
  const services = {
    job: { image, command: ['true'] },
    web: {
      image,
      command: ['sleep', '600'],
      depends_on: { job: { condition: 'service_completed_successfully' } },
    },
    // A job that is done before the drill begins.
    setup: { image, command: ['sh', '-c', 'until [ -e /tmp/asked ]; do sleep 0.1; done'] },
    once: quitter,
    again: { ...quitter, restart: 'always' },
  };
  written(folder.path, JSON.stringify({ services }), 'login-stack.yaml');
  const probes = {
    login: { in: 'web', run: `perl -e ${quoted(login)}`, every: '1s' },
    asked: { in: ['setup', 'web'], run: 'touch /tmp/asked' },
  };
  const source = `
    import { scenario } from 'etcd-drill';
    const application = ${JSON.stringify({ compose: 'login-stack.yaml', probes })};
    export default scenario({ summary: 'Quit.', application, assertions: [] }, async (stage) => {
      for (const client of stage.application.clients.filter(({ name }) => name !== 'setup')) {
        await using shell = await client.openShell('own');
        await shell.run('(sleep 1; touch /tmp/quit) >/dev/null 2>&1 &');
      }
      await stage.load.run('5s');
    });`;
  const file = written(folder.path, source, 'quit.ts');
  await using run = await startRun([file, '--members', '1', '--auth']);
  const { stdout } = await run.ended;
  expect(failedChecks(run.json()), endingWithReasons(stdout)).toEqual(['services-running']);
  expect(run.json().headline).toMatch(/^once exited with 7 and stayed down\. .*again restarted\./);
  expect(await onEngine(run.name)).toEqual([]);
});

test('no service starts on an external volume', async () => {
  const web = {
    image: await prepareServices(),
    command: ['sleep', '600'],
    volumes: ['data:/data'],
  };
  const volumes = { data: { external: true, name: 'drill-test-real-data' } };
  written(folder.path, JSON.stringify({ services: { web }, volumes }), 'real-stack.yaml');
  const application = { compose: 'real-stack.yaml', probes: { up: { in: 'web', run: 'true' } } };
  const file = written(folder.path, JSON.stringify(application), 'real.yaml');
  await using run = await startRun(['steady-state', '--short', '--members', '1', '--app', file]);
  const { exitCode, stdout, stderr } = await run.ended;
  expect(stdout + stderr).toContain('[drill-test-real-data]');
  expect(exitCode).toBe(3);
  expect(await onEngine(run.name)).toEqual([]);
});

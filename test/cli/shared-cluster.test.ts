import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ignoredSettings } from '../../src/run/external-drills.ts';
import { createAuthority } from '../../src/cluster/started/authority.ts';
import {
  AlarmResponseSchema,
  AlarmType,
  MemberListResponseSchema,
  RangeResponseSchema,
  StatusResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import flapping from '../../src/scenarios/flapping.ts';
import { drill, drillHere } from '../fixtures/drill.ts';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';
import { scenarioFile } from '../fixtures/scenario-file.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const header = { memberId: 1n, clusterId: 7n, revision: 9n };
const day =
  'name: Day\nhypothesis: [{ check: writes }]\nstages: [{ fault: stop, for: 5s, expect: Nothing }]\n';

/** One member, by default with a quota of 10,000 bytes. It refuses every write, such as that of the lock. */
async function startMember({
  dbSize = 100n,
  isFull = false,
  others = [] as object[],
  name = 'm1',
  sizes = {},
  lacksRoot = false,
} = {}) {
  const etcd = await startFakeEtcd((method) => {
    const status = { header, version: '3.7.3', leader: 1n, dbSize, dbSizeQuota: 10_000n };
    const own = { ID: 1n, name, peerURLs: ['http://127.0.0.1:1'], clientURLs: [url] };
    const alarms = isFull ? [{ memberID: 1n, alarm: AlarmType.NOSPACE }] : [];
    const answers = {
      Status: answer(StatusResponseSchema, { ...status, dbSizeInUse: dbSize, ...sizes }),
      MemberList: answer(MemberListResponseSchema, { header, members: [own, ...others] }),
      Alarm: answer(AlarmResponseSchema, { header, alarms }),
      Range: answer(RangeResponseSchema, { header }),
      ...(lacksRoot && {
        Authenticate: { code: 3, details: 'etcdserver: authentication failed' },
        HashKV: { code: 7, details: 'etcdserver: permission denied' },
      }),
    };
    return answers[method as keyof typeof answers] ?? { code: 12, details: `no ${method}` };
  });
  const url: string = `http://${etcd.address}`;
  return etcd;
}

async function serve(listener: RequestListener) {
  const server = createHttpServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return Object.assign(server, { host: `127.0.0.1:${(server.address() as AddressInfo).port}` });
}

test.for([
  ['the NOSPACE alarm', { isFull: true, dbSize: 10_000n }, /NOSPACE[^]*defrag[^]*alarm disarm/],
  ['an almost full database', { dbSize: 9980n }, /uses (99|100)% of its quota/],
  [
    'a large file that is mostly free',
    { dbSize: 92_000_000n, sizes: { dbSizeQuota: 100_000_000n, dbSizeInUse: 1n } },
    /uses 92% of its quota/,
  ],
] as const)('%s keeps a drill from writing, and the message leads out', async ([, state, why]) => {
  await using etcd = await startMember(state);
  using folder = temporaryFolder();
  const file = written(folder.path, `members: [{ endpoint: '${etcd.address}' }]`, 'a.yaml');
  const ended = await drillHere(['run', 'steady-state', '--on', file, '--output', folder.path]);
  expect(ended.exitCode).toBe(3);
  expect(ended.stderr.slice(ended.stderr.lastIndexOf('drill: '))).toMatch(why);
});

test('a scenario without the field `external` is told to add it', async () => {
  await using etcd = await startMember();
  await using own = await scenarioFile('little-load');
  const file = written(own.folder, `members: [{ endpoint: '${etcd.address}' }]`, 'a.yaml');
  const { exitCode, stderr } = await drill(['run', own.path, '--on', file, '--output', own.folder]);
  expect(exitCode).toBe(3);
  expect(stderr).toContain(
    'little-load.ts does not say that it runs on an external cluster. List the faults that it injects in its field `external`, such as `external: [partition]`, or `external: []` for none.',
  );
});

test('the NOSPACE alarm keeps a fault from being injected, and the message leads out', async () => {
  await using etcd = await startMember({ isFull: true, dbSize: 10_000n });
  // What an engine says about itself, the container of the member, and a probe in it.
  const about = {
    Name: '/etcd',
    ServerVersion: '28.0.0',
    Architecture: 'x86_64',
    KernelVersion: '6',
    NCPU: 1,
    MemTotal: 1,
    Id: 'c1',
    Path: 'etcd',
    Args: [],
    StatusCode: 0,
    HostConfig: {},
    State: { Running: true },
    Mounts: [],
    Config: { Labels: {}, Env: [], WorkingDir: '' },
  };
  await using engine = await serve(({ url = '', method }, response) => {
    response.statusCode = url.includes('/start') || method === 'DELETE' ? 204 : 200;
    response.end(JSON.stringify(url.includes('/images/json') ? [about] : about));
  });
  vi.stubEnv('DOCKER_HOST', `tcp://${engine.host}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  using folder = temporaryFolder();
  const text = `members: [{ endpoint: '${etcd.address}', container: etcd }]`;
  const file = written(folder.path, text, 'a.yaml');
  const { exitCode, stderr } = await drillHere(['fault', 'inject', 'stop', '--on', file, '--yes']);
  expect(exitCode).toBe(3);
  expect(stderr.slice(stderr.lastIndexOf('drill: '))).toMatch(/NOSPACE[^]*defrag[^]*alarm disarm/);
});

test('terminal codes in the name of a member are text in `upgrade check`', async () => {
  await using etcd = await startMember({ name: 'm\x1b[2J', dbSize: 9980n });
  const { stdout, stderr } = await drillHere([
    'upgrade',
    'check',
    '--to',
    '3.7.4',
    '--endpoints',
    etcd.address,
  ]);
  expect(stdout).toContain('m␛[2J');
  expect(stdout + stderr).not.toContain('\x1b');
});

test('`gameday check` tries the webhooks of a plan that starts its own cluster', async () => {
  const asked: unknown[] = [];
  await using receiver = await serve(({ url }, response) => {
    asked.push(url);
    response.writeHead(404).end();
  });
  const { host } = receiver;
  using folder = temporaryFolder();
  const text = `${day}cluster: { members: 3 }\nnotify: [{ webhook: 'http://${host}/hook' }]`;
  const { stdout } = await drillHere(['gameday', 'check', written(folder.path, text, 'day.yaml')]);
  expect(asked).toEqual(['/hook']);
  expect(stdout).toContain(`✗ Notification to ${host}\n    ${host} answers 404`);
});

test('a member that never started is a warning', async () => {
  await using etcd = await startMember({ others: [{ ID: 2n, peerURLs: ['http://127.0.0.1:2'] }] });
  const { exitCode, stdout, stderr } = await drillHere(['attach', etcd.address]);
  expect(exitCode).toBe(0);
  expect(stderr).toMatch(/^drill: Warning: .*http:\/\/127\.0\.0\.1:2/);
  expect(stdout).not.toContain('No drill runs');
});

test('endpoints alone are saved, also in a new folder, and lead to a drill that works there', async () => {
  await using etcd = await startMember();
  using folder = temporaryFolder();
  const file = join(folder.path, 'our clusters/a.yaml');
  const { stdout } = await drillHere(['attach', '--endpoints', etcd.address, '--save', file]);
  expect(stdout).toContain(`drill run steady-state --on '${file}'`);
  expect(readFileSync(file, 'utf8')).toContain(etcd.address);
});

test('a game day without a backup names the field of the plan, not a flag', async () => {
  await using etcd = await startMember();
  using folder = temporaryFolder();
  written(folder.path, `members: [{ endpoint: '${etcd.address}' }]`, 'a.yaml');
  const plan = written(folder.path, `${day}cluster: a.yaml`, 'day.yaml');
  const { stdout } = await drillHere(['gameday', 'check', plan]);
  expect(stdout).toContain('or set `backup: false` in the plan');
});

test.for([true, false])('a backup stage for a user who lacks root (%j)', async (lacksRoot) => {
  await using etcd = await startMember({ lacksRoot });
  using folder = temporaryFolder();
  written(folder.path, `members: [{ endpoint: '${etcd.address}' }]`, 'a.yaml');
  const text =
    'name: Day\nhypothesis: [{ check: writes }]\nstages: [{ backup: b }]\ncluster: a.yaml';
  const { stdout } = await drillHere(['gameday', 'check', written(folder.path, text, 'day.yaml')]);
  expect(stdout).toContain(
    lacksRoot ? '✗ Take a backup\n    Log in as a user with the role root' : '✓ Take a backup',
  );
});

test.for(['attach', 'upgrade check --to 3.7.4', 'gameday check'])(
  '`%s` warns of a certificate that expires in two days',
  async (words) => {
    await using etcd = await startMember();
    const { ca, issue } = await createAuthority('etcd-ca');
    const [notBefore, notAfter] = [new Date(0), new Date(Date.now() + 2.5 * 86_400_000)];
    const validity = { notBefore, notAfter };
    const own = await issue({ commonName: 'm1', hosts: ['127.0.0.1'], validity });
    await using secured = createServer({ ...own, ALPNProtocols: ['h2'] }, (socket) => {
      const inner = connect(Number(etcd.address.split(':')[1]), '127.0.0.1');
      pipeline(socket, inner, socket, () => undefined);
    });
    await once(secured.listen(0, '127.0.0.1'), 'listening');
    using folder = temporaryFolder();
    const endpoint = `127.0.0.1:${(secured.address() as AddressInfo).port}`;
    const access = ['--endpoints', endpoint, '--cacert', written(folder.path, ca, 'ca.pem')];
    written(
      folder.path,
      `{ members: [{ endpoint: '${endpoint}' }], tls: { ca: ca.pem } }`,
      'a.yaml',
    );
    const plan = written(folder.path, `${day}cluster: a.yaml`, 'day.yaml');
    const rest = words === 'gameday check' ? [plan] : access;
    const { stderr } = await drillHere([...words.split(' '), ...rest]);
    expect(stderr).toMatch(/Warning: .*certificate of m1 expires in 2 days/);
  },
);

test('hosts may be separated by a comma and a space', async () => {
  // Neither is a valid name, so nothing is asked.
  const { stderr } = await drillHere(['attach', '--hosts', ' a!, b!']);
  expect(stderr).toContain('`a!` is no host: expected names');
});

test('a parameter that only changes how drill starts etcd is named in a notice', () => {
  const parameters = { target: 'leader', on: 3000, off: 3000, cycles: 4, preVote: 'off' };
  const cell = { drill: 'flapping', source: '', scenario: flapping, parameters, members: 3 };
  expect(ignoredSettings(cell)).toEqual([
    '`--set preVote=off` does not change the settings of etcd, because drill did not start this cluster.',
  ]);
});

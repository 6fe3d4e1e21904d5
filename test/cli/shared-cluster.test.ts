import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { expect, test } from 'vitest';
import { createAuthority } from '../../src/cluster/pods/authority.ts';
import {
  AlarmResponseSchema,
  AlarmType,
  MemberListResponseSchema,
  RangeResponseSchema,
  StatusResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import { drillHere } from '../fixtures/drill.ts';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const header = { memberId: 1n, clusterId: 7n, revision: 9n };

/** One member with a quota of 10,000 bytes. It refuses every write, such as that of the lock. */
async function startMember({ dbSize = 100n, isFull = false, others = [] as object[] } = {}) {
  const etcd = await startFakeEtcd((method) => {
    const status = { header, version: '3.7.3', leader: 1n, dbSize, dbSizeQuota: 10_000n };
    const own = { ID: 1n, name: 'm1', peerURLs: ['http://127.0.0.1:1'], clientURLs: [url] };
    const alarms = isFull ? [{ memberID: 1n, alarm: AlarmType.NOSPACE }] : [];
    const answers = {
      Status: answer(StatusResponseSchema, { ...status, dbSizeInUse: dbSize }),
      MemberList: answer(MemberListResponseSchema, { header, members: [own, ...others] }),
      Alarm: answer(AlarmResponseSchema, { header, alarms }),
      Range: answer(RangeResponseSchema, { header }),
    };
    return answers[method as keyof typeof answers] ?? { code: 12, details: `no ${method}` };
  });
  const url: string = `http://${etcd.address}`;
  return etcd;
}

test.for([
  ['the NOSPACE alarm', { isFull: true, dbSize: 10_000n }, /NOSPACE[^]*defrag[^]*alarm disarm/],
  ['an almost full database', { dbSize: 9980n }, /uses (99|100)% of its quota/],
] as const)('%s keeps a drill from writing, and the message leads out', async ([, state, why]) => {
  await using etcd = await startMember(state);
  using folder = temporaryFolder();
  const file = written(folder.path, `members: [{ endpoint: '${etcd.address}' }]`, 'a.yaml');
  const ended = await drillHere(['run', 'steady-state', '--on', file, '--output', folder.path]);
  expect(ended.exitCode).toBe(3);
  expect(ended.stderr.slice(ended.stderr.lastIndexOf('drill: '))).toMatch(why);
});

test('a member that never started is a warning', async () => {
  await using etcd = await startMember({ others: [{ ID: 2n, peerURLs: ['http://127.0.0.1:2'] }] });
  const { exitCode, stdout, stderr } = await drillHere(['attach', '--endpoints', etcd.address]);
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
  const text =
    'name: Day\ncluster: a.yaml\nhypothesis: [{ check: writes }]\nstages: [{ fault: stop, for: 5s, expect: Nothing }]';
  const { stdout } = await drillHere(['gameday', 'check', written(folder.path, text, 'day.yaml')]);
  expect(stdout).toContain('or set `backup: false` in the plan');
});

test.for(['attach', 'upgrade check --to 3.7.4'])(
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
    const { stderr } = await drillHere([...words.split(' '), ...access]);
    expect(stderr).toMatch(/Warning: .*certificate of m1 expires in 2 days/);
  },
);

test('hosts may be separated by a comma and a space', async () => {
  // Neither is a valid name, so nothing is asked.
  const { stderr } = await drillHere(['attach', '--hosts', ' a!, b!']);
  expect(stderr).toContain('`--hosts a!`: expected names');
});

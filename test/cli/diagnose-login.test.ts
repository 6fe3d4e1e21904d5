import { join } from 'node:path';
import { expect, test } from 'vitest';
import { diagnosisText } from '../../src/cli/diagnose/diagnosis-text.ts';
import { loginOf } from '../../src/cli/diagnose/login.ts';
import { drillCommand, etcdctl } from '../../src/diagnosis/commands.ts';
import { member } from '../fixtures/cluster-state.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const members = [{ ...member('m1'), endpoint: 'https://10.0.0.1:2379' }];

test('commands have the certificates and the user with which drill connected', () => {
  const shell = { members, ...loginOf({ cacert: 'my ca.pem', user: 'root' }, {}) };
  expect(etcdctl(shell, ['alarm', 'disarm'])).toBe(
    "etcdctl alarm disarm --endpoints https://10.0.0.1:2379 --cacert 'my ca.pem' --user root",
  );
  expect(drillCommand(shell, ['backup', '--to', 'backups'])).toBe(
    "drill backup --to backups --endpoints https://10.0.0.1:2379 --cacert 'my ca.pem' --user root",
  );
});

test('commands take both from a cluster file', () => {
  using folder = temporaryFolder();
  const file = { members: [{ endpoint: '10.0.0.1:2379' }], tls: { ca: 'ca.pem' }, user: 'root' };
  const path = written(folder.path, Buffer.from(JSON.stringify(file)), 'staging.yaml');
  const shell = { members, ...loginOf({ on: path }, {}) };
  expect(etcdctl(shell, ['alarm', 'list'])).toContain(`--cacert ${join(folder.path, 'ca.pem')}`);
  expect(drillCommand(shell, ['backup'])).toBe(`drill backup --on ${path}`);
});

test('etcdctl refuses endpoints by flag if the shell has them in a variable', () => {
  const shell = { members, ...loginOf({}, { ETCDCTL_ENDPOINTS: '10.0.0.1:2379' }) };
  expect(etcdctl(shell, ['alarm', 'list'])).toBe(
    'ETCDCTL_ENDPOINTS=https://10.0.0.1:2379 etcdctl alarm list',
  );
});

test('commands log in as root if drill did as somebody to whom etcd refuses them', () => {
  const login = ['--cacert', 'ca.pem', '--user', 'patroni'];
  const shell = { members, login, lacksRoot: true, clusterFile: 'staging.yaml' };
  const access = '--endpoints https://10.0.0.1:2379 --cacert ca.pem --user root';
  expect(etcdctl(shell, ['defrag'])).toBe(`etcdctl defrag ${access}`);
  expect(drillCommand(shell, ['backup'])).toBe(`drill backup ${access}`);
  expect(etcdctl({ ...shell, lacksRoot: false }, ['defrag'])).toContain('--user patroni');
});

test.each([
  ['default announces nothing', '! default announces nothing'],
  ['node 1 announces nothing', '! node 1 announces nothing'],
  ['http://10.0.0.1:2380 and m2 share a host', '! http://10.0.0.1:2380'],
  ['the cluster has one voter', '! The cluster'],
])('keeps the case of names: %s', (why, line) => {
  const state = { members: [member('default'), member('node 1')] } as never;
  const finding = {
    rule: 'voters',
    code: 'any',
    severity: 'warning',
    why,
    remedy: 'Wait',
  } as const;
  const diagnosis = { findings: [finding], passed: [], unseen: [] };
  expect(diagnosisText(state, diagnosis, { verbose: false }).join('\n')).toContain(line);
});

test('checks that could not look for the same reason share a line', () => {
  const unseen = (['slow-disk', 'starved-cpu'] as const).map((rule) => ({
    rule,
    code: 'any',
    what: 'm2',
  }));
  const diagnosis = { findings: [], passed: [], unseen };
  const text = diagnosisText({ members } as never, diagnosis, { verbose: false }).join('\n');
  expect(text).toContain('? slow-disk and starved-cpu: not checked: m2');
});

test('the last line counts findings and incomplete checks, too', () => {
  const diagnosis = {
    findings: [
      { rule: 'space', code: 'any', severity: 'failure', why: 'it is full', remedy: 'Compact' },
    ],
    passed: [{ rule: 'tls', why: 'members announce only https' }],
    unseen: [{ rule: 'growth', code: 'any', what: 'whether clients go on adding keys' }],
  } as const;
  expect(diagnosisText({ members } as never, diagnosis, { verbose: false }).slice(-3)).toEqual([
    '  ? growth: not checked: whether clients go on adding keys',
    '',
    '1 failure, 1 check passed, 1 incomplete. Details: `--verbose`',
  ]);
});

test('commands of drill read the password from the same file', () => {
  const shell = { members, ...loginOf({ user: 'ops', 'password-file': 'pw' }, {}) };
  expect(drillCommand(shell, ['backup'])).toMatch(/--user ops --password-file pw$/);
  expect(etcdctl(shell, ['defrag'])).toMatch(/--user ops$/);
  expect(drillCommand({ ...shell, lacksRoot: true }, ['backup'])).toMatch(/--user root$/);
});

test('a command unsets the variables that `etcdctl` refuses beside its flags', () => {
  const env = { ETCDCTL_CACERT: 'old.pem', ETCDCTL_KEY: 'key.pem' };
  const shell = { members, ...loginOf({ cacert: 'ca.pem' }, env) };
  expect(etcdctl(shell, ['alarm', 'list'])).toBe(
    'env -u ETCDCTL_CACERT etcdctl alarm list --endpoints https://10.0.0.1:2379 --cacert ca.pem',
  );
});

import { expect, test } from 'vitest';
import { readCredentials, readEndpoints } from '../../src/cli/access.ts';
import { readTargets } from '../../src/cli/on/read-named.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

/** What drill reads of it, before it connects. */
const authority = '-----BEGIN CERTIFICATE-----';
const read = (endpoints: string, flags = {}, env = {}) => readEndpoints(endpoints, flags, env);

test('accepts endpoints with and without a scheme', () => {
  expect(read('a:2379, HTTP://b:2379/,https://[fd00::1]:2379')).toEqual([
    { member: 'a:2379', address: 'a:2379' },
    { member: 'b:2379', address: 'b:2379' },
    { member: '[fd00::1]:2379', address: '[fd00::1]:2379', tls: {} },
  ]);
});

test('uses https for endpoints without a scheme if certificates are given', () => {
  using folder = temporaryFolder();
  const cacert = written(folder.path, authority, 'ca.pem');
  expect(read('a:2379', { cacert })).toEqual([
    { member: 'a:2379', address: 'a:2379', tls: { ca: Buffer.from(authority) } },
  ]);
  expect(() => read('http://a:2379', { cacert })).toThrow(
    '`--endpoints http://a:2379` has no TLS, but certificates are given. Write https://, or remove `--cacert`, `--cert` and `--key`.',
  );
});

test.each(['unix:///run/etcd.sock', 'unix:etcd.sock'])(
  '%s needs no certificates, but takes them',
  (socket) => {
    using folder = temporaryFolder();
    const cacert = written(folder.path, authority, 'ca.pem');
    const address = socket.replace('//', '');
    expect(read(socket, { cacert })).toEqual([{ member: address, address }]);
  },
);

test('reads the password from the environment or a file, and never prints it', () => {
  using folder = temporaryFolder();
  const file = written(folder.path, 'from a file\n', 'password');
  const [first] = read('a:2379', { user: 'root' }, { DRILL_PASSWORD: 'secret' });
  expect(first?.credentials?.password()).toBe('secret');
  expect(JSON.stringify(first)).not.toContain('secret');
  const [second] = read('a:2379', { user: 'root', 'password-file': file });
  expect(second?.credentials?.password()).toBe('from a file');
});

test.each([
  [
    'a',
    {},
    '`--endpoints a`: expected host:port, http://host:port, https://host:port or unix:///path, separated by commas, and IPv6 addresses in brackets ([::1]:2379).',
  ],
  [
    'ftp://a:1',
    {},
    '`--endpoints ftp://a:1`: expected host:port, http://host:port, https://host:port or unix:///path, separated by commas, and IPv6 addresses in brackets ([::1]:2379).',
  ],
  [
    'a:1',
    { cert: 'c' },
    '`--cert c` needs `--key`: give both the client certificate and its private key.',
  ],
  [
    'a:1',
    { key: 'k' },
    '`--key k` needs `--cert`: give both the client certificate and its private key.',
  ],
  [
    'a:1',
    { cacert: '/nowhere' },
    "Cannot read `--cacert /nowhere`: ENOENT: no such file or directory, open '/nowhere'.",
  ],
  [
    'a:1',
    { user: 'root' },
    '`--user root` needs a password: set ETCDCTL_PASSWORD or use `--password-file`.',
  ],
  [
    'a:1',
    { user: 'root:secret' },
    '`--user root:…` contains a password, which every user of this machine can read in the process list. Set ETCDCTL_PASSWORD or use `--password-file`.',
  ],
  ['a:1', { 'password-file': '/p' }, '`--password-file` needs `--user NAME`.'],
])('rejects %s with %j', (endpoints, flags, message) => {
  // oxfmt-ignore
  expect(() => read(endpoints, flags)).toThrow(message);
});

test("accepts etcdctl's forms of endpoints", () => {
  expect(read('a:2379,').map(({ address }) => address)).toEqual(['a:2379']);
  expect(read('unix:///run/etcd.sock')).toEqual([
    { member: 'unix:/run/etcd.sock', address: 'unix:/run/etcd.sock' },
  ]);
  expect(() => read(',')).toThrow('`--endpoints` is empty: name a member.');
});

test("reads etcdctl's variables, and prefers flags", async () => {
  using folder = temporaryFolder();
  const env = {
    ETCDCTL_ENDPOINTS: 'a:2379,b:2379',
    ETCDCTL_CACERT: written(folder.path, authority, 'ca.pem'),
    ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true',
    ETCDCTL_USER: 'root:secret',
  };
  const [first, second] = await readTargets({}, env);
  expect(first?.tls).toEqual({ ca: Buffer.from(authority), rejectUnauthorized: false });
  expect(first?.credentials).toMatchObject({ user: 'root' });
  expect(first?.credentials?.password()).toBe('secret');
  expect(second?.address).toBe('b:2379');
  const [given] = await readTargets(
    { endpoints: 'http://c:2379', user: 'ada' },
    { ...env, ETCDCTL_PASSWORD: 'other' },
  );
  expect(given).toMatchObject({ address: 'c:2379', credentials: { user: 'ada' } });
  expect(given?.tls).toBeUndefined();
  expect(given?.credentials?.password()).toBe('other');
  expect([first?.flags, given?.flags]).toEqual([[], ['--endpoints', 'http://c:2379']]);
  await expect(readTargets({}, {})).rejects.toThrow('or ETCDCTL_ENDPOINTS');
});

test('names the services that it looked for', async () => {
  await expect(readTargets({ 'discovery-srv': 'nowhere.invalid' }, {})).rejects.toThrow(
    '`--discovery-srv nowhere.invalid`: there is no SRV record for the clients of etcd',
  );
});

test('names a wrong setting as it was given', async () => {
  const endpoints = { ETCDCTL_ENDPOINTS: 'https://a:1' };
  await expect(readTargets({}, { ETCDCTL_ENDPOINTS: 'a' })).rejects.toThrow(
    '`ETCDCTL_ENDPOINTS=a`',
  );
  await expect(readTargets({}, { ...endpoints, ETCDCTL_CACERT: '/none' })).rejects.toThrow(
    'Cannot read `ETCDCTL_CACERT=/none`: ENOENT',
  );
  await expect(readTargets({}, { ...endpoints, ETCDCTL_USER: 'root' })).rejects.toThrow(
    '`ETCDCTL_USER=root` needs a password',
  );
});

test('reads a password that Notepad saved', () => {
  using saved = temporaryFolder();
  const file = written(saved.path, Buffer.from('\uFEFFsecret\r\n'));
  expect(readCredentials({ user: 'root', 'password-file': file }, {})?.password()).toBe('secret');
});

test('flags override the cluster file, whose own files and password are then not needed', async () => {
  using folder = temporaryFolder();
  const file = { members: [{ endpoint: 'a:2379' }], tls: { ca: 'gone.pem' }, user: 'app' };
  const on = written(folder.path, JSON.stringify(file), 'cluster.yaml');
  const cacert = written(folder.path, authority, 'ca.pem');
  const flags = { on, cacert, 'password-file': written(folder.path, 'secret\n', 'password') };
  const [target] = await readTargets(flags, { ETCDCTL_CERT: 'of-another-cluster.pem' });
  expect(target?.tls).toEqual({ ca: Buffer.from(authority) });
  expect([target?.credentials?.user, target?.credentials?.password()]).toEqual(['app', 'secret']);
  const [asRoot] = await readTargets({ on, cacert, user: 'root' }, { ETCDCTL_PASSWORD: 'other' });
  expect([asRoot?.credentials?.user, asRoot?.credentials?.password()]).toEqual(['root', 'other']);
});

test('certificates need TLS also with a cluster file', async () => {
  using folder = temporaryFolder();
  const cacert = written(folder.path, authority, 'ca.pem');
  const at = (endpoint: string) =>
    readTargets(
      { on: written(folder.path, JSON.stringify({ members: [{ endpoint }] })), cacert },
      {},
    );
  expect(await at('a:2379')).toMatchObject([{ tls: { ca: Buffer.from(authority) } }]);
  await expect(at('http://a:2379')).rejects.toThrow('has no TLS, but certificates are given');
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { readClusterFile } from '../../../src/cluster/external/cluster-file.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());
const path = join(folder.path, 'staging.yaml');
const read = (text: string, env = {}) => {
  writeFileSync(path, text);
  return readClusterFile(path, env);
};

const authority = '-----BEGIN CERTIFICATE-----';

test('reads members with their hosts, certificates beside the file, and the user', async () => {
  writeFileSync(join(folder.path, 'ca.pem'), authority);
  const text = `
members:
  - { endpoint: https://10.0.0.1:2379, host: ssh://root@etcd-1 }
  - { endpoint: https://10.0.0.2:2379, container: staging-etcd2-1 }
tls: { ca: ca.pem }
user: drill`;
  const [first, second] = await read(text, { DRILL_PASSWORD: 'secret' });
  expect(first).toMatchObject({
    host: 'ssh://root@etcd-1',
    target: { address: '10.0.0.1:2379', tls: { ca: Buffer.from(authority) } },
  });
  expect(first?.target.credentials?.password()).toBe('secret');
  expect(second?.container).toBe('staging-etcd2-1');
});

test('reads endpoints as every command does', async () => {
  const endpoints = ['127.0.0.1:2379', 'HTTPS://etcd-1:443', 'unix:///run/etcd.sock'];
  const places = await read(
    JSON.stringify({ members: endpoints.map((endpoint) => ({ endpoint })) }),
  );
  expect(places.map(({ target }) => [target.address, target.tls !== undefined])).toEqual([
    ['127.0.0.1:2379', false],
    ['etcd-1:443', true],
    ['unix:/run/etcd.sock', false],
  ]);
});

test('keys that begin with `x-` hold anchors', async () => {
  const text = 'x-host: &host { host: etcd-1 }\nmembers: [{ <<: *host, endpoint: a:2379 }]';
  expect(await read(text)).toMatchObject([{ host: 'etcd-1', target: { address: 'a:2379' } }]);
});

test.for([
  [
    'members: [{ endpont: https://10.0.0.1:2379 }]',
    /cluster\.members\.0 has no field `endpont`, did you mean `endpoint`/,
  ],
  [
    'members: [{ endpoint: 10.0.0.1 }]',
    /endpoint is "10\.0\.0\.1": expected host:port, http:\/\/host:port/,
  ],
  [
    'members: [{ endpoint: http://10.0.0.1:2379, host: -oProxyCommand=x }]',
    /host is "-oProxyCommand=x"/,
  ],
  ['members: []', /cluster\.members/],
  [
    'members: [{ host: etcd-1 }]',
    /cluster\.members\.0 is .*: expected an `endpoint`, a `container` or a `pod`\.$/,
  ],
  ['# nothing', /staging\.yaml is empty/],
  ['user: a\nmembers: [', /staging\.yaml:2:\d+: /],
  [
    'members:\n  - container: a\n  - endpoint: b',
    /staging\.yaml:3:15: cluster\.members\.1\.endpoint/,
  ],
  ['members:\n  - container: a\n  - pod: b', /staging\.yaml:3:5: with the field `kubernetes`/],
  ['members: [{ container: a }]\ny-host: a', /staging\.yaml:2:1: cluster has no field `y-host`/],
  [
    'members: [{ endpoint: http://10.0.0.1:2379 }]\nuser: drill',
    /names the user drill: set DRILL_PASSWORD/,
  ],
  [
    'members: [{ endpoint: https://10.0.0.1:2379 }]\ntls: { ca: lost.pem }',
    /Cannot read .*lost\.pem/,
  ],
] as const)('refuses %s', async ([text, message]) => {
  await expect(read(text)).rejects.toThrow(message);
});

test('reads certificates from another host if the one that the file names is down', async () => {
  const ssh = `#!/bin/sh\ncase "$*" in *' -- down'*) exit 255 ;; esac\nexec sh\n`;
  writeFileSync(join(folder.path, 'ssh'), ssh, { mode: 0o755 });
  const ca = join(folder.path, 'ca.pem');
  writeFileSync(ca, authority);
  const on = (...hosts: string[]) => {
    const members = hosts.map((host) => ({ endpoint: `${host}:2379`, host }));
    return read(JSON.stringify({ members, tls: { host: 'down', ca } }));
  };
  vi.stubEnv('PATH', `${folder.path}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await on('down', 'up'))[0]?.target.tls).toEqual({ ca: Buffer.from(authority) });
  await expect(on('down', 'down-too')).rejects.toThrow('The SSH connection to down has ended');
});

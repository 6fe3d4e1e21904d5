import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createAuthority } from '../../src/cluster/started/authority.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const password = 'correct horse battery staple';

test('checks a cluster with TLS and authentication only with valid credentials', async () => {
  using folder = temporaryFolder();
  const authority = await createAuthority('drill test');
  const { ca } = authority;
  const { cert, key } = await authority.issue({ commonName: 'an operator', hosts: ['127.0.0.1'] });
  const { ca: wrongCa } = await createAuthority('somebody else');
  for (const [name, bytes] of Object.entries({ ca, cert, key, wrongCa }))
    written(folder.path, bytes, name);
  const file = (name: string): string => join(folder.path, name);
  await using etcd = await startSingleEtcd({
    request: '3.5.16',
    tls: { ca, ...(await authority.issue({ commonName: 'server', hosts: ['127.0.0.1'] })) },
  });
  const etcdctl = async (...words: string[]): Promise<void> => {
    const files = ['--cacert=/tls/ca', '--cert=/tls/cert', '--key=/tls/key'];
    const { exitCode, output } = await etcd.exec(['etcdctl', ...files, ...words]);
    expect(exitCode, output).toBe(0);
  };
  await etcdctl('user', 'add', `root:${password}`);
  await etcdctl('user', 'grant-role', 'root', 'root');
  await etcdctl('auth', 'enable');

  const check = (authorityFile: string, secret: string, to = '3.5.36') => {
    const asked = ['--endpoints', etcd.address, '--to', to, '--user', 'root'];
    const files = ['--cacert', file(authorityFile), '--cert', file('cert'), '--key', file('key')];
    return drill(['upgrade', 'check', ...asked, ...files], { env: { DRILL_PASSWORD: secret } });
  };
  expect(await check('ca', password)).toEqual({
    exitCode: 0,
    stdout: expect.stringMatching(
      /^Safe to change to 3\.5\.36, as far as checked: every member is healthy, and the cluster version is 3\.5\.0\./,
    ),
    stderr: '',
  });
  const commands = `auth disable --endpoints https://${etcd.address} --cacert ${file('ca')} --cert ${file('cert')} --key ${file('key')} --user root`;
  expect((await check('ca', password, '3.4.45')).stdout).toContain(`\`etcdctl ${commands}\``);
  const refused = (why: string, remedy: string) => ({
    exitCode: 3,
    stdout: '',
    stderr: expect.stringMatching(
      new RegExp(`^drill: No member answers: ${etcd.address} \\(.*${why}.*\\)\\. ${remedy}`),
    ),
  });
  expect(await check('wrongCa', password)).toEqual(
    refused('unable to get local issuer certificate', 'Another authority signed its certificate'),
  );
  expect(await check('ca', 'wrong')).toEqual(
    refused('could not authenticate as root', 'Check the user and its password'),
  );
}, 90_000);

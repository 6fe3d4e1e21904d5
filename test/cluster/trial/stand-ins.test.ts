import { expect, test } from 'vitest';
import { withStandIns } from '../../../src/cluster/trial/stand-ins.ts';
import { settingOf, withFlags } from '../../../src/etcd/settings.ts';

test('no secret and no address of a member reaches a trial', () => {
  const settings = {
    ...withFlags([
      '--discovery-password',
      '-s3cret',
      '--discovery=https://discovery.example/s3cret',
      '--initial-cluster-token=s3cret',
      '--initial-cluster=a=https://s3cret.example:2380',
      '--advertise-client-urls=https://root:s3cret@192.0.2.1:2379',
      '--auth-token=jwt,priv-key=/s3cret,sign-method=HS256',
      '--of-a-later-release=s3cret',
      's3cret',
    ]),
    environment: ['ETCD_ROOT_PASSWORD=424242', 'ETCD_OWN=a=s3cret\nb', 'AWS_KEY=s3cret'],
    file: { own: ['s3cret', { deeper: 's3cret' }], 'discovery-token': 424242 },
  };
  expect(JSON.stringify(withStandIns(settings, false))).not.toMatch(/s3cret|424242|192\.0/);
});

test.for([
  ['quota-backend-bytes', '-1', '-1'],
  ['auto-compaction-retention', '1h30m', '1h30m'],
  ['log-level', 'WARN', 'WARN'],
  ['initial-cluster-state', 'existing', 'new'],
  [
    'listen-peer-urls',
    'https://a:1,http://b:1,http://a:2',
    'https://127.0.1.1:1,http://127.0.1.2:1,http://127.0.1.1:2',
  ],
  ['advertise-client-urls', 'http://:2379', 'http://:2379'],
  ['peer-key-file', '/pki/peer.key', '/trial/key.pem'],
] as const)('`--%s=%s` is tried as %s', ([name, value, tried]) => {
  expect(settingOf(withStandIns(withFlags([`--${name}=${value}`]), false), name)).toBe(tried);
});

test('paths stay if the trial has the files', () => {
  const tried = withStandIns(withFlags(['--wal-dir=/wal/etcd']), true);
  expect(settingOf(tried, 'wal-dir')).toBe('/wal/etcd');
});

import { expect, test } from 'vitest';
import { whyEmptied, whyRemoved, whyWipedIfFull } from '../../../src/cluster/external/limits.ts';

const volume = { Type: 'volume', Destination: '/srv/etcd' };

test.for([
  [{}, [volume], '/srv/etcd', undefined],
  [{ AutoRemove: true }, [volume], '/srv/etcd', '--rm'],
  [{ Tmpfs: { '/srv/etcd/': '' } }, [], '/srv/etcd', 'tmpfs'],
  [{ Tmpfs: { '/srv': '' } }, [], 'default.etcd', 'tmpfs'],
  [{}, [{ ...volume, Type: 'tmpfs' }], '/srv/etcd/m1', 'tmpfs'],
  [{ Tmpfs: { '/srv': '' } }, [volume], '/srv/etcd', undefined],
  [{ Tmpfs: { '/srv/etcd': '' } }, [], '/srv/etcd-1', undefined],
  [{}, [], '/dev/shm/etcd', 'tmpfs'],
  [{ IpcMode: 'host' }, [], '/dev/shm/etcd', undefined],
  [{}, [{ Type: 'bind', Destination: '/dev/shm' }], '/dev/shm/etcd', undefined],
] as const)('a container with %j, %j and data in %s cannot be stopped: %s', (row) => {
  const [HostConfig, Mounts, folder, reason] = row;
  const info = { Config: { Labels: {}, WorkingDir: '/srv' }, HostConfig, Mounts };
  expect(whyRemoved(info as never) ?? whyEmptied(info as never, [folder])).toEqual(
    reason && expect.stringContaining(reason),
  );
});

const container = {
  Config: { Labels: {}, WorkingDir: '' },
  HostConfig: { Tmpfs: { '/wal': '' } },
  Mounts: [{ ...volume, Name: 'data' }],
} as never;

test('a write-ahead log on a tmpfs does not survive a restart', () => {
  expect(whyEmptied(container, ['/srv/etcd', '/wal/m1'])).toContain('/wal/m1 is on a tmpfs');
});

test('a tmpfs volume that nothing else holds counts only if it has the data', () => {
  expect(whyEmptied(container, ['/srv/etcd'], ['data'])).toContain('in a tmpfs volume');
  expect(whyEmptied(container, ['/var/lib/etcd'], ['data'])).toBeUndefined();
});

test.each([
  ['/opt/bitnami/scripts/etcd/entrypoint.sh', 'unless-stopped', true],
  ['/opt/bitnami/scripts/etcd/entrypoint.sh', 'no', false],
  ['etcd', 'always', false],
])('%s with the restart policy %s may lose its data on a full disk: %s', (Path, Name, loses) => {
  const info = { Path, Args: [], HostConfig: { RestartPolicy: { Name } } };
  expect(whyWipedIfFull(info as never) !== undefined).toBe(loses);
});

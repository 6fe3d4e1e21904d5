import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { dataFolderOf } from '../../../src/cluster/attached/etcd-settings.ts';
import { invocationOf } from '../../../src/cluster/attached/read-invocation.ts';

test.for([
  ['/usr/local/bin/etcd', ['--data-dir=/data/$HOST'], '/data/$HOST'],
  ['sh', ['-c', 'etcd --data-dir=/data/$HOST'], '/data/m1'],
] as const)('a container that starts %s with %j has its data in %s', ([Path, Args, folder]) => {
  const info = { Path, Args, Config: { Env: ['HOST=m1'] } };
  expect(dataFolderOf(invocationOf(info as unknown as Docker.ContainerInspectInfo))).toBe(folder);
});

import { Readable, type Writable } from 'node:stream';
import type Docker from 'dockerode';
import { pack } from 'tar-stream';
import { expect, test } from 'vitest';
import { dataFolderOf } from '../../../src/cluster/attached/etcd-settings.ts';
import { invocationOf, readInvocation } from '../../../src/cluster/attached/read-invocation.ts';
import type { Engine } from '../../../src/docker/engine.ts';

/** What the shell of the container prints for a script. */
function outputOf(script: string): string {
  if (script.includes('Uid:')) return '/proc/1 0:0\n';
  if (script.includes('cmdline')) return 'etcd\0--config-file\0/etc/etcd.yaml\0';
  return script.includes('environ') ? '' : '1\nname: old';
}

const shell = {
  exec: async ({ Cmd }: { Cmd: string[] }) => ({
    start: async () => Readable.from([`${outputOf(Cmd.join(' '))}\ndrill-done`]),
  }),
  modem: { demuxStream: (from: Readable, to: Writable) => from.pipe(to, { end: false }) },
};

test.for([
  ['/etc/etcd.yaml', 'name: new', 'new'],
  ['/etc/etcd.yaml', '', 'old'],
  ['/etc', 'name: new', 'old'],
] as const)('with a mount at %s and %j on the host, the name is %s', async ([at, text, name]) => {
  const archive = pack();
  archive.entry({ name: 'etcd.yaml', mtime: new Date(0) }, text);
  archive.finalize();
  const engine = {
    docker: { getContainer: () => ({ ...shell, getArchive: async () => archive }) },
  };
  const info = { Name: '/m1', Config: { WorkingDir: '' }, Mounts: [{ Destination: at }] };
  const { file, fileChangedAtMs = 0 } = await readInvocation(
    engine as unknown as Engine,
    info as Docker.ContainerInspectInfo,
  );
  expect(file).toEqual({ name });
  expect(fileChangedAtMs > 1000, 'counts as edited').toBe(name === 'new');
});

test.for([
  ['/usr/local/bin/etcd', ['--data-dir=/data/$HOST'], '/data/$HOST'],
  ['sh', ['-c', 'etcd --data-dir=/data/$HOST'], '/data/m1'],
] as const)('a container that starts %s with %j has its data in %s', ([Path, Args, folder]) => {
  const info = { Path, Args, Config: { Env: ['HOST=m1'] } };
  expect(dataFolderOf(invocationOf(info as unknown as Docker.ContainerInspectInfo))).toBe(folder);
});

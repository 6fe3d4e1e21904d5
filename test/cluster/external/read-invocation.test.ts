import { Readable, type Writable } from 'node:stream';
import type Docker from 'dockerode';
import { pack } from 'tar-stream';
import { expect, test } from 'vitest';
import { dataFolderOf } from '../../../src/etcd/settings.ts';
import {
  invocationOf,
  readInvocation,
  unlessBroken,
} from '../../../src/cluster/external/read-invocation.ts';
import type { Engine } from '../../../src/docker/engine.ts';

/** What the shell of the container prints for a script. */
function outputOf(script: string, file: string): string {
  if (script.includes('Uid:')) return '/proc/1 0:0\n';
  if (script.includes('cmdline')) return 'etcd\0--config-file\0/etc/etcd.yaml\0';
  return script.includes('environ') ? '' : `1\n${file}`;
}

const shellWith = (file: string) => ({
  exec: async ({ Cmd }: { Cmd: string[] }) => ({
    start: async () => Readable.from([`${outputOf(Cmd.join(' '), file)}\ndrill-done`]),
  }),
  modem: { demuxStream: (from: Readable, to: Writable) => from.pipe(to, { end: false }) },
});

/** Reads a container whose shell, if it has one, sees `inside`, and whose engine sees `outside`. */
function read(
  inside: string | undefined,
  outside: string | Buffer | undefined,
  at: string,
  Path = 'etcd',
) {
  const getArchive = async () => {
    if (outside === undefined) throw Object.assign(new Error('no such file'), { statusCode: 404 });
    const archive = pack();
    archive.entry({ name: 'etcd.yaml', mtime: new Date(0) }, outside);
    archive.finalize();
    return archive;
  };
  const container = {
    ...(inside !== undefined && shellWith(inside)),
    getArchive,
    infoArchive: async () => ({}),
  };
  const engine = {
    location: { kind: 'local' },
    dataRoot: '/',
    docker: { getContainer: () => container },
  };
  const info = {
    Name: '/m1',
    Path,
    Args: ['--config-file=/etc/etcd.yaml'],
    Config: { WorkingDir: '', Env: [] },
    Mounts: [{ Destination: at }],
  };
  return readInvocation(
    engine as unknown as Engine,
    info as unknown as Docker.ContainerInspectInfo,
  );
}

test.for([
  ['/etc/etcd.yaml', 'name: new', 'new'],
  ['/etc', 'name: new', 'old'],
] as const)('with a mount at %s and %j on the host, the name is %s', async ([at, text, name]) => {
  const { file, fileChangedAtMs = 0 } = await read('name: old', text, at);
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

const invalid = 'name: a: b';

test.for([
  [invalid, undefined, '/etc'],
  [invalid, undefined, '/etc/etcd.yaml'],
  ['name: old', invalid, '/etc/etcd.yaml'],
  ['name: old', '', '/etc/etcd.yaml'],
  [undefined, '', '/etc'],
  ['', '', '/etc'],
  ['404 not found', undefined, '/etc'],
  [undefined, invalid, '/etc'],
  [undefined, undefined, '/etc'],
] as const)(
  '%j inside and %j outside, mounted at %s, must be repaired',
  async ([inside, outside, at]) => {
    await expect(read(inside, outside, at).catch(unlessBroken)).rejects.toThrow(
      /^Cannot read .etc.etcd.yaml of m1, the configuration file of etcd: .*\. Repair it/,
    );
  },
);

test('takes a repaired file that the container does not see yet', async () => {
  expect((await read(invalid, 'name: new', '/etc/etcd.yaml')).file).toEqual({ name: 'new' });
});

test('does not miss a file that a script may write', async () => {
  expect(await read(undefined, undefined, '/etc', 'start.sh').catch(unlessBroken)).toBeUndefined();
});

test('does not call a file empty whose mount the engine does not list', async () => {
  expect(await read(undefined, '', '/data').catch(unlessBroken)).toBeUndefined();
});

test('reads a file whose lines end with CR', async () => {
  expect((await read('name: m1\rcors: a\r', undefined, '/etc')).file).toEqual({
    name: 'm1',
    cors: 'a',
  });
});

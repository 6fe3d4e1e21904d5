import { expect, test } from 'vitest';
import type { Session } from '../../src/cluster/session.ts';
import type { Member } from '../../src/cluster/member.ts';
import type { Engine } from '../../src/docker/engine.ts';
import { logFolder, readNextStart } from '../../src/training/member-settings.ts';

const links = Object.entries({
  'data/absolute': '/wal/moved',
  'data/relative': '../wal/./moved/',
  'data/twice': 'absolute',
  'data/for-trainees': '/members/m1/wal/moved',
  'data/of-another': '../../m2/data',
  'data/loop': 'loop',
  'tls/log': '/data',
}).map(([path, target]) => `/members/m1/${path}\t${target}\n`);
const shell = { must: async () => links.join('') } as unknown as Session;

test.for([
  ['--wal-dir=/wal/etcd', '/members/m1/wal/etcd'],
  ['--wal-dir=/data', '/members/m1/data'],
  ['--wal-dir=/database', undefined],
  ['--wal-dir=', '/members/m1/data/etcd/member/wal'],
  ['--wal-dir=/tmp/wal', undefined],
  ['--wal-dir=data', undefined],
  ['--wal-dir=/data/absolute/log', '/members/m1/wal/moved/log'],
  ['--wal-dir=/data/relative', '/members/m1/wal/moved'],
  ['--wal-dir=/data/twice/..', '/members/m1/wal'],
  ['--wal-dir=/access/log', '/members/m1/data'],
  ['--wal-dir=/data/for-trainees', undefined],
  ['--wal-dir=/data/of-another', undefined],
  ['--wal-dir=/data/loop', undefined],
] as const)('with %s, the log is in %s', async ([flag, folder]) => {
  const settings = { version: '3.7.3', flags: ['--data-dir=/data/etcd', flag] };
  expect(await logFolder(shell, 'm1', settings)).toBe(folder);
});

test('a member keeps its data, although no orders are taken while drill looks', async () => {
  const flag = '--data-dir=/data/etcd';
  let writes = 0;
  const must = async (line: string) => {
    if (line.includes('-name')) return `${writes}`;
    return line.startsWith('grep') ? flag : shell.must(line);
  };
  const files = { must, run: async () => ({ stdout: '' }) } as unknown as Session;
  const member = {
    name: 'm1',
    image: { version: '3.5.35' },
    client: { perform: async () => ({ status: 'ok', revision: (writes += 1) }) },
  } as unknown as Member;
  const inspect = async () => ({ Config: { Entrypoint: ['etcd', '--data-dir=/elsewhere'] } });
  const engine = { docker: { getContainer: () => ({ inspect }) } } as unknown as Engine;
  expect(await readNextStart(engine, files, member, '')).toMatchObject({ keepsData: true });
  // Without a write, files that stay as they are show nothing.
  const refusing = { ...member, client: { perform: async () => ({ status: 'failed' }) } } as never;
  await expect(readNextStart(engine, files, refusing, '')).rejects.toThrow('nothing was written');
});

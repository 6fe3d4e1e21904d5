import { expect, test } from 'vitest';
import type { Session } from '../../src/cluster/session.ts';
import { logFolder } from '../../src/training/member-settings.ts';

/** A shell without links: `realpath` prints its argument. */
const shell = { must: async (line: string) => /\/members[^']*/.exec(line)?.[0] } as Session;

test.for([
  ['--wal-dir=/wal/etcd', '/members/m1/wal/etcd'],
  ['--wal-dir=/data', '/members/m1/data'],
  ['--wal-dir=/database', undefined],
  ['--wal-dir=', '/members/m1/data/etcd/member/wal'],
  ['--wal-dir=/tmp/wal', undefined],
] as const)('with %s, the log is in %s', async ([flag, folder]) => {
  const settings = { version: '3.7.3', flags: ['--data-dir=/data/etcd', flag] };
  expect(await logFolder(shell, 'm1', settings)).toBe(folder);
});

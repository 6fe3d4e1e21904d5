import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { choose } from '../../src/cli/down.ts';
import { readFlags } from '../../src/cli/flags.ts';
import { specOf, upFlags } from '../../src/cli/up.ts';
import { requireDisk } from '../../src/cluster/member-disk.ts';
import { messageOf } from '../../src/lib/errors.ts';

const settled = (...words: string[]) => specOf(readFlags('up', upFlags, words));

test('sets any field of the cluster', () => {
  const set = ['--set', 'electionMs=2000', '--set', 'zones=["a","b"]'];
  expect(settled('--members', '5', '--disks', ...set)).toMatchObject({
    members: 5,
    disks: { data: 400 * 1024 * 1024 },
    electionMs: 2000,
    zones: ['a', 'b'],
  });
});

test.each(['data', 'wal'] as const)(
  'a fault without its %s disk recommends a cluster that has it',
  (use) => {
    const member = { name: 'm1', address: '10.0.0.1' } as Parameters<typeof requireDisk>[0];
    const advised = /or `(.*)` to `drill up`/;
    const [, flags = ''] = advised.exec(messageOf(errorOf(() => requireDisk(member, use)))) ?? [];
    const words = execFileSync('sh', ['-c', `printf '%s\\n' ${flags}`], { encoding: 'utf8' });
    expect(settled(...words.trim().split('\n')).disks[use]).toBe(400 * 1024 * 1024);
  },
);

function errorOf(act: () => unknown): unknown {
  try {
    return act();
  } catch (error) {
    return error;
  }
}

test.each([
  ['electonMs=2000', 'cluster has no field `electonMs`, did you mean `electionMs`.'],
  ['electionMs=2s', 'cluster.electionMs is "2s": Invalid input: expected number, received string.'],
  ['electionMs', '`--set electionMs`: expected FIELD=VALUE, for example electionMs=5000.'],
])('rejects `--set %s`', (setting, message) => {
  expect(() => settled('--set', setting)).toThrow(message);
});

test('`drill down` removes named clusters, or all those of `drill up` but no other run', () => {
  const runs = ['up-20261218-163002-1a2b', 'partition-20261218-163002-1a2b', 'up-date-1'].map(
    (run) => ({ run, state: 'kept' as const }),
  );
  expect(choose(runs, [])).toEqual(runs.slice(0, 1));
  expect(choose(runs, ['partition-20261218-163002-1a2b'])).toEqual(runs.slice(1, 2));
  expect(() => choose(runs, ['up-date-2'])).toThrow('did you mean `up-date-1`?');
});

test('`--set disks` adds to the disks of `--disks`', () => {
  const disksWith = (json: string) => settled('--disks', '--set', `disks=${json}`).disks;
  expect(disksWith('{"wal":419430400}')).toMatchObject({ data: 419_430_400, cloneable: true });
  expect(disksWith('{"mapper":true}')).toMatchObject({ mapper: true, cloneable: false });
});

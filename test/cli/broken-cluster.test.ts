import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { cluster, down } from '../fixtures/cluster-state.ts';
import { drillHere } from '../fixtures/drill.ts';
import { type FakeMember, startFakeMembers } from '../fixtures/fake-members.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

async function perform(members: readonly FakeMember[], ...words: readonly string[]) {
  await using fakes = await startFakeMembers(members);
  return await drillHere([...words, '--endpoints', fakes.at(1)[0]?.address ?? '']);
}

const stuck = [{ fails: { Alarm: 'request timed out' } }];

test.each<[string, readonly FakeMember[], string]>([
  ['has no leader', [{ leader: 0 }, { urls: ['http://127.0.0.1:1'] }], 'The cluster has no leader'],
  ['commits nothing', stuck, 'No member that answers can commit'],
  ['has two member lists', [{}, {}, { lists: [1, 3] }], 'The voters have different member lists'],
  ['a member never joined', [{}, {}, { urls: [] }], 'The cluster was started without m3'],
])(
  'a cluster is broken that %s',
  async (_, members, text) => {
    const { exitCode, stdout } = await perform(members, 'diagnose', '--quick');
    expect(stdout).toContain(`✗ ${text}`);
    expect(exitCode).toBe(1);
  },
  30_000,
);

test('a broken cluster is a finding in JSON, and blocks an upgrade', async () => {
  const { stdout } = await perform(stuck, 'diagnose', '--quick', '--json');
  expect(JSON.parse(stdout)).toMatchObject({ findings: [{ severity: 'failure' }], passed: [] });
  expect(await perform(stuck, 'upgrade', 'check', '--to', '3.7.4')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^Not safe to change to 3\.7\.4:/) as string,
  });
});

test('a cluster that refuses drill is not broken', async () => {
  const refusing = [{ fails: { Alarm: 'permission denied' } }];
  expect(await perform(refusing, 'diagnose', '--quick')).toMatchObject({ exitCode: 3 });
});

test('only its owner can read a saved state, also if it replaces a file', async () => {
  using folder = temporaryFolder();
  for (const path of [join(folder.path, 'new.json'), written(folder.path, '', 'old.json')]) {
    await perform([{}], 'diagnose', '--quick', '--save', path);
    expect(statSync(path).mode & 0o777).toBe(0o600);
  }
});

test.for([
  ['a member that only its peers reach', down, 2],
  ['a machine that could not be read', { machine: { unseen: 'no access' } }, 2],
  ['nothing unread', {}, 0],
] as const)('exits for %s', async ([, second, exitCode]) => {
  using folder = temporaryFolder();
  const state = cluster({ m1: { traffic: { hears: ['m2-id'] } }, m2: second });
  const path = written(folder.path, JSON.stringify(state), 'state.json');
  expect(await drillHere(['diagnose', '--from', path])).toMatchObject({
    exitCode,
    stderr: exitCode === 0 ? '' : 'drill: Inconclusive: could not read all of m2.',
  });
});

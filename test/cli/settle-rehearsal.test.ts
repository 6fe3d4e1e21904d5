import { afterAll, describe, expect, test } from 'vitest';
import { readFlags } from '../../src/cli/flags.ts';
import { commandOf, rehearseFlags, settleRehearsal } from '../../src/cli/settle-rehearsal.ts';
import { DrillError } from '../../src/lib/errors.ts';
import { refuseNewer } from '../../src/backup/snapshot/refuse-newer.ts';
import { summary } from '../fixtures/rehearsal.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());
const flags = readFlags('rehearse', rehearseFlags, [
  '/backups/my backup.db',
  '--output',
  folder.path,
]);

test('starts three members within 30 minutes by default', async () => {
  expect(await settleRehearsal(flags, {})).toMatchObject({ members: 3, timeoutMs: 1_800_000 });
});

test('reads the live cluster and the restored one as the same user', async () => {
  const env = { DRILL_PASSWORD: 'secret' };
  const asked = { ...flags, user: 'root', 'compare-endpoints': '10.0.0.1:2379,10.0.0.2:2379' };
  const { live = [], credentials } = await settleRehearsal(asked, env);
  expect(live.map(({ address }) => address)).toEqual(['10.0.0.1:2379', '10.0.0.2:2379']);
  expect(credentials?.password()).toBe('secret');
});

test('the command to reproduce a rehearsal has all its flags', () => {
  const image = { reference: 'sha256:1', version: '3.6.16', source: 'go:3.6.16' };
  const usual = { ...flags, output: 'reports' };
  expect(commandOf(usual, image)).toMatch(/ --etcd go:3\.6\.16$/);
  const asked = { ...usual, timeout: 300_000, 'prefix-depth': 2, output: '/srv/reports' };
  expect(commandOf(asked, image)).toMatch(/ --timeout 5m --etcd go:3\.6\.16 --prefix-depth 2$/);
});

test('the command to reproduce a rehearsal has no password', () => {
  const image = { reference: 'sha256:1', version: '3.6.16', source: 'go:3.6.16' };
  const asked = {
    ...flags,
    output: 'reports',
    user: 'root',
    'password-file': '/secret',
    quota: 2 ** 33,
  };
  expect(commandOf(asked, image)).toMatch(
    /rehearse '\/backups\/my backup\.db' --etcd go:3\.6\.16 --quota 8GiB --user root --password-file \/secret$/,
  );
});

describe('rejects a file before the start if', () => {
  test('it was written by 3.7, and etcd is older', () => {
    const of37 = { ...summary, version: '3.7.0' };
    expect(() => refuseNewer(of37, '3.6.16')).toThrow(
      new DrillError(
        '/backups/monday.db was written by etcd 3.7, and etcd 3.6.16 does not start from it. Choose etcd 3.7 or newer with `--etcd`.',
      ),
    );
    expect(() => refuseNewer({ ...of37, version: '', clusterVersion: '3.7.0' }, '3.6.16')).toThrow(
      'written by etcd 3.7',
    );
    refuseNewer(of37, '3.7.3');
    // 3.5 does not look.
    refuseNewer(of37, '3.5.35');
    for (const etcd of ['3.5.35', '3.7.3']) refuseNewer({ ...summary, version: '3.6.0' }, etcd);
    refuseNewer({ ...summary, version: '' }, '3.4.23');
  });

  test('a downgrade to 3.4 is enabled in it, and etcd is 3.5', () => {
    const enabled = { ...summary, version: '', downgradeTo: '3.4.0' };
    expect(() => refuseNewer(enabled, '3.5.35')).toThrow('Choose etcd 3.4 or 3.6');
    for (const etcd of ['3.4.23', '3.6.16']) refuseNewer(enabled, etcd);
    const to36 = { ...summary, downgradeTo: '3.6.0' };
    expect(() => refuseNewer(to36, '3.5.35')).toThrow('Choose etcd 3.6 with');
    refuseNewer({ ...enabled, downgradeTo: '3.5.0' }, '3.5.35');
  });
});

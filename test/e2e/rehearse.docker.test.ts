import { globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Manifest } from '../../src/backup/take/manifest.ts';
import { openSnapshot } from '../../src/backup/snapshot/open-snapshot.ts';
import { type Access, openClient } from '../../src/etcd/client.ts';
import { countKeys } from '../../src/etcd/read-keys.ts';
import type { RunJson } from '../../src/report/formats/run-json.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import {
  changed,
  goldenSnapshot,
  ofNewerRelease,
  temporaryFolder,
  written,
} from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';
import { startWebhook } from '../fixtures/webhook.ts';

const env = { DRILL_PASSWORD: 'secret' };
const small = ['--etcd', '3.7.5', '--members', '1'];
const words = [...small, '--user', 'root'];

describe('drill rehearse', { timeout: 180_000 }, () => {
  test('compares a restored cluster with the file and its manifest', async () => {
    using folder = temporaryFolder();
    const file = written(folder.path, goldenSnapshot('3.7.3'));
    await writeManifest(file, { keys: 192 });
    await using webhook = await startWebhook();
    const { exitCode, stdout } = await drill(['rehearse', file, ...words], {
      env: { ...env, DRILL_WEBHOOK: webhook.url },
      cwd: folder.path,
    });
    expect(runIn(folder.path).machine).toMatch(/\d/);
    const statuses = runIn(folder.path).verdicts.map(({ assertion, status }) => [
      assertion,
      status,
    ]);
    expect(Object.fromEntries(statuses)).toEqual({
      'backup.file': 'held',
      'backup.manifest': 'violated',
      // The snapshot is from a cluster that is out of space, and restores its alarm.
      'backup.restores': 'violated',
      'backup.keyspace': 'held',
      'backup.members-agree': 'not-exercised',
      'backup.writes': 'violated',
      'backup.keys-stay': 'held',
      'backup.alarms': 'violated',
      'backup.quota': 'held',
      'backup.next-minor': 'not-exercised',
      'backup.live': 'not-exercised',
      'backup.changes': 'not-exercised',
    });
    expect(stdout).toContain('keys is 191, expected 192');
    expect(stdout).toContain('191 of 191 keys match (14.8 KiB), with revisions and leases');
    expect(exitCode).toBe(1);
    const cause = `exit code 1: ${runIn(folder.path).headline} See `;
    expect(webhook.told).toEqual([{ text: expect.stringContaining(cause) }]);
  });

  test('writes no key or value to the run folder, and keeps a cluster that requires its certificates', async () => {
    using folder = temporaryFolder();
    const planted = ['xy/k4y', 'S3cr3t'];
    const backup = changed((database) => {
      replace(database, 'ns/p42', 'xy/k4y');
      replace(database, 'pod 42', 'S3cr3t');
    });
    mkdirSync(join(folder.path, 'backup'));
    const file = written(join(folder.path, 'backup'), backup);
    // The backup has authentication on, and no password is given.
    const { stdout, stderr } = await drill(['rehearse', file, '--keep', ...small], {
      cwd: folder.path,
    });
    const [, name = ''] = / down (\S+)/.exec(stdout) ?? [];
    onTestFinished(async () => expect((await drill(['clean', name])).exitCode).toBe(0));
    expect(stdout).toContain('191 of 191 keys match');
    const [report = ''] = globSync(join(folder.path, 'reports/*/report.html'));
    const run = dirname(report);
    // The search finds them in the backup …
    expect(planted.filter((text) => hasText(join(folder.path, 'backup'), text))).toEqual(planted);
    // … and nowhere else.
    expect(hasText(run, '/registry/pods/')).toBe(true);
    expect(planted.filter((text) => hasText(run, text))).toEqual([]);
    expect(planted.filter((text) => `${stdout}${stderr}`.includes(text))).toEqual([]);
    expect(statSync(run).mode & 0o777).toBe(0o700);

    const [, address = ''] = /--endpoints https:\/\/(\S+)/.exec(stdout) ?? [];
    const [, certificates = ''] = /docker cp (\S+) "\$access"/.exec(stdout) ?? [];
    await docker(['cp', certificates, join(folder.path, 'access')]);
    const read = (pem: string) => readFileSync(join(folder.path, 'access', pem));
    const [ca, cert, key] = [read('ca.pem'), read('root.pem'), read('root-key.pem')];
    expect(await keysAt(address, { tls: { ca, cert, key } })).toBe(191);
    await expect(fetch(`http://${address}/version`)).rejects.toThrow('fetch failed');
    await expect(keysAt(address, { tls: { ca } })).rejects.toThrow(/certificate/);
  });

  test('removes its cluster when interrupted', async () => {
    using folder = temporaryFolder();
    const file = written(folder.path, goldenSnapshot('3.7.3'));
    await using started = startDrill(['rehearse', file, '--verbose', ...words], {
      env,
      cwd: folder.path,
    });
    await until('the restore', 60_000, () => started.says('✓ Restore') || undefined);
    started.signal('SIGINT');
    expect((await started.ended).exitCode).toBe(130);
    expect(runIn(folder.path).outcome).toBe('interrupted');
  });

  test.each<[string, (whole: Buffer) => Buffer, string[], string]>([
    [
      'a truncated file',
      (whole) => whole.subarray(0, 30_000),
      words,
      'is truncated: it has 30000 bytes of',
    ],
    [
      'an etcd that is too old',
      ofNewerRelease,
      words,
      'was written by etcd 3.8, and etcd 3.7.5 does not start from it',
    ],
  ])('rejects %s', async (_what, change, flags, message) => {
    using folder = temporaryFolder();
    const file = written(folder.path, change(goldenSnapshot('3.7.3')));
    const { exitCode, stderr } = await drill(['rehearse', file, ...flags], {
      env,
      cwd: folder.path,
    });
    expect(stderr).toContain(message);
    expect(exitCode).toBe(3);
  });
});

async function keysAt(address: string, access: Access): Promise<number> {
  await using client = openClient({ member: 'm1', address, ...access });
  return (await countKeys(client)).keys;
}

function runIn(folder: string): RunJson {
  const [path = ''] = globSync(join(folder, 'reports/*/run.json'));
  return JSON.parse(readFileSync(path, 'utf8')) as RunJson;
}

/** Whether a file in the folder contains this text. */
function hasText(folder: string, text: string): boolean {
  const files = globSync(join(folder, '**/*')).filter((path) => statSync(path).isFile());
  expect(files.length).toBeGreaterThan(0);
  return files.some((path) => readFileSync(path).includes(text));
}

/** Replaces every occurrence, because old pages of the file hold copies. */
function replace(database: Buffer, from: string, to: string): void {
  for (let at = database.indexOf(from); at >= 0; at = database.indexOf(from, at + 1))
    database.write(to, at);
}

/** The manifest that `drill backup` would write, except for `wrong`. */
async function writeManifest(file: string, wrong: Partial<Manifest>): Promise<void> {
  const { sizeBytes, sha256, revision, keys, members, version } = await openSnapshot(file);
  const [member = { id: '', name: '' }] = members;
  const manifest: Manifest = {
    format: 1,
    drillVersion: '0.1.0',
    file: 'backup.db',
    takenAt: '2026-01-14T09:30:00.000Z',
    verifiedAt: '2026-01-14T09:30:00.000Z',
    sizeBytes,
    sha256,
    revision,
    acknowledgedRevision: revision,
    keys,
    clusterId: 'cdf818194e3a8c32',
    member: { id: member.id, name: member.name },
    members: members.map(({ name, peerUrls }) => ({ name, peerUrls: [...peerUrls] })),
    etcdVersion: '3.7.5',
    storageVersion: version,
    ...wrong,
  };
  writeFileSync(`${file}.json`, JSON.stringify(manifest));
}

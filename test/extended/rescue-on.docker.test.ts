import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Rescued } from '../../src/backup/rescue/rescue.ts';
import { type EtcdClient, openClient } from '../../src/etcd/client.ts';
import type { Request } from '../../src/record/history/operation.ts';
import { startComposeProject } from '../fixtures/docker/compose-project.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { onHost, reinstall, withMember } from '../fixtures/docker/restore-hosts.ts';
import { startStagingHosts } from '../fixtures/docker/staging-hosts.ts';
import { drill, type DrillOptions, startDrill } from '../fixtures/drill.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const on = ['--on', 'prod.yaml'];
const rescue = ['rescue', ...on, '--to', 'backups'];

const commands =
  (options: DrillOptions) =>
  async (...words: string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await drill(words, options);
    expect(exitCode, stdout + stderr).toBe(0);
    return stdout;
  };

async function must(client: EtcdClient, request: Request): Promise<void> {
  expect((await client.perform(request, { deadlineMs: 30_000 })).status).toBe('ok');
}

test(
  'a Compose project gets compacted keys back, and then all its data',
  { timeout: 900_000 },
  async () => {
    using folder = temporaryFolder();
    const succeed = commands({ cwd: folder.path });
    await using project = await startComposeProject('drill-test-rescue');
    await succeed('attach', 'compose:drill-test-rescue', '--save', 'prod.yaml');
    await using client = openClient(await project.targetOf('etcd3'));
    const keys = Array.from({ length: 10 }, (_, at) => `app/${at}`);
    for (const key of keys) await must(client, { kind: 'put', key, value: 'v' });
    await must(client, { kind: 'delete', key: 'app/', end: 'app0' });
    await must(client, { kind: 'compact', revision: 12 });

    const past = await succeed(...rescue, '--until', '11');
    expect(past).toContain('revision 12: 10 keys that begin with app/; `--until 11` has them');
    const [, file = ''] = /^saved (.*)$/m.exec(past) ?? [];
    await succeed('recover', ...on, '--prefix', 'app/', '--from', file, '--yes');

    await project.compose('kill', 'etcd1');
    await project.inVolume('etcd1', 'rm -r /data/etcd');
    expect(await succeed(...rescue)).toContain('`drill diagnose --on prod.yaml`');

    await must(client, { kind: 'put', key: 'last', value: 'v' });
    await project.compose('kill', 'etcd2');
    await project.inVolume('etcd2', 'truncate -s 9000 /data/etcd/member/snap/db');
    const rescued = await succeed(...rescue);
    expect(rescued).toMatch(
      /etcd1 +stopped +missing +missing\n +etcd2 +stopped +damaged.*\n +etcd3 +running +whole/,
    );
    expect(rescued).toContain(
      'No acknowledged write is missing: the logs of 2 of 3 voters were read',
    );
    await succeed('restore', 'backups', ...on, '--yes');
    await using restored = openClient(await project.targetOf('etcd1'));
    expect(await keysIn(restored)).toEqual([...keys, 'last']);

    // No write shows that this backup is from after the restore, but the members' databases confirm the replay.
    const [, revision] = /-r(\d+)\.db/.exec(await succeed('backup', ...on, '--to', 'later')) ?? [];
    for (const key of keys) await must(restored, { kind: 'put', key, value: 'later' });
    const halfway = String(Number(revision) + 5);
    await succeed('rescue', ...on, '--to', 'later', '--until', halfway);
  },
);

test(
  'the replay uses the release of the members, and leaves nothing after `kill -9`',
  { timeout: 900_000 },
  async () => {
    using folder = temporaryFolder();
    const cwd = folder.path;
    await using project = await startComposeProject('drill-test-rescue-killed', '3.7.3');
    const succeed = commands({ cwd });
    await succeed('attach', 'compose:drill-test-rescue-killed', '--save', 'prod.yaml');
    await project.compose('kill');
    const to = join(cwd, 'backups');
    const copies = (): string[] =>
      (existsSync(to) ? readdirSync(to) : []).filter((name) => name.endsWith('.part'));
    await using killed = startDrill(rescue, { cwd });
    const work = await until('the copies', 120_000, () => copies()[0]);
    const replays = (...flags: string[]): Promise<string> =>
      docker(['ps', '--quiet', `--filter=volume=${join(to, work, 'replay')}`, ...flags]);
    await until('the replay', 120_000, async () => (await replays()) || undefined);
    killed.signal('SIGKILL');
    await until(
      'the end of the replay',
      120_000,
      async () => !(await replays('--all')) || undefined,
    );
    expect(copies()).toEqual([work]);

    const { manifest } = JSON.parse(await succeed(...rescue, '--json')) as Rescued;
    expect([manifest.etcdVersion, copies()]).toEqual(['3.7.3', []]);
  },
);

test(
  'hosts behind SSH are read, with separate logs and without a unit',
  { timeout: 900_000 },
  async () => {
    using folder = temporaryFolder();
    await using hosts = await startStagingHosts('rescue');
    const succeed = commands({ cwd: folder.path, env: hosts.env });
    const [one = '', two = '', three = ''] = hosts.names;
    await reinstall(hosts, [
      { dataFolder: '/srv/etcd data' },
      { dataFolder: '/srv/etcd', logFolder: '/srv/log/wal' },
      { dataFolder: '/srv/etcd' },
    ]);
    await succeed('attach', '--hosts', hosts.names.join(','), '--save', 'prod.yaml');
    await onHost(three, 'systemctl stop etcd; systemctl mask etcd');
    await withMember(hosts, 0, (client) => must(client, { kind: 'put', key: 'last', value: 'v' }));
    await onHost(one, "systemctl stop etcd; rm '/srv/etcd data/member/snap/db'");
    await onHost(two, 'systemctl stop etcd');
    expect(JSON.parse(await succeed(...rescue, '--json')) as Rescued).toMatchObject({
      members: [
        { state: 'stopped', standing: 'whole', database: 'missing' },
        { state: 'stopped', standing: 'whole' },
        { state: 'unreachable', standing: 'missing' },
      ],
      manifest: { keys: 1 },
    });
  },
);

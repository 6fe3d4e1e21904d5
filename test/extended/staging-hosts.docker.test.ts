import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type EtcdClient, openClient } from '../../src/etcd/client.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { type StagingHosts, startStagingHosts } from '../fixtures/docker/staging-hosts.ts';
import { drill, endingWithReasons, startRun } from '../fixtures/drill.ts';
import { metOnlyKnownBugs } from '../fixtures/met-only-known-bugs.ts';
import { startOtherApplication } from '../fixtures/other-application.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const folder = temporaryFolder();
const file = join(folder.path, 'staging.yaml');
let hosts: StagingHosts;
let clients: EtcdClient[] = [];
const withoutDocker = { DOCKER_HOST: `unix://${join(folder.path, 'no-engine.sock')}` };
/** Runs `drill` with an `ssh` that knows the hosts, on a machine without Docker. */
const onHosts = (...words: string[]) => drill(words, options());
const options = () => ({ env: { ...hosts.env, ...withoutDocker }, cwd: folder.path });

beforeAll(async () => {
  hosts = await startStagingHosts('staging');
  await until('the cluster to be found', 60_000, async () => {
    const { exitCode } = await onHosts('attach', '--hosts', hosts.names.join(','), '--save', file);
    return exitCode === 0 || undefined;
  });
  clients = hosts.addresses.map((address) =>
    openClient({ member: address, address, tls: hosts.tls }),
  );
}, 600_000);
afterAll(async () => {
  for (const client of clients) await client[Symbol.asyncDispose]();
  await hosts[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

test('finds the units with their certificates, and names what works there', async () => {
  const { stdout } = await onHosts('attach', file, '--save', file);
  expect(stdout).toMatch(/staging1.* etcd 3\.4\.\d+ +etcd\.service on staging1/);
  expect(stdout).toContain('flapping, disk-full, evict, kill');
  // The private key stays on its host.
  expect(readFileSync(file, 'utf8')).toContain('host: staging1\n  ca: /etc/etcd/ca.pem');
});

test.for(['partition', 'kill', 'pause', 'disk-full', 'leader-transfer', 'rolling-restart'])(
  '%s passes while another application loses nothing',
  async (name) => {
    const backup = await onHosts('backup', '--on', file, '--to', 'backups');
    expect(backup.exitCode, backup.stderr).toBe(0);
    const other = startOtherApplication(clients);
    // A short partition is inconclusive after a split vote, because it ends before the limit of the election.
    const length = name === 'partition' ? [] : ['--short'];
    await using run = await startRun([name, ...length, '--on', file, '--yes'], options());
    const { exitCode, stdout } = await run.ended;
    const found = await other.stop();
    // Debian's etcd 3.4 has some.
    expect(exitCode, endingWithReasons(stdout)).toBe(metOnlyKnownBugs(run.json()) ? 1 : 0);
    expect(stdout).not.toContain('not as before');
    expect(found).toMatchObject({ lost: [], foreign: [] });
    expect(found.acknowledged).toBeGreaterThan(100);
    for (const host of hosts.names)
      expect(await docker(['exec', host, 'sh', '-c', 'ls /run/drill 2>&1 || true'])).toContain(
        'No such file',
      );
  },
);

describe('a member that systemd restarts', () => {
  const on = ['--on', file, '--yes', '--without-backup'];
  const sh = (script: string) => docker(['exec', 'staging3', 'sh', '-c', script]);

  test('fails the drill if it panics once when drill starts it', async () => {
    const once = 'if rm /var/lib/etcd/panic; then echo panic: once; exit 2; fi; exec /usr/bin/etcd';
    const unit = `[Service]\nRestart=always\nExecStart=\nExecStart=/bin/sh -c "${once}"`;
    const dropIn = '/run/systemd/system/etcd.service.d';
    await sh(`mkdir -p ${dropIn}; echo '${unit}' >${dropIn}/panic.conf; touch /var/lib/etcd/panic`);
    await sh('systemctl daemon-reload');
    const { exitCode, stdout } = await onHosts('run', 'rolling-restart', '--short', ...on);
    await sh(`rm -r ${dropIn}; systemctl daemon-reload`);
    expect(stdout).toMatch(/staging3 .*crashed: panic: once/);
    expect(exitCode).toBe(1);
  });

  test('may take long to answer after its disk was full', async () => {
    const dropIn = '/run/systemd/system/etcd.service.d';
    // A process called etcd that has the database open looks like an etcd that is loading it.
    const slow =
      'exec 9</var/lib/etcd/default/member/snap/db; sleep 40 9<&-; exec /usr/bin/etcd 9<&-';
    const unit = '[Service]\nRestart=always\nExecStart=\nExecStart=/opt/etcd';
    const onAll = (script: string) =>
      Promise.all(hosts.names.map((host) => docker(['exec', host, 'sh', '-c', script])));
    await onAll(`echo '#!/bin/bash\n${slow}' >/opt/etcd; chmod +x /opt/etcd; mkdir -p ${dropIn}
echo '${unit}' >${dropIn}/slow.conf; systemctl daemon-reload`);
    const { exitCode, stdout } = await onHosts('run', 'disk-full', '--short', ...on);
    await onAll(`rm -r ${dropIn}; systemctl daemon-reload`);
    expect(exitCode, endingWithReasons(stdout)).toBe(0);
    expect(stdout).toMatch(/staging\d answered clients .* after its start/);
  });
});

describe('refuses, with a remedy,', () => {
  const refused = async (...words: string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await onHosts(...words);
    expect(exitCode).toBe(3);
    return stdout + stderr;
  };
  const kill = ['run', 'kill', '--on', file, '--yes', '--without-backup'];

  test('a host whose key is unknown', async () => {
    const [address = ''] = hosts.addresses[0]?.split(':') ?? [];
    hosts.configure(`Host stranger\n  HostName ${address}\n  UserKnownHostsFile /dev/null`);
    expect(await refused('attach', '--hosts', 'stranger')).toContain(
      'accept it with `ssh stranger`',
    );
  });

  test('a user whose sudo asks for a password', async () => {
    const script = 'useradd -m guest; cp -r /root/.ssh /home/guest; chown -R guest /home/guest';
    await docker(['exec', 'staging1', 'sh', '-c', script]);
    expect(await refused('attach', '--hosts', 'guest@staging1')).toContain('allow `sudo -n`');
  });

  test('faults for which a host has no program', async () => {
    await docker(['exec', 'staging2', 'mv', '/usr/sbin/iptables', '/usr/sbin/iptables.off']);
    const said = await refused('run', 'partition', '--on', file, '--yes', '--without-backup');
    await docker(['exec', 'staging2', 'mv', '/usr/sbin/iptables.off', '/usr/sbin/iptables']);
    expect(said).toContain('partition is not possible on staging2: the host has no `iptables`');
  });

  test('another host behind an endpoint', async () => {
    const swapped = join(folder.path, 'swapped.yaml');
    const text = readFileSync(file, 'utf8').replaceAll(
      /(?<=host: staging)[12](?=\n {2}-)/g,
      (number) => (number === '1' ? '2' : '1'),
    );
    writeFileSync(swapped, text);
    const said = await refused('run', 'kill', '--on', swapped, '--yes', '--without-backup');
    expect(said).toMatch(/The member staging\d .* does not run on (staging\d), but \1\./);
  });

  test('faults that take the quorum away', async () => {
    expect(await refused(...kill, '--set', 'mode=all')).toContain('takes the quorum away');
  });

  test('a cluster that is unhealthy', async () => {
    await docker(['exec', 'staging3', 'systemctl', 'stop', 'etcd']);
    const said = await refused(...kill);
    await docker(['exec', 'staging3', 'systemctl', 'start', 'etcd']);
    expect(said).toMatch(/1 of the 3 members does not answer: \S+:2379.*ECONNREFUSED/);
  });
});

test('sees `--force-new-cluster` in the variables of a unit', async () => {
  const sh = (script: string) => docker(['exec', 'staging3', 'sh', '-ec', script]);
  await sh('echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/default/etcd');
  const { stdout } = await onHosts('attach', file);
  // The file stays edited until the next test restarts the member.
  await sh("sed -i '/FORCE_NEW_CLUSTER/d' /etc/default/etcd");
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
    'on staging3: its next start has `--force-new-cluster`',
  );
});

test('sees a move of the folder that `BindPaths=` mounts', async () => {
  const sh = (script: string) => docker(['exec', 'staging3', 'sh', '-ec', script]);
  const diagnosed = async () => (await onHosts('diagnose', '--on', file, '--quick')).stdout;
  const dropIn = '/run/systemd/system/etcd.service.d';
  await sh(`systemctl stop etcd; cp -a /var/lib/etcd/default /srv/etcd; mkdir -p ${dropIn}
echo '[Service]\nBindPaths=-/srv/etcd:/var/lib/etcd/default /usr/share:/mnt' >${dropIn}/bind.conf
systemctl daemon-reload; systemctl start etcd`);
  const before = await diagnosed();
  await sh('mv /srv/etcd /srv/old');
  const after = await diagnosed();
  await sh(`systemctl stop etcd; rm -r ${dropIn} /var/lib/etcd/default; mv /srv/old /var/lib/etcd/default
systemctl daemon-reload; systemctl start etcd`);
  expect([before, after].map((each) => each.includes('would not come back'))).toEqual([
    false,
    true,
  ]);
});

// Last, because the member loses its data.
test('doubts another owner of a state folder, and sees a move on the host', async () => {
  const sh = (script: string) => docker(['exec', 'staging3', 'sh', '-ec', script]);
  const diagnosed = async () =>
    (await onHosts('diagnose', '--on', file, '--quick', '--verbose')).stdout.replaceAll(
      /\s+/g,
      ' ',
    );
  const dropIn = '/run/systemd/system/etcd.service.d';
  await sh(`systemctl stop etcd; cp -a /var/lib/etcd/default /var/lib/own; mkdir -p ${dropIn}
echo '[Service]\nDynamicUser=yes\nStateDirectory=own' >${dropIn}/own.conf
echo '\nETCD_DATA_DIR=/var/lib/own' >>/etc/default/etcd; systemctl daemon-reload; systemctl start etcd`);
  expect(await diagnosed()).toContain('no sign that a member has lost files');
  await sh('chown -R root: /var/lib/private/own/member');
  expect(await diagnosed()).toContain('belongs to another user');
  await sh('mv /var/lib/private/own /var/lib/private/old');
  expect(await diagnosed()).toContain('was deleted, moved or replaced while it runs');
});

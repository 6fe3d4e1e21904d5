/**
 * `npm run bench:restore [megabytes]`: restores a backup of 1 GB on three hosts with systemd, by hand and with `drill restore`,
 * each over a dead and over a running cluster, and then replaces a member. Fails if a ratio is above its limit.
 */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { openClient } from '../src/etcd/client.ts';
import { onHost, reinstall, withMember } from '../test/fixtures/docker/restore-hosts.ts';
import { startStagingHosts } from '../test/fixtures/docker/staging-hosts.ts';
import { drill } from '../test/fixtures/drill.ts';
import { temporaryFolder } from '../test/fixtures/snapshots.ts';
import { startSingleEtcd } from '../test/fixtures/docker/single-etcd.ts';
import { seconds, timed } from './lib/figures.ts';
import { table } from './lib/table.ts';

const megabytes = Number(process.argv[2] ?? 1000);
/** Near the size of an object of Kubernetes. With its key, it fills two pages. */
const valueBytes = 8000;
const putsPerTxn = 125;
const dataFolder = '/srv/etcd';

using folder = temporaryFolder();
await using hosts = await startStagingHosts('bench-restore');
await reinstall(
  hosts,
  hosts.names.map(() => ({ dataFolder })),
);
await must('attach', '--hosts', hosts.names.join(','), '--save', 'cluster.yaml');
const backup = await makeBackup();

await killAll();
const deadByHandMs = await longestOutage(async () => {
  await Promise.all(hosts.names.map(copyTo));
  await byHand();
});
await tidy(`${dataFolder}.old`);
// The copy does not count here, because the cluster serves meanwhile.
const runningByHandMs = await longestOutage(byHand);
await tidy(`${dataFolder}.old /srv/backup.db`);

const restore = () => must('restore', backup, '--on', 'cluster.yaml', '--new-addresses', '--yes');
const runningMs = await longestOutage(restore);
await tidy(`${dataFolder}/member.before-*`);
await killAll();
const deadMs = await longestOutage(restore);
await tidy(`${dataFolder}/member.before-*`);
const replaceMs = await timed(() =>
  must('replace', hosts.names[2] ?? '', '--on', 'cluster.yaml', '--yes'),
);

const rows = [
  { title: 'dead cluster, from the command', ms: deadMs, byHandMs: deadByHandMs, limit: 1.2 },
  { title: 'running cluster, outage', ms: runningMs, byHandMs: runningByHandMs, limit: 0.5 },
];
console.log(
  table([
    [`${megabytes} MB: seconds without a read`, 'drill', 'by hand', 'ratio', 'limit'],
    ...rows.map(({ title, ms, byHandMs, limit }) => [
      title,
      seconds(ms),
      seconds(byHandMs),
      (ms / byHandMs).toFixed(2),
      limit.toFixed(2),
    ]),
  ]),
);
console.log(`replace took ${seconds(replaceMs)} s.`);
process.exitCode = rows.every(({ ms, byHandMs, limit }) => ms <= limit * byHandMs) ? 0 : 1;

function killAll(): Promise<void> {
  return onEach(() => 'systemctl kill -s KILL etcd; systemctl stop etcd; sync');
}

/** No measurement pays for the writes of the one before. */
function tidy(paths: string): Promise<void> {
  return onEach(() => `rm -r ${paths}; sync`);
}

async function copyTo(host: string): Promise<void> {
  const write = `ssh ${host} "sudo sh -c 'cat >/srv/backup.db'" <"$0"`;
  await execa('sh', ['-c', write, backup], { env: hosts.env });
}

async function must(...words: string[]): Promise<void> {
  const { exitCode, stdout, stderr } = await drill(words, { env: hosts.env, cwd: folder.path });
  if (exitCode !== 0) throw new Error(`drill ${words.join(' ')} failed:\n${stdout}\n${stderr}`);
  if (words.includes('--yes')) console.log(stdout);
}

async function makeBackup(): Promise<string> {
  await using etcd = await startSingleEtcd({ flags: ['--unsafe-no-fsync'] });
  await using client = openClient({ member: 'etcd', address: etcd.address });
  const value = 'v'.repeat(valueBytes);
  for (let txn = 0; txn < megabytes; txn += 1) {
    const success = Array.from({ length: putsPerTxn }, (_, index) => ({
      kind: 'put' as const,
      key: `/objects/${txn}/${index}`,
      value,
    }));
    const outcome = await client.perform(
      { kind: 'txn', compare: [], success, failure: [] },
      { deadlineMs: 60_000 },
    );
    if (outcome.status !== 'ok') throw new Error(`a put failed: ${outcome.error.message}`);
  }
  await must('backup', '--endpoints', etcd.address, '--to', 'backups');
  return globSync(join(folder.path, 'backups/*.db'))[0] ?? '';
}

async function onEach(script: (name: string, index: number) => string): Promise<void> {
  await Promise.all(hosts.names.map((name, index) => onHost(name, script(name, index))));
}

/** At its fastest: on all hosts at once, without typing. */
async function byHand(): Promise<void> {
  const urls = hosts.addresses.map((address) => `https://${address.replace(/\d+$/, '2380')}`);
  const cluster = hosts.names.map((name, index) => `${name}=${urls[index]}`).join(',');
  const token = `by-hand-${Date.now()}`;
  await onEach(() => 'systemctl stop etcd');
  await onEach(
    (name, index) => `mv ${dataFolder} ${dataFolder}.old
etcdutl snapshot restore /srv/backup.db --data-dir ${dataFolder} --name ${name} --initial-cluster ${cluster} --initial-cluster-token ${token} --initial-advertise-peer-urls ${urls[index]} --bump-revision 1000000000 --mark-compacted
chown -R etcd: ${dataFolder}
systemctl start --no-block etcd`,
  );
  await Promise.all(hosts.names.map((_, index) => withMember(hosts, index, async () => undefined)));
}

/** The longest time in which no member answered a linearizable read. */
async function longestOutage(work: () => Promise<void>): Promise<number> {
  let [answeredMs, longestMs, isDone] = [performance.now(), 0, false];
  const answered = (): void => {
    longestMs = Math.max(longestMs, performance.now() - answeredMs);
    answeredMs = performance.now();
  };
  const probes = hosts.addresses.map(async (address) => {
    await using client = openClient({ member: address, address, tls: hosts.tls });
    for (let isLast = false; !isLast; await pause(100)) {
      isLast = isDone;
      const read = await client.perform({ kind: 'range', key: 'x' }, { deadlineMs: 1000 });
      if (read.status === 'ok' || isLast) answered();
    }
  });
  await work().finally(() => (isDone = true));
  await Promise.all(probes);
  return longestMs;
}

/**
 * `npm run bench:rescue [megabytes]`: rescues a member with 2 GB of data and five full log files, and compares that with
 * `etcdutl snapshot restore` and a start of etcd that applies the same log. Fails above twice that time, or 500 MB.
 */
import { copyFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { trimDatabase } from '../src/backup/rescue/replay/data-folder.ts';
import type { Rescued } from '../src/backup/rescue/rescue.ts';
import { logFilesIn } from '../src/backup/rescue/wal/log-files.ts';
import { writeStream } from '../src/backup/take/write-stream.ts';
import { connectEngine } from '../src/docker/connect-engine.ts';
import { resolveEtcdImage } from '../src/docker/images/resolve-etcd-image.ts';
import { runOnce } from '../src/docker/run-once.ts';
import { openAdmin } from '../src/etcd/admin.ts';
import { type EtcdClient, openClient } from '../src/etcd/client.ts';
import { startSingleEtcd } from '../test/fixtures/docker/single-etcd.ts';
import { seconds, timed } from './lib/figures.ts';
import { table } from './lib/table.ts';

const databaseBytes = Number(process.argv[2] ?? 2000) * 1e6;
/** Written after the backup, so that it is at the beginning of five files of 64 MB. */
const loggedBytes = 280e6;
const valueBytes = 6000;
const putsPerTxn = 4;
const limits = { ratio: 2, megabytes: 500 };
const request = '3.7.5';
const quota = `--quota-backend-bytes=${8 * 2 ** 30}`;

const folder = mkdtempSync(join(tmpdir(), 'drill-bench-rescue-'));
const [member, backup] = [join(folder, 'm1'), join(folder, 'backup.db')];
const database = join(member, 'member/snap/db');
let keys = 0;
try {
  await makeFiles();
  const restoreMs = await timed(restore);
  const startMs = await start();
  const fromOwn = await rescue();
  rmSync(database);
  const fromBackup = await rescue('--backup', backup);
  const ratioOf = ({ tookMs }: { tookMs: number }): number => tookMs / (restoreMs + startMs);
  const row = (name: string, run: typeof fromOwn) => [
    name,
    seconds(run.tookMs),
    ratioOf(run).toFixed(2),
    run.megabytes.toFixed(0),
  ];
  console.log(
    table([
      [`${keys} keys`, 'seconds', 'ratio', 'MB'],
      ['etcdutl snapshot restore', seconds(restoreMs)],
      ['start of etcd', seconds(startMs)],
      row("rescue from the member's database", fromOwn),
      row('rescue from the backup', fromBackup),
    ]),
  );
  const isWithin = (run: typeof fromOwn): boolean =>
    ratioOf(run) <= limits.ratio && run.megabytes <= limits.megabytes;
  process.exitCode = isWithin(fromOwn) && isWithin(fromBackup) ? 0 : 1;
} finally {
  rmSync(folder, { recursive: true });
}

async function makeFiles(): Promise<void> {
  mkdirSync(member);
  await withEtcd(1000, async (client) => {
    const admin = openAdmin(client);
    while ((await admin.status()).dbSizeBytes < databaseBytes - loggedBytes)
      await write(client, 20e6);
    await writeStream(client, backup);
  });
  await withEtcd(1e9, (client) => write(client, loggedBytes));
  // As etcd does every 30 s: five full files, and the current one.
  for (const file of (await logFilesIn(join(member, 'member/wal'))).slice(0, -6)) rmSync(file);
}

async function withEtcd(snapshotCount: number, use: (client: EtcdClient) => Promise<void>) {
  const flags = [quota, `--snapshot-count=${snapshotCount}`];
  await using etcd = await startSingleEtcd({ request, dataDir: member, flags });
  await using client = openClient({ member: 'etcd', address: etcd.address });
  await use(client);
}

async function write(client: EtcdClient, bytes: number): Promise<void> {
  const last = keys + bytes / valueBytes;
  const writer = async (): Promise<void> => {
    while (keys < last) {
      keys += putsPerTxn;
      const success = Array.from({ length: putsPerTxn }, (_, at) => {
        return {
          kind: 'put',
          key: `/registry/pods/${keys - at}`,
          value: `${keys}.`.padEnd(valueBytes, 'v'),
        } as const;
      });
      const outcome = await client.perform(
        { kind: 'txn', compare: [], success, failure: [] },
        { deadlineMs: 60_000 },
      );
      if (outcome.status !== 'ok') throw new Error(`a put failed: ${outcome.error.message}`);
    }
  };
  await Promise.all(Array.from({ length: 32 }, writer));
}

async function restore(): Promise<void> {
  const engine = await connectEngine({ env: process.env });
  const image = await resolveEtcdImage({ engine, request, announce: (_title, task) => task() });
  const { status, output } = await runOnce(engine, {
    image: image.reference,
    command: ['etcdutl', 'snapshot', 'restore', '/files/backup.db', '--data-dir=/files/restored'],
    hostConfig: { Binds: [`${folder}:/files`] },
    deadlineMs: 600_000,
  });
  if (status !== 0) throw new Error(output);
}

/** On a copy of the member that has the database of the backup. */
async function start(): Promise<number> {
  rmSync(join(folder, 'restored'), { recursive: true });
  const copy = join(folder, 'copy');
  cpSync(member, copy, { recursive: true, filter: (path) => path !== database });
  copyFileSync(backup, join(copy, 'member/snap/db'));
  await trimDatabase(join(copy, 'member/snap/db'));
  await execa('sync', ['-f', copy]);
  const startedMs = performance.now();
  const etcd = await startSingleEtcd({ request, dataDir: copy, flags: [quota] });
  const tookMs = performance.now() - startedMs;
  await etcd[Symbol.asyncDispose]();
  rmSync(copy, { recursive: true });
  return tookMs;
}

async function rescue(...more: string[]) {
  const [to, peak] = [join(folder, 'rescued'), join(folder, 'peak')];
  const measure = `import { writeFileSync } from 'node:fs';
process.on('exit', () => writeFileSync(${JSON.stringify(peak)}, String(process.resourceUsage().maxRSS)));`;
  const words = ['src/cli/main.ts', 'rescue', member, '--to', to, '--json', ...more];
  const startedMs = performance.now();
  const { stdout } = await execa(process.execPath, [
    '--import',
    `data:text/javascript,${encodeURIComponent(measure)}`,
    ...words,
  ]);
  const tookMs = performance.now() - startedMs;
  const { manifest } = JSON.parse(stdout) as Rescued;
  if (manifest.keys !== keys) throw new Error(`${manifest.keys} of ${keys} keys were rescued`);
  rmSync(to, { recursive: true });
  return { tookMs, megabytes: (Number(readFileSync(peak, 'utf8')) * 1024) / 1e6 };
}

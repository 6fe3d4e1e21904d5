/**
 * `npm run bench:rehearse [keys]`: runs `drill rehearse` on a snapshot with a million keys, and prints the
 * time of each phase. Fails if it needs more memory than the limit.
 */
import { createWriteStream, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { execa } from 'execa';
import { type EtcdClient, openClient } from '../src/etcd/client.ts';
import { snapshot } from '../src/etcd/snapshot.ts';
import type { TxnOp } from '../src/record/history/operation.ts';
import type { RunJson } from '../src/report/formats/run-json.ts';
import { startSingleEtcd } from '../test/fixtures/docker/single-etcd.ts';
import { seconds, timed } from './lib/figures.ts';
import { table } from './lib/table.ts';

const keys = Number(process.argv[2] ?? 1_000_000);
const valueBytes = 512;
const putsPerTxn = 1000;
const clients = 4;
/** Less than the size of the file, which must not be read as a whole. */
const limitMegabytes = 475;
const version = '3.5.35';

const folder = mkdtempSync(join(tmpdir(), 'drill-bench-rehearse-'));
try {
  const file = join(folder, 'million.db');
  const writtenMs = await timed(() => makeSnapshot(file));
  const { exitCode } = await execa(
    process.execPath,
    ['src/cli/main.ts', 'rehearse', file, '--etcd', version, '--output', join(folder, 'reports')],
    { stdio: 'inherit', reject: false },
  );
  const [path = ''] = globSync(join(folder, 'reports/*/run.json'));
  const { steps, backup, durationMs, outcome } = JSON.parse(readFileSync(path, 'utf8')) as RunJson;
  if (backup === null) throw new Error('the run has no backup');
  const { snapshot: found, peakMemoryBytes = Number.NaN } = backup;
  const peak = megabytes(peakMemoryBytes);
  console.log(
    table([
      ['', 'seconds'],
      ['create the snapshot', seconds(writtenMs)],
      ...steps.map(({ name, startMs, endMs }) => [name, seconds(endMs - startMs)]),
      ['rehearsal, without reading the file', seconds(durationMs)],
    ]),
  );
  console.log(
    table([
      ['', 'MB', 'limit'],
      ['snapshot', String(megabytes(found.sizeBytes)), ''],
      ['peak memory of drill', String(peak), String(limitMegabytes)],
    ]),
  );
  console.log(`${found.keys} keys, ${outcome}`);
  const held = exitCode === 0 && found.keys === keys;
  const isStreamed = peak <= limitMegabytes && megabytes(found.sizeBytes) > limitMegabytes;
  process.exitCode = held && isStreamed ? 0 : 1;
} finally {
  rmSync(folder, { recursive: true });
}

async function makeSnapshot(file: string): Promise<void> {
  await using etcd = await startSingleEtcd({
    request: version,
    flags: [
      `--max-txn-ops=${putsPerTxn}`,
      `--quota-backend-bytes=${8 * 2 ** 30}`,
      '--unsafe-no-fsync',
    ],
  });
  await using client = openClient({ member: 'etcd', address: etcd.address });
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < keys) {
      const from = next;
      next += putsPerTxn;
      await putAll(client, from, Math.min(next, keys));
    }
  };
  await Promise.all(Array.from({ length: clients }, writer));
  const chunks = snapshot(client, { idleMs: 30_000 });
  await pipeline(Readable.from(chunks), createWriteStream(file, { mode: 0o600 }));
}

async function putAll(client: EtcdClient, from: number, to: number): Promise<void> {
  const success: TxnOp[] = [];
  for (let index = from; index < to; index += 1) {
    const key = `/registry/kind${index % 20}/namespace/object-${String(index).padStart(7, '0')}`;
    success.push({ kind: 'put', key, value: `${index}.`.padEnd(valueBytes, 'v') });
  }
  const request = { kind: 'txn', compare: [], success, failure: [] } as const;
  const outcome = await client.perform(request, { deadlineMs: 60_000 });
  if (outcome.status !== 'ok') throw new Error(`a put failed: ${outcome.error.message}`);
}

function megabytes(bytes: number): number {
  return Math.round(bytes / 2 ** 20);
}

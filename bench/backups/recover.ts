import { execa } from 'execa';
import { KV } from '../../src/etcd/proto/etcd_pb.js';
import { countKeys, endOf } from '../../src/etcd/read-keys.ts';
import { rpc } from '../../src/etcd/rpc.ts';
import { cpuMsOf, measure, memoryOf, peakDuring } from '../lib/measure.ts';
import { onePart, prefix } from './fill.ts';
import type { Member } from './member.ts';
import type { Programs } from './programs.ts';
import { memoryRow, ratioRow, type Row } from './rows.ts';

const lastKey = `${prefix}the-last-write`;

/** Deletes a tenth of the keys, as by mistake. Returns the revision before. */
export async function deletePart({ client }: Member): Promise<number> {
  const { revision } = await countKeys(client);
  const key = Buffer.from(onePart);
  await rpc(client, KV.method.deleteRange, { key, rangeEnd: endOf(key) }, 60_000);
  await rpc(client, KV.method.put, { key: Buffer.from(lastKey) }, 60_000);
  return revision;
}

/** Lists all revisions. Each program gets a member that has just started, because Go keeps memory that it has used. */
export async function listingRows(
  { drill, etcdctl }: Programs,
  start: () => Promise<Member>,
): Promise<Row[]> {
  const other = await loadOf(start, (address) => watchAll(etcdctl, address));
  const own = await loadOf(start, (address) =>
    measure([...drill, 'recover', '--prefix', prefix, '--since', '1', '--endpoints', address]),
  );
  return [
    ratioRow('recover / etcdctl watch: CPU time of the member', own.cpuMs, other.cpuMs, 1.5),
    memoryRow('recover / etcdctl watch: added memory of the member', own.bytes, other.bytes),
  ];
}

async function loadOf(start: () => Promise<Member>, work: (address: string) => Promise<unknown>) {
  await using member = await start();
  // Without the pages of the database, which belong to the kernel's cache.
  const memory = (): number => memoryOf(member.pid, 'RssAnon');
  const [cpuMs, bytes] = [cpuMsOf(member.pid, 'own'), memory()];
  const peak = await peakDuring(work(member.client.target.address), memory);
  return { cpuMs: cpuMsOf(member.pid, 'own') - cpuMs, bytes: peak - bytes };
}

async function watchAll(etcdctl: string, address: string): Promise<void> {
  const words = ['watch', '--prefix', prefix, '--prev-kv', '--rev=1', `--endpoints=${address}`];
  const watch = execa(etcdctl, words, { buffer: false, reject: false });
  let end = Buffer.alloc(0);
  for await (const chunk of watch.stdout as AsyncIterable<Buffer>) {
    end = Buffer.concat([end.subarray(-lastKey.length), chunk]);
    if (end.includes(lastKey)) break;
  }
  watch.kill();
  await watch;
  if (!end.includes(lastKey)) throw new Error('etcdctl ended before the last write');
}

export async function writeBackRow(
  { drill }: Programs,
  { client }: Member,
  revision: number,
): Promise<Row> {
  const words = ['--prefix', prefix, '--revision', `${revision}`, '--yes'];
  const cost = await measure([...drill, 'recover', ...words, '--endpoints', client.target.address]);
  return memoryRow('recover --yes: memory', cost.peakBytes);
}

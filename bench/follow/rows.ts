import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { readCatalog } from '../../src/backup/continuous/files/chains.ts';
import { findMoment } from '../../src/backup/continuous/moment/find-moment.ts';
import { openAdmin } from '../../src/etcd/admin.ts';
import type { EtcdClient } from '../../src/etcd/client.ts';
import { KV } from '../../src/etcd/proto/etcd_pb.js';
import { countKeys } from '../../src/etcd/read-keys.ts';
import { rpc } from '../../src/etcd/rpc.ts';
import { messageOf } from '../../src/lib/errors.ts';
import { privateFolder } from '../../src/lib/private-folder.ts';
import type { Request } from '../../src/record/history/operation.ts';
import { until } from '../../test/fixtures/until.ts';
import type { Member } from '../backups/member.ts';
import { seconds, timed } from '../lib/figures.ts';
import { cpuMsOf, memoryOf } from '../lib/measure.ts';

interface Place {
  readonly member: Member;
  readonly programs: { readonly etcd: string; readonly etcdctl: string };
  readonly folder: string;
}

interface Result {
  readonly name: string;
  readonly figure: string;
  readonly goal: string;
  readonly isMet: boolean;
  readonly note: string;
}

/** The longest comes last. Each limits its time, so that all take about three minutes on two slow cores. */
export const rows = { delay, cpu, memory, replay };

const writers = 128;
const value = 'v'.repeat(256);
const putOf = (at: number) =>
  ({ kind: 'put', key: `/registry/pods/${at % 10_000}`, value }) as const;

async function delay({ member: { client }, folder }: Place): Promise<Result> {
  await write(client, { withinMs: 1000 });
  const { perSecond: topRate } = await write(client, { withinMs: 3000 });
  const words = [
    'bench/follow/timed-follower.ts',
    privateFolder(join(folder, 'backups')),
    client.target.address,
  ];
  await using follower = start(process.execPath, words);
  const synced: number[][] = [];
  createInterface(follower.stdout).on('line', (line) => synced.push(line.split(' ').map(Number)));
  await until('the follower', 60_000, () => synced[0]);
  const answers: [revision: number, atMs: number][] = [];
  const { count, perSecond } = await write(client, {
    withinMs: 10_000,
    rate: topRate / 2,
    onAnswer: (revision) => answers.push([revision, Date.now()]),
  });
  const syncedMs = (revision: number) => synced.find(([saved = 0]) => saved >= revision)?.[1];
  const { revision: last } = await countKeys(client);
  await until('the last revision', 60_000, () => syncedMs(last));
  const delays = answers
    .map(([revision, atMs]) => (syncedMs(revision) ?? Infinity) - atMs)
    .toSorted((a, b) => a - b);
  const p99 = delays[Math.floor(0.99 * delays.length)] ?? Infinity;
  return {
    name: 'from the answer to the disk, 99%',
    figure: `${p99} ms`,
    goal: '1000 ms',
    isMet: p99 <= 1000,
    note: `delay: ${count} writes at ${Math.round(perSecond)}/s; the top rate was ${Math.round(topRate)}/s; the longest took ${delays.at(-1)} ms`,
  };
}

/** Transactions keep their order only if each waits for the one before it. That takes minutes, so a sample is timed. */
async function replay(place: Place): Promise<Result> {
  const { member, programs, folder } = place;
  const wanted = 200_000;
  const revisions = await saveRevisions(place, wanted);
  const { revision } = await countKeys(member.client);
  const words = ['--until', `${revision}`, '--etcd-program', programs.etcd];
  const replayMs = await timed(
    async () =>
      void (await execa('./drill', ['backup', 'verify', join(folder, 'backups'), ...words])),
  );
  let sample = 0;
  const sampleMs = await timed(async () => {
    for (const endMs = performance.now() + 5000; performance.now() < endMs; sample += 1)
      await must(member.client, {
        kind: 'txn',
        compare: [],
        success: [putOf(sample)],
        failure: [],
      });
  });
  const sentMs = (sampleMs * revisions) / sample;
  return {
    name: `replay of ${revisions} revisions, against transactions (extrapolated)`,
    figure: `${(sentMs / replayMs).toFixed(1)} times as fast`,
    goal: '5 times',
    isMet: sentMs / replayMs >= 5,
    note: `replay: ${revisions} of ${wanted} revisions in ${seconds(replayMs)} s; ${sample} transactions took ${seconds(sampleMs)} s, so all would take ${seconds(sentMs)} s`,
  };
}

/** Returns how many revisions follow the only full backup: fewer than `count` if writing them takes too long. */
async function saveRevisions(place: Place, count: number): Promise<number> {
  const { client } = place.member;
  // A full backup from before etcd has recorded its storage version is replaced after a minute.
  const version = async () => (await openAdmin(client).status(2000)).storageVersion || undefined;
  await until('the storage version', 15_000, version);
  await using follower = await startFollower(place);
  const written = await write(client, { count, withinMs: 75_000 });
  await follower.caughtUp();
  const { backups } = await readCatalog(join(place.folder, 'backups'));
  if (backups.length !== 1)
    throw new Error(`${backups.length} full backups were taken, so a replay would skip revisions`);
  return written.count;
}

/** Each watcher has two turns, in the order A B B A, because the database grows. */
async function cpu(place: Place): Promise<Result> {
  const { member, programs } = place;
  const [count, rate] = [3000, 1000];
  const spent = { drill: 0, etcdctl: 0 };
  const watch = ['--endpoints', member.client.target.address, 'watch', '--prefix', ''];
  for (const [turn, who] of (['drill', 'etcdctl', 'etcdctl', 'drill'] as const).entries()) {
    await using watcher =
      who === 'drill'
        ? await startFollower(place, `backups-${turn}`)
        : startWatch(programs.etcdctl, watch);
    await pause(1000);
    const before = cpuMsOf(member.pid, 'own');
    await write(member.client, { count, rate });
    spent[who] += cpuMsOf(member.pid, 'own') - before;
    // A watcher that has ended costs nothing.
    await watcher.caughtUp();
  }
  const ratio = spent.drill / spent.etcdctl;
  return {
    name: "the member's CPU time, against etcdctl",
    figure: `${ratio.toFixed(2)} times`,
    goal: '1.2 times',
    isMet: ratio <= 1.2,
    note: `cpu: ${spent.drill} ms against ${spent.etcdctl} ms, for ${2 * count} writes at up to ${rate}/s`,
  };
}

async function memory(place: Place): Promise<Result> {
  const { client } = place.member;
  const [keys, perTxn] = [100_000, 100];
  await using follower = await startFollower(place);
  for (let first = 0; first < keys; first += perTxn) {
    const success = Array.from({ length: perTxn }, (_, at) => ({
      ...putOf(0),
      key: `/registry/pods/default/pod-${first + at}`,
    }));
    await must(client, { kind: 'txn', compare: [], success, failure: [] });
  }
  await follower.caughtUp();
  const megabytes = (): number => Math.round(memoryOf(follower.pid, 'VmHWM') / 1e6);
  const before = megabytes();
  const all = { key: Buffer.from('/registry/'), rangeEnd: Buffer.from('/registry0') };
  await rpc(client, KV.method.deleteRange, all, 30_000);
  await follower.caughtUp();
  return {
    name: 'peak memory of the follower',
    figure: `${megabytes()} MB`,
    goal: '300 MB',
    isMet: megabytes() < 300,
    note: `memory: ${before} MB before one transaction deleted ${keys} keys`,
  };
}

async function startFollower({ member: { client }, folder }: Place, name = 'backups') {
  const to = join(folder, name);
  const follower = start('./drill', [
    'backup',
    '--follow',
    '--to',
    to,
    '--endpoints',
    client.target.address,
  ]);
  follower.stdout.resume();
  const caughtUp = async (): Promise<void> => {
    const { revision } = await countKeys(client);
    const isSaved = async () => findMoment(await readCatalog(to)).position.revision >= revision;
    // A `DrillError`, as for a folder without changes, would end the wait.
    const notYet = (error: unknown): never => {
      throw new Error(messageOf(error), { cause: error });
    };
    await until(
      'the follower',
      30_000,
      async () => (await isSaved().catch(notYet)) || undefined,
      500,
    );
  };
  await caughtUp().catch(async (error: unknown) => {
    await follower[Symbol.asyncDispose]();
    throw error;
  });
  return { ...follower, caughtUp };
}

function startWatch(etcdctl: string, words: readonly string[]) {
  const watcher = start(etcdctl, words);
  let hasPrinted = false;
  watcher.stdout.on('data', () => (hasPrinted = true));
  const caughtUp = () => until('an event from etcdctl', 5000, () => hasPrinted || undefined);
  return { ...watcher, caughtUp };
}

function start(program: string, words: readonly string[]) {
  const running = execa(program, words, { reject: false, buffer: false, stderr: 'inherit' });
  return {
    pid: running.pid ?? 0,
    stdout: running.stdout,
    async [Symbol.asyncDispose]() {
      running.kill('SIGKILL');
      await running;
    },
  };
}

interface Writing {
  readonly count?: number;
  readonly withinMs?: number;
  /** Per second. */
  readonly rate?: number;
  readonly onAnswer?: (revision: number) => void;
}

/** Sends puts until the count or the time is reached. */
async function write(
  client: EtcdClient,
  { count = Infinity, withinMs = Infinity, rate = Infinity, onAnswer }: Writing,
): Promise<{ readonly count: number; readonly perSecond: number }> {
  const startedMs = performance.now();
  let sent = 0;
  const writer = async (): Promise<void> => {
    while (sent < count && performance.now() - startedMs < withinMs) {
      const at = (sent += 1);
      const earlyMs = startedMs + (1000 * at) / rate - performance.now();
      if (earlyMs > 0) await pause(earlyMs);
      const revision = await must(client, putOf(at));
      onAnswer?.(revision);
    }
  };
  await Promise.all(Array.from({ length: writers }, writer));
  return { count: sent, perSecond: (1000 * sent) / (performance.now() - startedMs) };
}

/** Returns the revision of the answer. */
async function must(client: EtcdClient, request: Request): Promise<number> {
  const outcome = await client.perform(request, { deadlineMs: 60_000 });
  if (outcome.status !== 'ok') throw new Error(`a write failed: ${outcome.error.message}`);
  return outcome.result.revision;
}

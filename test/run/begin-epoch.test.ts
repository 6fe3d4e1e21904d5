import { expect, test } from 'vitest';
import { historyAssertion } from '../../src/assertions/history-checks.ts';
import { oneLeaderPerTerm } from '../../src/assertions/one-leader-per-term.ts';
import type { Cluster } from '../../src/cluster/cluster.ts';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import { HashKVResponseSchema, RangeResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import { originOf } from '../../src/record/history/epoch.ts';
import { readHistory } from '../../src/record/history/read.ts';
import { wholeRange } from '../../src/record/history/whole-range.ts';
import { type RecordedRun, recordedRun } from '../../src/record/journal/recorded-run.ts';
import { beginEpoch, type EpochPlan } from '../../src/run/begin-epoch.ts';
import { openRecorder, type Recorder } from '../../src/run/recorder.ts';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';
import {
  elected,
  membership,
  memberState,
  put,
  putEvent,
  stream,
  view,
} from '../fixtures/run-builder.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const kept = { key: Buffer.from('k/2'), value: Buffer.from('value-2'), version: 1n };
const restored = {
  header: { revision: 2n },
  kvs: [{ ...kept, createRevision: 2n, modRevision: 2n }],
  count: 1n,
};

/** Records a run whose cluster returns to revision 2 when `use` calls `restore`. */
async function record(
  folder: string,
  use: (recorder: Recorder, restore: (start: () => Promise<void>) => Promise<unknown>) => unknown,
  {
    kind = 'restore',
    takenAt,
    signal = new AbortController().signal,
  }: { kind?: EpochPlan['kind']; takenAt?: string; signal?: AbortSignal } = {},
): Promise<RecordedRun> {
  await using etcd = await startFakeEtcd((method) =>
    method === 'HashKV' ? answer(HashKVResponseSchema, {}) : answer(RangeResponseSchema, restored),
  );
  await using client = openClient({ member: 'm1', address: etcd.address });
  const recorder = openRecorder(
    folder,
    () => undefined,
    (error) => expect.unreachable(String(error)),
  );
  const surroundings = {
    cluster: { members: [{ client, admin: openAdmin(client) }] } as unknown as Cluster,
    recorder,
    number: 2,
    signal,
    range: wholeRange(false),
  };
  const plan = { kind, restoredRevision: 2, ...(takenAt && { takenAt }) } as const;
  await use(recorder, (start) => beginEpoch(plan, start, surroundings));
  await recorder.history.close();
  await recorder.close();
  return recordedRun(recorder.events, readHistory(`${folder}/history.bin`));
}

test('what the old cluster does until it is stopped is not judged with the restored one', async () => {
  using folder = temporaryFolder();
  const run = await record(folder.path, async ({ history, nowMs, write }, restore) => {
    const written = (key: string, revision: number) =>
      history.operation(put(key, revision, { at: nowMs(), tookMs: 0 }));
    written('k/2', 2);
    written('k/old', 3);
    await restore(async () => {
      // Clients still open watches, and a member that lost its leader is elected.
      const old = [putEvent('k/2', 2), putEvent('k/old', 3)];
      for (const each of stream('m1', old, { at: nowMs() })) history.watch(each);
      write(elected('m2', 3, nowMs()));
      for (const state of ['killed', 'starting'] as const) write(memberState('m1', state, nowMs()));
      write(elected('m1', 3, nowMs()));
    });
    written('k/new', 3);
    const later = stream('m1', [putEvent('k/new', 3)], { from: 3, at: nowMs() });
    for (const each of later) history.watch(each);
  });
  const checks = [oneLeaderPerTerm(), historyAssertion('watch.reliable')];
  expect(checks.map(({ judge }) => judge(run).status)).toEqual(['held', 'held']);
});

test('a backup was taken when the journal says so, even if the clock has jumped since', async () => {
  using folder = temporaryFolder();
  const takenAt = new Date(Date.now() - 600_000).toISOString();
  const use: Parameters<typeof record>[1] = async ({ nowMs, write }, restore) => {
    write({ type: 'observation', t: nowMs(), name: 'backup-saved', data: { takenAt } });
    await restore(async () => undefined);
  };
  const run = await record(folder.path, use, { takenAt });
  expect(run.history.epochStarts?.[0]?.takenMs).toBeGreaterThanOrEqual(0);
});

test('an epoch begins even if the run is interrupted while its state is read', async () => {
  using folder = temporaryFolder();
  const use: Parameters<typeof record>[1] = (_, restore) =>
    expect(restore(async () => undefined)).rejects.toThrow('interrupted');
  const run = await record(folder.path, use, {
    signal: AbortSignal.abort(new Error('interrupted')),
  });
  expect(run.history.epochStarts).toMatchObject([{ kind: 'restore' }]);
});

test.each([
  ['m1', 2],
  ['m2', 1],
])(
  'after m1 was forced, a cluster forced from %s has the data of epoch %i',
  async (second, origin) => {
    using folder = temporaryFolder();
    const use: Parameters<typeof record>[1] = async ({ nowMs, write }, force) => {
      for (const member of ['m1', 'm2']) write(memberState(member, 'killed', nowMs()));
      for (const member of ['m1', second])
        await force(async () => write(memberState(member, 'starting', nowMs())));
    };
    const { history } = await record(folder.path, use, { kind: 'force-new-cluster' });
    expect(originOf(history.epochStarts ?? [], 1)).toBe(origin);
  },
);

test.each([
  ['out', 1],
  ['voter', 2],
] as const)(
  'a survivor that ran as %s in between has the data of epoch %i',
  async (standing, origin) => {
    using folder = temporaryFolder();
    const use: Parameters<typeof record>[1] = async ({ nowMs, write }, force) => {
      write(memberState('m2', 'killed', nowMs()));
      await force(async () => write(memberState('m1', 'starting', nowMs())));
      write(membership('m2', standing, nowMs()));
      for (const state of ['starting', 'killed'] as const) write(memberState('m2', state, nowMs()));
      await force(async () => write(memberState('m2', 'starting', nowMs())));
    };
    const { history } = await record(folder.path, use, { kind: 'force-new-cluster' });
    expect(originOf(history.epochStarts ?? [], 1)).toBe(origin);
  },
);

test.each([
  ['old.db', null, 1],
  ['new.db', null, 2],
  ['old.db', 'm1', 2],
])(
  'a survivor was restored alone from %s, and then had the leader %s: epoch %i',
  async (file, leader, origin) => {
    using folder = temporaryFolder();
    const use: Parameters<typeof record>[1] = async ({ nowMs, write }, force) => {
      const save = (name: string) =>
        write({ type: 'observation', t: nowMs(), name: 'backup-saved', data: { file: name } });
      save('old.db');
      await force(async () => write(memberState('m1', 'starting', nowMs())));
      save('new.db');
      write({
        type: 'observation',
        t: nowMs(),
        name: 'restored-alone',
        member: 'm2',
        data: { file },
      });
      write(memberState('m2', 'starting', nowMs()));
      write(view('m2', leader, 2, nowMs()));
      await force(async () => write(memberState('m2', 'starting', nowMs())));
    };
    const { history } = await record(folder.path, use, { kind: 'force-new-cluster' });
    expect(originOf(history.epochStarts ?? [], 1)).toBe(origin);
  },
);

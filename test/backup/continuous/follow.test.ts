import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { expect, onTestFinished, test, vi } from 'vitest';
import { jobMetrics } from '../../../src/alerts/job-metrics.ts';
import { readToEnd } from '../../../src/backup/continuous/files/read-changes.ts';
import { followAny } from '../../../src/backup/continuous/follow/follow-any.ts';
import { follow } from '../../../src/backup/continuous/follow/follow.ts';
import { isFullBackupDue } from '../../../src/backup/continuous/follow/full-backup-due.ts';
import { openMembers } from '../../../src/backup/continuous/follow/members.ts';
import { openMonitor } from '../../../src/cli/backup/follow-monitor.ts';
import * as proto from '../../../src/etcd/proto/etcd_pb.js';
import type { Manifest } from '../../../src/backup/take/manifest.ts';
import { add, changesFolder, eventAt, type Write } from '../../fixtures/changes/folder.ts';
import { drillHere } from '../../fixtures/drill.ts';
import { answer, type FakeAnswer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { written } from '../../fixtures/snapshots.ts';
import { startWebhook } from '../../fixtures/webhook.ts';

/** How a member differs from one that continues the chain, which ends with the key `a` at revision 101. */
interface Member {
  readonly sends?: Readonly<Record<number, readonly Write[]>>;
  readonly revision?: number;
  readonly clusterId?: bigint;
  readonly moreKeys?: number;
  readonly auth?: { readonly enabled?: boolean; readonly authRevision?: bigint };
  readonly version?: string;
  readonly compactRevision?: bigint;
  readonly isCutOff?: true;
}

const history = { 101: ['a'], 102: ['b', '-a'], 103: [{ key: 'c', lease: 5n }] };

const chainAnd = (...members: readonly Member[]) => chainFrom({}, members);

async function chainFrom(base: Partial<Manifest>, members: readonly Member[]) {
  const place = await changesFolder({ hasClock: false });
  const chain = await place.begin('first', { revision: 100, ...base });
  add(chain, 'a');
  await chain.flush();
  const { keys } = chain.received;
  const calls: string[] = [];
  const start = async (member: Member, at: number) => {
    const {
      sends = history,
      revision = 103,
      clusterId = 7n,
      moreKeys = 0,
      version = '3.7.3',
    } = member;
    const header = { revision: BigInt(revision), clusterId };
    const answerTo = (method: string, request: Uint8Array): FakeAnswer => {
      calls.push(method);
      if (method === 'Status')
        return answer(proto.StatusResponseSchema, { version, storageVersion: '3.7.0' });
      if (method === 'LeaseTimeToLive')
        return answer(proto.LeaseTimeToLiveResponseSchema, { grantedTTL: 90n });
      const auth = {
        enabled: chain.auth.enabled,
        authRevision: BigInt(chain.auth.revision),
        ...member.auth,
      };
      if (method === 'AuthStatus') return answer(proto.AuthStatusResponseSchema, auth);
      if (member.isCutOff && !fromBinary(proto.RangeRequestSchema, request).serializable)
        return { code: 14, details: 'etcdserver: request timed out' };
      return answer(proto.RangeResponseSchema, { header, count: BigInt(keys + moreKeys) });
    };
    const events = Object.entries(sends).flatMap(([own, writes]) =>
      writes.map((each) => eventAt(Number(own), each)),
    );
    const { compactRevision } = member;
    const sent = create(
      proto.WatchResponseSchema,
      compactRevision ? { compactRevision, canceled: true } : { events },
    );
    const server = await startFakeEtcd(answerTo, () => [toBinary(proto.WatchResponseSchema, sent)]);
    onTestFinished(async () => server[Symbol.asyncDispose]());
    return { member: `m${at + 1}`, address: server.address };
  };
  const targets = await Promise.all(members.map(start));
  const readTargets = async () => targets;
  const request = {
    folder: place.folder,
    isOnce: true,
    readTargets,
    onBackup: () => expect.unreachable(),
  };
  return { ...place, chain, calls, request };
}

test.each<[string, string, Member]>([
  [
    'other-history',
    'has another write at the last revision',
    { sends: { ...history, 101: ['x'] } },
  ],
  ['other-history', 'has another number of keys', { moreKeys: 1 }],
  ['other-history', 'went back', { revision: 100 }],
  ['other-history', 'is in another cluster', { clusterId: 8n }],
  ['compacted', 'has compacted', { compactRevision: 102n }],
  ['users', 'has other users', { auth: { authRevision: 99n } }],
  ['users', 'has switched authentication off', { auth: { enabled: false } }],
  ['missing-revision', 'lacks the last revision', { sends: { 102: ['b'], 103: ['c'] } }],
  ['missing-revision', 'skips a revision', { sends: { 101: ['a'], 103: ['c'] } }],
])('the chain ends (%s) if the cluster %s, and nothing is added', async (reason, _, member) => {
  const { chain, request } = await chainAnd(member, { isCutOff: true });
  const before = chain.saved;
  using members = await openMembers(request.readTargets);
  const signal = AbortSignal.timeout(20_000);
  const gap = await followAny({
    chain,
    members,
    seen: {},
    isOnce: true,
    tell: () => undefined,
    signal,
  });
  await chain.flush();
  expect([gap, chain.saved]).toEqual([reason, before]);
});

test('one member that is cut off and one that has lost data make no gap', async () => {
  const { chain, request, catalog } = await chainAnd({ isCutOff: true }, { revision: 50 }, {});
  const told: string[] = [];
  const startedMs = Date.now();
  await chain[Symbol.asyncDispose]();
  const end = await follow({
    ...request,
    signal: AbortSignal.timeout(20_000),
    tell: (each) => void ('member' in each && told.push(`${each.event} ${each.member}`)),
  });
  expect(told).toEqual(['interrupted m1', 'interrupted m2', 'following m3']);
  expect(end?.currentMs).toBeGreaterThanOrEqual(startedMs);
  const [only, ...others] = (await catalog()).chains;
  const leases = new Map<bigint, number>();
  const read =
    only && readToEnd(only.files, (step) => step.leases?.forEach((ttl, id) => leases.set(id, ttl)));
  expect([read?.end.revision, leases, others]).toEqual([103, new Map([[5n, 90]]), []]);
});

test('a silent watch is not taken for a current folder, and a second follower is refused', async () => {
  const { chain, request } = await chainAnd({ sends: { 101: ['a'] } });
  const stop = new AbortController();
  const following = Promise.withResolvers<void>();
  const tell = ({ event }: { event: string }) =>
    void (event === 'following' && following.resolve());
  const first = follow({ ...request, signal: stop.signal, tell });
  await following.promise;
  await expect(follow({ ...request, signal: stop.signal, tell })).rejects.toThrow(
    'Another drill already saves changes in',
  );
  stop.abort();
  expect((await first)?.currentMs).toBe(chain.saved.currentMs);
});

test.each(['full backup', 'changes'])(
  'a follower that loses its %s claims no more freshness, and tries a full backup with new certificates',
  async (what) => {
    const { chain, request, folder } = await chainAnd({});
    const lost = join(folder, what === 'changes' ? what : chain.base.file);
    const stop = new AbortController();
    const now = performance.now.bind(performance);
    const clock = vi.spyOn(performance, 'now');
    onTestFinished(() => clock.mockRestore());
    let told: string[] = [];
    let reads = 0;
    let isRemoved = false;
    const end = await follow({
      ...request,
      isOnce: false,
      signal: AbortSignal.any([stop.signal, AbortSignal.timeout(20_000)]),
      readTargets() {
        if ((reads += 1) > 1) stop.abort();
        return request.readTargets();
      },
      tell(each) {
        told.push(each.event === 'warning' ? each.message : each.event);
        if (isRemoved || each.event !== 'saved' || each.position.revision < 103) return;
        rmSync(lost, { recursive: true });
        clock.mockImplementation(() => now() + 61_000);
        [told, isRemoved] = [[], true];
      },
    });
    expect([end, reads]).toEqual([undefined, 2]);
    expect(told).toContainEqual(expect.stringContaining(lost));
    expect(told).not.toContain('saved');
  },
);

test.each([
  [{}, 0],
  [{ differingMembers: ['m2'] }, 1],
])('after a full backup with %j, `--incremental` exits %i', async (flaw, code) => {
  const { request, folder } = await chainFrom(flaw, [{}]);
  const file = join(folder, 'etcd.prom');
  const endpoints = (await request.readTargets()).map(({ address }) => address).join();
  const words = ['--to', folder, '--endpoints', endpoints, '--metrics-file', file];
  const { exitCode, stderr } = await drillHere(['backup', '--incremental', ...words]);
  expect(exitCode, stderr).toBe(code);
  const metrics = readFileSync(file, 'utf8');
  expect(metrics).toContain(`exit_code{name="etcd"} ${code}\n`);
  expect(metrics).toContain('current_timestamp_seconds{');
  expect(metrics.includes('last_success_timestamp_seconds{name="etcd"} 0\n')).toBe(code === 1);
});

test('only a plain backup that succeeds removes the metric of a follower', () => {
  const job = { job: 'backup', name: 'etcd', exitCode: 0 } as const;
  const followed = jobMetrics({ ...job, currentMs: 5000 });
  const success = { endedMs: 9000, durationMs: 1, sizeBytes: 1, revision: 1 };
  expect(jobMetrics({ ...job, exitCode: 3 }, followed)).toContain('current_timestamp');
  expect(jobMetrics({ ...job, success }, followed)).not.toContain('current_timestamp');
});

test('etcd 3.4 is refused before the request that would end it', async () => {
  const { request, calls } = await chainAnd({ version: '3.4.23' });
  const following = follow({
    ...request,
    signal: AbortSignal.timeout(20_000),
    tell: () => undefined,
  });
  await expect(following).rejects.toThrow('The cluster runs etcd 3.4');
  expect(calls).not.toContain('AuthStatus');
});

test.each([
  [false, 23.9, 64, '3.6.0'],
  [true, 24, 0, '3.6.0'],
  [true, -24, 0, '3.6.0'],
  [false, 1, 100, '3.6.0'],
  [true, 1, 101, '3.6.0'],
  [false, 0.9, 9999, '3.6.0'],
  [true, 0.1, 0, '3.7.0'],
  [true, 0.1, 0, ''],
  [false, 0.1, 0, undefined],
])(
  'a full backup is due: %s, after %d hours, %i MiB, at version %j',
  (isDue, hours, mebibytes, storageVersion) => {
    const base = {
      takenAt: new Date(0).toISOString(),
      sizeBytes: 100 << 20,
      storageVersion: '3.6.0',
    };
    const growth = { base, changedBytes: mebibytes * 2 ** 20, storageVersion };
    expect(isFullBackupDue(growth, hours * 3_600_000)).toBe(isDue);
  },
);

test('the webhook hears once that the folder is behind, and the metric shows since when', async () => {
  const { folder } = await changesFolder();
  await using webhook = await startWebhook();
  const quiet = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => quiet.mockRestore());
  const flags = {
    'metrics-file': join(folder, 'etcd.prom'),
    'webhook-file': written(folder, webhook.url, 'hook'),
  };
  const startedMs = Date.now();
  const monitor = openMonitor(flags, false);
  const look = (seconds: number, currentSeconds: number): void => {
    vi.setSystemTime(startedMs + 1000 * seconds);
    monitor.note({ revision: 1, keys: 0, seenMs: 0, currentMs: startedMs + 1000 * currentSeconds });
    monitor.look();
  };
  for (const seconds of [60, 70, 80]) look(seconds, 5);
  expect(readFileSync(flags['metrics-file'], 'utf8')).toContain(
    `drill_backup_current_timestamp_seconds{name="etcd"} ${startedMs / 1000 + 5}\n`,
  );
  look(90, 89);
  await monitor[Symbol.asyncDispose]();
  expect(webhook.told).toEqual([
    {
      text: expect.stringContaining(
        ': The folder is behind: it has every write only up to 2026-01-09 12:00:05 UTC.',
      ),
    },
    { text: expect.stringContaining(': The folder is current again.') },
  ]);
});

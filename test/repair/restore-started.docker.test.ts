import { createWriteStream, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { restoreStopped, restoreMembers } from '../../src/repair/restore/restore-started.ts';
import type { Member } from '../../src/cluster/member.ts';
import { snapshot } from '../../src/etcd/snapshot.ts';
import type { Phase } from '../../src/lib/phase.ts';
import { openSnapshot } from '../../src/backup/snapshot/open-snapshot.ts';
import { type TestMembers, leftoversOf, startMembers } from '../fixtures/docker/members.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'drill-restore-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

const put = (member: Member, value: string) =>
  member.client.perform({ kind: 'put', key: 'k', value }, { deadlineMs: 5000 });

const valueAt = async (member: Member): Promise<unknown> => {
  const request = { kind: 'range', key: 'k', serializable: true } as const;
  const outcome = await member.client.perform(request, { deadlineMs: 5000 });
  if (outcome.status !== 'ok' || outcome.result.kind !== 'range') return outcome;
  return outcome.result.kvs[0]?.value;
};

async function saved(member: Member, name: string): Promise<string> {
  const path = join(folder, name);
  await pipeline(snapshot(member.client, { idleMs: 10_000 }), createWriteStream(path));
  return path;
}

function recorded(): { phase: Phase; names: string[] } {
  const names: string[] = [];
  return { names, phase: (name, body) => (names.push(name), body()) };
}

describe('a cluster of three members', { timeout: 60_000 }, () => {
  let etcds: TestMembers;
  let path: string;
  beforeAll(async () => {
    etcds = await startMembers({}, { name: 'restore' });
    const { members } = etcds.cluster;
    const [first] = members;
    if (!first) throw new Error('there is no member');
    await put(first, 'saved');
    path = await saved(first, 'snapshot.db');
    await put(first, 'later');
  }, 120_000);
  afterAll(() => etcds?.[Symbol.asyncDispose](), 60_000);

  test('has a new identity and the data of the snapshot on every member after a restore', async () => {
    const { members } = etcds.cluster;
    const before = await Promise.all(members.map(({ admin }) => admin.status()));
    const { phase, names } = recorded();
    await restoreMembers(etcds.cluster, { snapshot: path }, phase);
    expect(names).toEqual(['stop', 'restore', 'start', 'elect']);
    const after = await Promise.all(members.map(({ admin }) => admin.status()));
    expect(await Promise.all(members.map(valueAt))).toEqual(['saved', 'saved', 'saved']);
    expect(new Set([...before, ...after].map(({ memberId }) => memberId)).size).toBe(6);
    expect(after.every(({ revision }) => revision === (before[0]?.revision ?? 0) - 1)).toBe(true);
    await etcds.cluster.converges({ within: '10s' });
  });

  test('has its revision bumped and compacted on request', async () => {
    await restoreMembers(etcds.cluster, { snapshot: path, bump: 1000 }, recorded().phase);
    const [first] = etcds.cluster.members;
    const { revision } = (await first?.admin.status()) ?? { revision: 0 };
    expect(revision).toBeGreaterThan(1000);
    expect(await first?.admin.hashKv()).toMatchObject({ compactRevision: revision });
  });

  test('keeps its files if the snapshot is rejected', async () => {
    const bytes = readFileSync(path);
    bytes.writeUInt8(bytes.readUInt8(5000) ^ 1, 5000);
    const flipped = join(folder, 'flipped.db');
    writeFileSync(flipped, bytes);
    const { members } = etcds.cluster;
    await Promise.all(members.map((member) => member.kill()));
    const [first] = members;
    if (!first) throw new Error('there is no member');
    const hashOf = () =>
      first.files((files) =>
        files.must('find /data -type f | sort | xargs sha256sum | sha256sum; ls -A /data'),
      );
    const before = await hashOf();
    await expect(restoreStopped(members, { snapshot: flipped })).rejects.toThrow(
      /^`etcdutl snapshot restore` of etcd \S+ refused \S+flipped.db for m\d \(exit code 1\): expected sha256 \[.*\], got \[.*\]\. Restore another snapshot\.$/,
    );
    expect(await hashOf()).toEqual(before);
    await expect(restoreStopped(members, { snapshot: join(folder, 'none.db') })).rejects.toThrow(
      /Cannot read \S+none\.db: ENOENT.*Check the path and its permissions\./,
    );
    expect(await hashOf()).toEqual(before);
    await Promise.all(members.map((member) => member.start()));
    await etcds.cluster.converges({ within: '20s' });
    expect(await valueAt(first)).toBe('saved');
    const left = await leftoversOf(etcds.engine, etcds.run);
    expect(left.filter((name) => !/-(m\d|m\d-net|m\d-data|helper|net)$/.test(name))).toEqual([]);
  });

  test('is not restored while a member is running', async () => {
    await expect(restoreStopped(etcds.cluster.members, { snapshot: path })).rejects.toThrow(
      'm1 is running, and its files can only be replaced while it is not: stop it first.',
    );
  });

  test('can be created from a snapshot without a first start', { tags: ['long'] }, async () => {
    await using copy = await startMembers(
      { members: 1 },
      { name: 'filled', fill: (members) => restoreStopped(members, { snapshot: path }) },
    );
    expect(await valueAt(copy.cluster.member('m1'))).toBe('saved');
  });
});

test('learners become voters in the restored cluster', { tags: ['long'] }, async () => {
  await using etcds = await startMembers({ members: 1 }, { name: 'learner' });
  const { cluster } = etcds;
  const first = cluster.member('m1');
  const learner = await cluster.add({ learner: true });
  expect(cluster.voters()).toEqual([first]);
  const path = await saved(first, 'with-a-learner.db');
  const { members: former } = await openSnapshot(path);
  const learners = former.filter(({ isLearner }) => isLearner);
  expect(learners.map(({ peerUrls }) => peerUrls)).toEqual([[`http://${learner.address}:2380`]]);
  let termAtStart = -1;
  await restoreMembers(cluster, { snapshot: path }, (name, body) => {
    if (name === 'start') termAtStart = cluster.view().term;
    return body();
  });
  expect(termAtStart).toBe(0);
  expect(cluster.voters()).toEqual([first, learner]);
  const changes = etcds.events.flatMap((event) => (event.type === 'membership' ? [event] : []));
  expect(changes.map(({ member, standing }) => `${member} ${standing}`)).toEqual([
    'm2 learner',
    'm2 voter',
  ]);
  const terms = etcds.events.flatMap((event) => (event.type === 'leader' ? [event.term] : []));
  expect(terms.filter((term) => term === 0)).toEqual([]);
  await cluster.converges({ within: '10s' });
});

test('restores etcd 3.3 with its etcdctl, the WAL to a separate disk, and on a full disk', async () => {
  const disk = 300 * 1024 * 1024;
  await using etcds = await startMembers(
    { members: 1, disks: { data: disk, wal: disk } },
    { etcd: 'deb:bullseye', name: 'restore33' },
  );
  const member = etcds.cluster.member('m1');
  await put(member, 'saved');
  const path = await saved(member, 'of-3.3.db');
  await put(member, 'later');
  await restoreMembers(etcds.cluster, { snapshot: path }, recorded().phase);
  expect(await valueAt(member)).toBe('saved');
  const left = await member.files((files) =>
    files.must('ls -dA /data/etcd/* /wal/etcd* /wal/etcd/*'),
  );
  expect(left).toMatch(/^\/data\/etcd\/member\n\/wal\/etcd\n(\/wal\/etcd\/\S+\.(wal|tmp)\n)+$/);

  // The disk is full of old data, which has to go first.
  await member.kill();
  await member.files((files) => files.run('cat /dev/zero >/data/etcd/member/old', 60_000));
  await restoreMembers(etcds.cluster, { snapshot: path }, recorded().phase);
  expect(await valueAt(member)).toBe('saved');
}, 120_000);

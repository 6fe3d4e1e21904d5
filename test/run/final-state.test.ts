import { fromBinary } from '@bufbuild/protobuf';
import { describe, expect, test } from 'vitest';
import { converges } from '../../src/assertions/converges.ts';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import {
  AlarmResponseSchema,
  AuthUserGetResponseSchema,
  AuthUserListResponseSchema,
  type HashKVRequest,
  HashKVRequestSchema,
  HashKVResponseSchema,
  LeaseLeasesResponseSchema,
  MemberListResponseSchema,
  RangeResponseSchema,
  StatusResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { observeFinalState } from '../../src/run/final-state.ts';
import { answer, type FakeAnswer, startFakeEtcd } from '../fixtures/fake-etcd.ts';
import { runOf, three } from '../fixtures/run-builder.ts';

interface Told {
  /** The revision of a member each time it is asked for its status. */
  readonly revisionOf?: (member: string, asked: number) => number;
  readonly hashOf?: (member: string, request: HashKVRequest, asked: number) => FakeAnswer;
  readonly usersOf?: (member: string) => FakeAnswer;
  /** The value of the only key of drill. */
  readonly ownValueOf?: (member: string) => string;
  readonly inUseBytes?: number;
  readonly isShared?: boolean;
  readonly isHealthy?: (asked: number) => boolean;
}

async function observe({
  revisionOf = () => 11,
  hashOf,
  usersOf,
  ownValueOf,
  inUseBytes = 0,
  isShared = false,
  isHealthy = () => true,
}: Told) {
  await using opened = new AsyncDisposableStack();
  const members = await Promise.all(
    three.map(async (name) => {
      const asked = { Status: 0, HashKV: 0, health: 0 };
      const etcd = await startFakeEtcd((method, request) => {
        if (method === 'HashKV' && hashOf)
          return hashOf(name, fromBinary(HashKVRequestSchema, request), ++asked.HashKV);
        if (method === 'UserList' && usersOf) return usersOf(name);
        if (method === 'Range' && ownValueOf)
          return answer(RangeResponseSchema, {
            kvs: [{ key: Buffer.from('drill/a'), value: Buffer.from(ownValueOf(name)) }],
          });
        if (method !== 'Status') return others[method]!();
        const revision = BigInt(revisionOf(name, ++asked.Status));
        return answer(StatusResponseSchema, {
          header: { revision },
          leader: 1n,
          dbSizeInUse: BigInt(inUseBytes),
        });
      });
      opened.use(etcd);
      const client = opened.use(openClient({ member: name, address: etcd.address }));
      return {
        name,
        client,
        admin: openAdmin(client),
        health: async () => ({ healthy: isHealthy(++asked.health) }),
      };
    }),
  );
  const events: JournalEvent[] = [];
  let nowMs = 0;
  const clock = () => (nowMs += 1000);
  const cluster = { voters: () => members, isShared };
  await observeFinalState(cluster, clock, (event) => events.push(event));
  const { history, ...run } = runOf({ events });
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  const verdict = converges().judge({
    ...run,
    history: { ...history, ...(isShared && { began }) },
  });
  return { ...verdict, warnings: events.filter(({ type }) => type === 'warning').length };
}

const others: Readonly<Record<string, () => ReturnType<typeof answer>>> = {
  HashKV: () => answer(HashKVResponseSchema, { hash: 37 }),
  MemberList: () => answer(MemberListResponseSchema, { members: [{ ID: 1n, name: 'm1' }] }),
  Alarm: () => answer(AlarmResponseSchema, {}),
  LeaseLeases: () => answer(LeaseLeasesResponseSchema, { leases: [{ ID: 7n }] }),
  UserGet: () => answer(AuthUserGetResponseSchema, { roles: ['root'] }),
  UserList: () => answer(AuthUserListResponseSchema, { users: ['root'] }),
};

test('a lease that expires while the members are read is no disagreement', async () => {
  const verdict = await observe({
    revisionOf: (member, asked) => (member === 'm1' && asked === 1 ? 10 : 11),
  });
  expect(verdict).toMatchObject({ status: 'held', summary: 'All members agree at revision 11' });
});

test('a member is unhealthy only if it stays so', async () => {
  expect((await observe({ isHealthy: (asked) => asked > 1 })).status).toBe('held');
  expect(await observe({ isHealthy: () => false })).toMatchObject({
    status: 'violated',
    violations: three.map((member) => ({ message: `${member} was unhealthy at the end` })),
  });
});

test('a member that stays behind is a disagreement', async () => {
  const verdict = await observe({ revisionOf: (member) => (member === 'm3' ? 10 : 11) });
  expect(verdict).toMatchObject({
    status: 'violated',
    summary: 'Members disagree: m1 and m2 at revision 11, m3 at revision 10',
  });
});

describe('a cluster that others write to', () => {
  /** Its data changes between any two calls. */
  const revisionOf = (member: string, asked: number) => 10 * asked + Number(member.slice(1));
  const hashed = (hash: number, compactRevision = 0) =>
    answer(HashKVResponseSchema, { hash, compactRevision: BigInt(compactRevision) });

  test('agrees if all members have the same hash at one revision', async () => {
    const hashOf: Told['hashOf'] = (_, { revision }) => hashed(Number(revision));
    expect(await observe({ isShared: true, revisionOf, hashOf })).toMatchObject({
      status: 'held',
      summary: 'All members agree at revision 31',
    });
  });

  test('fails if a member has different data', async () => {
    const hashOf: Told['hashOf'] = (member) => hashed(member === 'm3' ? 4 : 37);
    expect(await observe({ isShared: true, revisionOf, hashOf })).toMatchObject({
      status: 'violated',
      summary: 'Members disagree: m1 and m2 with hash 37, m3 with hash 4',
    });
  });

  test.for([
    [2 ** 28, 3, ''],
    [2 ** 28 + 1, 0, '. Not compared: keys outside drill/ (too large to hash)'],
  ] as const)('with %i bytes in use is hashed %i times', async ([inUseBytes, times, omitted]) => {
    let hashes = 0;
    const hashOf = () => ((hashes += 1), hashed(37));
    const verdict = await observe({ isShared: true, inUseBytes, hashOf, ownValueOf: () => 'a' });
    expect(verdict).toMatchObject({
      status: 'held',
      summary: `All members agree at revision 11${omitted}`,
      warnings: times === 0 ? 1 : 0,
    });
    expect(hashes).toBe(times);
  });

  test('fails if it is too large to hash, and a member has another value for a key of drill', async () => {
    const ownValueOf = (member: string) => (member === 'm3' ? 'b' : 'a');
    const verdict = await observe({ isShared: true, inUseBytes: 2 ** 32, ownValueOf });
    expect(verdict.status).toBe('violated');
  });

  test('fails if a member lacks a user, which is in no hash', async () => {
    const usersOf = (member: string) =>
      answer(AuthUserListResponseSchema, { users: member === 'm3' ? [] : ['app'] });
    expect(await observe({ isShared: true, revisionOf, usersOf })).toMatchObject({
      status: 'violated',
      summary: 'Members disagree: m3 lacks the user "app"',
    });
  });

  test('says so if its users cannot be listed', async () => {
    const usersOf = () => ({ code: 7, details: 'etcdserver: permission denied' });
    expect(await observe({ isShared: true, revisionOf, usersOf })).toMatchObject({
      status: 'held',
      summary: 'All members agree at revision 31. Not compared: users and leases',
    });
  });

  test('is hashed again if it is compacted meanwhile', async () => {
    const hashOf: Told['hashOf'] = (member, _, asked) =>
      member === 'm1' && asked === 1 ? hashed(4) : hashed(37, 9);
    expect((await observe({ isShared: true, revisionOf, hashOf })).status).toBe('held');
  });

  test('is not compared if the user may not hash its data', async () => {
    const hashOf = () => ({ code: 7, details: 'etcdserver: permission denied' });
    expect(await observe({ isShared: true, revisionOf, hashOf })).toMatchObject({
      status: 'inconclusive',
      summary:
        'The data of m1, m2 and m3 was not compared: HashKV on m1 failed: etcdserver: permission denied (gRPC code 7). Name a user with the role root',
    });
  });
});

import { expect, onTestFinished, test, vi } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { openMembership } from '../../src/cluster/membership.ts';

test('changes the members only after a new one has joined, which would exit otherwise', async () => {
  const listed = [{ name: 'm1', peerUrls: ['m1'] }];
  const namesAtChange: string[][] = [];
  const admin = {
    memberList: async () => listed,
    async memberAdd({ peerUrls }: { peerUrls: string[] }) {
      namesAtChange.push(listed.map(({ name }) => name));
      listed.push({ name: '', peerUrls });
    },
  };
  const member = (name: string): Member => {
    const publish = () =>
      Object.assign(
        listed.find((one) => one.peerUrls[0] === name)!,
        { name },
      );
    const start = async () => void setTimeout(publish, 50);
    return { name, peerUrl: name, state: 'running', image: {}, admin, start } as unknown as Member;
  };
  const members = [member('m1')];
  const membership = openMembership({
    adminOf: (each) => each.admin,
    members,
    make: async () => member(`m${members.length + 1}`),
    nowMs: () => 0,
    write: () => undefined,
    signal: new AbortController().signal,
  });
  await membership.add();
  await membership.add({ start: false });
  expect(namesAtChange).toEqual([['m1'], ['m1', 'm2']]);
});

test.each([
  [0, 'rejected'],
  [30_000, 'fulfilled'],
])('with %d ms more for elections, a change that takes 19 s is %s', async (extraMs, status) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const electedMs = Date.now() + 19_000;
  const admin = {
    memberList: async () => [],
    async memberAdd() {
      if (Date.now() < electedMs) throw new Error('no leader');
    },
  };
  const member = (name: string) =>
    ({ name, peerUrl: name, state: 'running', image: {}, admin }) as unknown as Member;
  const membership = openMembership({
    adminOf: (each) => each.admin,
    members: [member('m1')],
    make: async () => member('m2'),
    nowMs: () => 0,
    write: () => undefined,
    signal: new AbortController().signal,
    extraMs,
  });
  const ended = Promise.allSettled([membership.add({ start: false })]);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(await ended).toMatchObject([{ status }]);
});

test.for([
  ['lacks it', []],
  ['has the removed member at its address', [{ id: 'old', peerUrls: ['m3'] }]],
] as const)('does not start a new member while a peer %s', async ([, behind]) => {
  const listed: object[] = [];
  let lagging: readonly object[] = behind;
  let knownAtStart: readonly object[] = [];
  const memberAdd = async ({ peerUrls }: { peerUrls: string[] }) => {
    setTimeout(() => (lagging = listed), 50);
    listed.push({ id: 'new', peerUrls });
    return listed[0];
  };
  const start = async () => void (knownAtStart = lagging);
  const member = (name: string, list: () => readonly object[]): Member => {
    const admin = { memberList: async () => list(), memberAdd };
    return { name, peerUrl: name, state: 'running', image: {}, admin, start } as unknown as Member;
  };
  await openMembership({
    adminOf: (each) => each.admin,
    members: [member('m1', () => listed), member('m2', () => lagging)],
    make: async () => member('m3', () => []),
    nowMs: () => 0,
    write: () => undefined,
    signal: new AbortController().signal,
  }).add();
  expect(knownAtStart).toMatchObject([{ id: 'new' }]);
});

test('a voter that the quorum needs is recorded at once, and its peers are asked without a quorum', async () => {
  const seen: unknown[] = [];
  const listed: object[] = [];
  const admin = {
    async memberList({ linearizable = true }) {
      if (listed.length > 0) seen.push({ linearizable });
      return listed;
    },
    memberAdd: async ({ peerUrls }: { peerUrls: string[] }) =>
      listed[listed.push({ id: 'new', peerUrls }) - 1],
  };
  const member = (name: string) =>
    ({ name, peerUrl: name, state: 'running', image: {}, admin }) as unknown as Member;
  await openMembership({
    adminOf: (each) => each.admin,
    members: [member('m1')],
    make: async () => member('m2'),
    nowMs: () => 0,
    write: ({ standing }) => void seen.push(standing),
    signal: new AbortController().signal,
  }).add({ start: false });
  expect(seen).toEqual(['voter', { linearizable: false }]);
});

test('does not believe the member list of an etcd 3.4 that lags', async () => {
  const removed: string[] = [];
  const member = (name: string, lags: boolean) => {
    const read = lags ? { status: 'unknown', error: { message: 'timed out' } } : { status: 'ok' };
    const admin = {
      memberList: async () => (lags ? [] : [{ id: 'id-3', peerUrls: ['m3'] }]),
      memberRemove: async (id: string) => void removed.push(id),
    };
    const own = { name, peerUrl: name, state: 'running', image: { version: '3.4.23' } };
    return { ...own, admin, client: { perform: async () => read } } as unknown as Member;
  };
  const leaving = member('m3', false);
  await openMembership({
    adminOf: (each) => each.admin,
    members: [member('m1', true), member('m2', false), leaving],
    make: () => expect.unreachable(),
    nowMs: () => 0,
    write: () => undefined,
    signal: new AbortController().signal,
  }).expel(leaving);
  expect(removed).toEqual(['id-3']);
});

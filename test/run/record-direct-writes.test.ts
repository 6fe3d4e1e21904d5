import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import type { Operation, Request, WatchRequest } from '../../src/record/history/operation.ts';
import {
  recordDirectWrites,
  unrecorded,
  withholdWrites,
} from '../../src/run/record-direct-writes.ts';
import { requireWatch } from '../../src/run/require-request.ts';

const put: Request = { kind: 'put', key: 'drill/a', value: '1' };
const call = { deadlineMs: 1000 };

const memberNamed = (member: string) =>
  ({
    client: { target: { member }, perform: async () => ({ status: 'ok' }) },
  }) as unknown as Member;

function start(hasOthers: boolean) {
  const m1 = memberNamed('m1');
  const members = [m1];
  const listeners: (() => void)[] = [];
  const recorded: string[] = [];
  const requests: string[] = [];
  const operation = ({ member, request }: Operation): void => {
    recorded.push(member);
    requests.push(JSON.stringify(request));
  };
  const recording = recordDirectWrites(
    { members, onMembership: (listener) => void listeners.push(listener) },
    { nowMs: () => 0, sink: { operation, watch: () => undefined } },
    hasOthers,
  );
  const add = (member: Member): void => {
    members.push(member);
    for (const listener of listeners) listener();
  };
  return { m1, add, recorded, requests, recording };
}

test.each<[Request, boolean, number]>([
  [put, false, 1],
  [{ ...put, key: 'app/a' }, false, 1],
  [{ kind: 'lease-keepalive', lease: '1' }, false, 1],
  [{ kind: 'range', key: 'drill/a' }, false, 0],
  [put, true, 1],
  [{ ...put, key: 'app/a' }, true, 0],
  [{ kind: 'lease-keepalive', lease: '1' }, true, 1],
  [{ kind: 'lease-revoke', lease: '1' }, true, 1],
])('%j with other writers: %s, is recorded %d times', async (request, hasOthers, times) => {
  const { m1, recorded } = start(hasOthers);
  expect(await m1.client.perform(request, call)).toEqual({ status: 'ok' });
  expect(recorded).toHaveLength(times);
});

test('sends reads but no writes while they are withheld, whichever client the scenario uses', async () => {
  const { m1 } = start(false);
  const statuses = (request: Request) =>
    Promise.all(
      [m1.client, unrecorded(m1)].map(
        async (client) => (await client.perform(request, call)).status,
      ),
    );
  {
    using _ = withholdWrites([m1]);
    expect(await statuses(put)).toEqual(['never-sent', 'never-sent']);
    expect(await statuses({ kind: 'range', key: 'drill/a' })).toEqual(['ok', 'ok']);
  }
  expect(await statuses(put)).toEqual(['ok', 'ok']);
});

test('records each write once, also on a new member, until the scenario ends', async () => {
  const { m1, add, recorded, recording } = start(false);
  const m2 = memberNamed('m2');
  add(m2);
  for (const client of [m1.client, m2.client, unrecorded(m1)]) await client.perform(put, call);
  recording[Symbol.dispose]();
  await m1.client.perform(put, call);
  expect(recorded).toEqual(['m1', 'm2']);
});

test.each([
  [{ ...put, lease: 5 }, 'request.lease is 5: '],
  [{ ...put, lease: 5n }, 'request.lease is 5n: '],
  [{ ...put, value: 1 }, 'request.value is 1: '],
  [{ ...put, key: Buffer.from('a') }, 'expected string, received Buffer'],
  [{ kind: 'txn', success: [put], failure: [] }, 'request.compare is missing'],
  [
    { kind: 'txn', compare: [], success: [{ ...put, value: 1 }], failure: [] },
    'request.success.0.value is 1',
  ],
  [{ kind: 'range', key: 'a', sort: { by: 'mod' } }, 'request.sort.order is undefined'],
  [{ kind: 'range', key: 'a', sort: { by: 'mod', order: 'desc' } }, 'request.sort.order is "desc"'],
  [{ kind: 'get', key: 'a' }, 'request.kind is "get"'],
])('does not send a request with a wrong type: $1', async (request, message) => {
  const { m1, recorded } = start(false);
  await expect(m1.client.perform(request as Request, call)).rejects.toThrow(message);
  expect(recorded).toEqual([]);
});

test('records a request as it was when the scenario sent it', async () => {
  const { m1, requests } = start(false);
  const inner = { ...put, prevKv: true, onDone: () => undefined };
  const txn: Request = { kind: 'txn', compare: [], success: [inner], failure: [] };
  const sent = JSON.stringify(txn);
  const answer = m1.client.perform(txn, call);
  inner.value = '2';
  await answer;
  expect(requests).toEqual([sent]);
});

test('refuses a write to a key of drill that it cannot record', async () => {
  const { m1 } = start(true);
  const txn = (compared: string, key: string): Request => ({
    kind: 'txn',
    compare: [{ key: compared, target: 'version', is: '=', value: 0 }],
    success: [{ kind: 'put', key, value: '1' }],
    failure: [],
  });
  await expect(m1.client.perform(txn('app/a', 'drill/a'), call)).rejects.toThrow(
    'A txn names the key "app/a".',
  );
  expect(await m1.client.perform(txn('drill/a', 'app/a'), call)).toEqual({ status: 'ok' });
});

test('beside other writers, refuses a delete that also meets keys of drill', async () => {
  const { client } = start(true).m1;
  const deleting = (key: string, end: string) => client.perform({ kind: 'delete', key, end }, call);
  await expect(deleting('drill/', 'drill0')).rejects.toThrow('A delete names the key "drill/"');
  await expect(deleting('a', '\0')).rejects.toThrow('A delete names the key "a"');
  expect(await deleting('app/', 'app0')).toEqual({ status: 'ok' });
});

test('does not send a watch with a wrong type', () => {
  const request = { key: 'a', startRevision: '3' } as unknown as WatchRequest;
  expect(() => requireWatch(request)).toThrow('request.startRevision is "3"');
});

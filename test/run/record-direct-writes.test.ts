import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import type { Operation, Request } from '../../src/record/history/operation.ts';
import { recordDirectWrites, unrecorded } from '../../src/run/record-direct-writes.ts';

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
  const operation = ({ member }: Operation) => void recorded.push(member);
  const recording = recordDirectWrites(
    { members, onMembership: (listener) => void listeners.push(listener) },
    { nowMs: () => 0, sink: { operation, watch: () => undefined } },
    hasOthers,
  );
  const add = (member: Member): void => {
    members.push(member);
    for (const listener of listeners) listener();
  };
  return { m1, add, recorded, recording };
}

test.each<[Request, boolean, number]>([
  [put, false, 1],
  [{ ...put, key: 'app/a' }, false, 1],
  [{ kind: 'lease-keepalive', lease: '1' }, false, 1],
  [{ kind: 'range', key: 'drill/a' }, false, 0],
  [put, true, 1],
  [{ ...put, key: 'app/a' }, true, 0],
  [{ kind: 'lease-keepalive', lease: '1' }, true, 0],
])('%j with other writers: %s, is recorded %d times', async (request, hasOthers, times) => {
  const { m1, recorded } = start(hasOthers);
  expect(await m1.client.perform(request, call)).toEqual({ status: 'ok' });
  expect(recorded).toHaveLength(times);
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

import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { recordAdmin } from '../../src/run/record-admin.ts';

test('records the heir once before each transfer, also of a member that joins', async () => {
  const happened: string[] = [];
  const memberWith = (memberId: string) =>
    ({
      name: `m${memberId}`,
      admin: {
        status: async () => ({ memberId }),
        moveLeader: async (to: string) => void happened.push(`${memberId} to ${to}`),
      },
    }) as unknown as Member;
  const [m1, m2] = [memberWith('1'), memberWith('2')];
  const members = [m1];
  let joined: (() => void) | undefined;
  const cluster = {
    members,
    onMembership: (listener: () => void) => void (joined = listener),
    expel: async () => undefined,
  };
  recordAdmin(cluster, ({ name }) => happened.push(name));
  members.push(m2);
  joined?.();
  await m1.admin.moveLeader('2');
  await m2.admin.moveLeader('1');
  await m1.admin.moveLeader('9');
  expect(happened).toEqual(['m2', '1 to 2', 'm1', '2 to 1', '1 to 9']);
});

test('expels a member that a scenario removes, and leaves strangers to etcd', async () => {
  const happened: string[] = [];
  const admin = {
    memberList: async () => ['1', '9'].map((id) => ({ id, peerUrls: [`http://${id}`] })),
    memberRemove: async (id: string) => void happened.push(`removed ${id}`),
  };
  const m1 = { name: 'm1', peerUrl: 'http://1', admin } as unknown as Member;
  const expel = async ({ name }: Member) => void happened.push(`expelled ${name}`);
  recordAdmin({ members: [m1], onMembership: () => undefined, expel }, () => undefined);
  for (const id of ['1', '9']) await m1.admin.memberRemove(id);
  expect(happened).toEqual(['expelled m1', 'removed 9']);
});

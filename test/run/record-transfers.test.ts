import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { recordTransfers } from '../../src/run/record-transfers.ts';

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
  const cluster = { members, onMembership: (listener: () => void) => void (joined = listener) };
  recordTransfers(cluster, ({ name }) => happened.push(name));
  members.push(m2);
  joined?.();
  await m1.admin.moveLeader('2');
  await m2.admin.moveLeader('1');
  await m1.admin.moveLeader('9');
  expect(happened).toEqual(['m2', '1 to 2', 'm1', '2 to 1', '1 to 9']);
});

import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { EtcdError } from '../../src/etcd/error.ts';
import { readOnlyMembership } from '../../src/cluster/membership.ts';
import { recordAdmin } from '../../src/run/record-admin.ts';

test('records the heir once after each transfer, also of a member that joins', async () => {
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
    promote: async () => ({ caughtUpMs: 0 }),
  };
  recordAdmin(cluster, { nowMs: () => 0, write: () => undefined }, (_name, _data, heir) =>
    happened.push(heir?.name ?? ''),
  );
  members.push(m2);
  joined?.();
  await m1.admin.moveLeader('2');
  await m2.admin.moveLeader('1');
  await m1.admin.moveLeader('9');
  expect(happened).toEqual(['1 to 2', 'm2', '2 to 1', 'm1', '1 to 9']);
});

test.each([
  ['etcdserver: not leader', 9, []],
  ['etcdserver: permission denied', 7, []],
  ['etcdserver: request timed out, leader transfer took too long', 2, [100]],
])(
  'a transfer that ends with "%s" is recorded only if it may have begun',
  async (message, code, began) => {
    let nowMs = 100;
    const admin = {
      status: async () => ({ memberId: '1' }),
      async moveLeader() {
        nowMs += 50;
        throw new EtcdError('MoveLeader', 'm1', { kind: 'status', code, message });
      },
    };
    const m1 = { name: 'm1', admin } as unknown as Member;
    const cluster = {
      members: [m1],
      onMembership: () => undefined,
      expel: async () => undefined,
      promote: async () => ({ caughtUpMs: 0 }),
    };
    const recorded: unknown[] = [];
    recordAdmin(cluster, { nowMs: () => nowMs, write: () => undefined }, (_, { beganMs }) =>
      recorded.push(beganMs),
    );
    await expect(m1.admin.moveLeader('1')).rejects.toThrow(message);
    expect(recorded).toEqual(began);
  },
);

test('expels a member that a scenario removes, and leaves strangers to etcd', async () => {
  const happened: string[] = [];
  const admin = {
    memberList: async () => ['1', '9'].map((id) => ({ id, peerUrls: [`http://${id}`] })),
    memberRemove: async (id: string) => void happened.push(`removed ${id}`),
  };
  const m1 = { name: 'm1', peerUrl: 'http://1', admin } as unknown as Member;
  const expel = async ({ name }: Member) => void happened.push(`expelled ${name}`);
  recordAdmin(
    {
      members: [m1],
      onMembership: () => undefined,
      expel,
      promote: async () => ({ caughtUpMs: 0 }),
    },
    { nowMs: () => 0, write: () => undefined },
    () => undefined,
  );
  for (const id of ['1', '9']) await m1.admin.memberRemove(id);
  expect(happened).toEqual(['expelled m1', 'removed 9']);
});

test.each([
  ['running', { beforeBytes: 900, afterBytes: 300 }],
  ['paused', {}],
])('records the defragmentation of a %s member', async (state, sizes) => {
  let [nowMs, dbSizeBytes] = [100, 900];
  const admin = {
    status: async () => ({ dbSizeBytes }),
    defragment: async () => void ([nowMs, dbSizeBytes] = [150, 300]),
  };
  const m1 = { name: 'm1', state, admin } as unknown as Member;
  const recorded: unknown[] = [];
  recordAdmin(
    {
      members: [m1],
      onMembership: () => undefined,
      expel: async () => undefined,
      promote: async () => ({ caughtUpMs: 0 }),
    },
    { nowMs: () => nowMs, write: () => undefined },
    (...observation) => recorded.push(observation),
  );
  await m1.admin.defragment();
  expect(recorded).toEqual([['defragmented', { startedMs: 100, durationMs: 50, ...sizes }, m1]]);
});

test('records a defragmentation that fails, which may go on', async () => {
  const admin = { defragment: () => Promise.reject(new Error('no answer')) };
  const m1 = { name: 'm1', state: 'paused', admin } as unknown as Member;
  const recorded: unknown[] = [];
  const cluster = { members: [m1], onMembership: () => undefined };
  recordAdmin(cluster as never, { nowMs: () => 0, write: () => undefined }, (...seen) =>
    recorded.push(seen),
  );
  await expect(m1.admin.defragment()).rejects.toThrow('no answer');
  expect(recorded).toEqual([
    ['defragmented', { startedMs: 0, durationMs: 0, error: 'no answer', isTimeout: false }, m1],
  ]);
});

test('records a voter that a scenario adds and removes through etcd', async () => {
  const added = { id: '4f', peerUrls: ['http://m4'], isLearner: false };
  const admin = {
    memberAdd: async () => added,
    memberList: async () => [added],
    memberRemove: async () => undefined,
  };
  const m1 = { name: 'm1', peerUrl: 'http://m1', admin } as unknown as Member;
  const events: unknown[] = [];
  recordAdmin(
    {
      members: [m1],
      onMembership: () => undefined,
      expel: async () => undefined,
      promote: async () => ({ caughtUpMs: 0 }),
    },
    { nowMs: () => 0, write: (event) => void events.push(event) },
    () => undefined,
  );
  await m1.admin.memberRemove((await m1.admin.memberAdd(added)).id);
  expect(events).toEqual(
    ['voter', 'out'].map((standing) => ({ type: 'membership', t: 0, member: '4f', standing })),
  );
});

test.each([
  ['http://m1', [{ name: 'm1' }], []],
  ['http://m4', [], [{ member: '4f', standing: 'voter' }]],
])('records the promotion of the learner at %s through etcd', async (url, promoted, written) => {
  const admin = {
    memberList: async () => [{ id: '4f', peerUrls: [url] }],
    memberPromote: async () => undefined,
  };
  const m1 = { name: 'm1', peerUrl: 'http://m1', admin } as unknown as Member;
  const [members, events]: [Member[], unknown[]] = [[], []];
  const promote = async (member: Member) => ({ caughtUpMs: members.push(member) });
  recordAdmin(
    { members: [m1], onMembership: () => undefined, expel: async () => undefined, promote },
    { nowMs: () => 0, write: (event) => void events.push(event) },
    () => undefined,
  );
  await m1.admin.memberPromote('4f');
  expect([members, events]).toMatchObject([promoted, written]);
});

test('refuses to promote a member of an external cluster before etcd is asked', async () => {
  const asked: string[] = [];
  const admin = {
    memberList: async () => [{ id: '4f', peerUrls: ['http://m1'] }],
    memberPromote: async (id: string) => void asked.push(id),
  };
  const m1 = { name: 'm1', peerUrl: 'http://m1', admin } as unknown as Member;
  recordAdmin(
    { members: [m1], isShared: true, ...readOnlyMembership([m1]) },
    { nowMs: () => 0, write: () => undefined },
    () => undefined,
  );
  await expect(m1.admin.memberPromote('4f')).rejects.toThrow('Only the run that started');
  expect(asked).toEqual([]);
});

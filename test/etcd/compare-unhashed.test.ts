import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { compareUnhashed, type ListingAdmin } from '../../src/etcd/compare-unhashed.ts';
import { PermissionSchema } from '../../src/etcd/proto/etcd_pb.js';

const permission = { permType: 2, key: Buffer.from('/secret/'), rangeEnd: Buffer.from('/secret0') };
const granting = (changed = {}) => ({
  permissionsOf: async () => [create(PermissionSchema, { ...permission, ...changed })],
});
const admin: ListingAdmin = {
  users: async () => ['app'],
  leases: async () => [],
  rolesOf: async () => ['writer'],
  authRevision: async () => 7,
  ...granting(),
};
const lackedBy = async (changed: Partial<ListingAdmin>, usual = admin) =>
  (await compareUnhashed([usual, { ...usual, ...changed }]))[1];

test('finds a role that a user lacks on one member', async () => {
  expect(await lackedBy({})).toEqual([]);
  expect(await lackedBy({ rolesOf: async () => [] })).toContain(
    'the role "writer" of the user "app"',
  );
});

test.for([{ permType: 0 }, { key: Buffer.from('/secret/a') }, { rangeEnd: Buffer.of() }])(
  'finds another permission, without naming its keys: %j',
  async (changed) => {
    expect(await lackedBy(granting(changed))).toEqual([
      expect.stringMatching(/^a permission \(#\w{6}\) of the role "writer"$/),
    ]);
  },
);

test('ignores what releases list for root', async () => {
  const root = { ...admin, rolesOf: async () => ['root'] };
  expect(await lackedBy({ permissionsOf: async () => [] }, root)).toEqual([]);
});

test('a user that is deleted meanwhile is no error, but a refusal is', async () => {
  const failing = (why: string) => ({ ...admin, rolesOf: () => Promise.reject(new Error(why)) });
  expect(await lackedBy({}, failing('etcdserver: user name not found'))).toEqual([]);
  expect(await lackedBy({}, failing('etcdserver: permission denied'))).toBeUndefined();
});

test('asks for the roles of at most 100 users', async () => {
  const asked: string[] = [];
  const users = async () => Array.from({ length: 150 }, (_, n) => `u${n}`);
  await compareUnhashed([{ ...admin, users, rolesOf: async (user) => (asked.push(user), []) }]);
  expect(asked).toHaveLength(100);
});

test('one user more does not change whose roles are compared', async () => {
  const users = Array.from({ length: 105 }, (_, n) => `u${n}`);
  const having = (names: string[]) => ({ ...admin, users: async () => names });
  expect(await compareUnhashed([having(users), having(['a', ...users])])).toEqual([
    ['the user "a"'],
    [],
  ]);
});

const change = (revision: number) => `a change of users or roles (auth revision ${revision})`;

test.for([
  ['root', [7, 7, 7], [[], [], []]],
  ['root', [7, 7, 5], [[], [], [change(7)]]],
  ['root', [5, 7, 6], [[change(7), change(6)], [], [change(7)]]],
  ['root', [undefined, 7, 7], [[], [], []]],
  ['root', [undefined, 7, 5], [undefined, [], [change(7)]]],
  ['app', [7, 7, 5], [[], [], []]],
] as const)('with the user %s and the auth revisions %j, members lack %j', async (row) => {
  const [user, revisions, lacking] = row;
  const members = revisions.map((revision) => ({
    ...admin,
    users: async () => [user],
    authRevision: async () => revision,
  }));
  expect(await compareUnhashed(members)).toEqual(lacking);
});

test('auth revisions that grow meanwhile are no difference', async () => {
  let revision = 0;
  const member = { ...admin, users: async () => ['root'], authRevision: async () => ++revision };
  expect(await compareUnhashed([member, member, member])).toEqual([[], [], []]);
});

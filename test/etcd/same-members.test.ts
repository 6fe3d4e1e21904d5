import { expect, test } from 'vitest';
import { findMembers } from '../../src/etcd/find-members.ts';
import { requireSameMembers } from '../../src/etcd/same-members.ts';
import { type FakeMember, startFakeMembers } from '../fixtures/fake-members.ts';

/** Compares two members with a third whose list lacks m2. */
async function compare(third: FakeMember): Promise<void> {
  await using cluster = await startFakeMembers([{}, {}, { lists: [1, 3], ...third }]);
  await requireSameMembers((await findMembers(cluster.at(1, 2, 3))).members);
}

test('rejects a voter with another member list', async () => {
  await expect(compare({})).rejects.toThrow('The voters have different member lists');
});

test.for<FakeMember>([
  { leader: 0 },
  { version: '3.4.23' },
  { isLearner: true },
  { fails: { MemberList: 'request timed out' } },
])('leaves out a member with %j', async (third) => {
  await expect(compare(third)).resolves.toBeUndefined();
});

test('accepts a member that only lags', async () => {
  await expect(compare({ lags: true })).resolves.toBeUndefined();
});

import minorOf from 'semver/functions/minor.js';
import { nameList } from '../lib/listed.ts';
import { openAdmin } from './admin.ts';
import { BrokenCluster } from './broken-cluster.ts';
import { openClient } from './client.ts';
import { findLacking } from './compare-unhashed.ts';
import type { FoundMember } from './find-members.ts';
import { answersWithinMs } from './locate-member.ts';

/**
 * Throws a `BrokenCluster` if voters have different member lists, and so may count different quorums. Leaves out those that
 * cannot show that they have caught up: without a leader, or before 3.5.
 */
export async function requireSameMembers(members: readonly FoundMember[]): Promise<void> {
  const asked = members.filter(
    ({ info, status }) => !info.isLearner && status.leader && minorOf(status.version) >= 5,
  );
  if (asked.length < 2) return;
  await using clients = new AsyncDisposableStack();
  const admins = asked.map(({ target }) => openAdmin(clients.use(openClient(target))));
  const lacked = (linearizable: boolean) =>
    findLacking(admins, (admin) =>
      admin.memberList({ linearizable }, answersWithinMs).then(
        (all) => all.map(({ id }) => id),
        () => undefined, // its health is judged elsewhere
      ),
    );
  // Only the second read waits for a quorum.
  if ((await lacked(false)).every((ids) => !ids?.length)) return;
  const lacking = await lacked(true);
  const [id] = lacking.flatMap((ids) => ids ?? []);
  if (id === undefined) return;
  const [have = [], lack = []] = [false, true].map((isLacking) =>
    asked.filter((_, at) => lacking[at]?.includes(id) === isLacking),
  );
  throw new BrokenCluster(
    `the voters have different member lists: the member ${id} is in the list of ${nameList(have)}, but not in that of ${nameList(lack)}`,
    'Do not restart or remove a member. Take a backup, stop all members, and restore all of them from it with `drill restore`, with `--wal-dir` if etcd starts with that flag',
  );
}

import { amount } from '../../lib/format.ts';
import { lacksKeys } from '../../facts/lacks-keys.ts';
import { restoreAgain } from '../../etcd/stale-entries.ts';
import { startOf } from '../members.ts';
import { cannotTell, defineRule, type Problem } from '../rule.ts';
import type { Backups, ClusterState } from '../state.ts';
import { isRecent } from './backup.ts';

/** No request shows this damage without harm, but `drill backup` finds it in the snapshot. */
export const storedData = defineRule({
  name: 'stored-data',
  summary: 'The newest backup found no lost keys, missing leases or stale members',
  needs: ['backups'],
  judge(state) {
    const { finds, newestAt } = state.backups.value;
    const problems = finds ? problemsIn(state, finds) : [];
    if (problems.length > 0) return { problems };
    if (finds && isRecent(newestAt, state))
      return { passed: `the backup of ${finds.takenAt} records no lost keys and no stale members` };
    return cannotTell(
      'no-recent-backup',
      'whether the database has lost keys or stale members, which only a recent `drill backup` shows',
    );
  },
});

function problemsIn(state: ClusterState, finds: NonNullable<Backups['finds']>): Problem[] {
  const { takenAt, lostKeys, orphanedKeys, staleMembers } = finds;
  const backup = `the backup of ${takenAt}`;
  const problems: Problem[] = [];
  if (lostKeys) {
    // A restart rebuilds the index.
    const mayCrash = state.members.some((each) => (startOf(each) ?? 0) < Date.parse(takenAt));
    problems.push({
      code: 'lost-keys',
      severity: mayCrash ? 'failure' : 'warning',
      why: `${backup} ${lacksKeys(lostKeys)}${mayCrash ? ', and reading a lost key ends the member' : ''} (https://github.com/etcd-io/etcd/issues/22376)`,
      remedy: `${mayCrash ? 'Restart the members one by one. ' : ''}Write the keys again; an older backup has their earlier values, for \`drill recover --from\`. Then take a new backup`,
    });
  }
  if (orphanedKeys)
    problems.push({
      code: 'orphaned-keys',
      severity: 'warning',
      why: `${backup} lacks the lease of ${amount(orphanedKeys, 'key')}: after a restore, or a restart of its member, such keys never expire`,
      remedy:
        'Back up another member. If its backup has the leases, replace the first one. Otherwise delete the keys',
    });
  if (staleMembers)
    problems.push({
      code: 'stale-members',
      severity: 'warning',
      why: `${backup} has ${amount(staleMembers, 'member')} that the cluster did not list: after a restart, etcd 3.7 counts such members for the quorum`,
      remedy: `Take a new backup, in case a member was being removed at that time. If the warning stays: ${restoreAgain}`,
    });
  return problems;
}

import { amount } from '../../../lib/format.ts';
import { lacksKeys } from '../../../report/lacks-keys.ts';
import { restoreAgain } from '../../stale-entries.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import { isRecent } from './backup.ts';

/** No request shows this damage without harm, but `drill backup` finds it in the snapshot. */
export const storedData: Rule = (state) => {
  const { takenAt, lostKeys, orphanedKeys, staleMembers } = state.backupFinds ?? {};
  const backup = `the backup of ${takenAt}`;
  const problems: Problem[] = [];
  if (takenAt && lostKeys) {
    // A restart rebuilds the index.
    const mayCrash = state.members.some(({ startedAtMs = 0 }) => startedAtMs < Date.parse(takenAt));
    problems.push({
      severity: mayCrash ? 'failure' : 'warning',
      why: `${backup} ${lacksKeys(lostKeys)}${mayCrash ? ', and reading a lost key ends the member' : ''} (https://github.com/etcd-io/etcd/issues/22376)`,
      remedy: `${mayCrash ? 'Restart the members one by one. ' : ''}Write the keys again; an older backup has their earlier values, for \`drill recover --from\`. Then take a new backup`,
    });
  }
  if (orphanedKeys)
    problems.push({
      severity: 'warning',
      why: `${backup} lacks the lease of ${amount(orphanedKeys, 'key')}: after a restore, or a restart of its member, such keys never expire`,
      remedy:
        'Back up another member. If its backup has the leases, replace the first one. Otherwise delete the keys',
    });
  if (staleMembers)
    problems.push({
      severity: 'warning',
      why: `${backup} has ${amount(staleMembers, 'member')} that the cluster did not list: after a restart, etcd 3.7 counts such members for the quorum`,
      remedy: `Take a new backup, in case a member was being removed at that time. If the warning stays: ${restoreAgain}`,
    });
  return judged(
    problems,
    `${backup} records no lost keys and no stale members`,
    problems.length === 0 &&
      !(takenAt && isRecent(state.backupAt, state)) &&
      'whether the database has lost keys or stale members, which only a recent `drill backup` shows',
  );
};

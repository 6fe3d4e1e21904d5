import { hasSetting } from '../../upgrade/rules/removed-flags.ts';
import { drillCommand } from '../commands.ts';
import { hasOtherData, mostAgreeing } from '../most-agreeing.ts';
import { settingOf } from '../retention.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { ClusterState } from '../state.ts';

const dayMs = 86_400_000;

/** Only backups of drill are known, in the folder that was named. */
export const backup: Rule = (state) => {
  const { backupAt, backupFolder } = state;
  if (backupAt === undefined) return { unseen: 'backups' };
  if (state.backupAhead !== undefined) return { problems: [behindBackup(state)] };
  const right = hasOtherData(state) ? mostAgreeing(state) : [];
  // The cluster file may lead to a member with wrong data.
  const source = right.length > 0 ? { ...state, members: right, clusterFile: undefined } : state;
  const isInV3 = state.members.every(
    (each) => hasSetting(each, v2v3) && settingOf(each, v2v3) !== '',
  );
  const v2 = state.v2Keys === 'some' && !isInV3 ? [withoutV2Keys] : [];
  return judged(
    isRecent(backupAt, state)
      ? v2
      : [
          {
            severity: 'warning',
            why: `no backup of the last 24 hours is known${backupAt === null ? '' : `: the newest is of ${backupAt.slice(0, 10)}`}`,
            remedy: backupFolder
              ? 'Only intact backups that drill took count. Take one'
              : 'Name the folder of your backups with `--backup`, or take one',
            commands: [drillCommand(source, ['backup', '--to', backupFolder ?? 'backups'])],
          },
          ...v2,
        ],
    `the newest backup is of ${backupAt}`,
    state.isBackupUnread === true &&
      'whether the newest backup is intact, because this user may not read it',
  );
};

const behindBackup = ({ revision, backupAhead }: ClusterState): Problem => ({
  severity: 'failure',
  why: `this cluster is at revision ${revision}, its backup at ${backupAhead}: it has lost data, or was set up anew with the same flags`,
  remedy:
    'Keep that backup. `drill restore` brings its data back. If the cluster is meant to start again, move the old backups to another folder',
});

const v2v3 = 'experimental-enable-v2v3';

const withoutV2Keys: Problem = {
  severity: 'warning',
  why: 'the v2 API has keys, which no backup contains unless etcd runs with `--experimental-enable-v2v3`',
  remedy: 'To save them, stop one member, copy its data directory, and start it again',
};

export const isRecent = (at: string | null | undefined, { takenAt = '' }: ClusterState): boolean =>
  Date.parse(takenAt) - Date.parse(at ?? '') < dayMs;

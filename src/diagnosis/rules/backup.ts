import { drillCommand, repairFileOf, takingCommands } from '../commands.ts';
import { repairCommands } from '../down/repair-commands.ts';
import { hasOtherData, mostAgreeing } from '../most-agreeing.ts';
import { defineRule, type Problem } from '../rule.ts';
import { hasSetting, settingOf } from '../settings.ts';
import type { Backups, ClusterState } from '../state.ts';

const dayMs = 86_400_000;

/** Only backups of drill are known, in the folder that was named. */
export const backup = defineRule({
  name: 'backup',
  summary: 'A recent backup exists, and is not ahead of the cluster',
  needs: ['backups'],
  judge(state) {
    const backups = state.backups.value;
    const { newestAt, revision = 0, isUnread } = backups;
    if (revision > state.revision)
      return { problems: [behindBackup(state, revision, backups.folder)] };
    const what = 'whether the newest backup is intact, because this user may not read it';
    return {
      problems: [...(isRecent(newestAt, state) ? [] : [missing(state, backups)]), ...v2Keys(state)],
      gaps: isUnread ? [{ code: 'unreadable-backup', what }] : [],
      passed: `the newest backup is of ${newestAt}`,
    };
  },
});

export const isRecent = (at: string | undefined, { takenAt }: ClusterState): boolean =>
  Date.parse(takenAt) - Date.parse(at ?? '') < dayMs;

function behindBackup(state: ClusterState, backedUp: number, folder = 'backups'): Problem {
  const file = repairFileOf(state);
  return {
    code: 'behind-backup',
    severity: 'failure',
    why: `this cluster is at revision ${state.revision}, its backup at ${backedUp}: it has lost data, or was set up anew with the same flags`,
    remedy:
      'Keep that backup. If the cluster is meant to start again, move the old backups to another folder. Otherwise `drill restore` brings the data back',
    ...(file && { commands: repairCommands(file, ['restore', folder]) }),
  };
}

function missing(state: ClusterState, { newestAt, folder }: Backups): Problem {
  // The cluster file may lead to a member with wrong data.
  const [right] = hasOtherData(state) ? takingCommands({ members: mostAgreeing(state) }) : [];
  return {
    code: 'no-backup',
    severity: 'warning',
    why: `no backup of the last 24 hours is known${newestAt ? `: the newest is of ${newestAt.slice(0, 10)}` : ''}`,
    remedy: folder
      ? 'Only intact backups that drill took count. Take one'
      : 'Name the folder of your backups with `--backup`, or take one',
    commands: [drillCommand(state, ['backup', '--to', folder ?? 'backups'], right?.endpoint)],
  };
}

function v2Keys(state: ClusterState): Problem[] {
  const flag = 'experimental-enable-v2v3';
  const isInV3 = state.members.every(
    (each) => hasSetting(each, flag) && settingOf(each, flag) !== '',
  );
  if (state.v2Keys !== 'some' || isInV3) return [];
  return [
    {
      code: 'v2-keys',
      severity: 'warning',
      why: `the v2 API has keys, which no backup contains unless etcd runs with \`--${flag}\``,
      remedy: 'To save them, stop one member, copy its data directory, and start it again',
    },
  ];
}

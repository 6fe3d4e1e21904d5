import { isSwitchedOn } from '../../etcd/is-switched-on.ts';
import { defineRule } from '../rule.ts';
import { settingOf, unreadSettings } from '../settings.ts';
import type { MemberState } from '../state.ts';

/** The flag is meant for tests, but it also hides a slow disk, so it ends up in real clusters. */
export const noFsync = defineRule({
  name: 'no-fsync',
  summary: 'No member runs with `--unsafe-no-fsync`',
  needs: [],
  judge: (state, members) => ({
    problems: members
      .filter((member) => isSwitchedOn(settingOf(member, 'unsafe-no-fsync')))
      .map(({ name }) => ({
        code: 'no-fsync',
        severity: 'warning',
        member: name,
        why: `${name} is set to \`--unsafe-no-fsync\`, so a power cut can lose acknowledged writes or corrupt its data`,
        remedy: `Unless the data is disposable, remove that setting and restart ${name}`,
      })),
    gaps: members.every(isSyncing) ? [] : unreadSettings(state),
    passed: 'no member is set to `--unsafe-no-fsync`',
  }),
});

/** Rules out a variable that drill cannot see. With the setting, etcd counts only a sync for each new log file. */
const isSyncing = ({ activity }: MemberState): boolean => (activity.value?.syncs.count ?? 0) >= 20;

import { isSwitchedOn } from '../../is-switched-on.ts';
import { withoutFlags } from '../compare-members.ts';
import { settingOf } from '../retention.ts';
import { judged, type Rule } from '../rule.ts';
import type { MemberState } from '../state.ts';

/** The flag is meant for tests, but it also hides a slow disk, so it ends up in real clusters. */
export const noFsync: Rule = (state) => {
  const { members } = state;
  const unsafe = members.filter((member) => isSwitchedOn(settingOf(member, 'unsafe-no-fsync')));
  const unknown = members.filter(
    (member) => !unsafe.includes(member) && !member.settings && !isSyncing(member),
  );
  return judged(
    unsafe.map(({ name }) => ({
      severity: 'warning',
      member: name,
      why: `${name} is set to \`--unsafe-no-fsync\`, so a power cut can lose acknowledged writes or corrupt its data`,
      remedy: `Unless the data is disposable, remove that setting and restart ${name}`,
    })),
    'no member is set to `--unsafe-no-fsync`',
    unknown.length > 0 && withoutFlags(state),
  );
};

/** Rules out a variable that drill cannot see. With the setting, etcd counts only a sync for each new log file. */
const isSyncing = ({ activity }: MemberState): boolean => (activity?.syncs.count ?? 0) >= 20;

import minorOf from 'semver/functions/minor.js';
import { fixesOf, hasFlaw } from '../../../etcd/releases/releases.ts';
import type { Facts, MemberFacts, Rule } from '../rule.ts';

/**
 * The first releases of 3.7 panic if they replay log entries of 3.5 or older (`unmarshal should never fail`). They
 * replay all entries since the newest snapshot, which may be years old: one is taken every 10,000 entries.
 */
export const oldEntries: Rule = ({ clusterVersion, members, oldEntriesUpTo }, to) => {
  if (!panics(to)) return [];
  // A member that runs such a release has no old entries left. Later 3.7 releases skip them, but keep them in the log.
  const replaying = members.filter(
    (member) => !panics(member.version) && mayReplay(member, oldEntriesUpTo),
  );
  if (replaying.length === 0) return [];
  const names = replaying.map(({ name }) => name).join(', ');
  const isKnown =
    oldEntriesUpTo !== 'unknown' &&
    replaying.every(({ snapshotIndex }) => snapshotIndex !== 'unknown');
  return [
    {
      rule: 'old-entries',
      why: isKnown
        ? `${to} panics on log entries from before 3.6, which ${names} would replay (up to entry ${oldEntriesUpTo})`
        : `${to} panics on log entries from before 3.6, which ${names} may replay`,
      first: `Choose ${fixesOf('log entries of 3.5').join()} or later. Or, ${minorOf(clusterVersion) >= 7 ? 'before the change, restart each member' : 'once the cluster version is 3.6.0, restart each member on 3.6'} with \`--snapshot-count=100\` (in place of \`ETCD_SNAPSHOT_COUNT\`, if that is set), then make more than 100 writes, wait for a new \`saved snapshot to disk\` in each log (those at the start are of old entries), and confirm with \`--snapshots-written\`. If no member ever ran 3.5, not even in a canceled downgrade, there are no such entries: confirm it, too.`,
    },
  ];
};

const panics = (version: string): boolean => hasFlaw(version, 'log entries of 3.5');

function mayReplay({ snapshotIndex }: MemberFacts, upTo: Facts['oldEntriesUpTo']): boolean {
  if (upTo === 0) return false;
  return upTo === 'unknown' || snapshotIndex === 'unknown' || snapshotIndex < upTo;
}

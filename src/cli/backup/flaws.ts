import type { SnapshotSummary } from '../../backup/snapshot/open-snapshot.ts';
import { cancelDowngrade } from '../../backup/snapshot/refuse-newer.ts';
import type { Manifest } from '../../backup/take/manifest.ts';
import { amount } from '../../lib/format.ts';
import { listed } from '../../lib/listed.ts';
import { lacksKeys } from '../../facts/lacks-keys.ts';

/** What is wrong with an intact backup or with its cluster, and what to do. Any flaw fails `backup` and `backup verify`. */
export function flawsOf(
  { downgradeTo, orphanedKeys }: Pick<SnapshotSummary, 'downgradeTo' | 'orphanedKeys'>,
  { lostKeys, differingMembers, rejectedMembers }: Partial<Manifest> = {},
): string[] {
  const flaws = [
    lostKeys &&
      `The backup ${lacksKeys(lostKeys)}. A compaction can lose keys that one transaction deleted and rewrote (https://github.com/etcd-io/etcd/issues/22376), and a read of such a key ends the member. Copy the older backups to another folder. Then restart the members one by one, and write the keys again; an older backup has their earlier values, for \`drill recover --from\`.`,
    orphanedKeys &&
      `The backup lacks the lease of ${amount(orphanedKeys, 'key')}, and after a restore such keys never expire. Back up another member. If its snapshot lacks the lease, too, find the key with \`etcdctl get -w json\` and \`etcdctl lease list\`, and delete it.`,
    downgradeTo?.startsWith('3.4.') &&
      `A downgrade to 3.4 is enabled in the backup, so etcd 3.5 does not start from it. ${cancelDowngrade}`,
    differingMembers &&
      `The data of ${listed(differingMembers)} differed from the backup. Save that data with \`etcdctl snapshot save\`, and run \`drill diagnose\` before you replace a member.`,
    rejectedMembers &&
      `The snapshot of ${listed(rejectedMembers)} was rejected, so the database there may be damaged. Run \`drill diagnose\` before you restart a member.`,
  ];
  return flaws.filter((flaw) => typeof flaw === 'string');
}

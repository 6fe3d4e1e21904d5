import type { MemberStatus } from '../../etcd/admin-answers.ts';
import { withInterval } from '../../diagnosis/retention.ts';
import { retentionSeconds } from '../../etcd/go-duration.ts';
import { defaultQuotaBytes } from '../../etcd/quota.ts';
import { type EtcdInvocation, settingOf } from '../../etcd/settings.ts';
import { type Exercise, compactNow, reclaimSpace } from '../exercise.ts';
import { nextSettingsOf } from '../member-files.ts';
import type { Written } from '../traffic.ts';
import { leastQuotaBytes as quotaBytes } from '../unsafe-flags.ts';

const sessionBytes = 64 * 1024;
const sessions = 20;
/** Of the quota. */
const nearlyFull = 0.8;
/** How fast the orders make the database grow, rounded up. */
const orderBytesPerSecond = 2000;
const orderBytes = 100;
const largestWriteBytes = 1.5 * 1024 ** 2;

const raiseQuota = `
for m in m1 m2 m3; do
  sed -i 's/^--quota-backend-bytes=.*/--quota-backend-bytes=8589934592/' /members/$m/flags
  member stop $m
  member start $m
done
until etcdctl alarm disarm; do sleep 1; done
`;

export const writesRefused: Exercise = {
  title: 'Reads work, but every write is refused',
  topic: 'Disks',
  level: 1,
  cluster: { quotaBytes },
  alert: 'ShopOrdersFailing: 100% of new orders have failed for 3 minutes. All members run.',
  users: 'They can look at the shop, but not order.',
  async break({ cluster, shell, nowMs }) {
    const { client } = await cluster.leader();
    const revisions: number[] = [];
    const written = new Map<string, Written>();
    for (let number = 0; ; number += 1) {
      const key = `sessions/${number % sessions}`;
      const value = `${number}`.padEnd(sessionBytes, '.');
      const outcome = await client.perform({ kind: 'put', key, value }, { deadlineMs: 10_000 });
      if (outcome.status === 'ok') {
        revisions.push(outcome.result.revision);
        written.set(key, { value, atMs: nowMs() });
        continue;
      }
      if (!outcome.error.message.includes('space exceeded'))
        throw new Error(`the database could not be filled: ${outcome.error.message}`);
      // etcd may execute the write that crosses the quota.
      const read = await client.perform({ kind: 'range', key }, { deadlineMs: 10_000 });
      if (read.status !== 'ok') throw new Error(`${key} could not be read: ${read.error.message}`);
      if (read.result.kind === 'range' && read.result.kvs[0]?.value === value)
        written.set(key, { value, atMs: nowMs() });
      break;
    }
    // A compaction may keep recent history, but must free half of the space.
    const revision = revisions[Math.floor(revisions.length / 2)];
    if (revision === undefined) throw new Error('the database was full too early');
    return {
      written,
      causeRemains: async () => {
        const old = await client.perform(
          { kind: 'range', key: 'sessions/0', revision },
          { deadlineMs: 3000 },
        );
        if (old.status !== 'ok' && !old.error.message.includes('compacted'))
          throw new Error(old.error.message);
        // Keys that were loaded into a new cluster have no past, although the revision exists.
        const hasPast =
          old.status === 'ok' &&
          old.result.kind === 'range' &&
          old.result.kvs.some(({ version }) => version > 1);
        for (const { name, admin } of cluster.members) {
          const settings = await nextSettingsOf(shell, name);
          if (hasPast && !compactsLater(settings)) return true;
          // etcd 3.5 does not report its quota. Without one in the flags, there is room enough.
          const quota = Number(settingOf(settings, 'quota-backend-bytes'));
          if (quota > 0 && isNearlyFull(await admin.status(), quota)) return true;
        }
        return false;
      },
    };
  },
  hints: [
    {
      when: ({ alarms }) => alarms?.length === 0,
      say: [
        'No alarm any more. Is there room for the writes of tomorrow? `etcdctl endpoint status -w table`',
        'Compact to the current revision with `--physical`, then defragment every member.',
      ],
    },
    {
      say: [
        'What does etcd answer to a write? Try `etcdctl put test 1`.',
        'What do `etcdctl alarm list` and `etcdctl endpoint status -w table` say?',
        'The database has reached its quota. Most of it is old revisions of a few keys.',
        'Keep this order: `etcdctl compact --physical REVISION` with the current revision, `etcdctl defrag` for every member, `etcdctl alarm disarm`.',
      ],
    },
  ],
  explanation:
    'etcd keeps every revision until somebody compacts. When the database reaches its quota, etcd raises the NOSPACE alarm and refuses writes on all members. Compaction removes old revisions, with `--physical` before the command returns, and defragmentation gives their space back. Disarm the alarm last, or it comes back with the next write. Turn on `--auto-compaction-retention`, so that it does not happen again.',
  solutions: [
    { title: 'Compact, defragment, disarm', commands: reclaimSpace },
    {
      title: 'Compact, and raise the quota instead of defragmenting',
      commands: `${compactNow}${raiseQuota}`,
    },
  ],
  wrongFixes: [
    {
      title: 'Delete the oldest orders',
      commands: `etcdctl del orders/ --prefix\n${reclaimSpace}`,
      losesData: true,
    },
    {
      title: 'Delete the oldest session',
      commands: `etcdctl del "$(etcdctl get sessions/ --prefix --keys-only --sort-by=MODIFY --limit 1 | head -n 1)"\n${reclaimSpace}`,
      losesData: true,
    },
    { title: 'Only raise the quota', commands: raiseQuota },
    { title: 'Only disarm the alarm', commands: 'etcdctl alarm disarm; sleep 2' },
  ],
};

/** etcd refuses a write by the size of the file, but fills the free pages in it first. */
const isNearlyFull = ({ dbSizeBytes, dbSizeInUseBytes }: MemberStatus, quota: number): boolean =>
  dbSizeBytes + largestWriteBytes > quota || (dbSizeInUseBytes ?? dbSizeBytes) > nearlyFull * quota;

/**
 * Whether etcd compacts before its clients fill its database again. With the mode `revision`, it reads a time as a huge
 * number of revisions. Exported for its test.
 */
export function compactsLater(settings: EtcdInvocation): boolean {
  const retention = settingOf(settings, 'auto-compaction-retention') ?? '';
  // A negative quota is none, but the disk has an end, too.
  const quota = Number(settingOf(settings, 'quota-backend-bytes'));
  const roomBytes = quota > 0 ? quota : defaultQuotaBytes;
  if (settingOf(settings, 'auto-compaction-mode') === 'revision') {
    // The sessions filled one quota. Later revisions are orders.
    const kept = Number(retention);
    return kept > 0 && Math.min(kept * sessionBytes, quotaBytes + kept * orderBytes) < roomBytes;
  }
  const keptBytes = withInterval(retentionSeconds(retention)) * orderBytesPerSecond;
  return keptBytes > 0 && quotaBytes + keptBytes < roomBytes;
}

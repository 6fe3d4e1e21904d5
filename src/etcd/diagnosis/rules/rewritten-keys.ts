import { losesRewrittenKeys } from '../free-space.ts';
import { retentionOf } from '../retention.ts';
import { judged, type Rule } from '../rule.ts';

/** Seen with 3.6.16: if a compaction ends at such a transaction, its keys are gone from all members. */
export const rewrittenKeys: Rule = (state) => {
  const { members, revision, compactTo } = state;
  return compactTo === undefined
    ? { unseen: 'the newest transactions' }
    : judged(
        (compactTo !== 'none' && compactTo >= revision) || !members.some(losesRewrittenKeys)
          ? []
          : [
              {
                // Only a periodic compaction is known to reach the newest revision.
                severity: retentionOf(state) > 0 ? 'failure' : 'warning',
                why: 'the newest transaction deleted and rewrote the same keys, and compacting to its revision would lose them (https://github.com/etcd-io/etcd/issues/22376). Automatic compaction does that if no other write follows',
                remedy:
                  'Write or delete any other key now, and change the client to delete and write in separate transactions',
              },
            ],
        'a compaction to the newest revision keeps every key',
      );
};

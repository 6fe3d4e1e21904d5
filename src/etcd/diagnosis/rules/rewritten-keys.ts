import { losesRewrittenKeys } from '../free-space.ts';
import { mayHideRetention, retentionOf } from '../retention.ts';
import { looksBack } from '../revision-to-compact.ts';
import { judged, type Problem, type Rule } from '../rule.ts';

/** Seen with 3.6.16: if a compaction ends at such a transaction, its keys are gone from all members. */
export const rewrittenKeys: Rule = (state) => {
  const { members, revision, compactTo, rewrittenAt } = state;
  if (compactTo === undefined) return { unseen: 'the newest transactions' };
  const isNewest = compactTo === 'none' || compactTo < revision;
  const which = isNewest ? 'the newest transaction' : `the transaction of revision ${rewrittenAt}`;
  const retentionMs = 1000 * retentionOf(state);
  // A member first compacts one retention after its start.
  const tomorrowMs = Date.parse(state.takenAt ?? '') + 86_400_000;
  const isFar = members.every(({ startedAtMs = 0 }) => startedAtMs + retentionMs > tomorrowMs);
  // Only a periodic compaction is known to reach the newest revision.
  const isSure = isNewest && retentionMs > 0 && !isFar && !mayHideRetention(state);
  const problem: Problem = {
    severity: isSure ? 'failure' : 'warning',
    why: `${which} deleted and rewrote the same keys, and compacting to its revision would lose them (https://github.com/etcd-io/etcd/issues/22376). A periodic compaction goes to the revision that was the newest one retention ago`,
    remedy:
      'Write the same keys again with a plain put, and change the client to delete and write in separate transactions',
  };
  return judged(
    (isNewest || rewrittenAt !== undefined) && members.some(losesRewrittenKeys) ? [problem] : [],
    `a compaction to any of the last ${looksBack} revisions keeps every key`,
  );
};

import { losesRewrittenKeys } from '../free-space.ts';
import { startOf } from '../members.ts';
import { compactorOf } from '../retention.ts';
import { looksBack } from '../revision-to-compact.ts';
import { defineRule, type Problem } from '../rule.ts';
import type { ClusterState } from '../state.ts';

/** Seen with 3.6.16: if a compaction ends at such a transaction, its keys are gone from all members. */
export const rewrittenKeys = defineRule({
  name: 'rewritten-keys',
  summary: 'No recent transaction deleted and rewrote a key, which a compaction can then lose',
  needs: ['newestWrites'],
  judge(state) {
    const { compactTo, rewrittenAt } = state.newestWrites.value;
    const isNewest = compactTo === 'none' || compactTo < state.revision;
    if (!(isNewest || rewrittenAt !== undefined) || !losesRewrittenKeys(state))
      return { passed: `a compaction to any of the last ${looksBack} revisions keeps every key` };
    const which = isNewest
      ? 'the newest transaction'
      : `the transaction of revision ${rewrittenAt}`;
    const problem: Problem = {
      code: 'rewritten',
      severity: isNewest && compactsWithinADay(state) ? 'failure' : 'warning',
      why: `${which} deleted and rewrote the same keys, and compacting to its revision would lose them (https://github.com/etcd-io/etcd/issues/22376). A periodic compaction goes to the revision that was the newest one retention ago`,
      remedy:
        'Write the same keys again with a plain put, and change the client to delete and write in separate transactions',
    };
    return { problems: [problem] };
  },
});

/** Only a periodic compaction is known to reach the newest revision. The first comes one retention after the start. */
function compactsWithinADay(state: ClusterState): boolean {
  const compactor = compactorOf(state);
  if (compactor.by !== 'time') return false;
  const tomorrowMs = Date.parse(state.takenAt) + 86_400_000;
  return state.members.some(
    (each) => (startOf(each) ?? 0) + 1000 * compactor.seconds <= tomorrowMs,
  );
}

import { amount } from '../../lib/format.ts';
import { nameList } from '../../lib/listed.ts';
import { freeSpace } from '../free-space.ts';
import { howToCompact } from '../how-to-compact.ts';
import { hasAlarm } from '../members.ts';
import { compactedTo, compactorOf, ignoresRetention, lastCompaction } from '../retention.ts';
import { cannotTell, defineRule, type Problem } from '../rule.ts';
import type { ClusterState, MemberState } from '../state.ts';

const hourSeconds = 3600;
const manyRevisions = 10_000;

/** Without compaction, etcd keeps every revision of every key. API servers of Kubernetes compact every 5 minutes. */
export const compaction = defineRule({
  name: 'compaction',
  summary: 'Old revisions are compacted',
  needs: [],
  judge(state, members) {
    const compactor = compactorOf(state);
    // API servers write a key before they compact, which a full etcd refuses.
    if (compactor.by === 'api-servers' && hasAlarm(state, 'NOSPACE')) return {};
    const compacted = compactedTo(state);
    const ignoring = members.filter(ignoresRetention);
    if (ignoring.length > 0 && compacted === 0) return { problems: [withoutMode(ignoring)] };
    const kept = state.revision - compacted;
    const passed = `etcd keeps ${amount(kept, 'revision')}`;
    // A periodic compaction pauses while all new revisions are within the retention.
    if (compactor.by === 'time' && compacted > 0) return { passed };
    const last = lastCompaction(state);
    const isFew = kept < manyRevisions + (compactor.by === 'count' ? compactor.revisions : 0);
    if (isFew && (compacted > 0 || last)) return { passed };
    if (last === undefined) return cannotTell('last-compaction', 'when etcd last compacted');
    if (last.hasRun && last.quietSeconds < hourSeconds) return { passed };
    // etcd first compacts a whole retention after its start. `growth` tells whether that is too late.
    const dueSeconds = Math.max(hourSeconds, compactor.by === 'time' ? compactor.seconds : 0);
    if (last.quietSeconds < dueSeconds)
      return cannotTell(
        'just-started',
        'whether etcd compacts, because the members started too recently',
      );
    return { problems: [overdue(state, last.quietSeconds)] };
  },
});

const withoutMode = (members: readonly MemberState[]): Problem => ({
  code: 'no-mode',
  severity: 'warning',
  why: `etcd ignores \`auto-compaction-retention\` of ${nameList(members)}, because no mode is set`,
  remedy: 'Add `auto-compaction-mode: periodic` for hours, and restart one member after another',
});

function overdue(state: ClusterState, quietSeconds: number): Problem {
  const { room, how, commands } = freeSpace(state);
  const who =
    compactorOf(state).by === 'unknown' ? 'a job, or a retention in a variable or file,' : 'a job';
  return {
    code: 'not-compacted',
    severity: 'warning',
    why: `nothing was compacted for ${amount(Math.floor(quietSeconds / hourSeconds), 'hour')}: unless ${who} compacts it later, etcd keeps every old revision of every key, and its database only grows`,
    remedy: `${howToCompact(state)}. ${room}. Then ${how}`,
    commands,
  };
}

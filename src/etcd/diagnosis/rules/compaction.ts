import { nameList } from '../../../lib/listed.ts';
import { amount } from '../../../lib/format.ts';
import { freeSpace } from '../free-space.ts';
import { judged, type Rule } from '../rule.ts';
import { howToCompact } from '../how-to-compact.ts';
import { jobMayCompact } from '../next-compaction.ts';
import {
  apiServersCompact,
  compactedTo,
  ignoresRetention,
  keptRevisions,
  lastCompaction,
  mayHideRetention,
  retentionOf,
} from '../retention.ts';

const hourMs = 3_600_000;
const manyRevisions = 10_000;

/** Without compaction, etcd keeps every revision of every key. API servers of Kubernetes compact every 5 minutes. */
export const compaction: Rule = (state) => {
  const { revision, members, alarms } = state;
  // API servers write a key before they compact, which a full etcd refuses.
  if (apiServersCompact(state) && alarms.some(({ alarm }) => alarm === 'NOSPACE'))
    return { problems: [] };
  const ignoring = members.filter(ignoresRetention);
  if (ignoring.length > 0 && members.every(({ compactedRevision = 0 }) => compactedRevision <= 0))
    return {
      problems: [
        {
          severity: 'warning',
          why: `etcd ignores \`auto-compaction-retention\` of ${nameList(ignoring)}, because no mode is set`,
          remedy:
            'Add `auto-compaction-mode: periodic` for hours, and restart one member after another',
        },
      ],
    };
  const compacted = compactedTo(state);
  const kept = revision - compacted;
  const tooMany = manyRevisions + (keptRevisions(state) ?? 0);
  const keeps = `etcd keeps ${amount(kept, 'revision')}`;
  // While nobody writes, there is nothing to compact, either.
  if (compacted > 0 && kept < tooMany) return { passed: keeps };
  const since = lastCompaction(state);
  // Periodic compaction pauses while all new revisions are within the retention.
  if ((since?.compactedAtMs ?? compacted) > 0 && retentionOf(state) > 0) return { passed: keeps };
  if (since === undefined) return { unseen: 'when etcd last compacted' };
  const { how, commands } = freeSpace(state);
  const hours = Math.floor(since.quietMs / hourMs);
  if (since.compactedAtMs === 0 && hours < 1 && revision >= tooMany)
    return { unseen: 'when etcd last compacted, because all members have just restarted' };
  // A compaction to the same revision as before the restart leaves no trace.
  if (compacted > 0 && retentionOf(state) > 0) return { passed: keeps };
  // etcd first compacts a whole retention after its start. `growth` tells whether that is too late.
  const isEarly = since.compactedAtMs === 0 && since.quietMs < 1000 * retentionOf(state);
  if (isEarly && hours >= 1) return { problems: [] };
  const unless = `unless a variable or a file sets a ${since.compactedAtMs ? '' : 'longer '}retention, `;
  return judged(
    hours < 1 || revision < tooMany
      ? []
      : [
          {
            severity: 'warning',
            why: `nothing was compacted for ${hours} hours: ${mayHideRetention(state) ? unless : jobMayCompact(state) ? 'unless a job compacts it again, ' : ''}etcd keeps every old revision of every key, and its database only grows`,
            remedy: `${howToCompact(state)}, and ${how}`,
            commands,
          },
        ],
    since.compactedAtMs ? keeps : `${keeps}, and has not compacted since its start`,
  );
};

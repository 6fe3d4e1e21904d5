import { sentenceCase } from '../../lib/format.ts';
import { inConfigFile } from './distribution.ts';
import { apiServersCompact, kubernetesSeconds, lastCompaction } from './retention.ts';
import { quotaOf } from './member-quota.ts';
import { estimatedBytes } from './rules/space.ts';
import type { ClusterState } from './state.ts';
import { usualGrowth } from './usual-growth.ts';

/** etcd compacts once per retention, so it keeps up to twice as much. */
const keptRetentions = 2;
const reserve = 0.8;
/** Watches need some time to resume. */
const leastSeconds = 10;

/** A sentence without its end. */
export function howToCompact(state: ClusterState): string {
  if (!apiServersCompact(state)) return sentenceCase(startCompacting(state));
  const { compactedAtMs, quietMs = Infinity } = lastCompaction(state) ?? {};
  const isOnSchedule = compactedAtMs && quietMs / 1000 < 2 * kubernetesSeconds;
  return isOnSchedule
    ? 'Find the client that writes so much, or shorten `--etcd-compaction-interval` of the API servers'
    : `Find out why the API servers do not compact, as they do every 5 minutes unless \`--etcd-compaction-interval\` is 0${state.hasAuth === true ? ', or their user lacks the role `root`' : ''}`;
}

export const startCompacting = (state: ClusterState): string =>
  `start all members with ${compactingFlags(state)} ${inConfigFile}`;

/**
 * The flags for compactions that make room before the database is full. With the mode `revision`, etcd reads a time as a
 * huge number of revisions.
 */
function compactingFlags(state: ClusterState): string {
  const { members } = state;
  const current = estimatedBytes(state) ?? 0;
  const quotaBytes = Math.min(...members.map((member) => quotaOf(member) ?? Infinity));
  const { perSecond } = usualGrowth(state);
  const secondsToFill = perSecond > 0 ? (quotaBytes - current) / perSecond : Infinity;
  const seconds = Math.max(leastSeconds, Math.floor((reserve * secondsToFill) / keptRetentions));
  const retention =
    seconds < 60 ? `${seconds}s` : seconds < 3600 ? `${Math.floor(seconds / 60)}m` : '1h';
  return `\`--auto-compaction-mode periodic --auto-compaction-retention ${retention}\``;
}

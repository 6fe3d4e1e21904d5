import { sentenceCase } from '../lib/format.ts';
import { estimatedBytes, growthOf } from './database-size.ts';
import { inConfigFile } from './distribution.ts';
import { quotaOf } from './member-quota.ts';
import { compactorOf, lastCompaction, turnSeconds } from './retention.ts';
import type { ClusterState } from './state.ts';

/** etcd compacts once per retention, so it keeps up to twice as much. */
const keptRetentions = 2;
const reserve = 0.8;
/** Watches need some time to resume. */
const leastSeconds = 10;

/** A sentence without its end. */
export function howToCompact(state: ClusterState): string {
  if (compactorOf(state).by !== 'api-servers') return sentenceCase(startCompacting(state));
  const { hasRun, quietSeconds = Infinity } = lastCompaction(state) ?? {};
  return hasRun && quietSeconds < 2 * turnSeconds
    ? 'Find the client that writes so much, or shorten `--etcd-compaction-interval` of the API servers'
    : `Find out why the API servers do not compact, as they do every 5 minutes unless \`--etcd-compaction-interval\` is 0${state.hasAuth === true ? ', or their user lacks the role `root`' : ''}`;
}

export const startCompacting = (state: ClusterState): string =>
  `start all members with \`--auto-compaction-mode periodic --auto-compaction-retention ${safeRetention(state)}\` ${inConfigFile}`;

/** One with which compactions make room before the database is full. */
function safeRetention(state: ClusterState): string {
  const quotaBytes = Math.min(...state.members.map((member) => quotaOf(member) ?? Infinity));
  const { perSecond } = growthOf(state);
  const roomBytes = quotaBytes - (estimatedBytes(state) ?? 0);
  const secondsToFill = perSecond > 0 ? roomBytes / perSecond : Infinity;
  const seconds = Math.max(leastSeconds, Math.floor((reserve * secondsToFill) / keptRetentions));
  if (seconds >= 3600) return '1h';
  return seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m`;
}

import { formatDuration } from '../../lib/duration.ts';
import { amount, bytes } from '../../lib/format.ts';
import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { withWait } from '../logs.ts';

/** When a member is slow for another reason, its large requests are slow, too. They are the cause only if they came first. */
export const largeRequests = (facts: Facts): Finding[] =>
  facts.members.flatMap((log) =>
    log.find('large-request').flatMap((large): Finding | [] => {
      const { startMs, endMs, tookMs, sizeBytes, count } = withWait(large);
      const wasSlowBefore = [
        log.find('stuck-request', startMs - 5000, endMs),
        log.find('waiting-read', startMs - 5000, endMs),
      ]
        .flat()
        .some((other) => withWait(other).startMs < startMs);
      const hasOtherTrouble =
        log.find('slow-sync', startMs, endMs).length > 0 ||
        facts
          .failoversAt(startMs - 5000, startMs + 1000)
          .some((election) => election.startMs <= startMs);
      if (tookMs < 1000 || wasSlowBefore || hasOtherTrouble) return [];
      // A single one may have waited for the leader or a lock.
      if (count < 3 && log.find('waiting-read', startMs, endMs).length > 0) return [];
      return {
        cause: 'large-requests',
        members: [log.id],
        startMs,
        endMs,
        what: `was busy with ${amount(count, 'large request')} for ${formatDuration(endMs - startMs)}`,
        why: `The slowest took ${formatDuration(tookMs)} and returned ${bytes(sizeBytes)}`,
        evidence: [large],
        remedy: 'That line names the keys. Let their client read in pages, or watch them instead',
      };
    }),
  );

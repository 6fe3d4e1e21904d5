import type { Epoch } from '../../record/history/epoch.ts';
import { latestEvents } from './differences.ts';
import type { EventLog } from './event-log.ts';

/**
 * How many of its last revisions a forced cluster may have written itself before its state was read. Each lease that ends
 * takes one, which the old cluster may have given to a write that never reached the survivor.
 */
export function reusedRevisions({ start, next }: Epoch, log: EventLog): number {
  if (next?.kind !== 'force-new-cluster') return 0;
  const kept = [...next.state()];
  const alive = new Set(['0', ...kept.map(({ lease = '0' }) => lease)]);
  const lastPut = kept.reduce((last, kv) => Math.max(last, kv.modRevision), 1);
  for (let reused = 0; reused <= next.restoredRevision - lastPut; reused += 1) {
    const leases = latestEvents(log, next.restoredRevision - reused, start?.state() ?? [])
      .values()
      .map((event) => (event.type === 'put' ? (event.kv.lease ?? '0') : '0'));
    const ended = new Set(leases.filter((lease) => !alive.has(lease))).size;
    if (ended <= reused) return ended === reused ? reused : 0;
  }
  return 0;
}

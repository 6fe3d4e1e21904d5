import type { Member } from '../cluster/member.ts';
import { readCounter } from '../cluster/metrics.ts';
import type { Stage } from '../run/stage.ts';

const metric = 'etcd_debugging_mvcc_slow_watcher_total';
const everyMs = 400;
const answersWithinMs = 1000;

/** Waits for `forMs`. Resolves with the most watches whose events one of these members could not send at a time. */
export async function mostSlowWatches(
  { load, nowMs }: Pick<Stage, 'load' | 'nowMs'>,
  members: readonly Member[],
  forMs: number,
): Promise<number> {
  const untilMs = nowMs() + forMs;
  let most = 0;
  while (nowMs() < untilMs) {
    await load.run(everyMs);
    const read = members.map(({ client }) => readCounter(client.target, metric, answersWithinMs));
    for (const count of await Promise.all(read)) most = Math.max(most, count ?? 0);
  }
  return most;
}

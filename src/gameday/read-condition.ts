import { durationMs } from '../lib/duration.ts';
import type { Heartbeat } from './heartbeat.ts';
import { judgeWrites } from './judge-writes.ts';
import { asksPrometheus, type Condition, defaultMaxGap } from './plan.ts';
import { read } from './prometheus/read.ts';
import type { Reading } from './reading.ts';
import type { Period } from '../lib/period.ts';

/** What a condition of any kind says about a span that ends now. */
export async function readCondition(
  condition: Condition,
  span: Period,
  heartbeat: Pick<Heartbeat, 'pausesSince'>,
): Promise<Reading> {
  if (asksPrometheus(condition)) return read(condition, span);
  const maxGapMs = durationMs(condition.maxGap ?? defaultMaxGap);
  return judgeWrites(heartbeat.pausesSince(span.fromMs), maxGapMs);
}

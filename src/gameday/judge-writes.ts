import { duration } from '../lib/format.ts';
import type { WritePause } from './heartbeat.ts';
import { noData, type Reading } from './reading.ts';

/** No pause may be longer. While this machine stalls, no cluster seems to acknowledge anything. */
export function judgeWrites(pauses: readonly WritePause[], maxGapMs: number): Reading {
  const working = (pause: WritePause): number => pause.lengthMs - pause.stalledMs;
  const tooLong = pauses.filter(({ lengthMs }) => lengthMs > maxGapMs);
  const broken = tooLong.filter((pause) => working(pause) > maxGapMs);
  const [first] = broken;
  const pausedMs = Math.max(...broken.map(({ lengthMs }) => lengthMs));
  const toMs = tooLong.at(-1)?.endedMs;
  if (first !== undefined)
    return {
      state: 'broken',
      ...(toMs !== undefined && {
        over: { fromMs: (first.endedMs ?? toMs) - first.lengthMs + maxGapMs, toMs },
      }),
      pausedMs,
      value: Number.isFinite(pausedMs)
        ? `writes paused for ${duration(pausedMs)}`
        : 'no write was acknowledged',
    };
  const [unclear] = tooLong;
  if (unclear !== undefined)
    return noData(
      `writes paused for ${duration(unclear.lengthMs)}, and this machine stalled for ${duration(unclear.stalledMs)} of it`,
    );
  const longestMs = Math.max(0, ...pauses.map(({ lengthMs }) => lengthMs));
  return { state: 'holds', value: `writes paused for ${duration(longestMs)}` };
}

import { lengthOf, type Span } from '../../facts/span.ts';
import type { LogEvent } from '../events.ts';
import { type Logs, memberLog } from '../logs.ts';
import { bursts } from '../span-index.ts';

/** A lasting difference between clocks. */
export interface ClockOffset extends Span {
  /** The member that differs from two others. Undefined if only two clocks were compared. */
  readonly member: string | undefined;
  /** Negative if its clock is behind. */
  readonly aheadMs: number;
  readonly reports: readonly [Report, ...Report[]];
}

type Report = LogEvent<'clock-ahead'> & { readonly member: string };

/** Members compare their clocks every 30 s. */
const comparesEveryMs = 30_000;

/** A delayed answer also looks like a difference, but never twice like the same. */
export function clockOffsetsOf({ members }: Logs): ClockOffset[] {
  const reports = members.flatMap((log) =>
    log.find('clock-ahead').map((event): Report => ({ ...event, member: log.id })),
  );
  return bursts(reports, 10 * comparesEveryMs).flatMap(({ startMs, endMs, parts }) => {
    const usualMs = parts.toSorted((a, b) => a.byMs - b.byMs)[parts.length >> 1]?.byMs ?? 0;
    const [first, ...more] = parts.filter(
      ({ byMs }) => Math.abs(byMs - usualMs) <= 200 + usualMs / 20,
    );
    if (first === undefined || 2 * more.length < parts.length - 1) return [];
    const ahead = new Set([first, ...more].map(({ member }) => member));
    const behind = new Set([first, ...more].map(({ peer }) => peer));
    const offset = { startMs, endMs, reports: [first, ...more] } as const;
    if (ahead.size > 1 && behind.size === 1)
      return { ...offset, member: first.peer, aheadMs: -usualMs };
    if (ahead.size === 1 && behind.size > 1)
      return { ...offset, member: first.member, aheadMs: usualMs };
    const isRepeated = more.some((each) => each.startMs - first.startMs > comparesEveryMs / 2);
    return isRepeated ? { ...offset, member: undefined, aheadMs: usualMs } : [];
  });
}

/** Moves the log of a member to the time of the others, if its clock was off for most of that log. */
export function withClocksAligned(logs: Logs, offsets: readonly ClockOffset[]): Logs {
  const members = logs.members.map((log) => {
    const offset = offsets.find(
      (each) =>
        each.member === log.id && lengthOf(each) + 2 * comparesEveryMs > 0.9 * lengthOf(log),
    );
    if (offset === undefined) return log;
    const { aheadMs } = offset;
    const aligned = <T extends Span>(span: T): T => ({
      ...span,
      startMs: span.startMs - aheadMs,
      endMs: span.endMs - aheadMs,
    });
    return memberLog({
      ...log,
      activity: log.activity.map((atMs) => atMs - aheadMs),
      ownActivity: log.ownActivity.map((atMs) => atMs - aheadMs),
      pieces: log.pieces.map(aligned),
      events: log.events.map(aligned),
    });
  });
  return { ...logs, members };
}

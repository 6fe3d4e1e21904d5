import { isDeepStrictEqual } from 'node:util';
import type { Span } from '../facts/span.ts';
import type { Kind, LogEvent } from './events.ts';
import { firstFrom, spanIndex } from './span-index.ts';

/** The logs of the members of a cluster, whose times can be compared. */
export interface Logs {
  readonly members: readonly MemberLog[];
  /** The peer URL by member id, also of members without a log. Empty if only the id is known. */
  readonly urls: ReadonlyMap<string, string>;
  nameOf(id: string): string;
}

interface Recorded {
  /** Its member id, or the origin of its log if no line has one. */
  readonly id: string;
  readonly name: string;
  readonly versions: readonly string[];
  /** Its election timeout, if the log has a start. */
  readonly electionMs: number | undefined;
  /** The log is complete up to this time, if that is known. */
  readonly reachesMs: number;
  readonly events: readonly LogEvent[];
  /** When it may have logged anything, sorted. In a file that mixes members, a line without an id counts for each. */
  readonly activity: Float64Array;
  /** The part of `activity` that is certainly its own. */
  readonly ownActivity: Float64Array;
  /** From its first to its last line in each file, sorted. */
  readonly pieces: readonly Piece[];
  /** Without a line of level info, it may leave out elections, starts and signals. */
  readonly hasInfo: boolean;
}

export interface Piece extends Span {
  readonly source: string;
}

/** From its first to its last line. Its events are sorted by time. */
export interface MemberLog extends Recorded, Span {
  /** The events of a kind: all, or those that touch a time. */
  find<K extends Kind>(kind: K, fromMs?: number, toMs?: number): LogEvent<K>[];
}

/** Events with the same time stamp happened in this order, also if the file has the newest line first. */
const order: Partial<Record<Kind, number>> = { start: -1, 'link-up': 1, leader: 1, exit: 2 };

export function memberLog(recorded: Recorded): MemberLog {
  const events = recorded.events
    .toSorted((a, b) => a.startMs - b.startMs || (order[a.kind] ?? 0) - (order[b.kind] ?? 0))
    .filter((event, index, sorted) => !isCopy(event, index, sorted));
  const byKind = Map.groupBy(events, ({ kind }) => kind);
  const indexes = new Map([...byKind].map(([kind, own]) => [kind, spanIndex(own)]));
  return {
    ...recorded,
    events,
    startMs: recorded.activity[0] ?? 0,
    endMs: recorded.activity.at(-1) ?? 0,
    find: <K extends Kind>(kind: K, fromMs = -Infinity, toMs = Infinity) =>
      (indexes.get(kind)?.(fromMs, toMs) ?? []) as LogEvent<K>[],
  };
}

/** Logs that overlap, such as two exports, have the same event in two places. */
function isCopy(event: LogEvent, index: number, sorted: readonly LogEvent[]): boolean {
  const { kind, startMs, source, line } = event;
  for (let before = index - 1; ; before -= 1) {
    const other = sorted[before];
    if (other?.startMs !== startMs) return false;
    if (other.kind === kind && isDeepStrictEqual({ ...other, source, line }, event)) return true;
  }
}

/** etcd's default, for logs without a start. */
export const electionMsOf = ({ electionMs }: MemberLog): number => electionMs ?? 1000;

export const othersOf = ({ members }: Logs, id: string): MemberLog[] =>
  members.filter((member) => member.id !== id);

export const logOf = ({ members }: Logs, id: string | undefined): MemberLog | undefined =>
  members.find((member) => member.id === id);

/** Whether a line shows that its process ran. */
export const loggedBetween = ({ ownActivity }: MemberLog, fromMs: number, toMs: number): boolean =>
  (ownActivity[firstFrom(ownActivity, fromMs)] ?? Infinity) <= toMs;

/** From its last line before a moment to its first line from then on. Infinite at the ends of the log. */
export function silenceAt({ activity }: MemberLog, atMs: number): Span {
  const next = firstFrom(activity, atMs);
  return { startMs: activity[next - 1] ?? -Infinity, endMs: activity[next] ?? Infinity };
}

/** From the beginning of what took so long to the last line about it. */
export const withWait = <T extends LogEvent>(event: T): T => ({
  ...event,
  startMs: event.startMs - event.leadMs,
});

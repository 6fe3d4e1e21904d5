import { clipped, lengthOf, type Span } from '../facts/span.ts';
import type { Change } from './events.ts';
import type { MemberLog, Piece } from './logs.ts';
import { firstFrom } from './span-index.ts';

/** The time that was asked for. */
export interface Asked {
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
  /** Where the time ends if only its beginning is given. */
  readonly nowMs?: number | undefined;
}

type Shown = (atMs: number) => string;

/** A quiet member and a missing part of its log look the same, so a shorter time never counts as missing. */
const quietMs = 600_000;
/** A member that has logged at this many moments is not a quiet one. */
const busyMoments = 1000;

/** Says which times the log of a member lacks: before its first line, between its files, and after its last line. */
export function missingTime(
  log: MemberLog,
  members: readonly MemberLog[],
  asked: Asked,
  shown: Shown,
): string[] {
  const peers = members.filter((other) => other !== log);
  const covered = coveredBy(log);
  const expected = expectedOf(log, peers, asked);
  const toleratedMs = quietMs + usualSilenceMs(log);
  const bounds = { startMs: asked.sinceMs ?? -Infinity, endMs: asked.untilMs ?? Infinity };
  const wasMissed = (fromMs: number, toMs: number): boolean =>
    sawWhatAllLog(peers, clipped({ startMs: fromMs + quietMs, endMs: toMs - quietMs }, bounds));

  // A restore gives a member another id, and its log goes on under that.
  const namesakes = peers.filter(({ name }) => name === log.name);
  const beginsLate =
    !namesakes.some(({ endMs }) => endMs <= log.startMs) &&
    (covered.startMs > expected.startMs + toleratedMs ||
      (wasMissed(-Infinity, covered.startMs) && !changedAt(covered.startMs, 'added', log, peers)));
  const holes = holesOf(log).filter(
    (hole) =>
      lengthOf(clipped(hole, bounds)) > quietMs &&
      (lengthOf(hole) > toleratedMs || wasMissed(hole.startMs, hole.endMs)),
  );
  const endsEarly =
    !namesakes.some(({ startMs }) => startMs >= log.endMs) &&
    (covered.endMs < expected.endMs - toleratedMs || wasMissed(covered.endMs, Infinity)) &&
    !changedAt(covered.endMs, 'removed', log, peers);
  return [
    ...(beginsLate ? [`The log of ${log.name} begins only at ${shown(covered.startMs)}`] : []),
    ...holes.map(
      ({ startMs, endMs }) => `No file of ${log.name} covers ${shown(startMs)} to ${shown(endMs)}`,
    ),
    ...(endsEarly ? [`The log of ${log.name} ends at ${shown(covered.endMs)}`] : []),
  ];
}

export const coveredBy = ({ startMs, endMs, reachesMs }: MemberLog): Span => ({
  startMs,
  endMs: Math.max(endMs, reachesMs),
});

/** Without a question, a busy log must cover the time of its peers, and a quiet one must only meet each of them. */
function expectedOf(log: MemberLog, peers: readonly MemberLog[], asked: Asked): Span {
  const { sinceMs, untilMs, nowMs } = asked;
  const starts = peers.map(({ startMs }) => startMs);
  const ends = peers.map((peer) => coveredBy(peer).endMs);
  const isBusy = log.activity.length >= busyMoments;
  const askedEndMs = sinceMs === undefined ? untilMs : (untilMs ?? nowMs);
  return {
    startMs: sinceMs ?? Math.min(...(isBusy ? starts : ends)),
    endMs: askedEndMs ?? Math.max(...(isBusy ? ends : starts)),
  };
}

/** Its second longest silence within a file, because the longest may be an outage. */
function usualSilenceMs({ activity, pieces }: MemberLog): number {
  let [longestMs, secondMs, index] = [0, 0, 0];
  for (const { startMs, endMs } of pieces) {
    index = Math.max(index, firstFrom(activity, startMs) + 1);
    for (; (activity[index] ?? Infinity) <= endMs; index += 1) {
      const silentMs = (activity[index] ?? 0) - (activity[index - 1] ?? 0);
      secondMs = Math.max(secondMs, Math.min(longestMs, silentMs));
      longestMs = Math.max(longestMs, silentMs);
    }
  }
  return secondMs;
}

/** Every member logs each compaction and each new leader, however quiet it is. */
const sawWhatAllLog = (peers: readonly MemberLog[], { startMs, endMs }: Span): boolean =>
  startMs <= endMs &&
  peers.some(
    (peer) =>
      peer.find('compacted', startMs, endMs).length > 0 ||
      peer.find('leader', startMs, endMs).length > 0,
  );

const changedAt = (
  atMs: number,
  change: Change,
  { id }: MemberLog,
  peers: readonly MemberLog[],
): boolean =>
  peers
    .flatMap((peer) => peer.find('membership', atMs - quietMs, atMs + quietMs))
    .some((event) => event.peer === id && event.change === change);

/** etcd logs its flags before the line that counts as its start. */
const preambleMs = 5000;

/** The times between its files, unless the later file begins with a start or is the next rotation. */
function holesOf(log: MemberLog): Span[] {
  const holes: Span[] = [];
  let latest: Piece | undefined;
  for (const piece of log.pieces) {
    const { startMs } = piece;
    const isStart = log.find('start', startMs, startMs + preambleMs).length > 0;
    if (latest && startMs > latest.endMs && !isStart && !isNextRotation(latest, piece))
      holes.push({ startMs: latest.endMs, endMs: startMs });
    if (latest === undefined || piece.endMs > latest.endMs) latest = piece;
  }
  return holes;
}

/** `etcd.log` follows `etcd.log.1`, which follows `etcd.log.2.gz`. */
function isNextRotation(earlier: Piece, later: Piece): boolean {
  const numbered = /^(.*?)(?:\.(\d{1,3}))?(?:\.gz|\.zst)?$/;
  const [, earlierName, earlierNumber = '0'] = numbered.exec(earlier.source) ?? [];
  const [, laterName, laterNumber = '0'] = numbered.exec(later.source) ?? [];
  return earlierName === laterName && Number(earlierNumber) === Number(laterNumber) + 1;
}

/** Names the logs that span less than `whole`, where nothing shows that lines are missing. */
export const shorterLogs = (members: readonly MemberLog[], whole: Span, shown: Shown): string[] =>
  members.flatMap((log) => {
    const { startMs, endMs } = coveredBy(log);
    const toleratedMs = quietMs + usualSilenceMs(log);
    if (startMs <= whole.startMs + toleratedMs && endMs >= whole.endMs - toleratedMs) return [];
    return `The log of ${log.name} has lines only from ${shown(startMs)} to ${shown(endMs)}. drill assumes that it had nothing else to log`;
  });

import type { Span } from '../../facts/span.ts';
import type { LogEvent, Place } from '../events.ts';
import { logOf, type Logs, type MemberLog, othersOf, silenceAt } from '../logs.ts';
import { bursts, spanIndex } from '../span-index.ts';
import { errorOf, type Outage } from './outages.ts';

/** The end of a member's process, until its next start, or for as long as the logs show it down. */
export interface End extends Span {
  readonly member: string;
  /** `abrupt` has no last words in the logs. `unknown` may be orderly or not. */
  readonly how: 'signal' | 'fatal' | 'out-of-memory' | 'abrupt' | 'unknown';
  /** Of a fatal error: a code of `exit-causes.ts`. */
  readonly reason?: string | undefined;
  readonly isBack: boolean;
  readonly evidence: readonly Place[];
}

/** Clocks differ, and a process takes time to end. */
const slackMs = 2000;

export function endsOf(logs: Logs, outages: readonly Outage[]): End[] {
  const byPeer = Map.groupBy(outages, ({ peer }) => peer);
  return [...new Set([...logs.members.map(({ id }) => id), ...byPeer.keys()])].flatMap((id) => {
    const log = logOf(logs, id);
    const seen = byPeer.get(id) ?? [];
    const own = log
      ? loggedEnds(log, spanIndex(seen)).filter((end) => !wentUnnoticed(end, logs))
      : [];
    const ownAt = spanIndex(own);
    const others = bursts(seen.filter(isDeath), 0)
      .filter(({ startMs }) => ownAt(startMs - slackMs, startMs + slackMs).length === 0)
      // A member that goes on logging has not ended: something between it and its peers has.
      .filter(
        ({ startMs, endMs }) => !log || silenceAt(log, startMs + slackMs).endMs >= endMs - slackMs,
      )
      .map(({ startMs, endMs, parts }): End => {
        const evidence = parts.map(({ errors }) => errors[0]);
        return { member: id, how: 'abrupt', startMs, endMs, isBack: false, evidence };
      });
    return [...own, ...others];
  });
}

/** Peers notice a restart. If one that was running did not, a clock was set back to before the start. */
const wentUnnoticed = ({ how, isBack, evidence, member, endMs }: End, logs: Logs): boolean =>
  how === 'unknown' &&
  isBack &&
  evidence.length === 1 &&
  othersOf(logs, member).some(
    (peer) =>
      peer.startMs <= endMs + slackMs &&
      peer.endMs >= endMs &&
      peer
        .find('start', endMs - 600_000, endMs + 600_000)
        .every((start) => start === peer.events[0]),
  );

/** Its streams broke off, and then nothing listened on its port. */
const isDeath = (outage: Outage): boolean =>
  outage.errors[0].how === 'aborted' && errorOf(outage, 'refused') !== undefined;

type Seen = (fromMs: number, toMs: number) => Outage[];

function loggedEnds(log: MemberLog, seen: Seen): End[] {
  const ends: End[] = [];
  let words: LogEvent[] = [];
  for (const event of log.events) {
    if (['signal', 'fatal', 'exit', 'closing'].includes(event.kind)) words.push(event);
    if (event.kind !== 'start') continue;
    const end = withWords(log, words, event.startMs) ?? withoutWords(log, event, seen);
    if (end) ends.push({ ...end, isBack: true });
    words = [];
  }
  // `--log-level=warn` leaves out the starts.
  for (const { parts, endMs } of bursts(words, 60_000)) {
    const missedMs = seen(endMs, endMs + 30_000).map((outage) => outage.endMs);
    const end = withWords(log, parts, Math.max(endMs, ...missedMs));
    if (end) ends.push(end);
  }
  return ends;
}

function withWords(log: MemberLog, words: readonly LogEvent[], endMs: number): End | undefined {
  const first = words.find(({ kind }) => kind !== 'closing') ?? words[0];
  if (first === undefined) return undefined;
  const end = { member: log.id, startMs: first.startMs, endMs, isBack: false, evidence: [first] };
  if (first.kind === 'signal') return { ...end, how: 'signal' };
  if (first.kind === 'fatal') return { ...end, how: 'fatal', reason: first.reason };
  if (first.kind !== 'exit') return { ...end, how: 'unknown' };
  const starved = words.find((word) => word.kind === 'exit' && word.isOutOfMemory);
  return starved
    ? { ...end, how: 'out-of-memory', evidence: [starved] }
    : { ...end, how: 'abrupt' };
}

/** etcd logs its flags and variables before the line that counts as its start. */
const preambleMs = 5000;

/** Lines may be missing, so only a peer that saw the end shows that there were no last words. */
function withoutWords(log: MemberLog, start: LogEvent, seen: Seen): End | undefined {
  const endMs = start.startMs;
  const lastMs = silenceAt(log, endMs - preambleMs).startMs;
  const hasRun = log.events[0] !== start || log.startMs < endMs - 4 * preambleMs;
  if (!hasRun) return undefined;
  const lost = seen(endMs - slackMs, endMs + slackMs).filter(({ startMs }) => startMs <= endMs);
  const isAbrupt = lost.some((outage) => outage.errors[0].how === 'aborted' || wentSilent(outage));
  const sinceMs = lost.length > 0 ? Math.min(...lost.map(({ startMs }) => startMs)) : endMs;
  return {
    member: log.id,
    how: isAbrupt ? 'abrupt' : 'unknown',
    startMs: Math.max(sinceMs, lastMs),
    endMs,
    isBack: true,
    evidence: [start, ...lost.map(({ errors }) => errors[0])],
  };
}

/** As when its host loses power. A pod that is deleted also goes silent, but closes its streams first. */
const wentSilent = ({ errors }: Outage): boolean =>
  errors.find(({ isProbe }) => !isProbe)?.how === 'silent';

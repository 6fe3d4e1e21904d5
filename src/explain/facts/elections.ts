import type { Span } from '../../facts/span.ts';
import type { LogEvent } from '../events.ts';
import { electionMsOf, type Logs, type MemberLog, silenceAt } from '../logs.ts';
import { highest } from '../span-index.ts';

/** From when the cluster had no working leader until it had the next. */
export interface Election extends Span {
  /** Undefined if the logs end first. */
  readonly leader: string | undefined;
  readonly term: number | undefined;
  /** Undefined for the first leader in the logs. */
  readonly former: string | undefined;
  /** When the members gave up the former leader. */
  readonly noticedMs: number;
  /** The leadership was handed over. */
  readonly isPlanned: boolean;
  readonly evidence: readonly LogEvent[];
}

/** A time in which one member knew no leader. */
export interface Leaderless extends Span {
  readonly log: MemberLog;
  readonly began: LogEvent<'lost-leader' | 'campaign'>;
  /** Undefined if its process or its log ended first. */
  readonly ended: LogEvent<'leader'> | undefined;
}

export function leaderlessOf(log: MemberLog): Leaderless[] {
  const all: Leaderless[] = [];
  let began: Leaderless['began'] | undefined;
  let lastMs = 0;
  function close(endMs: number, ended?: LogEvent<'leader'>): void {
    if (began) all.push({ log, began, ended, startMs: began.startMs, endMs });
    began = undefined;
  }
  for (const event of log.events) {
    if (event.kind === 'lost-leader' || event.kind === 'campaign') began ??= event;
    else if (event.kind === 'leader') close(event.startMs, event);
    else if (['start', 'signal', 'fatal', 'exit'].includes(event.kind))
      close(Math.min(lastMs, event.startMs));
    lastMs = Math.max(lastMs, event.endMs);
  }
  close(log.endMs);
  // A new cluster waits for its members to start.
  return all.filter((each) => each.began.kind !== 'campaign' || each.began.term > 1);
}

/** raft of etcd 3.4 prints whole seconds, and etcd tolerates clocks that differ by one. */
export const togetherMs = 2000;

export function electionsOf(logs: Logs, leaderless: readonly Leaderless[]): Election[] {
  const learned = logs.members.flatMap((log) =>
    log.find('leader').map((event) => ({ log, event })),
  );
  const byTerm = Map.groupBy(learned, ({ event }) => `${event.term} ${event.leader}`);
  const waits = new Map(leaderless.map((wait) => [wait.ended, wait]));
  const elections = [...byTerm.values()].flatMap(([one, ...more]) => {
    if (one === undefined) return [];
    const { log, event } = highest([one, ...more], (each) => -each.event.startMs);
    const witnesses = [one, ...more].filter(
      (each) => each.event.startMs <= event.startMs + togetherMs,
    );
    const waited = witnesses.flatMap((each) => waits.get(each.event) ?? []);
    // A member that was cut off finds the leader that the others never lost.
    const isRejoin = waited.length === 1 && witnesses.length === 1 && findsSame(waited[0]);
    return isRejoin ? [] : [electionOf(logs, log, event, waited)];
  });
  return [...elections, ...unfinished(logs, leaderless)].toSorted((a, b) => a.endMs - b.endMs);
}

/** It gave up a leader, called an election, and then followed that leader in the term in which it began. */
function findsSame(wait: Leaderless | undefined): boolean {
  if (wait === undefined) return false;
  const [campaign] = wait.log.find(
    'campaign',
    wait.startMs - togetherMs,
    wait.startMs + togetherMs,
  );
  return campaign !== undefined && campaign.term === wait.ended?.term;
}

function electionOf(
  logs: Logs,
  log: MemberLog,
  elected: LogEvent<'leader'>,
  waited: readonly Leaderless[],
): Election {
  const { leader, term, startMs: endMs } = elected;
  const losses = waited.flatMap(({ log: own, startMs }) =>
    own.find('lost-leader', startMs, endMs).slice(0, 1),
  );
  const [loss, ...further] = losses;
  // A member that lost the leader long before the others was alone with that.
  const last = loss && highest([loss, ...further], ({ startMs }) => startMs);
  const former = last?.leader ?? elected.former;
  const noticedMs = last?.startMs ?? endMs;
  const isPlanned = logs.members.some(
    (each) => each.find('transfer', noticedMs - togetherMs, noticedMs + togetherMs).length > 0,
  );
  // Followers wait for an election timeout before they give a leader up. A leader that is deposed knows at once.
  const wasDeposed = waited.some(
    (wait) => wait.log.id === former && wait.startMs <= endMs && !hasSteppedDown(wait),
  );
  const unnoticedMs = former === undefined || isPlanned || wasDeposed ? 0 : electionMsOf(log);
  const evidence = last ? [last, elected] : [elected];
  return {
    leader,
    term,
    former,
    startMs: noticedMs - unnoticedMs,
    noticedMs,
    endMs,
    isPlanned,
    evidence,
  };
}

const hasSteppedDown = ({ log, startMs }: Leaderless): boolean =>
  log.find('stepped-down', startMs - togetherMs, startMs + togetherMs).length > 0;

/** The logs end, or a restore gives the members new ids, while two or more know no leader, or while the others are down. */
function unfinished({ members }: Logs, leaderless: readonly Leaderless[]): Election[] {
  const [one, ...more] = leaderless.filter(
    ({ ended, endMs, log }) => !ended && log.find('leader', endMs).length === 0,
  );
  if (one === undefined) return [];
  const { began, startMs: noticedMs, endMs, log } = highest([one, ...more], (wait) => wait.startMs);
  // The first lines after a restore have no id, and count for the member from before.
  const untilMs = members.some((member) => member.startMs > endMs) ? endMs : Infinity;
  const running = members.filter((each) => silenceAt(each, noticedMs + togetherMs).endMs < untilMs);
  const isShared = running.every((member) => [one, ...more].some((wait) => wait.log === member));
  if (!isShared || running.length === 0 || members.length < 3) return [];
  const former = began.kind === 'lost-leader' ? began.leader : undefined;
  const span = { startMs: noticedMs - electionMsOf(log), noticedMs, endMs };
  return [
    { ...span, leader: undefined, term: undefined, former, isPlanned: false, evidence: [began] },
  ];
}

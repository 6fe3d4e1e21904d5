import type { Span } from '../facts/span.ts';
import { amount } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import type { Logs, MemberLog } from './logs.ts';
import { unknownMember } from './read/gather-logs.ts';

/** The time that was asked for. */
export interface Asked {
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
}

/** Why "no incident" would not be the whole truth. */
export interface Gap {
  readonly code: 'missing-member' | 'missing-time' | 'unknown-zone' | 'not-fetched';
  readonly text: string;
}

/** A quiet member and a missing part of its log look the same, so only a longer time counts as missing. */
const quietMs = 600_000;

export function gapsOf(logs: Logs, asked: Asked, shown: (atMs: number) => string): Gap[] {
  const members = logs.members.filter(({ id }) => id !== unknownMember);
  return [
    ...missingMembers(logs, members).map((text): Gap => ({ code: 'missing-member', text })),
    ...members.flatMap((log) =>
      missingTime(log, members, asked, shown).map((text): Gap => ({ code: 'missing-time', text })),
    ),
  ];
}

function missingMembers({ urls, nameOf }: Logs, members: readonly MemberLog[]): string[] {
  const events = members.flatMap((log) => log.events);
  const roster = new Set(urls.keys());
  for (const event of events) {
    if (event.kind === 'leader' || event.kind === 'lost-leader') roster.add(event.leader);
    else if (event.kind === 'link-up' || event.kind === 'link-down') roster.add(event.peer);
  }
  for (const event of events)
    if (event.kind === 'membership' && event.change === 'removed') roster.delete(event.peer);
  const missing = [...roster].filter((id) => !members.some((log) => log.id === id));
  // A log without an id is that of one of them.
  const lacking = missing.length - members.filter(({ id }) => !/^[\da-f]+$/.test(id)).length;
  if (lacking > 0 && lacking < missing.length)
    return [`The logs of ${amount(lacking, 'member')} are missing`];
  if (lacking > 0) return [`There is no log of ${listed(missing.map(nameOf).toSorted())}`];
  const isWhole = members.length > 2 || urls.size > 0;
  return isWhole ? [] : ['These lines do not show how many members the cluster has'];
}

function missingTime(
  log: MemberLog,
  members: readonly MemberLog[],
  { sinceMs, untilMs }: Asked,
  shown: (atMs: number) => string,
): string[] {
  const covered = coveredBy(log);
  // Without a question, a log lacks time only if it is about another time than that of a peer.
  const others = members.filter((other) => other !== log).map(coveredBy);
  const fromMs = sinceMs ?? Math.min(...others.map(({ endMs }) => endMs));
  const toMs = untilMs ?? Math.max(...others.map(({ startMs }) => startMs));
  return [
    ...(covered.startMs > fromMs + quietMs
      ? [`The log of ${log.name} begins only at ${shown(covered.startMs)}`]
      : []),
    ...(covered.endMs < toMs - quietMs
      ? [`The log of ${log.name} ends at ${shown(covered.endMs)}`]
      : []),
  ];
}

export const coveredBy = ({ startMs, endMs, reachesMs }: MemberLog): Span => ({
  startMs,
  endMs: Math.max(endMs, reachesMs),
});

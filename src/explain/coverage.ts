import { amount } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import type { Logs, MemberLog } from './logs.ts';
import { type Asked, missingTime } from './missing-time.ts';
import { unknownMember } from './read/gather-logs.ts';

/** Why "no incident" would not be the whole truth. */
export interface Gap {
  readonly code:
    | 'missing-member'
    | 'missing-time'
    | 'only-warnings'
    | 'unknown-zone'
    | 'not-fetched';
  readonly text: string;
}

export function gapsOf(logs: Logs, asked: Asked, shown: (atMs: number) => string): Gap[] {
  const members = logs.members.filter(({ id }) => id !== unknownMember);
  return [
    ...missingMembers(logs, members).map((text): Gap => ({ code: 'missing-member', text })),
    ...members.flatMap((log) =>
      missingTime(log, members, asked, shown).map((text): Gap => ({ code: 'missing-time', text })),
    ),
    ...onlyWarnings(members).map((text): Gap => ({ code: 'only-warnings', text })),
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
  if (lacking > 0) return [`No log was found for ${listed(missing.map(nameOf).toSorted())}`];
  const isWhole = members.length > 2 || urls.size > 0;
  return isWhole ? [] : ['These lines do not show how many members the cluster has'];
}

function onlyWarnings(members: readonly MemberLog[]): string[] {
  const names = members.filter(({ hasInfo }) => !hasInfo).map(({ name }) => name);
  if (names.length === 0) return [];
  return [
    `The lines of ${listed(names)} are only warnings and errors. etcd logs elections, starts and signals only with \`--log-level=info\``,
  ];
}

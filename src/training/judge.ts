import type { MemberInfo } from '../etcd/admin-answers.ts';
import { urlsIn, withFlags } from '../etcd/settings.ts';
import type { Trial } from '../etcd/trial.ts';
import { listed, nameList } from '../lib/listed.ts';
import { count, duration } from '../lib/format.ts';
import { fateText, type MissingWrites } from './missing-writes.ts';
import type { Start } from './member-files.ts';
import { untriedChanges } from './untried-changes.ts';
import { unsafeFlags } from './unsafe-flags.ts';

/** One line of `check`. */
export interface CheckLine {
  readonly ok: boolean;
  readonly text: string;
  /** A machine that stalls can cause it. */
  readonly isTiming?: true;
  /** It says nothing about the repair: the machine did stall, or a trial could not run. */
  readonly isDoubtful?: true;
}

/** What was seen of a cluster under repair. Undefined is what could not be read. */
export interface Examination {
  readonly leader: string | null;
  readonly members: readonly ExaminedMember[];
  readonly writes: MissingWrites | undefined;
  /** The exercise began with certificates. */
  readonly hadTls?: boolean;
  /** Only if the exercise has a cause that the state of the cluster does not show. */
  readonly cause?: 'gone' | 'remains' | 'unknown';
}

export interface ExaminedMember {
  readonly name: string;
  /** From its own status. Names can change, and need not be unique. */
  readonly id: string | undefined;
  /** The address and the names by which other members reach it. */
  readonly hosts: readonly string[];
  readonly acceptsWrites: boolean;
  /** Its process has ended, which no stall explains. */
  readonly isDown?: boolean;
  /** etcd's member list; the name is empty until a member has started. */
  readonly list:
    | readonly Pick<MemberInfo, 'id' | 'name' | 'isLearner' | 'peerUrls' | 'clientUrls'>[]
    | undefined;
  readonly alarms: readonly string[] | undefined;
  /** While nothing was written. */
  readonly data: MemberData | undefined;
  readonly nextStart: NextStart | undefined;
}

/** How a member runs, and what the trainee's files say about its next start. */
export interface NextStart {
  readonly now: Start;
  readonly next: Start;
  /** What is wrong with the files that it has open; each completes `m1 …`. */
  readonly fileProblems: readonly string[];
}

export interface MemberData {
  readonly clusterId: string;
  readonly revision: number;
  readonly hash: number;
}

const good = (text: string): CheckLine => ({ ok: true, text });
const bad = (text: string): CheckLine => ({ ok: false, text });
const late = (text: string): CheckLine => ({ ok: false, text, isTiming: true });

/** Judges an examination. What could not be read is never good. */
export const judge = ({ leader, members, writes, cause, hadTls }: Examination): CheckLine[] => [
  leader === null ? late('No member reports a leader') : good(`${leader} leads`),
  writesAccepted(members),
  membersListed(members),
  ...members.flatMap(unreachable),
  ...members
    .flatMap(({ name, nextStart: start }) =>
      unsafeFlags(name, start?.now.flags ?? [], hadTls === true),
    )
    .map(bad),
  ...members.flatMap(withoutFiles),
  ...mixedVersions(members),
  noAlarm(members),
  ...(leader === null
    ? [late('The data cannot be read')]
    : [sameData(members), writesKept(writes)]),
  ...(cause === undefined || (cause === 'gone' && mayRunOldFlags(members))
    ? []
    : [causeGone(cause)]),
  ...nextStart(members),
];

/** etcd's default election timeout. */
const stallMattersMs = 1000;

/** Timeouts and elections say nothing about a repair if the machine stalled meanwhile. */
export const withStall = (lines: readonly CheckLine[], stalledMs: number): CheckLine[] =>
  lines.map((line) =>
    line.isTiming && stalledMs >= stallMattersMs
      ? {
          ...line,
          text: `${line.text}, but the machine was stalled for ${duration(stalledMs)}`,
          isDoubtful: true,
        }
      : line,
  );

/** A leader at one moment. */
interface Leadership {
  readonly leader: string | null;
  readonly term: number;
}

/** What changed while the cluster was watched. */
export function unsteady(before: Leadership, now: Leadership): CheckLine | undefined {
  if (now.leader === before.leader && now.term === before.term) return undefined;
  return late(`The leader changed: ${before.leader ?? 'none'}, then ${now.leader ?? 'none'}`);
}

export function writesAccepted(
  members: readonly Pick<ExaminedMember, 'name' | 'acceptsWrites' | 'isDown'>[],
): CheckLine {
  const refusing = members.filter(({ acceptsWrites }) => !acceptsWrites);
  if (refusing.length === 0) return good('Every member accepts writes');
  const line = refusing.some(({ isDown }) => isDown) ? bad : late;
  return line(`No writes through ${nameList(refusing)}`);
}

function membersListed(members: readonly ExaminedMember[]): CheckLine {
  const lists = members.flatMap(({ list }) => (list ? [list] : []));
  if (lists.length === 0) return late('No member answers');
  const votersIn = (list: (typeof lists)[number]): number =>
    list.filter(({ isLearner, name }) => !isLearner && name !== '').length;
  const wrong = lists.find(
    (list) => list.length !== members.length || votersIn(list) !== members.length,
  );
  if (wrong) {
    const voters = votersIn(wrong);
    return bad(
      `The member list has ${voters} started ${voters === 1 ? 'voter' : 'voters'} among ${wrong.length}, instead of ${members.length}`,
    );
  }
  const silent = members.filter(({ list }) => list === undefined);
  return silent.length === 0
    ? good(`The member list is complete: ${members.length} voters`)
    : late(`No member list from ${nameList(silent)}`);
}

/** A member works through the connections that it opens itself, until it needs a snapshot. */
function unreachable({ name, id, hosts, list, nextStart: start }: ExaminedMember): CheckLine[] {
  if (start === undefined) return [];
  const flags = withFlags(start.now.flags);
  const own = list?.find((each) => each.id === id);
  if (own === undefined)
    return list ? [late(`The entry of ${name} in the member list is unknown`)] : [];
  const isServed = (urls: readonly string[], flag: string): boolean =>
    // Without the flag, etcd listens only on localhost.
    urlsIn(flags, flag).some((at) => urls.some((url) => leadsTo(url, at, hosts)));
  const { peerUrls, clientUrls } = own;
  return [
    ...(isServed(peerUrls, 'listen-peer-urls')
      ? []
      : [
          bad(`It will break again: no other member can connect to ${name} at ${listed(peerUrls)}`),
        ]),
    ...(isServed(clientUrls, 'listen-client-urls')
      ? []
      : [
          bad(
            `Clients cannot reach ${name} at the address that it advertises: ${listed(clientUrls)}`,
          ),
        ]),
  ];
}

function leadsTo(url: string, listener: string, hosts: readonly string[]): boolean {
  const [to, at] = [URL.parse(url), URL.parse(listener)];
  if (to === null || at === null) return false;
  return (
    to.protocol === at.protocol &&
    to.port === at.port &&
    hosts.includes(to.hostname) &&
    [...hosts, '0.0.0.0', '[::]'].includes(at.hostname)
  );
}

const withoutFiles = ({ name, nextStart: start }: ExaminedMember): CheckLine[] =>
  (start?.fileProblems ?? []).map((problem) => bad(`It will break again: ${name} ${problem}`));

function mixedVersions(members: readonly ExaminedMember[]): CheckLine[] {
  const versions = new Set(members.flatMap(({ nextStart: start }) => start?.now.version ?? []));
  return versions.size > 1
    ? [bad(`The members run different versions of etcd: ${listed([...versions])}`)]
    : [];
}

function noAlarm(members: readonly ExaminedMember[]): CheckLine {
  const names = new Set(members.flatMap(({ alarms = [] }) => alarms));
  if (names.size > 0) return bad(`Alarm: ${listed([...names])}`);
  return members.some(({ alarms }) => alarms)
    ? good('No alarm')
    : late('No member tells whether there is an alarm');
}

function sameData(members: readonly ExaminedMember[]): CheckLine {
  const unread = members.filter(({ data }) => data === undefined);
  if (unread.length > 0) return late(`The data of ${nameList(unread)} cannot be compared`);
  const found = members.flatMap(({ data }) => data ?? []);
  return areEqual(found)
    ? good(`All members have the same data, at revision ${count(found[0]?.revision ?? 0)}`)
    : bad('The members do not have the same data');
}

export const areEqual = (found: readonly MemberData[]): boolean =>
  new Set(found.map(({ clusterId, revision, hash }) => `${clusterId} ${revision} ${hash}`)).size ===
  1;

function writesKept(writes: MissingWrites | undefined): CheckLine {
  if (writes === undefined) return late('The data cannot be read');
  const { lost, partial, leased, allowed, unread, checked } = writes;
  const total = count(checked);
  const fates = [
    [lost, fateText(unread.length > 0)],
    [partial, 'missing or changed on some members'],
    [leased, 'attached to a lease, and end with it'],
  ] as const;
  const [keys = [], fate] = fates.find(([some]) => some.length > 0) ?? [];
  if (keys.length > 0)
    return bad(
      `${count(keys.length)} of ${total} acknowledged writes are ${fate}, such as ${keys[0]}`,
    );
  if (unread.length > 0) return late(`The data of ${listed(unread)} cannot be read`);
  return good(
    allowed === 0
      ? `Every acknowledged write is there: ${total} checked`
      : `Every write is there that you had to save: ${total} checked, ${count(allowed)} from before the alert are excused`,
  );
}

/** Exercises read the cause from the flags for the next start. */
const mayRunOldFlags = (members: readonly ExaminedMember[]): boolean =>
  members.some(
    ({ nextStart: start }) => !start || untriedChanges(start.now, start.next).length > 0,
  );

function causeGone(cause: NonNullable<Examination['cause']>): CheckLine {
  switch (cause) {
    case 'gone':
      return good('The cause is gone or worked around for now');
    case 'remains':
      return bad('It will break again: the cause is still there');
    case 'unknown':
      return late('It may break again: whether the cause is gone cannot be told yet');
  }
}

const mayBreak = 'It may break again at the next restart:';

/** A member that does not work has to be started again anyway. */
const nextStart = (members: readonly ExaminedMember[]): CheckLine[] =>
  members
    .filter(({ acceptsWrites }) => acceptsWrites)
    .flatMap(({ name, nextStart: start }) =>
      start === undefined
        ? late(`${mayBreak} the next start of ${name} could not be checked`)
        : untriedChanges(start.now, start.next).map((change) =>
            bad(`${mayBreak} ${name} ${change}`),
          ),
    );

/** A start of a member from a copy of its files, and what it had before the copy. */
export interface TriedMember {
  readonly name: string;
  readonly had: { readonly memberId: string; readonly revision: number } | undefined;
  readonly trial: Trial;
}

export function judgeTrials(members: readonly TriedMember[]): CheckLine[] {
  const problems = members.flatMap(({ name, had, trial }) => {
    if (trial.state === 'refused')
      return bad(`${mayBreak} ${name} does not start: ${trial.reason}`);
    if (trial.state === 'unknown' || had === undefined) {
      const why = trial.state === 'unknown' ? `: ${trial.reason}` : '';
      return { ...bad(`${mayBreak} ${name} could not be tried${why}`), isDoubtful: true as const };
    }
    const hasData = trial.memberId === had.memberId && trial.revision >= had.revision;
    return hasData ? [] : bad(`${mayBreak} ${name} does not find the data that it runs with`);
  });
  return problems.length > 0 ? problems : [good('Every member starts from a copy of its files')];
}

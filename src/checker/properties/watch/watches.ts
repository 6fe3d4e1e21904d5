import { ownWatchPrefix } from '../../../record/history/whole-range.ts';
import { spendTime } from '../../budget.ts';
import { recordKind, type Columns } from '../../columns/columns.ts';
import type { Known, Outcome } from '../known.ts';
import { judgeEvent, findMissing, findMissingAt } from './event.ts';
import { explainQuiet, overdueRevision } from './quiet-watches.ts';
import { startOf, type StreamPass, type WatchCases, noCases, startPass } from './stream-state.ts';

type WatchProperty =
  | `watch.${'ordered' | 'unique' | 'atomic' | 'reliable' | 'resumable'}`
  | `watch.${'bookmarkable' | 'filter' | 'prevkv' | 'is-create'}`;

/** etcd's documented guarantees of a watch, each stream by itself against the log. */
export function checkWatches(known: Known): Record<WatchProperty, Outcome> {
  const { columns, budget } = known.judgement;
  const { replay } = known.byRevision;
  const deliveredOn = new Int32Array(replay.written.length / 2);
  const cases = noCases();
  const own = ownWatches(columns);
  const overdue = new Map(own.values().map((index) => [index, overdueRevision(columns, index)]));
  let quiet: string | undefined;
  const reached: number[] = [];
  for (const [index, stream] of columns.streams.entries()) {
    spendTime(budget, 'checking the watches');
    const pass = startPass({ known, cases, deliveredOn }, index, stream, overdue.get(index));
    judgeStream(pass);
    const revision = Math.max(startOf(pass) - 1, pass.highest, pass.bookmark);
    reached.push(revision);
    quiet ??= explainQuiet(pass, revision);
  }
  return outcomesOf(known, cases, explainBehind(known, own, reached) ?? quiet);
}

function judgeStream(pass: StreamPass): void {
  const { records, startRevision } = pass.known.judgement.columns;
  const first = records.firstOf[pass.index]!;
  const end = records.firstOf[pass.index + 1]!;
  let progress = 0;
  for (let record = first; record < end; record += 1) {
    if (records.kind[record] === recordKind.progress) {
      noteBookmark(pass, record);
      progress += 1;
    }
    const lastEvent = records.firstEvent[record + 1]!;
    for (let event = records.firstEvent[record]!; event < lastEvent; event += 1)
      judgeEvent(pass, event, record);
    if (records.kind[record] === recordKind.events)
      pass.lastWasFragment = records.fragment[record] === 1;
  }
  if (end > first) {
    const reached = Math.max(pass.highest, pass.bookmark, pass.overdue);
    findMissing(pass, reached, records.receivedMs[end - 1]!);
  }
  if (pass.first === Infinity) return;
  pass.cases.progress += progress;
  const { askedRevision, startRevision: from } = pass.stream;
  if (askedRevision !== 0 && from > startRevision + 1) pass.cases.resumed += 1;
}

function noteBookmark(pass: StreamPass, record: number): void {
  const { records, startRevision } = pass.known.judgement.columns;
  const claimed = records.revision[record]!;
  const from = Math.max(pass.bookmark, startOf(pass) - 1, startRevision) + 1;
  pass.bookmark = Math.max(pass.bookmark, claimed);
  findMissingAt(pass, from, claimed, records.receivedMs[record]!);
}

function outcomesOf(
  known: Known,
  cases: WatchCases,
  behind: string | undefined,
): Record<WatchProperty, Outcome> {
  const { columns, lastRevision } = known.judgement;
  const shared = { streams: columns.streams.length, events: columns.events.count };
  const knownTo = known.byRevision.knownTo + columns.baseRevision;
  const outcome = (
    name: 'events' | keyof WatchCases,
    missing: string,
    needsLog = false,
  ): Outcome => {
    const found = { ...cases, ...shared }[name];
    const counts = { ...shared, [name]: found };
    if (shared.events === 0) return { counts, notExercised: 'No watch received an event' };
    if (found === 0) return { counts, notExercised: missing };
    if (!needsLog || known.byRevision.knownTo >= lastRevision) return { counts };
    return { counts, unknown: `Writes after revision ${knownTo} are unknown` };
  };
  return {
    'watch.ordered': outcome('followed', 'No watch received two events'),
    'watch.unique': outcome('events', ''),
    'watch.atomic': outcome('shared', 'No watch received several events of one revision'),
    'watch.reliable':
      behind === undefined ? outcome('events', '', true) : { counts: shared, unknown: behind },
    'watch.resumable': outcome('resumed', 'No watch was resumed from a revision', true),
    'watch.bookmarkable': outcome('progress', 'No progress notification was received'),
    'watch.filter': outcome('withheld', 'Every watch covered all keys that changed'),
    'watch.prevkv': outcome('previous', 'No watch asked for previous values', true),
    'watch.is-create': outcome('puts', 'No watch received a put', true),
  };
}

/** Per member, the last watch that drill itself opened on it. It covers all keys. */
function ownWatches({ streams, members }: Columns): ReadonlyMap<number, number> {
  const last = new Map<number, number>();
  for (const [index, { created, member, name }] of streams.entries())
    if (created && name.startsWith(ownWatchPrefix(members[member]!))) last.set(member, index);
  return last;
}

/** Names the members whose own watch ended before the last acknowledged write. */
function explainBehind(
  { judgement, watchedToEnd }: Known,
  own: ReadonlyMap<number, number>,
  reached: readonly number[],
): string | undefined {
  const { columns, lastRevision } = judgement;
  if (own.size === 0) return undefined;
  let lastWrite = columns.startRevision;
  for (let op = 0; op < columns.count; op += 1) {
    const revision = columns.effective[op] === 1 ? columns.revision[op]! : 0;
    if (revision > lastWrite && revision <= lastRevision) lastWrite = revision;
  }
  const behind = watchedToEnd.flatMap((name) => {
    const at = reached[own.get(columns.members.indexOf(name)) ?? -1] ?? columns.startRevision;
    return at >= lastWrite ? [] : [`on ${name} at ${at + columns.baseRevision}`];
  });
  if (behind.length === 0) return undefined;
  return `Watches ended before the last write (revision ${lastWrite + columns.baseRevision}): ${behind.join(', ')}`;
}

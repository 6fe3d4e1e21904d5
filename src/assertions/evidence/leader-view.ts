import type { JournalEvent, JournalEventOf } from '../../record/journal/events.ts';
import { beforeVerdicts, eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { votersAt } from '../../facts/cluster.ts';

/** A time in which no majority of members reported the same leader. */
export interface TimeWithoutLeader {
  readonly fromMs: number;
  readonly toMs: number;
  /** The start of the cluster, before its first leader. */
  readonly atStart: boolean;
  /**
   * Its parts, in order. If the same leader is reported at the same term afterwards, it never lost its role, so
   * parts that are not `proven` are left out.
   */
  readonly stretches: readonly LeaderlessStretch[];
}

export interface LeaderlessStretch {
  readonly fromMs: number;
  readonly toMs: number;
  /** No leader can have had a majority, even if every silent member had reported it. */
  readonly proven: boolean;
}

type MemberView = Pick<JournalEventOf<'view'>, 'reachable' | 'leader' | 'term'>;

/** All times without a leader; the last one may end with the recording. */
export function timesWithoutLeader(run: RecordedRun): TimeWithoutLeader[] {
  const spans: TimeWithoutLeader[] = [];
  let before: JournalEventOf<'leader'> | undefined;
  let lost: number | undefined;
  for (const [index, event] of run.events.entries()) {
    if (event.type !== 'leader') continue;
    if (event.leader === null) {
      lost ??= index;
    } else {
      if (lost !== undefined) spans.push(spanOf(run, lost, index, before));
      before = event;
      lost = undefined;
    }
  }
  if (lost !== undefined) spans.push(spanOf(run, lost, beforeVerdicts(run).length - 1, before));
  return spans;
}

function spanOf(
  run: RecordedRun,
  from: number,
  to: number,
  before: JournalEventOf<'leader'> | undefined,
): TimeWithoutLeader {
  const last = run.events[to];
  const stayed =
    last?.type === 'leader' &&
    last.leader !== null &&
    last.leader === before?.leader &&
    last.term === before.term &&
    !hadResigned(run, last.leader, before.t, last.t);
  return {
    fromMs: run.events[from]?.t ?? 0,
    toMs: last?.t ?? 0,
    atStart: before === undefined,
    stretches: stretchesOf(run, from, to).filter(({ proven }) => proven || !stayed),
  };
}

/** Members that were paused report their old leader for a while, even if it has stepped down. */
export function hadResigned(
  run: RecordedRun,
  leader: string,
  fromMs: number,
  toMs: number,
): boolean {
  const own = eventsOf(run, 'view').findLast(
    ({ t, member, reachable }) => member === leader && reachable && t <= toMs,
  );
  return own !== undefined && own.t > fromMs && own.leader !== leader;
}

function stretchesOf(run: RecordedRun, from: number, to: number): LeaderlessStretch[] {
  const views = new Map<string, MemberView>();
  const learn = (event: JournalEvent): void => {
    if (event.type === 'view') views.set(event.member, event);
  };
  run.events.slice(0, from).forEach(learn);
  let fromMs = run.events[from]?.t ?? 0;
  let proven = noneNamed(votersAt(run, fromMs), views);
  const stretches: LeaderlessStretch[] = [];
  for (let index = from + 1; index < to; index += 1) {
    const event = run.events[index];
    if (event?.type !== 'view' && event?.type !== 'leader') continue;
    learn(event);
    // A `view` event and the `leader` event that follows from it are one moment.
    const next = run.events[index + 1];
    if (next?.type === 'leader' && next.leader === event.leader) continue;
    if (noneNamed(votersAt(run, event.t), views) === proven) continue;
    stretches.push({ fromMs, toMs: event.t, proven });
    fromMs = event.t;
    proven = !proven;
  }
  return [...stretches, { fromMs, toMs: run.events[to]?.t ?? fromMs, proven }];
}

function noneNamed(members: readonly string[], views: ReadonlyMap<string, MemberView>): boolean {
  const votes = new Map<string, number>();
  let silent = 0;
  for (const member of members) {
    const view = views.get(member);
    if (!view?.reachable) silent += 1;
    else if (view.leader !== null) {
      const vote = `${view.term} ${view.leader}`;
      votes.set(vote, (votes.get(vote) ?? 0) + 1);
    }
  }
  return Math.max(0, ...votes.values()) + silent <= members.length / 2;
}

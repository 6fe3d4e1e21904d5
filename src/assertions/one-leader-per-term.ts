import { electionsOf } from '../facts/elections.ts';
import { recoveriesOf } from '../facts/steps.ts';
import { listed } from '../lib/listed.ts';
import { epochAt, epochTitle } from '../record/history/epoch.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Violation } from '../record/verdict.ts';
import { amount } from '../lib/format.ts';
import { atTime, defineCheck, type Findings } from './assertion.ts';

/**
 * Raft's election safety, by the members' logs ("became leader at term N"). The members' status only shows
 * whether the logs are complete: it reads leader and term one after the other, so they may not belong
 * together. Terms start again after a restore, so each epoch is judged on its own.
 */
export const oneLeaderPerTerm = defineCheck(
  'one-leader-per-term',
  'No term has two leaders',
  judge,
);

function judge(run: RecordedRun): Findings {
  const untilMs = epochUnknownMs(run);
  const elections = eventsOf(run, 'elected').filter(({ t }) => t < untilMs);
  const starts = run.history.epochStarts ?? [];
  const violations: Violation[] = [];
  let terms = 0;
  for (const [epoch, ofEpoch] of Map.groupBy(elections, ({ t }) => epochAt(starts, t))) {
    const where = starts.length === 0 ? '' : `In ${epochTitle(epoch, starts[epoch - 2])}: `;
    const byTerm = Map.groupBy(ofEpoch, ({ term }) => term);
    terms += byTerm.size;
    for (const [term, elected] of byTerm) violations.push(...rivals(where, term, elected));
  }
  const [unread] = eventsOf(run, 'cluster.started').flatMap(({ members }) =>
    members.filter(({ hasNoLog }) => hasNoLog),
  );
  if (unread && violations.length === 0)
    return { skipped: `drill cannot read the log of ${unread.name}` };
  const known = electionsOf(run);
  if (elections.length === 0 && known.length > 0 && run.history.began !== undefined)
    return { skipped: 'The logs of this cluster record no election' };
  const gaps = elections.length === 0 ? ['No election was recorded'] : unloggedLeaders(run, known);
  return {
    violations,
    gaps: [
      ...gaps,
      untilMs < Infinity && 'The record ends during a recovery, in which terms may start again',
    ],
    counts: { elections: elections.length, terms },
    held: `One leader per term: ${amount(elections.length, 'election')} in ${amount(terms, 'term')}`,
  };
}

/** A restored cluster elects a leader before drill records its epoch, and drill may be killed in between. */
function epochUnknownMs(run: RecordedRun): number {
  const { cut, epochStarts = [] } = run.history;
  if (cut === undefined) return Infinity;
  const announced = eventsOf(run, 'observation').filter(({ name }) => name === 'next-epoch');
  // Older journals do not announce an epoch.
  const open = recoveriesOf(run).find(({ outcome }) => outcome === 'running');
  return announced[epochStarts.length]?.t ?? open?.startMs ?? Infinity;
}

function rivals(
  where: string,
  term: number,
  elected: readonly JournalEventOf<'elected'>[],
): Violation[] {
  const leaders = [...new Set(elected.map(({ member }) => member))];
  if (leaders.length < 2) return [];
  const times = leaders.map((leader) => elected.find(({ member }) => member === leader)?.t ?? 0);
  return [
    {
      message: `${where}${listed(leaders)} were ${leaders.length === 2 ? 'both' : 'all'} elected at term ${term} (${listed(times.map(atTime))})`,
    },
  ];
}

/** Leaders that members reported, but whose election is in no log, so the record is incomplete. */
function unloggedLeaders(
  { events, history: { epochStarts = [] } }: RecordedRun,
  elections: readonly JournalEventOf<'elected'>[],
): string[] {
  const named = new Map<string, string>();
  for (const event of events) {
    if (event.type !== 'view' && event.type !== 'leader') continue;
    const { leader, term } = event;
    if (leader === null) continue;
    const epoch = epochAt(epochStarts, event.t);
    const own = elections.filter(
      ({ member, t }) => member === leader && epochAt(epochStarts, t) === epoch,
    );
    const logged = event.type === 'view' ? own.length > 0 : own.some((one) => explains(one, event));
    if (logged) continue;
    const key = event.type === 'view' ? leader : `${leader} ${term}`;
    if (named.has(`${epoch} ${key}`) || named.has(`${epoch} ${leader}`)) continue;
    const witness = event.type === 'view' ? event.member : 'Most members';
    named.set(
      `${epoch} ${key}`,
      `${witness} reported ${leader} as leader at term ${term}, but no log records its election`,
    );
  }
  return [...named.values()];
}

/** How much later than a member's status its log may be read. */
const logTrailsMs = 1000;

/**
 * Whether an election explains the reported leader. The reported term may be lower, because a member's
 * status shows the new leader before the new term.
 */
function explains(elected: JournalEventOf<'elected'>, seen: JournalEventOf<'leader'>): boolean {
  if (elected.term === seen.term) return true;
  return elected.term > seen.term && elected.t <= seen.t + logTrailsMs;
}

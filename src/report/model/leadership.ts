import { lengthOf, type Span } from '../../facts/span.ts';
import { epochAt } from '../../record/history/epoch.ts';
import type { JournalEvent } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';

interface TermSpan extends Span {
  readonly term: number;
}

/** The leaders over time, as a majority and as each member reported them. */
export interface Leadership {
  /** Null while a majority reported none. */
  readonly leaders: readonly (TermSpan & { readonly leader: string | null })[];
  readonly lanes: readonly { readonly member: string; readonly spans: readonly RoleSpan[] }[];
}

/**
 * `stale-leader`: reports itself as leader of an old term; `no-leader`: answers, but knows no leader;
 * `learner`: follows without a vote; `down`: killed, paused, stopped, exited or removed.
 */
export type Role =
  | 'leader'
  | 'stale-leader'
  | 'follower'
  | 'learner'
  | 'no-leader'
  | 'unreachable'
  | 'down';

export interface RoleSpan extends TermSpan {
  readonly role: Role;
}

export function leadershipOf(run: RecordedRun, durationMs: number): Leadership {
  const selves = new Map<string, Self>();
  const lanes = new Map<string, RoleSpan[]>();
  const leaders: Leadership['leaders'][number][] = [];
  const { epochStarts = [], cut } = run.history;
  // Older journals do not tell when a process ended.
  const hasEnds = eventsOf(run, 'observation').some(({ name }) => name === 'ended');
  let epoch = 1;
  let newestTerm = 0;
  for (const event of run.events) {
    const now = epochAt(epochStarts, event.t);
    // A restored cluster begins its terms anew. A history that was cut may lack its epoch.
    const isAnnounced =
      cut !== undefined && event.type === 'observation' && event.name === 'next-epoch';
    if (now > epoch || isAnnounced) newestTerm = 0;
    epoch = now;
    if (event.type === 'leader') {
      const { leader, t: startMs } = event;
      // Members report a new leader before its term.
      const term = Math.max(event.term, selves.get(leader ?? '')?.won ?? 0);
      const last = leaders.at(-1);
      if (last?.leader !== leader || last.term !== term)
        append(leaders, { leader, term, startMs, endMs: durationMs });
    }
    if (event.type === 'leader' || event.type === 'elected')
      newestTerm = Math.max(newestTerm, event.term);
    observe(selves, event, hasEnds);
    for (const [member, self] of selves) {
      const spans = lanes.get(member) ?? [];
      lanes.set(member, spans);
      const role = roleOf(member, self, newestTerm);
      if (role === undefined) continue;
      appendRole(spans, { role, term: self.term, startMs: event.t, endMs: durationMs });
    }
  }
  const names = [...lanes.keys()].toSorted(byName);
  return {
    leaders,
    lanes: names.map((member) => ({ member, spans: (lanes.get(member) ?? []).map(unlessLate) })),
  };
}

/** drill reads an election from the log at once, but asks for the role of the old leader only every 100 ms. */
const reportedWithinMs = 250;

const unlessLate = (span: RoleSpan, index: number, all: readonly RoleSpan[]): RoleSpan =>
  span.role === 'stale-leader' &&
  lengthOf(span) < reportedWithinMs &&
  all[index + 1]?.role === 'follower'
    ? { ...span, role: 'follower' }
    : span;

/** What is known about one member. It has no role until its first answer. */
const unseen = {
  seen: false,
  running: true,
  reachable: false,
  leader: null as string | null,
  term: 0,
  /** The last term that this process won. */
  won: 0,
  learner: false,
};
type Self = Readonly<typeof unseen>;

function observe(selves: Map<string, Self>, event: JournalEvent, hasEnds: boolean): void {
  if (!('member' in event) || event.member === undefined) return;
  const self = selves.get(event.member) ?? unseen;
  const silent = { ...unseen, seen: self.seen, term: self.term, running: false };
  if (event.type === 'observation' && event.name === 'ended') selves.set(event.member, silent);
  else if (event.type === 'member.state') {
    const isUp = event.state === 'running' || event.state === 'starting';
    // After SIGTERM, etcd may lead for several more seconds.
    const running = event.state === 'stopped' && hasEnds && self.running;
    selves.set(event.member, isUp ? { ...self, running: true } : { ...silent, running });
  } else if (event.type === 'view') {
    const { reachable, leader, learner = false } = event;
    // A status has the term of the last applied entry, so a new leader may report the one before.
    const term = leader === event.member ? Math.max(event.term, self.won) : event.term;
    // A member that is down does not answer, so this adds nothing.
    const running = reachable || self.running;
    selves.set(event.member, { ...self, seen: true, running, reachable, leader, term, learner });
  } else if (event.type === 'elected') {
    const { member, term } = event;
    const { running } = self; // its log is read a moment later, maybe after its end
    const led = { leader: member, term, won: running ? term : 0, learner: false };
    selves.set(member, { seen: true, running, reachable: running, ...led });
  }
}

function roleOf(member: string, self: Self, newestTerm: number): Role | undefined {
  if (!self.running) return 'down';
  if (!self.seen) return undefined;
  if (!self.reachable) return 'unreachable';
  if (self.leader === null) return 'no-leader';
  if (self.leader !== member) return self.learner ? 'learner' : 'follower';
  return self.term < newestTerm ? 'stale-leader' : 'leader';
}

function appendRole(spans: RoleSpan[], next: RoleSpan): void {
  const last = spans.at(-1);
  if (last?.role !== next.role || last.term !== next.term) append(spans, next);
}

/** Ends the last span where the next one starts. */
function append<T extends TermSpan>(spans: T[], next: T): void {
  const last = spans.pop();
  if (last !== undefined) spans.push({ ...last, endMs: next.startMs });
  spans.push(next);
}

/** m2 before m10, without a locale. */
export const byName = (a: string, b: string): number =>
  a.length - b.length || (a < b ? -1 : Number(a > b));

import { isDeepStrictEqual } from 'node:util';
import type { MemberStatus } from '../etcd/admin-answers.ts';
import type { JournalEvent } from '../record/journal/events.ts';
import type { Member } from './member.ts';
import { readMetrics } from './metrics.ts';
import { sleep } from '../lib/wait.ts';

/** The leader that a majority of the voters reports for the same term. */
export interface MajorityView {
  readonly leader: string | null;
  readonly term: number;
}

export interface MemberView {
  readonly reachable: boolean;
  readonly leader: string | null;
  readonly term: number;
  /** It reports that it is a learner. */
  readonly learner?: true;
}

/** Polls every member ten times a second and records changes in the journal. */
export interface Observer extends AsyncDisposable {
  majority(): MajorityView;
  view(member: string): MemberView;
  /** Known Raft ids by member name. */
  ids(): ReadonlyMap<string, string>;
  /** Forgets all views, because a new cluster starts with new terms and ids. */
  forget(): void;
}

interface ObserverOptions {
  readonly isVoter?: (member: Member) => boolean;
  /** Called if the address of a member answers with the id of the `other` one. */
  readonly onTwin?: (member: Member, other: string) => void;
  /** Called if the leader is none of the members, because somebody else has added it. That view is not recorded. */
  readonly onUnknownLeader?: (id: string) => void;
}

const pollEveryMs = 100;
const metricsEveryMs = 1000;
const answerWithinMs = 1000;
const unknown: MemberView = { reachable: false, leader: null, term: 0 };

export function startObserver(
  members: () => readonly Member[],
  nowMs: () => number,
  write: (event: JournalEvent) => void,
  { isVoter = () => true, onTwin, onUnknownLeader }: ObserverOptions = {},
): Observer {
  const views = new Map<string, MemberView>();
  const ids = new Map<string, string>();
  let majority: MajorityView = { leader: null, term: 0 };
  const stopping = new AbortController();
  /** Without learners, because they have no vote. */
  const majorityNow = (): MajorityView =>
    majorityOf(
      members().filter((member) => isVoter(member) && views.get(member.name)?.learner !== true),
      views,
    );

  const nameOfId = (id: string | undefined): string | null =>
    [...ids].find(([, known]) => known === id)?.[0] ?? null;

  const twinOf = (member: Member): string | undefined =>
    [...ids].find(([name, id]) => name !== member.name && id === ids.get(member.name))?.[0];

  const look = async (member: Member): Promise<void> => {
    // A kill is recorded before its signal arrives, so only a missing answer shows that the member is dead.
    const mayAnswer =
      member.state === 'running' ||
      (member.state === 'killed' && views.get(member.name)?.reachable);
    const status = mayAnswer ? await askStatus(member) : undefined;
    if (status) ids.set(member.name, status.memberId);
    const view = status ? viewOf(status, nameOfId(status.leader)) : unknown;
    const twin = twinOf(member);
    if (twin !== undefined && view.reachable) onTwin?.(member, twin);
    const areKnown = twin === undefined && members().every(({ name }) => ids.has(name));
    if (onUnknownLeader && areKnown && status?.leader && view.leader === null)
      return onUnknownLeader(status.leader);
    record(member, view);
  };
  const record = (member: Member, view: MemberView): void => {
    const before = views.get(member.name) ?? unknown;
    // An unreachable member keeps its last term.
    const next = view.reachable ? view : { ...before, reachable: false, leader: null };
    views.set(member.name, next);
    if (!isDeepStrictEqual(before, next))
      write({ type: 'view', t: nowMs(), member: member.name, ...next });
    const seen = majorityNow();
    if (seen.leader !== majority.leader || seen.term !== majority.term) {
      majority = seen;
      write({ type: 'leader', t: nowMs(), ...seen });
    }
  };
  const measure = async (member: Member): Promise<void> => {
    const values = await readMetrics(member.client.target, answerWithinMs);
    if (values) write({ type: 'metrics', t: nowMs(), member: member.name, values });
  };

  const loops = [
    repeat(pollEveryMs, stopping.signal, () => members(), look),
    repeat(metricsEveryMs, stopping.signal, () => members(), measure),
  ];
  return {
    // Not the last poll's result, because a member may have stopped since.
    majority: majorityNow,
    view: (member) => views.get(member) ?? unknown,
    ids: () => ids,
    forget() {
      views.clear();
      ids.clear();
      // Otherwise the journal would get a second event without a leader.
      if (majority.leader === null) majority = majorityNow();
    },
    async [Symbol.asyncDispose]() {
      stopping.abort();
      await Promise.all(loops);
    },
  };
}

/** A member without an answer is recorded as unreachable. */
async function askStatus({ admin }: Member): Promise<MemberStatus | undefined> {
  try {
    return await admin.status(answerWithinMs);
  } catch {
    return undefined;
  }
}

const viewOf = ({ raftTerm, isLearner }: MemberStatus, leader: string | null): MemberView => ({
  reachable: true,
  leader,
  term: raftTerm,
  ...(isLearner ? { learner: true } : {}),
});

function majorityOf(
  voters: readonly Member[],
  views: ReadonlyMap<string, MemberView>,
): MajorityView {
  const votes = new Map<string, number>();
  let term = 0;
  for (const { name, state } of voters) {
    const view = views.get(name) ?? unknown;
    term = Math.max(term, view.term);
    if (state !== 'running' || !view.reachable || view.leader === null) continue;
    const vote = `${view.term} ${view.leader}`;
    const count = (votes.get(vote) ?? 0) + 1;
    votes.set(vote, count);
    if (count > voters.length / 2) return { leader: view.leader, term: view.term };
  }
  return { leader: null, term };
}

/** Acts on each member repeatedly; a slow member does not delay the others. */
async function repeat(
  everyMs: number,
  signal: AbortSignal,
  members: () => readonly Member[],
  act: (member: Member) => Promise<void>,
): Promise<void> {
  const busy = new Map<string, Promise<void>>();
  while (!signal.aborted) {
    for (const member of members()) {
      if (busy.has(member.name)) continue;
      busy.set(
        member.name,
        act(member).finally(() => busy.delete(member.name)),
      );
    }
    await sleep(everyMs, signal);
  }
  await Promise.all(busy.values());
}

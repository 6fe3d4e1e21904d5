import { OutOfBudget, spendTime } from '../budget.ts';
import type { Judgement } from '../judgement.ts';
import {
  creditCauses,
  findCauses,
  openUnknowns,
  revokesByRevision,
  type Unowned,
} from './credit.ts';
import { reportDisagreement, isUnexplained, reportHole, reportUncaused } from './disagreements.ts';
import { bindByEvidence } from './evidence.ts';
import { execute, revokeLease } from './execute.ts';
import { fillHoles, type HoleSearch } from './holes.ts';
import { checkAnswersFit, checkRealTime } from './real-time.ts';
import {
  beginRevision,
  checkReaders,
  makeRevision,
  noteWritten,
  startReplay,
  type Replay,
} from './replay.ts';
import { bucketReaders } from './slots.ts';
import { likeliestGroup } from './watch-log.ts';
import type { ByRevision, Filling } from './replayed.ts';

/** The reads that must agree with what fills a hole: of the current revision, of past ones too, or even serializable ones. */
const trust = { current: 0, past: 1, all: 2 };

/**
 * Algorithm A. etcd numbers every write, so linearizability needs no search: the order of revisions
 * must extend real time, exactly one operation moves the revision from r − 1 to r, and every result
 * must equal the state at its revision.
 */
export function judgeByRevision(judgement: Judgement): ByRevision {
  checkAnswersFit(judgement);
  checkRealTime(judgement);
  bindByEvidence(judgement);
  const readers = bucketReaders(judgement.columns, judgement.lastRevision);
  const { serializable } = judgement.columns;
  const mode = { searching: false, failed: false, trusted: trust.all, failedBy: trust.current };
  const replay: Replay = startReplay(judgement, readers, (found) => {
    if (!mode.searching) {
      if (found.kind !== 'lease') reportDisagreement(replay, found);
      return;
    }
    const ofSnapshot = serializable[found.op] === 1 ? trust.all : trust.past;
    const needed = found.kind === 'snapshot' ? ofSnapshot : trust.current;
    if (needed > mode.trusted) return;
    mode.failed = true;
    mode.failedBy = Math.max(mode.failedBy, needed);
  });
  const failed = (): boolean => {
    const was = mode.failed;
    mode.failed = false;
    return was;
  };
  const search = (revision: number, unowned: readonly Unowned[]) => {
    mode.searching = true;
    try {
      return fillHoles(replay, revision, unowned, failed);
    } finally {
      mode.searching = false;
    }
  };
  const searchHoles: SearchHoles = (revision, unowned) => {
    mode.failedBy = trust.current;
    const found = search(revision, unowned);
    const isProven = mode.failedBy === trust.past && isUnexplained(judgement, found);
    if (found.found || isProven || mode.failedBy === trust.current) return found;
    // Perhaps only wrong reads are in the way, which the replay reports: search again without them.
    mode.trusted = mode.failedBy - 1;
    return searchHoles(revision, unowned);
  };
  return replayAll(replay, searchHoles);
}

function replayAll(replay: Replay, searchHoles: SearchHoles): ByRevision {
  const { judgement } = replay;
  const { columns, slot, log, lastRevision, budget } = judgement;
  const revokes = revokesByRevision(judgement);
  const course: Course = {
    open: openUnknowns(judgement),
    spent: new Set(),
    unowned: [],
    fillings: undefined,
  };
  checkReaders(replay, columns.startRevision);
  let revision = columns.startRevision + 1;
  for (; revision <= lastRevision; revision += 1) {
    if ((revision & 4095) === 0) spendTime(budget, 'replaying the revisions');
    if (slot[revision] === -1 && likeliestGroup(log, revision) !== -1)
      course.unowned.push(findCauses(replay, revision, course.open, revokes));
    if (!makeRevision(replay, revision) && !fillHole(replay, revision, course, searchHoles)) break;
    checkReaders(replay, revision);
  }
  replay.journalAt.fill(replay.machine.journal.length, revision);
  const { uncaused, causes } = creditCauses(withoutSpent(course));
  for (const each of uncaused) reportUncaused(judgement, each);
  const { unowned, fillings = new Map<number, Filling>() } = course;
  const knownTo = revision - 1;
  const because = `Writes after revision ${knownTo + columns.baseRevision} are unknown`;
  const unknownBecause = knownTo < lastRevision ? (course.unknownBecause ?? because) : undefined;
  return { replay, knownTo, unowned, causes, fillings, unknownBecause };
}

type SearchHoles = (revision: number, unowned: readonly Unowned[]) => HoleSearch;

/** Operations of unknown outcome during the replay. */
interface Course {
  /** Not yet assigned to a revision or to a hole. */
  open: readonly number[];
  readonly spent: Set<number>;
  readonly unowned: Unowned[];
  /** One search, at the first hole, fills all of them. */
  fillings: ReadonlyMap<number, Filling> | undefined;
  unknownBecause?: string;
}

/** False if nothing fits the hole, or if time or memory ran out. */
function fillHole(
  replay: Replay,
  revision: number,
  course: Course,
  searchHoles: SearchHoles,
): boolean {
  if (replay.judgement.shared) {
    const at = revision + replay.judgement.columns.baseRevision;
    course.unknownBecause = `No watch covers revision ${at}`;
    return false;
  }
  try {
    if (course.fillings === undefined) {
      const search = searchHoles(revision, course.unowned);
      if (isUnexplained(replay.judgement, search)) reportHole(replay.judgement, search.furthest);
      course.fillings = search.fillings;
      for (const each of search.fillings.values()) if ('op' in each) course.spent.add(each.op);
      course.open = course.open.filter((op) => !course.spent.has(op));
    }
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    course.unknownBecause = error.message;
    return false;
  }
  const filling = course.fillings.get(revision);
  if (filling !== undefined) fill(replay, revision, filling);
  return filling !== undefined;
}

/** An operation that filled a hole cannot explain another revision. */
function withoutSpent({ unowned, spent }: Course): Unowned[] {
  const left = (ops: readonly number[]) => ops.filter((op) => !spent.has(op));
  return unowned.map((each) => ({ ...each, candidates: left(each.candidates) }));
}

function fill(replay: Replay, revision: number, filling: Filling): void {
  beginRevision(replay, revision);
  const { machine, judgement } = replay;
  if ('op' in filling) execute(machine, judgement.columns, filling.op, revision);
  else revokeLease(machine, filling.lease);
  noteWritten(replay, machine.journal.length);
}

import { OutOfBudget, shareOf, spendTime } from '../budget.ts';
import { kvWords, opKind, forEachNode } from '../columns/columns.ts';
import { earlyExpiries } from '../properties/lease/lease-facts.ts';
import {
  creditCauses,
  findCauses,
  openUnknowns,
  revokesByRevision,
  type Unowned,
} from './credit.ts';
import { execute, revokeLease } from './execute.ts';
import { findGlimpses, fitsGlimpses, type Glimpses } from './glimpses.ts';
import { journalWords, rollBack } from './machine.ts';
import { beginRevision, checkReaders, makeRevision, noteWritten, type Replay } from './replay.ts';
import { likeliestGroup } from './watch-log.ts';
import type { Filling } from './replayed.ts';

/** The cause of each hole or, if there is no solution, how far the best attempt got. */
export type HoleSearch =
  | { readonly found: true; readonly fillings: ReadonlyMap<number, Filling> }
  | {
      readonly found: false;
      readonly furthest: number;
      readonly fillings: ReadonlyMap<number, Filling>;
    };

/** With more holes than this the result is unknown. */
const mostHoles = 5_000;

/**
 * Tries the possible causes of each hole in order of revision, and backtracks when a read disagrees.
 * `failed` says whether the replay met a disagreement, and resets that. Afterwards the replay is where
 * it was before `first`.
 */
export function fillHoles(
  replay: Replay,
  first: number,
  unowned: readonly Unowned[],
  failed: () => boolean,
): HoleSearch {
  const { judgement } = replay;
  const glimpses = findGlimpses(judgement, first, findVolatileKeys(replay));
  const isEarly = earlyExpiries(judgement);
  // An event or an expiry that nothing else explains is a finding about its watch or lease, not about the writes.
  const { streams, leases } = judgement.columns;
  const ofWatches = streams.length > 0 ? [{ glimpses }, {}] : [{}];
  const ofLeases = leases.length > 1 ? [{ isEarly }, {}] : [{}];
  const allLimits = ofWatches.flatMap((one) => ofLeases.map((other) => ({ ...one, ...other })));
  let best: Extract<HoleSearch, { readonly found: false }> | undefined;
  for (const limits of allLimits) {
    const search = searchWith(limits, replay, first, unowned, failed);
    if (search.found) return search;
    // A looser guess that gets no further would only blame a watch or lease.
    if (best === undefined || search.furthest > best.furthest) best = search;
  }
  return best!;
}

/** What else must be right about the causes of holes. */
interface Limits {
  readonly glimpses?: Glimpses;
  readonly isEarly?: (lease: number, revision: number) => boolean;
}

function searchWith(
  limits: Limits,
  replay: Replay,
  first: number,
  unowned: readonly Unowned[],
  failed: () => boolean,
): HoleSearch {
  const search = startSearch(limits, replay, first, unowned, failed);
  const mark = replay.machine.journal.length;
  const written = replay.written.length;
  let found = false;
  try {
    found = advance(search, first);
  } finally {
    rollBack(replay.machine, mark);
    replay.written.length = written;
  }
  if (found) return { found, fillings: new Map(search.path) };
  return { found, furthest: search.furthest, fillings: search.best };
}

type Search = ReturnType<typeof startSearch>;

const startSearch = (
  limits: Limits,
  replay: Replay,
  first: number,
  unowned: readonly Unowned[],
  failed: () => boolean,
) => ({
  ...limits,
  replay,
  failed,
  /** The other checks and epochs need time, too. */
  budget: shareOf(replay.judgement.budget, 0.5),
  open: openUnknowns(replay.judgement),
  revokes: revokesByRevision(replay.judgement),
  volatileKeys: [...findVolatileKeys(replay)],
  used: new Set<number>(),
  /** Watched revisions without owner met so far. */
  unowned: [...unowned],
  path: new Map<number, Filling>(),
  /** Configurations (hole, operations used, state) from which nothing works. */
  dead: new Set<string>(),
  furthest: first,
  best: new Map<number, Filling>(),
});

/** Replays up to the next hole and branches there; true once the last revision is reached. */
function advance(search: Search, from: number): boolean {
  const { replay, budget } = search;
  const { lastRevision } = replay.judgement;
  const mark = replay.machine.journal.length;
  const met = search.unowned.length;
  for (let revision = from; revision <= lastRevision; revision += 1) {
    if ((revision & 255) === 0) spendTime(budget, 'searching for the cause of unwatched revisions');
    const caused = noteCauses(search, revision);
    if (!makeRevision(replay, revision)) return branch(search, revision) || undo(search, mark, met);
    checkReaders(replay, revision);
    if (search.failed() || !caused || !fitsWatches(search, revision))
      return noteFurthest(search, revision) || undo(search, mark, met);
  }
  return everyCauseFits(search) || undo(search, mark, met);
}

const fitsWatches = ({ replay, glimpses }: Search, revision: number): boolean =>
  glimpses === undefined || fitsGlimpses(replay, glimpses, revision);

/** False if nothing can have caused the watched events. */
function noteCauses({ replay, used, open, revokes, unowned }: Search, revision: number): boolean {
  const { slot, log } = replay.judgement;
  if (slot[revision] !== -1 || likeliestGroup(log, revision) === -1) return true;
  const unused = open.filter((op) => !used.has(op));
  const found = findCauses(replay, revision, unused, revokes);
  unowned.push(found);
  return found.candidates.length > 0 || found.expiry !== 0;
}

/** An operation that fills a hole cannot also be the cause of a watched revision. */
function everyCauseFits({ unowned, used }: Search): boolean {
  const left = unowned.map((each) => ({
    ...each,
    candidates: each.candidates.filter((op) => !used.has(op)),
  }));
  return creditCauses(left).uncaused.length === 0;
}

function branch(search: Search, revision: number): boolean {
  const { path, dead } = search;
  if (path.size > mostHoles)
    throw new OutOfBudget(
      `More than ${mostHoles} revisions have no known cause and were seen by no watcher`,
    );
  spendTime(search.budget, 'searching for the cause of unwatched revisions');
  const configuration = describeConfiguration(search, revision);
  if (dead.has(configuration)) return false;
  noteFurthest(search, revision);
  for (const filling of fillingsAt(search, revision))
    if (tryFilling(search, revision, filling)) return true;
  dead.add(configuration);
  return false;
}

function tryFilling(search: Search, revision: number, filling: Filling): boolean {
  const { replay, path, used } = search;
  const { machine, judgement } = replay;
  const mark = machine.journal.length;
  beginRevision(replay, revision);
  if ('op' in filling) execute(machine, judgement.columns, filling.op, revision);
  else revokeLease(machine, filling.lease);
  if (machine.journal.length === mark) return false;
  if (!fitsWatches(search, revision)) {
    rollBack(machine, mark);
    return false;
  }
  noteWritten(replay, machine.journal.length);
  path.set(revision, filling);
  if ('op' in filling) used.add(filling.op);
  checkReaders(replay, revision);
  const works = search.failed() ? noteFurthest(search, revision) : advance(search, revision + 1);
  if (works) return true;
  path.delete(revision);
  if ('op' in filling) used.delete(filling.op);
  return undo(search, mark, search.unowned.length);
}

function* fillingsAt(search: Search, revision: number): Generator<Filling> {
  const { open, used, replay, revokes } = search;
  const { floor } = replay.judgement.floors;
  for (const op of [...(revokes.get(revision) ?? []), ...open])
    if (!used.has(op) && floor[op]! < revision) yield { op };
  const { attached } = replay.machine;
  for (let lease = 1; lease < attached.length; lease += 1)
    if (attached[lease]! > 0 && search.isEarly?.(lease, revision) !== true) yield { lease };
}

function undo({ replay, unowned }: Search, mark: number, met: number): false {
  rollBack(replay.machine, mark);
  unowned.length = met;
  replay.written.length = (mark / journalWords) * 2;
  return false;
}

function noteFurthest(search: Search, revision: number): false {
  if (revision > search.furthest) {
    search.furthest = revision;
    search.best = new Map(search.path);
  }
  return false;
}

/** Everything that the rest of the search depends on, so that no configuration is tried twice. */
function describeConfiguration({ volatileKeys, replay, used, unowned }: Search, revision: number) {
  const { value, create, mod, version, lease } = replay.machine;
  const state = volatileKeys.map(
    (key) => `${value[key]}.${create[key]}.${mod[key]}.${version[key]}.${lease[key]}`,
  );
  const causes = unowned.map(({ revision: at, candidates }) => `${at}:${candidates.join('.')}`);
  const taken = [...used].toSorted((a, b) => a - b);
  return `${revision}|${taken.join()}|${state.join()}|${causes.join()}`;
}

function findVolatileKeys({ judgement, machine }: Replay): Set<number> {
  const { columns } = judgement;
  const { words } = columns;
  const keys = new Set<number>();
  const addRange = (node: number) => {
    if (words[node] === opKind.range) return;
    const end = Math.min(words[node + 2]!, machine.value.length);
    for (let key = words[node + 1]!; key < end; key += 1) keys.add(key);
  };
  const addLeased = (node: number) => {
    if (words[node] === opKind.put && words[node + 4] !== 0) keys.add(words[node + 1]!);
  };
  const open = new Set(openUnknowns(judgement));
  for (let op = 0; op < columns.count; op += 1)
    forEachNode(columns, op, open.has(op) ? addRange : addLeased);
  for (let at = 0; at < columns.initial.length; at += kvWords)
    if (columns.initial[at + 5] !== 0) keys.add(columns.initial[at]!);
  return keys;
}

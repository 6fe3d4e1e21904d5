import { membersAt, neverStarted, upAt, votersAt } from '../facts/cluster.ts';
import { isExternal } from '../facts/external.ts';
import { faultsOf, maySeparate, spanOf } from '../facts/faults.ts';
import { leftDown } from '../facts/left-down.ts';
import { agreeWithinMs, lastWriteWithinMs, wasCutShort } from '../facts/load-end.ts';
import { withoutQuorum } from '../facts/service.ts';
import { lengthOf, without } from '../facts/span.ts';
import { brokenOffIn, wasAbandoned } from '../facts/steps.ts';
import { isStopByOthers } from '../facts/stops.ts';
import { versionAt } from '../facts/versions.ts';
import { writeGaps } from '../facts/write-gaps.ts';
import { formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import {
  eventsOf,
  observed,
  type Observed,
  type RecordedRun,
} from '../record/journal/recorded-run.ts';
import type { Violation } from '../record/verdict.ts';
import { atTime, defineCheck, type Findings } from './assertion.ts';
import { couldNotRejoin, wasBroughtDown } from './evidence/caused-exits.ts';
import { exitReason, isAboutUser } from './evidence/exit-reason.ts';
import { hiddenCrashes } from './evidence/hidden-crashes.ts';
import { neverRecovered } from './evidence/never-recovered.ts';
import { tooLate } from './time/late.ts';

/**
 * At the end all voters have the same revision, HashKV, members, alarms, leases and users, by their last
 * `final-state` observations. A voter without one fails the check if the journal says it was down, unless somebody else
 * stopped it. Otherwise the run is inconclusive, and so is one that was stopped before the end.
 * A voter that the scenario leaves down with `untilEnd` is named, and not compared.
 * A learner fails it only if it exited by itself.
 * A cluster that accepts no writes at the end fails, too, and so does a member that hangs after random faults.
 * Hashes taken after different compactions, or by different versions of etcd, cannot be compared.
 *
 * The data of a shared cluster changes all the time, so its members are hashed at an earlier revision.
 */
export const converges = defineCheck(
  'converges',
  'All members hold the same data at the end',
  judge,
);

function judge(run: RecordedRun): Findings {
  const omitted = whyOmitted(run);
  const members = votersAt(run, Infinity).filter((name) => !omitted.has(name));
  const finals = finalStates(run).filter(({ member }) => members.includes(member));
  const missing = members.filter((name) => !finals.some(({ member }) => member === name));
  const absences = judgeAbsences(run, missing, [...omitted.keys()]);
  const comparison = compare(run, finals);
  const [first] = finals;
  const others = [...omitted].map(([name, why]) => `${name} (${why})`);
  if ((first?.members?.length ?? 0) > membersAt(run, Infinity).length)
    others.push('members that drill does not know');
  const unlisted = finals.some(({ notListed }) => notListed) ? ['users', 'leases'] : [];
  const unhashed = finals.some(({ onlyOwnKeys }) => onlyOwnKeys)
    ? ['keys outside drill/ (too large to hash)']
    : [];
  const apart = listed([...others, ...unhashed, ...unlisted]);
  const findings = {
    violations: [
      ...absences.violations,
      ...(first === undefined && !wasCutShort(run) ? refusedWrites(run) : []),
      ...absences.hanging,
      ...comparison.violations,
    ],
    gaps: [
      ...absences.gaps,
      first === undefined && missing.length === 0 && 'No final state was recorded',
      ...comparison.gaps,
    ],
    counts: { members: members.length, finalStates: finals.length },
    held: `All ${others.length === 0 ? 'members' : 'other members'} agree at revision ${first?.hashRevision ?? first?.revision}${apart && `. Not compared: ${apart}`}`,
  };
  const skipped = `The cluster has only one member${others.length === 0 ? '' : ' to compare'}`;
  return members.length > 1 ? findings : { ...findings, skipped };
}

/** The members that are not compared, each with the reason. */
function whyOmitted(run: RecordedRun): Map<string, string> {
  const [voters, down, absent] = [votersAt(run, Infinity), leftDown(run), neverStarted(run)];
  return new Map(
    membersAt(run, Infinity).flatMap((name): [string, string][] => {
      if (down.includes(name)) return [[name, 'left down by the scenario']];
      if (absent.includes(name)) return [[name, 'never started']];
      return voters.includes(name) ? [] : [[name, 'learner']];
    }),
  );
}

/** Judges the voters that have no final state, and the learners that exited. */
function judgeAbsences(run: RecordedRun, missing: readonly string[], omitted: readonly string[]) {
  const states = statesWhenAsked(run);
  const down = missing
    .flatMap((name) => states.get(name) ?? [])
    .filter(({ state }) => isDown(state));
  const unasked = missing.filter((name) => !down.some(({ member }) => member === name));
  // What drill itself had stopped could not return.
  const left = down.filter(
    (last) =>
      wasCutShort(run) ||
      isStopByOthers(run, last) ||
      (wasAbandoned(run) && wasBroughtDown(run, last)),
  );
  // On an external cluster, `members-survive` looks at learners.
  const crashed = (isExternal(run) ? [] : omitted)
    .flatMap((name) => states.get(name) ?? [])
    .filter((last) => !wasBroughtDown(run, last) && !couldNotJoin(run, last));
  const tell = (last: StateChange): string => {
    if (isStopByOthers(run, last))
      return `${last.member} was not compared: it exited without an error, as if somebody else had stopped it`;
    const reason = last.detail === undefined ? '' : `: ${exitReason(last.detail)}`;
    return `${last.member} was down ${left.includes(last) ? 'when the run was stopped' : 'at the end'} (${last.state}${reason})`;
  };
  return {
    violations: [
      ...[...down, ...crashed].filter((last) => !left.includes(last)).map(tell),
      ...hiddenCrashes(run),
    ],
    hanging: down.length === 0 ? neverRecovered(run, unasked) : [],
    gaps: [...left.map(tell), ...unasked.map((member) => whyUnknown(run, member))],
  };
}

function compare(run: RecordedRun, finals: readonly FinalState[]) {
  const revisions = isExternal(run)
    ? []
    : disagreement(finals, (state) => `at revision ${state.revision}`);
  const hashed = finals.filter(({ hash }) => hash !== undefined);
  const incomparable = differentHashes(hashed).length > 0 && whyIncomparable(run, hashed);
  const readMs = Math.max(0, ...finals.map(({ t }) => t));
  // On a machine that stalls, members are read only once, at different moments.
  const apartAtOnce = (message: string): Violation =>
    tooLate(message, { startMs: readMs - agreeWithinMs, endMs: readMs }, agreeWithinMs / 2);
  const listedVoters = finals[0]?.members?.filter((each) => !each.endsWith(' learner')).length ?? 0;
  const known = votersAt(run, Infinity).length;
  return {
    violations: [
      ...revisions.map(apartAtOnce),
      // Hashes of different revisions differ by nature.
      ...(revisions.length === 0 ? comparable(run, hashed).flatMap(differentHashes) : []),
      ...listDisagreements(finals).map(apartAtOnce),
      ...finals.flatMap(({ member, lacks }) =>
        lacks === undefined ? [] : `Members disagree: ${member} lacks ${lacks}`,
      ),
      ...finals
        .filter(({ healthy }) => !healthy)
        .map(({ member }) => apartAtOnce(`${member} was unhealthy at the end`)),
    ],
    gaps: [
      ...notCompared(finals),
      listedVoters > known &&
        `etcd lists ${listedVoters} voters at the end, but drill knows only ${known}: members were added during the run`,
      incomparable && `Hashes cannot be compared: ${incomparable}`,
    ],
  };
}

type StateChange = JournalEventOf<'member.state'>;

/** A new member exits if it finds no peer. */
function couldNotJoin(run: RecordedRun, change: StateChange): boolean {
  const { member, t } = change;
  const hasAnswered = eventsOf(run, 'view').some(
    (view) => view.member === member && view.reachable,
  );
  return (
    (!hasAnswered || couldNotRejoin(run, change)) &&
    (votersAt(run, t).some((voter) => !upAt(run, t).has(voter)) ||
      faultsOf(run).some(
        (fault) =>
          (maySeparate(fault) || fault.targets.includes(member)) &&
          fault.injectingMs <= t &&
          t <= fault.overMs,
      ))
  );
}

/** The last state of each member when the final state was read. Later changes come from the run's own cleanup. */
function statesWhenAsked(run: RecordedRun): ReadonlyMap<string, StateChange> {
  const askedMs =
    observed(run, 'final-state').at(-1)?.t ?? eventsOf(run, 'load.ended').at(-1)?.t ?? Infinity;
  const before = eventsOf(run, 'member.state').filter(({ t }) => t <= askedMs);
  return new Map(before.map((change) => [change.member, change]));
}

/** Without a final write there is no final state. Once nothing is broken any more, etcd must accept one. */
function refusedWrites(run: RecordedRun): Violation[] {
  const { outage } = writeGaps(run, [{ startMs: 0, endMs: Infinity }])[0] ?? {};
  if (outage === undefined || brokenOffIn(run)) return [];
  const broken = [...withoutQuorum(run), ...faultsOf(run).map(spanOf)];
  const sound = without(outage, broken).find(({ endMs }) => endMs === outage.endMs);
  if (sound === undefined || lengthOf(sound) <= lastWriteWithinMs) return [];
  const message = `The cluster accepted no writes at the end: clients tried for ${formatDuration(lengthOf(outage))} after the last one ${atTime(outage.startMs)}`;
  return [tooLate(message, sound, lastWriteWithinMs)];
}

type FinalState = Observed<'final-state'>;

/** The last final state of each member that could be read, in the order of their names. */
function finalStates(run: RecordedRun): FinalState[] {
  const read = observed(run, 'final-state').filter(({ revision }) => revision !== undefined);
  return [...new Map(read.map((state) => [state.member, state])).values()].toSorted((one, other) =>
    one.member.localeCompare(other.member),
  );
}

function whyUnknown(run: RecordedRun, member: string): string {
  const last = observed(run, 'final-state').findLast((state) => state.member === member);
  if (last?.error === undefined) return `The final state of ${member} was not recorded`;
  const active = faultsOf(run).find(
    ({ targets, injectingMs, overMs }) =>
      targets.includes(member) && injectingMs < last.t && last.t < overMs,
  );
  const why = active ? `"${active.title}" was still active. Revert it before the end` : last.error;
  return `The final state of ${member} could not be read: ${why}`;
}

/** Without a hash, members may have different data and still agree on everything else. */
function notCompared(finals: readonly FinalState[]): string[] {
  const unhashed = finals.filter(({ hash }) => hash === undefined);
  const [first] = unhashed;
  if (first === undefined) return [];
  const { notHashed: reason = 'there is no hash of it' } = first;
  const remedy = isAboutUser(reason) ? '. Name a user with the role root' : '';
  return [
    `The data of ${listed(unhashed.map(({ member }) => member))} was not compared: ${reason}${remedy}`,
  ];
}

/** Hashes depend on the compaction and on the version. */
const comparable = (run: RecordedRun, finals: readonly FinalState[]): FinalState[][] => [
  ...Map.groupBy(
    finals,
    ({ member, compactRevision }) => `${compactRevision} ${versionAt(run, member, Infinity)}`,
  ).values(),
];

const differentHashes = (finals: readonly FinalState[]): string[] =>
  disagreement(finals, ({ hash }) => `with hash ${hash}`);

function whyIncomparable(run: RecordedRun, finals: readonly FinalState[]): string | undefined {
  if (new Set(finals.map(({ compactRevision }) => compactRevision)).size > 1)
    return 'the members are compacted at different revisions';
  const versions = new Set(finals.flatMap(({ member }) => versionAt(run, member, Infinity) ?? []));
  return versions.size > 1 ? `the members run etcd ${listed([...versions])}` : undefined;
}

const isDown = (state: StateChange['state']): boolean =>
  state !== 'starting' && state !== 'running';

/** `Members disagree: m1 and m2 at revision 7, m3 at revision 5`; nothing where all agree. */
function disagreement(finals: readonly FinalState[], say: (state: FinalState) => string): string[] {
  const groups = Map.groupBy(finals, say);
  if (groups.size < 2) return [];
  const sides = [...groups].map(
    ([said, states]) => `${listed(states.map(({ member }) => member))} ${said}`,
  );
  return [`Members disagree: ${sides.join(', ')}`];
}

/** What every member must list alike; journals of older versions have no lists. */
const subjects = ['members', 'alarms', 'leases', 'users'] as const;

/** For example `Members disagree on leases: m1 and m2 have 7587, m3 does not`. Empty if all members agree. */
const listDisagreements = (states: readonly Observed<'final-state'>[]): string[] =>
  subjects.flatMap((subject) => {
    const known = states.flatMap(({ member, [subject]: list }) =>
      list === undefined ? [] : [{ member, list: new Set(list) }],
    );
    const shared = (entry: string) => known.every(({ list }) => list.has(entry));
    const sides = Map.groupBy(known, ({ list }) =>
      describeEntries([...list].filter((entry) => !shared(entry))),
    );
    if (sides.size < 2) return [];
    // Those that lack the entries come last.
    const sorted = [...sides].toSorted(
      ([one], [other]) => Number(one === '') - Number(other === ''),
    );
    const told = sorted.map(([entries, members]) => {
      const names = listed(members.map(({ member }) => member));
      const isOne = members.length === 1;
      if (entries === '') return `${names} ${isOne ? 'does' : 'do'} not`;
      return `${names} ${isOne ? 'has' : 'have'} ${entries}`;
    });
    return [`Members disagree on ${subject}: ${told.join(', ')}`];
  });

const mostNamed = 3;

function describeEntries(entries: readonly string[]): string {
  if (entries.length === 0) return '';
  const named = entries.slice(0, mostNamed);
  const more = entries.length - named.length;
  return listed(more === 0 ? named : [...named, `${more} more`]);
}

import type { BareFinding, HistoryFinding } from '../../checker/result.ts';
import { type FlawId, knownFlaws } from '../../etcd/releases/known-flaws.ts';
import { fixesOf, hasFlaw } from '../../etcd/releases/releases.ts';
import { electionsOf } from '../../facts/elections.ts';
import { type Fault, faultsOf } from '../../facts/faults.ts';
import { versionAt } from '../../facts/versions.ts';
import { epochAt } from '../../record/history/epoch.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { membersAt, votersAt } from '../../facts/cluster.ts';
import type { Violation } from '../../record/verdict.ts';

/** A violation with the known flaw that explains it, if there is one. */
export function explainedBy(id: FlawId | undefined, message: string): Violation {
  if (id === undefined) return { message };
  const fixes = fixesOf(id);
  const state = fixes.length === 0 ? 'open' : `fixed in ${fixes.join(', ')}`;
  const name = /^\d+$/.test(id) ? `#${id}` : id;
  return { message: `${message} (known etcd flaw: ${name}, ${state})`, knownFlaw: id };
}

/** A race in etcd may have no issue. */
export interface KnownBug {
  readonly text: string;
  readonly id?: string;
}

/**
 * Faults that freeze a leader, and how long after their revert the deletion of the keys is seen. After a stall of its
 * disk, the leader first has to write what is pending.
 */
const seenWithinMs = { pause: 1000, stall: 3000 };

/** It revokes 16 leases at a time, and the next ones once it has caught up. Its requests time out after 7 s. */
const revokes = { nextWithinMs: 3000, allWithinMs: 7000 };

const wrongEvents = ['event-missing', 'event-not-in-log'];

/** Names the known bug of etcd whose pattern one of `findings`, those of all properties, matches; docs/etcd-bugs.md describes them. */
export function knownBugsIn(
  run: RecordedRun,
  findings: readonly BareFinding[],
): (finding: BareFinding & Partial<Pick<HistoryFinding, 'operations'>>) => KnownBug | undefined {
  const expiries = findings
    .flatMap(({ kind, atMs }) => (kind === 'early-expiry' ? atMs : []))
    .toSorted((one, other) => one - other);
  const pauses = frozenLeaders(run).map((pause) => ({
    ...pause,
    untilMs: revokedUntilMs(pause, expiries),
  }));
  // One response of a watch can cause thousands of findings.
  const known = new Map<number, string[]>();
  const versionsAt = (t: number): string[] => {
    const versions =
      known.get(t) ?? membersAt(run, t).flatMap((name) => versionAt(run, name, t) ?? []);
    known.set(t, versions);
    return versions;
  };
  // Events that a member lacks or skips are missing at its progress notifications, too.
  const lacksEvents = findings.some(({ kind }) => wrongEvents.includes(kind));
  const starts = run.history.epochStarts ?? [];
  const firstKillMs =
    eventsOf(run, 'member.state').find(({ state }) => state === 'killed')?.t ?? Infinity;
  const renewals = renewalsOnWaking(run, expiries.length > 0 ? pauses : []);
  return ({ kind, atMs, operations = [] }) => {
    if (kind === 'previous-missing-at-start') return { text: 'known race in etcd' };
    if (kind.startsWith('stale-') && hasJustOutlivedLeader(run, atMs))
      return { text: 'known race in etcd, after the leader of two voters was removed' };
    const someHave = (id: FlawId): boolean => versionsAt(atMs).some((each) => hasFlaw(each, id));
    const isBookmark = (kind === 'bookmark-ahead' && !lacksEvents) || kind === 'after-bookmark';
    if (isBookmark && someHave('15220')) return knownBug(15220, knownFlaws.reads[15220]);
    const hider =
      kind === 'compacted-deletion-missing' && hidesDeletion(someHave, firstKillMs < atMs);
    if (hider) return hider;
    if (kind === 'endless')
      return someHave('17704') ? knownBug(17704, knownFlaws.reads[17704]) : undefined;
    if (kind !== 'early-expiry') {
      // The survivor keeps writes that it discards from its log, from which new members get their data.
      const isForced = starts[epochAt(starts, atMs) - 2]?.kind === 'force-new-cluster';
      return isForced && membersAt(run, atMs).length > 1 && someHave('20055')
        ? knownBug(20055, knownFlaws.data[20055])
        : undefined;
    }
    // Before it hears of the new leader, it revokes leases by its old clock, and renews others only in its own memory.
    const resumed = pauses.some(
      (pause) =>
        hasFlaw(versionAt(run, pause.leader ?? '', atMs) ?? '', '15247') &&
        ((pause.endsMs <= atMs && atMs <= pause.untilMs) ||
          operations.some((position) => renewals.get(position) === pause)),
    );
    return resumed ? knownBug(15247, knownFlaws.data[15247]) : undefined;
  };
}

function hidesDeletion(
  someHave: (id: FlawId) => boolean,
  isAfterKill: boolean,
): KnownBug | undefined {
  if (someHave('18089')) return knownBug(18089, knownFlaws.reads[18089]);
  return isAfterKill && someHave('19179') ? knownBug(19179, knownFlaws.reads[19179]) : undefined;
}

/** The only voter answers reads as soon as it leads, before it has committed the last entries of its predecessor. */
function hasJustOutlivedLeader(run: RecordedRun, atMs: number): boolean {
  const elections = electionsOf(run);
  const index = elections.findIndex(
    ({ t }) => t - hearsWithinMs < atMs && atMs < t + recordedWithinMs,
  );
  const [before, elected] = [elections[index - 1], elections[index]];
  const starts = run.history.epochStarts ?? [];
  if (!before || !elected || epochAt(starts, before.t) !== epochAt(starts, atMs)) return false;
  return before.member !== elected.member && votersAt(run, elected.t).length === 1;
}

interface Freeze extends Pick<Fault, 'leader' | 'endsMs' | 'revertedMs'> {
  readonly by: keyof typeof seenWithinMs;
}

/** A member runs again for up to this long before that is recorded. */
const recordedWithinMs = 1000;

/** A leader that wakes up hears of the next one with its next heartbeat. */
const hearsWithinMs = 200;

/** The times in which a fault, the scenario itself or a busy machine froze the leader. */
function frozenLeaders(run: RecordedRun): Freeze[] {
  const byFaults = faultsOf(run)
    .filter(({ traits }) => traits.has('freezes') || traits.has('stalls-disk'))
    .filter(({ cut, leader, targets }) => (cut?.down ?? targets).includes(leader ?? ''))
    .map((fault) => ({ ...fault, by: fault.traits.has('freezes') ? 'pause' : 'stall' }) as const);
  const states = eventsOf(run, 'member.state');
  const bySteps = states.flatMap(({ t, member, state }): Freeze[] => {
    if (state !== 'paused') return [];
    const leader = electionsOf(run).findLast((elected) => elected.t <= t)?.member;
    const next = states.find((later) => later.member === member && later.t > t);
    const isByFault = byFaults.some(
      (fault) => fault.leader === member && fault.injectingMs <= t && t <= fault.endsMs,
    );
    if (leader !== member || next?.state !== 'running' || isByFault) return [];
    return [{ by: 'pause', leader, endsMs: next.t - recordedWithinMs, revertedMs: next.t }];
  });
  const byMachine = eventsOf(run, 'stall').flatMap(({ t, member, lastedMs }): Freeze[] => {
    const [before, after] = [t - lastedMs, t + recordedWithinMs].map(
      (atMs) => electionsOf(run).findLast((elected) => elected.t <= atMs)?.member,
    );
    if (member === undefined || before !== member || after === member) return [];
    return [{ by: 'pause', leader: member, endsMs: t - recordedWithinMs, revertedMs: t }];
  });
  return [...byFaults, ...bySteps, ...byMachine];
}

/** The keep-alives that were answered as a frozen leader woke up, by their positions in the history. */
function renewalsOnWaking(run: RecordedRun, pauses: readonly Freeze[]): Map<number, Freeze> {
  const renewals = new Map<number, Freeze>();
  if (pauses.length === 0) return renewals;
  let position = 0;
  for (const { request, invokedMs, returnedMs } of run.history.operations()) {
    const pause =
      request.kind === 'lease-keepalive' &&
      pauses.find(
        ({ endsMs, revertedMs }) => endsMs <= returnedMs && invokedMs <= revertedMs + hearsWithinMs,
      );
    if (pause) renewals.set(position, pause);
    position += 1;
  }
  return renewals;
}

/** Until when a leader that was frozen went on revoking leases. */
function revokedUntilMs({ by, endsMs, revertedMs }: Freeze, expiries: readonly number[]): number {
  let untilMs = revertedMs + seenWithinMs[by];
  for (const atMs of expiries)
    if (endsMs <= atMs && atMs <= untilMs) untilMs = Math.max(untilMs, atMs + revokes.nextWithinMs);
  return Math.min(untilMs, revertedMs + revokes.allWithinMs);
}

const knownBug = (id: number, { what }: { readonly what: string }): KnownBug => ({
  id: String(id),
  text: `known etcd bug ${id}, which ${what}`,
});

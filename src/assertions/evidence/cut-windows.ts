import type { CutEffect } from '../../facts/quorum.ts';
import { electionsOf, wasAskedFor } from '../../facts/elections.ts';
import { faultsOf, type Fault } from '../../facts/faults.ts';
import { epochTitle } from '../../record/history/epoch.ts';
import type { Cut } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { sentenceCase } from '../../lib/format.ts';
import { goneMs, otherStops } from './other-stops.ts';
import { effectAt } from '../../facts/cluster.ts';
import { deposedBy, leaderAfter, type Led, stillDue } from './phase-leader.ts';
import { upAt } from '../../facts/quorum-spans.ts';

export interface CutWindow extends Pick<
  Fault,
  | 'id'
  | 'title'
  | 'injectingMs'
  | 'injectedMs'
  | 'endsMs'
  | 'revertedMs'
  | 'naturalRevert'
  | 'doubts'
> {
  readonly cut: Cut;
  readonly effect: CutEffect;
  /** The last moment at which the leader that was cut off certainly led. */
  readonly ledMs?: number;
  /** Other faults stay active, so the next window judges what follows. */
  readonly continues?: boolean;
  /** The leader that has lacked a quorum since an earlier phase. */
  readonly due?: { readonly leader: string; readonly sinceMs: number } | undefined;
  /** The last part of the time until `revertedMs`, in which only TCP's backoff was left. */
  readonly backoffMs?: number;
  /** Titles of faults just before or after it that took the leader away, but belong to no phase. */
  readonly hidden?: readonly string[];
  /** No member had a quorum in the phase before. */
  readonly followsLoss?: boolean;
  /** When the next phase ends. */
  readonly nextEndsMs?: number | undefined;
  /** The scenario itself took the members down, and no cut met that time. */
  readonly isStep?: boolean;
}

/**
 * The cuts of a run, between members or between them and their clients. Cuts that overlap, with each other, with a time in
 * which a member was down for another reason or with a change of the voters, are returned as phases (see `cutPhases`).
 * `withStops`: members that the scenario itself killed or paused, or that a fault made exit, count as one.
 */
export function cutWindows(run: RecordedRun, { withStops = false } = {}): CutWindow[] {
  const cuts = faultsOf(run).flatMap(({ cut, ...fault }) =>
    cut === undefined ? [] : { ...fault, cut: { ...cut, ...newLeader(run, fault, cut) } },
  );
  const stops = cuts.length === 0 && !withStops ? [] : otherStops(run, cuts);
  const isJudged = (fault: CutFault): boolean =>
    !stops.includes(fault) || (withStops && fault.isSudden === true);
  const groups: CutFault[][] = [];
  for (const fault of [...cuts, ...stops].toSorted(
    (one, other) => one.injectingMs - other.injectingMs,
  )) {
    const open = groups.find((group) => meets(group, fault));
    if (open === undefined) groups.push([fault]);
    else open.push(fault);
  }
  return groups
    .filter((group) => group.some(isJudged))
    .flatMap((group) => {
      const joined = voterChanges(run, group);
      const phases = group.length + joined.length > 1 ? cutPhases(run, group, joined) : [];
      const windows = phases.length > 0 ? phases : group.map((fault) => single(run, fault, group));
      const isStep = group.every((fault) => stops.includes(fault));
      return isStep ? windows.map((window) => ({ ...window, isStep })) : windows;
    })
    .map((cut) => ({ ...cut, doubts: [...cut.doubts, ...replacements(run, cut)] }));
}

/** A leader that members did not report yet when the fault began. The fault itself may cause later elections, but no transfer. */
function newLeader(
  run: RecordedRun,
  { injectingMs, injectedMs }: Pick<Fault, 'injectingMs' | 'injectedMs'>,
  { term }: Led,
): Led | undefined {
  const last = electionsOf(run).findLast(
    (elected) =>
      elected.t < injectingMs ||
      (elected.t < injectedMs && injectedMs < Infinity && wasAskedFor(run, elected)),
  );
  return last && last.term > term ? { leader: last.member, term: last.term } : undefined;
}

function single(run: RecordedRun, fault: CutFault, group: readonly CutFault[]): CutWindow {
  const others = group.length === 1 ? [] : [`"${fault.title}" was never active alone`];
  const doubts = [...fault.doubts, ...others];
  return { ...fault, effect: effectAt(run, fault.injectingMs, fault.cut), doubts };
}

const meets = (group: readonly CutFault[], { injectingMs }: CutFault): boolean =>
  group.some((fault) => injectingMs < goneMs(fault));

/** A new cluster restarts its terms, so the effect of an earlier cut does not apply to it. */
const replacements = ({ history }: RecordedRun, { title, injectingMs, revertedMs }: CutWindow) =>
  (history.epochStarts ?? []).flatMap((start, index) =>
    injectingMs < start.startedMs && start.startedMs <= revertedMs
      ? [`${sentenceCase(epochTitle(index + 2, start))} began while "${title}" was active`]
      : [],
  );

/** A fault that cuts links or takes members down, or another time in which a member was down. */
export type CutFault = Omit<CutWindow, 'effect' | 'continues'> & {
  readonly name?: string;
  readonly isSudden?: boolean;
};

/**
 * Judges faults that were active at the same time by what was cut and down at each moment: returns one window for
 * each time in which the same faults were active, with their combined effect. While faults are being injected or
 * reverted the effect is unknown, so these times belong to no window. `faults` overlap, and are sorted by time.
 */
function cutPhases(
  run: RecordedRun,
  faults: readonly CutFault[],
  voters: readonly Change[],
): CutWindow[] {
  const changes = merged([...changesOf(faults), ...voters]);
  const phases: CutWindow[] = [];
  for (const [index, change] of changes.slice(0, -1).entries()) {
    const next = changes[index + 1] ?? change;
    const active = faults.filter(
      (fault) => fault.injectedMs <= change.doneMs && fault.endsMs >= next.fromMs,
    );
    const last = phases.at(-1);
    const underOld = combined(active, undefined, leaderAfter(run, change.fromMs, last));
    const sinceMs = Math.max(...active.map(({ injectedMs }) => injectedMs));
    const leader =
      deposedBy(run, change, underOld, sinceMs) ?? leaderAfter(run, change.doneMs, last);
    const began = faults.filter(({ injectingMs }) => injectingMs <= change.doneMs);
    const isFirst = index === 0 && began.length === 1;
    const cut = combined(active, isFirst ? active[0]?.cut : undefined, leader);
    phases.push({
      id: active.map(({ id }) => id).join('+'),
      title: active.map(({ title }) => title).join(' + '),
      cut,
      effect: effectAt(run, change.doneMs, cut),
      injectingMs: change.fromMs,
      injectedMs: change.doneMs,
      endsMs: next.fromMs,
      revertedMs: next.doneMs,
      naturalRevert: false, // part of the change
      backoffMs: backoffIn(next, faults),
      doubts: faults.flatMap(({ doubts }) => doubts),
      hidden: faults
        .filter((fault) => isHidden(run, change, fault) || isHidden(run, next, fault))
        .map(({ title }) => title),
      continues: index < changes.length - 2,
      due: stillDue(run, change.doneMs, cut, last),
      followsLoss: last?.effect.leadership.kind === 'impossible',
      nextEndsMs: changes[index + 2]?.fromMs,
    });
  }
  return phases;
}

/** A time in which faults are injected or reverted, or voters change. */
export interface Change {
  readonly fromMs: number;
  readonly doneMs: number;
}

const changesOf = (faults: readonly CutFault[]): Change[] =>
  faults.flatMap((fault) => [
    { fromMs: fault.injectingMs, doneMs: Math.min(fault.injectedMs, fault.endsMs) },
    { fromMs: fault.endsMs, doneMs: reconnectedMs(fault) },
  ]);

/** If a new voter takes longer to start, the wait is judged as a separate phase. */
const addsWithinMs = 2000;

/** When voters joined, first started or left under one of the faults. A new one counts as down until it runs. */
const voterChanges = (run: RecordedRun, faults: readonly CutFault[]): Change[] =>
  eventsOf(run, 'membership').flatMap(({ t, member, standing }) => {
    const isMeanwhile = (atMs: number): boolean =>
      faults.some(({ injectedMs, endsMs }) => injectedMs < atMs && atMs < endsMs);
    if (standing === 'learner') return [];
    const isAwaited = standing === 'voter' && !upAt(run, t).has(member);
    const [starts, runs] = ['starting', 'running'].map((state) =>
      eventsOf(run, 'member.state').find(
        (change) => change.t >= t && change.member === member && change.state === state,
      ),
    );
    const doneMs = (isAwaited ? runs?.t : undefined) ?? t;
    const fromMs = Math.min(starts?.t ?? t, doneMs);
    if (isMeanwhile(t) && fromMs - t < addsWithinMs) return { fromMs: t, doneMs };
    return [
      { fromMs: t, doneMs: t },
      { fromMs, doneMs },
    ].filter((change) => isMeanwhile(change.fromMs));
  });

function merged(changes: readonly Change[]): Change[] {
  const all: Change[] = [];
  for (const change of changes.toSorted((one, other) => one.fromMs - other.fromMs)) {
    const last = all.at(-1);
    if (last === undefined || change.fromMs > last.doneMs) all.push(change);
    else all[all.length - 1] = { ...last, doneMs: Math.max(last.doneMs, change.doneMs) };
  }
  return all;
}

/** When a fault has no effect any more. TCP's backoff doubles with every retry, so it can be as long as the cut. */
const reconnectedMs = (fault: CutFault): number =>
  goneMs(fault) + (fault.naturalRevert ? goneMs(fault) - fault.injectedMs : 0);

/** A shorter fault causes no election. */
const harmlessMs = 1000;

/** No phase judges a fault that came and went while another one was still taking or losing its effect. */
const isHidden = (run: RecordedRun, change: Change, { cut, injectedMs, endsMs }: CutFault) =>
  endsMs - injectedMs > harmlessMs &&
  change.fromMs <= injectedMs &&
  endsMs <= change.doneMs &&
  (['moves', 'impossible'].includes(effectAt(run, injectedMs, cut).leadership.kind) ||
    electionsOf(run).some(
      (won) => injectedMs <= won.t && won.t <= endsMs && !wasAskedFor(run, won),
    ));

function backoffIn({ doneMs }: Change, faults: readonly CutFault[]): number {
  const last = faults.find((fault) => fault.naturalRevert && reconnectedMs(fault) === doneMs);
  if (last === undefined) return 0;
  return doneMs - Math.max(...faults.map(goneMs).filter((t) => t <= doneMs));
}

/** The first fault knows the leader best, if no other began before it took effect: it asked when it was injected. */
function combined(active: readonly CutFault[], first: Led | undefined, then: Led): Cut {
  const { leader, term } = first ?? then;
  return {
    links: active.flatMap(({ cut }) => cut.links),
    down: active.flatMap(({ cut }) => cut.down ?? []),
    scope: active.every(({ cut }) => cut.scope === 'client') ? 'client' : 'peer',
    leader,
    term,
  };
}

import { votersAt } from '../../facts/cluster.ts';
import { type Clock, deadline } from '../../facts/deadline.ts';
import { electionsOf, reportedElections } from '../../facts/elections.ts';
import { faultsOf, mayAct } from '../../facts/faults.ts';
import { idleMs, wasIdle } from '../../facts/idle.ts';
import { isServed } from '../../facts/is-served.ts';
import { quorum } from '../../facts/quorum.ts';
import { lengthOf, type Span } from '../../facts/span.ts';
import type { WriteGap } from '../../facts/write-gaps.ts';
import { formatDuration } from '../../lib/duration.ts';
import { acknowledgedWrite, isWrite } from '../../record/history/operation.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Findings } from '../assertion.ts';
import { type Overdue, waitOf } from './late.ts';

/** Clients choose their requests at random, and some wait for a member that is down: fewer may be missing by chance. */
const fewestMissed = 10;

/**
 * Makes findings inconclusive if the load cannot show them. An outage may hide between two rare writes. A pause is no
 * outage if the load would have sent only a few writes in it, or if all its clients may have waited for a minority.
 */
export function unlessLoadIsWeak(
  run: RecordedRun,
  gaps: readonly WriteGap[],
  limitMs: number,
  findings: Findings,
  clock: Clock = () => 'yes',
): Findings {
  const hiddenMs = gaps
    .flatMap(({ unwatched }) => unwatched)
    .reduce((most, span) => Math.max(most, deadline(run, span, limitMs, clock).mostMs), 0);
  const { violations = [] } = findings;
  // The final write is sent to every member.
  const askedAll = gaps.some(({ outage }) => outage !== undefined);
  const pauses = violations.map((each) => (typeof each === 'object' ? waitOf(each) : undefined));
  const doubts = pauses.map((pause) => pause && whyUnproven(run, pause, askedAll));
  const hidden =
    hiddenMs > limitMs &&
    tooRare(
      `: up to ${formatDuration(hiddenMs)} between two writes (limit ${formatDuration(limitMs)})`,
    );
  const idle = gaps
    .flatMap(({ longest }) => longest ?? [])
    .find((pause) => !wasIdle(run, pause.startMs) && idleMs(run, pause) > promptMs);
  const doubt = hidden || doubts.find(Boolean) || (idle && idleIn(run, idle));
  const unasked = pauses.map((pause) => pause && whyUnasked(run, pause));
  const proven = violations.filter((_, index) => !doubts[index] && !unasked[index]);
  if (doubt) return { gaps: [doubt], violations: proven };
  if (!unasked.some(Boolean)) return findings;
  // Clients did wait that long, so the figures stay.
  return {
    ...findings,
    violations: proven,
    gaps: [...unasked.flatMap((why) => why ?? []), ...(findings.gaps ?? [])],
  };
}

const idleIn = (run: RecordedRun, pause: Span): string =>
  `The load was idle for ${formatDuration(idleMs(run, pause))} of a pause of ${formatDuration(lengthOf(pause))}, so no client saw when writes were possible again`;

function whyUnproven(run: RecordedRun, wait: Overdue, askedAll: boolean): string | undefined {
  const pause = `a pause of ${formatDuration(lengthOf(wait))}`;
  if (!askedAll && idleMs(run, wait) >= wait.overMs) return idleIn(run, wait);
  const { writesPerSecond } = eventsOf(run, 'load.started')[0] ?? {};
  if (writesPerSecond === undefined) return undefined;
  if ((writesPerSecond * lengthOf(wait)) / 1000 < fewestMissed)
    return tooRare(` whether ${pause} was an outage`);
  const more = askedAll ? undefined : moreClients(run, wait.startMs, 0, wait.endMs);
  return more && `The load reaches too few members to tell whether ${pause} was an outage. ${more}`;
}

/** A cluster that serves answers within this time. */
const promptMs = 300;

/**
 * A follower passes writes on to a leader that is gone or cut off, and their clients wait until their deadline. If all do,
 * none asks when there is a leader again.
 */
function whyUnasked(run: RecordedRun, wait: Overdue): string | undefined {
  const { startMs, endMs, overMs } = wait;
  const dueMs = endMs - Math.max(promptMs, overMs);
  const isInPause = ({ t }: { readonly t: number }) => startMs < t && t <= endMs;
  // With `--log-level=warn`, only reports show the new leader.
  const elected =
    electionsOf(run).findLast(isInPause) ?? reportedElections(run).findLast(isInPause);
  const back = elected
    ? { t: elected.t, text: `${elected.member} led` }
    : lastRevert(run, startMs, dueMs);
  if (back === undefined || back.t >= dueMs) return undefined;
  const { wasAsked, waitedMs } = writesSince(run, { startMs: back.t, endMs });
  if (wasAsked) return undefined;
  const isHeld =
    waitedMs < back.t &&
    run.history.epochStarts?.some(({ startedMs: t }) => waitedMs <= t && t <= endMs);
  const why = isHeld
    ? 'drill still held its clients back, because the cluster was replaced'
    : 'clients still waited for earlier writes. Lower `load.deadlineMs`, or raise `load.clients`';
  return `Writes paused for ${formatDuration(lengthOf(wait))}, but ${back.text} after ${formatDuration(back.t - startMs)}, while ${why}`;
}

/** Whether a member that served at the end of a span had been asked before, and when the last write from before it ended. */
function writesSince(run: RecordedRun, { startMs, endMs }: Span) {
  const [asked, serving] = [new Set<string>(), new Set<string>()];
  let waitedMs = 0;
  for (const operation of run.history.operations()) {
    const { member, request, invokedMs, returnedMs, outcome } = operation;
    if (!isWrite(request)) continue;
    if (invokedMs <= startMs) waitedMs = Math.max(waitedMs, returnedMs);
    if (returnedMs < startMs || invokedMs > endMs + promptMs) continue;
    const isAcknowledged = acknowledgedWrite(operation);
    if (isAcknowledged) serving.add(member);
    const isInVain = !isServed(outcome) && invokedMs > startMs;
    if (invokedMs < endMs - promptMs && (isAcknowledged || isInVain)) asked.add(member);
  }
  return { wasAsked: serving.size === 0 || [...serving].some((each) => asked.has(each)), waitedMs };
}

/** A cut stops writes within this time, if it does. */
const stopsWithinMs = 1000;

/** The last revert, before `untilMs`, of the cuts with which a pause began. */
function lastRevert(run: RecordedRun, fromMs: number, untilMs: number) {
  return faultsOf(run)
    .filter(({ cut, flaps }) => (cut ?? flaps)?.links.length)
    .flatMap(({ title, flaps, spells, injectedMs, revertedMs }) =>
      (flaps ? spells : [{ startMs: injectedMs, endMs: revertedMs }])
        .filter(({ startMs }) => fromMs < startMs + stopsWithinMs)
        .map(({ endMs }) => ({ t: endMs, text: `"${title}" was reverted` })),
    )
    .filter(({ t }) => fromMs < t && t < untilMs)
    .toSorted((one, other) => other.t - one.t)[0];
}

/** The advice if all clients of the load may wait for a minority, or for members that they are cut off from. `asked`: to how many members they are known to have sent. */
export function moreClients(
  run: RecordedRun,
  atMs: number,
  asked = 0,
  untilMs = atMs,
): string | undefined {
  const { clients = Infinity } = eventsOf(run, 'load.started')[0] ?? {};
  const { length } = votersAt(run, atMs);
  const unreached = faultsOf(run).flatMap((fault) => {
    const cut = fault.cut ?? fault.flaps;
    return cut?.scope === 'client' && mayAct(fault, atMs, untilMs) ? fault.targets : [];
  });
  const useless = Math.min(length - 1, length - quorum(length) + new Set(unreached).size);
  return Math.max(clients, asked) > useless
    ? undefined
    : `Set \`load.clients\` to ${useless + 1} or more`;
}

const tooRare = (what: string): string =>
  `The load writes too rarely to tell${what}. Add writes to \`load\``;

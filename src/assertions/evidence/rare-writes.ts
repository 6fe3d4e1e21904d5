import { electionsOf, reportedElections } from '../../facts/elections.ts';
import { faultsOf, mayAct } from '../../facts/faults.ts';
import { idleMs, wasIdle } from '../../facts/idle.ts';
import { isServed } from '../../facts/is-served.ts';
import { quorum } from '../../facts/quorum.ts';
import { lengthOf, type TimeSpan, type WriteGap } from '../../facts/write-gaps.ts';
import { formatDuration } from '../../lib/duration.ts';
import { acknowledgedWrite, isWrite } from '../../record/history/operation.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Violation } from '../../record/verdict.ts';
import type { Findings } from '../assertion.ts';
import { votersAt } from '../../facts/cluster.ts';

/** Clients choose their requests at random, and some wait for a member that is down: fewer may be missing by chance. */
const fewestMissed = 10;

/**
 * Makes findings inconclusive if the load cannot show them. An outage may hide between two rare writes. A pause is no
 * outage if the load would have sent only a few writes in it, or if all its clients may have waited for a minority.
 */
export function unlessRare(
  run: RecordedRun,
  gaps: readonly WriteGap[],
  limitMs: number,
  findings: Findings,
): Findings {
  const hiddenMs = Math.max(0, ...gaps.map((gap) => gap.hiddenMs));
  const { violations = [] } = findings;
  // The final write is sent to every member.
  const askedAll = gaps.some(({ outage }) => outage !== undefined);
  const pauses = violations.map((each) =>
    typeof each === 'object' ? each.unlessStalled : undefined,
  );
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

const idleIn = (run: RecordedRun, pause: TimeSpan): string =>
  `The load was idle for ${formatDuration(idleMs(run, pause))} of a pause of ${formatDuration(lengthOf(pause))}, so no client saw when writes were possible again`;

function whyUnproven(
  run: RecordedRun,
  { fromMs, toMs, forMs }: NonNullable<Violation['unlessStalled']>,
  askedAll: boolean,
): string | undefined {
  const pause = `a pause of ${formatDuration(toMs - fromMs)}`;
  const span = { startMs: fromMs, endMs: toMs };
  if (!askedAll && idleMs(run, span) >= forMs) return idleIn(run, span);
  const { writesPerSecond } = eventsOf(run, 'load.started')[0] ?? {};
  if (writesPerSecond === undefined) return undefined;
  if ((writesPerSecond * (toMs - fromMs)) / 1000 < fewestMissed)
    return tooRare(` whether ${pause} was an outage`);
  const more = askedAll ? undefined : moreClients(run, fromMs, 0, toMs);
  return more && `The load reaches too few members to tell whether ${pause} was an outage. ${more}`;
}

/** A cluster that serves answers within this time. */
const promptMs = 300;

/**
 * A follower passes writes on to a leader that is gone or cut off, and their clients wait until their deadline. If all do,
 * none asks when there is a leader again. `forMs`: by how much the pause exceeds its limit.
 */
function whyUnasked(
  run: RecordedRun,
  { fromMs, toMs, forMs }: NonNullable<Violation['unlessStalled']>,
): string | undefined {
  const isInPause = ({ t }: { readonly t: number }) => fromMs < t && t <= toMs;
  // With `--log-level=warn`, only reports show the new leader.
  const elected =
    electionsOf(run).findLast(isInPause) ?? reportedElections(run).findLast(isInPause);
  const askedMs = toMs - promptMs;
  const dueMs = Math.min(askedMs, toMs - forMs);
  const back = elected
    ? { t: elected.t, text: `${elected.member} led` }
    : lastRevert(run, fromMs, dueMs);
  if (back === undefined || back.t >= dueMs) return undefined;
  const [asked, serving] = [new Set<string>(), new Set<string>()];
  /** The end of the last write that was sent before the cluster was back. */
  let waitedMs = 0;
  for (const operation of run.history.operations()) {
    const { member, request, invokedMs, returnedMs, outcome } = operation;
    if (isWrite(request) && invokedMs <= back.t) waitedMs = Math.max(waitedMs, returnedMs);
    if (returnedMs < back.t || invokedMs > toMs + promptMs || !isWrite(request)) continue;
    const isAcknowledged = acknowledgedWrite(operation);
    if (isAcknowledged) serving.add(member);
    const isInVain = !isServed(outcome) && invokedMs > back.t;
    if (invokedMs < askedMs && (isAcknowledged || isInVain)) asked.add(member);
  }
  if (serving.size === 0 || [...serving].some((member) => asked.has(member))) return undefined;
  const isHeld =
    waitedMs < back.t &&
    run.history.epochStarts?.some(({ startedMs: t }) => waitedMs <= t && t <= toMs);
  const why = isHeld
    ? 'drill still held its clients back, because the cluster was replaced'
    : 'clients still waited for earlier writes. Lower `load.deadlineMs`, or raise `load.clients`';
  return `Writes paused for ${formatDuration(toMs - fromMs)}, but ${back.text} after ${formatDuration(back.t - fromMs)}, while ${why}`;
}

/** A cut stops writes within this time, if it does. */
const stopsWithinMs = 1000;

/** The last revert, before `untilMs`, of the cuts with which a pause began. */
function lastRevert(run: RecordedRun, fromMs: number, untilMs: number) {
  return faultsOf(run)
    .filter(({ cut, flaps }) => (cut ?? flaps)?.links.length)
    .flatMap(({ title, flaps, spells, injectedMs, revertedMs }) =>
      (flaps ? spells : [{ injectingMs: injectedMs, endsMs: revertedMs }])
        .filter(({ injectingMs }) => fromMs < injectingMs + stopsWithinMs)
        .map(({ endsMs }) => ({ t: endsMs, text: `"${title}" was reverted` })),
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

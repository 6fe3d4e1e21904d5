import { z } from 'zod';
import { neverStarted, votersAt } from '../facts/cluster.ts';
import { nextStrikeMs } from '../facts/depositions.ts';
import { downtimesOf } from '../facts/downtimes.ts';
import { faultsOf } from '../facts/faults.ts';
import { type ForeignStop, foreignStops } from '../facts/foreign-stops.ts';
import { isCompaction, isServed, whyRejected } from '../facts/is-served.ts';
import { joined, lengthOf, overlaps, type Span } from '../facts/span.ts';
import { isNearStall } from '../facts/stalled.ts';
import { type Step, stepsWithId } from '../facts/steps.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount, count } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import { isLinearizableRead, isWrite, type Operation } from '../record/history/operation.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { atTime, defineCheck, durationOption, type Findings } from './assertion.ts';
import { butStopped } from './time/excuses.ts';
import { tooLate } from './time/late.ts';
import { answersIn, defragmentedMs, silencesIn } from './time/silences.ts';

const options = z.strictObject({ within: durationOption, during: z.string() });

/**
 * For times without a fault, in steps with the id `during`: no member leaves its clients without an answer for longer
 * than `within`, and 99 in 100 requests are served. The others leave room for clients that reconnect.
 * Answering only what needs no quorum is not enough.
 */
export const membersServe = defineCheck(
  'members-serve',
  'Every member serves its clients',
  judge,
  options,
);

function judge(run: RecordedRun, { within: boundMs, during }: z.output<typeof options>): Findings {
  const steps = stepsWithId(run, during);
  // So that no request counts twice.
  const joinedSteps = joined(steps);
  const asked = joinedSteps.map((step) => askedDuring(run, step, boundMs));
  const tooLong = (counts?: (operation: Operation) => boolean) =>
    joinedSteps
      .flatMap((step) => silencesIn(run, step, counts))
      .filter((silence) => lengthOf(silence) > boundMs)
      .map((silence) => ({ ...silence, limitMs: boundMs + defragmentedMs(run, silence) }))
      .filter((silence) => lengthOf(silence) > silence.limitMs);
  const mute = tooLong();
  const silences = mute.length > 0 ? mute : tooLong(needsQuorum);
  const what = mute.length > 0 ? 'no request' : 'no write or linearizable read';
  const sum = (of: 'requests' | 'unserved' | 'excused'): number =>
    asked.reduce((total, each) => total + each[of], 0);
  const [requests, unserved, excused] = [sum('requests'), sum('unserved'), sum('excused')];
  const stopped = asked.flatMap((each) => [...each.stopped]);
  const rejected = asked.flatMap((each) => each.rejected);
  const sentence = `${count(requests - unserved - rejected.length)} of ${amount(requests, 'request')} served`;
  // One failure of a small load says little.
  const isTooMany = (failures: number): boolean => failures > Math.ceil(requests / 100);
  const absent = neverStarted(run);
  const unasked = [...new Set(steps.flatMap(({ startMs }) => votersAt(run, startMs)))].filter(
    (voter) => !absent.includes(voter) && !asked.some(({ members }) => members.has(voter)),
  );
  return {
    violations: [
      ...silences.map(({ member, limitMs, ...silence }) => ({
        ...tooLate(
          `${member} served ${what} for ${formatDuration(lengthOf(silence))} (limit ${formatDuration(boundMs)}) ${atTime(silence.startMs)}`,
          silence,
          limitMs,
        ),
        moments: [{ t: silence.startMs, member, text: 'stops serving clients' }],
      })),
      isTooMany(unserved - excused) && `Only ${sentence} (required: 99%)`,
    ],
    gaps: [
      (requests === 0 || asked.some((each) => each.requests === 0)) &&
        `No request was sent in a step with the id "${during}"`,
      requests > 0 && unasked.length > 0 && `No request was sent to ${listed(unasked)}`,
      ...(silences.length > 0
        ? []
        : steps.flatMap((step) => [
            ...unseenIn(run, step, boundMs),
            ...unprovenIn(run, step, boundMs),
          ])),
      isTooMany(unserved) &&
        !isTooMany(unserved - excused) &&
        `Only ${sentence}${stopped.length > 0 ? butStopped(stopped) : ', but the machine was stalled meanwhile'}`,
      !isTooMany(unserved) &&
        isTooMany(unserved + rejected.length) &&
        `Only ${sentence}, because the cluster does not allow this load: ${rejected[0]}`,
    ],
    counts: { requests, unserved },
    held: sentence,
  };
}

/** A member answers serializable reads even if it is cut off, and forwards calls about leases even if its disk hangs. */
const needsQuorum = ({ request }: Operation): boolean =>
  isWrite(request) || isLinearizableRead(request);

function askedDuring(run: RecordedRun, { startMs, endMs }: Span, boundMs: number) {
  const untilMs = nextStrikeMs(run, endMs);
  const found = { requests: 0, unserved: 0, excused: 0, members: new Set<string>() };
  const stops = foreignStops(run);
  const stopped = new Set<ForeignStop>();
  const rejected: string[] = [];
  for (const operation of run.history.operations()) {
    const { member, invokedMs, returnedMs, outcome } = operation;
    if (invokedMs < startMs || invokedMs >= endMs || isCompaction(operation)) continue;
    // Still in flight when the next fault or stop began, so this step did not cause the failure.
    if (!isServed(outcome) && returnedMs > untilMs && untilMs - invokedMs <= boundMs) continue;
    found.requests += 1;
    found.members.add(member);
    const why = whyRejected(operation);
    if (why !== undefined) rejected.push(why);
    if (why !== undefined || isServed(outcome)) continue;
    found.unserved += 1;
    const stop = stops.find((each) => overlaps(each, { startMs: invokedMs, endMs: returnedMs }));
    if (stop) stopped.add(stop);
    if (stop || isNearStall(run, invokedMs, returnedMs)) found.excused += 1;
  }
  return { ...found, rejected, stopped };
}

/** Members that were down or under a fault and that no client saw serve again within the limit. */
function unseenIn(run: RecordedRun, step: Step, boundMs: number): string[] {
  const struck = [
    ...downtimesOf(run)
      .filter(({ state }) => state !== 'exited' && state !== 'added')
      .map(({ member, recordedMs, runningMs }) => ({
        member,
        startMs: recordedMs,
        endMs: runningMs,
      })),
    ...faultsOf(run).flatMap(({ targets, startMs, endMs, isLasting }) =>
      isLasting ? targets.map((member) => ({ member, startMs, endMs })) : [],
    ),
  ];
  const served =
    struck.length === 0 ? [] : answersIn(run, step, needsQuorum).filter((each) => each.served);
  return struck.flatMap(({ member, startMs: fromMs, endMs: toMs }) => {
    const back = served.find((each) => each.member === member && each.returnedMs >= toMs);
    const endMs = toMs < step.startMs ? toMs : Math.min(back?.returnedMs ?? Infinity, step.endMs);
    let [lastMs, longestMs] = [Math.max(fromMs, step.startMs), 0];
    for (const { member: by, returnedMs } of served)
      if (by === member && returnedMs > lastMs && returnedMs < endMs)
        [lastMs, longestMs] = [returnedMs, Math.max(longestMs, returnedMs - lastMs)];
    longestMs = Math.max(longestMs, endMs - lastMs);
    return longestMs > boundMs && votersAt(run, Math.max(fromMs, step.startMs)).includes(member)
      ? `${member} was not seen to serve for ${formatDuration(longestMs)} (limit ${formatDuration(boundMs)}) after a stop or fault: too few requests were sent`
      : [];
  });
}

/**
 * Voters that served none of their clients in the step, or whose clients still waited for requests from before it. An
 * earlier fault may have lost those, so they are no evidence against the member.
 */
function unprovenIn(run: RecordedRun, { name, startMs, endMs }: Step, boundMs: number): string[] {
  const asked = new Map<string, { servedMs: number; heldUntilMs: number; ofStep: boolean[] }>();
  for (const operation of run.history.operations()) {
    if (isCompaction(operation)) continue;
    const { member, invokedMs, returnedMs, outcome } = operation;
    if (returnedMs < startMs || invokedMs >= endMs || whyRejected(operation) !== undefined)
      continue;
    const own = asked.get(member) ?? { servedMs: Infinity, heldUntilMs: startMs, ofStep: [] };
    asked.set(member, own);
    const served = isServed(outcome) && needsQuorum(operation);
    if (served) own.servedMs = Math.min(own.servedMs, returnedMs);
    if (invokedMs < startMs) own.heldUntilMs = Math.max(own.heldUntilMs, returnedMs);
    else own.ofStep.push(served);
  }
  const voters = votersAt(run, startMs);
  return [...asked].flatMap(([member, { servedMs, heldUntilMs, ofStep }]) => {
    if (!voters.includes(member)) return [];
    if (ofStep.length > 0 ? !ofStep.includes(true) : servedMs === Infinity)
      return `${member} served no write or linearizable read in "${name}"`;
    const forMs = Math.min(servedMs, heldUntilMs, endMs) - startMs;
    return forMs > boundMs
      ? `${member} served no request in the first ${formatDuration(forMs)} of "${name}" (limit ${formatDuration(boundMs)}), but its clients still waited for earlier ones`
      : [];
  });
}

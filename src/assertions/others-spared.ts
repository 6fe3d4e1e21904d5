import { max, min, sum } from 'simple-statistics';
import { z } from 'zod';
import { neverStarted, votersAt } from '../facts/cluster.ts';
import { nextStrikeMs } from '../facts/depositions.ts';
import { faultsOf, spanOf } from '../facts/faults.ts';
import { stopsByDrill } from '../facts/hindrances.ts';
import { isCompaction, isServed, whyRejected } from '../facts/is-served.ts';
import { lengthOf, overlapMs, type Span } from '../facts/span.ts';
import { isNearStall } from '../facts/stalled.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import type { Operation } from '../record/history/operation.ts';
import { type Observed, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Measurement } from '../record/verdict.ts';
import { atTime, defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { defragmentations } from './evidence/defragmentations.ts';
import { readingAll } from './evidence/unreadable.ts';
import { defragmentedMs, retriesWithinMs, type Silence, silencesIn } from './time/silences.ts';
import { settlesWithinMs } from './time/timeouts.ts';

/** Fewer requests have no meaningful p99. */
const fewest = 100;
const fewestOfEach = 5;

/** Clients that wait send no more, so a member that hangs hardly shows in the percentile. */
const mostSilent = 0.1;

const options = z.strictObject({ by: durationOption });

/**
 * For work on one member that involves the other members, such as sending it a snapshot: their response
 * time at p99 grows by at most `by`. The drill names the times to compare (`spared` observations: `fromMs`,
 * `toMs`, `beforeFromMs`, `beforeToMs`). Requests that failed count too, and members that cannot serve 1 in 100
 * requests fail the check, however quickly they say so. So does one that is silent for a tenth of the time more than before. Inconclusive if a fault or stop of the other members may explain the result.
 */
export const othersSpared = defineCheck(
  'others-spared',
  'Trouble on one member does not slow down the other members',
  readingAll('spared', judge),
  options,
);

function judge(run: RecordedRun, { by: boundMs }: z.output<typeof options>): Findings {
  const compared = observed(run, 'spared').filter(({ member }) => member !== '');
  const looked = compared.map((comparison) => ({
    ...comparison,
    before: answers(run, comparison.member, comparison.beforeFromMs, comparison.beforeToMs),
    during: answers(run, comparison.member, comparison.fromMs, comparison.toMs),
    unsent: asked(run, comparison.member, comparison.fromMs, comparison.toMs).filter(
      ({ outcome }) => outcome.status === 'never-sent',
    ).length,
  }));
  const told = looked.map((each) => {
    const [beforeMs, duringMs] = [percentile99(each.before), percentile99(each.during)];
    const grewMs = duringMs - beforeMs;
    const requests = Math.min(each.before.length, each.during.length);
    const refused = each.during.filter((answer) => !answer.isServed).length;
    const isSlow = grewMs > boundMs;
    const limitMs = beforeMs + boundMs;
    const isMany = refused > each.during.length / 100;
    const silent = isSlow || isMany ? undefined : silentOne(run, each, limitMs);
    const isRefused = !isSlow && (isMany || silent !== undefined);
    const refusal = silent
      ? `${silent.member} served no request for ${formatDuration(silent.longestMs)}`
      : `Other members could not serve ${refused} of ${amount(each.during.length, 'request')}`;
    const sentence = isRefused
      ? refusal
      : `Other members answered in ${formatDuration(duringMs)} at p99, ${formatDuration(beforeMs)} before (limit: ${formatDuration(boundMs)} more)`;
    const forMs = isSlow ? grewMs - boundMs : boundMs;
    const unexplained = isSlow ? slowAnyway(run, each.during, limitMs) : [];
    // One that has settled, and covers both times, slows them down alike.
    const hindrances = hindrancesBeside(run, each.member, boundMs).filter(
      ({ steadyMs, endMs }) => isRefused || each.beforeFromMs < steadyMs || endMs < each.toMs,
    );
    const between = (fromMs: number, toMs: number) =>
      hindrances.find(({ startMs, endMs }) => startMs < toMs && fromMs < endMs);
    const meanwhile = between(each.fromMs, each.toMs);
    // It raises the limit.
    const earlier = between(each.beforeFromMs, each.beforeToMs);
    // An earlier fault may have lost those requests.
    const since = silent && silent.excess.fromMs < each.fromMs && 'its clients waited since before';
    const doubt =
      isSlow || isRefused
        ? (meanwhile && `"${meanwhile.title}" may explain that`) || since
        : duringMs > boundMs && earlier && `"${earlier.title}" may have slowed them down before`;
    return {
      ...each,
      doubt,
      mayBeStalled: unexplained.length <= each.during.length / 100,
      beforeMs,
      duringMs,
      requests,
      isBroken: isSlow || isRefused,
      excess: silent?.excess ?? { fromMs: each.fromMs, toMs: each.toMs, forMs },
      sentence,
    };
  });
  return {
    violations: told
      .filter(({ isBroken, doubt, requests }) => isBroken && !doubt && requests >= fewest)
      .map(({ sentence, fromMs, member, excess, mayBeStalled }) => ({
        message: sentence,
        ...(mayBeStalled && { unlessStalled: excess }),
        moments: [{ t: fromMs, member, text: 'other members slow down' }],
      })),
    gaps: [
      compared.length === 0 && 'The run recorded no times to compare',
      ...told.map(({ sentence, doubt }) => doubt && `${sentence}, but ${doubt}`),
      ...told.flatMap(({ before, during, requests, member, fromMs }) =>
        requests >= fewest
          ? []
          : [
              `Only ${amount(requests, 'request')} to other members ${before.length < during.length ? 'before' : 'during'} the trouble on ${member} ${atTime(fromMs)} (${fewest} required)`,
            ],
      ),
      ...told.flatMap(({ during, unsent, requests, member, fromMs }) =>
        requests < fewest || unsent <= (during.length + unsent) / 100
          ? []
          : [
              `${amount(unsent, 'request')} to other members could not be sent during the trouble on ${member} ${atTime(fromMs)}`,
            ],
      ),
      ...told.map(({ member, fromMs, toMs }) => {
        const all = asked(run, member, fromMs, toMs);
        const rejected = all.flatMap((each) => whyRejected(each) ?? []);
        return (
          rejected.length > all.length / 100 &&
          `The cluster does not allow this load: ${rejected[0]}`
        );
      }),
      ...told.map((each) => {
        const unasked = each.requests < fewest || each.isBroken ? [] : unaskedOf(run, each);
        return (
          unasked.length > 0 &&
          `Too few requests were sent to ${listed(unasked)} during the trouble on ${each.member} ${atTime(each.fromMs)}: every member needs one of \`load.clients\``
        );
      }),
    ],
    counts: { compared: compared.length },
    measurements: told.flatMap(({ beforeMs, duringMs }) => measured(beforeMs, duringMs, boundMs)),
    held: told.map(({ sentence }) => sentence).join('. '),
  };
}

/** The faults, planned stops and long defragmentations that hit more than `member` and its links. */
function hindrancesBeside(run: RecordedRun, member: string, boundMs: number) {
  const faults = faultsOf(run)
    .filter(({ traits }) => !traits.has('skews-clock'))
    .filter(({ targets, cut, flaps, shaped }) => {
      const links = shaped ?? (cut ?? flaps)?.links ?? [];
      return links.length > 0
        ? links.some((link) => !link.includes(member))
        : targets.some((target) => target !== member);
    })
    .map((fault) => {
      const settlesMs = fault.cut ? settlesWithinMs(run) : 0;
      return {
        title: fault.title,
        ...spanOf(fault),
        settlesMs: fault.flaps ? Infinity : settlesMs,
      };
    });
  const stops = stopsByDrill(run)
    .filter(({ down }) => !down.includes(member))
    .map((stop) => ({ ...stop, settlesMs: settlesWithinMs(run) }));
  const defragmented = defragmentations(run)
    .filter((each) => each.member !== member && lengthOf(each) > boundMs)
    .map((each) => ({ ...each, title: `Defragment ${each.member}`, settlesMs: Infinity }));
  return [...faults, ...stops, ...defragmented].map(({ title, startMs, endMs, settlesMs }) => ({
    title,
    startMs,
    steadyMs: startMs + settlesMs,
    endMs,
  }));
}

/** The requests that took longer than `limitMs`, although no stall of the machine was near. */
const slowAnyway = (run: RecordedRun, all: readonly Answer[], limitMs: number): Answer[] =>
  all.filter(
    ({ sentMs, tookMs }) => tookMs > limitMs && !isNearStall(run, sentMs, sentMs + tookMs),
  );

/** A client that waits to connect waits for the member, too: after a deadline, it opens a new connection. */
const mayHaveReached = ({ outcome, invokedMs, returnedMs }: Operation): boolean =>
  outcome.status !== 'never-sent' || returnedMs - invokedMs > retriesWithinMs;

/** Another member at which a request would have waited for longer than `limitMs`, for more of the time than before. */
function silentOne(run: RecordedRun, times: Observed<'spared'>, limitMs: number) {
  const startMs = Math.min(times.fromMs, times.beforeFromMs);
  const lastMs = Math.max(times.toMs, times.beforeToMs);
  const endMs = Math.min(lastMs + limitMs, nextStrikeMs(run, lastMs));
  const isNear = (each: Operation): boolean =>
    each.member !== times.member &&
    mayHaveReached(each) &&
    each.returnedMs >= startMs &&
    each.invokedMs < endMs;
  const long = silencesIn(run, { startMs: 0, endMs }, isNear).filter(
    (each) => lengthOf(each) > limitMs,
  );
  return (
    tooSilent(run, long, times, limitMs, times.fromMs) ?? tooSilent(run, long, times, limitMs, 0)
  );
}

/** Silences from before `sinceMs` only show what is usual. */
function tooSilent(
  run: RecordedRun,
  long: readonly Silence[],
  times: Observed<'spared'>,
  limitMs: number,
  sinceMs: number,
) {
  const during = { startMs: times.fromMs, endMs: times.toMs };
  const before = { startMs: times.beforeFromMs, endMs: times.beforeToMs };
  for (const [member, own] of Map.groupBy(long, (each) => each.member)) {
    const less = (each: Silence, ms = 0): Span => ({
      ...each,
      endMs: each.endMs - ms - defragmentedMs(run, each),
    });
    const usualMs = sum(own.map((each) => overlapMs(less(each), before)));
    const lateOf = (each: Silence): number => overlapMs(less(each, limitMs), during);
    const late = own.filter((each) => each.startMs >= sinceMs && lateOf(each) > 0);
    const allowed = usualMs / Math.max(1, lengthOf(before)) + mostSilent;
    const forMs = sum(late.map(lateOf)) - allowed * lengthOf(during);
    if (forMs <= 0) continue;
    const fromMs = min(late.map(({ startMs }) => startMs));
    const toMs = max(late.map(({ endMs }) => endMs));
    return { member, longestMs: max(late.map(lengthOf)), excess: { fromMs, toMs, forMs } };
  }
  return undefined;
}

/** The other voters whose hang no client would have seen. */
function unaskedOf(run: RecordedRun, { member, fromMs, toMs }: Observed<'spared'>): string[] {
  const byMember = Map.groupBy(
    asked(run, member, fromMs, toMs).filter(mayHaveReached),
    (each) => each.member,
  );
  const isWatched = (own: readonly Operation[] = []): boolean =>
    own.length >= fewestOfEach ||
    sum(own.map(({ invokedMs, returnedMs }) => returnedMs - invokedMs)) >= (toMs - fromMs) / 2;
  const left = [member, ...neverStarted(run)];
  return votersAt(run, fromMs).filter(
    (voter) => !left.includes(voter) && !isWatched(byMember.get(voter)),
  );
}

interface Answer {
  readonly sentMs: number;
  readonly tookMs: number;
  readonly isServed: boolean;
}

function asked(run: RecordedRun, except: string, fromMs: number, toMs: number): Operation[] {
  const found: Operation[] = [];
  for (const operation of run.history.operations()) {
    const { member, invokedMs } = operation;
    if (member === except || isCompaction(operation)) continue;
    if (invokedMs >= fromMs && invokedMs < toMs) found.push(operation);
  }
  return found;
}

/** The quickest first. */
const answers = (...of: Parameters<typeof asked>): Answer[] =>
  asked(...of)
    .filter(({ outcome }) => outcome.status !== 'never-sent')
    .map(({ invokedMs, returnedMs, outcome }) => ({
      sentMs: invokedMs,
      tookMs: returnedMs - invokedMs,
      isServed: isServed(outcome),
    }))
    .toSorted((one, other) => one.tookMs - other.tookMs);

function percentile99(ascending: readonly Answer[]): number {
  return ascending[Math.ceil(ascending.length * 0.99) - 1]?.tookMs ?? 0;
}

function measured(beforeMs: number, duringMs: number, boundMs: number): Measurement[] {
  const p99 = 'Response time of other members, p99';
  return [
    measurement('others.before', `${p99}, before`, beforeMs),
    measurement('others.during', `${p99}, meanwhile`, duringMs, 'ms', beforeMs + boundMs),
  ];
}

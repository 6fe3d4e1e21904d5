import { z } from 'zod';
import { votersAt } from '../facts/cluster.ts';
import { wasCutShort } from '../facts/load-end.ts';
import { lasting } from '../facts/span.ts';
import { brokenOffIn, wasAbandoned } from '../facts/steps.ts';
import { isOutOfSpace } from '../facts/writes.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount, sentenceCase } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import type { Operation } from '../record/history/operation.ts';
import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Violation } from '../record/verdict.ts';
import {
  atTime,
  defineCheck,
  describeOperation,
  durationOption,
  type Findings,
  measurement,
  worst,
} from './assertion.ts';
import { tooLate } from './time/late.ts';

const options = z.strictObject({ again: durationOption });

/**
 * Between the alarm NOSPACE (`alarm` observation, once every member shows it) and its end (`disarmed`,
 * whose `beganMs` is before the first request to clear it), every member refuses puts with `database space
 * exceeded`, and accepts reads and deletes. After that a put is acknowledged within `again`.
 */
export const noSpace = defineCheck(
  'no-space',
  'A full database refuses only puts, and accepts them again once freed',
  judge,
  options,
);

const unrecorded =
  "The database was full, but the scenario did not record the alarm. Call `observe('alarm', { alarm: 'NOSPACE' })` once every member shows it, and `observe('disarmed', { beganMs })` once it is cleared, with what `nowMs()` returned before";

const unrecordedEnd =
  "Puts were accepted after the alarm, but the scenario did not record that it was cleared. Call `observe('disarmed', { beganMs })` then, with what `nowMs()` returned before. If it was not cleared, etcd had to refuse them";

const kinds = ['put', 'read', 'delete'] as const;
type Kind = (typeof kinds)[number];

interface Outage {
  readonly raisedMs: number;
  /** From here on a member may have disarmed the alarm, before the drill knew it. */
  readonly disarmingMs: number;
  readonly disarmedMs: number;
  /** It ends with an accepted put, because the scenario may have cleared the alarm without saying so. */
  readonly lacksEnd?: true;
}

function judge(run: RecordedRun, { again: boundMs }: z.output<typeof options>): Findings {
  const outages = outagesOf(run);
  if (outages.length === 0)
    return Iterator.from(run.history.operations()).some(isOutOfSpace)
      ? { gaps: [unrecorded] }
      : { skipped: 'No member raised the alarm NOSPACE' };
  if (outages.some(({ disarmingMs, disarmedMs }) => disarmingMs > disarmedMs))
    return { gaps: ['`beganMs` of `disarmed` lies in the future: take it from `nowMs()`'] };
  if (outages.some(({ lacksEnd }) => lacksEnd)) {
    const judged = (outage: Outage) =>
      outage.lacksEnd ? whileOut(run, outage) : judgeOutage(run, outage, boundMs);
    return {
      violations: outages.flatMap((each) => judged(each).violations),
      gaps: [unrecordedEnd],
    };
  }
  const found = outages.map((outage) => judgeOutage(run, outage, boundMs));
  const total = (kind: keyof Counts): number =>
    found.reduce((sum, { counts }) => sum + counts[kind], 0);
  return {
    violations: found.flatMap(({ violations }) => violations),
    gaps: [...found.flatMap(({ gaps }) => gaps), fullAgain(run, outages.at(-1)?.disarmedMs)],
    counts: { puts: total('puts'), reads: total('reads'), deletes: total('deletes') },
    measurements: worst(found.flatMap(({ measurements }) => measurements)),
    held: found.map(({ held }) => held).join('. '),
  };
}

/** One accepted put is no recovery if the database is full again. */
function fullAgain(run: RecordedRun, disarmedMs = Infinity): string | undefined {
  const fromMs = firstPutAfter(run, disarmedMs) ?? Infinity;
  const refused = Iterator.from(run.history.operations()).find(
    (operation) => operation.invokedMs >= fromMs && isOutOfSpace(operation),
  );
  return (
    refused &&
    `The database was full again ${atTime(refused.invokedMs)}, after the alarm was cleared. If that is intended, record this alarm, too`
  );
}

function judgeOutage(run: RecordedRun, outage: Outage, boundMs: number) {
  const { asked, violations, counts } = whileOut(run, outage);
  const members = votersAt(run, outage.raisedMs);
  const untried = kinds.flatMap((kind) => {
    const silent = members.filter((member) => !asked[kind].has(member));
    return silent.length === 0
      ? []
      : [`No ${kind} was tried on ${listed(silent)} while out of space`];
  });
  const first = firstPutAfter(run, outage.disarmedMs);
  const tookMs = first === undefined ? undefined : first - outage.disarmedMs;
  const late = lateAgain(outage, tookMs, boundMs);
  const isCut = tookMs === undefined && wasCutShort(run);
  const brokenOff = outage.disarmedMs === Infinity ? brokenOffIn(run) : undefined;
  const dueMs = outage.disarmedMs + boundMs;
  const isUntried =
    late.length > 0 && dueMs < Infinity && !isCut && !wasRefusedAt(run, dueMs, first);
  const isOpen = isCut || isUntried || (brokenOff && wasAbandoned(run));
  return {
    violations: [...violations, ...(isOpen ? [] : late)],
    gaps: [
      ...untried,
      isCut && 'The run was stopped before puts were accepted again',
      isUntried &&
        `Too few puts were tried to tell whether they were accepted within ${formatDuration(boundMs)} after the alarm was cleared`,
      isOpen && brokenOff && `The alarm was not cleared, because "${brokenOff.name}" failed`,
    ],
    counts,
    measurements:
      tookMs === undefined || first === undefined
        ? []
        : [
            measurement('puts.outage', 'Time out of space', first - outage.raisedMs),
            measurement(
              'puts.again',
              'From clearing the alarm to the first put',
              tookMs,
              'ms',
              boundMs,
            ),
          ],
    held: `Puts accepted ${formatDuration(tookMs ?? 0)} after the alarm was cleared (limit ${formatDuration(boundMs)}); ${amount(counts.puts, 'put')} refused before`,
  };
}

/** Each from the moment every member showed the alarm until it was disarmed. */
function outagesOf(run: RecordedRun): Outage[] {
  const outages: Outage[] = [];
  const alarms = observed(run, 'alarm').filter(({ alarm }) => alarm === 'NOSPACE');
  for (const { t: raisedMs } of alarms) {
    if (raisedMs < (outages.at(-1)?.disarmedMs ?? 0)) continue;
    const disarmed = observed(run, 'disarmed').find(({ t }) => t >= raisedMs);
    const disarmedMs = disarmed?.t ?? Infinity;
    const acceptedMs = firstPutAfter(run, raisedMs) ?? Infinity;
    const disarmingMs = disarmed?.beganMs ?? disarmedMs;
    // An alarm may be recorded while it is being cleared. Then it is no second one.
    const isRaisedAgain =
      alarms.some(({ t }) => acceptedMs < t && t < disarmedMs) &&
      (acceptedMs < disarmingMs || wasFull(run, acceptedMs, disarmedMs));
    const lacksEnd = isRaisedAgain || (!disarmed && acceptedMs < Infinity && !brokenOffIn(run));
    outages.push(
      lacksEnd
        ? { raisedMs, disarmingMs: acceptedMs, disarmedMs: acceptedMs, lacksEnd }
        : { raisedMs, disarmingMs, disarmedMs },
    );
  }
  return outages;
}

const wasFull = (run: RecordedRun, fromMs: number, toMs: number): boolean =>
  Iterator.from(run.history.operations()).some(
    (each) => fromMs < each.invokedMs && each.invokedMs < toMs && isOutOfSpace(each),
  );

type Counts = Readonly<Record<`${Kind}s`, number>>;

function whileOut(run: RecordedRun, { raisedMs, disarmingMs, disarmedMs }: Outage) {
  const asked: Record<Kind, Set<string>> = { put: new Set(), read: new Set(), delete: new Set() };
  const counts = { puts: 0, reads: 0, deletes: 0 };
  const violations: Violation[] = [];
  let position = -1;
  for (const operation of run.history.operations()) {
    position += 1;
    const { invokedMs, returnedMs, member } = operation;
    if (invokedMs < raisedMs || invokedMs >= disarmedMs) continue;
    const kind = kindOf(operation);
    const refused = isOutOfSpace(operation);
    // While the alarm is being cleared, only puts may go either way.
    if (returnedMs >= disarmingMs && (kind === 'put' || !refused)) continue;
    // Any other error (a timeout, no connection) says nothing about space.
    if (kind === undefined || (operation.outcome.status !== 'ok' && !refused)) continue;
    asked[kind].add(member);
    counts[`${kind}s`] += 1;
    if (refused === (kind === 'put')) continue;
    const deed = refused ? 'refused' : 'acknowledged';
    violations.push({
      message: `${sentenceCase(kind)} ${deed} while out of space: ${describeOperation(operation, position)}, sent ${atTime(invokedMs)}`,
      operations: [position],
    });
  }
  return { asked, violations, counts };
}

/** Others (transactions, leases) may be either, by what is in them. */
function kindOf({ request }: Operation): Kind | undefined {
  switch (request.kind) {
    case 'put':
    case 'delete':
      return request.kind;
    case 'range':
      return 'read';
    default:
      return undefined;
  }
}

function firstPutAfter(run: RecordedRun, fromMs: number): number | undefined {
  for (const { request, outcome, invokedMs, returnedMs } of run.history.operations())
    if (request.kind === 'put' && outcome.status === 'ok' && invokedMs >= fromMs) return returnedMs;
  return undefined;
}

/** Whether a put still waited at `t`, or failed between then and the first one that was accepted. */
const wasRefusedAt = (run: RecordedRun, t: number, acceptedMs = Infinity): boolean =>
  Iterator.from(run.history.operations()).some(
    ({ request, outcome, invokedMs, returnedMs }) =>
      request.kind === 'put' &&
      returnedMs > t &&
      invokedMs <= (outcome.status === 'ok' ? t : acceptedMs),
  );

function lateAgain(
  { disarmedMs }: Outage,
  tookMs: number | undefined,
  boundMs: number,
): Violation[] {
  if (disarmedMs === Infinity) return [{ message: 'The alarm NOSPACE was never cleared' }];
  if (tookMs === undefined)
    return [
      { message: `No put was acknowledged after the alarm was cleared ${atTime(disarmedMs)}` },
    ];
  if (tookMs <= boundMs) return [];
  const message = `Puts accepted only ${formatDuration(tookMs)} after the alarm was cleared (limit ${formatDuration(boundMs)})`;
  return [tooLate(message, lasting(disarmedMs, tookMs), boundMs)];
}

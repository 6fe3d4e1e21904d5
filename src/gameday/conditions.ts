import { durationMs } from '../lib/duration.ts';
import { messageOf } from '../lib/errors.ts';
import { duration } from '../lib/format.ts';
import {
  type Behind,
  causeOf,
  isLeftOver,
  lostRecord,
  readsAlert,
  rulesFor,
  rulesReadBy,
  selectorWithoutRule,
} from './alert-rules.ts';
import type { WritePause } from './heartbeat.ts';
import { comparison, type Condition } from './plan.ts';
import { type AlertRule, type Answer, numberOf, query } from '../alerts/prometheus.ts';

/** What a condition says. Without data it is neither kept nor broken. */
export interface Reading {
  readonly state: 'holds' | 'broken' | 'no data';
  /** The value, or why there is none. */
  readonly value: string;
  /** When it was broken, if that is over already. */
  readonly over?: { readonly fromMs: number; readonly toMs: number };
  /** The longest pause of writes, if it was too long. */
  readonly pausedMs?: number;
  /** It counts as missing data: it is broken, but a gap in the scrapes may be the cause. */
  readonly isDoubtful?: true;
  /** An alert does not fire because a rule fails, which says nothing about the cluster. */
  readonly isSilent?: true;
  /** An alert does not fire yet, but may if nothing changes: it is pending, or its rule has yet to run. */
  readonly isPending?: true;
  /** It depends on another alert that is pending. */
  readonly readsPending?: true;
  /** An alert is silent although another one that it depends on fires. */
  readonly readsFiring?: true;
}

/** A question about the past of a condition, whose rules were checked already: one request is enough. */
export type LookBack = Condition & { readonly isLookBack?: true };

/** The name of such an alert may be wrong. */
export const silentWithoutRule = 'silent, but its rule cannot be read';

const noData = (value: string): Reading => ({ state: 'no data', value });

/** Reads a condition. An alert that cannot fire has no data. `pauses` are those between two writes in the time that counts. */
export async function read(
  condition: LookBack,
  pauses: () => readonly WritePause[],
): Promise<Reading> {
  const { check, maxGap = '2s', prometheus = '', query: promql = '', is = '', alert } = condition;
  if (check !== undefined) return judgeWrites(pauses(), durationMs(maxGap));
  try {
    if (alert === undefined) {
      const reading = judgeQuery(await query(prometheus, promql), is);
      if (condition.isLookBack) return reading;
      if (reading.state === 'broken')
        return (await isLeftOver(prometheus, promql))
          ? noData(
              'for 5 minutes after its restart, Prometheus answers with the alerts from before',
            )
          : reading;
      const unknown = await selectorWithoutRule(condition);
      if (unknown) return noData(`Prometheus has no rule for ${unknown}, so it can never fire`);
      // The series of a rule that fails keep their last values for 5 minutes.
      const behind = await rulesReadBy(prometheus, [promql]);
      const readsPending =
        hasNewRule(behind) ||
        (await isUnwritten(prometheus, behind)) ||
        (await readsAlert('pending', condition, [promql], behind));
      return (
        failingIn(condition, [promql], behind) ?? {
          ...reading,
          ...(readsPending && { readsPending }),
        }
      );
    }
    const series = `ALERTS{alertname=${JSON.stringify(alert)},alertstate="firing"}`;
    const firing = await query(prometheus, series);
    if (firing.values.length > 0 && !(await isLeftOver(prometheus, series)))
      return { state: 'broken', value: 'firing' };
    const rules = await rulesFor(alert, prometheus);
    const byRules = judgeRules(alert, rules);
    if (byRules && byRules.state !== 'holds') return byRules;
    const own = (rules ?? []).filter((rule) => rule.name === alert);
    const exprs = own.flatMap(({ expr }) => expr ?? []);
    const behind = await rulesReadBy(prometheus, exprs);
    const failing = failingIn(condition, exprs, behind);
    if (failing) return { ...byRules, ...failing, isSilent: true };
    const reads = (state: 'pending' | 'firing') =>
      readsAlert(state, condition, own.map(causeOf), behind);
    return (
      incomplete(firing.warnings) ??
      byRules ?? {
        state: 'holds',
        value: rules ? 'silent' : silentWithoutRule,
        ...((hasNewRule(behind) || (await reads('pending'))) && { readsPending: true }),
        ...((await reads('firing')) && { readsFiring: true }),
      }
    );
  } catch (error) {
    return noData(messageOf(error));
  }
}

/** Whether a rule has yet to run. One that runs less often than every 5 minutes is a baseline, and does not count. */
const hasNewRule = ({ alerts, recorded }: Behind): boolean =>
  [...alerts, ...recorded].some(
    ({ isUnevaluated, interval = 0 }) => isUnevaluated && interval <= 300,
  );

/** Whether an alert is active, but not in `ALERTS`: Prometheus writes none in the first evaluations after its start. */
async function isUnwritten(prometheus: string, { alerts }: Behind): Promise<boolean> {
  const active = alerts.filter((rule) => rule.active.length > 0);
  const series = active.map(({ name }) =>
    query(prometheus, `ALERTS{alertname=${JSON.stringify(name)}}`),
  );
  return (await Promise.all(series)).some(({ values }) => values.length === 0);
}

function failingAlert(rules: readonly AlertRule[]): Reading | undefined {
  const rule = rules.find(({ problem }) => problem !== undefined);
  return rule && noData(`Prometheus cannot evaluate the rule ${rule.name}: ${rule.problem}`);
}

function failingIn(
  condition: Condition,
  exprs: readonly string[],
  behind: Behind,
): Reading | undefined {
  const { alerts, recorded } = behind;
  const lost = lostRecord(condition, exprs, behind);
  if (lost) return noData(`the recording rule for ${lost} was removed`);
  const rule = recorded.find(({ problem }) => problem !== undefined);
  return (
    failingAlert(alerts) ??
    (rule &&
      noData(`Prometheus cannot evaluate the recording rule ${rule.record}: ${rule.problem}`))
  );
}

/** No pause may be longer. While this machine stalls, no cluster seems to acknowledge anything. */
export function judgeWrites(pauses: readonly WritePause[], maxGapMs: number): Reading {
  const working = (pause: WritePause): number => pause.lengthMs - pause.stalledMs;
  const tooLong = pauses.filter(({ lengthMs }) => lengthMs > maxGapMs);
  const broken = tooLong.filter((pause) => working(pause) > maxGapMs);
  const [first] = broken;
  const pausedMs = Math.max(...broken.map(({ lengthMs }) => lengthMs));
  const toMs = tooLong.at(-1)?.endedMs;
  if (first !== undefined)
    return {
      state: 'broken',
      ...(toMs !== undefined && {
        over: { fromMs: (first.endedMs ?? toMs) - first.lengthMs + maxGapMs, toMs },
      }),
      pausedMs,
      value: Number.isFinite(pausedMs)
        ? `writes paused for ${duration(pausedMs)}`
        : 'no write was acknowledged',
    };
  const [unclear] = tooLong;
  if (unclear !== undefined)
    return noData(
      `writes paused for ${duration(unclear.lengthMs)}, and this machine stalled for ${duration(unclear.stalledMs)} of it`,
    );
  const longestMs = Math.max(0, ...pauses.map(({ lengthMs }) => lengthMs));
  return { state: 'holds', value: `writes paused for ${duration(longestMs)}` };
}

/** Every value must satisfy `is`; `NaN`, as after a division by zero, is none. */
export function judgeQuery({ values, warnings }: Answer, is: string): Reading {
  const numbers = values.filter((value) => !Number.isNaN(value));
  const broken = numbers.find((value) => !satisfies(value, is));
  if (broken !== undefined) return { state: 'broken', value: `${broken}` };
  if (values.length === 0) return noData('the query returns nothing');
  if (numbers.length < values.length)
    return noData(`${values.length - numbers.length} of ${values.length} values are NaN`);
  return incomplete(warnings) ?? { state: 'holds', value: `${numbers[0]}` };
}

const incomplete = ([warning]: readonly string[]): Reading | undefined =>
  warning === undefined ? undefined : noData(`the answer may be incomplete: ${warning}`);

/** Undefined if the alert is silent and all its rules can fire, or if the rules are not known. */
function judgeRules(alert: string, rules: readonly AlertRule[] | undefined): Reading | undefined {
  if (rules === undefined) return undefined;
  const own = rules.filter(({ name }) => name === alert);
  if (own.length === 0)
    return noData(`Prometheus has no rule for the alert ${alert}, so it can never fire`);
  // `ALERTS` has gaps if a rule is evaluated less often than queries look back.
  // A rule that fails keeps its last alerts.
  if (own.some(({ active, problem }) => !problem && active.some(({ state }) => state === 'firing')))
    return { state: 'broken', value: 'firing' };
  const working = own.filter(({ problem }) => !problem);
  const isNew = working.some(({ isUnevaluated }) => isUnevaluated);
  const isPending = isNew || working.some(({ active }) => active.length > 0);
  const failing = failingAlert(own);
  if (failing) return { ...failing, isSilent: true, ...(isPending && { isPending }) };
  const value = isNew ? 'not evaluated yet' : 'pending';
  return isPending ? { state: 'holds', value, isPending } : undefined;
}

export function satisfies(value: number, is: string): boolean {
  const [, relation, limit = ''] = comparison.exec(is) ?? [];
  const bound = numberOf(limit);
  switch (relation) {
    case '>=':
      return value >= bound;
    case '<=':
      return value <= bound;
    case '>':
      return value > bound;
    case '<':
      return value < bound;
    case '!=':
      return value !== bound;
    default:
      return value === bound;
  }
}

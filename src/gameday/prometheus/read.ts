import { type QueryResult, query, queryRange } from '../../alerts/prometheus.ts';
import { messageOf } from '../../lib/errors.ts';
import { satisfies } from '../comparison.ts';
import type { PrometheusCondition } from '../plan.ts';
import { noData, type Reading } from '../reading.ts';
import type { Period } from '../../lib/period.ts';
import { lastRange, startOf } from './server.ts';
import { promqlOf, ruleProblem, sourcesOf } from './sources.ts';

/** For a shorter span, the present stands for all of it. */
const looksBackAfterMs = 3000;

/** What a condition says about a span that ends now. */
export async function read(condition: PrometheusCondition, span: Period): Promise<Reading> {
  try {
    const present = await readPresent(condition);
    if (present.state === 'broken' || span.toMs - span.fromMs <= looksBackAfterMs) return present;
    return (await earlierBreak(condition, span)) ?? present;
  } catch (error) {
    return noData(messageOf(error));
  }
}

async function readPresent(condition: PrometheusCondition): Promise<Reading> {
  const { prometheus, alert, is = '' } = condition;
  const answer = await query(prometheus, promqlOf(condition));
  const reading = alert === undefined ? judgeQuery(answer, is) : judgeAlerts(answer);
  if (reading.state !== 'holds') return reading;
  const sources = await sourcesOf(condition);
  const problem = ruleProblem(sources);
  // Other servers may have the alerts of rules that they do not list.
  if (problem && (await startOf(prometheus)) !== undefined) return noData(problem);
  // `ALERTS` has gaps if a rule runs less often than every 5 minutes.
  if (sources.rules.some(({ name, state }) => name === alert && state === 'firing')) return firing;
  if (!sources.rules.some(({ state }) => state === 'pending')) return reading;
  return { ...reading, ...(alert !== undefined && { value: 'pending' }), isPending: true };
}

/** Every value must satisfy `is`; `NaN`, as after a division by zero, is none. Exported for its test. */
export function judgeQuery({ values, warnings }: QueryResult, is: string): Reading {
  const wrong = values.find((value) => breaks(value, is));
  if (wrong !== undefined) return { state: 'broken', value: `${wrong}` };
  if (values.length === 0) return noData('the query returns nothing');
  const undefinedValues = values.filter((value) => Number.isNaN(value)).length;
  if (undefinedValues > 0) return noData(`${undefinedValues} of ${values.length} values are NaN`);
  return incomplete(warnings) ?? { state: 'holds', value: `${values[0]}` };
}

const firing: Reading = { state: 'broken', value: 'firing' };

function judgeAlerts({ values, warnings }: QueryResult): Reading {
  if (values.length > 0) return firing;
  return incomplete(warnings) ?? { state: 'holds', value: 'silent' };
}

const breaks = (value: number, is: string): boolean =>
  !Number.isNaN(value) && !satisfies(value, is);

const incomplete = ([warning]: readonly string[]): Reading | undefined =>
  warning === undefined ? undefined : noData(`the answer may be incomplete: ${warning}`);

/** A break that came and went between two readings. */
async function earlierBreak(
  condition: PrometheusCondition,
  { fromMs, toMs }: Period,
): Promise<Reading | undefined> {
  const { prometheus, alert, is = '' } = condition;
  const range = await lastRange(prometheus, toMs - fromMs);
  const series = await queryRange(prometheus, promqlOf(condition), range);
  const wrong = series
    .flat()
    .filter(([, value]) => alert !== undefined || breaks(value, is))
    .toSorted(([one], [other]) => one - other);
  const [first, last] = [wrong[0], wrong.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const msOf = (seconds: number): number => Math.min(toMs, toMs - 1000 * (range.to - seconds));
  return {
    state: 'broken',
    value: alert === undefined ? `${first[1]}` : firing.value,
    over: { fromMs: msOf(first[0]), toMs: msOf(last[0] + range.step) },
  };
}

import { z } from 'zod';
import { messageOf } from '../lib/errors.ts';
import { fetchWithLogin } from '../lib/fetch-with-login.ts';
import { metricOf, selectorsOf } from './promql.ts';
import { type RecordingRule, rulesBehind } from './recording-rule.ts';

/** The answer to an instant query. */
export interface Answer {
  /** One for each series. */
  readonly values: readonly number[];
  /** Why something may be missing in it. */
  readonly warnings: readonly string[];
}

/** How a rule is evaluated; `problem` says why the last evaluation failed. */
interface Evaluation {
  readonly problem?: string | undefined;
  readonly isUnevaluated?: true;
  /** In seconds since 1970. */
  readonly evaluatedAt?: number;
  /** For how many seconds an alert is pending before it fires. */
  readonly waits?: number;
  /** For how many seconds an alert goes on firing after its cause has ended. */
  readonly keepsFiring?: number;
}

export interface AlertRule extends Evaluation {
  readonly name: string;
  /** Its group, and its place among the alerts there. */
  readonly group: string;
  readonly index: number;
  readonly interval?: number;
  readonly expr?: string | undefined;
  readonly labels?: Readonly<Record<string, string>>;
  readonly active: readonly ActiveAlert[];
}

export interface Recorded extends RecordingRule, Evaluation {
  readonly group: string;
  /** Seconds between two evaluations; 0 if not known. */
  readonly interval: number;
}

export interface ActiveAlert {
  readonly state: 'pending' | 'firing';
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly value: number;
}

/** The values of one series, with the time in seconds since 1970. */
export type Series = readonly (readonly [seconds: number, value: number])[];

const answersWithinMs = 3000;
/** Queries over a whole run take longer, and so does every answer on a busy machine. */
export const patientMs = 60_000;

const sample = z.tuple([z.number(), z.string()]);
const queryAnswer = z.object({
  data: z.object({ result: z.union([sample, z.array(z.object({ value: sample }))]) }),
  warnings: z.array(z.string()).default([]),
});

/** Throws an error that says why there is no answer. `at` is in seconds since 1970. */
export async function query(prometheus: string, promql: string, at?: number): Promise<Answer> {
  const time = at === undefined ? '' : `&time=${at}`;
  const path = `api/v1/query?query=${encodeURIComponent(promql)}${time}`;
  const parsed = queryAnswer.safeParse(await get(prometheus, path));
  if (!parsed.success) throw new Error('the query does not return numbers');
  const { data, warnings } = parsed.data;
  const samples = isSample(data.result) ? [data.result] : data.result.map(({ value }) => value);
  return {
    values: samples.map(([, text]) => numberOf(text)),
    // Some releases send hints about the query here, too.
    warnings: warnings.filter((text) => !text.startsWith('PromQL info')),
  };
}

const seriesAnswer = z.object({
  data: z.object({
    result: z.array(z.object({ metric: z.record(z.string(), z.string()), value: sample })),
  }),
});

/** The values of a query whose series differ in this label. */
export async function queryBy(label: string, prometheus: string, promql: string) {
  const path = `api/v1/query?query=${encodeURIComponent(promql)}`;
  const { result } = seriesAnswer.parse(await get(prometheus, path)).data;
  return new Map(result.map(({ metric, value }) => [metric[label] ?? '', numberOf(value[1])]));
}

const rangeAnswer = z.object({
  data: z.object({ result: z.array(z.object({ values: z.array(sample) })) }),
});

/** The values of a query between two times in seconds, one every `step` seconds. */
export async function queryRange(
  prometheus: string,
  promql: string,
  { from, to, step }: { readonly from: number; readonly to: number; readonly step: number },
): Promise<Series[]> {
  const words = new URLSearchParams({
    query: promql,
    start: `${from}`,
    end: `${to}`,
    step: `${step}`,
  });
  const { data } = rangeAnswer.parse(
    await get(prometheus, `api/v1/query_range?${words.toString()}`, patientMs),
  );
  return data.result.map(({ values }) => values.map(([t, text]) => [t, numberOf(text)]));
}

const metadataAnswer = z.object({
  data: z.record(z.string(), z.array(z.object({ type: z.string() }))),
});

/** The type of every metric: `counter`, `gauge`, `histogram` … */
export async function metricTypes(prometheus: string): Promise<Readonly<Record<string, string>>> {
  const { data } = metadataAnswer.parse(await get(prometheus, 'api/v1/metadata', patientMs));
  return Object.fromEntries(
    Object.entries(data).map(([name, [first]]) => [name, first?.type ?? '']),
  );
}

const activeAlert = z.object({
  state: z.enum(['pending', 'firing']),
  labels: z.record(z.string(), z.string()),
  annotations: z.record(z.string(), z.string()).default({}),
  value: z.string().transform((text) => numberOf(text)),
});

const rulesAnswer = z.object({
  data: z.object({
    groups: z.array(
      z.object({
        name: z.string().default(''),
        interval: z.number().catch(0),
        lastEvaluation: z.string().catch(''),
        rules: z.array(
          z.object({
            name: z.string(),
            type: z.string().default('alerting'),
            query: z.string().optional(),
            labels: z.record(z.string(), z.string()).catch({}),
            health: z.string().optional(),
            lastError: z.string().optional(),
            lastEvaluation: z.string().default(''),
            duration: z.number().catch(0),
            keepFiringFor: z.number().catch(0),
            alerts: z.array(activeAlert).catch([]),
          }),
        ),
      }),
    ),
  }),
});

/** Of Prometheus itself; servers that only store what others evaluate do not answer like this. */
const ownAnswer = z.object({ data: z.object({ reloadConfigSuccess: z.boolean() }) });

/** The rules for alerts; undefined if the server evaluates none itself. Old servers ignore `only`. */
export async function alertRules(
  prometheus: string,
  withinMs?: number,
  only?: string,
): Promise<AlertRule[] | undefined> {
  const filter = only === undefined ? '' : `&rule_name[]=${encodeURIComponent(only)}`;
  const parsed = rulesAnswer.safeParse(
    await get(prometheus, `api/v1/rules?type=alert${filter}`, withinMs),
  );
  if (!parsed.success) return undefined;
  const { groups } = parsed.data.data;
  const alerts = groups.flatMap(({ name: group, interval, rules }) =>
    rules
      .filter(({ type }) => type === 'alerting')
      .map((rule, index) => ({
        name: rule.name,
        group,
        index,
        interval,
        active: rule.alerts,
        ...(rule.duration > 0 && { waits: rule.duration }),
        ...(rule.keepFiringFor > 0 && { keepsFiring: rule.keepFiringFor }),
        expr: rule.query,
        labels: rule.labels,
        ...evaluationOf(rule),
      })),
  );
  if (groups.some(({ rules }) => rules.length > 0)) return alerts;
  const info = await get(prometheus, 'api/v1/status/runtimeinfo').catch(() => undefined);
  return ownAnswer.safeParse(info).success ? [] : undefined;
}

/** The recording rules that expressions read, directly or through others. All rules may be megabytes. */
export async function recordingRules(
  prometheus: string,
  exprs: readonly string[],
): Promise<Recorded[]> {
  const known: Recorded[] = [];
  const asked = new Set<string>();
  const found = new Set<Recorded>();
  for (let selectors = exprs.flatMap(selectorsOf); selectors.length > 0;) {
    const metrics = new Set(selectors.map(metricOf));
    const names = [...metrics].filter((name) => !asked.has(name));
    const rules = names.length > 0 ? await recordingRulesNamed(prometheus, names) : [];
    // Old servers ignore the names.
    known.push(...rules.filter(({ record }) => !asked.has(record)));
    for (const name of [...names, ...rules.map(({ record }) => record)]) asked.add(name);
    const next = selectors
      .flatMap((selector) => rulesBehind(selector, known))
      .filter((rule) => !found.has(rule));
    for (const rule of next) found.add(rule);
    selectors = next.flatMap(({ expr }) => selectorsOf(expr));
  }
  return [...found];
}

async function recordingRulesNamed(
  prometheus: string,
  names: readonly string[],
): Promise<Recorded[]> {
  // A selector without a name may select any rule by `__name__`.
  const only = names.includes('') ? [] : names;
  const groups = await ruleGroups(prometheus, 'rule_name', only, 'type=record');
  return groups.flatMap(({ name: group, interval, rules }) =>
    rules
      .filter(({ type }) => type === 'recording')
      .map((rule) => ({
        record: rule.name,
        expr: rule.query ?? '',
        labels: rule.labels,
        group,
        interval,
        ...evaluationOf(rule),
      })),
  );
}

/** Proxies refuse long addresses. */
const namesPerAddress = 50;

/** At least the rules or groups with these names. */
export async function ruleGroups(
  prometheus: string,
  by: 'rule_name' | 'rule_group',
  names: readonly string[],
  ...more: string[]
) {
  const only = names.length > namesPerAddress ? [] : names;
  const filters = [...more, ...only.map((name) => `${by}[]=${encodeURIComponent(name)}`)];
  return rulesAnswer.parse(await get(prometheus, `api/v1/rules?${filters.join('&')}`)).data.groups;
}

const evaluationOf = ({
  health,
  lastError,
  lastEvaluation,
}: z.infer<typeof rulesAnswer>['data']['groups'][0]['rules'][0]): Evaluation => ({
  ...(Date.parse(lastEvaluation) > 0 && { evaluatedAt: secondsOf(lastEvaluation) }),
  ...(health === 'unknown' && { isUnevaluated: true as const }),
  ...(health === 'err' && { problem: lastError ?? 'no reason given' }),
});

/** Keeps the microseconds, which `Date` drops: two rules of a group often run within the same millisecond. */
const secondsOf = (time: string): number =>
  Math.floor(Date.parse(time) / 1000) + Number(/\.\d+/.exec(time)?.[0] ?? 0);

/** Throws an error that says why there is no answer. */
export async function get(
  prometheus: string,
  path: string,
  withinMs = answersWithinMs,
): Promise<unknown> {
  const url = new URL(path, prometheus.replace(/\/?$/, '/'));
  const response = await fetchWithLogin(url, {
    signal: AbortSignal.timeout(withinMs),
  }).catch((error: unknown) => {
    const { name, cause } = error as Error;
    const reason =
      name === 'TimeoutError'
        ? `does not answer within ${withinMs / 1000} s`
        : `cannot be reached (${messageOf(cause)})`;
    throw new Error(`Prometheus ${reason}`, { cause: error });
  });
  const text = await response.text();
  if (!response.ok)
    throw new Error(`Prometheus answers ${response.status}: ${text.slice(0, 200).trim()}`);
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new Error('the answer is not JSON: is this the address of Prometheus?', { cause: error });
  }
}

const isSample = (result: unknown[]): result is z.infer<typeof sample> =>
  typeof result[0] === 'number';

/** Prometheus writes infinity as `+Inf`. */
export const numberOf = (text: string): number => Number(text.replace('Inf', 'Infinity'));

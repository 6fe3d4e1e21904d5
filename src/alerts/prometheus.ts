import { z } from 'zod';
import { messageOf } from '../lib/errors.ts';
import { fetchWithLogin } from '../lib/fetch-with-login.ts';

/** The answer to an instant query. */
export interface QueryResult {
  /** One for each series. */
  readonly values: readonly number[];
  /** Why something may be missing in it. */
  readonly warnings: readonly string[];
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
export async function query(prometheus: string, promql: string, at?: number): Promise<QueryResult> {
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
            duration: z.number().catch(0),
            alerts: z.array(activeAlert).catch([]),
          }),
        ),
      }),
    ),
  }),
});

/** Proxies refuse long addresses. */
const namesPerAddress = 50;

/** At least the rules or groups with these names; all without a name. */
export async function ruleGroups(
  prometheus: string,
  by: 'rule_name' | 'rule_group',
  names: readonly string[],
  withinMs?: number,
) {
  const only = names.length > namesPerAddress ? [] : names;
  const filters = only.map((name) => `${by}[]=${encodeURIComponent(name)}`);
  const answer = await get(prometheus, `api/v1/rules?${filters.join('&')}`, withinMs);
  return rulesAnswer.parse(answer).data.groups;
}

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

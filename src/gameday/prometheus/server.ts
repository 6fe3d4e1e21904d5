import { z } from 'zod';
import { get, query } from '../../alerts/prometheus.ts';

/** The first value of a query, if it has one. */
export async function valueOf(
  prometheus: string,
  promql: string,
  at?: number,
): Promise<number | undefined> {
  const { values } = await query(prometheus, promql, at);
  return values[0];
}

/** Times on the clock of Prometheus, which may differ from that of this machine, in seconds since 1970. */
export interface Range {
  readonly from: number;
  readonly to: number;
  readonly step: number;
}

/** Prometheus refuses a range of more than 11,000 steps. */
const mostSteps = 10_000;

/** The whole seconds of the last `lengthMs`. */
export async function lastRange(prometheus: string, lengthMs: number): Promise<Range> {
  const now = await valueOf(prometheus, 'time()');
  if (now === undefined) throw new Error('Prometheus does not tell its time');
  const to = Math.floor(now);
  const from = Math.min(to, Math.ceil(now - lengthMs / 1000));
  return { from, to, step: Math.max(1, Math.ceil((to - from) / mostSteps)) };
}

/** Only Prometheus itself has `reloadConfigSuccess`. */
const runtimeInfo = z.object({
  data: z.object({ startTime: z.string(), reloadConfigSuccess: z.boolean() }),
});

/** In seconds since 1970. Undefined for other servers with the same query API, such as Thanos and VictoriaMetrics. */
export async function startOf(prometheus: string): Promise<number | undefined> {
  const answer = await get(prometheus, 'api/v1/status/runtimeinfo').catch(() => undefined);
  const { data } = runtimeInfo.safeParse(answer);
  return data && Date.parse(data.data.startTime) / 1000;
}

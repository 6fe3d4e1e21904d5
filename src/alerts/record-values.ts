import { messageOf } from '../lib/errors.ts';
import { asJson, type JournalEvent } from '../record/journal/events.ts';
import { firingExpiries, watchesExpiry } from './expiring-certificate.ts';
import { firingFillings, watchesSpace } from './filling-database.ts';
import { silentOutages, watchesMembers } from './lasting-outage.ts';
import { metricTypes, queryRange, type Series } from './prometheus.ts';
import { partsOf } from './promql.ts';
import type { FileRule, RuleFile } from './read-rules.ts';
import { everySeconds } from './setups.ts';

export interface Journal {
  readonly nowMs: () => number;
  readonly write: (event: JournalEvent) => void;
}

export type Note = (name: string, data: object) => void;

export const noteTo =
  ({ nowMs, write }: Journal): Note =>
  (name, data) =>
    write({ type: 'observation', t: nowMs(), name, data: asJson(data) });

const mostPoints = 120;

/** What the parts of each rule were during the run: a rule is silent because of one of them. */
export async function recordValues(
  { alerts }: RuleFile,
  url: string,
  startedMs: number,
  journal: Journal,
  signal: AbortSignal,
): Promise<void> {
  const { nowMs } = journal;
  const note = noteTo(journal);
  const originSeconds = (Date.now() - nowMs()) / 1000;
  const to = Date.now() / 1000;
  const from = originSeconds + startedMs / 1000;
  const step = Math.max(everySeconds, Math.ceil((to - from) / mostPoints));
  const types = await metricTypes(url);
  const parts = new Set(alerts.flatMap(({ expr }) => partsOf(expr).map((part) => part.expr)));
  for (const expr of parts) {
    if (signal.aborted) return;
    if (Number.isFinite(Number(expr))) continue;
    const [least, most] = await Promise.all(
      ['min', 'max'].map((of) =>
        queryRange(url, `${of}(${expr}\n)`, { from, to, step }).catch(() => undefined),
      ),
    );
    if (!least || !most) continue; // a number, or an expression that is only valid within another one
    const points = pointsOf(least[0] ?? [], most[0] ?? [], originSeconds);
    note('alert-values', { expr, type: types[expr], points });
  }
  // A subquery sees nothing until its first step.
  await recordSimulations(alerts, url, { from: Math.min(to, from + everySeconds), to, step }, note);
}

/** What the rules would do in cases that no test has. Exported for its test. */
export async function recordSimulations(
  alerts: readonly Pick<FileRule, 'expr' | 'group' | 'index'>[],
  url: string,
  range: Parameters<typeof queryRange>[2],
  note: Note,
): Promise<void> {
  for (const { expr, group, index } of alerts) {
    const failed = (about: string) => (error: unknown) => {
      const reason = `when asked about ${about}, ${messageOf(error)}`;
      note('alert-error', { rule: `${group}#${index}`, setup: 'hosts', reason });
      return [];
    };
    if (watchesMembers(expr)) {
      const silent = await silentOutages(url, expr, range).catch(failed('a lasting outage'));
      note('alert-outages', { expr, silent });
    }
    if (watchesSpace(expr)) {
      const firing = await firingFillings(url, expr, range).catch(failed('other sizes'));
      note('alert-fillings', { expr, firing });
    }
    if (watchesExpiry(expr)) {
      const firing = await firingExpiries(url, expr, range).catch(failed('other certificates'));
      note('alert-expiries', { expr, firing });
    }
  }
}

/** The smallest and largest value at each time, in milliseconds since the start of the run. */
const pointsOf = (least: Series, most: Series, originSeconds: number): number[][] =>
  least.flatMap(([seconds, value], index) => {
    const [, highest = value] = most[index] ?? [];
    if (Number.isNaN(value)) return [];
    return [[Math.round((seconds - originSeconds) * 1000), finite(value), finite(highest)]];
  });

/** JSON has no infinity. */
const finite = (value: number): number =>
  Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, value));

import type { Verdict, Violation } from '../../record/verdict.ts';
import { amount, count } from '../../lib/format.ts';
import { isAboutApplication } from './probes.ts';

/** The checks of a run, in the order in which reports show them. */
export interface Checks {
  /** Failed ones first, among them those of the application and lost writes, then inconclusive ones. */
  readonly open: readonly Verdict[];
  /** Passed and skipped checks that the drill chose. */
  readonly own: readonly Verdict[];
  /** Passed and skipped checks of every run. */
  readonly general: readonly Verdict[];
}

export function sortedChecks(
  verdicts: readonly Verdict[],
  generalChecks: ReadonlySet<string> = new Set(),
): Checks {
  const withStatus = (status: Verdict['status']) =>
    verdicts.filter((verdict) => verdict.status === status);
  const done = [...withStatus('held'), ...withStatus('not-exercised')];
  const isGeneral = ({ assertion }: Verdict): boolean => generalChecks.has(assertion);
  return {
    open: [
      ...withStatus('violated').toSorted(
        (a, b) =>
          Number(isAboutApplication(b)) - Number(isAboutApplication(a)) ||
          lostWrites(b) - lostWrites(a),
      ),
      ...withStatus('inconclusive'),
    ],
    own: done.filter((verdict) => !isGeneral(verdict)),
    general: done.filter(isGeneral),
  };
}

const lostWrites = (verdict: Verdict | undefined): number =>
  verdict?.measurements.find(({ name }) => name === 'rpo.writes' || name === 'power-cuts.lost')
    ?.value ?? 0;

/** `etcd's guarantees: 19 checks passed, 1 skipped`. */
export function generalText(general: Checks['general']): string {
  const held = general.filter(({ status }) => status === 'held').length;
  const skipped = general.length - held;
  return `etcd's guarantees: ${amount(held, 'check')} passed${skipped > 0 ? `, ${skipped} skipped` : ''}`;
}

/** What the general checks judged: the check that counted it, the name of its count, and what readers call it. */
const evidence = [
  ['kv.linearizable', 'operations', 'operations'],
  ['kv.linearizable', 'writes', 'acknowledged writes'],
  ['watch.ordered', 'streams', 'watches'],
  ['watch.ordered', 'events', 'watch events'],
  ['watch.ordered', 'resumed', 'resumed watches'],
  ['watch.ordered', 'progress', 'progress notifications'],
  ['lease.no-early-expiry', 'leases', 'leases'],
  ['lease.no-early-expiry', 'expiries', 'expired leases'],
  ['compaction.monotone', 'compactions', 'compactions that clients saw'],
] as const;

/** The figures behind the general checks, by name. */
export const evidenceOf = (verdicts: readonly Verdict[]): Record<string, string> =>
  Object.fromEntries(
    evidence.flatMap(([assertion, name, label]) => {
      const value = verdicts.find((verdict) => verdict.assertion === assertion)?.counts[name];
      return value === undefined ? [] : [[label, count(value)]];
    }),
  );

/** The summary of a failed check is often its first violation, which reports show below it. */
export const isRepeated = (verdict: Verdict): boolean =>
  verdict.status === 'violated' && verdict.summary.startsWith(verdict.violations[0]?.message ?? '');

/** Violations with the same cause: the first in full, the others only counted. */
export interface ViolationGroup {
  readonly first: Violation;
  readonly others: number;
}

/** Messages that differ only in names, figures and quoted text have the same cause. */
export function violationGroups(violations: readonly Violation[]): ViolationGroup[] {
  const groups = Map.groupBy(violations, ({ message }) => message.replaceAll(specific, '#'));
  return [...groups.values()].flatMap(([first, ...others]) =>
    first === undefined ? [] : [{ first, others: others.length }],
  );
}

/** A line per cause, with how many more violations have it. */
export const violationLines = (violations: readonly Violation[]): string[] =>
  violationGroups(violations).map(({ first: { message }, others }) =>
    others === 0 ? message : `${message} (and ${others} more like this)`,
  );

const specific = /`[^`]*`|“[^”]*”|"[^"]*"|[^\s,:;()]*\d[^\s,:;()]*/g;

/** The failed checks. A run that was interrupted or killed has them, too: what was recorded by then stays true. */
export const failuresOf = (verdicts: readonly Verdict[]) =>
  verdicts.filter((verdict) => verdict.status === 'violated');

/**
 * Every property that the checker judges; `src/assertions/history-checks.ts` has their titles. Lost
 * writes (`durable`) and differing members (`converges`) are judged by assertions of their own, because
 * they need the cluster's final state.
 */
export const propertyNames = [
  'kv.linearizable',
  'kv.revision-integrity',
  'kv.serializable-snapshot',
  'kv.serializable-monotonic',
  'watch.ordered',
  'watch.unique',
  'watch.atomic',
  'watch.reliable',
  'watch.resumable',
  'watch.bookmarkable',
  'watch.filter',
  'watch.prevkv',
  'watch.is-create',
  'watch.ahead-of-read',
  'lease.no-early-expiry',
  'lease.revoke-complete',
  'lease.attach-valid',
  'lease.eventual-expiry',
  'lease.time-to-live',
  'compaction.monotone',
] as const;
export type PropertyName = (typeof propertyNames)[number];

/** The ways in which a history can fail to be linearizable. */
export type LinearizabilityKind =
  | 'stale-read'
  | 'stale-txn'
  | 'write-reordered'
  | 'future-read'
  | 'lost-update'
  | 'revision-collision'
  | 'revision-invalid'
  | 'phantom-value'
  | 'failed-write-visible'
  | 'double-apply'
  | 'delete-without-cause'
  | 'state-mismatch';

/** One proof that a guarantee was broken. */
export interface HistoryFinding {
  /** Sub-kind, e.g. `stale-read`. */
  readonly kind: string;
  readonly message: string;
  /** Positions in the history (order of recording) of the fewest operations that prove it. */
  readonly operations: readonly number[];
  /** When it could first have been noticed, in milliseconds since the run's start. */
  readonly atMs: number;
}

/** One of many, without its proof. */
export type BareFinding = Pick<HistoryFinding, 'kind' | 'atMs'>;

/**
 * The result for one guarantee. `legal`: no violation in the history; `unknown`: the history or the budget is not
 * sufficient; `not-exercised`: nothing could have broken it.
 */
export type PropertyResult = {
  readonly property: PropertyName;
  /** True if etcd does not guarantee it, so a finding is not a violation. */
  readonly advisory: boolean;
  /** What was checked, e.g. `{ operations: 5120, unknownResolved: 2, unknownOpen: 1 }`. */
  readonly counts: Readonly<Record<string, number>>;
} & (
  | { readonly state: 'legal' }
  | {
      readonly state: 'illegal';
      /** The earliest. */
      readonly first: HistoryFinding;
      /** The earliest few, at most `maxFindings`. */
      readonly findings: readonly HistoryFinding[];
      /** All others. */
      readonly rest: readonly BareFinding[];
      /** Why a part of the history was not judged, and may hide more. */
      readonly reason?: string;
    }
  | { readonly state: 'unknown'; readonly reason: string }
  | { readonly state: 'not-exercised'; readonly reason: string }
);

/** Findings kept in full for one property. */
export const maxFindings = 20;

/** Collects the findings of one property; messages are written only for those that are kept. */
export interface Findings {
  readonly kept: HistoryFinding[];
  readonly rest: BareFinding[];
}

export const noFindings = (): Findings => ({ kept: [], rest: [] });

export function report(
  findings: Findings,
  kind: string,
  operations: readonly number[],
  atMs: number,
  message: () => string,
): void {
  const { kept, rest } = findings;
  const last = kept.length === maxFindings ? kept.at(-1) : undefined;
  if (last !== undefined) {
    const isLater = last.atMs <= atMs;
    rest.push(isLater ? { kind, atMs } : { kind: last.kind, atMs: last.atMs });
    if (isLater) return;
    kept.pop();
  }
  const position = kept.findLastIndex((finding) => finding.atMs <= atMs) + 1;
  const known = [...new Set(operations)].filter((operation) => operation >= 0);
  kept.splice(position, 0, { kind, operations: known, atMs, message: message() });
}

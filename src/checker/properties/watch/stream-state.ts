import type { Stream } from '../../columns/columns.ts';
import type { Known } from '../known.ts';

/** What could have broken each guarantee, over all watches. */
export const noCases = () => ({
  /** Events after another one on the same watch. */
  followed: 0,
  /** Revisions with several events on one watch. */
  shared: 0,
  /** Watches from a later revision that received events. */
  resumed: 0,
  /** Progress notifications on watches that received events. */
  progress: 0,
  /** Events of keys outside the range of a watch. */
  withheld: 0,
  /** Previous values that were due, or received. */
  previous: 0,
  puts: 0,
});
export type WatchCases = ReturnType<typeof noCases>;

/**
 * State of one watch while its records are checked. `deliveredOn`: per log entry, 1 + the watch it was last delivered on.
 * `overdue`: the revision that the watch must have reached even if it went quiet.
 */
export const startPass = (
  shared: { readonly known: Known; readonly cases: WatchCases; readonly deliveredOn: Int32Array },
  index: number,
  stream: Stream,
  overdue = -Infinity,
) => ({
  ...shared,
  index,
  stream,
  overdue,
  /** Delivered events the log does not know, as `revision/key`. */
  strangers: new Set<string>(),
  /** The highest revision delivered so far, and the first one. */
  highest: -Infinity,
  first: Infinity,
  /** The last revision that had several events. */
  shared: -Infinity,
  /** The first record with events; -1 before any. */
  firstRecord: -1,
  /** Whether any event so far had a previous value. */
  sawPrevious: false,
  /** The record that delivered the highest revision, and whether it said that more follows. */
  lastRecord: -1,
  lastWasFragment: false,
  /** The highest revision that a progress notification claimed. */
  bookmark: -Infinity,
});
export type StreamPass = ReturnType<typeof startPass>;

/** The operation that wrote a revision, for the evidence of a finding. */
export function ownerOf({ judgement, byRevision }: Known, revision: number): number {
  const owner = judgement.slot[revision] ?? -1;
  return owner === -1 ? (byRevision.causes.get(revision) ?? -1) : owner;
}

/**
 * The first revision that a watch must deliver. Since 3.4.38, 3.5.22 and 3.6.2 etcd reads the header of
 * `created` after it has registered the watch, so without a requested revision the first event may be older.
 */
export const startOf = ({ stream, first }: StreamPass): number =>
  stream.askedRevision === 0 ? Math.min(stream.startRevision, first) : stream.startRevision;

export const streamName = ({ known, stream }: StreamPass): string =>
  `watch ${stream.name} at ${known.judgement.columns.members[stream.member]}`;

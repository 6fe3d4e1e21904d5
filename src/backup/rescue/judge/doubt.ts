import { listed } from '../../../lib/listed.ts';

/** Why acknowledged writes may be missing. */
export type Doubt =
  | { readonly code: 'no-log' | 'forced' | 'unknown-voters' | 'v2-data' }
  | { readonly code: 'minority'; readonly read: number; readonly voters: number }
  /** The entries after `reached` are known to exist, but cannot be applied. */
  | { readonly code: 'gap'; readonly reached: number; readonly last: number }
  | {
      readonly code: 'histories';
      readonly histories: readonly { readonly names: readonly string[]; readonly last: number }[];
    }
  /** This release replayed, and may have denied a request that the members allowed. */
  | { readonly code: 'other-release'; readonly version: string }
  /** A founding member never started in this history, so it may be a new one of the others. */
  | { readonly code: 'began-anew' }
  /** A member without its log helped to elect a leader that dropped entries of `others`. */
  | { readonly code: 'blind-vote'; readonly name: string; readonly others: readonly string[] }
  | { readonly code: 'other-backup'; readonly path: string; readonly revision: number }
  /** A database of this member has a higher revision than the result. */
  | { readonly code: 'newer-database'; readonly name: string; readonly revision: number }
  /** This member began empty, although the folder at `path` has more keys. */
  | { readonly code: 'overlooked-data'; readonly name: string; readonly path: string }
  /** The members began empty, and drill could not look for such a folder on the disk of this one. */
  | { readonly code: 'unseen-folders'; readonly name: string }
  /** etcd ended early on a route that promised more. */
  | { readonly code: 'replay-failed' }
  | { readonly code: 'differs-from-log' | 'unproven-backup'; readonly name: string }
  | {
      readonly code: 'databases-differ';
      readonly name: string;
      readonly other: string;
      readonly revision: number;
    };

export const clauses: Readonly<Record<Doubt['code'], string>> = {
  'no-log': 'no member had a usable log',
  forced: '`--force-new-cluster` had dropped entries',
  'unknown-voters': 'the voters were unknown',
  'v2-data': 'the cluster had keys of the v2 API',
  minority: 'too few voters had a whole log',
  gap: 'the logs had a gap',
  histories: 'the logs had different histories',
  'other-release': 'the log may have been replayed by another release of etcd',
  'began-anew': 'the cluster may have started anew on empty disks',
  'blind-vote': 'a member had voted after it lost its disk',
  'other-backup': 'the files did not lead up to an earlier backup',
  'newer-database': 'a member had a newer database',
  'overlooked-data': 'a disk had older data with more keys',
  'unseen-folders': 'a disk could not be searched for older data',
  'replay-failed': 'etcd ended early in a replay',
  'differs-from-log': 'a database differed from the log',
  'unproven-backup': 'it began with a backup that may be from before a restore',
  'databases-differ': 'two databases differed',
};

/** The reasons in words, as a clause. A manifest has only their codes, which may be those of a newer drill. */
export function becauseOf(codes: readonly string[]): string {
  const known = new Map(Object.entries(clauses));
  const reasons = codes.map((code) => known.get(code) ?? 'a newer drill had a doubt');
  return `because ${listed([...new Set(reasons)])}`;
}

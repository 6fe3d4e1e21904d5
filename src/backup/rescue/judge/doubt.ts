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
